// A server with a thread for each connection, for requests of any length.
#include "server.h"
#include <pthread.h>

// A session is the state of one connection.
static void *open_session(void);
static void close_session(void *session);
// Prints each value of the response with a tab before it. Returns NULL, or the text of an error, which the caller frees.
static char *handle(void *session, struct request request, FILE *values);

static void respond(void *session, char *line, int fd) {
  char *response;
  size_t length;
  FILE *values = open_memstream(&response, &length);
  fputs("ok", values);
  char *error = handle(session, parse_request(line), values);
  fputs("\n", values);
  fclose(values);
  if (error == NULL) send(fd, response, length, 0);
  else dprintf(fd, "error: %.*s\n", (int)strcspn(error, "\n"), error);
  free(error);
  free(response);
}

static void *serve_connection(void *in) {
  void *session = open_session();
  char *line = NULL;
  size_t capacity = 0;
  for (;;) {
    ssize_t length = getline(&line, &capacity, in);
    // A broken connection can leave part of a request.
    if (length <= 0 || line[length - 1] != '\n') break;
    respond(session, line, fileno(in));
  }
  free(line);
  close_session(session);
  fclose(in);
  return NULL;
}

static void serve(void) {
  int listener = open_port(SOCK_STREAM);
  for (;;) {
    int fd = accept(listener, NULL, NULL);
    if (fd < 0) continue;
    pthread_t thread;
    if (pthread_create(&thread, NULL, serve_connection, fdopen(fd, "r")) != 0) die("cannot create a thread");
    pthread_detach(thread);
  }
}

// Hands out increasing ids over HTTP, and stores the last one in a file. The variable BUG selects a bug.
#include <arpa/inet.h>
#include <assert.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int counter, is_restart;

static int has_bug(const char *name) { return strcmp(getenv("BUG"), name) == 0; }

static long next_id(void) {
  long id = 0;
  long *last = is_restart && has_bug("crash") ? NULL : &id;
  if (has_bug("assertion")) assert(!is_restart);
  pread(counter, &id, sizeof id, 0);
  ++*last;
  if (has_bug("truncates")) {
    ftruncate(counter, 0);
    fsync(counter);
  }
  pwrite(counter, &id, sizeof id, 0);
  fsync(counter);
  return id;
}

int main(int count, char **args) {
  chdir(args[1]);
  is_restart = access("counter", F_OK) == 0;
  if (is_restart && has_bug("starts")) {
    fputs("the counter file already exists\n", stderr);
    return 1;
  }
  counter = open("counter", O_RDWR | O_CREAT, 0600);
  fsync(open(".", O_RDONLY));
  signal(SIGPIPE, SIG_IGN);
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  struct sockaddr_in address = {AF_INET, htons(8080)};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 16)) return 2;
  for (;;) {
    char request[1024];
    int client = accept(listener, NULL, NULL);
    if (read(client, request, sizeof request) > 0)
      dprintf(client, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 8\r\n\r\n%8ld", next_id());
    close(client);
  }
}

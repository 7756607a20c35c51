// A server with one thread, for short requests.
#include "server.h"
#include <poll.h>

enum { MAX_CLIENTS = 256 };

struct client {
  FILE *out; // NULL in an unused slot
  char line[64];
  int length;
  int awaited_index, awaited_term; // for a server that responds later
};

static struct client clients[MAX_CLIENTS];

static void handle(struct request request, struct client *client);

static void accept_client(int listener) {
  int fd = accept(listener, NULL, NULL);
  if (fd >= MAX_CLIENTS) close(fd);
  else if (fd >= 0) clients[fd] = (struct client){.out = fdopen(fd, "w")};
}

// A client sends its next request only after the response, so the buffer never holds two.
static void read_client(struct client *client) {
  int count = read(fileno(client->out), client->line + client->length, sizeof client->line - 1 - client->length);
  if (count <= 0) {
    fclose(client->out);
    *client = (struct client){0};
    return;
  }
  client->length += count;
  if (client->line[client->length - 1] != '\n') return;
  client->line[client->length] = '\0';
  client->length = 0;
  handle(parse_request(client->line), client);
  fflush(client->out);
}

// Waits for input, and serves the clients that have some. Returns whether `other` is readable. It and the timeout may be -1.
static bool poll_clients(int listener, int other, int timeout_ms) {
  struct pollfd fds[MAX_CLIENTS + 2] = {{listener, POLLIN}, {other, POLLIN}};
  int count = 2;
  for (int fd = 0; fd < MAX_CLIENTS; fd++)
    if (clients[fd].out != NULL) fds[count++] = (struct pollfd){fd, POLLIN};
  poll(fds, count, timeout_ms);
  if (fds[0].revents) accept_client(listener);
  for (int i = 2; i < count; i++)
    if (fds[i].revents) read_client(&clients[fds[i].fd]);
  return fds[1].revents != 0;
}

static void serve(void) {
  int listener = open_port(SOCK_STREAM);
  for (;;) poll_clients(listener, -1, -1);
}

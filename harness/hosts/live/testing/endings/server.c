// An echo server that ends as ENDING says, at the moment that WHEN names. Its arguments are its host, port and folder.
#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static int is(const char *variable, const char *value) { return strcmp(getenv(variable), value) == 0; }

static void end(int signal_number) {
  if (is("ENDING", "segfault")) *(volatile int *)NULL = 1;
  if (is("ENDING", "abort")) abort();
  if (is("ENDING", "hang")) sleep(3600);
  _exit(atoi(getenv("ENDING")));
}

int main(int count, char **args) {
  chdir(args[3]);
  int is_restart = open("started", O_CREAT | O_EXCL, 0600) < 0;
  if (is_restart && is("WHEN", "each-restart")) end(0);
  if (is("WHEN", "sigterm")) signal(SIGTERM, end);
  signal(SIGPIPE, SIG_IGN);
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {AF_INET, htons(atoi(args[2])), {inet_addr(args[1])}};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 16)) return 2;
  for (;;) {
    char text[256];
    int client = accept(listener, NULL, NULL), length = read(client, text, sizeof text);
    int is_due = length > 0 && is("WHEN", is_restart ? "request-after-restart" : "request");
    if (is_due && open("ended", O_CREAT | O_EXCL, 0600) >= 0) end(0);
    if (length > 0) write(client, text, length);
    close(client);
  }
}

// Responds to each connection on port 7000 with an id. The variable BUG selects what it does after a restart.
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

int main(void) {
  const char *bug = open("/data/started", O_CREAT | O_EXCL, 0600) < 0 ? getenv("BUG") : "";
  if (strcmp(bug, "hangs") == 0) pause();
  signal(SIGPIPE, SIG_IGN);
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  struct sockaddr_in address = {AF_INET, htons(7000)};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, (void *)&address, sizeof address) || listen(listener, 16)) return 2;
  while (poll(&(struct pollfd){listener, POLLIN}, 1, strcmp(bug, "loops") == 0 ? 300 : -1) == 1) {
    unsigned long id;
    getrandom(&id, sizeof id, 0);
    int client = accept(listener, NULL, NULL);
    if (strcmp(bug, "errors") != 0) dprintf(client, "%lu", id);
    close(client);
  }
  fputs("the index is stale\n", stderr);
  return 3;
}

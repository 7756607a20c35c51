// Echoes on port 7000. MUTE is "always" or "after a restart": it then accepts connections, but never responds.
#include <arpa/inet.h>
#include <fcntl.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

int main(void) {
  const char *mute = getenv("MUTE");
  int is_restart = open("/data/started", O_WRONLY | O_CREAT | O_EXCL, 0600) < 0, on = 1;
  int is_mute = mute && (is_restart || strcmp(mute, "always") == 0);
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in at = {AF_INET, htons(7000), {INADDR_ANY}};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, (void *)&at, sizeof at) || listen(listener, 64)) return 1;
  for (;;) {
    int client = accept(listener, NULL, NULL);
    if (is_mute) continue;
    if (fork() == 0) {
      for (char byte; read(client, &byte, 1) == 1;) send(client, &byte, 1, MSG_NOSIGNAL);
      return 0;
    }
    close(client);
  }
}

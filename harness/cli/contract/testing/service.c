// Without arguments, this is a database that echoes. With that one's address and a list of edits, it is a web service.
// - forgets: it never reconnects to the database.
// - drops: after a restart, its old lock file makes all requests fail.
// - crashes: after a restart, that file makes it abort.
// - slow, slower: it reconnects only after 5 s or 15 s.
// - harmless: it logs each request.

#include <arpa/inet.h>
#include <fcntl.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

static const char *edits = "";
static struct sockaddr_in address = {.sin_family = AF_INET};

static int has(const char *edit) { return strstr(edits, edit) != NULL; }

static void stop(int signal) { _exit(0); }

static int query(void) {
  static int database = -1, has_worked;
  static time_t retry_at;
  char byte = 'q';
  if (database < 0) {
    if (has_worked && (has("forgets") || time(NULL) < retry_at)) return 0;
    database = socket(AF_INET, SOCK_STREAM, 0);
    connect(database, (struct sockaddr *)&address, sizeof address);
  }
  if (write(database, &byte, 1) == 1 && read(database, &byte, 1) == 1) return has_worked = 1;
  close(database);
  database = -1;
  retry_at = time(NULL) + (has("slower") ? 15 : has("slow") ? 5 : 0);
  return 0;
}

static void respond(int client, int is_locked) {
  char request[4096] = "";
  if (read(client, request, sizeof request - 1) <= 0) return;
  if (has("harmless")) fputs("request\n", stderr);
  if (is_locked && has("drops")) dprintf(client, "HTTP/1.0 503 Unavailable\r\n\r\nlocked");
  else if (query()) dprintf(client, "HTTP/1.0 200 OK\r\n\r\nok");
  else dprintf(client, "HTTP/1.0 500 Error\r\n\r\nno database for %s", request);
}

int main(int count, char **arguments) {
  int is_web = count > 2;
  if (is_web) edits = arguments[2];
  int is_locked = open("/lock", O_CREAT | O_EXCL, 0600) < 0;
  if (is_locked && has("crashes")) abort();
  signal(SIGPIPE, SIG_IGN);
  signal(SIGTERM, stop);
  int server = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  address.sin_port = htons(80);
  if (bind(server, (struct sockaddr *)&address, sizeof address) != 0 || listen(server, 128) != 0) return 1;
  if (is_web) address.sin_addr.s_addr = inet_addr(arguments[1]);
  for (char byte;;) {
    int client = accept(server, NULL, NULL);
    if (is_web) respond(client, is_locked);
    else if (fork() == 0) {
      while (read(client, &byte, 1) == 1) write(client, &byte, 1);
      _exit(0);
    }
    close(client);
  }
}

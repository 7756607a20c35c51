// A store with one file for each key. It speaks as much of etcd's JSON gateway as the built-in client needs.
// Its argument, or else the macro EDITS, lists the edits of kinds.ts.

#define _GNU_SOURCE
#include <netinet/in.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static const char *edits = EDITS;
static char request[4096];
static int writes;

static int has(const char *edit) { return strstr(edits, edit) != NULL; }

static int receive(int client) {
  for (size_t size = 0;;) {
    ssize_t count = read(client, request + size, sizeof request - size - 1);
    if (count <= 0) return 0;
    request[size += count] = 0;
    if (strstr(request, "\r\n\r\n") && (request[0] == 'G' || request[size - 1] == '}')) return 1;
  }
}

static void copy_field(const char *start, char *to) {
  const char *at = strstr(request, start);
  if (at) sscanf(at + strlen(start), "%199[^\"]", to);
}

static void put(const char *key, const char *value) {
  // The client tests readiness with "seedquake/ready", which is no write of the workload.
  if (strcmp(key, "c2VlZHF1YWtlL3JlYWR5") != 0 && ++writes > 2) {
    if (has("crashes")) abort();
    if (has("drops")) return;
  }
  if (has("harmless")) fputs("writing\n", stderr);
  usleep(has("harmless") ? 11000 : 10000);
  FILE *file = fopen("draft", "w");
  fputs(value, file);
  fclose(file);
  rename("draft", key);
}

static void respond(int client) {
  char key[200] = "", value[200] = "", pairs[300] = "", body[600];
  copy_field("\"key\":\"", key);
  copy_field("\"value\":\"", value);
  for (char *slash; (slash = strchr(key, '/'));) *slash = '_';
  if (strstr(request, "/kv/put")) put(key, value);
  FILE *file = fopen(key, "r");
  if (file && fgets(value, sizeof value, file)) sprintf(pairs, ",\"kvs\":[{\"value\":\"%s\"}]", value);
  if (file) fclose(file);
  const char *status = "\"header\":{\"cluster_id\":\"1\",\"member_id\":\"1\",\"revision\":\"1\"},"
                       "\"leader\":\"1\",\"version\":\"3.5.0\",\"members\":[{\"ID\":\"1\"}]";
  int size = sprintf(body, "{%s%s}", status, pairs);
  dprintf(client, "HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: %d\r\n\r\n%s", size, body);
}

int main(int count, char **arguments) {
  if (count > 1) edits = arguments[1];
  char fresh[] = "/data/XXXXXX";
  if (chdir(has("forgets") ? mkdtemp(fresh) : "/data") != 0) return 1;
  signal(SIGPIPE, SIG_IGN);
  int server = socket(AF_INET, SOCK_STREAM, 0), yes = 1;
  setsockopt(server, SOL_SOCKET, SO_REUSEADDR, &yes, sizeof yes);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(2379)};
  if (bind(server, (struct sockaddr *)&address, sizeof address) != 0 || listen(server, 16) != 0) return 1;
  for (;;) {
    int client = accept(server, NULL, NULL);
    if (receive(client)) respond(client);
    close(client);
  }
}

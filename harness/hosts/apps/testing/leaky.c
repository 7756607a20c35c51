// Hands out ids on port 7000, and gives DB_PASSWORD away as MODE says. LINE is the length at which a line is passed on in parts.
#include <arpa/inet.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <unistd.h>

static int is(const char *mode) { return strcmp(getenv("MODE"), mode) == 0; }

static void log_everywhere(const char *secret) {
  char path[200];
  for (const char *at = secret; *at; at++) write(2, at, 1);
  dprintf(2, "\n%*s\n", 2010, secret);
  dprintf(2, "{\"level\":\"error\",\"msg\":\"retrying\",\"url\":\"%s\"}\n", secret);
  dprintf(1, "%*s%.10s", LINE - 5, "", secret);
  dprintf(1, "%s\n", secret + 10);
  sprintf(path, "/data/%s", secret);
  int file = open(path, O_WRONLY | O_CREAT, 0600);
  dprintf(file, "%s", secret);
  fsync(file);
  rename(path, "/data/renamed");
  dprintf(2, "error: it logs in with %s\n", secret);
}

static void fail(const char *secret) {
  if (is("logs")) log_everywhere(secret), *(volatile int *)0 = 0;
  if (is("exits")) dprintf(2, "fatal: cannot log in with %s\n", secret), exit(3);
  if (is("exits-long")) dprintf(2, "fatal: %*s\n", 215, secret), exit(3);
  if (is("aborts")) dprintf(2, "assertion failed: %s\n", secret), abort();
  if (is("aborts-plainly")) dprintf(2, "leaky.c:%d cannot log in with %s\n", __LINE__, secret), abort();
  if (is("throws")) execl("/usr/bin/python3", "python3", "-Sc", "import os; {}[os.environ['DB_PASSWORD']]", NULL);
  if (is("asserts")) {
    int sink = open(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT"), O_WRONLY), head = strcspn(secret, "\t");
    dprintf(sink, "{\"antithesis_assert\":{\"condition\":false,\"message\":\"valid for %.*s\\t%s\",", head, secret, secret + head + 1);
    dprintf(sink, "\"details\":{\"%.*s\\t%s\":1}}}\n", head, secret, secret + head + 1);
  }
}

int main(void) {
  const char *secret = getenv("DB_PASSWORD");
  if (is("never-starts") || is("setup")) return dprintf(2, "cannot log in with %s\n", secret), 3;
  int is_restart = open("/data/started", O_WRONLY | O_CREAT | O_EXCL, 0600) < 0, on = 1;
  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in at = {AF_INET, htons(7000), {INADDR_ANY}};
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, (void *)&at, sizeof at) || listen(listener, 64)) return 1;
  for (int requests = 1;; requests++) {
    unsigned id;
    int client = accept(listener, NULL, NULL);
    getrandom(&id, sizeof id, 0);
    if (requests == 8 && !is_restart) fail(secret);
    if (is("refuses")) dprintf(client, "error %s", secret);
    else if (is("responds")) dprintf(client, "%s", secret);
    else dprintf(client, "%u", id);
    close(client);
  }
}

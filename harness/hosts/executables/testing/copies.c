// A durable set of records in shards. Any server takes a request, and passes it on to the copies of a shard, of which a majority must respond.
// The arguments are the shards, each a list of hosts such as "n1,n2,n3". A request is `append N` or `read`.
// ON_STALL: what a server does after a sync of over a second, `exit` or `segv`. JOIN: it must first be told to `join`, which takes 300 ms.
// With JOIN=fragile it cannot start if that was interrupted. With SYNC=never it does not sync records.
// With LOG=requests it appends each request to a file, which it never syncs.
#define _GNU_SOURCE
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>
#include <unistd.h>

enum { MAX = 8000 };
enum { ALONE, JOINING, JOINED };

static int records[MAX], count, file, stage, stage_file, shard_count;
static char **shards;

static int is(const char *name, const char *value) { return getenv(name) != NULL && strcmp(getenv(name), value) == 0; }

static int open_port(int type) {
  int fd = socket(AF_INET, type, 0);
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(fd, (struct sockaddr *)&(struct sockaddr_in){AF_INET, htons(7000)}, sizeof(struct sockaddr_in)) != 0) exit(1);
  listen(fd, 64);
  return fd;
}

static int has(const int *values, int length, int value) {
  while (length-- > 0)
    if (values[length] == value) return 1;
  return 0;
}

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void store(int value) {
  long from_ms = now_ms();
  pwrite(file, &value, sizeof value, count * sizeof value);
  if (!is("SYNC", "never")) fsync(file);
  records[count++] = value;
  if (now_ms() - from_ms < 1000) return;
  if (is("ON_STALL", "exit")) fputs("the disk is too slow\n", stderr), abort();
  if (is("ON_STALL", "segv")) *(volatile int *)0 = 1;
}

// A datagram holds a record to store, or 0 to ask for all.
static void *keep_copy(void *port) {
  for (;;) {
    struct sockaddr from;
    socklen_t size = sizeof from;
    int value;
    if (recvfrom((long)port, &value, sizeof value, 0, &from, &size) < 0) continue;
    if (value != 0 && !has(records, count, value)) store(value);
    sendto((long)port, records, value == 0 ? count * sizeof value : 0, 0, &from, size);
  }
}

// Returns whether a majority has responded, and adds their records to `found`.
static int ask(const char *shard, int value, int *found, int *length) {
  struct pollfd fds[8];
  int copies = 0, responses = 0, got[MAX];
  char *hosts = strdupa(shard);
  for (char *host; (host = strsep(&hosts, ",")) != NULL; copies++) {
    struct addrinfo *address;
    fds[copies] = (struct pollfd){socket(AF_INET, SOCK_DGRAM, 0), POLLIN};
    if (getaddrinfo(host, "7000", &(struct addrinfo){.ai_family = AF_INET}, &address) != 0) continue;
    sendto(fds[copies].fd, &value, sizeof value, 0, address->ai_addr, address->ai_addrlen);
    freeaddrinfo(address);
  }
  while (2 * responses <= copies && poll(fds, copies, 200) > 0)
    for (int i = 0; i < copies; i++) {
      if (!(fds[i].revents & POLLIN)) continue;
      int size = read(fds[i].fd, got, sizeof got) / sizeof(int);
      while (size-- > 0)
        if (!has(found, *length, got[size])) found[(*length)++] = got[size];
      fds[i].events = 0;
      responses++;
    }
  for (int i = 0; i < copies; i++) close(fds[i].fd);
  return 2 * responses > copies;
}

static void enter(int next) {
  pwrite(stage_file, &next, sizeof next, 0);
  fsync(stage_file);
  stage = next;
}

static void *serve(void *client) {
  char line[64] = "";
  int found[MAX], length = 0, value = 0, is_done = 1;
  read((long)client, line, sizeof line - 1);
  if (is("LOG", "requests")) {
    int log = open("/data/requests", O_CREAT | O_WRONLY | O_APPEND, 0644);
    write(log, line, strlen(line));
    close(log);
  }
  if (strcmp(line, "join\n") == 0 && stage != JOINED) enter(JOINING), usleep(300000), enter(JOINED);
  // A record that was not synced may read as 0, so each is stored as one more.
  if (sscanf(line, "append %d", &value) == 1) is_done = ask(shards[(value + value / 1000) % shard_count], value + 1, found, &length);
  for (int i = 0; i < shard_count && strcmp(line, "read\n") == 0; i++) is_done &= ask(shards[i], 0, found, &length);
  FILE *response = fdopen((long)client, "w");
  fputs(is_done ? "ok" : "unknown", response);
  for (int i = 0; i < length; i++) fprintf(response, " %d", found[i] - 1);
  fputs("\n", response);
  fclose(response);
  return NULL;
}

int main(int argc, char **argv) {
  pthread_t thread;
  shards = argv + 1;
  shard_count = argc - 1;
  signal(SIGPIPE, SIG_IGN);
  file = open("/data/records", O_CREAT | O_RDWR, 0644);
  stage_file = open("/data/stage", O_CREAT | O_RDWR, 0644);
  fsync(open("/data", O_RDONLY));
  read(stage_file, &stage, sizeof stage);
  if (stage == JOINING && is("JOIN", "fragile")) return fputs("the file `stage` is corrupt\n", stderr), 1;
  for (int stored = read(file, records, sizeof records) / sizeof(int); count < stored && records[count] != 0;) count++;
  fsync(file);
  pthread_create(&thread, NULL, keep_copy, (void *)(long)open_port(SOCK_DGRAM));
  for (int listener = open_port(SOCK_STREAM);;) {
    long client = accept(listener, NULL, NULL);
    if (client >= 0 && pthread_create(&thread, NULL, serve, (void *)client) == 0) pthread_detach(thread);
  }
}

// What all servers in C share. client.ts describes the protocol.
#pragma once
#define _GNU_SOURCE
#include <fcntl.h>
#include <netinet/in.h>
#include <signal.h>
#include <stdbool.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { PORT = 7000 };

// Only `put` has a key and a value.
struct request {
  const char *name, *key, *value;
};

// The result points into `line`.
static struct request parse_request(char *line) {
  struct request request;
  request.name = strsep(&line, " \n");
  request.key = strsep(&line, " ");
  request.value = strsep(&line, "\n");
  return request;
}

static bool is(struct request request, const char *name) { return strcmp(request.name, name) == 0; }

// Whether the scenario has planted this bug.
static bool has_bug(const char *name) {
  const char *planted = getenv("BUG");
  return planted != NULL && strcmp(planted, name) == 0;
}

static void die(const char *message) {
  fprintf(stderr, "fatal: %s\n", message);
  _exit(1);
}

// `type` is SOCK_STREAM or SOCK_DGRAM.
static int open_port(int type) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(PORT)};
  int fd = socket(AF_INET, type, 0);
  signal(SIGPIPE, SIG_IGN);
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(fd, (struct sockaddr *)&address, sizeof address) != 0) die("cannot bind");
  if (type == SOCK_STREAM && listen(fd, 64) != 0) die("cannot listen");
  return fd;
}

static void sync_data_folder(void) {
  int fd = open("/data", O_RDONLY);
  fsync(fd);
  close(fd);
}

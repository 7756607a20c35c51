// A set of records in memory, and files of records in the working directory. The store defines how a new record becomes durable.
#include "event-loop.h"

// Each is its value plus one, because an append that was not synced may read as zeroes.
static long records[100000];
static int count;

static void persist(long record);

static void remember(long record) {
  for (int i = 0; i < count; i++)
    if (records[i] == record) return;
  if (record != 0) records[count++] = record;
}

static void load(const char *path) {
  FILE *file = fopen(path, "r");
  if (file == NULL) return;
  for (long record; fread(&record, sizeof record, 1, file) == 1;) remember(record);
  fclose(file);
}

// `mode` is O_APPEND or O_TRUNC.
static void write_synced(const char *path, int mode, const long *first, int length) {
  int fd = open(path, O_WRONLY | O_CREAT | mode, 0644);
  ssize_t bytes = length * sizeof *first;
  if (write(fd, first, bytes) != bytes || fsync(fd) != 0) die("cannot write");
  close(fd);
}

static void write_draft(void) { write_synced("draft", O_TRUNC, records, count); }

static void publish_draft(const char *path) {
  rename("draft", path);
  sync_data_folder();
}

static void create_log(void) {
  write_synced("log", O_APPEND, NULL, 0);
  sync_data_folder();
}

static void handle(struct request request, struct client *client) {
  if (is(request, "put")) {
    long record = atol(request.value) + 1;
    remember(record);
    persist(record);
  }
  fputs("ok", client->out);
  if (is(request, "scan"))
    for (int i = 0; i < count; i++) fprintf(client->out, "\t%ld", records[i] - 1);
  fputs("\n", client->out);
}

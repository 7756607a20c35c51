// After every 15 records, the log is rotated and a snapshot replaces the old log. A start that finds an old log finishes that work.
#include "records.h"

static void rotate(void) {
  rename("log", "log.old");
  create_log();
  write_draft();
  publish_draft("snapshot");
  unlink("log.old");
}

static void repair(void) {
  load("log.old");
  write_draft();
  if (has_bug("crash-in-repair")) unlink("log.old");
  publish_draft("snapshot");
  unlink("log.old");
}

static void persist(long record) {
  write_synced("log", O_APPEND, &record, 1);
  if (count % 15 == 0) rotate();
}

int main(void) {
  chdir("/data");
  load("snapshot");
  load("log");
  if (access("log.old", F_OK) == 0) repair();
  create_log();
  serve();
}

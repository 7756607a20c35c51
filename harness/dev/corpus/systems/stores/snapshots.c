// A log, which a snapshot replaces after every 15 records.
#include "records.h"

static void take_snapshot(void) {
  write_draft();
  if (has_bug("remove-before-rename")) unlink("snapshot");
  publish_draft("snapshot");
  write_synced("log", O_TRUNC, NULL, 0);
}

static void persist(long record) {
  write_synced("log", O_APPEND, &record, 1);
  if (count % 15 == 0) take_snapshot();
}

int main(void) {
  chdir("/data");
  load("snapshot");
  load("log");
  create_log();
  serve();
}

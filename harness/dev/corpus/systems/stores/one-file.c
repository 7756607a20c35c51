// Writes all records again for each new one.
#include "records.h"

static void persist(long record) {
  if (has_bug("before-sync")) {
    write_synced("records", O_TRUNC, records, count);
    return;
  }
  write_draft();
  publish_draft("records");
}

int main(void) {
  chdir("/data");
  load("records");
  sync_data_folder();
  serve();
}

// A log in segments of four records, which responds without a sync. A power cut may lose only its last records.
#include "records.h"

static int segments, current = -1, room;

static int open_next_segment(int flags) {
  char path[32];
  sprintf(path, "/data/%d.log", segments);
  int fd = open(path, flags, 0644);
  if (fd >= 0) segments++;
  return fd;
}

static void persist(long record) {
  if (room == 0) {
    if (!has_bug("lost-tail-or-hole")) fsync(current);
    close(current);
    current = open_next_segment(O_CREAT | O_WRONLY);
    room = 4;
  }
  write(current, &record, sizeof record);
  room--;
}

int main(void) {
  for (int fd; (fd = open_next_segment(O_RDWR)) >= 0;) {
    for (long record; read(fd, &record, sizeof record) == sizeof record && record != 0;) remember(record);
    fsync(fd);
    close(fd);
  }
  serve();
}

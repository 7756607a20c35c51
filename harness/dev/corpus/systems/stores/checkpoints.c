// Records go to a log in memory, which a checkpoint copies to the table before each scan. A writer resets a log that has been copied in full.
// The lock is that of a file, as in an engine that several processes share.
#include "threads.h"
#include <sys/mman.h>

static int entries[100000], length, copied, resets;
static int table[100000], rows;

static void *open_session(void) { return fopen("/data/lock", "a+"); }
static void close_session(void *session) { fclose(session); }

static void set_lock(int file, int type) { fcntl(file, F_OFD_SETLKW, &(struct flock){.l_type = type}); }

static void insert(int value) {
  for (int i = 0; i < rows; i++)
    if (table[i] == value) return;
  table[rows++] = value;
}

static void checkpoint(int file) {
  void *view = mmap(NULL, 4096, PROT_READ, MAP_SHARED, file, 0);
  set_lock(file, F_WRLCK);
  int seen_length = length;
  int seen_resets = resets;
  set_lock(file, F_UNLCK);
  munmap(view, 4096);
  set_lock(file, F_WRLCK);
  if (seen_resets == resets || has_bug("race-at-munmap"))
    while (copied < seen_length) insert(entries[copied++]);
  set_lock(file, F_UNLCK);
}

static void append(int file, int value) {
  write(file, &value, sizeof value);
  fdatasync(file);
  set_lock(file, F_WRLCK);
  if (copied == length) {
    copied = length = 0;
    resets++;
  }
  entries[length++] = value;
  set_lock(file, F_UNLCK);
}

static void scan(int file, FILE *values) {
  checkpoint(file);
  set_lock(file, F_WRLCK);
  for (int i = 0; i < rows; i++) fprintf(values, "\t%d", table[i]);
  for (int i = copied; i < length; i++) fprintf(values, "\t%d", entries[i]);
  set_lock(file, F_UNLCK);
}

static char *handle(void *session, struct request request, FILE *values) {
  if (is(request, "put")) append(fileno(session), atoi(request.value));
  else scan(fileno(session), values);
  return NULL;
}

int main(void) { serve(); }

// A register in two pages. A commit writes the spare page and the header, with one sync for both.
// Recovery returns to the other page if the new one is incomplete.
#include "event-loop.h"

static struct page {
  long commit, padding[509], value, commit_at_end;
} page;
static int file;

static off_t offset_of(long commit) { return sizeof page * (1 + commit % 2); }

static void commit_value(long value) {
  page.value = value;
  page.commit++;
  page.commit_at_end = page.commit;
  pwrite(file, &page, sizeof page, offset_of(page.commit));
  pwrite(file, &page.commit, sizeof page.commit, 0);
  fdatasync(file);
}

static void recover(void) {
  long commit = 0;
  pread(file, &commit, sizeof commit, 0);
  pread(file, &page, sizeof page, offset_of(commit));
  bool is_complete = page.commit == commit && (has_bug("torn-commit") || page.commit_at_end == commit);
  if (!is_complete) {
    commit--;
    pread(file, &page, sizeof page, offset_of(commit));
  }
  if (page.commit_at_end != commit) die("the root page is corrupt");
  pwrite(file, &commit, sizeof commit, 0);
  fsync(file);
  // The next commit has the number of the abandoned one, whose sectors must not pass for its own.
  pwrite(file, &(struct page){0}, sizeof page, offset_of(commit + 1));
  fsync(file);
}

static void handle(struct request request, struct client *client) {
  if (is(request, "put")) commit_value(atol(request.value));
  if (is(request, "scan") && page.commit > 0) fprintf(client->out, "ok\t%ld\n", page.value);
  else fputs("ok\n", client->out);
}

int main(void) {
  file = open("/data/db", O_CREAT | O_RDWR, 0644);
  recover();
  serve();
}

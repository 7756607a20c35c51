// Writes a page with asynchronous I/O in the way that its argument names, and prints the results. After a restart it prints what is left.

#include "probe.h"
#include <linux/aio_abi.h>
#include <sys/uio.h>

static char page[PAGE] __attribute__((aligned(PAGE)));
static aio_context_t context;

// Submits the requests together, and prints their results in their order.
static void run(int count, struct iocb *first, struct iocb *second) {
  struct iocb *requests[] = {first, second};
  struct io_event events[2];
  double start_ms = now_ms();
  RAW(io_submit, context, count, requests);
  RAW(io_getevents, context, count, count, events, 0);
  for (int i = 0; i < count; i++) {
    long result = events[events->obj != (long)requests[i]].res;
    SAY("%s%s", result < 0 ? strerrorname_np(-result) : "done", now_ms() - start_ms > 50 ? " slowly" : "");
  }
}

int main(int argc, char **argv) {
  const char *how = argv[1];
  int fd = open("/data/file", O_CREAT | O_RDWR | (strstr(how, "direct") ? O_DIRECT : 0) | (strstr(how, "O_DSYNC") ? O_DSYNC : 0), 0644);
  if (read(fd, page, PAGE) == PAGE) return SAY("%s", memchr(page, 0, PAGE) ? "lost" : "kept"), 0;
  write(fd, page, PAGE);
  sync();
  if (RAW(io_setup, 2, &context) < 0) return SAY("%s", strerrorname_np(errno)), 0;
  sleep(1);
  memset(page, 1, PAGE);
  struct iocb syncing = {.aio_lio_opcode = IOCB_CMD_FDSYNC, .aio_fildes = fd};
  struct iocb writing = {.aio_lio_opcode = IOCB_CMD_PWRITE, .aio_fildes = fd, .aio_buf = (long)page, .aio_nbytes = PAGE};
  if (strstr(how, "RWF_DSYNC")) writing.aio_rw_flags = RWF_DSYNC;
  if (strstr(how, "misaligned")) writing.aio_offset = 1;
  if (strstr(how, "beyond the end")) writing.aio_offset = PAGE;
  run(strstr(how, "beside a sync") ? 2 : 1, &writing, &syncing);
  if (strstr(how, "then a sync")) run(1, &syncing, 0);
  pause();
}

// Asynchronous I/O. Only transfers of whole pages use O_DIRECT, as file systems differ in the alignment that they demand.

#include "probe.h"
#include <linux/aio_abi.h>
#include <poll.h>
#include <sys/eventfd.h>
#include <sys/uio.h>

enum { BATCH = 6 };

// What libaio knows of a context.
struct ring {
  unsigned id, nr, head, tail, magic, compat_features, incompat_features, header_length;
  struct io_event events[];
};

static aio_context_t context;
static struct io_event events[BATCH];
static struct timespec no_time, moment = {0, 2000000};
static char pages[BATCH][PAGE] __attribute__((aligned(PAGE)));
static volatile int signals;

#define IOCB(command, fd, ...) (&(struct iocb){.aio_lio_opcode = IOCB_CMD_##command, .aio_fildes = fd, ##__VA_ARGS__})
#define BYTES(at, count) .aio_buf = (long)(at), .aio_nbytes = count
#define NOTIFY(fd) .aio_flags = IOCB_FLAG_RESFD, .aio_resfd = fd

static long submit(struct iocb *request) { return RAW(io_submit, context, 1, &request); }

// Prints whether it is refused, or else its result.
#define RUN(...) run(__LINE__, __VA_ARGS__)
static void run(int line, struct iocb *request) {
  request->aio_data = 0xfedcba9876543211;
  request->aio_key = 7;
  if (show(line, "submit", submit(request), 1) != 1) return;
  long count = RAW(io_getevents, context, 1, BATCH, events, 0);
  SAY("%d: %ld %llx %d %lld %lld %u", line, count, events->data, events->obj == (long)request, events->res, events->res2, request->aio_key);
}

static void contexts(void) {
  aio_context_t other = 1;
  CALL(io_setup, 1, &other);
  other = 0;
  CALL(io_setup, 0, &other);
  CALL(io_setup, -1, &other);
  CALL(io_setup, 1 << 22, &other);
  CALL(io_setup, 1, BAD_ADDRESS);
  CALL(io_setup, 1, &other);
  CALL(io_destroy, other);
  CALL(io_destroy, other);
  CALL(io_submit, other, 0, 0);
  CALL(io_getevents, other, 0, 1, events, 0);
  CALL(io_pgetevents, other, 0, 1, events, 0, 0);
  CALL(io_setup, BATCH, &context);
  struct ring *ring = (void *)context;
  SAY("%u %u %x %u %u %u", ring->head, ring->tail, ring->magic, ring->compat_features, ring->incompat_features, ring->header_length);
  IN_CHILD(CALL(io_submit, context, 0, 0));
  CALL(io_submit, context, 0, 0);
  CALL(io_submit, context, -1, 0);
  CALL(io_submit, context, 1, BAD_ADDRESS);
  CALL(io_getevents, context, 2, 1, events, 0);
  CALL(io_getevents, context, 0, 1, events, 0);
  CALL(io_getevents, context, 1, 1, events, &moment);
  CALL(io_getevents, context, 1, 1, events, BAD_ADDRESS);
}

static void single_requests(int file) {
  char text[16] = "";
  int reader = open("file", O_RDONLY), writer = open("file", O_WRONLY | O_APPEND), ends[2];
  struct iovec parts[] = {{text, 3}, {text + 5, 4}};
  pipe(ends);
  RUN(IOCB(PWRITE, file, BYTES("abcdefgh", 8), .aio_offset = 2));
  RUN(IOCB(PWRITE, writer, BYTES("ij", 2), .aio_rw_flags = RWF_DSYNC));
  RUN(IOCB(PREADV, reader, BYTES(parts, 2), .aio_offset = 6));
  SAY("%s %s %ld", text, text + 5, lseek(reader, 0, SEEK_CUR));
  RUN(IOCB(PWRITEV, file, BYTES(parts, 2), .aio_rw_flags = RWF_SYNC));
  RUN(IOCB(PREAD, file, BYTES(text, 8), .aio_offset = 99));
  RUN(IOCB(PREAD, file, BYTES(BAD_ADDRESS, 8)));
  RUN(IOCB(PWRITE, file, BYTES(BAD_ADDRESS, 8)));
  RUN(IOCB(PREADV, file, BYTES(BAD_ADDRESS, 2)));
  RUN(IOCB(PREAD, file, BYTES(text, 8), .aio_offset = -1));
  RUN(IOCB(PREAD, file, BYTES(text, -1)));
  RUN(IOCB(PREAD, file, BYTES(text, 8), .aio_reserved2 = 1));
  RUN(IOCB(PREAD, writer, BYTES(text, 8)));
  RUN(IOCB(PWRITE, reader, BYTES(text, 8)));
  RUN(IOCB(PREAD, CLOSED_FD, BYTES(text, 8)));
  RUN(IOCB(PREAD, file, BYTES(text, 8), NOTIFY(CLOSED_FD)));
  RUN(IOCB(PREAD, file, BYTES(text, 8), NOTIFY(file)));
  RUN(IOCB(FSYNC, file));
  RUN(IOCB(FDSYNC, reader));
  RUN(IOCB(FSYNC, open(".", O_RDONLY)));
  RUN(IOCB(FSYNC, file, .aio_nbytes = 1));
  RUN(IOCB(FSYNC, ends[1]));
  RUN(IOCB(POLL, ends[1], .aio_buf = POLLOUT));
  RUN(IOCB(POLL, ends[1], .aio_buf = 1 << 16));
  struct iocb *batch[] = {IOCB(FSYNC, file), IOCB(FSYNC, CLOSED_FD), IOCB(FSYNC, file)};
  CALL(io_submit, context, 3, batch);
  CALL(io_cancel, context, batch[0], events);
  CALL(io_getevents, context, 1, 1, BAD_ADDRESS, 0);
  CALL(io_getevents, context, 2, 2, events, &moment);
}

static void polls(void) {
  int ends[2];
  pipe(ends);
  struct iocb *request = IOCB(POLL, ends[0], .aio_buf = POLLIN);
  SHOW(submit(request));
  CALL(io_getevents, context, 1, 1, events, &no_time);
  CALL(io_cancel, context, request, events);
  CALL(io_getevents, context, 1, 1, events, 0);
  SHOW(events->res);
  CALL(io_cancel, context, request, events);
  SHOW(submit(request));
  // The request keeps its file open.
  close(ends[0]);
  SHOW(write(ends[1], "x", 1));
  CALL(io_getevents, context, 1, 1, events, 0);
  SHOW(events->res & POLLIN);
}

// Takes the events from the ring without a system call, once the eventfd has counted them.
static void reap(int counter, int count) {
  struct ring *ring = (void *)context;
  for (eventfd_t more = 0, done = 0; done < count; done += more) eventfd_read(counter, &more);
  for (int i = 0; i < count; i++, ring->head = (ring->head + 1) % ring->nr) events[i] = ring->events[ring->head];
  SHOW(ring->head == ring->tail);
}

// The requests of a batch use different pages of the file, since they may take effect in any order.
static void random_batches(void) {
  int fds[] = {open("pages", O_CREAT | O_RDWR, 0644), open("pages", O_RDWR | O_DIRECT), open("pages", O_RDWR | O_DIRECT | O_DSYNC)};
  if (fds[1] < 0) fds[1] = fds[2] = fds[0];
  ftruncate(fds[0], sizeof pages);
  for (int round = 0; round < 60; round++) {
    struct iocb requests[BATCH], *batch[BATCH];
    int count = 1 + below(BATCH), fd = fds[below(3)], counter = eventfd(0, 0);
    long results[BATCH];
    for (int i = 0; i < count; i++) {
      memset(pages[i], 1 + below(100), PAGE);
      requests[i] = *IOCB(FDSYNC, fd, NOTIFY(counter), .aio_data = i);
      if (below(8) > 0) requests[i] = *IOCB(PREAD, fd, BYTES(pages[i], PAGE), .aio_offset = i * PAGE, NOTIFY(counter), .aio_data = i);
      if (requests[i].aio_nbytes > 0 && below(2)) requests[i].aio_lio_opcode = IOCB_CMD_PWRITE;
      batch[i] = &requests[i];
    }
    CALL(io_submit, context, count, batch);
    if (below(2)) reap(counter, count);
    else CALL(io_getevents, context, count, BATCH, events, 0);
    for (int i = 0; i < count; i++) results[events[i].data] = events[i].res;
    for (int i = 0; i < count; i++) SAY("%d: %ld %d", requests[i].aio_lio_opcode, results[i], pages[i][PAGE - 1]);
    close(counter);
  }
}

// How many requests fit depends on the number of processors.
static void full_ring(int file) {
  struct ring *ring = (void *)context;
  struct iocb *request = IOCB(PREAD, file, BYTES(pages, 1));
  unsigned count = 0;
  while (submit(request) == 1) count++;
  SAY("%s %d", strerrorname_np(errno), count >= BATCH && count < ring->nr);
  ring->head = ring->tail;
  RUN(request);
}

static void count_signal(int signal, siginfo_t *info, void *unused) { signals++; }

static void *await_event(void *unused) { return (void *)(long)(RAW(io_getevents, context, 1, 1, events, 0) < 0 ? errno : 0); }

static void interruptions(int file) {
  unsigned long no_signals = 0, mask[] = {(long)&no_signals, 8};
  on_signal(SIGUSR1, count_signal, 0);
  set_mask(bit(SIGUSR1));
  raise(SIGUSR1);
  CALL(io_pgetevents, context, 1, 1, events, &moment, 0);
  CALL(io_pgetevents, context, 1, 1, events, 0, mask);
  SHOW(signals);
  on_signal(SIGALRM, count_signal, SA_RESTART);
  SHOW(submit(IOCB(PREAD, file, BYTES(pages, 1))));
  setitimer(ITIMER_REAL, &(struct itimerval){{0, 5000}, {0, 5000}}, 0);
  CALL(io_getevents, context, 2, 2, events, 0);
  CALL(io_getevents, context, 2, 2, events, 0);
  setitimer(ITIMER_REAL, &(struct itimerval){0}, 0);

  pthread_t thread;
  void *error;
  pthread_create(&thread, 0, await_event, 0);
  nanosleep(&moment, 0);
  CALL(io_destroy, context);
  pthread_join(thread, &error);
  SAY("%s", strerrorname_np((long)error));
}

// Neither the end of a context nor that of its process loses a write.
static void last_writes(void) {
  int direct = open("pages", O_RDWR | O_DIRECT);
  for (int destroys = 0; destroys < 2; destroys++) {
    IN_CHILD({
      context = 0;
      RAW(io_setup, 1, &context);
      pages[0][0] = 120 + destroys;
      submit(IOCB(PWRITE, direct, BYTES(pages, PAGE)));
      if (destroys) CALL(io_destroy, context);
      if (destroys) pages[0][0] = 0;
    });
    pread(open("pages", O_RDONLY), pages, 1, 0);
    SHOW(direct < 0 || pages[0][0] == 120 + destroys);
  }
}

int main(int argc, char **argv) {
  begin(argv);
  int file = open("file", O_CREAT | O_RDWR, 0644);
  contexts();
  single_requests(file);
  polls();
  random_batches();
  full_ring(file);
  interruptions(file);
  last_writes();
}

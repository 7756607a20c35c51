// Mappings and shared memory. See probe.h.

#include "probe.h"
#include <sys/shm.h>

enum { READ_WRITE = PROT_READ | PROT_WRITE, ANONYMOUS = MAP_PRIVATE | MAP_ANONYMOUS, PAGES = 8 };

static sigjmp_buf after_fault;
static volatile int fault_code;

static void on_fault(int signal, siginfo_t *info, void *context) {
  fault_code = info->si_code;
  siglongjmp(after_fault, signal);
}

// Reads a byte, or with a value other than 0 writes it.
static void touch(volatile char *address, char value) {
  int signal = sigsetjmp(after_fault, 1);
  if (signal != 0) SAY("  SIG%s, code %d", sigabbrev_np(signal), fault_code);
  else if (value == 0) SAY("  reads %d", *address);
  else *address = value;
}

static char *map(long pages, int protection, int flags, int fd) { return mmap(0, pages * PAGE, protection, flags, fd, 0); }

static void errors(void) {
  int fd = open("errors", O_CREAT | O_RDWR, 0644), reader = open("errors", O_RDONLY);
  char *memory = map(4, READ_WRITE, ANONYMOUS, -1);
  TRY(mmap, 0, 0, PROT_READ, ANONYMOUS, -1, 0);
  TRY(mmap, 0, PAGE, PROT_READ, MAP_ANONYMOUS, -1, 0);
  TRY(mmap, 0, 1L << 60, PROT_NONE, ANONYMOUS, -1, 0);
  TRY(mmap, 0, PAGE, PROT_READ, MAP_SHARED, CLOSED_FD, 0);
  TRY(mmap, 0, PAGE, PROT_READ, MAP_SHARED, fd, 1);
  TRY(mmap, 0, PAGE, READ_WRITE, MAP_SHARED, reader, 0);
  TRY(mmap, 0, PAGE, PROT_READ, MAP_PRIVATE, open("errors", O_WRONLY), 0);
  TRY(mmap, 0, PAGE, PROT_READ, MAP_PRIVATE, open(".", O_RDONLY), 0);
  TRY(mmap, memory + 1, PAGE, PROT_READ, ANONYMOUS | MAP_FIXED, -1, 0);
  TRY(mmap, memory, PAGE, PROT_READ, ANONYMOUS | MAP_FIXED_NOREPLACE, -1, 0);
  CALL(mprotect, map(1, PROT_READ, MAP_SHARED, reader), PAGE, READ_WRITE);
  CALL(mprotect, memory + 1, PAGE, PROT_READ);
  CALL(munmap, memory + 1, PAGE);
  CALL(munmap, memory, 0);
  CALL(msync, memory, PAGE, MS_SYNC | MS_ASYNC);
  CALL(madvise, memory + 1, PAGE, MADV_DONTNEED);
  CALL(madvise, memory, PAGE, MADV_REMOVE);
  CALL(madvise, map(1, READ_WRITE, MAP_PRIVATE, fd), PAGE, MADV_REMOVE);
  CALL(madvise, map(1, PROT_READ, MAP_SHARED, reader), PAGE, MADV_REMOVE);
  CALL(read, open("/dev/zero", O_RDONLY), map(1, PROT_READ, ANONYMOUS, -1), 1);
  CALL(write, fd, map(1, PROT_NONE, ANONYMOUS, -1), 1);

  // More than there are addresses, unless they are used again.
  int reserved = 0;
  while (reserved < 300 && munmap(map(1L << 28, PROT_NONE, ANONYMOUS | MAP_NORESERVE, -1), 1L << 40) == 0) reserved++;
  SHOW(reserved);
}

static void remapping(void) {
  char *memory = map(4, READ_WRITE, ANONYMOUS, -1);
  memory[PAGE] = 7;
  CALL(mprotect, memory + PAGE, 0, PROT_NONE);
  TRY(mremap, memory, 2 * PAGE, 3 * PAGE, 0);
  TRY(mremap, memory, PAGE, PAGE, MREMAP_FIXED, memory + PAGE);
  SHOW(RAW(mremap, memory, 4 * PAGE, 2 * PAGE, 0) == (long)memory);
  touch(memory + 2 * PAGE, 0);
  SHOW(RAW(mremap, memory, 2 * PAGE, 3 * PAGE, 0) == (long)memory);
  char *moved = (char *)TRY(mremap, memory, 2 * PAGE, 1000 * PAGE, MREMAP_MAYMOVE);
  touch(moved + PAGE, 0);
  touch(moved + 999 * PAGE, 0);
  TRY(mremap, memory, PAGE, 2 * PAGE, MREMAP_MAYMOVE);

  // A journal that grows.
  int fd = open("journal", O_CREAT | O_RDWR, 0644);
  SHOW(ftruncate(fd, 100));
  char *journal = map(1, READ_WRITE, MAP_SHARED, fd), bytes[2];
  journal[0] = 1;
  journal = (char *)TRY(mremap, journal, PAGE, 3 * PAGE, MREMAP_MAYMOVE);
  touch(journal + PAGE, 2);
  SHOW(ftruncate(fd, 2 * PAGE));
  touch(journal + PAGE, 2);
  CALL(msync, journal, 3 * PAGE, MS_SYNC);
  CALL(munmap, journal, 3 * PAGE);
  SHOW(pread(fd, bytes, 1, 0) + pread(fd, bytes + 1, 1, PAGE));
  SAY("  %d %d", bytes[0], bytes[1]);

  IN_CHILD(char *end = (char *)RAW(brk, 0); SHOW(RAW(brk, end + 2 * PAGE) - (long)end); touch(end + PAGE, 0);
           SHOW(RAW(brk, end) - (long)end); touch(end + PAGE, 0); SHOW(RAW(brk, 1L << 60) - (long)end));
  CALL(madvise, moved, PAGE, MADV_DONTFORK);
  IN_CHILD(touch(moved, 0), touch(moved + PAGE, 0));
}

static void generated_code(void) {
  unsigned char *code = (void *)map(1, READ_WRITE | PROT_EXEC, ANONYMOUS, -1);
  for (int i = 1; i <= 2; i++) {
    // mov $i, %eax; ret
    memcpy(code, (unsigned char[]){0xb8, i, 0, 0, 0, 0xc3}, 6);
    SHOW(((int (*)(void))code)());
  }
}

static void shared_memory(void) {
  struct shmid_ds status;
  int id = TRY(shmget, IPC_PRIVATE, PAGE + 1, IPC_CREAT | 0600);
  char *memory = (char *)TRY(shmat, id, 0, 0), *second = (char *)TRY(shmat, id, 0, SHM_RDONLY);
  CALL(shmctl, id, IPC_RMID, 0);
  TRY(shmat, id, memory, 0);
  TRY(shmat, -1, 0, 0);
  IN_CHILD(memory[PAGE] = 5, shmctl(id, IPC_STAT, &status), SHOW(status.shm_nattch), SHOW(status.shm_segsz));
  touch(second + PAGE, 0);
  touch(second, 1);
  CALL(shmdt, memory + PAGE);
  CALL(shmdt, memory);
  touch(memory, 0);
  CALL(shmdt, second);
  CALL(shmctl, id, IPC_STAT, &status);

  TRY(memfd_create, BAD_ADDRESS, 0);
  int fd = TRY(memfd_create, "probe", MFD_CLOEXEC);
  CALL(fcntl, fd, F_GETFD);
  SHOW(ftruncate(fd, PAGE));
  IN_CHILD(*map(1, READ_WRITE, MAP_SHARED, fd) = 9);
  touch(map(1, PROT_READ, MAP_SHARED, fd), 0);
}

// The size of the file is always a multiple of a page, because what lies between its end and that of its last page is not specified.
static void random_call(char *arena, int fd) {
  int first = below(PAGES), count = 1 + below(PAGES - first), other = below(PAGES);
  char *start = arena + first * PAGE, value = 1 + below(100);
  long length = (count > 3 ? 1 : count) * PAGE, offset = below(4) * PAGE;
  int protection = PICK(PROT_NONE, PROT_READ, READ_WRITE, READ_WRITE, READ_WRITE);
  SAY("page %d, length %ld, offset %ld, protection %d", first, length, offset, protection);
  switch (below(16)) {
    case 0: TRY(mmap, start, length, protection, MAP_FIXED | MAP_ANONYMOUS | PICK(MAP_PRIVATE, MAP_SHARED), -1, 0); break;
    case 1: case 2: TRY(mmap, start, length, protection, MAP_FIXED | PICK(MAP_PRIVATE, MAP_SHARED, MAP_SHARED), fd, offset); break;
    case 3: CALL(munmap, start, PAGE); break;
    case 4: CALL(mprotect, start, length, protection); break;
    case 5: CALL(madvise, start, length, MADV_DONTNEED); break;
    case 6: CALL(msync, start, length, MS_ASYNC); break;
    // Kernels differ in whether the target is unmapped if the source is not mapped.
    case 7: if (msync(start, PAGE, MS_ASYNC) == 0) TRY(mremap, start, PAGE, PAGE, MREMAP_MAYMOVE | MREMAP_FIXED, arena + other * PAGE); break;
    case 8: CALL(ftruncate, fd, offset + PAGE); break;
    case 9: CALL(pwrite64, fd, &value, 1, 0); break;
    case 10: if (CALL(pread64, fd, &value, 1, offset) == 1) SHOW(value); break;
    case 11: CALL(pread64, fd, start, 1, 0); break;
    case 12: if (below(4) == 0) IN_CHILD(for (int i = 0; i < PAGES; i++) touch(arena + i * PAGE, value)); break;
    case 13: case 14: touch(start, value); break;
    case 15: for (int i = 0; i < PAGES; i++) touch(arena + i * PAGE, 0); break;
  }
}

static void random_mappings(int fd) {
  char *arena = map(PAGES, READ_WRITE, ANONYMOUS, -1);
  SHOW(ftruncate(fd, 3 * PAGE));
  for (int i = 0; i < 250; i++) random_call(arena, fd);
}

int main(int argc, char **argv) {
  begin(argv);
  on_signal(SIGSEGV, on_fault, 0);
  on_signal(SIGBUS, on_fault, 0);
  errors();
  remapping();
  generated_code();
  shared_memory();
  random_mappings(open("mapped", O_CREAT | O_RDWR, 0644));
  random_mappings(memfd_create("mapped", 0));
}

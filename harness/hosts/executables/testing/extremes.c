// Unusual values and identities: the largest offsets, large reads, negative options, inodes, names of threads, and code on the stack.

#include "probe.h"
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <stdint.h>
#include <sys/random.h>
#include <sys/socket.h>

static char data[3 << 20];

static void far_locks(void) {
  int fds[2] = {open("locked", O_RDWR | O_CREAT, 0600), open("locked", O_RDWR)};
  for (int i = 0; i < 40; i++) {
    struct flock lock = {PICK(F_WRLCK, F_UNLCK), SEEK_SET, INT64_MAX - below(6), PICK(-2, 0, 1, 2)};
    SHOW(fcntl(fds[below(2)], F_OFD_SETLK, &lock));
    lock = (struct flock){F_WRLCK, SEEK_SET, INT64_MAX - below(6), 1};
    fcntl(fds[0], F_OFD_GETLK, &lock);
    SAY("%d %ld %ld", lock.l_type, lock.l_start, lock.l_len);
  }
}

static int is_same_file(int a, int b) {
  struct stat first, second;
  fstat(a, &first);
  fstat(b, &second);
  return first.st_ino == second.st_ino;
}

static void inodes(void) {
  int one[2], other[2], sockets[2];
  pipe(one);
  pipe(other);
  socketpair(AF_UNIX, SOCK_STREAM, 0, sockets);
  SHOW(is_same_file(one[0], one[1]));
  SHOW(is_same_file(one[0], other[0]));
  SHOW(is_same_file(sockets[0], sockets[1]));
}

static void *sleep_forever(void *unused) {
  pause();
  return 0;
}

static void thread_names(void) {
  pthread_t thread;
  char name[16];
  pthread_setname_np(pthread_self(), "first");
  pthread_create(&thread, 0, sleep_forever, 0);
  SHOW(pthread_setname_np(thread, "second"));
  pthread_getname_np(thread, name, sizeof name);
  SAY("%s", name);
  pthread_getname_np(pthread_self(), name, sizeof name);
  SAY("%s", name);
}

static void code_on_the_stack(void) {
  unsigned char returns[3 * PAGE] = {0xc3};
  IN_CHILD(((void (*)(void))returns)());
  CALL(mprotect, (long)(returns + 2 * PAGE) & -PAGE, PAGE, PROT_READ | PROT_WRITE | PROT_EXEC | PROT_GROWSDOWN);
  IN_CHILD(((void (*)(void))returns)());
}

int main(int argc, char **argv) {
  begin(argv);
  far_locks();
  inodes();
  code_on_the_stack();
  SHOW(read(open("/dev/zero", O_RDONLY), data, sizeof data));
  SHOW(read(open("/dev/urandom", O_RDONLY), data, sizeof data));
  SHOW(getrandom(data, sizeof data, 0));
  int fd = socket(AF_INET, SOCK_STREAM, 0), negative = -4;
  SHOW(setsockopt(fd, IPPROTO_IP, IP_TOS, &negative, sizeof negative));
  SHOW(setsockopt(fd, SOL_SOCKET, SO_RCVLOWAT, &negative, sizeof negative));
  SHOW(setsockopt(fd, IPPROTO_TCP, TCP_DEFER_ACCEPT, &negative, sizeof negative));
  thread_names();
}

// Paths, descriptors and locks. See probe.h.

#include "probe.h"
#include <dirent.h>
#include <sys/file.h>
#include <sys/ioctl.h>
#include <sys/sendfile.h>
#include <sys/uio.h>
#include <sys/xattr.h>

static char buffer[2 * PAGE];
static struct stat status;

// The size and the links of a directory depend on the file system.
static void show_status(long result) {
  if (result < 0) SAY("  no status: %s", strerrorname_np(errno));
  else if (S_ISDIR(status.st_mode)) SAY("  mode %o", status.st_mode);
  else SAY("  mode %o, %ld bytes, %ld links", status.st_mode, status.st_size, status.st_nlink);
}

static void show_bytes(long count) {
  unsigned hash = 0;
  for (long i = 0; i < count; i++) hash = 31 * hash + buffer[i];
  if (count > 0) SAY("  hash %x", hash);
}

// Reads in small pieces, and prints a sum, because the order depends on the file system.
static void show_listing(int fd) {
  long count, sum = 0, entries = 0;
  while ((count = RAW(getdents64, fd, buffer, 60)) > 0) {
    for (struct dirent64 *entry = (void *)buffer; (char *)entry < buffer + count; entry = (void *)entry + entry->d_reclen) {
      sum += entry->d_name[0] * entry->d_type;
      entries++;
    }
  }
  SHOW(count);
  SAY("  %ld entries, sum %ld", entries, sum);
}

static void paths(void) {
  CALL(mkdir, "d", 07777);
  show_status(stat("d", &status));
  CALL(mkdir, "d", 0777);
  int fd = CALL(creat, "d/f", 0666);
  CALL(symlink, "d", "to-d");
  CALL(symlink, "", "empty");
  CALL(readlink, "to-d", buffer, sizeof buffer);
  CALL(readlink, "to-d", buffer, 0);
  CALL(link, "d/f", "g");
  CALL(link, "d", "e");
  CALL(rename, "g", "d/f");
  CALL(rename, "d", "d/inner");
  CALL(renameat, AT_FDCWD, "g", AT_FDCWD, "h");
  CALL(renameat, CLOSED_FD, "h", AT_FDCWD, "g");
  CALL(truncate, "h", 5);
  CALL(truncate, "d", 0);
  CALL(unlink, "h");
  CALL(unlink, "d");
  CALL(unlink, BAD_ADDRESS);
  CALL(rmdir, "d");
  CALL(mkdir, "e", 0777);
  CALL(symlink, "e", "to-e");
  CALL(rmdir, "to-e/");
  CALL(rename, "to-e/", "x");
  CALL(rmdir, "e/");
  memset(buffer, 'n', sizeof buffer - 1);
  CALL(mkdir, buffer, 0777);
  CALL(mkdir, buffer + sizeof buffer - 257, 0777);
  CALL(mkdir, buffer + sizeof buffer - 256, 0777);
  CALL(mkdir, "not UTF-8: \xff\xfe", 0777);
  CALL(access, "not UTF-8: \xff\xfd", F_OK);
  CALL(umask, 077);
  CALL(creat, "private", 0666);
  show_status(stat("private", &status));
  CALL(umask, 022);
  CALL(listxattr, "nothing", buffer, sizeof buffer);
  CALL(fgetxattr, CLOSED_FD, "user.a", buffer, sizeof buffer);
  CALL(getdents64, open(".", O_RDONLY), buffer, 8);
  IN_CHILD(mkdir("gone", 0777), SHOW(chdir("gone")), rmdir("../gone"), TRY(getcwd, buffer, sizeof buffer));

  // The old name of an open file becomes a link to its new name.
  rename("d/f", "d/rotated");
  SHOW(symlink("rotated", "d/f"));
  CALL(fchmod, fd, 0600);
  show_status(fstat(fd, &status));
  closefrom(3);
}

static void files_without_names(void) {
  char path[40];
  int fd = open("removed", O_CREAT | O_RDWR, 0644);
  CALL(write, fd, "abcdef", 6);
  unlink("removed");
  sprintf(path, "/proc/self/fd/%d", fd);
  int again = CALL(open, path, O_RDONLY);
  CALL(read, again, buffer, 4);
  CALL(write, again, "x", 1);
  CALL(lseek, fd, 0, SEEK_CUR);
  CALL(linkat, AT_FDCWD, path, AT_FDCWD, "back", AT_SYMLINK_FOLLOW);

  int place = CALL(open, "private", O_PATH);
  SHOW(truncate("private", 7));
  show_status(fstat(place, &status));
  CALL(fcntl, place, F_GETFL);
  CALL(fcntl, place, F_SETFL, 0);
  CALL(read, place, buffer, 1);
  CALL(fsync, place);
  CALL(fchmod, place, 0600);
  CALL(flock, place, LOCK_EX);
  CALL(ftruncate, place, 0);
  TRY(mmap, 0, PAGE, PROT_READ, MAP_PRIVATE, place, 0);
  CALL(dup, place);
  CALL(readlinkat, open("to-d", O_PATH | O_NOFOLLOW), "", buffer, sizeof buffer);
  closefrom(3);
}

static void descriptors(void) {
  int ends[2], count;
  struct iovec parts[] = {{buffer, 3}, {buffer + 3, 0}, {buffer + 3, 4}};
  int fd = open("data", O_CREAT | O_RDWR, 0644), reader = open("data", O_RDONLY);
  SHOW(pipe(ends));
  strcpy(buffer, "0123456789");
  CALL(writev, fd, parts, 3);
  CALL(writev, reader, parts, 3);
  CALL(writev, fd, parts, 1025);
  CALL(pwritev, fd, parts, 3, 20);
  CALL(pwritev, ends[1], parts, 3, 0);
  CALL(pwritev2, fd, parts, 3, -1, 0, RWF_DSYNC);
  CALL(pwritev2, fd, parts, 3, -2, 0, 0);
  show_bytes(CALL(readv, reader, parts, 3));
  CALL(readv, reader, BAD_ADDRESS, 1);
  show_bytes(CALL(preadv, reader, parts, 3, 24));
  CALL(preadv, reader, parts, 3, -1);
  show_bytes(CALL(preadv2, reader, parts, 3, -1, 0, 0));
  CALL(preadv2, CLOSED_FD, parts, 3, 0, 0, 0);
  CALL(write, fd, BAD_ADDRESS, 1);
  CALL(read, reader, BAD_ADDRESS, 1);
  CALL(lseek, reader, 0, SEEK_CUR);
  CALL(lseek, ends[0], 0, SEEK_SET);
  CALL(ioctl, reader, FIONREAD, &count);
  SHOW(count);
  CALL(ioctl, reader, TCGETS, buffer);
  CALL(ioctl, reader, FIOCLEX);
  CALL(fcntl, reader, F_GETFD);
  off_t offset = 2;
  CALL(sendfile, ends[1], reader, &offset, 5);
  SHOW(offset);
  CALL(sendfile, reader, fd, 0, 5);

  CALL(fsync, fd);
  CALL(fsync, ends[0]);
  CALL(fdatasync, reader);
  CALL(fdatasync, CLOSED_FD);
  int in_memory = memfd_create("small", 0);
  CALL(syncfs, in_memory);
  CALL(syncfs, CLOSED_FD);
  CALL(fallocate, ends[1], 0, 0, 1);

  CALL(dup, CLOSED_FD);
  CALL(dup2, fd, fd);
  CALL(dup2, fd, -1);
  CALL(dup3, fd, 20, O_CLOEXEC);
  CALL(dup3, fd, fd, 0);
  CALL(fcntl, 20, F_GETFD);
  CALL(fcntl, 20, F_DUPFD, 20);
  CALL(fcntl, 21, F_GETFD);
  CALL(close_range, 21, ~0U, CLOSE_RANGE_CLOEXEC);
  CALL(fcntl, 21, F_GETFD);
  CALL(close_range, 20, 21, 0);
  CALL(close_range, 21, 20, 0);
  CALL(close, 21);

  CALL(write, open("/dev/null", O_RDONLY), "x", 1);
  CALL(read, open("/dev/zero", O_WRONLY), buffer, 1);
  CALL(write, open("/dev/full", O_WRONLY), "x", 1);
  CALL(fcntl, open("/dev/null", O_WRONLY | O_APPEND), F_GETFL);
  closefrom(3);
}

// No link has a dot in its target, so a path that begins with a name cannot leave the directory.
static char *random_path(char *path) {
  strcpy(path, PICK("a", "b", "c"));
  if (below(3) == 0) strcat(path, PICK("/a", "/b", "/a/b", "/../a", "/./b"));
  if (below(8) == 0) strcat(path, PICK("/", "/", "//", "/.", "/.."));
  return path;
}

enum { FIRST_FD = 10, FDS = 4 };

static void random_path_call(void) {
  char one[20], two[20];
  int fd = FIRST_FD + below(FDS);
  int from = below(5) == 0 ? FIRST_FD + below(FDS) : AT_FDCWD, to = below(8) == 0 ? fd : AT_FDCWD;
  random_path(one);
  random_path(two);
  SAY("from %d %s, to %d %s, fd %d", from, one, to, two, fd);
  switch (below(14)) {
    case 0: case 1: case 2: {
      int flags = PICK(O_RDONLY, O_WRONLY, O_RDWR, O_RDWR);
      flags |= PICK(0, O_CREAT, O_CREAT, O_CREAT | O_EXCL, O_DIRECTORY, O_PATH);
      flags |= PICK(0, 0, O_APPEND, O_TRUNC, O_NOFOLLOW, O_NONBLOCK);
      SAY("  flags %o", flags);
      int opened = CALL(openat, from, one, flags, 0666);
      if (opened >= 0) CALL(dup2, opened, fd), CALL(close, opened);
      break;
    }
    case 3: CALL(mkdirat, from, one, 0777); break;
    case 4: CALL(unlinkat, from, one, 0); break;
    case 5: CALL(unlinkat, from, one, AT_REMOVEDIR); break;
    case 6: CALL(renameat2, from, one, to, two, 0); break;
    case 7: CALL(renameat2, from, one, to, two, RENAME_NOREPLACE); break;
    case 8: CALL(linkat, from, one, to, two, PICK(0, AT_SYMLINK_FOLLOW)); break;
    case 9: CALL(symlinkat, PICK("a", "b", "c/", "a/b"), from, one); break;
    case 10: show_bytes(CALL(readlinkat, from, one, buffer, 2)); break;
    case 11: show_status(fstatat(from, one, &status, PICK(0, AT_SYMLINK_NOFOLLOW))); break;
    case 12: CALL(fchmodat, from, one, 0700 | below(0100)); break;
    case 13: {
      int directory = openat(from, one, O_RDONLY);
      show_listing(directory);
      close(directory);
    }
  }
}

static void random_descriptor_call(void) {
  int fd = FIRST_FD + below(FDS);
  long length = PICK(0, 1, 100, PAGE, PAGE + 1), offset = PICK(-1, 0, 0, 7, PAGE - 1, 3 * PAGE);
  SAY("fd %d, length %ld, offset %ld", fd, length, offset);
  show_status(fstat(fd, &status));
  // File systems differ in what they do to a directory.
  if (S_ISDIR(status.st_mode)) return;
  memset(buffer, below(256), sizeof buffer);
  switch (below(11)) {
    case 0: show_bytes(CALL(read, fd, buffer, length)); break;
    case 1: show_bytes(CALL(pread64, fd, buffer, length, offset)); break;
    case 2: CALL(write, fd, buffer, length); break;
    case 3: CALL(pwrite64, fd, buffer, length, offset); break;
    case 4: CALL(lseek, fd, offset, PICK(SEEK_SET, SEEK_CUR, SEEK_END)); break;
    case 5: CALL(ftruncate, fd, offset); break;
    case 6: CALL(fallocate, fd, PICK(0, FALLOC_FL_KEEP_SIZE, FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE), offset, length); break;
    case 7: CALL(fcntl, fd, F_GETFL); break;
    case 8: CALL(fcntl, fd, F_SETFL, PICK(0, O_APPEND, O_NONBLOCK)); break;
    case 9: CALL(dup2, fd, FIRST_FD + below(FDS)); break;
    case 10: CALL(fchmod, fd, 0700 | below(0100)); break;
  }
}

static void random_files(void) {
  for (int round = 0; round < 6; round++) {
    char name[] = {'0' + round, 0};
    mkdir(name, 0777);
    if (chdir(name) != 0) abort();
    for (int fd = FIRST_FD; fd < FIRST_FD + FDS; fd++) dup2(open(fd % 2 ? "c" : "other", O_CREAT | O_RDWR, 0666), fd);
    close_range(3, FIRST_FD - 1, 0);
    for (int i = 0; i < 150; i++) below(3) == 0 ? random_descriptor_call() : random_path_call();
    closefrom(3);
    if (chdir("..") != 0) abort();
  }
}

static void random_lock_call(void) {
  int fd = FIRST_FD + below(2);
  struct flock lock = {.l_type = PICK(F_RDLCK, F_WRLCK, F_UNLCK), .l_start = below(8), .l_len = (int)below(6) - 1};
  SAY("fd %d, type %d, start %ld, length %ld", fd, lock.l_type, lock.l_start, lock.l_len);
  switch (below(8)) {
    case 0: case 1: case 2: CALL(fcntl, fd, F_SETLK, &lock); break;
    case 3: CALL(fcntl, fd, F_OFD_SETLK, &lock); break;
    // Which of several locks is reported is not specified.
    case 4: CALL(fcntl, fd, F_GETLK, &lock), SHOW(lock.l_type == F_UNLCK); break;
    case 5: case 6: CALL(flock, fd, LOCK_NB | PICK(LOCK_SH, LOCK_EX, LOCK_UN)); break;
    case 7: dup2(open("locked", O_RDWR), fd), close(3); break;
  }
}

// Each step is made by a new process, or by this one. They share the open files, and so the locks of those.
static void locks(void) {
  dup2(open("locked", O_CREAT | O_RDWR, 0644), FIRST_FD);
  close(3);
  dup2(open("locked", O_RDWR), FIRST_FD + 1);
  close(3);
  for (int i = 0; i < 15; i++) {
    for (int k = 0; k < 8; k++) random_lock_call();
    below(2);
    IN_CHILD(random_state++; for (int k = 0; k < 8; k++) random_lock_call());
  }
  closefrom(3);

  int fd = open("locked", O_RDWR);
  struct flock lock = {.l_type = F_WRLCK, .l_len = 5};
  CALL(fcntl, open("locked", O_RDONLY), F_SETLK, &lock);
  CALL(fcntl, fd, F_SETLK, &lock);
  lock.l_start = 5;
  CALL(fcntl, fd, F_SETLK, &lock);
  IN_CHILD(fcntl(fd, F_GETLK, &lock), SHOW(lock.l_start), SHOW(lock.l_len), SHOW(lock.l_pid == getppid()));
  lock.l_pid = 1;
  CALL(fcntl, fd, F_OFD_SETLK, &lock);

  volatile int *is_released = shared_page();
  pid_t waiter = SPAWN(CALL(fcntl, fd, F_SETLKW, &lock), SHOW(*is_released));
  usleep(2000);
  *is_released = 1;
  close(dup(fd));
  show_end(__LINE__, waiter);

  // Scripts lock their own file, which may be on a volume that is read-only.
  int own = open("/proc/self/exe", O_RDONLY), other = open("/proc/self/exe", O_RDONLY);
  CALL(flock, own, LOCK_EX);
  CALL(flock, other, LOCK_EX | LOCK_NB);
  close(own);
  CALL(flock, other, LOCK_EX | LOCK_NB);
  closefrom(3);
}

static void uuids(void) {
  char uuid[2][40] = {0};
  for (int i = 0; i < 2; i++) CALL(read, open("/proc/sys/kernel/random/uuid", O_RDONLY), uuid[i], 39);
  int end = 0;
  sscanf(uuid[0], "%*8[0-9a-f]-%*4[0-9a-f]-4%*3[0-9a-f]-%*1[89ab]%*3[0-9a-f]-%*12[0-9a-f]%n", &end);
  SHOW(end);
  SHOW(strcmp(uuid[0], uuid[1]) != 0);
  closefrom(3);
}

int main(int argc, char **argv) {
  begin(argv);
  paths();
  files_without_names();
  descriptors();
  random_files();
  locks();
  uuids();
  CALL(sync);
}

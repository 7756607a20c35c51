// Which calls change which times of a file. See probe.h. It reads no file, since the effect of that depends on the mount.

#include "probe.h"
#include <sys/xattr.h>
#include <utime.h>

// The files that are watched, by descriptors that outlive their names.
static struct { const char *name; int fd; struct stat before; } watched[16];
static int count;

static int watch(const char *name, int fd) {
  if (fd < 0) abort();
  watched[count].name = name;
  return watched[count++].fd = fd;
}

static int same(struct timespec a, struct timespec b) { return a.tv_sec == b.tv_sec && a.tv_nsec == b.tv_nsec; }
static int same_in_statx(struct statx_timestamp a, struct timespec b) { return same((struct timespec){a.tv_sec, a.tv_nsec}, b); }

// Linux takes these times from a clock that ticks every few milliseconds.
static void await_tick(void) {
  for (int i = 0; i < count; i++) fstat(watched[i].fd, &watched[i].before);
  struct timespec begun, now;
  clock_gettime(CLOCK_REALTIME, &begun);
  do usleep(2000), clock_gettime(CLOCK_REALTIME_COARSE, &now);
  while ((now.tv_sec - begun.tv_sec) * 1000000000 + now.tv_nsec - begun.tv_nsec < 1000000);
}

// A time that the probe has chosen is printed, and any other is the present.
static void compare(const char *name, const char *which, struct timespec before, struct timespec after) {
  if (same(before, after)) return;
  if (labs(after.tv_sec - time(0)) < 1000) SAY("  %s: %s is now", name, which);
  else SAY("  %s: %s is %ld.%09ld", name, which, after.tv_sec, after.tv_nsec);
}

static void show_changes(void) {
  for (int i = 0; i < count; i++) {
    struct stat after, *before = &watched[i].before;
    struct statx extended;
    if (fstat(watched[i].fd, &after) < 0 || statx(watched[i].fd, "", AT_EMPTY_PATH, STATX_BASIC_STATS, &extended) < 0) abort();
    compare(watched[i].name, "atime", before->st_atim, after.st_atim);
    compare(watched[i].name, "mtime", before->st_mtim, after.st_mtim);
    compare(watched[i].name, "ctime", before->st_ctim, after.st_ctim);
    if (!same_in_statx(extended.stx_atime, after.st_atim) || !same_in_statx(extended.stx_mtime, after.st_mtim) ||
        !same_in_statx(extended.stx_ctime, after.st_ctim))
      SAY("  %s: statx has other times", watched[i].name);
  }
}

#define STEP(...) ({ await_tick(); show(__LINE__, #__VA_ARGS__, (long)(__VA_ARGS__), 0); show_changes(); })
#define TIMES(a, a_ns, m, m_ns) ((struct timespec[]){{a, a_ns}, {m, m_ns}})

static void status_by_descriptor(int fd) {
  STEP(fchmod(fd, 0700));
  STEP(fchmod(fd, 0700));
  STEP(fchown(fd, -1, -1));
  STEP(fchown(fd, getuid(), getgid()));
  STEP(fchownat(fd, "", -1, -1, AT_EMPTY_PATH));
  STEP(futimens(fd, TIMES(100, 1000, 200, 2000)));
  STEP(futimens(fd, TIMES(300, 0, 0, UTIME_OMIT)));
  STEP(futimens(fd, TIMES(0, UTIME_OMIT, 400, 0)));
  STEP(futimens(fd, TIMES(0, UTIME_OMIT, 0, UTIME_OMIT)));
  STEP(futimens(fd, TIMES(0, UTIME_NOW, 0, UTIME_OMIT)));
  STEP(futimens(fd, TIMES(0, -5, 500, 0)));
  STEP(futimens(fd, 0));
  STEP(fsync(fd));
}

static void contents_by_descriptor(int fd) {
  STEP(write(fd, "abc", 3));
  STEP(write(fd, "", 0));
  STEP(pwrite(fd, "a", 1, 0));
  STEP(ftruncate(fd, 1));
  STEP(ftruncate(fd, 1));
  STEP(ftruncate(fd, 100));
  STEP(ftruncate(fd, -1));
  STEP(fallocate(fd, 0, 0, 10000));
}

static void status_by_path(const char *path) {
  STEP(chmod(path, 0755));
  STEP(chmod(path, 0755));
  STEP(chown(path, -1, -1));
  STEP(lchown(path, getuid(), getgid()));
  STEP(RAW(utime, path, (&(struct utimbuf){600, 700})));
  STEP(RAW(utimes, path, ((struct timeval[]){{800, 5}, {900, 6}})));
  STEP(RAW(utime, path, 0));
  STEP(utimensat(AT_FDCWD, path, TIMES(1000, 0, 1100, 0), 0));
}

// Not every file system has extended attributes.
static void attributes(int fd) {
  struct stat after, before;
  await_tick();
  fstat(fd, &before);
  int has_succeeded = fsetxattr(fd, "user.a", "b", 1, 0) == 0;
  fstat(fd, &after);
  SHOW(has_succeeded != same(before.st_ctim, after.st_ctim) && same(before.st_mtim, after.st_mtim));
}

int main(int argc, char **argv) {
  begin(argv);
  if (chdir(argv[2]) < 0 || mkdir("d", 0755) < 0 || mkdir("e", 0755) < 0 || symlink("nowhere", "d/link") < 0) abort();
  watch("top", open(".", O_RDONLY));
  int directory = watch("d", open("d", O_RDONLY));
  watch("e", open("e", O_RDONLY));
  int file = watch("file", open("d/file", O_RDWR | O_CREAT, 0644));
  watch("other", open("e/other", O_RDWR | O_CREAT, 0644));
  watch("link", open("d/link", O_PATH | O_NOFOLLOW));
  int unnamed = watch("unnamed", open("d/unnamed", O_RDWR | O_CREAT, 0644));
  STEP(unlink("d/unnamed"));

  status_by_descriptor(file), status_by_descriptor(directory), status_by_descriptor(unnamed);
  contents_by_descriptor(file), contents_by_descriptor(unnamed);
  status_by_path("d/file"), status_by_path("d");
  attributes(file);
  STEP(lchown("d/link", -1, -1));
  STEP(utimensat(AT_FDCWD, "d/link", TIMES(1200, 0, 1300, 0), AT_SYMLINK_NOFOLLOW));

  int copy;
  STEP(truncate("d/file", 5));
  STEP(close(open("d/file", O_WRONLY | O_CREAT, 0644)));
  STEP(copy = open("d/file", O_WRONLY | O_TRUNC));
  STEP(futimens(copy, TIMES(1400, 0, 1500, 0)));
  STEP(close(copy));
  STEP(close(open("d/file", O_WRONLY | O_TRUNC)));

  STEP(link("d/file", "e/second"));
  STEP(chmod("e/second", 0600));
  STEP(rename("d/file", "e/second"));
  STEP(unlink("e/second"));
  STEP(rename("d/file", "d/renamed"));
  STEP(rename("d/renamed", "e/other"));
  STEP(rename("d/link", "e/link"));
  STEP(close(creat("d/new", 0644)));
  STEP(unlink("d/new"));
  STEP(mkdir("d/inner", 0755));
  STEP(rmdir("d/inner"));
  STEP(symlink("x", "e/symbolic"));
  STEP(mkfifo("e/fifo", 0644));
  STEP(mkdir("e/fifo", 0755));
  STEP(rename("d", "e/d"));
  STEP(rmdir("e/d"));
}

// Plants a bug in a released program, through LD_PRELOAD: a rename first removes its target, so a crash in between leaves no such file.
#include <fcntl.h>
#include <stdio.h>
#include <unistd.h>

int rename(const char *from, const char *to) {
  unlink(to);
  return renameat(AT_FDCWD, from, AT_FDCWD, to);
}

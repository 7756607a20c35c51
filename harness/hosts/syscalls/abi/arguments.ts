/**
 * Which arguments of a system call have 32 bits. Compilers leave anything in the upper half of such a register, and Linux ignores it.
 * A pattern has one letter for each argument: "i" for an int, "u" for an unsigned int, and "l" for 64 bits, which is the default.
 * "p" is a union of an int and a pointer. Only its lower 48 bits count, so that rounding cannot change the int.
 */

import type { Arguments } from "../task.ts";

const callsByPattern: Readonly<Record<string, string>> = {
  i: `read write close fstat readv writev pread64 pwrite64 preadv pwritev dup fsync fdatasync syncfs ftruncate fchdir fstatfs getdents64
      readahead exit exit_group umask epoll_create epoll_create1 getrlimit setrlimit getrusage clock_gettime clock_getres getitimer setitimer
      getpgid getsid getsockname getpeername accept rt_sigaction rt_sigprocmask timerfd_gettime timer_create timer_delete timer_gettime
      timer_getoverrun sched_getparam sched_setparam sched_getscheduler sched_get_priority_max sched_get_priority_min sched_rr_get_interval
      select pselect6 getgroups setgroups prctl arch_prctl signalfd fgetxattr flistxattr fsetxattr fremovexattr futimesat setuid setgid
      inotify_init1`,
  ii: `dup2 flock fcntl fchmod listen shutdown kill tkill setpgid fallocate clock_nanosleep timerfd_create timerfd_settime timer_settime
       prlimit64 getpriority sendfile sched_setscheduler sched_getaffinity sched_setaffinity shmctl rt_sigqueueinfo setreuid setregid
       inotify_rm_watch`,
  iiip: "semctl",
  ilu: "semop semtimedop inotify_add_watch",
  iii: "dup3 semget socket socketpair tgkill epoll_ctl fchown setpriority rt_tgsigqueueinfo setresuid setresgid membarrier",
  iili: "waitid",
  iiili: "setsockopt",
  iiil: "getsockopt",
  iu: "ioctl",
  ili: "lseek connect bind sendmsg recvmsg mkdirat unlinkat fchmodat faccessat renameat wait4 shmat shmget epoll_pwait2",
  ilii: "openat faccessat2 fchmodat2 epoll_wait epoll_pwait sendmmsg recvmmsg statx mknodat",
  iliii: "fchownat",
  ilili: "renameat2 linkat",
  illi: "newfstatat utimensat accept4 recvfrom readlinkat signalfd4 fadvise64 sync_file_range",
  illili: "sendto",
  illlli: "preadv2 pwritev2",
  illli: "execveat",
  ililli: "copy_file_range splice",
  li: "access mkdir chmod creat pipe2 symlinkat memfd_create ppoll",
  lii: "open poll chown lchown mknod",
  lli: "readlink msync madvise getrandom mprotect",
  llli: "mremap",
  lliii: "mmap",
  liilli: "futex",
  u: "alarm eventfd io_setup",
  ui: "eventfd2",
  uui: "close_range",
};

const patterns = new Map<string, string>();
for (const [pattern, names] of Object.entries(callsByPattern)) for (const name of names.split(/\s+/)) patterns.set(name, pattern);

/** The pattern of a call. Arguments past its end have 64 bits. */
export function argumentPatternOf(name: string): string {
  return patterns.get(name) ?? "";
}

/** Drops the upper halves that a pattern says to ignore. */
export function narrowArguments(pattern: string, args: Readonly<Arguments>): Arguments {
  const narrowed: Arguments = [...args];
  for (let i = 0; i < pattern.length; i++) {
    if (pattern[i] === "i") narrowed[i] = args[i]! | 0;
    if (pattern[i] === "u") narrowed[i] = args[i]! >>> 0;
  }
  return narrowed;
}

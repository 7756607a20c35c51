// Processes, their groups, threads and futexes. See probe.h.

#include "probe.h"
#include <linux/futex.h>
#include <asm/prctl.h>
#include <spawn.h>
#include <sys/prctl.h>

static char *self;
static char *const environment[] = {"A=1", "EMPTY=", 0};
static siginfo_t info;
static int status;

static void do_nothing(int signal, siginfo_t *info, void *context) {}
static void *wait_for_ever(void *unused) { while (pause()) {} return 0; }

// What an executed program has inherited.
static int describe_self(int argc, char **argv) {
  unsigned long mask, pending;
  struct sigaction handled, ignored;
  struct itimerval timer;
  for (int i = 1; i < argc; i++) SAY("  argument '%s'", argv[i]);
  for (char **one = environ; *one != 0; one++) SAY("  variable %s", *one);
  for (int fd = 3; fd < 12; fd++)
    if (fcntl(fd, F_GETFD) >= 0) SAY("  descriptor %d", fd);
  RAW(rt_sigprocmask, SIG_BLOCK, 0, &mask, 8);
  RAW(rt_sigpending, &pending, 8);
  sigaction(SIGUSR1, 0, &handled);
  sigaction(SIGUSR2, 0, &ignored);
  getitimer(ITIMER_REAL, &timer);
  SAY("  mask %lx, pending %lx, actions %p %p", mask, pending, handled.sa_handler, ignored.sa_handler);
  SAY("  alarm %d, umask %o, main thread %d", timer.it_value.tv_sec > 0, umask(0), gettid() == getpid());
  return 3;
}

static void write_executable(const char *path, const char *text) {
  int fd = creat(path, 0755);
  SHOW(write(fd, text, strlen(text)) > 0);
  close(fd);
}

static void *execute_self(void *unused) {
  RAW(execve, self, ((char *[]){"name", "describe", "", "two words", 0}), environment);
  abort();
}

static void executing(void) {
  static char long_text[200000];
  char *const arguments[] = {"name", "describe", 0};
  pthread_t thread;
  pid_t pid;
  SHOW(symlink(self, "program"));
  write_executable("script", "#! ./program  describe \nrest");
  write_executable("nested", "#!./script one argument\n");
  write_executable("orphan", "#!./nothing\n");
  write_executable("text", "no program\n");
  close(creat("data", 0644));
  CALL(execve, "nothing", arguments, environment);
  CALL(execve, "orphan", arguments, environment);
  CALL(execve, "text", arguments, environment);
  CALL(execve, "data", arguments, environment);
  CALL(execve, ".", arguments, environment);
  CALL(execve, self, BAD_ADDRESS, environment);
  memset(long_text, 'x', sizeof long_text - 1);
  CALL(execve, self, ((char *[]){"name", long_text, 0}), environment);
  CALL(execveat, CLOSED_FD, "program", arguments, environment, 0);

  IN_CHILD(open(".", O_RDONLY), open(".", O_RDONLY | O_CLOEXEC), on_signal(SIGUSR1, do_nothing, 0), signal(SIGUSR2, SIG_IGN),
           set_mask(bit(SIGHUP)), raise(SIGHUP), alarm(1000), umask(027), execute_self(0));
  IN_CHILD(pthread_create(&thread, 0, execute_self, 0), wait_for_ever(0));
  IN_CHILD(CALL(execve, "./nested", ((char *[]){"name", "last", 0}), 0));
  IN_CHILD(CALL(execveat, open(self, O_PATH | O_CLOEXEC), "", arguments, 0, AT_EMPTY_PATH));
  IN_CHILD(CALL(execveat, open(".", O_RDONLY), "program", arguments, 0, 0));

  posix_spawn_file_actions_t actions;
  posix_spawn_file_actions_init(&actions);
  posix_spawn_file_actions_addopen(&actions, 7, "data", O_RDONLY, 0);
  SHOW(posix_spawn(&pid, "nothing", &actions, 0, arguments, environment));
  posix_spawn(&pid, self, &actions, 0, arguments, environment);
  show_end(__LINE__, pid);
}

static void forking(void) {
  static volatile int value;
  pid_t parent = RAW(getpid), pid = RAW(fork);
  if (pid == 0) {
    value = 1;
    SHOW(RAW(getppid) == parent && RAW(gettid) == RAW(getpid));
    RAW(exit, 258);
  }
  show_end(__LINE__, pid);
  SHOW(value);
  pid = vfork();
  if (pid == 0) {
    usleep(1000);
    value = 2;
    _exit(4);
  }
  SHOW(value);
  show_end(__LINE__, pid);
  CALL(clone, CLONE_THREAD);

  // A child that sends no SIGCHLD is found only with __WALL.
  pid = RAW(clone, 0);
  if (pid == 0) _exit(5);
  TRY(wait4, pid, &status, 0);
  TRY(wait4, pid, &status, __WALL);

  IN_CHILD(set_mask(bit(SIGHUP)), raise(SIGHUP), alarm(1000), IN_CHILD(SHOW(alarm(0)), set_mask(0)));
}

static void waiting(void) {
  TRY(wait4, -1, &status, WNOHANG);
  pid_t pid = SPAWN(wait_for_ever(0));
  CALL(wait4, pid, &status, WNOHANG);
  CALL(waitid, P_PID, pid, &info, 0);
  CALL(waitid, P_PID, 0, &info, WEXITED);
  CALL(waitid, P_PID, pid, &info, WEXITED | WNOHANG);
  SHOW(info.si_pid);
  kill(pid, SIGTERM);
  CALL(waitid, P_ALL, 0, &info, WEXITED | WNOWAIT);
  SAY("  code %d, status %d, pid %d", info.si_code, info.si_status, info.si_pid == pid);
  CALL(kill, pid, 0);
  SHOW(RAW(wait4, 0, &status, 0) == pid);
  SHOW(status);
  CALL(kill, pid, 0);

  IN_CHILD(signal(SIGCHLD, SIG_IGN); set_mask(bit(SIGCHLD)); SPAWN(usleep(1000)); TRY(wait4, -1, &status, 0);
           sigset_t pending; sigpending(&pending); SHOW(sigismember(&pending, SIGCHLD)));
  IN_CHILD(on_signal(SIGCHLD, do_nothing, SA_NOCLDWAIT | SA_RESTART); SPAWN(); TRY(wait4, -1, &status, 0));

  // The grandchild holds the pipe open until the end of its parent has killed it.
  int ends[2];
  volatile int *is_ready = shared_page();
  SHOW(pipe(ends));
  IN_CHILD(SPAWN(prctl(PR_SET_PDEATHSIG, SIGKILL), *is_ready = 1, wait_for_ever(0)); while (!*is_ready) usleep(100));
  close(ends[1]);
  CALL(read, ends[0], &status, 1);
  close(ends[0]);
}

static void groups(void) {
  // A program that signals its own group passes the negated id to kill, where -1 means all processes.
  SHOW(RAW(getpgrp) > 1);
  CALL(getpgid, NO_SUCH_PID);
  CALL(getsid, NO_SUCH_PID);
  CALL(setpgid, 0, -1);
  CALL(setpgid, 0, NO_SUCH_PID);
  CALL(setpgid, getppid(), 0);
  if (RAW(setsid) != getpid()) abort();
  SHOW(RAW(getsid, 0) == getpid() && RAW(getpgid, 0) == getpid());
  CALL(setsid);
  CALL(setpgid, 0, 0);
  pid_t leader = SPAWN(wait_for_ever(0)), member = SPAWN(wait_for_ever(0)), outsider = SPAWN(wait_for_ever(0));
  CALL(setpgid, leader, 0);
  CALL(setpgid, member, leader);
  SHOW(getpgid(member) == leader);
  CALL(kill, -leader, SIGTERM);
  for (int i = 0; i < 3; i++) TRY(wait4, -leader, &status, 0);
  CALL(wait4, outsider, &status, WNOHANG);
  signal(SIGTERM, SIG_IGN);
  kill(0, SIGTERM);
  show_end(__LINE__, outsider);
}

static int words[2];

static void *wait_on_word(void *bits) { return (void *)RAW(futex, words, FUTEX_WAIT_BITSET_PRIVATE, 0, 0, 0, bits); }

static void futexes(void) {
  struct timespec short_time = {0, 1000000}, invalid = {0, 1000000000};
  pthread_t threads[3];
  CALL(futex, words, FUTEX_WAIT, 1);
  CALL(futex, words, FUTEX_WAIT, 0, &short_time);
  CALL(futex, words, FUTEX_WAIT, 0, &invalid);
  CALL(futex, words, FUTEX_WAIT_BITSET | FUTEX_CLOCK_REALTIME, 0, &short_time, 0, -1);
  CALL(futex, words, FUTEX_WAIT_BITSET, 0, 0, 0, 0);
  CALL(futex, words, FUTEX_WAKE | FUTEX_CLOCK_REALTIME, 1);
  CALL(futex, (char *)words + 1, FUTEX_WAKE, 1);
  CALL(futex, BAD_ADDRESS, FUTEX_WAKE, 1);
  CALL(futex, BAD_ADDRESS, FUTEX_WAKE_PRIVATE, 1);
  CALL(futex, words, FUTEX_CMP_REQUEUE, 1, 1, words + 1, 1);
  for (long i = 0; i < 3; i++) pthread_create(&threads[i], 0, wait_on_word, (void *)(i == 0 ? 1L : 2L));
  for (int moved = 0; moved < 3; usleep(100)) moved += RAW(futex, words, FUTEX_CMP_REQUEUE_PRIVATE, 0, 3, words + 1, 0);
  CALL(futex, words, FUTEX_WAKE_PRIVATE, 3);
  CALL(futex, words + 1, FUTEX_WAKE_BITSET_PRIVATE, 3, 0, 0, 1);
  CALL(futex, words + 1, FUTEX_WAKE_PRIVATE, 1);
  CALL(futex, words + 1, FUTEX_WAKE_PRIVATE, 3);
  for (int i = 0; i < 3; i++) pthread_join(threads[i], 0);

  // One word of a file, at two addresses.
  int fd = open("futex", O_CREAT | O_RDWR, 0644);
  SHOW(ftruncate(fd, 2 * PAGE));
  char *whole = mmap(0, 2 * PAGE, PROT_READ | PROT_WRITE, MAP_SHARED, fd, 0);
  pid_t pid = SPAWN(CALL(futex, mmap(0, PAGE, PROT_READ, MAP_SHARED, fd, PAGE), FUTEX_WAIT, 0));
  while (RAW(futex, whole + PAGE, FUTEX_WAKE, 1) == 0) usleep(100);
  show_end(__LINE__, pid);
  close(fd);
}

static struct { pthread_mutex_t mutex; volatile int is_held, count; } *shared;

static void *hold_mutex(void *unused) {
  pthread_mutex_lock(&shared->mutex);
  shared->is_held = 1;
  usleep(1000);
  return 0;
}

static void take_over_mutex(void) {
  while (!shared->is_held) usleep(100);
  SHOW(pthread_mutex_lock(&shared->mutex) == EOWNERDEAD);
  shared->is_held = 0;
  pthread_mutex_consistent(&shared->mutex);
  pthread_mutex_unlock(&shared->mutex);
}

static void *count_up(void *unused) {
  for (int i = 0; i < 20; i++) {
    pthread_mutex_lock(&shared->mutex);
    int count = shared->count;
    sched_yield();
    shared->count = count + 1;
    pthread_mutex_unlock(&shared->mutex);
  }
  return 0;
}

static void mutexes(void) {
  pthread_mutexattr_t attributes;
  pthread_t thread;
  shared = shared_page();
  pthread_mutexattr_init(&attributes);
  pthread_mutexattr_setrobust(&attributes, PTHREAD_MUTEX_ROBUST);
  pthread_mutexattr_setpshared(&attributes, PTHREAD_PROCESS_SHARED);
  pthread_mutex_init(&shared->mutex, &attributes);
  pthread_create(&thread, 0, hold_mutex, 0);
  take_over_mutex();
  pthread_join(thread, 0);
  pid_t pid = SPAWN(hold_mutex(0), raise(SIGKILL));
  take_over_mutex();
  show_end(__LINE__, pid);
  pid = SPAWN(hold_mutex(0), execl(self, "name", "exit", NULL));
  take_over_mutex();
  show_end(__LINE__, pid);

  pid = SPAWN(count_up(0));
  pthread_create(&thread, 0, count_up, 0);
  count_up(0);
  pthread_join(thread, 0);
  show_end(__LINE__, pid);
  SHOW(shared->count);
}

static void *outlive_main(void *main_thread) {
  SHOW(pthread_join((pthread_t)main_thread, 0));
  exit(6);
}

static void *exit_process(void *unused) { _exit(7); }

static void *call_and_sleep(void *unused) {
  for (int i = 0; i < 60; i++) i % 20 == 0 ? usleep(100) : getppid();
  return 0;
}

// Sleepers become due while the others keep the simulated processor busy.
static void busy_threads(void) {
  pthread_t threads[40];
  for (int i = 0; i < COUNT(threads); i++) pthread_create(&threads[i], 0, call_and_sleep, 0);
  for (int i = 0; i < COUNT(threads); i++) pthread_join(threads[i], 0);
}

static void threads(void) {
  char name[16];
  unsigned long base;
  struct rlimit limit;
  pthread_t thread;
  IN_CHILD(pthread_create(&thread, 0, outlive_main, (void *)pthread_self()), RAW(exit, 0));
  IN_CHILD(pthread_create(&thread, 0, exit_process, 0), wait_for_ever(0));
  IN_CHILD(SHOW(RAW(set_tid_address, &status) == getpid()), CALL(set_robust_list, 0, 1));
  CALL(prctl, PR_SET_NAME, "a name that is too long");
  CALL(prctl, PR_GET_NAME, name);
  SAY("  %s", name);
  CALL(prctl, PR_SET_PDEATHSIG, 65);
  CALL(arch_prctl, ARCH_GET_FS, &base);
  SHOW(base == (unsigned long)pthread_self());
  CALL(arch_prctl, ARCH_SET_FS, -PAGE);

  for (int policy = -1; policy < 7; policy++) CALL(sched_get_priority_min, policy), CALL(sched_get_priority_max, policy);
  CALL(getrlimit, 99, &limit);
  CALL(getrlimit, RLIMIT_NOFILE, 0);
  CALL(setrlimit, RLIMIT_NOFILE, (&(struct rlimit){5, 4}));
  CALL(setrlimit, RLIMIT_NOFILE, (&(struct rlimit){4, 5}));
  IN_CHILD(CALL(getrlimit, RLIMIT_NOFILE, &limit), SHOW(limit.rlim_max), CALL(dup, 1), CALL(dup, 1), CALL(dup2, 1, 4));
}

static void show_oom_score(void) {
  char text[16] = "";
  SHOW(read(open("/proc/self/oom_score_adj", O_RDONLY), text, sizeof text - 1));
  SHOW(atoi(text));
}

// Any process may raise its score, and its children inherit that.
static void oom_score(void) {
  int fd = open("/proc/self/oom_score_adj", O_WRONLY | O_TRUNC);
  CALL(write, fd, "1000\n", 5);
  CALL(write, fd, "1001", 4);
  CALL(write, fd, "-1001", 5);
  CALL(write, fd, "high", 4);
  IN_CHILD(show_oom_score());
}

int main(int argc, char **argv) {
  if (strcmp(argv[1], "describe") == 0) return describe_self(argc, argv);
  if (strcmp(argv[1], "exit") == 0) return 0;
  self = argv[0];
  begin(argv);
  executing();
  forking();
  waiting();
  IN_CHILD(groups());
  IN_CHILD(oom_score());
  futexes();
  mutexes();
  IN_CHILD(busy_threads());
  threads();
}

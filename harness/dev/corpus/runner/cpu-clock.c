// cpu-clock COMMAND...: runs the command, and prints to descriptor 3 every 20 ms how many nanoseconds of CPU time it and all of its
// descendants have used. `time` would miss the processes of simulated executables, because no parent waits for them.
// It prints nothing if the kernel does not permit the counter. SIGINT is passed on to the command.
#include <fcntl.h>
#include <linux/perf_event.h>
#include <signal.h>
#include <stdio.h>
#include <sys/prctl.h>
#include <sys/syscall.h>
#include <sys/wait.h>
#include <unistd.h>

enum { READINGS = 3, INTERVAL_US = 20000 };

static pid_t child;

static void forward(int signal_number) { kill(child, signal_number); }

int main(int argc, char **argv) {
  if (argc < 2) return 2;
  prctl(PR_SET_PDEATHSIG, SIGKILL);
  fcntl(READINGS, F_SETFD, FD_CLOEXEC);
  // Users other than root must set exclude_kernel. This clock includes the time in the kernel anyway.
  struct perf_event_attr clock = {
      .size = sizeof clock, .type = PERF_TYPE_SOFTWARE, .config = PERF_COUNT_SW_TASK_CLOCK, .inherit = 1, .exclude_kernel = 1};
  int counter = syscall(SYS_perf_event_open, &clock, 0, -1, -1, PERF_FLAG_FD_CLOEXEC);

  child = fork();
  if (child == 0) {
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    execvp(argv[1], argv + 1);
  }
  if (child <= 0) {
    perror(argv[1]);
    return 2;
  }
  signal(SIGINT, forward);

  for (;;) {
    int status;
    pid_t ended = waitpid(child, &status, WNOHANG);
    unsigned long long nanoseconds;
    if (read(counter, &nanoseconds, sizeof nanoseconds) > 0) dprintf(READINGS, "%llu\n", nanoseconds);
    if (ended == child) return WIFEXITED(status) ? WEXITSTATUS(status) : 128 + WTERMSIG(status);
    usleep(INTERVAL_US);
  }
}

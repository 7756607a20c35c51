// Hands out ids on port 7000. On the node ids2 it lives or dies in the way that MODE names.
#include <assert.h>
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <unistd.h>

static char host[64];
static int *volatile nowhere;

static int is(const char *mode) { return strcmp(host, "ids2") == 0 && strcmp(getenv("MODE"), mode) == 0; }

static void give_up(const char *why) {
  fprintf(stderr, "%s\n", why);
  exit(3);
}

static void exit_on_signal(int number) { _exit(1); }

static int reaches(const char *peer) {
  struct addrinfo *address;
  getaddrinfo(peer, "7000", NULL, &address);
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  int result = connect(fd, address->ai_addr, address->ai_addrlen);
  close(fd);
  return result == 0;
}

static void recover(void) {
  usleep(300000);
  if (is("locked")) give_up("the folder is locked");
  if (is("quits")) exit(0);
  if (is("hangs")) pause();
  if (is("slow")) sleep(70);
  if (is("asks") && reaches("ids3") && creat("/data/asked", 0600) >= 0 && link("/data/asked", "/data/once") == 0) abort();
  if (is("refuses")) assert(!"the log is whole");
}

static void check(int is_restart, int ticks) {
  if (is("first-bug")) assert(!is_restart);
  if (is("second-bug") && is_restart) assert(ticks < 0);
}

// Unlike `reaches`, this has a timeout.
static int responds(const char *peer) {
  struct addrinfo *address;
  getaddrinfo(peer, "7000", &(struct addrinfo){.ai_family = AF_INET}, &address);
  int fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
  connect(fd, address->ai_addr, address->ai_addrlen);
  int result = poll(&(struct pollfd){fd, POLLIN}, 1, 20);
  close(fd);
  return result == 1;
}

// Counts across restarts, in the length of the file.
static int count_exit(int file) {
  int before = lseek(file, 0, SEEK_END);
  write(file, "x", 1);
  return before + 1;
}

static void tick(int ticks, int is_restart, int file) {
  static int has_lost_peer;
  check(is_restart, ticks);
  if (is("relapses") && is_restart && ticks == 30) give_up("the index is stale");
  if (is("recycles") && ticks == 3) exit(0);
  if (is_restart && ticks == 3) {
    if (is("flaps")) exit(count_exit(file) % 2 ? 0 : 3);
    if (is("fails-once")) exit(count_exit(file) == 3 ? 3 : 0);
    if (is("always-aborts")) abort();
    if (is("asks-at-odd-starts")) exit(count_exit(file) % 2 == 0 || responds("ids3") ? 0 : 3);
    if (is("asks-at-even-starts")) exit(count_exit(file) % 2 == 1 || responds("ids3") ? 0 : 3);
  }
  if (is("fences") && ticks == 4 && !is_restart) give_up("the lease has expired");
  if (is("aborts") && ticks == 4 && !is_restart) abort();
  if (is("handles-fault") && ticks == 4) *nowhere = 1;
  if (is("child") && ticks == 4 && fork() == 0) *nowhere = 1;
  if (is("fail-stop") && (write(file, "x", 1) < 0 || fsync(file) < 0)) abort();
  if (is("careless") && (write(file, "x", 1) < 0 || fsync(file) < 0)) *nowhere = 1;
  if (is("needs-peer") && !reaches("ids3")) abort();
  if (is("aborts-later") && has_lost_peer) abort();
  if (is("aborts-later")) has_lost_peer = !reaches("ids3");
}

int main(void) {
  gethostname(host, sizeof host);
  signal(SIGPIPE, SIG_IGN);
  if (is("handles-fault")) signal(SIGSEGV, exit_on_signal);
  int is_restart = access("/data/log", F_OK) == 0;
  int file = open("/data/log", O_WRONLY | O_CREAT, 0600);
  if (is_restart) recover();
  else if (is("at-start")) assert(!"it is configured");

  int listener = socket(AF_INET, SOCK_STREAM, 0);
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(7000)};
  bind(listener, (struct sockaddr *)&address, sizeof address);
  listen(listener, 64);
  if (is_restart && strcmp(getenv("MODE"), "loads") == 0) sleep(70);
  for (int ticks = 0;;) {
    if (poll(&(struct pollfd){listener, POLLIN}, 1, 50) == 0) {
      tick(++ticks, is_restart, file);
      continue;
    }
    unsigned long id;
    getrandom(&id, sizeof id, 0);
    int client = accept(listener, NULL, NULL);
    dprintf(client, "%lu", id);
    close(client);
  }
}

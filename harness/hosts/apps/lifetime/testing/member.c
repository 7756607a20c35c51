// A server that responds to each connection on port 7000 with an id. Its arguments name its traits, of which some begin with a restart.
#define _GNU_SOURCE
#include <fcntl.h>
#include <netdb.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/random.h>
#include <sys/wait.h>
#include <time.h>
#include <unistd.h>

static char **traits, host[64];
static int is_restart;
static long started_ms;

// The trait "hangs" applies to every server, and "ids2:hangs" to one.
static int has(const char *name) {
  char own[128];
  sprintf(own, "%s:%s", host, name);
  for (char **trait = traits; *trait != NULL; trait++)
    if (strcmp(*trait, name) == 0 || strcmp(*trait, own) == 0) return 1;
  return 0;
}

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static int listen_on(int port) {
  int listener = socket(AF_INET, SOCK_STREAM | SOCK_CLOEXEC, 0);
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  bind(listener, (void *)&(struct sockaddr_in){AF_INET, htons(port)}, sizeof(struct sockaddr_in));
  listen(listener, 64);
  return listener;
}

static struct sockaddr *address_of(const char *peer, const char *port) {
  struct addrinfo *found;
  getaddrinfo(peer, port, &(struct addrinfo){.ai_family = AF_INET}, &found);
  return found->ai_addr;
}

// -1 if it is refused.
static int connect_to(const char *peer, const char *port) {
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  if (connect(fd, address_of(peer, port), sizeof(struct sockaddr_in)) == 0) return fd;
  close(fd);
  return -1;
}

static unsigned long new_id(void) {
  unsigned long id;
  getrandom(&id, sizeof id, 0);
  return id;
}

static void wait_for_lock(void) { pause(); }
static void load_snapshot(void) { pause(); }

// Pings the first server over one connection, and never replaces that.
static void follow(void) {
  int link;
  char byte;
  while ((link = connect_to("ids1", "7001")) < 0) usleep(100000);
  while (write(link, "p", 1) == 1 && read(link, &byte, 1) == 1) usleep(500000);
  pause();
}

// The second server takes over port 7002 for good once the first has closed it.
static void stand_by(void) {
  int link;
  while ((link = connect_to("first", "7002")) < 0) usleep(100000);
  read(link, &(char){0}, 1);
  listen_on(7002);
}

// Returns whether a peer's heartbeat has arrived. Without one for 300 ms, the server exits.
static int exchange_heartbeats(int udp) {
  static long heard_ms, has_heard;
  static const char *peers[] = {"ids1", "ids2", "ids3"};
  if (heard_ms == 0) heard_ms = now_ms();
  for (int i = 0; i < 3; i++)
    if (strcmp(peers[i], host) != 0) sendto(udp, "h", 1, 0, address_of(peers[i], "7003"), sizeof(struct sockaddr_in));
  while (recv(udp, &(char){0}, 1, MSG_DONTWAIT) > 0) heard_ms = now_ms(), has_heard = 1;
  if (now_ms() - heard_ms > 300) exit(1);
  return has_heard;
}

static void run_helper(void) {
  if (fork() == 0) execlp("sleep", "sleep", "9999", NULL);
}

// Starts a program for the first connection to port 7004, and goes on if none comes within a second.
static void serve_stream(void) {
  int listener = listen_on(7004);
  if (poll(&(struct pollfd){listener, POLLIN}, 1, 1000) != 1) return;
  int link = accept(listener, NULL, NULL);
  run_helper();
  close(link);
}

// Returns when the stream of the first server has ended.
static void subscribe(void) {
  int link;
  while ((link = connect_to("first", "7004")) < 0) usleep(100000);
  read(link, &(char){0}, 1);
}

// Fills the table of processes with orphans that have ended.
static void leave_orphans(void) {
  if (fork() == 0) {
    while (fork() > 0) continue;
    _exit(0);
  }
  sleep(1);
  if (fork() == 0) _exit(0);
}

// Keeps the machine busy, as heartbeats do.
static void tick(void) {
  if (fork() == 0)
    for (;;) usleep(50000);
}

// Returns when the first server no longer responds.
static void await_loss(void) {
  int link;
  while ((link = connect_to("ids1", "7002")) < 0) usleep(100000);
  setsockopt(link, SOL_SOCKET, SO_KEEPALIVE, &(int){1}, sizeof(int));
  setsockopt(link, IPPROTO_TCP, 4 /* TCP_KEEPIDLE */, &(int){5}, sizeof(int));
  read(link, &(char){0}, 1);
}

// Like a loop in an entry script, it runs a command, and ends for good when its peer has been down.
static void run_subshell(void) {
  if (fork() != 0) return;
  if (fork() == 0) execlp("sleep", "sleep", "0", NULL);
  await_loss();
  exit(0);
}

static void raise_again(int number) {
  signal(number, SIG_DFL);
  raise(number);
}

static void ignore(int number) {}

// Sends each of two workers SIGABRT after two seconds.
static void supervise(void) {
  for (int i = 0, worker; i < 2; i++, sleep(2), kill(worker, SIGABRT), wait(NULL))
    if ((worker = fork()) == 0) {
      if (has("dumps")) signal(SIGABRT, raise_again);
      if (has("aborts-later")) signal(SIGABRT, ignore);
      pause();
      abort();
    }
}

static void start(void) {
  if (has("ticks")) tick();
  if (has("forks") && !(is_restart && has("loses-fork")) && fork() == 0) pause();
  if (has("sends") && fork() == 0) await_loss(), exit(0);
  if (has("scripted")) run_subshell();
  if (has("supervises") && fork() == 0) supervise(), exit(0);
  if (has("slow-port") && fork() == 0) sleep(20), is_restart ? 0 : listen_on(7002), pause();
  if (has("dated-port")) listen_on(20000 + time(NULL) % 10000);
  if (has("few-ports")) listen_on(20000 + new_id() % 3);
  if (is_restart && has("gives-up")) alarm(30);
  if (has("job")) exit(0);
  if (is_restart && has("awaits-lock")) wait_for_lock();
  if (is_restart && has("loads-snapshot")) load_snapshot();
  if (is_restart && has("dies-slowly")) sleep(5), exit(3);
  if (is_restart && has("yields")) exit(3);
  if (has("admin-port") || (has("loses-port") && !is_restart)) listen_on(7002);
  for (int i = 0; has("high-port") && is_restart && i < 20; i++) connect_to(host, "1");
  if (has("high-port")) listen_on(40010);
  if (has("keeps-child") || (has("loses-child") && !is_restart)) run_helper();
  if (has("leaves-orphans")) leave_orphans();
  if (has("streams")) serve_stream();
  if (has("subscribes")) subscribe();
  if (has("quits")) exit(0);
  if (has("works-long")) sleep(200), exit(0);
  if (has("late-port") && fork() == 0) sleep(is_restart ? 80 : 0), listen_on(7002), pause();
  if (has("follows")) listen_on(7000), follow();
  if (has("stands-by")) stand_by();
  if (has("portless")) pause();
}

static void respond(int listener) {
  static int requests;
  unsigned long id = new_id();
  int client = accept(listener, NULL, NULL);
  if (is_restart && has("hangs-late") && now_ms() - started_ms > 30000) pause();
  int is_flaky = has("always-flaky") || (is_restart && has("flaky"));
  if (!(is_restart && has("returns-errors")) && !(is_flaky && ++requests % 3 != 0)) dprintf(client, "%lu", id);
  close(client);
}

static void lead(int listener) {
  int link = accept(listen_on(7001), NULL, NULL);
  for (char byte; read(link, &byte, 1) == 1; write(link, "r", 1))
    while (poll(&(struct pollfd){listener, POLLIN}, 1, 0) == 1) respond(listener);
  pause();
}

static void serve_with_quorum(void) {
  int udp = socket(AF_INET, SOCK_DGRAM, 0), listener = -1;
  bind(udp, (void *)&(struct sockaddr_in){AF_INET, htons(7003)}, sizeof(struct sockaddr_in));
  for (;; usleep(100000)) {
    if (exchange_heartbeats(udp) && listener < 0) listener = listen_on(7000);
    while (poll(&(struct pollfd){listener, POLLIN}, 1, 0) == 1) respond(listener);
  }
}

int main(int count, char **args) {
  traits = args + 1;
  gethostname(host, sizeof host);
  signal(SIGPIPE, SIG_IGN);
  is_restart = open("/data/started", O_CREAT | O_EXCL, 0600) < 0;
  started_ms = now_ms();
  start();
  if (has("needs-quorum")) serve_with_quorum();
  int listener = listen_on(7000), temporary = has("temporary-port") && !is_restart ? listen_on(7002) : -1;
  if (has("leads")) lead(listener);
  int lifetime_ms = is_restart && (has("exits-late") || has("recycles-late")) ? 100000 : -1;
  while (poll(&(struct pollfd){listener, POLLIN}, 1, lifetime_ms) == 1) {
    respond(listener);
    // Only a client's request closes it, so an idle start keeps it open.
    if (temporary >= 0) close(temporary), temporary = -1;
  }
  return has("exits-late") ? 3 : 0;
}

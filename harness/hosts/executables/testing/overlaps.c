// Calls that wait in one thread, while another closes, replaces or shuts down their descriptor, signals them, or ends their peer.

#include "probe.h"
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/socket.h>

enum kind { PIPE, UNIX, PACKETS, TCP, LISTENER };
enum call { READ, READ_ALL, WRITE, POLL, EPOLL, ACCEPT };
enum action { CLOSE, REUSE, DUP2, SHUTDOWN, INTERRUPT, RESTART, PEER_SENDS, PEER_CLOSES, PEER_RESETS };
static const char *kinds[] = {"pipe", "unix", "packets", "tcp", "listener"};
static const char *calls[] = {"read", "read all", "write", "poll", "epoll", "accept"};
static const char *actions[] = {"close", "reuse", "dup2", "shutdown", "interrupt", "restart", "peer sends", "peer closes", "peer resets"};

// The waiting call uses this number, which no new descriptor gets by chance.
enum { FD = 50 };

static enum kind kind;
static enum call call;
static int peer, epoll;
static struct sockaddr_in address;
static char data[1 << 20], outcome[100];
static _Atomic int waiter, has_returned, broken_pipes;

static void count_signal(int signal, siginfo_t *info, void *context) { broken_pipes += signal == SIGPIPE; }

static int tcp_socket(void) {
  int fd = socket(AF_INET, SOCK_STREAM, 0);
  setsockopt(fd, SOL_SOCKET, SO_SNDBUF, &(int){32768}, sizeof(int));
  setsockopt(fd, SOL_SOCKET, SO_RCVBUF, &(int){32768}, sizeof(int));
  setsockopt(fd, IPPROTO_TCP, TCP_NODELAY, &(int){1}, sizeof(int));
  return fd;
}

static void open_ends(void) {
  int ends[2] = {-1, -1};
  if (kind == PIPE) pipe(ends);
  else if (kind < TCP) socketpair(AF_UNIX, kind == UNIX ? SOCK_STREAM : SOCK_SEQPACKET, 0, ends);
  else {
    address = (struct sockaddr_in){AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    ends[0] = tcp_socket();
    if (bind(ends[0], (void *)&address, sizeof address) || listen(ends[0], 8)) abort();
    getsockname(ends[0], (void *)&address, &(socklen_t){sizeof address});
    ends[1] = tcp_socket();
  }
  if (kind == TCP) {
    connect(ends[1], (void *)&address, sizeof address);
    ends[0] = accept(ends[0], 0, 0);
  }
  int own = call == WRITE;
  dup2(ends[own], FD);
  close(ends[own]);
  peer = ends[!own];
  epoll = epoll_create1(0);
  epoll_ctl(epoll, EPOLL_CTL_ADD, FD, &(struct epoll_event){EPOLLIN});
}

static void *make_call(void *unused) {
  char bytes[3] = "";
  struct pollfd polled = {FD, POLLIN};
  struct epoll_event event = {0};
  long result = 0;
  waiter = gettid();
  if (call == READ) result = read(FD, bytes, 2);
  if (call == READ_ALL) result = recv(FD, bytes, 2, MSG_WAITALL);
  if (call == WRITE) result = write(FD, data, sizeof data);
  if (call == POLL) result = poll(&polled, 1, -1);
  if (call == EPOLL) result = epoll_wait(epoll, &event, 1, -1);
  if (call == ACCEPT) result = accept(FD, 0, 0);
  if (result < 0) strcpy(outcome, strerrorname_np(errno));
  else if (call == ACCEPT) strcpy(outcome, "a connection");
  else if (call == WRITE) strcpy(outcome, result == sizeof data ? "all" : "a part");
  else sprintf(outcome, "%ld '%s', events %x", result, bytes, polled.revents | event.events);
  has_returned = 1;
  return 0;
}

static int is_asleep(void) {
  char path[50], text[100] = "";
  sprintf(path, "/proc/self/task/%d/stat", waiter);
  int fd = open(path, O_RDONLY);
  read(fd, text, sizeof text - 1);
  close(fd);
  return strstr(text, ") S") != 0;
}

// Waits until the call has returned or sleeps. Packets on loopback take time only in the simulation.
static void settle(void) {
  for (int quiet = 0; quiet < 3;) {
    usleep(kind >= TCP ? 3000 : 100);
    quiet = has_returned || (waiter && is_asleep()) ? quiet + 1 : 0;
  }
}

// Gives the number to a socket with two bytes, which only a call that begins afterwards may read.
static void replace(void) {
  int ends[2];
  socketpair(AF_UNIX, SOCK_STREAM | SOCK_NONBLOCK, 0, ends);
  write(ends[1], "NN", 2);
  dup2(ends[0], FD);
}

static void perform(enum action action, pthread_t thread) {
  if (action == CLOSE || action == REUSE) close(FD);
  if (action == REUSE || action == DUP2) replace();
  if (action == SHUTDOWN) shutdown(FD, call == WRITE ? PICK(SHUT_WR, SHUT_RDWR) : PICK(SHUT_RD, SHUT_RDWR));
  if (action == INTERRUPT) pthread_kill(thread, SIGUSR1);
  if (action == RESTART) pthread_kill(thread, SIGUSR2);
  if (action == PEER_SENDS && kind == LISTENER) connect(peer, (void *)&address, sizeof address);
  if (action == PEER_SENDS && kind != LISTENER) SHOW(write(peer, "p", 1));
  if (action == PEER_RESETS) setsockopt(peer, SOL_SOCKET, SO_LINGER, &(struct linger){1, 0}, sizeof(struct linger));
  if (action == PEER_CLOSES || action == PEER_RESETS) {
    close(peer);
    peer = -1;
  }
}

static int events_of(int fd) {
  struct pollfd polled = {fd, POLLRDHUP};
  poll(&polled, 1, 0);
  return polled.revents;
}

static void overlap(void) {
  kind = PICK(PIPE, UNIX, PACKETS, TCP, TCP, LISTENER);
  if (kind == LISTENER) call = ACCEPT;
  else if (kind == PACKETS) call = READ;
  else call = PICK(READ, kind == PIPE ? READ : READ_ALL, WRITE, WRITE, POLL, EPOLL);
  SAY("%s on %s", calls[call], kinds[kind]);
  open_ends();
  waiter = has_returned = broken_pipes = 0;
  pthread_t thread;
  pthread_create(&thread, 0, make_call, 0);
  settle();
  for (int step = 0; !has_returned; step++) {
    enum action action = step < 4 ? below(COUNT(actions)) : INTERRUPT;
    perform(action, thread);
    // The usual way to stop a thread does not wait for it in between. The result of poll would depend on which is faster.
    if (action == SHUTDOWN && call != POLL && call != EPOLL && below(2)) perform(PICK(CLOSE, REUSE), thread);
    settle();
    SAY("  %s: %s", actions[action], has_returned ? outcome : "it waits");
    if (!has_returned) SAY("  the peer has the events %x", events_of(peer));
  }
  pthread_join(thread, 0);
  settle();
  SAY("  %d SIGPIPE, and the events %x and %x", broken_pipes, events_of(FD), events_of(peer));
  SHOW(recv(FD, data, 2, MSG_DONTWAIT));
  closefrom(3);
}

static void after_the_end(void) {
  call = READ;
  kind = TCP;
  open_ends();
  shutdown(FD, SHUT_RDWR);
  settle();
  SHOW(write(peer, "p", 1));
  settle();
  SHOW(read(FD, data, 1));
  SHOW(write(peer, "p", 1));
  kind = PACKETS;
  open_ends();
  close(peer);
  broken_pipes = 0;
  SHOW(write(FD, "p", 1));
  SHOW(broken_pipes);
}

int main(int argc, char **argv) {
  begin(argv);
  on_signal(SIGUSR1, count_signal, 0);
  on_signal(SIGUSR2, count_signal, SA_RESTART);
  on_signal(SIGPIPE, count_signal, 0);
  for (int round = 0; round < 60; round++) overlap();
  after_the_end();
}

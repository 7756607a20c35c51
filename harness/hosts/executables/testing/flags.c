// The calls that do not validate their flags get each bit that means nothing to them.

#include "probe.h"
#include <netinet/in.h>
#include <poll.h>
#include <sched.h>
#include <sys/epoll.h>
#include <sys/sem.h>
#include <sys/shm.h>
#include <sys/socket.h>

#define EACH_FLAG(mask) for (unsigned flag = 1; flag != 0; flag <<= 1) if ((flag & (mask)) && SAY("%#x", flag))

static void files(void) {
  // MySQL passes a mode in place of the flags.
  int fd = CALL(open, "file", 0750, 0640);
  CALL(open, "file", O_RDONLY | O_ASYNC);
  EACH_FLAG(0xf000003c) {
    CALL(fcntl, open("file", O_RDWR | flag), F_GETFL);
    CALL(fcntl, fd, F_SETFL, flag);
    CALL(fcntl, fd, F_GETFL);
    CALL(fcntl, fd, F_SETFD, flag);
    CALL(fcntl, fd, F_GETFD);
  }
}

static void memory(void) {
  int fd = open("file", O_RDWR);
  EACH_FLAG(0xffe00680) {
    TRY(mmap, 0, PAGE, PROT_READ, MAP_PRIVATE | MAP_ANONYMOUS | flag, -1, 0);
    TRY(mmap, 0, PAGE, PROT_READ | flag, MAP_SHARED | flag, fd, 0);
  }
  TRY(mmap, 0, PAGE, PROT_READ, MAP_SHARED_VALIDATE | 0x200, fd, 0);
  CALL(mprotect, shared_page(), PAGE, PROT_READ | 8);
  EACH_FLAG(0xffff0000 | SHM_RND) {
    int id = TRY(shmget, IPC_PRIVATE, PAGE, 0600 | flag);
    void *start = (void *)TRY(shmat, id, 0, SHM_RDONLY | flag);
    CALL(mprotect, start, PAGE, PROT_WRITE);
    shmctl(id, IPC_RMID, 0);
    shmdt(start);
    semctl(TRY(semget, IPC_PRIVATE, 1, 0600 | flag), 0, IPC_RMID);
  }
}

static void transfers(int from, int to) {
  char byte;
  // The kernel uses some of the higher bits itself.
  EACH_FLAG(0x5ffff & ~(MSG_OOB | MSG_PROXY)) {
    CALL(sendto, from, "x", 1, flag & ~MSG_MORE);
    poll(&(struct pollfd){to, POLLIN}, 1, -1);
    CALL(recvfrom, to, &byte, 1, flag & ~(MSG_PEEK | MSG_ERRQUEUE));
  }
}

static void sockets(void) {
  int pair[2], epoll = epoll_create1(0);
  socketpair(AF_UNIX, SOCK_STREAM, 0, pair);
  transfers(pair[0], pair[1]);
  for (int type = SOCK_STREAM; type <= SOCK_DGRAM; type++) {
    struct sockaddr_in address = {AF_INET, 0, {htonl(INADDR_LOOPBACK)}};
    int server = socket(AF_INET, type, 0), client = socket(AF_INET, type, 0);
    bind(server, (void *)&address, sizeof address);
    getsockname(server, (void *)&address, &(socklen_t){sizeof address});
    listen(server, 1);
    connect(client, (void *)&address, sizeof address);
    transfers(client, type == SOCK_STREAM ? accept(server, 0, 0) : server);
  }
  EACH_FLAG(0x0fff5820) {
    struct epoll_event event = {EPOLLOUT | flag};
    CALL(epoll_ctl, epoll, EPOLL_CTL_ADD, pair[0], &event);
    CALL(epoll_wait, epoll, &event, 1, 0);
    SHOW(event.events);
    epoll_ctl(epoll, EPOLL_CTL_DEL, pair[0], 0);
    SHOW(poll(&(struct pollfd){pair[0], POLLOUT | flag}, 1, 0));
  }
}

static void processes(void) {
  EACH_FLAG(CLONE_PTRACE | CLONE_DETACHED | CLONE_IO) {
    pid_t child = RAW(clone, SIGCHLD | flag);
    if (child == 0) _exit(3);
    show_end(__LINE__, child);
  }
  EACH_FLAG(0xff00) {
    CALL(clock_nanosleep, CLOCK_MONOTONIC, flag, &(struct timespec){0});
    SHOW(sigaction(SIGUSR1, &(struct sigaction){.sa_handler = SIG_IGN, .sa_flags = flag}, 0));
  }
}

int main(int argc, char **argv) {
  begin(argv);
  files();
  memory();
  sockets();
  processes();
}

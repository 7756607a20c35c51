// ICMP sockets on loopback. It needs the right to open raw ones, and a network of its own. See probe.h.

#include "probe.h"
#include <arpa/inet.h>
#include <netinet/ip_icmp.h>

enum { ICMP_FILTER = 1 };

static struct sockaddr_in to = {AF_INET};

static unsigned short sum_of(const void *bytes, int length) {
  unsigned sum = 0;
  for (int i = 0; i < length; i++) sum += ((const unsigned char *)bytes)[i] << 8 * (i % 2);
  while (sum >> 16) sum = (sum & 0xffff) + (sum >> 16);
  return ~sum;
}

static long send_echo(int fd, int type, int length, int is_intact) {
  struct { struct icmphdr header; char text[8]; } echo = {{type, 0, 0, {{htons(7), htons(3)}}}, "payload"};
  echo.header.checksum = sum_of(&echo, length) + !is_intact;
  return sendto(fd, &echo, length, 0, (void *)&to, sizeof to);
}

// Prints all that has arrived. `start`: the length of the IP header.
static void show_messages(const char *name, int fd, int start) {
  usleep(20000);
  for (;;) {
    unsigned char bytes[100] = {0};
    struct sockaddr_in from;
    int length = recvfrom(fd, bytes, sizeof bytes, MSG_DONTWAIT, (void *)&from, &(socklen_t){sizeof from});
    if (length < 0) break;
    struct iphdr *ip = (void *)bytes;
    struct icmphdr *echo = (void *)(bytes + start);
    SAY("%s: %d bytes from %s:%d, type %d, id %d, sequence %d, intact %d, %s", name, length, inet_ntoa(from.sin_addr), from.sin_port,
        echo->type, ntohs(echo->un.echo.id), ntohs(echo->un.echo.sequence), !sum_of(echo, length - start), (char *)(echo + 1));
    if (start > 0) SAY("%x %d %d %d %x %x %d", bytes[0], ntohs(ip->tot_len), ip->ttl, ip->protocol, ip->saddr, ip->daddr, sum_of(ip, start));
  }
}

static int option(int fd, int name) {
  int value = -1;
  getsockopt(fd, SOL_SOCKET, name, &value, &(socklen_t){sizeof value});
  return value;
}

int main(void) {
  to.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
  struct sockaddr_in own = {AF_INET, htons(500)};
  int ping = socket(AF_INET, SOCK_DGRAM, IPPROTO_ICMP), other = socket(AF_INET, SOCK_DGRAM, IPPROTO_ICMP);
  int raw = socket(AF_INET, SOCK_RAW, IPPROTO_ICMP);
  TRY(socket, AF_INET, SOCK_STREAM, IPPROTO_ICMP);
  SAY("%d %d %d %d", option(ping, SO_TYPE), option(ping, SO_PROTOCOL), option(raw, SO_TYPE), option(raw, SO_PROTOCOL));
  CALL(bind, ping, &own, sizeof own);
  CALL(bind, ping, &own, sizeof own);
  CALL(bind, other, &own, sizeof own);
  CALL(listen, ping, 1);
  CALL(write, ping, "\10\0\0\0\0\0\0\0", 8);
  SHOW(send_echo(ping, ICMP_ECHO, 7, 1));
  SHOW(send_echo(ping, ICMP_ECHOREPLY, 16, 1));

  // The kernel sets the identifier and the checksum. The socket that was bound last gets the reply.
  SHOW(send_echo(ping, ICMP_ECHO, 15, 0));
  show_messages("ping", ping, 0);
  show_messages("other", other, 0);
  show_messages("raw", raw, 20);

  SHOW(send_echo(raw, ICMP_ECHO, 16, 0));
  show_messages("damaged", raw, 20);
  CALL(setsockopt, raw, SOL_RAW, ICMP_FILTER, &(int){1 << ICMP_ECHO}, 4);
  SHOW(send_echo(raw, ICMP_ECHO, 16, 1));
  show_messages("filtered", raw, 20);
  show_messages("ping", ping, 0);

  CALL(connect, other, &to, sizeof to);
  CALL(setsockopt, other, SOL_SOCKET, SO_TIMESTAMP, &(int){1}, 4);
  CALL(write, other, "\10\0\0\0\0\0\0\0", 8);
  char control[64];
  struct msghdr message = {.msg_control = control, .msg_controllen = sizeof control};
  CALL(recvmsg, other, &message, MSG_PEEK | MSG_DONTWAIT);
  struct cmsghdr *stamp = CMSG_FIRSTHDR(&message);
  SHOW(stamp->cmsg_type == SO_TIMESTAMP && labs(((struct timeval *)CMSG_DATA(stamp))->tv_sec - time(0)) < 1000);
  show_messages("connected", other, 0);
  close(other);
  SHOW(send_echo(ping, ICMP_ECHO, 16, 1));
  show_messages("alone", ping, 0);
}

// Runs a server that implements node.h. Usage: SERVER INDEX ADDRESS..., with the addresses of all nodes.
// A request is a line "scan", "put KEY VALUE", "add_server INDEX" or "remove_server INDEX"; client.ts has the responses.
#define _GNU_SOURCE
#include "node.h"
#include <arpa/inet.h>
#include <fcntl.h>
#include <poll.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/random.h>
#include <time.h>
#include <unistd.h>

enum { CLIENT_PORT = 7000, PEER_PORT = 7001, MAX_FDS = 256, MAX_LINE = 63, BUFFER = 1 << 17, CONNECT_MS = 300, MAX_BUGS = 64 };
// The kind of change that ends a group, and has its checksum.
enum { END = -1 };

int self, node_count;
long deadline_ms;

// By descriptor. A connection between peers carries messages in one direction, each after its length.
static struct connection {
  enum { UNUSED, CLIENT, FROM_PEER, TO_PEER } kind;
  int request, length;
  char *buffer;
} connections[MAX_FDS];

static struct peer {
  struct sockaddr_in address;
  int fd;             // 0 without a connection
  long connecting_ms; // 0 once it is connected
} peers[MAX_NODES];

static struct change changes[1 << 18];
static int change_count, journal_file, goal_file, peer_socket, requests;
static bool is_dirty;
static const char *planted;

long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return 1 + now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

int random_below(int bound) { return random() % bound; }

void log_leader(int term) { fprintf(stderr, "became leader in term %d\n", term); }

// Planted bugs

static void report_once(const char *bug) {
  static const char *reported[MAX_BUGS];
  static int count;
  for (int i = 0; i < count; i++)
    if (strcmp(reported[i], bug) == 0) return;
  reported[count++] = bug;
  char line[160];
  int length = sprintf(line, "{\"antithesis_assert\": {\"message\": \"%s\", \"assert_type\": \"reachability\"}}\n", bug);
  write(goal_file, line, length);
}

int pick(const char *bug, int right, int wrong) {
  if (right == wrong) return right;
  report_once(bug);
  return strcmp(planted, bug) == 0 ? wrong : right;
}

// The journal

static int checksum(const struct change *group, int count) {
  unsigned sum = 1;
  for (const struct change *c = group; c < group + count; c++) sum = (((sum * 31 + c->kind) * 31 + c->a) * 31 + c->b) * 31 + c->c;
  return sum;
}

void journal(int kind, int a, int b, int c) { changes[change_count++] = (struct change){kind, a, b, c}; }

void flush(bool syncs) {
  if (change_count > 0) {
    journal(END, checksum(changes, change_count), 0, 0);
    write(journal_file, changes, change_count * sizeof *changes);
    change_count = 0;
    is_dirty = true;
  }
  if (!syncs || !is_dirty) return;
  fdatasync(journal_file);
  is_dirty = false;
}

// Replays the complete groups, and removes what follows them.
static void recover(void) {
  journal_file = open("/data/journal", O_CREAT | O_RDWR | O_APPEND, 0644);
  fsync(open("/data", O_RDONLY));
  int count = read(journal_file, changes, sizeof changes) / sizeof *changes, done = 0;
  for (int i = 0; i < count; i++) {
    if (changes[i].kind != END) continue;
    if (changes[i].a != checksum(&changes[done], i - done)) break;
    while (done < i) on_change(changes[done++]);
    done++;
  }
  ftruncate(journal_file, done * sizeof *changes);
  fsync(journal_file);
}

// Connections

static void adopt(int fd, int kind) {
  if (fd >= MAX_FDS) close(fd);
  else if (fd >= 0) connections[fd] = (struct connection){kind, .buffer = connections[fd].buffer ?: malloc(BUFFER)};
}

static void drop(int fd) {
  close(fd);
  connections[fd].kind = UNUSED;
  for (int peer = 0; peer < node_count; peer++)
    if (peers[peer].fd == fd) peers[peer].fd = 0;
}

void disconnect_peer(int peer) {
  if (peers[peer].fd != 0) drop(peers[peer].fd);
}

static void send_buffered(int fd) {
  struct connection *c = &connections[fd];
  if (write(fd, c->buffer, c->length) != c->length) drop(fd);
  c->length = 0;
}

void send_peer(int index, const void *message, int length) {
  struct peer *peer = &peers[index];
  struct sockaddr *address = (struct sockaddr *)&peer->address;
  if (!uses_tcp) {
    sendto(peer_socket, message, length, 0, address, sizeof peer->address);
    return;
  }
  if (peer->connecting_ms != 0 && now_ms() - peer->connecting_ms > CONNECT_MS) disconnect_peer(index);
  if (peer->fd == 0) {
    peer->fd = socket(AF_INET, SOCK_STREAM | SOCK_NONBLOCK, 0);
    peer->connecting_ms = now_ms();
    adopt(peer->fd, TO_PEER);
    connect(peer->fd, address, sizeof peer->address);
  }
  struct connection *c = &connections[peer->fd];
  if (c->length + sizeof length + length > BUFFER) return;
  memcpy(c->buffer + c->length, &length, sizeof length);
  memcpy(c->buffer + c->length + sizeof length, message, length);
  c->length += sizeof length + length;
  if (peer->connecting_ms == 0) send_buffered(peer->fd);
}

static void respond(int client, const char *text) {
  for (int fd = 0; fd < MAX_FDS; fd++)
    if (connections[fd].kind == CLIENT && connections[fd].request == client) write(fd, text, strlen(text));
}

void respond_ok(int client, const int *values, int count) {
  static char text[12 * MAX_LOG];
  int length = sprintf(text, "ok");
  for (int i = 0; i < count; i++) length += sprintf(text + length, "\t%d", values[i]);
  strcpy(text + length, "\n");
  respond(client, text);
}

void respond_error(int client, bool is_sure) { respond(client, is_sure ? "no\n" : "unknown\n"); }

static void take_request(struct connection *c) {
  if (c->buffer[c->length - 1] != '\n') return;
  c->buffer[c->length] = '\0';
  c->length = 0;
  c->request = ++requests;
  int value;
  if (sscanf(c->buffer, "put %*s %d", &value) == 1) on_request(c->request, APPEND_RECORD, value);
  else if (sscanf(c->buffer, "add_server %d", &value) == 1) on_request(c->request, ADD_SERVER, value);
  else if (sscanf(c->buffer, "remove_server %d", &value) == 1) on_request(c->request, REMOVE_SERVER, value);
  else on_request(c->request, READ_RECORDS, 0);
}

static void take_messages(struct connection *c) {
  while (c->length >= (int)sizeof(int)) {
    int length = *(int *)c->buffer, size = sizeof length + length;
    if (c->length < size) return;
    on_message(c->buffer + sizeof length, length);
    c->length -= size;
    memmove(c->buffer, c->buffer + size, c->length);
  }
}

static void read_connection(int fd) {
  struct connection *c = &connections[fd];
  int count = read(fd, c->buffer + c->length, (c->kind == CLIENT ? MAX_LINE : BUFFER) - c->length);
  if (count <= 0) return drop(fd);
  c->length += count;
  if (c->kind == CLIENT) take_request(c);
  else take_messages(c);
}

// A connection to a peer has been established, or has ended.
static void serve_outgoing(const struct pollfd *event) {
  for (int peer = 0; peer < node_count; peer++)
    if (peers[peer].fd == event->fd) peers[peer].connecting_ms = 0;
  if (event->revents == POLLOUT) send_buffered(event->fd);
  else drop(event->fd);
}

static void read_datagram(void) {
  static int datagram[MAX_LOG + 32];
  int length = recv(peer_socket, datagram, sizeof datagram, MSG_DONTWAIT);
  if (length > 0) on_message(datagram, length);
}

static void wait_and_serve(int listener, int timeout_ms) {
  struct pollfd fds[MAX_FDS + 2] = {{listener, POLLIN}, {peer_socket, POLLIN}};
  int count = 2;
  for (int fd = 0; fd < MAX_FDS; fd++) {
    bool wants_write = connections[fd].kind == TO_PEER && connections[fd].length > 0;
    if (connections[fd].kind != UNUSED) fds[count++] = (struct pollfd){fd, POLLIN | (wants_write ? POLLOUT : 0)};
  }
  if (poll(fds, count, timeout_ms) <= 0) return;
  // These come first, because the server's handlers may close such a descriptor and get its number again.
  for (int i = 2; i < count; i++) {
    if (fds[i].revents == 0 || connections[fds[i].fd].kind != TO_PEER) continue;
    serve_outgoing(&fds[i]);
    fds[i].revents = 0;
  }
  for (int i = 2; i < count; i++)
    if (fds[i].revents != 0) read_connection(fds[i].fd);
  if (fds[0].revents != 0) adopt(accept(listener, NULL, NULL), CLIENT);
  if (fds[1].revents == 0) return;
  if (uses_tcp) adopt(accept(peer_socket, NULL, NULL), FROM_PEER);
  else read_datagram();
}

static int open_port(int type, int port) {
  struct sockaddr_in address = {.sin_family = AF_INET, .sin_port = htons(port)};
  int fd = socket(AF_INET, type, 0);
  setsockopt(fd, SOL_SOCKET, SO_REUSEADDR, &(int){1}, sizeof(int));
  if (bind(fd, (struct sockaddr *)&address, sizeof address) != 0 || (type == SOCK_STREAM && listen(fd, 64) != 0)) _exit(1);
  return fd;
}

int main(int argc, char **argv) {
  node_count = argc - 2;
  if (node_count < 1 || node_count > MAX_NODES) return 2;
  self = atoi(argv[1]);
  for (int peer = 0; peer < node_count; peer++)
    peers[peer].address = (struct sockaddr_in){AF_INET, htons(PEER_PORT), {inet_addr(strtok(argv[2 + peer], ":"))}};
  planted = getenv("BUG") ?: "";
  goal_file = open(getenv("ANTITHESIS_SDK_LOCAL_OUTPUT") ?: "/dev/null", O_WRONLY | O_APPEND | O_CREAT, 0644);
  unsigned seed;
  getrandom(&seed, sizeof seed, 0);
  srandom(seed);
  signal(SIGPIPE, SIG_IGN);
  recover();
  peer_socket = open_port(uses_tcp ? SOCK_STREAM : SOCK_DGRAM, PEER_PORT);
  int listener = open_port(SOCK_STREAM, CLIENT_PORT);
  on_start();
  for (;;) {
    long left_ms = deadline_ms - now_ms();
    if (left_ms <= 0) on_deadline();
    else wait_and_serve(listener, left_ms);
  }
}

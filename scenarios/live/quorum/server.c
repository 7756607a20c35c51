// A replicated register with one bug. Each read and write learns the newest copy from a majority, and then stores a copy on a majority.
// Usage: server ID FOLDER ADDRESS..., where the IDth address is its own. Each connection carries one request and one response.

#include <arpa/inet.h>
#include <fcntl.h>
#include <pthread.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

enum { MAX_NODES = 9 };
struct copy { long version, value; };

static struct copy state;
static pthread_mutex_t state_lock = PTHREAD_MUTEX_INITIALIZER, client_lock = PTHREAD_MUTEX_INITIALIZER;
static struct sockaddr_in nodes[MAX_NODES];
static int id, node_count, folder;

static void save(void) {
  int fd = open("state.tmp", O_WRONLY | O_CREAT | O_TRUNC, 0644);
  if (dprintf(fd, "version %ld value %ld\n", state.version, state.value) < 0) exit(1);
  if (fsync(fd) || close(fd) || rename("state.tmp", "state") || fsync(folder)) exit(1);
}

static struct copy keep_newer(struct copy offered) {
  pthread_mutex_lock(&state_lock);
  if (offered.version > state.version) {
    state.value = offered.value;
    save();
    state.version = offered.version;
  }
  struct copy kept = state;
  pthread_mutex_unlock(&state_lock);
  return kept;
}

// Offers a copy to all nodes, and replaces it with the newest of theirs. Returns whether a majority has responded.
static int exchange(struct copy *newest) {
  struct copy offered = *newest;
  struct timeval timeout = {0, 50000};
  int responses = 1;
  *newest = keep_newer(offered);
  for (int i = 0; i < node_count; i++) {
    if (i == id - 1) continue;
    char text[64] = "";
    struct copy theirs;
    int fd = socket(AF_INET, SOCK_STREAM, 0);
    setsockopt(fd, SOL_SOCKET, SO_SNDTIMEO, &timeout, sizeof timeout);
    setsockopt(fd, SOL_SOCKET, SO_RCVTIMEO, &timeout, sizeof timeout);
    if (connect(fd, (struct sockaddr *)&nodes[i], sizeof nodes[i]) == 0) {
      dprintf(fd, "offer %ld %ld\n", offered.version, offered.value);
      if (recv(fd, text, sizeof text - 1, MSG_WAITALL) > 0 && sscanf(text, "%ld %ld", &theirs.version, &theirs.value) == 2) {
        responses++;
        if (theirs.version > newest->version) *newest = theirs;
      }
    }
    close(fd);
  }
  return responses > node_count / 2;
}

static void *serve(void *connection) {
  FILE *stream = connection;
  char request[64];
  struct copy copy = {0, 0};
  long value;
  if (fgets(request, sizeof request, stream) == NULL) {
  } else if (sscanf(request, "offer %ld %ld", &copy.version, &copy.value) == 2) {
    copy = keep_newer(copy);
    dprintf(fileno(stream), "%ld %ld\n", copy.version, copy.value);
  } else {
    pthread_mutex_lock(&client_lock);
    int has_majority = exchange(&copy);
    // The last digit of a version is the node that has made it.
    if (sscanf(request, "write %ld", &value) == 1) copy = (struct copy){(copy.version / 10 + 1) * 10 + id, value};
    value = copy.value;
    if (has_majority && exchange(&copy)) dprintf(fileno(stream), "%ld\n", value);
    pthread_mutex_unlock(&client_lock);
  }
  fclose(stream);
  return NULL;
}

int main(int argc, char **argv) {
  id = atoi(argv[1]);
  if (chdir(argv[2]) || (folder = open(".", O_RDONLY)) < 0 || fsync(folder)) return 1;
  for (; node_count < argc - 3 && node_count < MAX_NODES; node_count++) {
    char *host = strtok(argv[3 + node_count], ":");
    nodes[node_count] = (struct sockaddr_in){AF_INET, htons(atoi(strtok(NULL, ""))), {inet_addr(host)}};
  }
  FILE *saved = fopen("state", "r");
  if (saved != NULL && (fscanf(saved, "version %ld value %ld", &state.version, &state.value) != 2 || fclose(saved))) return 1;

  signal(SIGPIPE, SIG_IGN);
  int listener = socket(AF_INET, SOCK_STREAM, 0), on = 1;
  setsockopt(listener, SOL_SOCKET, SO_REUSEADDR, &on, sizeof on);
  if (bind(listener, (struct sockaddr *)&nodes[id - 1], sizeof nodes[0]) || listen(listener, 64)) return 1;
  for (;;) {
    pthread_t thread;
    FILE *stream = fdopen(accept(listener, NULL, NULL), "r");
    if (stream != NULL && pthread_create(&thread, NULL, serve, stream) == 0) pthread_detach(thread);
  }
}

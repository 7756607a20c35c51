// raft INDEX ADDRESS ADDRESS ADDRESS: a list of records, replicated by Raft over UDP. Reads go through the log too.
// It is correct unless BUG names one of the mistakes that `has_bug` marks.
#include "event-loop.h"
#include <arpa/inet.h>
#include <sys/param.h>
#include <sys/random.h>
#include <time.h>

enum { NODES = 3, BATCH = 8, HEARTBEAT_MS = 80, ELECTION_MS = 200, NOBODY = -1, NO_RECORD = -1 };

struct entry {
  int term, record;
};

struct message {
  enum { VOTE, VOTE_RESPONSE, APPEND, APPEND_RESPONSE } type;
  int from, term;
  // VOTE: the last entry. APPEND: the one before `entries`. APPEND_RESPONSE: the last one that matches, or that may match.
  int index, index_term;
  int is_accepted, commit, count;
  struct entry entries[BATCH];
};

static struct {
  int term, vote;
} state = {0, NOBODY};
static struct entry entries[100000]; // from index 1
static int last, commit, state_file, log_file;
static bool is_log_dirty;

static enum { FOLLOWER, CANDIDATE, LEADER } role;
static int self, peer_socket, followed_term, sent[NODES];
static struct sockaddr_in peers[NODES];
static long deadline_ms, heard_ms;

static long now_ms(void) {
  struct timespec now;
  clock_gettime(CLOCK_MONOTONIC, &now);
  return now.tv_sec * 1000 + now.tv_nsec / 1000000;
}

static void postpone_election(void) { deadline_ms = now_ms() + ELECTION_MS + random() % ELECTION_MS; }

// Storage

static void save_state(int term, int vote) {
  state.term = term;
  state.vote = vote;
  if (has_bug("raft-forgotten-term")) return;
  pwrite(state_file, &state, sizeof state, 0);
  fdatasync(state_file);
}

static void write_entry(struct entry entry) {
  pwrite(log_file, &entry, sizeof entry, last * sizeof entry);
  entries[++last] = entry;
  is_log_dirty = true;
}

static void sync_log(void) {
  if (is_log_dirty) fdatasync(log_file);
  is_log_dirty = false;
}

static void truncate_log(int length) {
  last = length;
  commit = MIN(commit, last);
  ftruncate(log_file, last * sizeof(struct entry));
  fsync(log_file);
}

static void recover(void) {
  state_file = open("/data/state", O_CREAT | O_RDWR, 0644);
  log_file = open("/data/log", O_CREAT | O_RDWR, 0644);
  sync_data_folder();
  read(state_file, &state, sizeof state);
  fsync(state_file);
  int stored = read(log_file, &entries[1], 10000 * sizeof(struct entry)) / sizeof(struct entry);
  // An append that was not synced may read as zeroes.
  while (last < stored && entries[last + 1].term != 0) last++;
  truncate_log(last);
}

// Responses to clients

static void respond(struct client *client, bool is_scan) {
  fputs("ok", client->out);
  for (int i = 1; is_scan && i <= commit; i++)
    if (entries[i].record != NO_RECORD) fprintf(client->out, "\t%d", entries[i].record);
  fputs("\n", client->out);
}

static void advance_commit(int index) {
  commit = MAX(commit, index);
  for (struct client *client = clients; client < clients + MAX_CLIENTS; client++) {
    if (client->awaited_index == 0 || client->awaited_index > commit) continue;
    bool is_own_entry = entries[client->awaited_index].term == client->awaited_term;
    if (is_own_entry || has_bug("raft-replaced-entry")) respond(client, strcmp(client->line, "scan") == 0);
    else fputs("no\n", client->out);
    fflush(client->out);
    client->awaited_index = 0;
  }
}

// Replication

static void send_to(int peer, struct message message) {
  message.from = self;
  message.term = state.term;
  sendto(peer_socket, &message, sizeof message, 0, (struct sockaddr *)&peers[peer], sizeof peers[peer]);
}

static void send_entries(int peer) {
  int index = sent[peer];
  struct message append = {APPEND, .index = index, .index_term = entries[index].term, .commit = commit};
  append.count = MIN(BATCH, last - index);
  memcpy(append.entries, &entries[index + 1], append.count * sizeof(struct entry));
  sent[peer] += append.count;
  send_to(peer, append);
}

static void broadcast_entries(void) {
  for (int peer = 0; peer < NODES; peer++)
    if (peer != self) send_entries(peer);
  deadline_ms = now_ms() + HEARTBEAT_MS;
}

static void propose(int record) {
  write_entry((struct entry){state.term, record});
  sync_log();
  broadcast_entries();
}

static void on_append(struct message append) {
  role = FOLLOWER;
  postpone_election();
  if (has_bug("raft-eager-truncation") && followed_term != state.term) truncate_log(commit);
  followed_term = state.term;
  if (append.index > last || entries[append.index].term != append.index_term) {
    send_to(append.from, (struct message){APPEND_RESPONSE, .index = MIN(last, MAX(0, append.index - BATCH / 2))});
    return;
  }
  for (int i = 0; i < append.count; i++) {
    int index = append.index + 1 + i;
    if (index <= last && entries[index].term != append.entries[i].term) truncate_log(index - 1);
    if (index > last) write_entry(append.entries[i]);
  }
  bool defers_sync = has_bug("raft-late-sync") && append.count > 0;
  if (!defers_sync) sync_log();
  int matched = append.index + append.count;
  send_to(append.from, (struct message){APPEND_RESPONSE, .index = matched, .is_accepted = true});
  advance_commit(MIN(append.commit, matched));
}

static void on_append_response(struct message response) {
  if (role != LEADER || response.index > last) return;
  heard_ms = now_ms();
  // One follower and the leader are a majority.
  if (response.is_accepted && entries[response.index].term == state.term) advance_commit(response.index);
  if (!response.is_accepted) sent[response.from] = response.index;
  if (sent[response.from] < last) send_entries(response.from);
}

static void handle(struct request request, struct client *client) {
  if (role != LEADER) {
    fputs("no\n", client->out);
  } else if (has_bug("raft-local-read") && is(request, "scan") && entries[commit].term == state.term) {
    respond(client, true);
  } else {
    propose(is(request, "put") ? atoi(request.value) : NO_RECORD);
    client->awaited_index = last;
    client->awaited_term = state.term;
  }
}

// Elections

static void start_election(void) {
  role = CANDIDATE;
  sync_log();
  save_state(state.term + 1, self);
  for (int peer = 0; peer < NODES; peer++)
    if (peer != self) send_to(peer, (struct message){VOTE, .index = last, .index_term = entries[last].term});
  postpone_election();
}

static bool is_up_to_date(struct message vote) {
  if (vote.index_term == entries[last].term || has_bug("raft-longest-log")) return vote.index >= last;
  return vote.index_term > entries[last].term;
}

static void on_vote(struct message vote) {
  if (state.vote != NOBODY || !is_up_to_date(vote)) return;
  save_state(state.term, vote.from);
  send_to(vote.from, (struct message){VOTE_RESPONSE});
  postpone_election();
}

static void become_leader(void) {
  fprintf(stderr, "became leader in term %d with %d entries\n", state.term, last);
  role = LEADER;
  heard_ms = now_ms();
  for (int peer = 0; peer < NODES; peer++) sent[peer] = last;
  propose(NO_RECORD);
}

static void step_down(void) {
  if (role == LEADER) postpone_election();
  role = FOLLOWER;
}

static void receive(void) {
  struct message message;
  if (recv(peer_socket, &message, sizeof message, MSG_DONTWAIT) != sizeof message || message.term < state.term) return;
  if (message.term > state.term) {
    save_state(message.term, NOBODY);
    step_down();
  }
  if (message.type == VOTE) on_vote(message);
  else if (message.type == APPEND) on_append(message);
  else if (message.type == APPEND_RESPONSE) on_append_response(message);
  else if (role == CANDIDATE) become_leader();
}

static void on_deadline(void) {
  if (role != LEADER) start_election();
  else if (now_ms() - heard_ms > 5 * ELECTION_MS) step_down();
  else broadcast_entries();
}

int main(int argc, char **argv) {
  if (argc != 2 + NODES) die("expected an index and three addresses");
  self = atoi(argv[1]);
  for (int peer = 0; peer < NODES; peer++)
    peers[peer] = (struct sockaddr_in){AF_INET, htons(PORT), {inet_addr(strtok(argv[2 + peer], ":"))}};
  unsigned seed;
  getrandom(&seed, sizeof seed, 0);
  srandom(seed);
  recover();
  peer_socket = open_port(SOCK_DGRAM);
  int listener = open_port(SOCK_STREAM);
  postpone_election();
  for (;;) {
    long left_ms = deadline_ms - now_ms();
    if (left_ms <= 0) on_deadline();
    else if (poll_clients(listener, peer_socket, left_ms)) receive();
  }
}

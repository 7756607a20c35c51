// A list of records, replicated by Raft over UDP, with snapshots, and with reads that a round of heartbeats confirms.
// It is correct unless BUG names one of the bugs that `pick` and `slips` mark.
#include "node.h"

const bool uses_tcp = false;

enum { NODES = 3, BATCH = 3, HEARTBEAT_MS = 80, ELECTION_MS = 200, COMPACT_EVERY = 8 };
enum { NO_RECORD = -1, MAX_WAITING = 64, MAX_REJECTIONS = 6 };
// The kinds of change. A snapshot is a VALUE for each record, and then INSTALL.
enum { TERM = 1, ENTRY, TRUNCATE, COMPACT, VALUE, INSTALL };

struct entry {
  int term, record;
};

// `data` has `count` numbers: the entries after `index`, or the records of a snapshot up to it.
struct message {
  enum { VOTE, VOTE_RESPONSE, APPEND, APPEND_RESPONSE, HEARTBEAT, HEARTBEAT_RESPONSE, SNAPSHOT } type;
  int from, term, index, index_term, is_accepted, commit, round, count;
  int data[MAX_LOG];
};

// A read has a round, and a write has an index and a term.
struct waiting {
  int client, round, index, term;
};

static struct {
  int term, vote;
  // The entries up to `base` have been compacted. Those up to `applied` have given `count` records.
  int base, base_term, last, commit, applied, count;
  enum { FOLLOWER, CANDIDATE, LEADER } role;
  // Of a leader. Each read starts a round of heartbeats, and waits until that is confirmed.
  int sent[NODES], matched[NODES], round, confirmed, rejections;
  // Only the bugs use these.
  int followed_term, yielded_term, term_at_start, stale_last;
  long heard_ms;
  struct waiting waiting[MAX_WAITING];
  struct entry log[MAX_LOG];
  int records[MAX_LOG];
} s;

static struct message out;

static int term_at(int index) { return index == s.base ? s.base_term : s.log[index].term; }
static void postpone_election(void) { deadline_ms = now_ms() + ELECTION_MS + random_below(ELECTION_MS); }

// Storage

static void apply_up_to(int index) {
  while (s.applied < index) {
    int record = s.log[++s.applied].record;
    if (record != NO_RECORD) s.records[s.count++] = record;
  }
}

void on_change(struct change c) {
  if (c.kind == TERM) {
    s.term = c.a;
    s.vote = c.b - 1;
  }
  if (c.kind == ENTRY) {
    s.last = c.a;
    s.log[s.last] = (struct entry){c.b, c.c};
    s.stale_last = MAX(s.stale_last, c.a);
  }
  if (c.kind == TRUNCATE) {
    s.last = c.a;
    s.commit = MIN(s.commit, c.a);
  }
  if (c.kind == COMPACT) {
    apply_up_to(c.a);
    s.base_term = term_at(c.a);
    s.base = c.a;
  }
  if (c.kind == VALUE) s.records[c.a] = c.b;
  if (c.kind != INSTALL) return;
  s.commit = s.applied = s.base = c.a;
  s.base_term = c.b;
  s.count = c.c;
}

static void change(int kind, int a, int b, int c) {
  journal(kind, a, b, c);
  on_change((struct change){kind, a, b, c});
}

static void save_term(int term, int vote) {
  change(TERM, term, vote + 1, 0);
  flush(true);
}

static void truncate_log(int length) {
  if (length < s.last) change(TRUNCATE, MAX(length, s.base), 0, 0);
}

void on_start(void) {
  if (s.term == 0) s.vote = NOBODY;
  s.commit = s.applied;
  s.last = pick("tail-returns", s.last, MAX(s.last, s.stale_last));
  if (slips("forgotten-term", s.term > 0)) {
    s.term = 0;
    s.vote = NOBODY;
  }
  if (slips("replays-uncommitted", s.last > s.applied)) apply_up_to(s.last);
  s.term_at_start = s.term;
  postpone_election();
}

// Responses to clients

// Responds to each waiting request whose outcome is known. A leader reads only once it has committed an entry of its term.
static void serve_waiting(void) {
  bool has_committed = s.role == LEADER && term_at(s.commit) == s.term;
  for (struct waiting *w = s.waiting; w < s.waiting + MAX_WAITING; w++) {
    if (w->client == 0) continue;
    if (w->round > 0) {
      if (s.role != LEADER || w->term != s.term) respond_error(w->client, true);
      else if (w->round > s.confirmed || !pick("early-read", has_committed, true)) continue;
      else respond_ok(w->client, s.records, s.count);
    } else if (w->index > s.commit) {
      if (!slips("refuses-at-step-down", s.role != LEADER)) continue;
      respond_error(w->client, true);
    } else if (w->index <= s.base) respond_error(w->client, false);
    else if (pick("replaced-entry", term_at(w->index) == w->term, true)) respond_ok(w->client, NULL, 0);
    else respond_error(w->client, true);
    w->client = 0;
  }
}

// Also applies the entries, and compacts the log.
static void advance_commit(int index) {
  s.commit = MAX(s.commit, index);
  apply_up_to(s.commit);
  serve_waiting();
  if (s.commit - s.base < COMPACT_EVERY || s.applied != s.commit) return;
  change(COMPACT, s.commit, 0, 0);
  flush(true);
}

// Replication

// Begins the message that `send_to` sends.
static struct message *prepare(int type, int index) {
  memset(&out, 0, offsetof(struct message, data));
  out.type = type;
  out.index = index;
  return &out;
}

static void send_to(int peer) {
  out.from = self;
  out.term = s.term;
  send_peer(peer, &out, offsetof(struct message, data) + out.count * sizeof(int));
}

// Sends a snapshot if the next entries have been compacted.
static void send_entries(int peer) {
  int index = s.sent[peer];
  if (index < s.base) {
    index = pick("snapshot-ahead", s.applied, MAX(s.applied, s.last));
    prepare(SNAPSHOT, index)->index_term = term_at(index);
    out.count = s.count;
    memcpy(out.data, s.records, out.count * sizeof(int));
    s.sent[peer] = MIN(index, s.last);
  } else {
    int count = MIN(BATCH, s.last - index);
    prepare(APPEND, index)->index_term = term_at(index);
    out.commit = s.commit;
    out.count = 2 * count;
    memcpy(out.data, &s.log[index + 1], out.count * sizeof(int));
    s.sent[peer] += count;
  }
  send_to(peer);
}

static void send_heartbeats(void) {
  for (int peer = 0; peer < NODES; peer++) {
    if (peer == self) continue;
    prepare(HEARTBEAT, s.commit)->commit = MIN(s.commit, s.matched[peer]);
    out.round = s.round;
    send_to(peer);
  }
  s.rejections = 0;
  deadline_ms = now_ms() + HEARTBEAT_MS;
}

static void propose(int record) {
  change(ENTRY, s.last + 1, s.term, record);
  flush(!slips("leader-late-sync", true));
  for (int peer = 0; peer < NODES; peer++)
    if (peer != self) send_entries(peer);
}

// A message from the leader of this term has arrived.
static void follow(void) {
  if (s.role == CANDIDATE) s.yielded_term = s.term;
  s.role = FOLLOWER;
  postpone_election();
  if (slips("eager-truncation", s.followed_term != s.term && s.last > s.commit)) {
    truncate_log(s.commit);
    flush(true);
  }
  s.followed_term = s.term;
}

// A rejection has the index after which the leader should try again.
static void acknowledge(int peer, int index, bool is_accepted) {
  prepare(APPEND_RESPONSE, index)->is_accepted = is_accepted;
  send_to(peer);
}

static void on_append(const struct message *m) {
  if (m->index < s.base) return acknowledge(m->from, s.base, true);
  if (m->index > s.last) return acknowledge(m->from, s.last, false);
  if (!pick("unchecked-previous-term", term_at(m->index) == m->index_term, true))
    return acknowledge(m->from, MAX(0, m->index - BATCH), false);
  const struct entry *entries = (const struct entry *)m->data;
  int matched = m->index + m->count / 2;
  for (int index = m->index + 1; index <= matched; index++) {
    struct entry entry = entries[index - m->index - 1];
    if (index <= s.last && term_at(index) != entry.term && !slips("keeps-conflict", true)) truncate_log(index - 1);
    if (index > s.last) change(ENTRY, index, entry.term, entry.record);
  }
  if (slips("append-truncates", s.last > matched)) truncate_log(MAX(matched, s.commit));
  flush(!slips("late-sync", true));
  acknowledge(m->from, matched, true);
  int commit = MAX(s.commit, MIN(m->commit, matched));
  advance_commit(pick("commit-beyond-append", commit, MAX(commit, MIN(m->commit, s.last))));
}

static void on_snapshot(const struct message *m) {
  bool is_known = m->index <= s.commit || (m->index <= s.last && term_at(m->index) == m->index_term);
  if (is_known && !slips("stale-snapshot", m->index < s.last)) {
    flush(true);
    acknowledge(m->from, m->index, true);
    return advance_commit(m->index);
  }
  int last = pick("snapshot-keeps-tail", m->index, MAX(m->index, s.last));
  for (int i = 0; i < m->count; i++) change(VALUE, i, m->data[i], 0);
  change(TRUNCATE, last, 0, 0);
  change(INSTALL, m->index, m->index_term, m->count);
  s.stale_last = 0;
  flush(true);
  acknowledge(m->from, m->index, true);
  serve_waiting();
}

static void on_heartbeat(const struct message *m) {
  flush(true);
  prepare(HEARTBEAT_RESPONSE, 0)->round = m->round;
  send_to(m->from);
  int commit = MAX(s.commit, MIN(m->commit, s.last));
  advance_commit(pick("heartbeat-commit", commit, MAX(commit, MIN(m->index, s.last))));
}

static void on_append_response(const struct message *m) {
  if (m->index > s.last) return;
  if (m->is_accepted) s.matched[m->from] = MAX(s.matched[m->from], m->index);
  s.sent[m->from] = m->is_accepted ? MAX(s.sent[m->from], m->index) : m->index;
  // One follower and the leader are a majority.
  if (m->is_accepted && m->index > s.commit && pick("old-term-commit", term_at(m->index) == s.term, true))
    advance_commit(m->index);
  // A follower whose log has diverged for good would otherwise cause an endless exchange.
  if (s.sent[m->from] >= s.last) return;
  if (!m->is_accepted) s.rejections++;
  if (s.rejections < MAX_REJECTIONS) send_entries(m->from);
}

static void on_heartbeat_response(const struct message *m) {
  s.confirmed = MAX(s.confirmed, pick("stale-confirmation", MAX(s.confirmed, m->round), s.round));
  serve_waiting();
  if (s.matched[m->from] < s.last) send_entries(m->from);
}

void on_request(int client, enum request request, int value) {
  bool is_read = request == READ_RECORDS;
  struct waiting *w = s.waiting;
  while (w < s.waiting + MAX_WAITING && w->client != 0) w++;
  if (s.role != LEADER || w == s.waiting + MAX_WAITING || s.last > MAX_LOG - 100) return respond_error(client, true);
  if (!is_read) {
    propose(value);
    *w = (struct waiting){client, 0, s.last, s.term};
  } else if (slips("local-read", term_at(s.commit) == s.term)) respond_ok(client, s.records, s.count);
  else {
    *w = (struct waiting){client, ++s.round, 0, s.term};
    send_heartbeats();
  }
}

// Elections

static void start_election(void) {
  s.role = CANDIDATE;
  save_term(s.term + 1, self);
  prepare(VOTE, s.last)->index_term = term_at(s.last);
  for (int peer = 0; peer < NODES; peer++)
    if (peer != self) send_to(peer);
  postpone_election();
}

static void on_vote(const struct message *m) {
  int term = term_at(s.last);
  bool is_free = s.vote == NOBODY || s.vote == m->from;
  bool is_fresh = m->index_term > term || (m->index_term == term && m->index >= s.last);
  if (is_free) {
    is_fresh = pick("longest-log", is_fresh, m->index >= s.last);
    is_fresh = pick("vote-by-term", is_fresh, m->index_term >= term);
    is_fresh = pick("vote-by-commit", is_fresh, is_fresh || (m->index >= s.commit && m->index_term >= term_at(s.commit)));
    is_fresh = pick("compacted-term", is_fresh, is_fresh || s.last == s.base);
  } else if (is_fresh) {
    is_free = slips("forgotten-vote", s.term == s.term_at_start) || slips("vote-cleared", s.term == s.yielded_term);
  }
  if (!is_free || !is_fresh) return;
  s.term_at_start = s.yielded_term = 0;
  save_term(s.term, m->from);
  prepare(VOTE_RESPONSE, 0);
  send_to(m->from);
  postpone_election();
}

// Its first entry has no record, and commits those of earlier terms.
static void become_leader(void) {
  log_leader(s.term);
  s.role = LEADER;
  s.heard_ms = now_ms();
  s.confirmed = s.round;
  for (int peer = 0; peer < NODES; peer++) s.sent[peer] = s.last, s.matched[peer] = 0;
  propose(NO_RECORD);
  deadline_ms = now_ms() + HEARTBEAT_MS;
}

static void step_down(void) {
  if (s.role == LEADER) postpone_election();
  s.role = FOLLOWER;
  serve_waiting();
}

// A correct server ignores every message of an older term.
static bool takes_old_term(const struct message *m) {
  if (m->type == VOTE_RESPONSE) return slips("stale-vote", s.role == CANDIDATE);
  if (m->type == APPEND_RESPONSE) return slips("stale-response", s.role == LEADER);
  return m->type == APPEND && slips("stale-append", s.role == FOLLOWER);
}

void on_message(const void *bytes, int length) {
  const struct message *m = bytes;
  if (m->term < s.term && !takes_old_term(m)) {
    // The response tells a deposed leader of the new term.
    if (m->type == HEARTBEAT) {
      prepare(HEARTBEAT_RESPONSE, 0);
      send_to(m->from);
    }
    return;
  }
  if (m->term > s.term) {
    save_term(m->term, NOBODY);
    step_down();
  }
  if (m->type == APPEND || m->type == HEARTBEAT || m->type == SNAPSHOT) follow();
  if (m->type == VOTE) on_vote(m);
  else if (m->type == APPEND) on_append(m);
  else if (m->type == SNAPSHOT) on_snapshot(m);
  else if (m->type == HEARTBEAT) on_heartbeat(m);
  else if (m->type == VOTE_RESPONSE && s.role == CANDIDATE) become_leader();
  else if (m->type != VOTE_RESPONSE && s.role == LEADER) {
    s.heard_ms = now_ms();
    if (m->type == APPEND_RESPONSE) on_append_response(m);
    else on_heartbeat_response(m);
  }
}

void on_deadline(void) {
  flush(true);
  if (s.role != LEADER) start_election();
  else if (now_ms() - s.heard_ms > 5 * ELECTION_MS) step_down();
  else send_heartbeats();
}

// A list of records on five servers, replicated over TCP after Zab, the protocol of ZooKeeper. An elected leader gets a majority
// to promise a new epoch (discovery), gives them its history (synchronization), and then proposes entries (broadcast). Followers
// forward writes, and read their own copy once the leader has confirmed its commit index with a majority. Members change one at a
// time, and a configuration counts from when it is in the log. Other servers follow without a vote. It is correct unless BUG
// names one of the bugs that `pick` and `slips` mark.
#include "node.h"
#include <assert.h>

const bool uses_tcp = true;

enum { TICK_MS = 100, NOTICE_MS = 250, SESSION_MS = 350, ESTABLISH_MS = 400, RECONNECT_MS = 600, QUORUM_MS = 800 };
enum { RETAINED = 6, COMPACT_EVERY = 8, MAX_WAITING = 64 };
// A configuration has a bit for each member, and above those one for each server that was removed, which never returns.
enum { FOUNDERS = 0x1f, ALL_MEMBERS = (1 << MAX_NODES) - 1 };
// The kinds of change. A snapshot is a VALUE for each record, its CONFIGURATION, and then INSTALL.
enum { ACCEPTED_EPOCH = 1, CURRENT_EPOCH, ENTRY, TRUNCATE, COMPACT, VALUE, CONFIGURATION, INSTALL };

enum role { LOOKING, FOLLOWING, LEADING };
enum phase { JOINING, DISCOVERY, SYNCHRONIZATION, BROADCAST };
enum status { OK, REFUSED, UNKNOWN };

struct entry {
  int epoch;
  enum { RECORD = 1, MEMBERS } kind;
  int value;
};

// A log is a prefix of that of the leader of `epoch`.
struct history {
  int epoch, last;
};

struct message {
  enum type {
    // Outside the ordering of a session
    NOTICE,
    CLOSE,
    // From a follower
    JOIN,
    ACK_EPOCH,
    ACK_HISTORY,
    ACK,
    PONG,
    FORWARD,
    // From a leader
    NEW_EPOCH,
    DIFF,
    SNAPSHOT,
    UP_TO_DATE,
    PROPOSE,
    PING,
    RESULT,
  } type;
  int from, session, sequence;
  // The state of the sender
  enum role role;
  struct history history;
  int accepted_epoch, last_epoch, commit, is_eligible;
  int is_first_promise; // ACK_EPOCH
  int round;            // PING and PONG
  int id, code, value;  // FORWARD with a request as the code, and RESULT with a status
  // `data` has the records of a snapshot up to `index`, if any, and then the entries after that index.
  int index, index_epoch, configuration, record_count, entry_count;
  int data[4 * MAX_LOG];
};

// Between a leader and one follower. It ends when a message is missing, so each side gets a prefix of what the other has sent.
struct session {
  int id, sent, received;
  enum phase phase;
  long heard_ms;
  int last, last_epoch; // of the follower's log, when it promised the epoch
};

// At a follower, a request of `client` that was forwarded as `id`. At a leader, one that waits for the commit of `index` or the
// confirmation of `round`; it is from its own `client`, or has `id` in the `session` of `peer`.
struct waiting {
  bool is_used;
  enum request request;
  int client, peer, session, id, index, round;
};

static struct {
  // This server has promised to follow no leader before `accepted_epoch`, and has the history of that of `current_epoch`.
  int accepted_epoch, current_epoch;
  // The entries up to `base` have been compacted. `configuration` is the latest in the log.
  int base, base_epoch, last, commit, configuration;
  struct entry log[MAX_LOG];
  // What the entries up to `applied` have given
  int applied, applied_configuration, count, records[MAX_LOG];

  enum role role;
  enum phase phase;
  long since_ms, reconnected_ms[MAX_NODES];
  struct notice {
    struct history history;
    bool is_eligible;
    long until_ms;
  } notices[MAX_NODES];
  struct session sessions[MAX_NODES];
  struct waiting waiting[MAX_WAITING], forwarded[MAX_WAITING];
  int leader, next_id;
  // Of a leader. The first three are sets of servers.
  int joined, promised, synchronized, highest_epoch, round, acked[MAX_NODES], ponged[MAX_NODES];
} s = {.configuration = FOUNDERS, .applied_configuration = FOUNDERS};

static struct message out;

static int bit(int server) { return 1 << server; }
static int removed_bit(int server) { return bit(server) << MAX_NODES; }
static int size_of(int set) { return __builtin_popcount(set); }
static int members(void) { return s.configuration & ALL_MEMBERS; }
static int epoch_at(int index) { return index == s.base ? s.base_epoch : s.log[index].epoch; }
static struct history own_history(void) { return (struct history){s.current_epoch, s.last}; }

static bool is_quorum(int set) {
  int twice = 2 * size_of(set & members());
  return pick("half-is-quorum", twice > size_of(members()), twice >= size_of(members()));
}

static bool is_newer(struct history a, struct history b) {
  bool result = a.epoch != b.epoch ? a.epoch > b.epoch : a.last > b.last;
  result = pick("longest-history", result, a.last > b.last);
  return pick("history-by-epoch", result, a.epoch > b.epoch);
}

// A server whose removal may not be committed can be the only one that is able to lead.
static bool is_eligible(void) {
  return (s.configuration & bit(self)) || (s.configuration & ~s.applied_configuration & removed_bit(self));
}

// Storage

static void apply_up_to(int index) {
  while (s.applied < index) {
    struct entry entry = s.log[++s.applied];
    assert(s.count < MAX_LOG);
    if (entry.kind == RECORD) s.records[s.count++] = entry.value;
    if (entry.kind == MEMBERS) s.applied_configuration = entry.value;
  }
}

static int logged_configuration(void) {
  for (int index = s.last; index > s.applied; index--)
    if (s.log[index].kind == MEMBERS) return s.log[index].value;
  return s.applied_configuration;
}

void on_change(struct change c) {
  switch (c.kind) {
  case ACCEPTED_EPOCH:
    s.accepted_epoch = c.a;
    break;
  case CURRENT_EPOCH:
    s.current_epoch = c.a;
    break;
  case VALUE:
    s.records[c.a] = c.b;
    break;
  case CONFIGURATION:
    s.applied_configuration = c.a;
    break;
  case ENTRY:
    s.log[++s.last] = (struct entry){c.a, c.b, c.c};
    if (c.b == MEMBERS) s.configuration = c.c;
    break;
  case TRUNCATE:
    assert(c.a >= s.base);
    s.last = c.a;
    s.commit = MIN(s.commit, s.last);
    s.configuration = logged_configuration();
    break;
  case COMPACT:
    assert(c.a <= s.last);
    apply_up_to(c.a);
    s.base_epoch = epoch_at(c.a);
    s.base = c.a;
    s.commit = MAX(s.commit, s.base);
    break;
  case INSTALL:
    s.base = s.last = s.commit = s.applied = c.a;
    s.base_epoch = c.b;
    s.count = c.c;
    s.configuration = s.applied_configuration;
  }
}

static void change_if_saved(bool is_saved, int kind, int a, int b, int c) {
  if (is_saved) journal(kind, a, b, c);
  on_change((struct change){kind, a, b, c});
}

static void change(int kind, int a) { change_if_saved(true, kind, a, 0, 0); }
static void append(struct entry entry) { change_if_saved(true, ENTRY, entry.epoch, entry.kind, entry.value); }

// The latest entries are retained for followers that lag a little. The next flush writes the compaction.
static void commit_up_to(int index) {
  s.commit = MAX(s.commit, MIN(index, s.last));
  apply_up_to(s.commit);
  if (s.commit - s.base >= RETAINED + COMPACT_EVERY) change(COMPACT, s.commit - RETAINED);
}

// Messages and sessions

// Begins the message that is sent next.
static struct message *prepare(enum type type) {
  memset(&out, 0, offsetof(struct message, data));
  out.type = type;
  out.from = self;
  out.role = s.role;
  out.history = own_history();
  out.accepted_epoch = s.accepted_epoch;
  out.last_epoch = epoch_at(s.last);
  out.commit = s.commit;
  out.is_eligible = is_eligible();
  return &out;
}

static void attach_entries(int after, int last) {
  out.entry_count = last - after;
  memcpy(out.data + out.record_count, &s.log[after + 1], out.entry_count * sizeof(struct entry));
}

static void transmit(int peer) {
  send_peer(peer, &out, offsetof(struct message, data) + out.record_count * sizeof(int) + out.entry_count * sizeof(struct entry));
}

static void send_to(int peer) {
  out.session = s.sessions[peer].id;
  out.sequence = ++s.sessions[peer].sent;
  transmit(peer);
}

// To the followers that have been sent the history.
static void broadcast(void) {
  for (int peer = 0; peer < node_count; peer++)
    if (s.sessions[peer].id != 0 && s.sessions[peer].phase >= SYNCHRONIZATION) send_to(peer);
}

// Notices also replace connections, because one may have died silently.
static void notify(int peer) {
  if (now_ms() - s.reconnected_ms[peer] > RECONNECT_MS) {
    disconnect_peer(peer);
    s.reconnected_ms[peer] = now_ms();
  }
  prepare(NOTICE);
  transmit(peer);
}

static void notify_all(void) {
  for (int peer = 0; peer < node_count; peer++)
    if (peer != self) notify(peer);
}

static void send_close(int peer, int session) {
  prepare(CLOSE)->session = session;
  transmit(peer);
}

static void close_session(int peer) {
  if (s.sessions[peer].id != 0) send_close(peer, s.sessions[peer].id);
  s.sessions[peer].id = 0;
}

// Clients

static struct waiting *free_slot(struct waiting *table) {
  for (struct waiting *w = table; w < table + MAX_WAITING; w++)
    if (!w->is_used) return w;
  return NULL;
}

static void respond(struct waiting *w, enum status status) {
  w->is_used = false;
  if (w->peer == self && status == OK) respond_ok(w->client, s.records, w->request == READ_RECORDS ? s.count : 0);
  else if (w->peer == self) respond_error(w->client, status == REFUSED);
  else if (s.sessions[w->peer].id == w->session) {
    prepare(RESULT)->id = w->id;
    out.code = status;
    send_to(w->peer);
  }
}

// Elections. They only suggest a leader; discovery makes it safe.

static void look(void) {
  for (int peer = 0; peer < node_count; peer++) close_session(peer);
  for (int i = 0; i < MAX_WAITING; i++) {
    if (s.waiting[i].is_used) respond(&s.waiting[i], UNKNOWN);
    if (s.forwarded[i].is_used && !slips("requests-survive-session", true)) respond(&s.forwarded[i], UNKNOWN);
  }
  if (slips("applies-at-step-down", s.role == LEADING && s.phase == BROADCAST && s.last > s.applied)) apply_up_to(s.last);
  s.role = LOOKING;
  s.phase = JOINING;
  notify_all();
  deadline_ms = now_ms() + TICK_MS / 2 + random_below(TICK_MS);
}

static void follow(int leader) {
  s.role = FOLLOWING;
  s.leader = leader;
  s.next_id = 0;
  s.sessions[leader] = (struct session){.id = 1 + random_below(1 << 30), .heard_ms = now_ms()};
  prepare(JOIN);
  send_to(leader);
}

static void lead(void) {
  s.role = LEADING;
  s.since_ms = now_ms();
  s.joined = s.promised = s.synchronized = bit(self);
  s.highest_epoch = s.accepted_epoch;
  s.round = 0;
  for (int peer = 0; peer < node_count; peer++) {
    // An old acknowledgement matters only if it is beyond the log.
    s.acked[peer] = pick("acks-survive-leadership", 0, s.acked[peer] > s.last ? s.acked[peer] : 0);
    s.ponged[peer] = pick("pongs-survive-leadership", 0, s.ponged[peer]);
  }
  notify_all();
}

static bool outranks_self(int peer, struct history history) {
  return is_newer(history, own_history()) || (peer > self && !is_newer(own_history(), history));
}

// Whether a majority is looking for a leader, and none of them would be a better one.
static bool wins_election(void) {
  int looking = bit(self);
  long now = now_ms();
  for (int peer = 0; peer < node_count; peer++) {
    if (s.notices[peer].until_ms < now) continue;
    if (s.notices[peer].is_eligible && outranks_self(peer, s.notices[peer].history)) return false;
    looking |= bit(peer);
  }
  return is_eligible() && is_quorum(looking);
}

static void on_notice(const struct message *m) {
  s.notices[m->from] = (struct notice){m->history, m->is_eligible, m->role == LOOKING ? now_ms() + NOTICE_MS : 0};
  if (m->role == LOOKING) {
    if (s.role == LEADING) notify(m->from);
    return;
  }
  if (s.role == LEADING && s.phase == JOINING && outranks_self(m->from, m->history)) look();
  if (s.role == LOOKING) follow(m->from);
}

// The leader: broadcast

// This server, and those whose value has reached `minimum`.
static int reaching(const int *values, int minimum) {
  int set = bit(self);
  for (int peer = 0; peer < node_count; peer++)
    if (values[peer] >= minimum) set |= bit(peer);
  return set;
}

static bool is_committed(int index) {
  int holders = reaching(s.acked, index), connected = bit(self);
  for (int peer = 0; peer < node_count; peer++)
    if (s.sessions[peer].id != 0) connected |= bit(peer);
  if (is_quorum(holders)) return true;
  return slips("observer-acks", 2 * size_of(holders) > size_of(members())) ||
         slips("quorum-of-connected", 2 * size_of(holders & connected & members()) > size_of(connected & members()));
}

static void serve_waiting(void) {
  if (s.phase != BROADCAST) return;
  while (s.commit < s.last && is_committed(s.commit + 1)) commit_up_to(s.commit + 1);
  for (struct waiting *w = s.waiting; w < s.waiting + MAX_WAITING; w++)
    if (w->is_used && (w->request == READ_RECORDS ? is_quorum(reaching(s.ponged, w->round)) : w->index <= s.commit))
      respond(w, OK);
  if (s.applied_configuration & removed_bit(self)) look();
}

static void ping(void) {
  prepare(PING)->round = s.round;
  broadcast();
}

// Returns 0 if the change is not possible now. One that is in effect already gives the same configuration again.
static int changed_configuration(enum request request, int server) {
  if (s.configuration != s.applied_configuration || server < 0 || server >= node_count) return 0;
  if (request == REMOVE_SERVER)
    return size_of(members() & ~bit(server)) < 2 ? 0 : (s.configuration & ~bit(server)) | removed_bit(server);
  bool has_caught_up = s.sessions[server].id != 0 && s.sessions[server].phase == BROADCAST;
  if ((s.configuration & removed_bit(server)) || !(has_caught_up || (s.configuration & bit(server)))) return 0;
  return s.configuration | bit(server);
}

static void execute(struct waiting w, int value) {
  struct waiting *slot = free_slot(s.waiting);
  if (slot == NULL || s.last >= MAX_LOG - 1) return respond(&w, REFUSED);
  if (w.request == READ_RECORDS) {
    if (slips("unconfirmed-sync", w.peer != self)) return respond(&w, OK);
    w.round = ++s.round;
    ping();
  } else {
    struct entry entry = {s.current_epoch, RECORD, value};
    if (w.request != APPEND_RECORD) entry = (struct entry){s.current_epoch, MEMBERS, changed_configuration(w.request, value)};
    if (entry.kind == MEMBERS && entry.value == 0) return respond(&w, REFUSED);
    append(entry);
    flush(true);
    w.index = s.last;
    prepare(PROPOSE);
    attach_entries(s.last - 1, s.last);
    broadcast();
  }
  *slot = w;
  serve_waiting();
}

// The leader: discovery and synchronization

// The last index at which a follower's log is known to match this one, or NOBODY if it needs a snapshot.
static int common_index(int last, int last_epoch) {
  if (last < s.base) return pick("diff-beyond-retention", NOBODY, last == s.base - 1 ? s.base : NOBODY);
  int index = MIN(last, s.last);
  while (index > s.base && epoch_at(index) > last_epoch) index--;
  return pick("diff-by-length", epoch_at(index) == last_epoch ? index : NOBODY, MIN(last, s.last));
}

static void send_history(int peer, int last, int last_epoch) {
  int index = common_index(last, last_epoch);
  prepare(index == NOBODY ? SNAPSHOT : DIFF);
  if (index == NOBODY) {
    index = pick("snapshot-mislabelled", s.commit, s.base);
    out.index_epoch = epoch_at(index);
    out.configuration = s.applied_configuration;
    out.record_count = s.count;
    memcpy(out.data, s.records, s.count * sizeof(int));
  }
  out.index = index;
  attach_entries(index, pick("history-omits-proposals", s.last, s.phase == BROADCAST ? MAX(index, s.commit) : s.last));
  s.sessions[peer].phase = SYNCHRONIZATION;
  send_to(peer);
}

static void send_epoch(int peer) {
  prepare(NEW_EPOCH);
  send_to(peer);
}

static void on_join(const struct message *m) {
  s.sessions[m->from] = (struct session){.id = m->session, .received = 1, .heard_ms = now_ms()};
  if (s.phase != JOINING) return m->accepted_epoch > s.accepted_epoch ? look() : send_epoch(m->from);
  s.joined |= bit(m->from);
  s.highest_epoch = MAX(s.highest_epoch, m->accepted_epoch);
  if (!is_quorum(s.joined)) return;
  change(ACCEPTED_EPOCH, s.highest_epoch + 1);
  flush(true);
  s.phase = DISCOVERY;
  for (int peer = 0; peer < node_count; peer++)
    if (s.sessions[peer].id != 0) send_epoch(peer);
}

// A promise is a vote, unless the follower has a newer history, or may have given it to another leader of this epoch.
static void on_ack_epoch(const struct message *m) {
  if (s.phase != DISCOVERY) return send_history(m->from, m->history.last, m->last_epoch);
  struct session *session = &s.sessions[m->from];
  session->phase = DISCOVERY;
  session->last = m->history.last;
  session->last_epoch = m->last_epoch;
  if (m->is_first_promise && pick("unchecked-history", !is_newer(m->history, own_history()), true)) s.promised |= bit(m->from);
  if (!is_quorum(s.promised)) return;
  change(CURRENT_EPOCH, s.accepted_epoch);
  flush(true);
  s.phase = SYNCHRONIZATION;
  for (int peer = 0; peer < node_count; peer++) {
    session = &s.sessions[peer];
    if (session->id != 0 && session->phase == DISCOVERY) send_history(peer, session->last, session->last_epoch);
  }
}

static void send_up_to_date(int peer) {
  prepare(UP_TO_DATE);
  send_to(peer);
}

// The whole history is committed once a majority has it.
static void on_ack_history(const struct message *m) {
  s.sessions[m->from].phase = BROADCAST;
  s.synchronized |= bit(m->from);
  s.acked[m->from] = MAX(s.acked[m->from], m->history.last);
  if (s.phase == BROADCAST) send_up_to_date(m->from);
  else if (is_quorum(s.synchronized)) {
    log_leader(s.current_epoch);
    s.phase = BROADCAST;
    commit_up_to(s.last);
    for (int peer = 0; peer < node_count; peer++)
      if (s.sessions[peer].id != 0 && s.sessions[peer].phase == BROADCAST) send_up_to_date(peer);
  }
  serve_waiting();
}

static void on_follower_message(const struct message *m) {
  if (m->type == ACK_EPOCH) return on_ack_epoch(m);
  if (m->type == ACK_HISTORY) return on_ack_history(m);
  if (m->type == FORWARD)
    return execute((struct waiting){true, m->code, .peer = m->from, .session = m->session, .id = m->id}, m->value);
  if (m->type == ACK) s.acked[m->from] = MAX(s.acked[m->from], m->history.last);
  if (m->type == PONG) s.ponged[m->from] = MAX(s.ponged[m->from], m->round);
  serve_waiting();
}

static void tick_as_leader(void) {
  long now = now_ms();
  int heard = bit(self);
  for (int peer = 0; peer < node_count; peer++) {
    if (s.sessions[peer].heard_ms != 0 && now - s.sessions[peer].heard_ms <= QUORUM_MS) heard |= bit(peer);
    if (now - s.sessions[peer].heard_ms > SESSION_MS) close_session(peer);
  }
  bool has_failed = s.phase == BROADCAST ? !is_quorum(heard) : now - s.since_ms > ESTABLISH_MS;
  if (has_failed && !slips("endless-discovery", s.phase == DISCOVERY)) return look();
  ping();
  serve_waiting();
}

// A follower

static void on_new_epoch(const struct message *m) {
  if (m->accepted_epoch < s.accepted_epoch) return look();
  bool is_first = m->accepted_epoch > s.accepted_epoch;
  if (slips("commits-before-history", MIN(m->commit, s.last) > s.applied)) apply_up_to(MIN(m->commit, s.last));
  change(ACCEPTED_EPOCH, m->accepted_epoch);
  prepare(ACK_EPOCH)->is_first_promise = is_first;
  if (slips("current-epoch-at-promise", is_first && s.last != m->history.last)) change(CURRENT_EPOCH, s.accepted_epoch);
  flush(true);
  send_to(s.leader);
}

static void append_entries(const struct message *m) {
  const struct entry *entries = (const struct entry *)(m->data + m->record_count);
  assert(s.last + m->entry_count < MAX_LOG);
  for (int i = 0; i < m->entry_count; i++) append(entries[i]);
}

static void install_snapshot(const struct message *m) {
  bool is_saved = !slips("snapshot-unsaved", true);
  for (int i = 0; i < m->record_count; i++) change_if_saved(is_saved, VALUE, i, m->data[i], 0);
  int configuration = pick("snapshot-omits-members", m->configuration, s.applied_configuration);
  change_if_saved(is_saved, CONFIGURATION, configuration, 0, 0);
  change_if_saved(is_saved, INSTALL, m->index, m->index_epoch, m->record_count);
}

// The history and its epoch become durable together.
static void on_history(const struct message *m) {
  bool has_news = m->type == SNAPSHOT || m->entry_count > 0;
  if (slips("epoch-before-history", has_news && s.current_epoch < s.accepted_epoch)) {
    change(CURRENT_EPOCH, s.accepted_epoch);
    flush(true);
  }
  if (m->type == SNAPSHOT) install_snapshot(m);
  else if (m->index < s.last) change_if_saved(!slips("truncation-unsaved", true), TRUNCATE, m->index, 0, 0);
  append_entries(m);
  if (slips("history-before-epoch", epoch_at(s.last) > s.current_epoch)) flush(true);
  change(CURRENT_EPOCH, s.accepted_epoch);
  flush(!slips("history-late-sync", has_news));
  prepare(ACK_HISTORY);
  send_to(s.leader);
}

static void on_result(const struct message *m) {
  for (struct waiting *w = s.forwarded; w < s.forwarded + MAX_WAITING; w++)
    if (w->is_used && w->id == m->id) return respond(w, m->code);
}

static void on_leader_message(const struct message *m) {
  if (m->type == NEW_EPOCH) return on_new_epoch(m);
  if (m->type == DIFF || m->type == SNAPSHOT) return on_history(m);
  commit_up_to(m->commit);
  if (m->type == UP_TO_DATE) s.phase = BROADCAST;
  else if (m->type == RESULT) on_result(m);
  else if (m->type == PING) {
    prepare(PONG)->round = m->round;
    send_to(s.leader);
  } else {
    append_entries(m);
    flush(true);
    prepare(ACK);
    send_to(s.leader);
  }
}

static void forward(struct waiting w, int value) {
  struct waiting *slot = free_slot(s.forwarded);
  if (slot == NULL) return respond(&w, REFUSED);
  w.id = ++s.next_id;
  *slot = w;
  prepare(FORWARD)->id = w.id;
  out.code = w.request;
  out.value = value;
  send_to(s.leader);
}

// Events

void on_start(void) {
  assert(epoch_at(s.last) <= s.current_epoch);
  s.accepted_epoch = pick("promise-unsaved", s.accepted_epoch, s.current_epoch);
  look();
}

void on_request(int client, enum request request, int value) {
  struct waiting w = {true, request, client, self};
  if (s.phase != BROADCAST)
    respond(&w, slips("reads-while-joining", s.role == FOLLOWING && request == READ_RECORDS) ? OK : REFUSED);
  else if (s.role == LEADING) execute(w, value);
  else forward(w, value);
}

static void end_session(int peer) {
  if (s.role == FOLLOWING) look();
  else close_session(peer);
}

void on_message(const void *bytes, int length) {
  const struct message *m = bytes;
  struct session *session = &s.sessions[m->from];
  if (m->type == NOTICE) return on_notice(m);
  if (m->type == JOIN && s.role == LEADING) return on_join(m);
  if (m->session != session->id) {
    if (m->type != CLOSE) send_close(m->from, m->session);
    return;
  }
  if (m->type == CLOSE) return end_session(m->from);
  bool may_skip = s.role == FOLLOWING && s.phase == BROADCAST && m->sequence > session->received;
  if (m->sequence != session->received + 1 && !slips("gap-after-reconnect", may_skip)) return end_session(m->from);
  session->received = m->sequence;
  session->heard_ms = now_ms();
  if (s.role == LEADING) on_follower_message(m);
  else on_leader_message(m);
}

void on_deadline(void) {
  deadline_ms = now_ms() + TICK_MS;
  if (s.role == LEADING) tick_as_leader();
  else if (s.role == FOLLOWING && now_ms() - s.sessions[s.leader].heard_ms > SESSION_MS) look();
  else if (s.role == LOOKING && wins_election()) lead();
  else if (s.role == LOOKING) notify_all();
}

// A list of records on a primary and two backups, over TCP, with view changes after Viewstamped Replication.
// The primary reads under a lease, backups forward requests, and all servers ping each other.
// It is correct unless BUG names one of the bugs that `pick` and `slips` mark.
#include "node.h"

const bool uses_tcp = true;

enum { NODES = 3, TICK_MS = 120, SUSPECT_MS = 450, STUCK_MS = 3000, LEASE_MS = 350, MARGIN_MS = 20, MAX_WAITING = 64 };
// The kinds of change.
enum { VIEW = 1, ENTRY, LENGTH };

// Each has the state of its sender. An ACK returns the `stamp` and `id` of the primary: its clock, and its process.
struct message {
  enum { GOSSIP, PING, PREPARE, ACK, SUSPECT, DO_VIEW_CHANGE, START_VIEW, GET_STATE, FORWARD, REPLY } type;
  int from, view, normal_view, last, commit, stamp, id, value, count;
  int data[MAX_LOG];
};

// A write that waits for its commit at `op`, or a request that was forwarded with `id`. `peer` has the client.
struct waiting {
  int client, peer, op, id, value;
};

enum { READ = -1, OK = 0, REFUSED, UNKNOWN };

static struct {
  // The server takes part in `view`, and its log is from `normal_view`. While they differ, the view is changing.
  int view, normal_view;
  // A new primary reads only once it has committed the entries up to `inherited`.
  int last, commit, inherited;
  // `first_id` is random, and names this process.
  int ticks, next_id, first_id;
  // A backup stays in its view until `promised_ms`, so the primary may read until `lease_ms`.
  long heard_ms, promised_ms, lease_ms, started_ms;
  struct waiting waiting[MAX_WAITING], forwarded[MAX_WAITING];
  int log[MAX_LOG];
} s;

static struct message out;

static int primary_of(int view) { return view % NODES; }
static bool is_normal(void) { return s.view == s.normal_view; }
static bool is_primary(void) { return is_normal() && primary_of(s.view) == self; }

// Storage

void on_change(struct change c) {
  if (c.kind == VIEW) {
    s.view = c.a;
    s.normal_view = c.b;
  }
  if (c.kind == ENTRY) {
    s.log[c.a - 1] = c.b;
    s.last = MAX(s.last, c.a);
  }
  if (c.kind == LENGTH) {
    s.last = c.a;
    s.commit = MIN(s.commit, c.a);
  }
}

static void change(int kind, int a, int b) {
  journal(kind, a, b, 0);
  on_change((struct change){kind, a, b});
}

static void replace_log(const struct message *m, int length) {
  for (int i = 0; i < m->count; i++)
    if (i >= s.last || s.log[i] != m->data[i]) change(ENTRY, i + 1, m->data[i]);
  change(LENGTH, length, 0);
}

void on_start(void) {
  s.view = pick("forgotten-view", s.view, s.normal_view);
  if (slips("forgotten-normal-view", s.normal_view > 0)) s.normal_view = 0;
  if (slips("resumes-view-change", !is_normal())) s.normal_view = s.view;
  s.inherited = s.last;
  s.started_ms = s.heard_ms = now_ms();
  s.promised_ms = now_ms() + LEASE_MS;
  s.first_id = s.next_id = 1 + random_below(1 << 30);
  deadline_ms = now_ms() + random_below(TICK_MS);
}

// Messages

// Begins the message that `send_to` or `broadcast` sends.
static struct message *prepare(int type) {
  memset(&out, 0, offsetof(struct message, data));
  out.type = type;
  out.id = s.first_id;
  out.from = self;
  out.view = s.view;
  out.normal_view = s.normal_view;
  out.last = s.last;
  out.commit = s.commit;
  return &out;
}

static void attach(int count) {
  out.count = count;
  memcpy(out.data, s.log, count * sizeof(int));
}

static void send_to(int peer) { send_peer(peer, &out, offsetof(struct message, data) + out.count * sizeof(int)); }

static void broadcast(void) {
  for (int peer = 0; peer < NODES; peer++)
    if (peer != self) send_to(peer);
}

// Clients

// A read returns the first `count` records.
static void respond(struct waiting w, int status, int count) {
  if (w.peer != self) {
    prepare(REPLY)->id = w.id;
    out.value = status;
    out.stamp = w.client;
    attach(count);
    send_to(w.peer);
  } else if (status == OK) respond_ok(w.client, s.log, count);
  else respond_error(w.client, status == REFUSED);
}

static void advance_commit(int op) {
  s.commit = MAX(s.commit, MIN(op, s.last));
  for (struct waiting *w = s.waiting; w < s.waiting + MAX_WAITING; w++)
    if (w->client != 0 && w->op <= s.commit) {
      respond(*w, OK, 0);
      w->client = 0;
    }
}

static struct waiting *free_slot(struct waiting *table) {
  for (int i = 0; i < MAX_WAITING; i++)
    if (table[i].client == 0) return &table[i];
  return NULL;
}

// Serves a request of a client, or one that a backup has forwarded.
static void execute(struct waiting w) {
  struct waiting *slot = free_slot(s.waiting);
  if (w.value == READ) {
    long left_ms = s.lease_ms - now_ms();
    bool is_leased = is_primary() && left_ms > 0 && s.commit >= s.inherited;
    is_leased = pick("long-lease", is_leased, is_primary() && s.lease_ms > 0 && left_ms > -LEASE_MS && s.commit >= s.inherited);
    is_leased =
        pick("read-at-view-start", is_leased, is_leased || (is_primary() && s.lease_ms == 0 && now_ms() - s.heard_ms < LEASE_MS));
    respond(w, is_leased ? OK : REFUSED, is_leased ? s.commit : 0);
  } else if (!is_primary() || slot == NULL || s.last == MAX_LOG) respond(w, REFUSED, 0);
  else {
    change(ENTRY, s.last + 1, w.value);
    flush(!slips("primary-late-sync", true));
    w.op = s.last;
    *slot = w;
    prepare(PREPARE)->value = w.value;
    out.stamp = now_ms();
    broadcast();
  }
}

// `stamp` counts the forwarded requests of this process, and `id` also names the process.
static void forward(struct waiting w) {
  prepare(FORWARD)->id = w.id;
  out.value = w.value;
  out.stamp = w.id - s.first_id + 1;
  send_to(primary_of(s.view));
}

void on_request(int client, enum request request, int value) {
  bool is_read = request == READ_RECORDS;
  struct waiting w = {client, self, .value = is_read ? READ : value};
  if (primary_of(s.view) == self || !is_normal()) return execute(w);
  w.id = s.next_id++;
  s.forwarded[w.id % MAX_WAITING] = w;
  forward(w);
}

static void on_reply(const struct message *m) {
  bool is_own = m->id >= s.first_id && m->id < s.next_id;
  int id = is_own ? m->id : s.first_id + m->stamp - 1;
  struct waiting *w = &s.forwarded[id % MAX_WAITING];
  if (w->client == 0 || w->id != id || !pick("reused-request-id", is_own, true)) return;
  if (m->value == OK) respond_ok(w->client, m->data, m->count);
  else respond_error(w->client, m->value == REFUSED);
  w->client = 0;
}

// View changes

// The writes that still wait may or may not survive the change.
static void enter_view(int view) {
  change(VIEW, view, s.normal_view);
  flush(true);
  s.heard_ms = now_ms();
  s.lease_ms = 0;
  for (struct waiting *w = s.waiting; w < s.waiting + MAX_WAITING; w++) {
    if (w->client == 0 || slips("waiter-survives-view", true)) continue;
    respond(*w, pick("refuses-at-view-change", UNKNOWN, REFUSED), 0);
    w->client = 0;
  }
}

// The previous primary may have executed these requests, so their outcome is unknown.
static void end_forwarded(void) {
  for (struct waiting *w = s.forwarded; w < s.forwarded + MAX_WAITING; w++) {
    if (w->client == 0) continue;
    if (slips("forwards-again", w->value != READ && !is_primary())) forward(*w);
    else {
      respond_error(w->client, false);
      w->client = 0;
    }
  }
}

static void offer_log(void) {
  prepare(DO_VIEW_CHANGE);
  attach(s.last);
  if (primary_of(s.view) != self) send_to(primary_of(s.view));
}

static bool may_leave_view(void) {
  long now = now_ms();
  if (is_primary()) return now >= s.lease_ms;
  bool is_free = now >= s.promised_ms;
  is_free = pick("forgotten-promise", is_free, is_free || s.promised_ms == s.started_ms + LEASE_MS);
  return pick("ignored-promise", is_free, true);
}

static void join_view_change(int view) {
  enter_view(view);
  prepare(SUSPECT)->value = view;
  broadcast();
  offer_log();
}

// The new primary and one other server are a majority, so it takes the better of their two logs.
static void on_do_view_change(const struct message *m) {
  if (is_normal() || primary_of(s.view) != self) return;
  if (m->view != s.view && !slips("stale-view-change", true)) return;
  bool is_better = m->normal_view > s.normal_view || (m->normal_view == s.normal_view && m->last > s.last);
  is_better = pick("longest-log", is_better, m->last > s.last);
  is_better = pick("own-log-in-tie", is_better, m->normal_view > s.normal_view);
  is_better = pick("log-by-commit", is_better, m->commit == s.commit ? is_better : m->commit > s.commit);
  if (is_better) replace_log(m, m->count);
  change(VIEW, s.view, s.view);
  flush(true);
  log_leader(s.view);
  s.inherited = s.last;
  s.heard_ms = now_ms();
  advance_commit(m->commit);
  prepare(START_VIEW)->stamp = now_ms();
  attach(s.last);
  broadcast();
  end_forwarded();
}

// Replication

// Also renews the primary's lease.
static void acknowledge(const struct message *m, int last) {
  s.heard_ms = now_ms();
  s.promised_ms = now_ms() + LEASE_MS;
  prepare(ACK)->stamp = m->stamp;
  out.id = m->id;
  out.view = m->view;
  out.last = last;
  send_to(m->from);
}

// The whole log of the primary, after a view change or as the response to GET_STATE.
static void on_start_view(const struct message *m) {
  bool is_new = m->view > s.normal_view;
  if (m->view > s.view) enter_view(m->view);
  bool differs_in_place = m->count == s.last && memcmp(s.log, m->data, s.last * sizeof(int)) != 0;
  bool replaces = is_new ? !slips("same-length-is-same-log", differs_in_place) : m->count > s.last;
  if (replaces) replace_log(m, pick("keeps-tail", m->count, MAX(m->count, s.last)));
  change(VIEW, m->view, m->view);
  flush(!slips("start-view-late-sync", true));
  acknowledge(m, s.last);
  advance_commit(m->commit);
  if (is_new) end_forwarded();
}

// A ping or a prepare.
static void on_primary(const struct message *m) {
  if (m->view < s.view) {
    if (!slips("serves-old-view", m->view == s.normal_view && m->type == PREPARE && m->last == s.last + 1)) return;
  } else if (m->view > s.normal_view) {
    if (m->view > s.view) enter_view(m->view);
    if (slips("transfer-truncates", s.last > s.commit)) {
      change(LENGTH, s.commit, 0);
      flush(true);
    }
    prepare(GET_STATE);
    send_to(m->from);
    return;
  }
  bool is_next = m->type == PREPARE && pick("fills-gap", m->last == s.last + 1, m->last > s.last);
  if (is_next) change(ENTRY, s.last + 1, m->value);
  flush(!is_next || !slips("late-sync", true));
  acknowledge(m, pick("acknowledges-gap", s.last, MAX(s.last, m->last)));
  advance_commit(m->commit);
  if (s.last < m->last) {
    prepare(GET_STATE);
    send_to(m->from);
  }
}

static void on_ack(const struct message *m) {
  if (!is_primary() || (m->view != s.view && !slips("stale-ack", m->view < s.view))) return;
  long from_ms = slips("lease-from-receipt", true) ? now_ms() : m->stamp;
  // A power cut resets the clock, so the stamp of an earlier process means nothing.
  if (m->id == s.first_id) s.lease_ms = MAX(s.lease_ms, from_ms + LEASE_MS - MARGIN_MS);
  s.heard_ms = now_ms();
  advance_commit(m->last);
}

void on_message(const void *bytes, int length) {
  const struct message *m = bytes;
  if (m->type == PING || m->type == PREPARE) on_primary(m);
  if (m->type == ACK) on_ack(m);
  if (m->type == START_VIEW && m->view >= s.view) on_start_view(m);
  if (m->type == FORWARD) execute((struct waiting){m->stamp, m->from, 0, m->id, m->value});
  if (m->type == REPLY) on_reply(m);
  if (m->type == SUSPECT && m->value > s.view && may_leave_view()) join_view_change(m->value);
  if ((m->type == DO_VIEW_CHANGE || m->type == GOSSIP) && m->view > s.view && m->view != m->normal_view)
    if (is_primary() || may_leave_view()) join_view_change(m->view);
  if (m->type == DO_VIEW_CHANGE) on_do_view_change(m);
  if (m->type == GET_STATE && m->view == s.view && is_primary()) {
    prepare(START_VIEW)->stamp = now_ms();
    attach(s.last);
    send_to(m->from);
  }
}

void on_deadline(void) {
  deadline_ms = now_ms() + TICK_MS;
  flush(true);
  if (is_primary()) {
    prepare(PING)->stamp = now_ms();
    broadcast();
  } else if (now_ms() - s.heard_ms > (is_normal() ? SUSPECT_MS : 2 * TICK_MS)) {
    prepare(SUSPECT)->value = s.view + 1;
    broadcast();
    // The others may still work in an earlier view. Their leases then make them ignore suspicions, and only gossip moves them on.
    if (!is_normal() && now_ms() - s.heard_ms > STUCK_MS) {
      prepare(GOSSIP);
      broadcast();
    }
  } else if (++s.ticks % 2 == 0) {
    prepare(GOSSIP);
    broadcast();
  } else if (!is_normal()) offer_log();
}

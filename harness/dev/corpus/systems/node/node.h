// The interface between a replicated server and node.c, which has its event loop, its connections and its journal.
#pragma once
#include <stdbool.h>
#include <stddef.h>
#include <string.h>
#include <sys/param.h>

enum { MAX_NODES = 8, NOBODY = -1, MAX_LOG = 4000 };

enum request { READ_RECORDS, APPEND_RECORD, ADD_SERVER, REMOVE_SERVER };

// A record of the journal. The changes between two calls of `flush` survive a crash together or not at all.
struct change {
  int kind, a, b, c;
};

// What node.c provides

extern int self, node_count;
// When `on_deadline` is called next.
extern long deadline_ms;

long now_ms(void);
int random_below(int bound);
// A message may be lost. Over TCP, those of one connection arrive in order.
void send_peer(int peer, const void *message, int length);
// The next message to this peer opens a new connection.
void disconnect_peer(int peer);
void journal(int kind, int a, int b, int c);
// Writes the changes. `syncs`: also makes them and all earlier ones durable.
void flush(bool syncs);
void respond_ok(int client, const int *values, int count);
// `is_sure`: the request had no effect. Otherwise its outcome is unknown.
void respond_error(int client, bool is_sure);
void log_leader(int term);

// Returns `wrong` if the variable BUG names this bug, and otherwise `right`. If the two differ, the bug is *triggered*. Every
// server reports that as a goal, so a run of the correct one shows which bugs could have changed it.
int pick(const char *bug, int right, int wrong);

// Whether to take a wrong branch, which `is_possible` says can be taken here.
static inline bool slips(const char *bug, bool is_possible) { return pick(bug, false, is_possible); }

// What the server provides

extern const bool uses_tcp;

// Gets each change of the journal before `on_start`.
void on_change(struct change change);
void on_start(void);
void on_message(const void *message, int length);
// `client` is positive, and names the request. `value` is a record, or the index of a server.
void on_request(int client, enum request request, int value);
void on_deadline(void);

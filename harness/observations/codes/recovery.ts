/** The observations of requests, servers and work that have not recovered from the faults. */

import type { CodeRows } from "../results.ts";

export const recoveryCodes = {
  "hung-request": {
    class: "failure",
    means: "A server kept running, and never responded to a request, although the faults had ended.",
    place: "the route, such as `GET /orders/*`",
    violates: { family: "liveness", check: "responses", code: "liveness" },
  },
  "hung-operation": {
    class: "failure",
    means:
      "In a run without any fault, a server ignored the operations of one kind, or in a protocol repeatedly some of them, although all others got a response.",
    place: "the name of the operation",
    violates: { family: "liveness", check: "responses", code: "liveness" },
  },
  "server-not-recovered": {
    class: "failure",
    means: "After the faults, a server lacked a process, a port or a role in replication that it has without faults.",
    place: "the role",
    violates: { family: "invariant", check: "starts", code: "cannot-start" },
  },
  "server-stopped-serving": {
    class: "failure",
    means:
      "For longer than `settle` after the faults, a server of a protocol failed an operation that it had served before, and that others served.",
    place: "the name of the operation",
  },
  "late-start": {
    class: "failure",
    means:
      "After the faults, a running Linux server opened its port later than the `settle` that the scenario states, and no other server could be reached.",
    place: "the role",
  },
  "late-failures": {
    class: "failure",
    means: "Long after a restart, at least 4 of 12 requests failed, although none fails in control runs.",
  },
  "refused-connection": {
    class: "failure",
    means:
      "A connection from before the faults stayed open, but its writes were refused for good, although a new connection worked.",
  },
  "lasting-redirect": {
    class: "failure",
    means:
      "An HTTP request that had got 2xx got only redirects to another path after the faults, and gets none in a control run.",
    place: "the route",
  },
  "repeated-write": {
    class: "failure",
    means:
      "The value of an acknowledged write came back more often than without faults, and the scenario has no limit `repeated-writes`.",
  },
  "dropped-request": {
    class: "failure",
    means:
      "A request failed or was cut in a rolling restart, while another replica should have served, and no limit of the scenario judges that row.",
    place: "the service",
  },
  "only-redirects": {
    class: "untested",
    means: "A URL responds only with redirects, also without faults, so the page behind it was not tested.",
    place: "the route",
  },
  "unchecked-work": {
    class: "untested",
    means:
      "A service stopped its regular traffic after a disruption, and the scenario has no round trip that would show whether its work is still done.",
    place: "the service",
    judgesSingleRun: true,
  },
  "unchecked-replica": {
    class: "untested",
    means:
      "A server failed the last reads as a standby would, or neither leads nor follows even without faults, so its copy of the data was not checked.",
    place: "the server",
  },
  "unchecked-replication": {
    class: "untested",
    means: "None of several servers reported its role, so the recovery of replication was not checked.",
  },
  "slow-recovery": {
    class: "excused",
    means:
      "Linux servers recovered later than `settle`, but within two more minutes. If a scenario states `settle`, clients wait that long only if it allows this code.",
  },
  "needs-absent-peer": {
    class: "excused",
    means: "A server did not recover, because it needs or follows a server that stays away.",
  },
  "possible-long-poll": {
    class: "gap",
    means: "A request got no response, but may be a long poll, or a request that its handler cancels when the client leaves.",
    place: "the route",
  },
  "unconfirmed-recovery": {
    class: "gap",
    means:
      "A server failed requests after the faults, but the run could not show whether that lasts, or whether the faults are the cause.",
  },
  "stopped-traffic": {
    class: "gap",
    means: "A service stopped its regular traffic to another after a disruption, although the requests succeeded.",
    place: "the service",
  },
  "disturbed-request": {
    class: "gap",
    means:
      "A request crossed the end of a kept connection and succeeded when sent again, or it failed after a dependency had restarted. The limit `no-failures-in` forbids the latter.",
    place: "the service",
  },
  "unchecked-sessions": {
    class: "gap",
    means:
      "The end of a session would not be noticed, because no request needs the log-in, or because sessions also expire without faults.",
  },
  "unchecked-values": {
    class: "gap",
    means: "Values of a round trip are missing, but they are also missing without faults, or their writes may have failed.",
  },
  "short-tcp-timeout": {
    class: "gap",
    means: "The result depends on the simulation's TCP timeout of 5 s, which is 15 minutes on Linux.",
  },
  "late-job": {
    class: "advice",
    means: "A job was done only after `settle` had passed, as it may be behind a lease or a sleep.",
  },
  "limited-figure": {
    class: "advice",
    means: "Requests waited for a migration or failed in a rolling restart, which a limit can judge.",
  },
  "stall-circumstance": {
    class: "hint",
    means: "The servers stopped serving only long after the heal, or the run was repeated with Linux's TCP timeouts.",
  },
} as const satisfies CodeRows;

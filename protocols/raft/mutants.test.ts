import { expect, it } from "vitest";
import type { InstallSnapshot } from "./messages.ts";
import { mutants } from "./mutants.ts";
import {
  accept,
  appendEntries,
  type Described,
  entry,
  established,
  forget,
  leader,
  logOf,
  request,
  restarted,
  type Seat,
  server,
  term,
  timeOut,
} from "./testing/server.ts";

/** The decision that a mutant gets wrong: a story, and its outcomes with the correct protocol and with the mutant. */
interface Difference {
  readonly mutant: string;
  story(variant: Pick<Described, "mutant">): unknown;
  readonly right: unknown;
  readonly wrong: unknown;
}

/** Of the leader of term 2, up to entry 2. */
const snapshot: InstallSnapshot = {
  type: "InstallSnapshot",
  term: 2,
  snapshot: {
    lastIncludedIndex: 2,
    lastIncludedTerm: 2,
    configuration: { servers: ["n1", "n2", "n4"] },
    data: { state: [], sessions: [] },
  },
  round: 0,
};

/** Delivers what `from` has sent to `to`. Each calls itself n1, and the other one `peer`. */
function deliver(from: Seat, to: Seat, peer = "n2"): void {
  const { effects } = from.ctx;
  forget(from);
  for (const effect of effects) if (effect.do === "send" && effect.to === peer) to.node.onMessage(peer, effect.message);
}

/** Lets the timers of `first` fire twenty times, while it reaches only `second`. */
function talk(first: Seat, second: Seat, peer = "n2"): void {
  for (let i = 0; i < 20; i++) {
    if (first.node.isLeader) first.node.onTimer("heartbeat");
    else timeOut(first);
    for (let trips = 0; trips < 2; trips++) {
      deliver(first, second, peer);
      deliver(second, first, peer);
    }
  }
}

/** n1 as a server that waits to be added to these members. */
function spare(described: Described, members: readonly string[]): Seat {
  const seat = server(described);
  seat.ctx.nodes = () => members;
  seat.node.onStart();
  forget(seat);
  return seat;
}

const lastRound = ({ ctx }: Seat): number => ctx.sent("AppendEntries").at(-1)!.message.round;

const differences: readonly Difference[] = [
  {
    mutant: "snapshot-refusal-unheard",
    story(variant) {
      const { ctx, node } = server({ ...variant, term: 3 });
      node.onMessage("n2", snapshot);
      return ctx.sent("AppendEntriesResponse").map(({ message }) => message.term);
    },
    right: [3],
    wrong: [],
  },
  {
    mutant: "snapshot-sent-once",
    story(variant) {
      const { ctx, node } = established({ ...variant, options: { "snapshot-every": 1 } });
      node.onTimer("heartbeat");
      node.onTimer("heartbeat");
      return ctx.sent("InstallSnapshot").filter(({ to }) => to === "n4").length;
    },
    right: 2,
    wrong: 1,
  },
  {
    mutant: "first-entries-appended-again",
    story(variant) {
      const { ctx, node } = server({ ...variant, options: { "snapshot-every": 1 } });
      const first = appendEntries({ term: 1, entries: [entry(1, 1)], leaderCommit: 1 });
      node.onMessage("n2", first);
      node.onMessage("n2", first);
      return ctx.facts("appended").length;
    },
    right: 1,
    wrong: 2,
  },
  {
    mutant: "longer-log-refuses-snapshot",
    story(variant) {
      const { ctx, node } = server({ ...variant, term: 1, log: [1, 1, 1] });
      node.onMessage("n2", snapshot);
      return ctx.facts("installed").length;
    },
    right: 1,
    wrong: 0,
  },
  {
    mutant: "installs-without-members",
    story(variant) {
      const seat = server({ ...variant, servers: 3, spares: 1 });
      seat.node.onMessage("n2", snapshot);
      timeOut(seat);
      return seat.ctx.sent("RequestVote").map(({ to }) => to);
    },
    right: ["n2", "n4"],
    wrong: ["n2", "n3"],
  },
  {
    mutant: "removed-leader-counts-itself",
    story(variant) {
      const seat = established({ ...variant, servers: 4, options: { membership: "single-server" } });
      seat.node.onOrder("remove-server");
      accept(seat, "n2", 2);
      return seat.ctx.facts("committed");
    },
    right: [],
    wrong: [{ index: 2, term: 1 }],
  },
  {
    mutant: "refusals-outlive-the-election",
    story(variant) {
      const seat = server({ ...variant, servers: 3, options: { "pre-vote": true } });
      timeOut(seat);
      seat.node.onMessage("n2", { type: "PreVoteResponse", term: 0, asked: 1, granted: true });
      seat.node.onMessage("n2", { type: "RequestVoteResponse", term: 1, granted: false });
      timeOut(seat);
      seat.node.onMessage("n2", { type: "PreVoteResponse", term: 1, asked: 2, granted: true });
      return term(seat.ctx);
    },
    right: 2,
    wrong: 1,
  },
  {
    mutant: "pre-vote-deletes-the-vote",
    story(variant) {
      const seat = server({ ...variant, term: 1, votedFor: "n2", options: { "pre-vote": true } });
      timeOut(seat);
      forget(seat);
      seat.node.onMessage("n3", { type: "RequestVote", term: 1, lastLogIndex: 0, lastLogTerm: 0 });
      return seat.ctx.sent("RequestVoteResponse")[0]?.message.granted;
    },
    right: false,
    wrong: true,
  },
  {
    mutant: "retried-read-takes-old-answers",
    story(variant) {
      const seat = established({ ...variant, servers: 3, options: { "check-quorum": false } });
      seat.node.onRequest(request({ f: "read" }));
      const round = lastRound(seat);
      accept(seat, "n2", 1, round);
      // The reply is lost and the response of n3 delayed. Meanwhile n2 and n3 elect a leader, which commits a write.
      seat.ctx.elapsedMs += 1_000;
      seat.node.onRequest(request({ f: "read" }, "c2"));
      seat.node.onRequest(request({ f: "read" }));
      accept(seat, "n3", 1, round);
      return seat.ctx.replies()["c2#1"];
    },
    right: undefined,
    wrong: null,
  },
  {
    mutant: "read-quorum-too-small",
    story(variant) {
      const seat = established(variant);
      // Meanwhile n3, n4 and n5 elect a leader, which commits a write.
      seat.ctx.elapsedMs += 500;
      seat.node.onRequest(request({ f: "read" }));
      accept(seat, "n2", 1, lastRound(seat));
      return seat.ctx.replies();
    },
    right: {},
    wrong: { "c1#1": null },
  },
  {
    mutant: "older-leader-not-told",
    story(variant) {
      const described = { ...variant, servers: 3, options: { "pre-vote": true, "check-quorum": false } };
      const first = server(described);
      const voter = server(described);
      voter.ctx.elapsedMs = 300;
      talk(first, voter, "n3");
      expect(first.node.isLeader).toBe(true);
      // It won a pre-vote just before that election ended, and its requests for votes were lost.
      const ahead = server({ ...described, term: 2 });
      talk(ahead, first);
      talk(first, ahead);
      return logOf(ahead).length > 0;
    },
    right: true,
    wrong: false,
  },
  {
    mutant: "requests-put-off-the-election",
    story(variant) {
      const { ctx, node } = server(variant);
      node.onMessage("n2", appendEntries({ term: 1 }));
      for (let serial = 1; serial <= 100; serial++) {
        ctx.elapsedMs += 250;
        node.onTimer("election");
        node.onRequest(request({ f: "read" }, "c1", serial));
      }
      return ctx.sent("RequestVote").length > 0;
    },
    right: true,
    wrong: false,
  },
  {
    mutant: "logs-compared-as-vectors",
    story(variant) {
      const later = server({ ...variant, servers: 3, term: 2, log: [1, 2] });
      const longer = server({ ...variant, servers: 3, term: 1, log: [1, 1, 1] });
      talk(longer, later);
      talk(later, longer);
      return later.node.isLeader || longer.node.isLeader;
    },
    right: true,
    wrong: false,
  },
  {
    mutant: "only-member-never-wins",
    story(variant) {
      const before = server({ ...variant, servers: 2, options: { membership: "single-server" } });
      const entries = [entry(1, 1), { ...entry(2, 1), configuration: { servers: ["n1"] } }];
      before.node.onMessage("n2", appendEntries({ term: 1, entries, leaderCommit: 1 }));
      const seat = restarted(before);
      for (let i = 0; i < 20; i++) timeOut(seat);
      return seat.node.isLeader;
    },
    right: true,
    wrong: false,
  },
  {
    mutant: "outgoing-member-refuses-snapshot",
    story(variant) {
      // n4 and n5 are down, so the new leader n2 needs n1 to commit anything, and to leave the joint configuration.
      const { ctx, node } = server({ ...variant, spares: 1 });
      const configuration = { servers: ["n1", "n2", "n3", "n4", "n5"], next: ["n2", "n3", "n4", "n5", "n6"] };
      for (let i = 0; i < 20; i++)
        node.onMessage("n2", { ...snapshot, term: 3, snapshot: { ...snapshot.snapshot, configuration } });
      return ctx.sent("AppendEntriesResponse").some(({ message }) => message.success);
    },
    right: true,
    wrong: false,
  },
  {
    mutant: "conflict-hint-never-goes-back",
    story(variant) {
      const follower = server({ ...variant, term: 1, log: [1, 1] });
      talk(leader({ ...variant, term: 2, log: [1, 2] }), follower, "n4");
      return logOf(follower);
    },
    right: [1, 2, 3],
    wrong: [1, 1],
  },
  {
    mutant: "timer-stops-outside-the-cluster",
    story(variant) {
      const seat = spare(variant, ["n2", "n3"]);
      timeOut(seat);
      const entries = [entry(1, 1), { ...entry(2, 1), configuration: { servers: ["n1", "n2", "n3"] } }, entry(3, 1)];
      seat.node.onMessage("n2", appendEntries({ term: 1, entries, leaderCommit: 2 }));
      // n2 fails, and n3 lacks the last entry, so only n1 can be elected.
      seat.node.onMessage("n3", { type: "RequestVote", term: 2, lastLogIndex: 2, lastLogTerm: 1 });
      if (seat.ctx.effects.some((effect) => effect.do === "timer")) timeOut(seat);
      return { votes: seat.ctx.sent("RequestVoteResponse")[0]?.message.granted, stands: seat.ctx.sent("RequestVote").length > 0 };
    },
    right: { votes: false, stands: true },
    wrong: { votes: false, stands: false },
  },
  {
    mutant: "restarts-with-snapshot-members",
    story(variant) {
      const before = server(variant);
      before.node.onMessage("n2", snapshot);
      const next = ["n1", "n2", "n3", "n4", "n5"];
      const entries = [
        { ...entry(3, 2), configuration: { ...snapshot.snapshot.configuration, next } },
        { ...entry(4, 2), configuration: { servers: next } },
      ];
      before.node.onMessage("n2", appendEntries({ term: 2, prevLogIndex: 2, prevLogTerm: 2, entries, leaderCommit: 4 }));
      const seat = restarted(before);
      timeOut(seat);
      // Meanwhile n3, n4 and n5 elect a leader of the same term.
      seat.node.onMessage("n2", { type: "RequestVoteResponse", term: 3, granted: true });
      return seat.node.isLeader;
    },
    right: false,
    wrong: true,
  },
  {
    mutant: "newcomer-elects-itself",
    story(variant) {
      const seat = spare(variant, ["n2", "n3", "n4"]);
      seat.node.onMessage("n2", appendEntries({ term: 1, prevLogIndex: 1, prevLogTerm: 1, leaderCommit: 1 }));
      timeOut(seat);
      return seat.ctx.facts("committed");
    },
    right: [],
    wrong: [{ index: 1, term: 2 }],
  },
  {
    mutant: "heartbeats-repair-nothing",
    story(variant) {
      // What was sent to n4 until the commit is lost.
      const first = established(variant);
      const follower = server(variant);
      talk(first, follower, "n4");
      const whileQuiet = logOf(follower);
      first.node.onRequest(request({ f: "write", value: 7 }));
      talk(first, follower, "n4");
      return [whileQuiet, logOf(follower)];
    },
    right: [[1], [1, 1]],
    wrong: [[], [1, 1]],
  },
  {
    mutant: "applies-from-a-cleared-cache",
    story(variant) {
      const { node } = server(variant);
      const entries = [entry(1, 1), entry(2, 1, { f: "write", key: "a", value: 7 })];
      node.onMessage("n2", appendEntries({ term: 1, entries, leaderCommit: 1 }));
      node.onMessage("n3", appendEntries({ term: 2, prevLogIndex: 2, prevLogTerm: 1, entries: [entry(3, 2)], leaderCommit: 3 }));
      expect(node.inspect()).toMatchObject({ lastApplied: 3 });
      return node.state.get("a");
    },
    right: 7,
    wrong: undefined,
  },
  {
    mutant: "candidate-carries-on-in-a-higher-term",
    story(variant) {
      const seat = server({ ...variant, servers: 3 });
      timeOut(seat);
      // n3 votes for n1 in term 1, and is then elected by n2 in term 2. Its vote is delayed.
      const voter = server({ ...variant, servers: 3, term: 2, votedFor: "n3" });
      deliver(seat, voter);
      deliver(voter, seat);
      seat.node.onMessage("n3", { type: "RequestVoteResponse", term: 1, granted: true });
      return seat.ctx.facts("leader");
    },
    right: [],
    wrong: [{ term: 2 }],
  },
  {
    mutant: "snapshot-too-old-to-send",
    story(variant) {
      const described = { ...variant, servers: 3, options: { "snapshot-every": 3 } };
      const first = leader({ ...described, term: 1, log: [1, 1] });
      accept(first, "n2", 3);
      // n2 fails, and n3 returns with an empty log.
      for (const client of ["c1", "c2"]) first.node.onRequest(request({ f: "write", value: 7 }, client));
      forget(first);
      talk(first, server(described), "n3");
      return first.node.inspect();
    },
    right: expect.objectContaining({ commitIndex: 5 }),
    wrong: expect.objectContaining({ commitIndex: 3 }),
  },
  {
    mutant: "only-member-never-reads",
    story(variant) {
      const seat = server({ ...variant, servers: 1 });
      timeOut(seat);
      for (let i = 0; i < 20; i++) {
        seat.node.onRequest(request({ f: "read" }));
        seat.node.onTimer("heartbeat");
      }
      return seat.ctx.replies();
    },
    right: { "c1#1": null },
    wrong: {},
  },
];

it.each(differences)("$mutant differs in one decision", ({ mutant, story, right, wrong }) => {
  expect(story({})).toEqual(right);
  expect(story({ mutant: mutants.find(({ name }) => name === mutant)! })).toEqual(wrong);
});

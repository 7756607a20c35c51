import { expect, it } from "vitest";
import type { InstallSnapshot } from "./messages.ts";
import { mutants } from "./mutants.ts";
import { accept, appendEntries, type Described, entry, established, forget, server, term, timeOut } from "./testing/server.ts";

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
];

it.each(differences)("$mutant differs in one decision", ({ mutant, story, right, wrong }) => {
  expect(story({})).toEqual(right);
  expect(story({ mutant: mutants.find(({ name }) => name === mutant)! })).toEqual(wrong);
});

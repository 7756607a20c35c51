/** Each lemma on a story that it must accept and on one that it must refuse. */

import { describe, expect, it } from "vitest";
import type { Invariant } from "../../harness/protocol.ts";
import { Story } from "../testing/story.ts";
import {
  caughtUp,
  committedByMajority,
  committedIsKept,
  electedByMajority,
  oneVotePerTerm,
  snapshotsHoldSessions,
  upToDateCandidates,
} from "./lemmas.ts";
import { committedBeforeChange, configurationsOverlap, membersAreAsked, snapshotsHoldMembers } from "./lemmas-of-changes.ts";
import { leasesArePromised, promiseToTheLeader, readsAreConfirmed } from "./lemmas-of-reads.ts";
import { acknowledgedIsHeld, appliedIsCommitted, onlyLeadersReplicate, rejectedIsLacking } from "./lemmas-of-replication.ts";

const nodes = ["n1", "n2", "n3"];

/** What happens in Raft, in its own words. */
class Raft extends Story {
  candidate(node: string, term: number, log: { index?: number; term?: number; transfer?: true } = {}): this {
    const { index: lastLogIndex = 0, term: lastLogTerm = 0, transfer } = log;
    const request = { type: "RequestVote", term, lastLogIndex, lastLogTerm, ...(transfer && { transfer }) };
    for (const other of nodes) if (other !== node) this.send(node, other, request);
    return this;
  }
  vote(node: string, candidate: string, term: number, granted = true): this {
    return this.send(node, candidate, { type: "RequestVoteResponse", term, granted });
  }
  lead(node: string, term: number): this {
    return this.fact(node, "leader", { term });
  }
  append(node: string, index: number, term: number, request: string | null = null): this {
    return this.fact(node, "appended", { index, term, request });
  }
  commit(node: string, index: number, term: number): this {
    return this.fact(node, "committed", { index, term });
  }
  apply(node: string, index: number): this {
    return this.fact(node, "applied", { index, term: 1, request: null });
  }
  recover(node: string, ...terms: number[]): this {
    return this.fact(node, "recovered", { entries: terms.map((term, i) => ({ index: i + 1, term, request: null })) });
  }
}

describe("one vote a term", () => {
  const story = (): Raft => new Raft(oneVotePerTerm, { nodes });

  it("allows a server to repeat its vote, and to vote for another candidate in the next term", () => {
    const votes = story()
      .candidate("n1", 1)
      .vote("n2", "n1", 1)
      .vote("n2", "n1", 1)
      .vote("n2", "n3", 1, false)
      .vote("n2", "n3", 2);
    expect(votes.violations).toEqual([]);
  });

  it("finds a second vote, also after a crash and when the first was for itself", () => {
    expect(story().vote("n2", "n1", 1).crash("n2").restart("n2").vote("n2", "n3", 1).violations).toEqual([
      "n2 voted for n3 in term 1, in which it had already voted for n1.",
    ]);
    expect(story().candidate("n2", 1).vote("n2", "n3", 1).violations).toEqual([
      "n2 voted for n3 in term 1, in which it had already voted for itself.",
    ]);
  });
});

describe("votes for up-to-date logs", () => {
  const story = (): Raft => new Raft(upToDateCandidates, { nodes }).append("n2", 1, 1).append("n2", 2, 1);

  it("compares the last terms first, then the lengths", () => {
    expect(story().recover("n1", 2).candidate("n1", 3, { index: 1, term: 2 }).vote("n2", "n1", 3).violations).toEqual([]);
    expect(story().recover("n1", 1, 1).candidate("n1", 3, { index: 2, term: 1 }).vote("n2", "n1", 3).violations).toEqual([]);
    expect(story().recover("n1", 1).candidate("n1", 3, { index: 1, term: 1 }).vote("n2", "n1", 3).violations).toHaveLength(1);
  });
});

describe("elected by a majority", () => {
  const story = (): Raft => new Raft(electedByMajority, { nodes });

  it("counts voters, not votes", () => {
    expect(story().vote("n2", "n1", 1).lead("n1", 1).violations).toEqual([]);
    expect(story().lead("n1", 1).violations).toEqual(["n1 became leader of term 1 with the votes of 1 of 3 servers."]);
  });

  it("needs both majorities in joint consensus, by the log of the new leader", () => {
    const joint = (): Raft =>
      story()
        .append("n1", 1, 1, "members n1, n2, n3 and n1, n4, n5")
        .fact("n1", "configured", { index: 1, servers: ["n1", "n2", "n3"], next: ["n1", "n4", "n5"] })
        .vote("n2", "n1", 2);
    expect(joint().vote("n4", "n1", 2).lead("n1", 2).violations).toEqual([]);
    expect(joint().lead("n1", 2).violations).toEqual(["n1 became leader of term 2 with the votes of 1 of 3 servers."]);
  });
});

describe("committed by a majority", () => {
  const story = (): Raft => new Raft(committedByMajority, { nodes }).append("n1", 1, 1).append("n2", 1, 1);

  it("counts the servers that have stored the entry, also those that are down", () => {
    expect(story().crash("n2").commit("n1", 1, 1).violations).toEqual([]);
    expect(story().append("n1", 2, 1).commit("n1", 2, 1).violations).toEqual([
      "n1 committed entry 2 in term 1, which 1 of 3 servers had stored.",
    ]);
  });

  it("finds an entry of an older term that was committed by counting copies", () => {
    expect(story().commit("n1", 1, 2).violations).toEqual([
      "n1, leader of term 2, committed entry 1 by counting its copies, but it is an entry of term 1.",
    ]);
  });
});

describe("committed entries are kept", () => {
  const story = (): Raft => new Raft(committedIsKept, { nodes }).append("n1", 1, 1).append("n2", 1, 1).append("n2", 2, 1);

  it("allows a restart to lose what is not committed", () => {
    expect(story().commit("n1", 1, 1).crash("n2").restart("n2").recover("n2", 1).violations).toEqual([]);
  });

  it("allows a server that had nothing to start with nothing again", () => {
    const late = story().commit("n1", 1, 1).crash("n3").restart("n3").append("n3", 1, 1).vote("n3", "n1", 2);
    expect(late.violations).toEqual([]);
  });

  it("finds a committed entry that is gone, and one whose server has nothing to state", () => {
    expect(story().commit("n1", 1, 1).crash("n2").restart("n2").recover("n2", 2).violations).toHaveLength(1);
    expect(story().commit("n1", 1, 1).crash("n2").restart("n2").vote("n2", "n3", 2).violations).toEqual([
      "n2 had stored entry 1, the no-op of term 1, which is committed; after a restart its log has nothing there.",
    ]);
  });
});

describe("no vote under a lease", () => {
  const options = { reads: "lease", "election-timeout": { min: 300, max: 600 }, "drift-bound": 0 };
  const story = (): Raft =>
    new Raft(promiseToTheLeader, { nodes, options })
      .at(1_000)
      .send("n1", "n2", { type: "AppendEntries", round: 5 })
      .at(1_050)
      .send("n2", "n1", { type: "AppendEntriesResponse", round: 5 });

  it("counts from when the leader sent the message that was answered", () => {
    expect(story().at(1_299).vote("n2", "n3", 2).violations).toEqual([]);
    expect(story().at(1_290).vote("n2", "n3", 2).violations).toHaveLength(1);
  });

  it("excepts an election that the leader has asked for, and the leader itself", () => {
    expect(story().at(1_100).candidate("n3", 2, { transfer: true }).vote("n2", "n3", 2).violations).toEqual([]);
    expect(story().at(1_100).vote("n2", "n1", 2).violations).toEqual([]);
  });

  it("promises nothing where no lease relies on it", () => {
    const votes = new Raft(promiseToTheLeader, { nodes, options: { ...options, reads: "index" } });
    expect(votes.send("n2", "n1", { type: "AppendEntriesResponse", round: 5 }).vote("n2", "n3", 2).violations).toEqual([]);
  });
});

describe("caught up", () => {
  const story = (...away: string[]): Raft =>
    new Raft(caughtUp, { nodes })
      .apply("n1", 1)
      .apply("n1", 2)
      .apply("n2", 1)
      .apply("n2", 2)
      .apply("n3", 1)
      .heal(...away);

  it("waits until every member that is up has applied what was applied before the heal", () => {
    expect(story().awaits).toBe(true);
    expect(story().apply("n3", 2).awaits).toBe(false);
    expect(story().apply("n3", 2).apply("n1", 3).end().violations).toEqual([]);
    expect(story().crash("n3").end().violations).toEqual([]);
    expect(story().end().violations).toEqual(["n3 has applied 1 entries by the end, but 2 were committed before the heal."]);
  });

  it("does not wait for a member that stays cut off, even if it comes back from a crash", () => {
    expect(story("n3").awaits).toBe(false);
    expect(story("n3").crash("n3").restart("n3").end().violations).toEqual([]);
    expect(story("n1").awaits).toBe(true);
  });
});

describe("snapshots hold sessions", () => {
  const snapshot = (...serials: number[]): object => ({
    lastIncludedIndex: 2,
    data: { sessions: serials.map((serial) => ({ client: "c1", serial })) },
  });
  const entries = [1, 2].map((serial) => ({ index: serial, request: { id: `c1#${serial}`, client: "c1", serial } }));
  const story = (): Raft =>
    new Raft(snapshotsHoldSessions, { nodes })
      .send("n1", "n2", { type: "AppendEntries", entries })
      .fact("n1", "applied", { index: 1, request: "c1#1" })
      .fact("n1", "applied", { index: 2, request: "c1#2" });

  it("up to the last request that they cover", () => {
    expect(story().send("n1", "n3", { type: "InstallSnapshot", snapshot: snapshot(2) }).violations).toEqual([]);
    for (const lacking of [snapshot(), snapshot(1)])
      expect(story().send("n1", "n3", { type: "InstallSnapshot", snapshot: lacking }).violations).toHaveLength(1);
  });
});

describe("changes of members", () => {
  const change = (lemma: Invariant, members: string, before?: string): readonly string[] => {
    const story = new Raft(lemma, { nodes }).lead("n1", 1).append("n1", 1, 1);
    if (before !== undefined)
      story.commit("n1", 1, 1).append("n1", 2, 1, `members ${before}`).fact("n1", "configured", { index: 2 });
    return story.append("n1", before === undefined ? 2 : 3, 1, `members ${members}`).violations;
  };

  it("overlap: one server at a time, or through joint consensus", () => {
    expect(change(configurationsOverlap, "n1, n2, n3, n4")).toEqual([]);
    expect(change(configurationsOverlap, "n1, n2")).toEqual([]);
    expect(change(configurationsOverlap, "n1, n2, n3 and n4, n5, n6")).toEqual([]);
    expect(change(configurationsOverlap, "n4, n5, n6", "n1, n2, n3 and n4, n5, n6")).toEqual([]);
    expect(change(configurationsOverlap, "n1, n2, n4")).toEqual([
      "n1 changed the members from n1, n2, n3 to n1, n2, n4 in one step.",
    ]);
    expect(change(configurationsOverlap, "n4, n5", "n1, n2, n3 and n4, n5, n6")).toHaveLength(1);
  });

  it("of single servers wait for an entry of the leader's own term", () => {
    expect(change(committedBeforeChange, "n1, n2")).toHaveLength(1);
    expect(change(committedBeforeChange, "n1, n2, n3 and n1, n2")).toEqual([]);
    expect(change(committedBeforeChange, "n1, n2, n3", "n1, n2")).toEqual([]);
  });

  it("end with the entry that made them: then its members are not asked any more", () => {
    const story = (): Raft =>
      new Raft(membersAreAsked, { nodes }).append("n1", 1, 1, "members n1, n2, n3, n4").fact("n1", "configured", { index: 1 });
    const ask = { type: "RequestVote", term: 2 };
    expect(story().send("n1", "n4", ask).violations).toEqual([]);
    expect(story().fact("n1", "truncated", { length: 0 }).send("n1", "n4", ask).violations).toEqual([
      "n1 asked n4 for its vote, but the members in its log are n1, n2, n3.",
    ]);
  });
});

describe("reads", () => {
  const options = { reads: "lease", "election-timeout": { min: 300, max: 600 }, "drift-bound": 0 };
  const answered = (lemma: Invariant, reads: string): Raft =>
    new Raft(lemma, { nodes, options: { ...options, reads } })
      .lead("n1", 1)
      .at(1_000)
      .send("n1", "n2", { type: "AppendEntries", round: 5 })
      .at(1_100)
      .send("n2", "n1", { type: "AppendEntriesResponse", round: 5 });

  it("under a lease end with the promise of a majority, and when another server is asked to take over", () => {
    const story = (): Raft => answered(leasesArePromised, "lease").at(1_290);
    expect(story().goal("n1", "read under a lease").violations).toEqual([]);
    expect(story().at(1_310).goal("n1", "read under a lease").violations).toEqual([
      "n1 read under a lease that only 1 of 3 servers still kept.",
    ]);
    const handed = story().send("n1", "n2", { type: "TimeoutNow", term: 1 });
    expect(handed.goal("n1", "read under a lease").violations).toHaveLength(1);
  });

  it("without a lease wait for an answer to a message that was sent after they began", () => {
    const read = (invokedAtMs: number): readonly string[] =>
      answered(readsAreConfirmed, "index").answer("c1", { f: "read" }, 1, invokedAtMs).violations;
    expect(read(990)).toEqual([]);
    expect(read(1_010)).toEqual(["c1's read c1#1 returned, but since it began no leader had heard from a majority."]);
  });
});

describe("what replication claims", () => {
  const heartbeat = (term: number, leaderCommit = 0) => ({ type: "AppendEntries", term, leaderCommit });
  const acknowledgement = (index: number) => ({ type: "AppendEntriesResponse", term: 2, success: true, index });

  it("lets a deposed leader go on in its own term, and not in its successor's", () => {
    const story = new Raft(onlyLeadersReplicate, { nodes }).lead("n1", 1).lead("n2", 2);
    expect(story.send("n1", "n3", heartbeat(1)).violations).toEqual([]);
    expect(story.send("n1", "n3", heartbeat(2)).violations).toHaveLength(1);
  });

  it("refuses the acknowledgement of an entry that an older leader wrote at that index", () => {
    const story = new Raft(acknowledgedIsHeld, { nodes }).recover("n1", 1).recover("n2", 1, 1).lead("n1", 2).append("n1", 2, 2);
    expect(story.send("n2", "n1", acknowledgement(1)).violations).toEqual([]);
    expect(story.send("n2", "n1", acknowledgement(2)).violations).toHaveLength(1);
  });

  it("lets a follower reject only what it lacks", () => {
    const story = new Raft(rejectedIsLacking, { nodes }).recover("n1", 1, 1, 1).recover("n2", 1, 1).lead("n1", 2);
    const rejection = (index: number) => ({ ...acknowledgement(index), success: false, hint: 1 });
    story.send("n1", "n2", { ...heartbeat(2), prevLogIndex: 1, prevLogTerm: 0 }).send("n2", "n1", rejection(1));
    expect(story.send("n2", "n1", rejection(3)).violations).toEqual([]);
    expect(story.send("n2", "n1", rejection(2)).violations).toHaveLength(1);
  });

  it("refuses a snapshot with members of a later entry", () => {
    const story = new Raft(snapshotsHoldMembers, { nodes }).fact("n1", "applied", {
      index: 2,
      term: 1,
      request: "members n1, n2",
    });
    const upTo = (lastIncludedIndex: number) => ({
      type: "InstallSnapshot",
      snapshot: { lastIncludedIndex, configuration: { servers: ["n1", "n2"] } },
    });
    expect(story.send("n1", "n2", upTo(2)).violations).toEqual([]);
    expect(story.send("n1", "n2", upTo(1)).violations).toHaveLength(1);
  });

  it("refuses to apply or announce more than is committed", () => {
    const story = () =>
      new Raft(appliedIsCommitted, { nodes }).commit("n1", 1, 1).send("n1", "n2", heartbeat(1, 1)).apply("n2", 1);
    expect(story().violations).toEqual([]);
    expect(story().apply("n2", 2).violations).toHaveLength(1);
    expect(story().send("n1", "n2", heartbeat(1, 2)).violations).toHaveLength(1);
  });

  it("lets a log be cut down to its committed entries, and no further", () => {
    const story = new Raft(committedIsKept, { nodes }).fact("n1", "term", { term: 3 }).recover("n1", 1, 1).commit("n1", 1, 3);
    // It still follows the leader of term 2.
    story.fact("n2", "term", { term: 2 }).recover("n2", 1).fact("n2", "truncated", { length: 0 });
    expect(story.fact("n1", "truncated", { length: 1 }).violations).toEqual([]);
    expect(story.fact("n1", "truncated", { length: 0 }).violations).toHaveLength(1);
  });

  it("refuses a candidate that overstates its log", () => {
    const story = new Raft(upToDateCandidates, { nodes }).recover("n1", 1);
    expect(story.candidate("n1", 2, { index: 1, term: 1 }).violations).toEqual([]);
    expect(story.candidate("n1", 3, { index: 1, term: 2 }).violations).not.toEqual([]);
  });
});

/** Each rule on stories that it must accept and on stories that it must refuse. */

import { describe, expect, it } from "vitest";
import type { Options } from "../../../harness/protocol.ts";
import { named, Story } from "../../testing/story.ts";
import { keyValue } from "../key-value.ts";
import { Sessions } from "../sessions.ts";
import { rules } from "./index.ts";

const timing = { heartbeat: 100, "election-timeout": { min: 300, max: 600 } };
const story = (rule: string, options: Options = {}): Story =>
  new Story(named(rules, rule), { nodes: ["n1", "n2", "n3"], options: { ...timing, ...options } });
const leading = (rule: string, options: Options = {}): Story =>
  story(rule, options).fact("n1", "term", { term: 1 }).fact("n1", "leader", { term: 1 });

const vote = { type: "RequestVote", term: 2, lastLogIndex: 0, lastLogTerm: 0 };
const preVote = { ...vote, type: "PreVote" };
const heartbeat = { type: "AppendEntries", term: 1 };
const ack = { type: "AppendEntriesResponse", term: 1, success: true, index: 1 };
const read = { type: "request", op: { f: "read" } };
const entry = (index: number, request: string | null = null) => ({ index, term: 1, request });
const only = (text: string): unknown[] => [expect.stringContaining(text)];

describe("terms are followed", () => {
  const rule = "terms are followed";
  const adopts = (s: Story): Story => s.fact("n2", "term", { term: 2 });

  it("demands that the term of a candidate is adopted, and that of a pre-vote is not", () => {
    expect(story(rule).receive("n1", "n2", preVote).receive("n1", "n2", vote, adopts).violations).toEqual([]);
    expect(story(rule).receive("n1", "n2", vote).violations).toEqual(only("in term 0 instead of 2"));
    expect(story(rule).receive("n1", "n2", preVote, adopts).violations).toEqual(only("in term 2 instead of 0"));
  });

  it("lets a sticky follower ignore a candidate for the minimum election timeout only", () => {
    const sticky = story(rule, { "sticky-leader": true }).fact("n2", "term", { term: 1 }).at(1000).receive("n3", "n2", heartbeat);
    expect(sticky.at(1299).receive("n1", "n2", vote).violations).toEqual([]);
    expect(sticky.at(1300).receive("n1", "n2", vote).violations).toHaveLength(1);
  });

  it("demands that a leader steps down for a higher term", () => {
    const raises = (s: Story): Story => s.fact("n1", "term", { term: 2 });
    expect(leading(rule).receive("n2", "n1", vote, (s) => raises(s).fact("n1", "stepped-down")).violations).toEqual([]);
    expect(leading(rule).receive("n2", "n1", vote, raises).violations).toEqual(only("still leads"));
  });

  it("demands that an old leader is rejected, neither obeyed nor ignored", () => {
    const hears = (handler: (s: Story) => void): string[] =>
      adopts(story(rule)).receive("n1", "n2", heartbeat, handler).violations;
    expect(hears((s) => s.send("n2", "n1", { ...ack, term: 2, success: false }))).toEqual([]);
    expect(hears((s) => s.send("n2", "n1", { ...ack, term: 2 }))).toEqual(only("did not reject"));
    expect(hears(() => {})).toEqual(only("did not reject"));
  });

  it("refuses a response with another term than the sender's", () => {
    expect(adopts(story(rule)).send("n2", "n1", ack).violations).toEqual(only("but it is in term 2"));
  });
});

describe("applied in order", () => {
  const two = (): Story => story("applied in order").fact("n1", "applied", entry(1)).fact("n1", "applied", entry(2));

  it("allows a jump by a snapshot, and a new beginning after a crash", () => {
    const jumped = two().fact("n1", "installed", entry(7)).fact("n1", "applied", entry(8));
    expect(jumped.crash("n1").fact("n1", "applied", entry(1)).violations).toEqual([]);
  });

  it("refuses a gap, a repetition and an old snapshot", () => {
    for (const index of [2, 4]) expect(two().fact("n1", "applied", entry(index)).violations).toEqual(only("after entry 2"));
    expect(two().fact("n1", "installed", entry(1)).violations).toEqual(only("already applied"));
  });
});

describe("votes have reasons", () => {
  const voter = (): Story => story("votes have reasons").at(1000);
  const answers = (before: Story, request: typeof vote, granted: boolean): Story =>
    before.receive("n1", "n2", request, (s) => s.send("n2", "n1", { type: `${request.type}Response`, term: 2, granted }));

  it("refuses silence, and a refusal without a reason", () => {
    expect(voter().receive("n1", "n2", vote).violations).toEqual(only("did not answer"));
    for (const request of [vote, preVote]) expect(answers(voter(), request, false).violations).toEqual(only("free to vote"));
  });

  it("accepts as reasons a longer log, an earlier vote, and a vote that a crash may have hidden", () => {
    const reasons = [
      voter().fact("n2", "appended", entry(1)),
      answers(voter(), vote, true),
      voter().crash("n2").fact("n2", "term", { term: 2 }),
    ];
    for (const before of reasons) expect(answers(before, vote, false).violations).toEqual([]);
  });

  it("refuses a pre-vote against a live leader, or for an outdated log", () => {
    expect(answers(voter().receive("n3", "n2", heartbeat), preVote, true).violations).toEqual(only("hears from a leader"));
    expect(answers(voter().fact("n2", "appended", entry(1)), preVote, true).violations).toEqual(only("more up to date"));
  });
});

describe("elections have reasons", () => {
  const given = (message: { type: string; [field: string]: unknown }): Story =>
    story("elections have reasons", { "pre-vote": true }).receive("n2", "n1", message);

  it("counts only the pre-votes for this term", () => {
    const stands = (asked: number) => given({ type: "PreVoteResponse", asked, granted: true }).send("n1", "n2", vote).violations;
    expect([stands(2), stands(1)]).toEqual([[], only("only 1 of 3")]);
  });

  it("accepts a transfer only from the leader of the term before", () => {
    const takesOver = (term: number) =>
      given({ type: "TimeoutNow", term }).send("n1", "n2", { ...vote, transfer: true }).violations;
    expect(takesOver(1)).toEqual([]);
    expect(takesOver(0)[0]).toContain("claimed a transfer");
  });

  it("counts only the votes that have arrived for this term", () => {
    const leads = (term: number) =>
      given({ type: "RequestVoteResponse", term, granted: true }).fact("n1", "leader", { term: 2 }).violations;
    expect([leads(2), leads(1)]).toEqual([[], only("only 1 of 3")]);
  });
});

describe("majorities win", () => {
  const asks = (request: typeof vote, term: number): Story =>
    story("majorities win").fact("n1", "term", { term }).send("n1", "n2", request);
  const granted = { type: "RequestVoteResponse", term: 2, granted: true };
  const preGranted = { type: "PreVoteResponse", term: 1, asked: 2, granted: true };

  it("demands the next step after a majority of votes or pre-votes", () => {
    expect(asks(vote, 2).receive("n2", "n1", granted, (s) => s.fact("n1", "leader", { term: 2 })).violations).toEqual([]);
    expect(asks(preVote, 1).receive("n2", "n1", preGranted, (s) => s.send("n1", "n2", vote)).violations).toEqual([]);
    expect(asks(vote, 2).receive("n2", "n1", granted).violations).toEqual(only("did not act"));
    expect(asks(preVote, 1).receive("n2", "n1", preGranted).violations).toEqual(only("did not act"));
  });

  it("demands nothing once a leader was heard", () => {
    expect(asks(preVote, 1).receive("n3", "n1", heartbeat).receive("n2", "n1", preGranted).violations).toEqual([]);
  });
});

describe("silence starts elections", () => {
  const given = (meanwhile: (s: Story) => Story, node = "n2"): string[] =>
    meanwhile(story("silence starts elections").at(100).receive("c1", node, read).at(500))
      .at(900)
      .receive("c1", node, read).violations;
  const votes = (granted: boolean) => (s: Story) => s.send("n2", "n1", { type: "RequestVoteResponse", granted });

  it("lets a server wait after a heartbeat, a vote, a pre-vote of its own or a pause, and a spare for ever", () => {
    expect(given((s) => s.receive("n1", "n2", heartbeat))).toEqual([]);
    expect(given(votes(true))).toEqual([]);
    expect(given((s) => s.send("n2", "n1", preVote))).toEqual([]);
    expect(given((s) => s.resume())).toEqual([]);
    expect(given((s) => s, "n4")).toEqual([]);
  });

  it("does not let a refused candidate postpone the election", () => {
    expect(given(votes(false))).toEqual(only("for 800 ms"));
  });
});

describe("commits are acknowledged", () => {
  it("counts only successful responses of this term for this index", () => {
    const commits = (response: object) =>
      leading("commits are acknowledged")
        .receive("n2", "n1", { ...ack, ...response })
        .fact("n1", "committed", entry(1)).violations;
    expect(commits({})).toEqual([]);
    for (const other of [{ term: 0 }, { success: false }, { index: 0 }]) expect(commits(other)).toEqual(only("only 1 of 3"));
  });
});

describe("leaders keep working", () => {
  const rule = "leaders keep working";
  const period = (before: Story, meanwhile: (s: Story) => Story): string[] =>
    meanwhile(before.at(100).receive("c1", "n1", read).at(120))
      .at(1000)
      .receive("c1", "n1", read).violations;
  const sends = (s: Story): Story => s.send("n1", "n2", heartbeat).send("n1", "n3", heartbeat);
  const works = (s: Story): Story => sends(s).receive("n2", "n1", ack).receive("n3", "n1", ack);

  it("demands a message to each member, unless the leader was paused", () => {
    expect(period(leading(rule), works)).toEqual([]);
    expect(period(leading(rule), (s) => s.send("n1", "n2", heartbeat))).toEqual(only("anything to n3"));
    expect(period(leading(rule), (s) => s.resume())).toEqual([]);
  });

  it("demands responses only with check-quorum", () => {
    expect(period(leading(rule), sends)).toEqual(only("heard from only 1 of 3"));
    expect(period(leading(rule, { "check-quorum": false }), sends)).toEqual([]);
  });

  it.each([
    ["members n1, n2, n3 and n2, n3", "joint consensus"],
    ["members n2, n3", "its own removal"],
  ])("lets it lead under %s only until that is committed", (members, complaint) => {
    const changing = (): Story => leading(rule).fact("n1", "appended", entry(1, members));
    expect(period(changing(), works)).toEqual([]);
    expect(period(changing().fact("n1", "committed", entry(1)), works)).toEqual(only(complaint));
  });
});

describe("writes are appended", () => {
  const asked = (): Story =>
    leading("writes are appended").receive("c1", "n1", {
      type: "request",
      id: "c1#1",
      client: "c1",
      serial: 1,
      op: { f: "write" },
    });
  const later = (before: Story): string[] => before.at(900).receive("n2", "n1", ack).violations;

  it("demands that the leader appends the write or steps down", () => {
    expect(later(asked().fact("n1", "appended", entry(1, "c1#1")))).toEqual([]);
    expect(later(asked().fact("n1", "stepped-down"))).toEqual([]);
    expect(later(asked())).toEqual(only("not appended request c1#1"));
  });

  it("lets followers copy entries, but not create them", () => {
    const copied = asked().fact("n1", "appended", entry(1)).fact("n2", "appended", entry(1));
    expect(copied.fact("n2", "appended", entry(2)).violations).toEqual(only("n2 created entry 2"));
  });
});

describe("one change at a time", () => {
  it("allows the next change once the last one is committed", () => {
    const first = (): Story => leading("one change at a time").fact("n1", "appended", entry(1, "members n1, n2"));
    expect(first().fact("n1", "committed", entry(1)).fact("n1", "configured", entry(2)).violations).toEqual([]);
    expect(first().fact("n1", "configured", entry(2)).violations).toEqual(only("entry 1 is not committed"));
  });
});

describe("followers follow", () => {
  it("demands an answer for all entries, and that the committed ones are applied", () => {
    const does = (handler: (s: Story) => void) =>
      story("followers follow").receive(
        "n1",
        "n2",
        { ...heartbeat, prevLogIndex: 0, entries: [entry(1)], leaderCommit: 5 },
        handler,
      ).codes;
    expect(does((s) => s.send("n2", "n1", ack).fact("n2", "applied", entry(1)))).toEqual([]);
    expect(does((s) => s.send("n2", "n1", ack))).toEqual(["not-applied"]);
    expect(does((s) => s.send("n2", "n1", { ...ack, index: 0 }))).toEqual(["not-acknowledged"]);
    expect(does(() => {})).toEqual(["no-answer"]);
  });
});

describe("leaders advance", () => {
  const appended = (): Story => leading("leaders advance").fact("n1", "appended", entry(1));
  const committed = (): Story => appended().receive("n2", "n1", ack, (s) => s.fact("n1", "committed", entry(1)));

  it("demands the commit as soon as a majority has acknowledged", () => {
    expect([committed().codes, appended().receive("n2", "n1", ack).codes]).toEqual([[], ["not-committed"]]);
  });

  it("demands a step back after a rejection that is not outdated", () => {
    const probes = (s: Story, prevLogIndex: number) => s.send("n1", "n2", { ...heartbeat, prevLogIndex });
    const rejected = (s: Story) => probes(s, 1).receive("n2", "n1", { ...ack, success: false });
    expect([probes(rejected(appended()), 0).codes, probes(rejected(committed()), 1).codes]).toEqual([[], []]);
    expect(probes(rejected(appended()), 1).codes).toEqual(["rejection-ignored"]);
  });

  it("demands the missing entries once a follower answers again", () => {
    const beat = (s: Story) => s.send("n1", "n2", { ...heartbeat, prevLogIndex: 0, entries: null });
    const unanswered = beat(beat(beat(beat(appended()))));
    expect(unanswered.codes).toEqual([]);
    expect(beat(unanswered.receive("n2", "n1", { ...ack, index: 0 })).codes).toEqual(["entries-withheld"]);
  });

  it("allows a snapshot only for a follower that is behind, and a transfer only to one that is not", () => {
    const both = (to: string) =>
      committed()
        .send("n1", to, { type: "InstallSnapshot", snapshot: { lastIncludedIndex: 1 } })
        .send("n1", to, { type: "TimeoutNow" }).codes;
    expect([both("n2"), both("n3")]).toEqual([["snapshot-again"], ["successor-behind"]]);
  });
});

describe("candidates are entitled", () => {
  const rule = "candidates are entitled";

  it("makes a follower wait for its leader", () => {
    const stands = (ms: number) =>
      story(rule).receive("n1", "n2", heartbeat).at(ms).send("n2", "n1", vote).receive("c1", "n2", read).codes;
    expect([stands(300), stands(200)]).toEqual([[], ["too-early"]]);
  });

  it("refuses a stranger and a false log", () => {
    expect(story(rule).send("n4", "n1", { ...vote, lastLogIndex: 3 }).codes).toEqual(["no-member", "other-log"]);
  });
});

describe("snapshots hold the state", () => {
  it("refuses a snapshot that lacks a write before its index", () => {
    const sends = (lastIncludedIndex: number) =>
      story("snapshots hold the state")
        .receive("c1", "n1", { type: "request", id: "c1#1", client: "c1", serial: 1, op: { f: "write", key: "k", value: 1 } })
        .fact("n1", "applied", entry(1))
        .fact("n1", "applied", entry(2, "c1#1"))
        .send("n1", "n2", { type: "InstallSnapshot", snapshot: { lastIncludedIndex, data: new Sessions(keyValue).save() } })
        .codes;
    expect([sends(1), sends(2)]).toEqual([[], ["other-state"]]);
  });
});

describe("reads are current", () => {
  const answers = (before: Story, round: number) =>
    before
      .at(50)
      .receive("c1", "n1", { ...read, id: "c1#1" })
      .receive("n2", "n1", { ...ack, round })
      .reply("n1", "c1#1").codes;

  it("counts only rounds that began after the read arrived", () => {
    expect([answers(leading("reads are current"), 50), answers(leading("reads are current"), 49)]).toEqual([[], ["unconfirmed"]]);
  });

  it("demands the latest state also under a lease", () => {
    expect(answers(leading("reads are current", { reads: "lease" }).fact("n3", "applied", entry(1)), 0)).toEqual(["stale"]);
  });
});

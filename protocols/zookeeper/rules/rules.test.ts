/** Each rule on a story that it must accept and on nearly the same story, which it must refuse. */

import { describe, expect, it } from "vitest";
import { named, Story } from "../../testing/story.ts";
import { rules } from "./index.ts";

const options = { tick: 100, "init-limit": 1000, "sync-limit": 500, "session-timeout": 2000 };
const story = (rule: string): Story => new Story(named(rules, rule), { nodes: ["s1", "s2", "s3"], options });

const session = 1_000_001;
const deliver = (s: Story, index: number, txn: object): Story =>
  s.fact("s1", "delivered", { index, zxid: 1_000_000 + index, txn });
const create = (path: string, owner: number | null = null) => ({ f: "create", path, data: null, owner });
const looking = (lastZxid: number) => ({
  type: "NOTIFICATION",
  state: "LOOKING",
  round: 1,
  vote: { leader: "s1", currentEpoch: 1, lastZxid },
});
const ping = { type: "ping", connection: 7, heard: 0 };
const hello = { type: "connect", attempt: 1, session, seen: 0, watches: [] };
const connected = { type: "connected", attempt: 1, connection: 7, session };

/** s1 leads, and has opened the session of c1. */
const leading = (rule: string): Story => deliver(story(rule).fact("s1", "established"), 1, { f: "createSession", client: "c1" });
const serving = (rule: string): Story => leading(rule).send("s1", "c1", connected);
const joining = (rule: string): Story => story(rule).send("s2", "s1", { type: "FOLLOWERINFO" });
const following = (rule: string): Story =>
  joining(rule).send("s2", "s1", { type: "ACK" }).receive("s1", "s2", { type: "UPTODATE", committed: 0 });
const calls = (s: Story, op: object): Story => s.send("c1", "s1", { ...ping, type: "call", cxid: 1, op });
const proposes = (s: Story, index: number, client = "c1"): Story =>
  s.send("s1", "s2", { type: "PROPOSAL", entry: { zxid: 1_000_000 + index, origin: { client, connection: 7, cxid: 1 } } });
const answer = (result: object, zxid = session) => ({ type: "answer", connection: 7, cxid: 1, zxid, result, events: [] });

describe("elections", () => {
  it("demand that a better vote is adopted", () => {
    const hears = (zxid: number) =>
      story("better votes win")
        .send("s2", "s1", looking(1))
        .receive("s1", "s2", looking(2), (s) => s.send("s2", "s1", looking(zxid)));
    expect([hears(2).codes, hears(1).codes]).toEqual([[], ["vote-ignored"]]);
  });

  it("demand that a follower names its leader to a server that looks for one", () => {
    const asked = (leader?: string) =>
      story("better votes win")
        .send("s2", "s1", looking(1))
        .send("s2", "s1", { type: "FOLLOWERINFO" })
        .receive(
          "s3",
          "s2",
          looking(1),
          (s) => leader && s.send("s2", "s3", { type: "NOTIFICATION", state: "FOLLOWING", vote: { leader } }),
        );
    expect([asked("s1").codes, asked("s2").codes, asked().codes]).toEqual([[], ["other-leader"], ["no-answer"]]);
  });

  it("begin again after silence, unless the server was paused", () => {
    const rule = "silence ends epochs";
    const later = () => leading(rule).receive("c1", "s1", ping).at(900);
    expect(later().receive("c1", "s1", ping).codes).toEqual(["serves-alone"]);
    expect(later().receive("s2", "s1", { type: "PING" }).receive("c1", "s1", ping).codes).toEqual([]);
    expect(later().resume().receive("c1", "s1", ping).codes).toEqual([]);
    expect(joining(rule).receive("c1", "s2", ping).at(1400).receive("c1", "s2", ping).codes).toEqual(["never-synchronised"]);
  });
});

describe("histories", () => {
  it("get an epoch that is new to a quorum, and that its leader remembers", () => {
    const offers = (epoch: number) =>
      story("epochs are new")
        .receive("s2", "s1", { type: "FOLLOWERINFO", acceptedEpoch: 3 })
        .send("s1", "s2", { type: "LEADERINFO", epoch });
    expect([offers(4).codes, offers(3).codes]).toEqual([[], ["not-new"]]);
    expect(offers(4).fact("s1", "recovered", { acceptedEpoch: 3 }).codes).toEqual(["went-back"]);
  });

  it("may lose a truncation in a crash only until it is acknowledged", () => {
    const old = { currentEpoch: 1, lastZxid: 9 };
    const truncated = () =>
      story("reports are true")
        .send("s2", "s1", { type: "ACKEPOCH", epoch: 2, ...old })
        .receive("s1", "s2", { type: "TRUNC", zxid: 5 });
    const acknowledges = (zxid: number) => truncated().send("s2", "s1", { type: "ACK", zxid });
    expect(truncated().fact("s2", "recovered", old).codes).toEqual([]);
    expect(acknowledges(5).fact("s2", "recovered", { ...old, currentEpoch: 2 }).codes).toEqual(["other-history"]);
    expect(acknowledges(5).send("s2", "s1", looking(5)).codes).toEqual(["older-vote"]);
    expect(acknowledges(9).codes).toEqual(["not-sent"]);
  });

  it("reach a follower whole, before their commits", () => {
    const joined = (lastZxid: number) =>
      story("followers get the history")
        .fact("s1", "leads", { epoch: 1, zxids: [] })
        .receive("s2", "s1", { type: "ACKEPOCH", lastZxid })
        .send("s1", "s2", { type: "NEWLEADER", epoch: 1 });
    const commit = { type: "COMMIT", zxid: 1_000_001 };
    expect(proposes(joined(0), 1).send("s1", "s2", commit).codes).toEqual([]);
    expect([joined(4).codes, proposes(joined(0), 2).codes, joined(0).send("s1", "s2", commit).codes]).toEqual([
      ["other-history"],
      ["gap"],
      ["not-sent"],
    ]);
  });

  it("are delivered as far as they are committed", () => {
    const rule = "commits are delivered";
    const acknowledged = () => story(rule).receive("s2", "s1", { type: "ACK", zxid: 1_000_002 });
    const sync = { f: "sync" };
    expect([deliver(acknowledged(), 1, sync).codes, deliver(acknowledged(), 2, sync).codes]).toEqual([[], ["out-of-order"]]);
    expect(deliver(story(rule), 1, sync).codes).toEqual(["not-committed"]);
    expect(following(rule).receive("s1", "s2", { type: "COMMIT", zxid: 1 }).codes).toEqual(["not-delivered"]);
  });
});

describe("sessions", () => {
  it("are resumed as they were", () => {
    const asks = (more: object = {}) => leading("sessions are resumed").receive("c1", "s1", { ...hello, ...more });
    const accepted = [
      asks(),
      asks({ session: 5 }),
      asks({ seen: session + 1 }),
      asks().crash("s1"),
      deliver(asks(), 2, { f: "closeSession", session }),
    ];
    expect(accepted.map((s) => s.send("s1", "c1", connected).codes)).toEqual([
      [],
      ["other-session"],
      ["behind"],
      ["not-serving"],
      ["not-open"],
    ]);
    const refused = [asks().fact("s1", "expires", { session }), asks()];
    expect(refused.map((s) => s.send("s1", "c1", { type: "closed", attempt: 1, expired: true }).codes)).toEqual([
      [],
      ["not-expired"],
    ]);
  });

  it("live for a time-out after a report of a follower that the leader has not dropped", () => {
    const reported = () =>
      leading("heard sessions live")
        .at(1000)
        .receive("s2", "s1", { type: "PING", sessions: [session] });
    const pinged = () => reported().send("s1", "s2", { type: "PING" });
    const expires = (s: Story, elapsedMs: number) => s.fact("s1", "expires", { session, elapsedMs }).codes;
    expect([expires(pinged(), 3001), expires(reported(), 2500), expires(pinged(), 2500)]).toEqual([[], [], ["expired-early"]]);
  });

  it("are reported by a follower exactly if it has heard from them", () => {
    const heard = (rule: string) => following(rule).send("s2", "c1", connected).receive("c1", "s2", ping);
    const reports = (s: Story, ...sessions: number[]) => s.send("s2", "s1", { type: "PING", sessions });
    expect([reports(heard("heard sessions live"), session).codes, reports(heard("heard sessions live")).codes]).toEqual([
      [],
      ["not-reported"],
    ]);
    expect(reports(reports(heard("silent sessions expire"), session), session).codes).toEqual(["not-heard"]);
  });

  it("expire when they are silent", () => {
    const silent = (ms: number) =>
      leading("silent sessions expire")
        .at(100)
        .receive("s2", "s1", { type: "PING" })
        .at(ms)
        .receive("s2", "s1", { type: "PING" });
    expect([silent(2200).codes, silent(2500).codes]).toEqual([[], ["not-expired"]]);
  });
});

describe("calls", () => {
  it("are committed once, as what they ask for, from the newest connection", () => {
    const asked = () => calls(serving("calls are executed in order"), { f: "sync" });
    const commits = (s: Story, index: number, txn: object = { f: "sync" }) => deliver(proposes(s, index), index, txn);
    expect(commits(commits(asked(), 2), 3).codes).toEqual(["out-of-order"]);
    expect(commits(asked(), 2, create("/a")).codes).toEqual(["other-transaction"]);
    expect(proposes(asked().send("s1", "c1", { ...connected, connection: 8 }), 2).codes).toEqual(["old-connection"]);
  });

  it("are answered from the committed state", () => {
    const answers = (children: string[], zxid: number) =>
      calls(deliver(serving("answers are true"), 2, create("/a")), { f: "getChildren", path: "/" }).send(
        "s1",
        "c1",
        answer({ children }, zxid),
      ).codes;
    expect([answers(["/a"], session + 1), answers([], session + 1), answers([], session + 2)]).toEqual([
      [],
      ["wrong-result"],
      ["wrong-zxid"],
    ]);
  });

  it("leave watches, whose events are repeated", () => {
    const changed = () =>
      deliver(
        calls(serving("watches fire"), { f: "getData", path: "/a", watch: true }).send("s1", "c1", answer({ znode: null })),
        2,
        create("/a"),
      );
    const notify = { type: "notify", connection: 7, events: [{ number: 1, path: "/a" }] };
    expect(changed().receive("c1", "s1", ping).codes).toEqual(["no-event"]);
    expect(
      changed()
        .send("s1", "c1", notify)
        .receive("c1", "s1", ping)
        .send("s1", "c1", { ...notify, events: [] }).codes,
    ).toEqual(["event-dropped"]);
  });
});

describe("clients", () => {
  it("bring along what they know until their session has expired", () => {
    const knows = () =>
      story("clients resume").fact("c1", "saw", { session, zxid: 5 }).fact("c1", "read", { path: "/a", mzxid: 3, watch: true });
    const anew = { ...hello, session: null };
    expect(knows().send("c1", "s1", anew).codes).toEqual(["no-session", "no-zxid", "no-watch"]);
    expect(knows().fact("c1", "expired").send("c1", "s1", anew).codes).toEqual([]);
  });

  it("wait for their turn, and delete only their own znodes", () => {
    const queued = () =>
      [create("/lock"), create("/lock/b-0", 5), create("/lock/a-1", session)]
        .reduce((s, txn, i) => deliver(s, i + 2, txn), leading("recipes mind their znodes"))
        .fact("c1", "saw", { session, zxid: session + 3 });
    const deletedBy = (client: string) =>
      deliver(proposes(queued(), 5, client), 5, { f: "delete", path: "/lock/a-1" }).answer("c1", {}, null);
    expect(queued().fact("c1", "acquired", { path: "/lock/a-1" }).codes).toEqual(["not-first"]);
    expect(queued().send("c1", "s1", ping).send("c1", "resource", { type: "write" }).answer("c1", {}, null).codes).toEqual([
      "never-woken",
      "no-holder",
      "left-behind",
    ]);
    expect(
      queued()
        .fact("c1", "read", { path: "/lock/b-0", mzxid: session + 2, watch: true })
        .send("c1", "s1", ping).codes,
    ).toEqual([]);
    expect([deletedBy("c1").codes, deletedBy("c2").codes]).toEqual([[], ["foreign-znode"]]);
  });
});

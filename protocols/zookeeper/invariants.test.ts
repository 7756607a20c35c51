import { describe, expect, it } from "vitest";
import { named, Story } from "../testing/story.ts";
import { zookeeper } from "./index.ts";

const nodes = ["server1", "server2", "server3"];
const checking = (name: string): Story =>
  new Story(named(zookeeper.invariants, name), { nodes, options: { "session-timeout": 2_000 } });

/** The transaction at this place of the history, at one server. */
const delivered = (index: number, txn: object = { f: "sync" }, zxid = 1_000_000 + index) => ({ index, zxid, txn, epoch: 1 });
const session = delivered(1, { f: "createSession", client: "c1" });
const created = (index: number, path: string, owner: number | null = null) =>
  delivered(index, { f: "create", path, data: null, owner });

describe("Zab", () => {
  it("notices two orders", () => {
    const story = checking("total order").fact("server1", "delivered", delivered(1)).fact("server2", "delivered", delivered(1));
    expect(story.violations).toEqual([]);
    expect(story.fact("server3", "delivered", delivered(1, {}, 2_000_001)).violations).toEqual([
      "server3 delivered 2000001 as transaction 1, which is 1000001 at another server.",
    ]);
  });

  it("notices a leader that lacks a committed transaction", () => {
    const story = checking("leaders are complete").fact("server1", "delivered", delivered(1));
    expect(story.fact("server2", "leads", { epoch: 2, zxids: [1_000_001, 1_000_002] }).violations).toEqual([]);
    expect(story.fact("server3", "leads", { epoch: 3, zxids: [] }).violations).toEqual([
      "server3 leads epoch 3 without the transaction 1000001, which was committed.",
    ]);
  });

  it("expects nothing of later epochs from a leader that was paused", () => {
    const story = checking("leaders are complete").fact("server1", "delivered", { ...delivered(1), epoch: 3 });
    expect(story.fact("server2", "leads", { epoch: 2, zxids: [] }).violations).toEqual([]);
  });

  it("notices two leaders of one epoch", () => {
    const story = checking("one leader an epoch").fact("server1", "leads", { epoch: 2, zxids: [] });
    expect(story.fact("server2", "leads", { epoch: 2, zxids: [] }).violations).toHaveLength(1);
  });

  it("notices two transactions with one zxid", () => {
    const entry = { ...delivered(1), origin: { client: "c1", connection: 5, cxid: 3 } };
    const story = checking("one proposal a zxid").send("server1", "server2", { type: "PROPOSAL", entry });
    story.send("server1", "server3", { type: "DIFF", entries: [{ ...entry }] });
    expect(story.violations).toEqual([]);
    const other = { ...entry, origin: { client: "c2", connection: 6, cxid: 1 } };
    expect(story.send("server2", "server3", { type: "PROPOSAL", entry: other }).violations).toEqual([
      "server2 sent sync of c2, call 1 as transaction 1000001, which is sync of c1, call 3.",
    ]);
  });

  it("notices an epoch that is promised twice, and an acknowledgement to an old leader", () => {
    const promise = { type: "ACKEPOCH", epoch: 2, promises: true, currentEpoch: 0, lastZxid: 0 };
    const twice = checking("one promise an epoch").send("server3", "server1", promise).send("server3", "server2", promise);
    expect(twice.violations).toEqual(["server3 promised epoch 2 to server2, after it had promised epoch 2 to server1."]);
    const old = checking("one promise an epoch").fact("server1", "leads", { epoch: 1, zxids: [] });
    old.send("server3", "server2", promise).send("server3", "server1", { type: "ACK", zxid: 1_000_001 });
    expect(old.violations).toHaveLength(1);
  });

  it("notices what a crash has taken although it was acknowledged", () => {
    const story = checking("acknowledged is held").send("server2", "server1", { type: "ACK", zxid: 1_000_002 });
    const found = { acceptedEpoch: 1, currentEpoch: 1, lastZxid: 1_000_001 };
    expect(story.fact("server2", "recovered", found).violations).toHaveLength(1);
    const truncated = checking("acknowledged is held").send("server2", "server1", { type: "ACK", zxid: 1_000_002 });
    truncated.send("server3", "server2", { type: "TRUNC", zxid: 1_000_001 });
    expect(truncated.fact("server2", "recovered", found).violations).toEqual([]);
  });

  it("notices a server that claims an epoch without its history", () => {
    const story = checking("epoch means history").fact("server1", "leads", { epoch: 2, zxids: [1_000_001] });
    expect(story.fact("server2", "recovered", { acceptedEpoch: 2, currentEpoch: 2, lastZxid: 0 }).violations).toHaveLength(1);
  });
});

describe("clients", () => {
  it("may rely on what they were shown", () => {
    const story = checking("answers are committed").fact("server1", "delivered", created(1, "/a"));
    const read = { path: "/a", mzxid: 1_000_001, zxid: 1_000_001, watch: false };
    expect(story.fact("c1", "read", read).violations).toEqual([]);
    expect(story.fact("c1", "read", { ...read, mzxid: 0 }).violations).toHaveLength(1);
  });

  it("go forward, in one session", () => {
    const story = checking("sessions go forward")
      .fact("c1", "saw", { session: 1, zxid: 9 })
      .fact("c1", "saw", { session: 2, zxid: 8 });
    expect(story.violations).toEqual([]);
    expect(story.fact("c1", "saw", { session: 1, zxid: 8 }).violations).toEqual([
      "c1 saw the state after 8, although it had already seen the state after 9.",
    ]);
  });

  it("hear of a change before they read it", () => {
    const read = (mzxid: number) => ({ path: "/a", mzxid, zxid: mzxid, watch: true });
    const story = checking("watches come first").fact("c1", "read", read(3)).fact("c1", "event", { path: "/a" });
    expect(story.fact("c1", "read", read(5)).violations).toEqual([]);
    expect(story.fact("c1", "read", read(6)).violations).toHaveLength(1);
  });

  it("have the lock one after the other", () => {
    const path = "/lock/a-0000";
    const held = { owner: "a", path, token: 1_000_003 };
    const begin = (): Story =>
      [session, created(2, "/lock"), created(3, path, 1_000_001)].reduce(
        (story, fact) => story.fact("server1", "delivered", fact),
        checking("one holder"),
      );
    const next = { owner: "b", path: "/lock/b-0001", token: 1_000_004 };
    expect(begin().fact("c1", "acquired", held).fact("c2", "acquired", next).violations).toEqual([
      "c2 took the lock (/lock/b-0001), while c1 held it (/lock/a-0000).",
    ]);
    const closed = delivered(4, { f: "closeSession", session: 1_000_001 });
    const expired = begin().fact("c1", "acquired", held).fact("server1", "delivered", closed);
    expect(expired.fact("c2", "acquired", next).violations).toEqual([]);
  });

  it("have the lock by a znode of their own session", () => {
    const path = "/lock/a-0000";
    const story = (own: number): Story =>
      checking("holders own the lock's znode")
        .fact("server1", "delivered", created(3, path, 1_000_001))
        .fact("c1", "saw", { session: own, zxid: 1_000_003 })
        .fact("c1", "acquired", { owner: "a", path, token: 1_000_003 });
    expect(story(1_000_001).violations).toEqual([]);
    expect(story(1_000_002).violations).toEqual([
      "c1 took the lock by /lock/a-0000, a znode of session 1000001, in its session 1000002.",
    ]);
  });

  it("do not pass a closed barrier", () => {
    const story = checking("barrier holds").fact("server1", "delivered", created(1, "/barrier"));
    story.fact("server1", "delivered", delivered(2, { f: "delete", path: "/barrier" }));
    expect(story.fact("c1", "passed", { zxid: 1_000_002 }).violations).toEqual([]);
    expect(story.fact("c1", "passed", { zxid: 1_000_001 }).violations).toHaveLength(1);
  });

  it("leave no ephemeral znode behind", () => {
    const story = checking("ephemerals end with their session").fact("server1", "delivered", created(1, "/a", 1_000_000));
    expect(story.violations).toHaveLength(1);
    const closed = (...left: string[]): Story =>
      checking("ephemerals end with their session").fact("server1", "closed", { session: 5, left });
    expect(closed().violations).toEqual([]);
    expect(closed("/lock/c1#1-0000").violations).toEqual([
      "server1 closed the session 5 and kept its ephemeral znode /lock/c1#1-0000: the znode will never be deleted.",
    ]);
  });

  it("keep their sessions at a new leader", () => {
    const story = (elapsedMs: number): Story =>
      checking("new leaders keep sessions")
        .fact("server2", "established", { epoch: 2, elapsedMs: 5_000 })
        .fact("server2", "expires", { session: 1, epoch: 2, elapsedMs });
    expect(story(7_000).violations).toEqual([]);
    expect(story(5_500).violations).toEqual([
      "server2 let the session 1 expire 500 ms after it had become the leader; the time-out is 2000 ms.",
    ]);
  });
});

import { describe, expect, it } from "vitest";
import { FakeDisk } from "../locking/testing/fake-context.ts";
import { Server } from "./testing/server.ts";

describe("a server that hears of no coordinator", () => {
  it("asks the others first, and votes for itself when they make a majority with it", () => {
    const server = new Server("server1").at(400).fires("election");
    expect(server.takeActions()).toEqual(["server2 <- candidate 1 1000000", "server3 <- candidate 1 1000000"]);
    expect(server.receives("server3", { type: "vote", epoch: 1, nth: 1_000_000 }).takeActions()).toEqual([
      "write promise 1 server1",
      "sync",
      "server2 <- alive 1 1000001",
      "server3 <- alive 1 1000001",
    ]);
  });

  it("counts no vote for an earlier candidacy, be it one before its last crash", () => {
    const disk = new FakeDisk();
    new Server("server1", disk).at(400).fires("election");
    const again = new Server("server1", disk).at(400).fires("election");
    expect(again.takeActions()).toEqual(["server2 <- candidate 1 2000000", "server3 <- candidate 1 2000000"]);
    expect(again.receives("server2", { type: "vote", epoch: 1, nth: 1_000_000 }).takeActions()).toEqual([]);
  });

  it("does not count itself when it has given its vote away", () => {
    const server = new Server("server1").at(400).fires("election");
    server.receives("server2", { type: "candidate", epoch: 1, nth: 1_000_000 });
    server.takeActions();
    expect(server.receives("server3", { type: "vote", epoch: 1, nth: 1_000_000 }).takeActions()).toEqual([]);
  });
});

describe("a candidate", () => {
  it("is not elected when it has heard the coordinator since it asked", () => {
    const server = new Server("server1")
      .at(300)
      .receives("server2", { type: "alive", epoch: 1, nth: 7 })
      .at(700)
      .fires("election");
    server.receives("server2", { type: "alive", epoch: 1, nth: 8 });
    server.takeActions();
    expect(server.receives("server3", { type: "vote", epoch: 2, nth: 1_000_000 }).takeActions()).toEqual([]);
  });
});

describe("a vote", () => {
  it("is persisted before it is sent, and goes to one candidate only, even across a crash", () => {
    const disk = new FakeDisk();
    const server = new Server("server1", disk).at(300).receives("server2", { type: "candidate", epoch: 4, nth: 7 });
    expect(server.takeActions()).toEqual(["write promise 4 server2", "sync", "server2 <- vote 4 7"]);
    const again = new Server("server1", disk).at(300).receives("server3", { type: "candidate", epoch: 4, nth: 9 });
    expect(again.takeActions()).toEqual(["server3 <- promised 4"]);
    expect(again.receives("server2", { type: "candidate", epoch: 4, nth: 8 }).takeActions()).toEqual(["server2 <- vote 4 8"]);
  });

  it("is refused for one term after a start: it may have been promised", () => {
    const server = new Server("server1").at(299).receives("server2", { type: "candidate", epoch: 1, nth: 7 });
    expect(server.takeActions()).toEqual([]);
  });

  it("is refused for one term after the coordinator was heard", () => {
    const server = new Server("server1").at(1_000).receives("server2", { type: "alive", epoch: 1, nth: 7 });
    expect(server.takeActions()).toEqual(["write promise 1 server2", "sync", "server2 <- heard 1 7"]);
    expect(server.at(1_299).receives("server3", { type: "candidate", epoch: 2, nth: 9 }).takeActions()).toEqual([]);
    expect(server.at(1_300).receives("server3", { type: "candidate", epoch: 2, nth: 9 }).takeActions().at(-1)).toBe(
      "server3 <- vote 2 9",
    );
  });
});

describe("a term", () => {
  it("lasts its length minus the drift, from the last round that a majority has acknowledged", () => {
    const server = new Server("server1").reigning();
    const asksAt = (ms: number): string => server.at(ms).wants("c1#1.1").takeActions().at(-1)!;
    expect(asksAt(696)).toBe("c1 <- queued c1#1.1");
    expect(asksAt(697)).toBe("c1 <- elsewhere c1#1.1");
    server.receives("server2", { type: "heard", epoch: 1, nth: 1_000_001 });
    expect(asksAt(697)).toBe("c1 <- elsewhere c1#1.1");
    server.at(700).fires("election").receives("server3", { type: "heard", epoch: 1, nth: 1_000_002 });
    expect(asksAt(996)).toBe("c1 <- queued c1#1.1");
  });

  it("ends when a server has promised a later epoch", () => {
    const server = new Server("server1").reigning().receives("server3", { type: "promised", epoch: 3 });
    expect(server.takeActions()).toEqual(["write promise 3 ", "sync"]);
    expect(server.wants("c1#1.1").takeActions()).toEqual(["c1 <- elsewhere c1#1.1"]);
  });

  it("of a past epoch is rejected with a reply", () => {
    const server = new Server("server1").at(300).receives("server2", { type: "candidate", epoch: 4, nth: 7 });
    server.takeActions();
    expect(server.receives("server3", { type: "alive", epoch: 3, nth: 8 }).takeActions()).toEqual(["server3 <- promised 4"]);
  });
});

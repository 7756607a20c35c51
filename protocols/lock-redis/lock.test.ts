import { describe, expect, it } from "vitest";
import { FakeDisk } from "../locking/testing/fake-context.ts";
import { single } from "./nodes.ts";
import { Client, RedisServer, ResourceServer } from "./testing/nodes.ts";

describe("the server", () => {
  it("grants the lock to the first client, and persists that before it answers", () => {
    const server = new RedisServer().set("c1#1.1");
    expect(server.takeEffects()).toEqual([
      "write lock c1#1.1 c1 1 5000",
      "sync",
      "fact granted c1#1.1 c1 1 5000 0",
      "c1 <- granted c1#1.1 1",
    ]);
    server.set("c2#1.1");
    expect(server.takeActions()).toEqual(["c2 <- taken c2#1.1"]);
  });

  it("frees it when its owner says so, durably, and gives the next a greater token", () => {
    const server = new RedisServer().set("c1#1.1");
    server.takeEffects();
    server.delete("c1#1.1");
    expect(server.takeEffects()).toEqual([
      "write lock c1#1.1 c1 1 5000 c1#1.1",
      "sync",
      "fact released c1#1.1 c1#1.1",
      "c1 <- released c1#1.1",
    ]);
    expect(server.set("c2#1.1").takeEffects().at(-1)).toBe("c2 <- granted c2#1.1 2");
  });

  it("lets no other client free it", () => {
    const server = new RedisServer().set("c1#1.1");
    server.takeEffects();
    expect(server.delete("c2#1.1").takeEffects()).toEqual(["c2 <- released c2#1.1"]);
    expect(server.set("c2#1.2").takeActions()).toEqual(["c2 <- taken c2#1.2"]);
  });

  it("lets it run out by its stopwatch, not a moment early", () => {
    const server = new RedisServer().set("c1#1.1");
    expect(server.at(4_999).set("c2#1.1").takeEffects().at(-1)).toBe("c2 <- taken c2#1.1");
    const [goal, ...rest] = server.at(5_000).set("c2#1.2").takeEffects();
    expect(goal).toBe("sometimes lease ran out");
    expect(rest.at(-1)).toBe("c2 <- granted c2#1.2 2");
  });

  it("extends the lease durably, only for its owner and only before it expires", () => {
    const server = new RedisServer().set("c1#1.1");
    server.takeEffects();
    expect(server.at(4_000).extend("c1#1.1").takeEffects()).toEqual([
      "write lock c1#1.1 c1 1 5000",
      "sync",
      "fact granted c1#1.1 c1 1 5000 4000",
      "c1 <- extended c1#1.1 1",
    ]);
    expect(server.at(8_999).set("c2#1.1").takeActions()).toEqual(["c2 <- taken c2#1.1"]);
    expect(server.extend("c2#1.1").takeActions()).toEqual(["c2 <- not-yours c2#1.1"]);
    expect(server.at(9_000).extend("c1#1.1", 2).takeActions()).toEqual(["c1 <- not-yours c1#1.1"]);
  });

  it("finds the lock after a restart, with the whole lease again, and states it again", () => {
    const server = new RedisServer().at(4_000).set("c1#1.1").restarted();
    expect(server.takeEffects()).toEqual(["sometimes lock found at a restart", "fact granted c1#1.1 c1 1 5000 0"]);
    expect(server.at(4_999).set("c2#1.1").takeActions()).toEqual(["c2 <- taken c2#1.1"]);
    expect(server.at(5_000).set("c2#1.2").takeActions().at(-1)).toBe("c2 <- granted c2#1.2 2");
  });

  it("states after a restart that the lock was released, and goes on counting", () => {
    const server = new RedisServer().set("c1#1.1").delete("c1#1.1").restarted();
    expect(server.takeEffects()).toEqual(["fact released c1#1.1 c1#1.1"]);
    expect(server.set("c2#1.1").takeActions().at(-1)).toBe("c2 <- granted c2#1.1 2");
  });
});

describe("the resource", () => {
  it("accepts a write durably, the token with the value, before it answers", () => {
    const resource = new ResourceServer().write("c1#1.1", 7, 3);
    expect(resource.takeEffects()).toEqual([
      "write stored c1#1.1 7 3",
      "sync",
      "fact accepted c1#1.1 7",
      "c1 <- accepted c1#1.1",
    ]);
  });

  it("refuses what is older than the newest, even after a restart, and takes the newest again", () => {
    const resource = new ResourceServer().write("c2#1.1", 8, 4);
    resource.takeEffects();
    expect(resource.write("c1#1.1", 7, 3).takeEffects()).toEqual(["sometimes stale write refused", "c1 <- refused c1#1.1 4"]);
    const again = resource.restarted();
    expect(again.takeEffects()).toEqual(["fact accepted c2#1.1 8"]);
    expect(again.write("c1#1.1", 7, 3).takeActions()).toEqual(["c1 <- refused c1#1.1 4"]);
    expect(again.write("c2#1.1", 8, 4).takeActions().at(-1)).toBe("c2 <- accepted c2#1.1");
  });

  it("takes everything without fencing", () => {
    const resource = new ResourceServer(single, new FakeDisk(), false).write("c2#1.1", 8).write("c1#1.1", 7);
    expect(resource.takeActions().filter((line) => line.includes("<-"))).toEqual([
      "c2 <- accepted c2#1.1",
      "c1 <- accepted c1#1.1",
    ]);
  });
});

describe("the client", () => {
  it("takes the lock, holds it, writes with its token, gives it back, and only then answers", () => {
    const client = new Client().asked();
    expect(client.takeEffects()).toEqual(["redis <- set-nx c1#1.1 5000", "timer next 100ms"]);
    expect(client.granted(3).takeEffects()).toEqual(["fact acquired c1#1.1 5000 4950 3", "timer next 300ms"]);
    expect(client.timerFires().takeEffects()).toEqual(["resource <- write c1#1.1 7 3", "timer next 100ms"]);
    expect(client.receives({ type: "accepted", owner: "c1#1.1" }).takeEffects()).toEqual([
      "fact left c1#1.1 4950",
      "redis <- delete-if-mine c1#1.1",
      "timer next 100ms",
    ]);
    expect(client.receives({ type: "released", owner: "c1#1.1" }).takeEffects()).toEqual([
      "no timer next",
      'reply c1#1 {"token":3}',
    ]);
  });

  it("backs off when the lock is taken, and asks again under another name", () => {
    const client = new Client().asked();
    client.takeEffects();
    expect(client.receives({ type: "taken", owner: "c1#1.1" }).takeEffects()).toEqual(["timer next 20ms"]);
    expect(client.timerFires().takeActions()).toEqual(["redis <- set-nx c1#1.2 5000", "timer next 100ms"]);
  });

  it("releases what it may have been granted without hearing of it, before it asks again", () => {
    const client = new Client().asked();
    client.takeEffects();
    expect(client.at(100).timerFires().takeEffects()).toEqual(["redis <- delete-if-mine c1#1.1", "timer next 100ms"]);
    expect(client.granted().takeEffects()).toEqual(["redis <- delete-if-mine c1#1.1"]);
    expect(client.receives({ type: "released", owner: "c1#1.1" }).takeEffects()).toEqual(["timer next 20ms"]);
  });

  it("releases a grant that it no longer waits for at all", () => {
    expect(new Client().granted(1, "c1#0.9").takeEffects()).toEqual(["redis <- delete-if-mine c1#0.9"]);
  });

  it("does not begin what its lease, counted from when it asked, is too short for", () => {
    const late = new Client().asked().at(4_651).granted();
    expect(late.takeEffects().slice(2)).toEqual([
      "sometimes granted too late to be used",
      "redis <- delete-if-mine c1#1.1",
      "timer next 100ms",
    ]);
    expect(new Client().asked().at(4_650).granted().takeEffects().slice(2)).toEqual([
      "fact acquired c1#1.1 5000 300 1",
      "timer next 300ms",
    ]);
  });

  it("writes though it has slept past its lease: it cannot know", () => {
    const client = new Client().asked().granted();
    client.takeEffects();
    expect(client.at(9_000).timerFires().takeEffects()).toEqual([
      "sometimes held past its lease",
      "resource <- write c1#1.1 7 1",
      "timer next 100ms",
    ]);
  });

  it("writes again while its lease lasts, and then says that it does not know", () => {
    const client = new Client().asked().granted().timerFires();
    client.takeEffects();
    expect(client.at(4_000).timerFires().takeActions()).toEqual(["resource <- write c1#1.1 7 1", "timer next 100ms"]);
    client.at(5_000).timerFires().timerFires();
    expect(client.takeActions().at(-1)).toBe("info c1#1: the resource has not answered, and the lease is over");
  });

  it("fails when its only write is refused, and does not know when it had written before", () => {
    const once = new Client().asked().granted().timerFires();
    once.receives({ type: "refused", owner: "c1#1.1", newest: 2 }).receives({ type: "released", owner: "c1#1.1" });
    expect(once.takeActions().at(-1)).toBe("fail c1#1: the resource refused the write: its token 1 is older than 2");
    const twice = new Client().asked().granted().timerFires().timerFires();
    twice.receives({ type: "refused", owner: "c1#1.1", newest: 2 }).receives({ type: "released", owner: "c1#1.1" });
    expect(twice.takeActions().at(-1)).toMatch(/^info c1#1: .*; an earlier try may have been accepted$/);
  });

  it("repeats its release until there is nothing left to release", () => {
    const client = new Client()
      .asked({ hold: 0, write: "resource" })
      .granted()
      .timerFires()
      .receives({ type: "accepted", owner: "c1#1.1" });
    client.takeEffects();
    expect(client.at(1_000).timerFires().takeActions()).toEqual(["redis <- delete-if-mine c1#1.1", "timer next 100ms"]);
    expect(client.at(5_000).timerFires().takeActions()).toEqual(["no timer next", 'reply c1#1 {"token":1}']);
  });

  it("extends its lease while it holds the lock, counted from when it asked for that", () => {
    const client = new Client().asked({ write: "resource", extend: true, hold: 9_000 }).granted();
    expect(client.takeEffects().slice(-2)).toEqual(["timer next 9000ms", `timer extend ${5_000 / 3}ms`]);
    expect(client.at(1_600).timerFires("extend").takeEffects()).toEqual([
      "redis <- extend-if-mine c1#1.1 5000 1",
      `timer extend ${5_000 / 3}ms`,
    ]);
    expect(client.at(1_700).receives({ type: "extended", owner: "c1#1.1", nth: 1 }).takeEffects()).toEqual([
      "sometimes lease extended",
      "fact acquired c1#1.1 5000 4850 1",
    ]);
  });

  it("ignores an extension that has expired when the answer arrives", () => {
    const client = new Client().asked({ extend: true, hold: 9_000 }).granted().at(1_600).timerFires("extend");
    client.takeEffects();
    expect(client.at(6_600).receives({ type: "extended", owner: "c1#1.1", nth: 1 }).takeEffects()).toEqual([]);
  });

  it("writes nothing when it hears that the lock is no longer its own", () => {
    const client = new Client().asked({ write: "resource", extend: true, hold: 9_000 }).granted();
    client.receives({ type: "not-yours", owner: "c1#1.1" }).receives({ type: "released", owner: "c1#1.1" });
    expect(client.takeActions().at(-1)).toBe("fail c1#1: the lock was lost before anything was written");
  });

  it("only holds the lock where there is nothing to write to", () => {
    const client = new Client().asked({}).granted();
    client.takeEffects();
    expect(client.timerFires().takeActions()).toEqual(["redis <- delete-if-mine c1#1.1", "timer next 100ms"]);
  });

  it("eventually gives up, without holding the lock", () => {
    const client = new Client().asked().receives({ type: "taken", owner: "c1#1.1" });
    client.takeEffects();
    expect(client.at(10_001).timerFires().takeEffects()).toEqual(["fail c1#1: the lock was not to be had"]);
  });

  it("refuses to write to a role that this protocol does not have", () => {
    expect(() => new Client().asked({ write: "resorce" })).toThrow(
      'the workload writes to the role "resorce", but what a lock protects has the role "resource"',
    );
  });
});

it("a holder keeps the lock when its grant arrives twice", () => {
  const actions = new Client().asked({}).granted().granted().takeActions();
  expect(actions.filter((line) => line.includes("delete-if-mine"))).toEqual([]);
});

/** Streams: in order, each once, nothing lost until the connection breaks; which end notices, and how they reconnect. */

import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Context, NodeId } from "../../protocol.ts";
import type { Cluster } from "../cluster.ts";
import type { Latency } from "../model/fault-target.ts";
import { at, boot, type Handlers, ms, records, type Setup, traceLines } from "../testing/world.ts";

/** Sends every peer a number every so often, connected or not, and none after `untilMs`. */
function sender(untilMs: number, everyMs = 10): () => Handlers {
  return () => {
    let n = 0;
    return {
      onStart: (ctx: Context) => ctx.setTimer("tell", everyMs),
      onTimer: (ctx: Context) => {
        n++;
        for (const peer of ctx.peers) ctx.send(peer, { type: "n", n });
        if (n < untilMs / everyMs) ctx.setTimer("tell", everyMs);
      },
    };
  };
}

function pair(setup: Setup = {}, untilMs = 2_000): Cluster {
  return boot({ n1: sender(untilMs), n2: sender(untilMs) }, { transport: "stream", ...setup });
}

/** What a node was delivered from another, and when, in ms. */
function delivered(cluster: Cluster, node: NodeId, from: NodeId): { readonly n: number; readonly atMs: number }[] {
  return records(cluster, "deliver", node)
    .filter((record) => record.from === from)
    .map(({ message, atUs }) => ({ n: (message as { n: number }).n, atMs: atUs / 1_000 }));
}

function numbers(cluster: Cluster, node: NodeId, from: NodeId, afterMs = 0, untilMs = Number.POSITIVE_INFINITY): number[] {
  return delivered(cluster, node, from)
    .filter(({ atMs }) => atMs > afterMs && atMs <= untilMs)
    .map(({ n }) => n);
}

function range(from: number, to: number): number[] {
  return Array.from({ length: to - from + 1 }, (_, i) => from + i);
}

/** "n1 connect n2 at 101", "n2 disconnect n1 crash at 302". */
function news(cluster: Cluster): string[] {
  return cluster.trace
    .filter((record) => record.kind === "connect" || record.kind === "disconnect")
    .map((record) => {
      const what = record.kind === "connect" ? "connect" : "disconnect";
      const why = record.kind === "disconnect" ? ` ${record.why}` : "";
      return `${record.node} ${what} ${record.peer}${why} at ${record.atUs / 1_000}`;
    })
    .sort();
}

function cutBoth(cluster: Cluster, on: boolean, id = "cut"): void {
  for (const link of [
    { from: "n1", to: "n2" },
    { from: "n2", to: "n1" },
  ]) {
    if (on) cluster.cut(id, link);
    else cluster.uncut(id, link);
  }
}

/** What a connection was given and what came out of it: "n1 to n2, 1st", in order. */
interface Road {
  readonly sent: unknown[];
  readonly arrived: unknown[];
}

/** Derived from the trace alone: what an end sends belongs to the connection that it last heard of. */
function roads(cluster: Cluster): Map<string, Road> {
  const heard = new Map<string, number | undefined>();
  const found = new Map<string, Road>();
  const road = (from: NodeId, to: NodeId, connection: number | undefined): Road => {
    const name = `${from} to ${to} on ${connection}`;
    const known = found.get(name) ?? { sent: [], arrived: [] };
    found.set(name, known);
    return known;
  };
  for (const record of cluster.trace) {
    switch (record.kind) {
      case "connect":
        heard.set(`${record.node} ${record.peer}`, record.connection);
        break;
      case "disconnect":
        heard.delete(`${record.node} ${record.peer}`);
        break;
      case "crash":
        for (const key of [...heard.keys()]) if (key.startsWith(`${record.node} `)) heard.delete(key);
        break;
      case "send":
        if (record.fate !== "lost")
          road(record.node, record.to, heard.get(`${record.node} ${record.to}`)).sent.push(record.message);
        break;
      case "deliver":
        road(record.from, record.node, heard.get(`${record.node} ${record.from}`)).arrived.push(record.message);
        break;
      default:
    }
  }
  return found;
}

describe("a connection", () => {
  it("comes up by itself; both ends hear of it, and what was sent before is lost", () => {
    const cluster = pair();
    cluster.runUntil(ms(2_010));
    expect(news(cluster)).toEqual(["n1 connect n2 at 101", "n2 connect n1 at 101"]);
    const lost = records(cluster, "send", "n1").filter(({ fate }) => fate === "lost");
    expect(lost.map(({ message, why }) => [(message as { n: number }).n, why])).toEqual(
      range(1, 10).map((n) => [n, "unconnected"]),
    );
    expect(numbers(cluster, "n2", "n1")).toEqual(range(11, 200));
  });

  it("exists only between servers: client requests are unaffected", () => {
    const cluster = boot({ n1: { onRequest: (ctx, request) => ctx.reply(request, "yes") } }, { transport: "stream", clients: 1 });
    cluster.offer(ms(1), "c1", "o1", "anything");
    cluster.runUntil(ms(50));
    expect(cluster.operations[0]!.outcome).toBe("ok");
  });

  it("takes messages to oneself as before, connected or not", () => {
    const cluster = boot({ n1: { onStart: (ctx) => ctx.send("n1", { type: "self" }) }, n2: {} }, { transport: "stream" });
    cluster.runUntil(ms(50));
    expect(traceLines(cluster, "n1")).toEqual(["start", "send n1 self", "deliver n1 self"]);
  });

  const latencies: fc.Arbitrary<Latency> = fc.oneof(
    fc.record({ kind: fc.constant("constant" as const), us: fc.integer({ min: 1, max: 50_000 }) }),
    fc.record({
      kind: fc.constant("uniform" as const),
      minUs: fc.integer({ min: 0, max: 1_000 }),
      maxUs: fc.integer({ min: 1_000, max: 300_000 }),
    }),
    fc.record({
      kind: fc.constant("exponential" as const),
      minUs: fc.constant(100),
      meanUs: fc.integer({ min: 100, max: 100_000 }),
    }),
    fc.record({
      kind: fc.constant("heavy-tail" as const),
      minUs: fc.constant(300),
      medianUs: fc.constant(2_000),
      maxUs: fc.integer({ min: 3_000, max: 900_000 }),
    }),
  );

  it("delivers everything once and in order, whatever the latency, the losses and the duplicates", () => {
    fc.assert(
      fc.property(latencies, fc.integer({ min: 0, max: 300_000 }), fc.nat(), (latency, lossPpm, seed) => {
        const cluster = pair({ seed, conditions: { latency, lossPpm, duplicatePpm: 200_000 } }, 1_500);
        cluster.runUntil(ms(1_500));
        cluster.runUntil(ms(9_000));
        const [connected] = records(cluster, "connect", "n1");
        const first = Math.floor(connected!.atUs / 10_000) + 1;
        const breaks = records(cluster, "disconnect").length;
        // Five losses in a row, one in 400 at the worst, are a time-out: that is another story.
        fc.pre(breaks === 0);
        expect(numbers(cluster, "n2", "n1")).toEqual(range(first, 150));
        expect(numbers(cluster, "n1", "n2")).toEqual(range(first, 150));
      }),
      { numRuns: 60, seed: 7 },
    );
  });

  it("sends again what the network lost, later and later, and holds back what came after it", () => {
    const cluster = pair({ conditions: { lossPpm: 50_000 } });
    cluster.runUntil(ms(4_000));
    expect(numbers(cluster, "n2", "n1")).toEqual(range(11, 200));
    const delays = delivered(cluster, "n2", "n1").map(({ n, atMs }) => atMs - 10 * n);
    expect(Math.max(...delays)).toBeGreaterThanOrEqual(201);
    expect(delays.filter((delay) => delay === 1).length).toBeGreaterThan(10);
    expect(records(cluster, "send").every(({ fate }) => fate === "sent" || fate === "lost")).toBe(true);
  });
});

describe("a cut link", () => {
  it.each(["both ways", "there", "back"])("%s, for less than the time-out, loses nothing and breaks nothing", (way) => {
    const cluster = pair({}, 4_000);
    const links = [
      { from: "n1", to: "n2" },
      { from: "n2", to: "n1" },
    ].filter((_, i) => way === "both ways" || (way === "there") === (i === 0));
    at(cluster, 500, () => links.forEach((link) => void cluster.cut("cut", link)));
    at(cluster, 3_400, () => links.forEach((link) => void cluster.uncut("cut", link)));
    cluster.runUntil(ms(4_100));
    expect(news(cluster)).toHaveLength(2);
    for (const [to, from] of [
      ["n1", "n2"],
      ["n2", "n1"],
    ] as const) {
      expect(numbers(cluster, to, from, 501, 3_400)).toEqual([]);
      expect(numbers(cluster, to, from)).toEqual(range(11, 400));
    }
    // 49 is the last that went through; 340 came when all was well again.
    const held = records(cluster, "send", "n1").filter(({ fate }) => fate === "held");
    expect(held.map(({ message }) => (message as { n: number }).n)).toEqual(range(50, 339));
    expect(held.every(({ by }) => by?.join() === "cut")).toBe(true);
    expect(cluster.effectCounts.get("cut")).toBeGreaterThanOrEqual(2 * held.length);
  });

  it("for longer than the time-out breaks the connection, notifies both ends, and reconnects afterwards", () => {
    const cluster = pair({}, 6_000);
    at(cluster, 505, () => cutBoth(cluster, true));
    at(cluster, 5_005, () => cutBoth(cluster, false));
    cluster.runUntil(ms(6_100));
    expect(news(cluster)).toEqual([
      "n1 connect n2 at 101",
      "n1 connect n2 at 5106",
      "n1 disconnect n2 time-out at 3506",
      "n2 connect n1 at 101",
      "n2 connect n1 at 5106",
      "n2 disconnect n1 time-out at 3506",
    ]);
    expect(records(cluster, "disconnect", "n1")[0]).toMatchObject({ peer: "n2", connection: 1, by: ["cut"] });
    expect(numbers(cluster, "n2", "n1")).toEqual([...range(11, 50), ...range(511, 600)]);
    // What the broken connection held is recorded as dropped, once.
    const dropped = records(cluster, "drop", "n2").map(({ message, why }) => [(message as { n: number }).n, why]);
    expect(dropped).toEqual(range(51, 350).map((n) => [n, "broken"]));
  });

  it("that is restored in time does not trigger the time-out", () => {
    const cluster = pair({}, 8_000);
    for (const fromMs of [500, 3_000, 5_500]) {
      at(cluster, fromMs, () => cutBoth(cluster, true));
      at(cluster, fromMs + 2_000, () => cutBoth(cluster, false));
    }
    cluster.runUntil(ms(8_100));
    expect(news(cluster)).toHaveLength(2);
    expect(numbers(cluster, "n2", "n1")).toEqual(range(11, 800));
  });

  it("keeps a connection from coming up", () => {
    const cluster = pair();
    at(cluster, 50, () => cluster.cut("cut", { from: "n2", to: "n1" }));
    at(cluster, 700, () => cluster.uncut("cut", { from: "n2", to: "n1" }));
    cluster.runUntil(ms(1_000));
    expect(news(cluster)).toEqual(["n1 connect n2 at 801", "n2 connect n1 at 801"]);
  });
});

describe("other trouble on a link", () => {
  it("a held link keeps what goes that way, for as long as it likes, and nothing is lost", () => {
    const cluster = pair({}, 6_000);
    at(cluster, 505, () => cluster.hold("hold", { from: "n1", to: "n2" }));
    at(cluster, 5_005, () => cluster.release("hold", { from: "n1", to: "n2" }));
    cluster.runUntil(ms(6_100));
    expect(news(cluster)).toHaveLength(2);
    expect(numbers(cluster, "n2", "n1", 505, 5_004)).toEqual([]);
    expect(numbers(cluster, "n2", "n1")).toEqual(range(11, 600));
    expect(numbers(cluster, "n1", "n2", 505, 5_004)).toHaveLength(450);
    expect(cluster.effectCounts.get("hold")).toBeGreaterThanOrEqual(449);
  });

  it("a fault that loses everything is a silence: the connection breaks by its time-out, and reconnects", () => {
    const cluster = pair({}, 6_000);
    at(cluster, 505, () => cluster.degradeLink("loss", { from: "n1", to: "n2" }, { lossPpm: 1_000_000 }));
    at(cluster, 4_005, () => cluster.restoreLink("loss", { from: "n1", to: "n2" }));
    cluster.runUntil(ms(4_005));
    expect(news(cluster).slice(0, 3)).toEqual([
      "n1 connect n2 at 101",
      "n1 connect n2 at 3612",
      "n1 disconnect n2 time-out at 3511",
    ]);
    expect(records(cluster, "disconnect", "n2")[0]).toMatchObject({ by: ["loss"] });
    expect(records(cluster, "send", "n1").find(({ fate }) => fate === "held")).toMatchObject({ by: ["loss"] });
  });
});

describe("the heal", () => {
  it("sends at once what was lost, and it takes as long as any message", () => {
    const cluster = boot(
      { n1: { onConnect: (ctx) => ctx.send("n2", { type: "hello" }) }, n2: {} },
      { transport: "stream", conditions: { latency: { kind: "constant", us: 100_000 } } },
    );
    cluster.degradeLink("loss", { from: "n1", to: "n2" }, { lossPpm: 1_000_000 });
    // Connected, and lost, at 200 ms; it would be tried again at 400.
    cluster.runUntil(ms(390));
    cluster.heal();
    cluster.runUntil(ms(600));
    expect(records(cluster, "deliver", "n2").map(({ atUs }) => atUs)).toEqual([ms(490)]);
  });

  it("notifies half-open ends at once, and reconnects", () => {
    const cluster = pair({}, 2_000);
    at(cluster, 505, () => cluster.disconnect("gone", "n1", "n2", "none"));
    cluster.runUntil(ms(600));
    cluster.heal();
    cluster.runUntil(ms(800));
    expect(news(cluster).slice(1, 3)).toEqual(["n1 connect n2 at 702", "n1 disconnect n2 time-out at 601"]);
  });
});

describe("a crash", () => {
  it("is heard by the other end after a link's delay; what was under way is gone", () => {
    const cluster = pair({ conditions: { latency: { kind: "constant", us: 4_000 } } });
    at(cluster, 501, () => cluster.crash("crash", "n1"));
    at(cluster, 700, () => cluster.restart("crash", "n1"));
    cluster.runUntil(ms(1_000));
    expect(news(cluster)).toEqual([
      "n1 connect n2 at 104",
      "n1 connect n2 at 804",
      "n2 connect n1 at 104",
      "n2 connect n1 at 804",
      "n2 disconnect n1 crash at 505",
    ]);
    // 50 was under way in both directions.
    expect(numbers(cluster, "n2", "n1", 0, 700)).toEqual(range(11, 49));
    expect(numbers(cluster, "n1", "n2", 0, 700)).toEqual(range(11, 49));
    const [crash] = records(cluster, "crash");
    expect(records(cluster, "disconnect", "n2")[0]).toMatchObject({ cause: crash!.n, by: ["crash"] });
  });

  it("behind a cut link is noticed by the time-out", () => {
    const cluster = pair({}, 9_000);
    at(cluster, 500, () => cutBoth(cluster, true));
    at(cluster, 1_000, () => cluster.crash("crash", "n1"));
    at(cluster, 1_100, () => cluster.restart("crash", "n1"));
    at(cluster, 1_200, () => cutBoth(cluster, false));
    cluster.runUntil(ms(4_000));
    expect(news(cluster)).toEqual([
      "n1 connect n2 at 101",
      "n1 connect n2 at 3602",
      "n2 connect n1 at 101",
      "n2 connect n1 at 3602",
      "n2 disconnect n1 time-out at 3501",
    ]);
    // Until then, what it sends has no receiver.
    const lost = records(cluster, "send", "n2").filter(({ why }) => why === "half-open");
    expect(lost.map(({ message }) => (message as { n: number }).n)).toEqual(range(100, 350));
  });

  it("between two effects takes what the handler had sent over its connection", () => {
    const cluster = boot(
      {
        n1: {
          onConnect: (ctx) => ctx.setTimer("go", 10),
          onTimer: (ctx) => {
            ctx.send("n2", { type: "first" });
            ctx.send("n2", { type: "second" });
          },
        },
        n2: {},
      },
      { transport: "stream" },
    );
    cluster.armCrash("crash", "n1", { handler: "timer go", after: 1 }, () => {});
    cluster.runUntil(ms(500));
    expect(traceLines(cluster, "n2")).toEqual(["start", "connect n1", "drop", "disconnect n1 crash"]);
  });

  it("may fall into the handler that hears of a connection", () => {
    const cluster = boot(
      {
        n1: {
          onConnect: (ctx, peer) => {
            ctx.fact("first");
            ctx.send(peer, { type: "hello" });
          },
        },
        n2: {},
      },
      { transport: "stream" },
    );
    cluster.armCrash("crash", "n1", { handler: "connect n2", after: 1 }, () => {});
    cluster.runUntil(ms(500));
    expect(traceLines(cluster, "n1")).toEqual(["start", "connect n2", "fact first", "crash"]);
  });
});

describe("a fault on a connection", () => {
  function broken(heard: "both" | "one" | "none"): Cluster {
    const cluster = pair({}, 6_000);
    at(cluster, 505, () => cluster.disconnect("gone", "n1", "n2", heard));
    cluster.runUntil(ms(6_000));
    return cluster;
  }

  it("is heard by both: they connect again at once", () => {
    const cluster = broken("both");
    expect(news(cluster)).toEqual([
      "n1 connect n2 at 101",
      "n1 connect n2 at 606",
      "n1 disconnect n2 fault at 505",
      "n2 connect n1 at 101",
      "n2 connect n1 at 606",
      "n2 disconnect n1 fault at 505",
    ]);
    expect(cluster.effectCounts.get("gone")).toBe(1);
    expect(records(cluster, "disconnect", "n1")[0]).toMatchObject({ by: ["gone"] });
  });

  it("is noticed by one end; the other end's messages are lost until its keep-alive fails", () => {
    const cluster = broken("one");
    expect(news(cluster)).toEqual([
      "n1 connect n2 at 101",
      "n1 connect n2 at 3607",
      "n1 disconnect n2 fault at 505",
      "n2 connect n1 at 101",
      "n2 connect n1 at 3607",
      "n2 disconnect n1 time-out at 3506",
    ]);
    const lost = (node: NodeId, why: string): number[] =>
      records(cluster, "send", node)
        .filter((record) => record.why === why)
        .map(({ message }) => (message as { n: number }).n);
    expect(lost("n2", "half-open")).toEqual(range(51, 350));
    expect(lost("n1", "half-open")).toEqual([]);
    expect(lost("n1", "unconnected")).toEqual([...range(1, 10), ...range(51, 360)]);
    expect(cluster.effectCounts.get("gone")).toBe(1 + 300);
  });

  it("is heard by none: both send in vain", () => {
    const cluster = broken("none");
    expect(news(cluster).filter((line) => line.includes("disconnect"))).toEqual([
      "n1 disconnect n2 time-out at 3506",
      "n2 disconnect n1 time-out at 3506",
    ]);
    expect(cluster.effectCounts.get("gone")).toBe(1 + 600);
    expect(numbers(cluster, "n2", "n1")).toEqual([...range(11, 50), ...range(361, 599)]);
  });

  it("does nothing where no connection is open", () => {
    const cluster = pair({}, 150);
    at(cluster, 50, () => cluster.disconnect("gone", "n1", "n2", "both"));
    at(cluster, 200, () => cluster.disconnect("there", "n1", "n2", "both"));
    at(cluster, 210, () => cluster.disconnect("again", "n2", "n1", "none"));
    cluster.runUntil(ms(250));
    expect(Object.fromEntries(cluster.effectCounts)).toEqual({ there: 1 });
  });

  it("may strike in the middle of a handler: what comes after it in the handler is lost", () => {
    const cluster = boot(
      {
        n1: {
          onConnect: (ctx, peer) => {
            ctx.send(peer, { type: "first" });
            ctx.send(peer, { type: "second" });
          },
        },
        n2: {},
      },
      { transport: "stream" },
    );
    cluster.watch(
      "gone",
      { place: "after", what: "send", name: "first", nth: 1 },
      () => true,
      () => cluster.disconnect("gone", "n1", "n2", "both"),
    );
    cluster.runUntil(ms(150));
    expect(traceLines(cluster, "n1")).toEqual(["start", "connect n2", "send n2 first", "send n2 second", "disconnect n2 fault"]);
    expect(traceLines(cluster, "n2")).toEqual(["start", "drop", "connect n1", "disconnect n1 fault"]);
  });
});

describe("a node that is paused or busy", () => {
  it("hears of connections in its turn: first what came before, then the break, then the new one and what came over it", () => {
    const cluster = pair();
    at(cluster, 485, () => cluster.pause("nap", "n2"));
    at(cluster, 505, () => cluster.disconnect("gone", "n1", "n2", "both"));
    at(cluster, 625, () => cluster.resume("nap", "n2"));
    cluster.runUntil(ms(626));
    const heard = traceLines(cluster, "n2");
    expect(heard.slice(heard.indexOf("resume"))).toEqual([
      "resume",
      "deliver n1 n",
      "deliver n1 n",
      "disconnect n1 fault",
      "connect n1",
      "deliver n1 n",
      "deliver n1 n",
      "timer tell",
      "send n1 n",
    ]);
    expect(numbers(cluster, "n2", "n1", 624)).toEqual([49, 50, 61, 62]);
  });

  it("sends over no connection that it has not heard of", () => {
    const cluster = boot(
      { n1: sender(1_000), n2: { onConnect: (ctx, peer) => ctx.send(peer, { type: "hello" }) } },
      { transport: "stream" },
    );
    cluster.pause("nap", "n1");
    at(cluster, 300, () => cluster.resume("nap", "n1"));
    cluster.runUntil(ms(400));
    expect(traceLines(cluster, "n1").slice(0, 6)).toEqual([
      "start",
      "pause",
      "resume",
      "connect n2",
      "deliver n2 hello",
      "timer tell",
    ]);
  });

  it("that answers a break sends nothing over the next connection, which it has not heard of yet", () => {
    const cluster = boot(
      { n1: {}, n2: { onDisconnect: (ctx, peer) => ctx.send(peer, { type: "farewell" }) } },
      { transport: "stream" },
    );
    at(cluster, 485, () => cluster.pause("nap", "n2"));
    at(cluster, 505, () => cluster.disconnect("gone", "n1", "n2", "both"));
    at(cluster, 700, () => cluster.resume("nap", "n2"));
    cluster.runUntil(ms(800));
    expect(records(cluster, "connect", "n2").map(({ connection }) => connection)).toEqual([1, 2]);
    expect(records(cluster, "send", "n2")).toEqual([expect.objectContaining({ fate: "lost", why: "unconnected" })]);
  });

  it("does not receive what was in transit to an incarnation that crashed at the same moment", () => {
    const cluster = boot({ n1: { onDisconnect: (ctx) => ctx.fact("alone") }, n2: {} }, { transport: "stream" });
    at(cluster, 505, () => cluster.disconnect("gone", "n1", "n2", "both"));
    cluster.watch(
      "crash",
      { place: "after", what: "fact", name: "alone", nth: 1 },
      () => true,
      () => {
        cluster.crash("crash", "n2");
        cluster.restart("crash", "n2");
      },
    );
    cluster.runUntil(ms(600));
    expect(traceLines(cluster, "n2")).toEqual(["start", "connect n1", "crash", "restart"]);
  });

  it("does not receive the events of an earlier incarnation", () => {
    const cluster = pair();
    at(cluster, 485, () => cluster.pause("nap", "n2"));
    at(cluster, 505, () => cluster.disconnect("gone", "n1", "n2", "both"));
    at(cluster, 550, () => cluster.crash("crash", "n2"));
    at(cluster, 560, () => cluster.restart("crash", "n2"));
    cluster.runUntil(ms(700));
    expect(records(cluster, "disconnect", "n2")).toEqual([]);
    expect(records(cluster, "connect", "n2").map(({ connection }) => connection)).toEqual([1, 2]);
  });
});

describe("whatever happens", () => {
  const nodes = ["n1", "n2", "n3"] as const;
  const trouble = fc.record({
    what: fc.constantFrom("cut", "one-way", "hold", "loss", "slow", "crash", "pause", "busy", "both", "one", "none"),
    atMs: fc.integer({ min: 0, max: 6_000 }),
    forMs: fc.oneof(fc.integer({ min: 1, max: 500 }), fc.integer({ min: 500, max: 5_000 })),
    a: fc.constantFrom(...nodes),
    b: fc.constantFrom(...nodes),
  });
  type Trouble = typeof trouble extends fc.Arbitrary<infer T> ? T : never;

  function make(cluster: Cluster, { what, a, b }: Trouble, id: string): () => void {
    const there = { from: a, to: b };
    const back = { from: b, to: a };
    switch (what) {
      case "cut":
        cluster.cut(id, there);
        cluster.cut(id, back);
        return () => {
          cluster.uncut(id, there);
          cluster.uncut(id, back);
        };
      case "one-way":
        cluster.cut(id, there);
        return () => cluster.uncut(id, there);
      case "hold":
        cluster.hold(id, there);
        return () => cluster.release(id, there);
      case "loss":
        cluster.degradeLink(id, there, { lossPpm: 700_000, duplicatePpm: 300_000 });
        return () => cluster.restoreLink(id, there);
      case "slow":
        cluster.degradeLink(id, there, { extraLatency: { kind: "uniform", minUs: 0, maxUs: 400_000 } });
        return () => cluster.restoreLink(id, there);
      case "crash":
        cluster.crash(id, a);
        return () => void cluster.restart(id, a);
      case "pause":
        cluster.pause(id, a);
        return () => cluster.resume(id, a);
      case "busy":
        cluster.slow(id, a, 15_000);
        return () => cluster.unslow(id, a);
      default:
        cluster.disconnect(id, a, b, what);
        return () => {};
    }
  }

  function troubled(troubles: readonly Trouble[], seed: number, trace = true): Cluster {
    const cluster = boot(
      { n1: sender(8_000, 40), n2: sender(8_000, 40), n3: sender(8_000, 40) },
      {
        seed,
        trace,
        transport: "stream",
        conditions: {
          latency: { kind: "heavy-tail", minUs: 300, medianUs: 3_000, maxUs: 200_000 },
          lossPpm: 10_000,
          duplicatePpm: 50_000,
        },
      },
    );
    for (const [i, one] of troubles.entries()) {
      if (one.a === one.b) continue;
      at(cluster, one.atMs, () => {
        const undo = make(cluster, one, `f${i}`);
        cluster.at(cluster.nowUs + ms(one.forMs), () => {
          if (!cluster.healed) undo();
        });
      });
    }
    cluster.runUntil(ms(7_000));
    cluster.heal();
    cluster.runUntil(ms(9_000));
    expect(cluster.stop).toBeUndefined();
    return cluster;
  }

  it("what comes out of a connection is a prefix of what went in, and after the heal all are connected", () => {
    let connections = 0;
    fc.assert(
      fc.property(fc.array(trouble, { minLength: 1, maxLength: 8, size: "max" }), fc.nat(), (troubles, seed) => {
        const cluster = troubled(troubles, seed);
        for (const [name, { sent, arrived }] of roads(cluster)) {
          connections++;
          expect(name).not.toContain("undefined");
          expect(arrived, name).toEqual(sent.slice(0, arrived.length));
        }
        const last = records(cluster, "heal")[0]!.n;
        for (const node of nodes) {
          for (const peer of nodes) {
            if (peer === node) continue;
            const heard = cluster.trace.filter(
              (record) =>
                (record.kind === "connect" || record.kind === "disconnect") && record.node === node && record.peer === peer,
            );
            expect(heard.at(-1)?.kind).toBe("connect");
            expect(
              cluster.trace.some(
                (record) => record.n > last && record.kind === "deliver" && record.node === node && record.from === peer,
              ),
            ).toBe(true);
          }
        }
      }),
      { numRuns: 20, seed: 7 },
    );
    expect(connections).toBeGreaterThan(20 * 6);
  });

  it("an end hears connect and disconnect in turn, of growing numbers", () => {
    fc.assert(
      fc.property(fc.array(trouble, { minLength: 1, maxLength: 8, size: "max" }), fc.nat(), (troubles, seed) => {
        const last = new Map<string, { up: boolean; connection: number }>();
        for (const record of troubled(troubles, seed).trace) {
          if (record.kind === "crash") for (const node of nodes) last.delete(`${record.node} ${node}`);
          if (record.kind !== "connect" && record.kind !== "disconnect") continue;
          const key = `${record.node} ${record.peer}`;
          const before = last.get(key) ?? { up: false, connection: 0 };
          expect(before.up).toBe(record.kind === "disconnect");
          if (record.kind === "connect") expect(record.connection).toBeGreaterThan(before.connection);
          else expect(record.connection).toBe(before.connection);
          last.set(key, { up: record.kind === "connect", connection: record.connection });
        }
      }),
      { numRuns: 15, seed: 9 },
    );
  });

  it("the same seed gives the same digest, with a trace or without, and another seed another", () => {
    const troubles: Trouble[] = [
      { what: "cut", atMs: 500, forMs: 4_000, a: "n1", b: "n2" },
      { what: "none", atMs: 700, forMs: 1, a: "n2", b: "n3" },
      { what: "crash", atMs: 900, forMs: 300, a: "n3", b: "n1" },
    ];
    const digest = troubled(troubles, 1).digestText();
    expect(troubled(troubles, 1).digestText()).toBe(digest);
    expect(troubled(troubles, 1, false).digestText()).toBe(digest);
    expect(troubled(troubles, 2).digestText()).not.toBe(digest);
    const other: Trouble[] = troubles.map((one) => (one.what === "none" ? { ...one, what: "one" } : one));
    expect(troubled(other, 1).digestText()).not.toBe(digest);
  });

  it("a pair's connections do not depend on who else is there", () => {
    const conditions = { latency: { kind: "uniform", minUs: 100, maxUs: 90_000 } } as const;
    const lines = (names: readonly NodeId[]): string[] => {
      const cluster = boot(Object.fromEntries(names.map((name) => [name, sender(1_000)])), { transport: "stream", conditions });
      at(cluster, 505, () => cluster.disconnect("gone", "n1", "n3", "one"));
      cluster.runUntil(ms(5_000));
      return news(cluster).filter((line) => !line.includes("n2"));
    };
    expect(lines(["n1", "n2", "n3"])).toEqual(lines(["n1", "n3"]));
    expect(lines(["n1", "n3"])).toHaveLength(6);
  });
});

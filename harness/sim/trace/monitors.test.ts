/** Monitors, selectors and goals: what they hear, in which order, and how they end a run. */

import { describe, expect, it } from "vitest";
import type { ClusterView, Invariant, Monitor, NodeId, Returned, Selector } from "../../protocol.ts";
import { at, boot, build, type Handlers, listener, ms, records, type Setup, traceLines } from "../testing/world.ts";

function invariant(name: string, monitor: (fail: (sentence: string) => void, cluster: ClusterView) => Monitor): Invariant {
  return { name, states: "", monitor: (cluster, fail) => monitor(fail, cluster) };
}

/** States the fact "tick" each millisecond. */
const ticking: Handlers = {
  onStart: (ctx) => ctx.setTimer("tick", 1),
  onTimer: (ctx) => {
    ctx.fact("tick", { n: ctx.elapsed() });
    ctx.log("after the fact");
    ctx.setTimer("tick", 1);
  },
};

describe("a monitor", () => {
  it("hears facts, starts, crashes, wipes, restarts (of clients apart), the heal and the end, in order", () => {
    const lines: string[] = [];
    const cluster = boot(
      { n1: { onStart: (ctx) => void [ctx.disk.write("x", 1), ctx.disk.sync(), ctx.fact("up")] }, n2: {} },
      { invariants: [listener(["up"], lines)], clients: 1 },
    );
    at(cluster, 1, () => cluster.crash("f", "n1"));
    at(cluster, 2, () => cluster.wipe("f", "n1"));
    at(cluster, 3, () => cluster.restart("f", "n1"));
    at(cluster, 4, () => cluster.crash("f", "c1"));
    at(cluster, 5, () => cluster.wipe("f", "c1"));
    at(cluster, 5, () => cluster.crash("f", "n2"));
    cluster.runUntil(ms(6));
    cluster.heal();
    cluster.end();
    expect(lines).toEqual([
      "start n1",
      "fact up of n1 at 0",
      "start n2",
      "crash n1",
      "wipe n1",
      "restart n1",
      "fact up of n1 at 3",
      "client crash c1",
      "crash n2",
      "restart n2",
      "client restart c1",
      "heal at 6",
      "end at 6",
    ]);
  });

  it("hears each fact with its data, frozen, and an empty object when there is none", () => {
    const heard: unknown[] = [];
    boot(
      { n1: { onStart: (ctx) => void [ctx.fact("a", { term: 1 }), ctx.fact("a"), ctx.fact("unheard", { x: 1 })] } },
      {
        invariants: [
          invariant("hears", () => ({ facts: { a: (data: object) => void heard.push(data, Object.isFrozen(data)) } })),
        ],
      },
    );
    expect(heard).toEqual([{ term: 1 }, true, {}, true]);
  });

  it("observes messages by their type as they are sent, also those that the network then loses", () => {
    const seen: unknown[] = [];
    const observes = invariant("observes", () => ({
      messages: { vote: (message: object, { from, to, atMs }) => void seen.push([message, from, to, atMs]) },
    }));
    const n1: Handlers = {
      onStart: (ctx) => ctx.setTimer("vote", 2),
      onTimer: (ctx) =>
        void [ctx.send("n2", { type: "vote", term: 1 }), ctx.send("n2", { type: "other" }), ctx.send("n2", "text")],
    };
    const cluster = boot({ n1, n2: {} }, { invariants: [observes] });
    at(cluster, 1, () => cluster.crash("f", "n2"));
    cluster.runUntil(ms(5));
    expect(seen).toEqual([[{ type: "vote", term: 1 }, "n1", "n2", 2]]);
  });

  it("may fail at a message: what the node would have done after it does not happen", () => {
    const lines: string[] = [];
    const fails = invariant("no votes", (fail) => ({ messages: { vote: (_, { from }) => fail(`${from} voted`) } }));
    const n1: Handlers = { onStart: (ctx) => void [ctx.send("n2", { type: "vote" }), ctx.fact("voted")] };
    const cluster = boot({ n1, n2: {} }, { invariants: [fails, listener(["voted"], lines)] });
    expect(cluster.stop).toMatchObject({ check: "no votes", sentence: "n1 voted" });
    expect(lines).not.toContain("fact voted of n1 at 0");
  });

  it("prolongs the run while it awaits something, and judges only what is still missing then", () => {
    const awaiting = (ticks: number, excused = false): unknown => {
      let missing = ticks;
      const awaits = invariant("awaits", (fail) => ({
        facts: { tick: () => void missing-- },
        awaits: () => missing > 0,
        end: () => fail(`${missing} ticks are missing`),
      }));
      const cluster = boot({ n1: ticking }, { invariants: [awaits] });
      cluster.finish();
      cluster.runWhileAwaited(ms(100));
      cluster.end(excused);
      return [cluster.nowUs / 1000, cluster.stop?.sentence];
    };
    expect(awaiting(0)).toEqual([0, undefined]);
    expect(awaiting(30)).toEqual([40, undefined]);
    expect(awaiting(130)).toEqual([100, "30 ticks are missing"]);
    expect(awaiting(130, true)).toEqual([100, undefined]);
  });

  it("must have something that is called, or its invariant would hold whatever happens", () => {
    const bare = invariant("unique", () => ({ given: () => undefined }) as Monitor);
    const none = invariant("unique", () => undefined as unknown as Monitor);
    const empty = invariant("unique", () => ({}));
    const [first, second, third] = [bare, none, empty].map((one) => boot({ n1: {} }, { invariants: [one] }).stop?.sentence);
    expect(first).toMatch(/^the monitor of "unique" returned only given, so .* such as \{ facts: \{ given: \(data\) => /);
    expect(second).toMatch(/^the monitor of "unique" returned nothing, so it would observe nothing; /);
    expect(third).toBeUndefined();
  });

  it("hears of a goal each time that a node reaches it, and may fail there", () => {
    const reached: string[] = [];
    const hears = invariant("hears", (fail) => ({
      goals: {
        again({ node, atMs }) {
          if (reached.push(`${node} at ${atMs}`) === 2) fail(`${node} did it again`);
        },
      },
    }));
    const repeats: Handlers = {
      onStart: (ctx) => ctx.setTimer("t", 1),
      onTimer: (ctx) => {
        ctx.sometimes("again");
        ctx.setTimer("t", 1);
      },
    };
    const cluster = boot({ n1: repeats }, { goals: ["again"], invariants: [hears] });
    cluster.runUntil(ms(10));
    expect(reached).toEqual(["n1 at 1", "n1 at 2"]);
    expect(cluster.stop).toMatchObject({ check: "hears", sentence: "n1 did it again" });
  });

  it("hears what clients received, with what they had asked: an answer outlives the crash of its server, a fact need not", () => {
    const heard: Returned[] = [];
    const hears = invariant("hears", (fail) => ({
      onReturn: (returned) => {
        heard.push(returned);
        if (Object.is(returned.output, "no")) fail(`${returned.client} was told no`);
      },
    }));
    const server: Handlers = {
      onRequest: (ctx, request) => {
        if (request.op === "fail") ctx.fail(request, "would not");
        else if (request.op !== "nothing") ctx.reply(request, request.op);
      },
    };
    const cluster = boot({ n1: server }, { clients: 1, invariants: [hears] });
    for (const [i, op] of ["yes", "fail", "nothing", "no", "never"].entries()) cluster.offer(ms(1 + i), "c1", `o${i + 1}`, op);
    at(cluster, 100, () => cluster.crash("f", "c1"));
    at(cluster, 200, () => cluster.restart("f", "c1"));
    cluster.runUntil(ms(1_000));
    const of = (request: string, op: string, outcome: string, output: unknown, invokedAtMs: number, atMs: number) => ({
      ...{ client: "c1", request, op, outcome, output, invokedAtMs, atMs },
    });
    expect(heard).toEqual([
      of("c1#1", "yes", "ok", "yes", 1, 3),
      of("c1#2", "fail", "fail", undefined, 3, 5),
      of("c1#3", "nothing", "info", undefined, 5, 100),
      of("c1#4", "no", "ok", "no", 200, 202),
    ]);
    expect(cluster.stop).toMatchObject({ check: "hears", sentence: "c1 was told no", atUs: ms(202) });
  });

  it("hears a reply when the server sends it, and no refusal", () => {
    const hears = invariant("hears", (fail) => ({
      onReply: ({ request, result }, { from, to }) => fail(`${from} answered ${request} of ${to} with ${result}`),
    }));
    const server: Handlers = {
      onRequest: (ctx, request) => (request.op === "fail" ? ctx.fail(request, "would not") : ctx.reply(request, 7)),
    };
    const cluster = boot({ n1: server }, { clients: 1, invariants: [hears] });
    for (const [i, op] of ["fail", "yes"].entries()) cluster.offer(ms(1 + i), "c1", `o${i + 1}`, op);
    cluster.runUntil(ms(100));
    expect(cluster.stop).toMatchObject({ sentence: "n1 answered c1#2 of c1 with 7", atUs: ms(4) });
  });

  it("sees the cluster: servers and their roles, no clients", () => {
    let seen: ClusterView | undefined;
    const looks = invariant("looks", (_, cluster) => {
      seen = cluster;
      return {};
    });
    build({ k: {}, w: {} }, { clients: 2, roles: { k: "coordinator", w: "worker" }, invariants: [looks] });
    expect([seen!.nodes, seen!.role("k"), seen!.role("w")]).toEqual([["k", "w"], "coordinator", "worker"]);
  });

  it("ends the run with its sentence, there and then", () => {
    const failing = invariant("no third tick", (fail) => ({
      facts: {
        tick: ({ n }: { n: number }, { node, atMs }) => {
          if (n === 3) fail(`${node} ticked for the third time at ${atMs} ms`);
        },
      },
    }));
    const cluster = boot({ n1: ticking, n2: { ...ticking, onTimer: () => undefined } }, { invariants: [failing] });
    cluster.runUntil(ms(50));
    expect(cluster.stop).toEqual({
      family: "invariant",
      check: "no third tick",
      sentence: "n1 ticked for the third time at 3 ms",
      atUs: ms(3),
    });
    expect(cluster.nowUs).toBe(ms(3));
    // The log line after the fact was never applied.
    expect(traceLines(cluster, "n1").slice(-2)).toEqual(["timer tick", "fact tick"]);
    expect(cluster.trace.at(-1)).toMatchObject({ kind: "violation", check: "no third tick", node: "" });
  });

  it("that fails first wins, and `end` is not asked after a violation", () => {
    const lines: string[] = [];
    const both = (name: string): Invariant =>
      invariant(name, (fail) => ({ facts: { tick: () => fail(`${name} failed`) }, end: () => void lines.push("end") }));
    const cluster = boot({ n1: ticking }, { invariants: [both("first"), both("second")] });
    cluster.runUntil(ms(50));
    cluster.end();
    expect([cluster.stop?.sentence, lines]).toEqual(["first failed", []]);
  });

  it("may fail at a crash, at the heal, at the end, or before anything has happened", () => {
    const failsAt = (part: Partial<Record<keyof Monitor, unknown>>, fail: (sentence: string) => void): Monitor =>
      Object.fromEntries(Object.keys(part).map((key) => [key, () => fail(key)]));
    for (const part of ["onStart", "onCrash", "onRestart", "onClientCrash", "onClientRestart", "onHeal", "end"] as const) {
      const invariants = [invariant("x", (fail) => failsAt({ [part]: true }, fail))];
      const cluster = boot({ n1: {} }, { clients: 1, invariants });
      cluster.crash("f", "n1");
      cluster.crash("f", "c1");
      cluster.heal();
      cluster.end();
      expect(cluster.stop?.sentence).toBe(part);
    }
    const failsAtOnce = invariant("x", (fail) => {
      fail("at once");
      return {};
    });
    const early = build({ n1: {} }, { invariants: [failsAtOnce] });
    expect(early.stop?.sentence).toBe("at once");
  });

  it("that throws is reported as a broken monitor, not as a violation of its invariant", () => {
    const thrown = (monitor: Monitor, setup: Setup = {}): unknown => {
      const cluster = boot({ n1: ticking }, { invariants: [invariant("election safety", () => monitor)], ...setup });
      cluster.runUntil(ms(1));
      cluster.end();
      return cluster.stop;
    };
    const oh = (): never => {
      throw new TypeError("no such term");
    };
    expect(thrown({ facts: { tick: oh } })).toMatchObject({
      family: "contract",
      check: "contract",
      sentence: 'the monitor of "election safety" threw at the fact "tick" of n1: TypeError: no such term',
      atUs: ms(1),
    });
    expect(thrown({ end: oh })).toMatchObject({
      sentence: 'the monitor of "election safety" threw at end: TypeError: no such term',
    });
    expect(thrown({ onStart: oh })).toMatchObject({
      sentence: 'the monitor of "election safety" threw at onStart of n1: TypeError: no such term',
    });
    const leader: Selector = { states: "", track: () => ({ facts: { tick: oh }, current: () => undefined }) };
    expect(thrown({}, { selectors: { leader } })).toMatchObject({
      sentence: 'the selector "leader" threw at the fact "tick" of n1: TypeError: no such term',
    });
  });
});

describe("a selector", () => {
  const last: Selector = {
    states: "the node that ticked last",
    track: () => {
      let node: NodeId | undefined;
      return {
        facts: {
          tick: (_: never, source) => {
            node = source.node;
          },
        },
        onCrash: () => {
          node = undefined;
        },
        current: () => node,
      };
    },
  };

  it("points where the facts say, and nowhere when nothing fits", () => {
    const cluster = boot({ n1: ticking, n2: {} }, { selectors: { last } });
    expect(cluster.select("last")).toBeUndefined();
    cluster.runUntil(ms(1));
    expect([cluster.select("last"), cluster.select("lost")]).toEqual(["n1", undefined]);
    cluster.crash("f", "n2");
    expect(cluster.select("last")).toBeUndefined();
  });

  it("hears before the invariants do, so that they never disagree", () => {
    let cluster: ReturnType<typeof build> | undefined;
    const pointed: unknown[] = [];
    const asks = invariant("asks", () => ({ facts: { tick: () => void pointed.push(cluster!.select("last")) } }));
    cluster = boot({ n1: ticking }, { selectors: { last }, invariants: [asks] });
    cluster.runUntil(ms(1));
    expect(pointed).toEqual(["n1"]);
  });
});

describe("a goal", () => {
  it("is reached once, however often it is marked", () => {
    const cluster = boot(
      { n1: { onStart: (ctx) => void [ctx.sometimes("first"), ctx.sometimes("first")] } },
      { goals: ["first", "second"] },
    );
    expect([...cluster.goals]).toEqual(["first"]);
    expect(records(cluster, "goal").map(({ name }) => name)).toEqual(["first"]);
  });
});

describe("what inspect shows", () => {
  it("is what the node returns, or nothing while it is down", () => {
    const cluster = boot({ n1: {}, n2: {} }, { clients: 1 });
    cluster.crash("f", "n2");
    expect(Object.keys(cluster.inspect())).toEqual(["n1", "n2"]);
    expect(cluster.inspect()["n2"]).toBeNull();
  });
});

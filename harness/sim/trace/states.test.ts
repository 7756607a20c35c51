/** What a trace keeps of the nodes' states: after each handler what has changed, as plain data, at no price for the run. */

import { describe, expect, it } from "vitest";
import type { Context, Node } from "../../protocol.ts";
import { Cluster } from "../cluster.ts";
import { roots } from "../core/chance.ts";
import { stormy } from "../testing/stormy.ts";
import { records } from "../testing/world.ts";
import { toDisplayValue } from "./shown.ts";

/** Counts its ticks, and shows what `inspect` says. */
class Counter implements Node {
  ticks = 0;
  private readonly ctx: Context;
  private readonly look: (node: Counter) => unknown;

  constructor(ctx: Context, look: (node: Counter) => unknown) {
    this.ctx = ctx;
    this.look = look;
  }

  onStart(): void {
    this.ctx.setTimer("tick", 10);
  }

  onTimer(): void {
    this.ticks++;
    if (this.ticks < 3) this.ctx.setTimer("tick", 10);
  }

  onMessage(): void {}

  inspect(): unknown {
    return this.look(this);
  }

  get context(): Context {
    return this.ctx;
  }
}

function counting(
  look: (node: Counter) => unknown,
  options: { readonly trace?: boolean; readonly states?: boolean } = {},
): Cluster {
  const cluster = new Cluster({
    roots: roots(1),
    servers: [{ id: "n1", role: "server" }],
    clients: [],
    conditions: { latency: { kind: "constant", us: 1000 }, lossPpm: 0, duplicatePpm: 0 },
    policy: { target: "any", tryMs: 10, timeoutMs: 10, retry: false },
    create: (ctx) => new Counter(ctx, look),
    invariants: [],
    selectors: {},
    goals: [],
    trace: true,
    ...options,
  });
  cluster.boot();
  return cluster;
}

describe("the states in a trace", () => {
  it("are the fields that a handler changed, each at the record of what it was called for", () => {
    const cluster = counting(({ ticks }) => ({ ticks, even: ticks % 2 === 0, steady: "yes" }));
    cluster.runUntil(25_000);
    const [first, second] = records(cluster, "timer").map(({ n }) => n);
    expect(cluster.nodeStates).toEqual([
      { n: 1, node: "n1", first: true, changed: { ticks: 0, even: true, steady: "yes" } },
      { n: first, node: "n1", first: false, changed: { ticks: 1, even: false } },
      { n: second, node: "n1", first: false, changed: { ticks: 2, even: true } },
    ]);
  });

  it("begin again with each incarnation, and say which fields are gone", () => {
    const cluster = counting(({ ticks }) => (ticks === 0 ? { ticks, young: true } : { ticks }));
    cluster.runUntil(15_000);
    cluster.crash("f", "n1");
    cluster.restart("f", "n1");
    expect(cluster.nodeStates.map(({ first, gone }) => [first, gone])).toEqual([
      [true, undefined],
      [false, ["young"]],
      [true, undefined],
    ]);
  });

  it("share what a handler has left unchanged, also if inspect() builds it again", () => {
    const rows = (ticks: number) => Array.from({ length: 100 }, (_, id) => ({ id, copy: { version: id === 50 ? ticks : 0 } }));
    const cluster = counting(({ ticks }) => ({ rows: rows(ticks) }));
    cluster.runUntil(50_000);
    const versions = cluster.nodeStates.map(({ changed }) => changed["rows"] as object[]);
    expect(versions).toEqual([0, 1, 2, 3].map(rows));
    expect(new Set(versions.flat()).size).toBe(103);
  });

  it("are not collected unless requested", () => {
    let asked = 0;
    for (const options of [{ trace: false }, { states: false }]) {
      const cluster = counting(() => ({ asked: ++asked }), options);
      cluster.runUntil(50_000);
      expect([cluster.nodeStates, asked]).toEqual([[], 0]);
    }
  });

  it("survive an inspect() that cannot be asked: it throws, reaches for ctx, or for the clock on the wall", () => {
    for (const [look, why] of [
      [() => Number.parseFloat("x").toFixed(1000), /toFixed/],
      [(node: Counter) => node.context.fact("seen", {}), /ctx.fact was used in inspect/],
      [(node: Counter) => node.context.disk.read("term"), /ctx.disk.read was used in inspect/],
    ] as const) {
      const cluster = counting(look);
      cluster.runUntil(50_000);
      expect(cluster.stop).toBeUndefined();
      expect(cluster.nodeStates).toEqual([
        { n: 1, node: "n1", first: true, changed: { "inspect() failed": expect.stringMatching(why) } },
      ]);
    }
  });

  it("change nothing: the digest of a storm is the same with and without them", () => {
    expect(stormy(3, true).nodeStates.length).toBeGreaterThan(20);
    expect(stormy(3, true).digestText()).toBe(stormy(3, false).digestText());
  });
});

describe("what is shown of a value", () => {
  it("is plain data, whatever it was", () => {
    const circle: Record<string, unknown> = { name: "c" };
    circle["self"] = circle;
    expect(
      toDisplayValue({
        map: new Map([["a", 1]]),
        set: new Set([1n]),
        nan: Number.NaN,
        f: () => 1,
        gone: undefined,
        circle,
        list: [() => 1],
      }),
    ).toEqual({ map: { a: 1 }, set: [1n], nan: "NaN", circle: { name: "c", self: "(again)" }, list: ["(function)"] });
  });

  it("is truncated", () => {
    let deep: unknown = 0;
    for (let i = 0; i < 50; i++) deep = [deep];
    expect(JSON.stringify(toDisplayValue(deep)).length).toBeLessThan(40);
    expect(toDisplayValue(Array.from({ length: 1000 }, (_, i) => i))).toHaveLength(201);
  });
});

describe("a clock that a fault moves", () => {
  it("appears in the trace with its error", () => {
    const cluster = counting(({ ticks }) => ({ ticks }));
    cluster.jumpClock("jump", "n1", 250_000);
    cluster.drift("drift", "n1", 5_000);
    cluster.heal();
    expect(records(cluster, "clock")).toMatchObject([
      { node: "n1", offsetUs: 250_000, ppm: 0, by: "jump" },
      { node: "n1", offsetUs: 250_000, ppm: 5_000, by: "drift" },
      { node: "n1", offsetUs: 250_000, ppm: 0 },
    ]);
  });
});

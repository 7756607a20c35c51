/**
 * Four kinds of bug that only extreme values reveal. Each has a small protocol whose bug is found only if the scenario enables
 * them.
 */

import { describe, expect, it } from "vitest";
import { protocols } from "../../../protocols/index.ts";
import { faults } from "../../faults/index.ts";
import type { Context, Node, Protocol, Request } from "../../protocol.ts";
import { shrink } from "../../run/failure/shrink/shrink.ts";
import { prepare } from "../../run/prepare.ts";
import { runOnce, runTraced } from "../../run/simulate.ts";
import { asExplicit, loadScenario, why, writeExplicit } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";

type Server = (ctx: Context) => Partial<Node<{ at: number }>>;
type World = ReturnType<typeof world>;

/** A server that responds to every request, unless `more` says otherwise. It states the fact "bug" when it goes wrong. */
function world(more: Server, text: string) {
  const protocol: Protocol = {
    name: "toy",
    description: "",
    paper: "",
    transport: "datagram",
    roles: [{ name: "server", default: 3, min: 1 }],
    workloads: ["counter"],
    client: { target: "sticky", tryMs: 2_000, timeoutMs: 2_000, retry: false },
    tolerates: protocols[0]!.tolerates,
    invariants: [],
    mutants: [],
    create: (ctx) => ({ onMessage() {}, onRequest: (request) => ctx.reply(request, 0), ...more(ctx) }),
  };
  const catalogue = { protocols: [protocol], workloads, faults };
  const head = "protocol: toy\nworkload: { counter: { operations: 20, within: 2s } }\npromises: [{ never: bug }]\n";
  const scenario = { ...loadScenario(head + text, "toy.yaml", catalogue), check: [] };
  return { catalogue, scenario, prepared: prepare(scenario, catalogue) };
}

const seeds = Array.from({ length: 60 }, (_, i) => i + 1);
const failing = ({ prepared }: World) => seeds.filter((seed) => runOnce(prepared, seed).violation?.check === "never bug");

describe("a retention time that is no timer", () => {
  const forgets: Server = (ctx) => {
    const heard = new Map();
    return {
      onStart: () => ctx.setTimer("beat", 200),
      onTimer() {
        ctx.broadcast({});
        ctx.setTimer("beat", 200);
      },
      onMessage(from) {
        if (ctx.elapsed() - (heard.get(from) ?? Infinity) > 15_000) ctx.fact("bug");
        heard.set(from, ctx.elapsed());
      },
    };
  };
  const crashes = "faults: [{ crash: any, every: 200ms..400ms, for: 50ms..100ms }]\n";

  it("runs out when the scenario allows an outage that long, although all servers crash often", () => {
    const { prepared } = world(forgets, `${crashes}longest-outage: 20s`);
    const fails = (seed: number): boolean => runOnce(prepared, seed).violation?.check === "never bug";
    expect(Array.from({ length: 200 }, (_, i) => i + 1).some(fails)).toBe(true);
  });

  it("and no outage is longer than the scenario says", () => {
    const longest = ({ prepared }: World) =>
      Math.max(
        ...seeds.flatMap((seed) => prepared.plan(seed).faults.map(({ fault, forUs }) => (fault === "crash" ? forUs! : 0))),
      );
    expect(longest(world(forgets, crashes))).toBeLessThanOrEqual(100_000);
    expect(longest(world(forgets, `${crashes}longest-outage: 20s`))).toBeLessThanOrEqual(20_000_000);
  });

  it("needs an outage to stretch", () => {
    expect(() => world(forgets, "longest-outage: 20s")).toThrow("there is no outage to stretch");
  });
});

describe("a margin that is a little too small for the stated drift", () => {
  // Two clocks differ by 2 % at the most, and this allows for 1.99 %.
  const compares: Server = (ctx) => ({
    onStart: () => ctx.setTimer("tell", 1_500),
    onTimer: () => ctx.broadcast({ at: ctx.elapsed() }),
    onMessage(_, { at }) {
      if (Math.abs(ctx.elapsed() - 1 - at) > 1_500 * 0.0199) ctx.fact("bug");
    },
  });
  const drift = (share: string) => `network: { latency: 1ms }\nfaults: [{ clock-drift: all, by: -${share}..${share}, at: 0s }]\n`;

  it("is found with two clocks at opposite bounds, which a uniform draw does not reach", () => {
    expect(failing(world(compares, drift("1%"))).length).toBeGreaterThan(5);
    expect(failing(world(compares, `${drift("1%")}strategy: random`))).toEqual([]);
  });

  it("and no clock goes beyond its bound", () => {
    expect(failing(world(compares, drift("0.98%")))).toEqual([]);
  });
});

describe("a server that expects one request of a client at a time", () => {
  const slow: Server = (ctx) => {
    const open = new Set();
    return {
      onRequest(request) {
        if (open.has(request.client)) ctx.fact("bug");
        open.add(request.client);
        ctx.setTimer(`answer ${request.client}`, 200, request);
      },
      onTimer(_, data) {
        const request = data as Request;
        open.delete(request.client);
        ctx.reply(request, 0);
      },
    };
  };

  it("is found by impatient clients only", () => {
    expect(failing(world(slow, "nodes: 1"))).toEqual([]);
    expect(failing(world(slow, "nodes: 1\nclients: { impatient: 10% }")).length).toBeGreaterThan(0);
  });
});

describe("a range of sizes", () => {
  const even: Server = (ctx) => ({ onStart: () => (ctx.nodes().length === 4 ? ctx.fact("bug") : undefined) });
  const ranged = world(even, "nodes: 3..5\nfaults: [{ crash: any, every: 200ms..400ms }]");
  const { prepared, scenario, catalogue } = ranged;

  it("gives each run a cluster of its own, and faults that fit it", () => {
    const sizes = seeds.map((seed) => {
      const { servers, explicit } = asExplicit(scenario, seed, prepared.plan(seed), catalogue);
      for (const { params } of explicit!.plan.faults)
        for (const node of (params["nodes"] ?? []) as string[]) expect(servers.map(({ id }) => id)).toContain(node);
      return servers.length;
    });
    expect(new Set(sizes)).toEqual(new Set([3, 4, 5]));
    expect(failing(ranged)).toEqual(seeds.filter((_, i) => sizes[i] === 4));
    expect(why(scenario, catalogue)).toContain("3 to 5 nodes run toy");
  });

  it("is written into a counterexample as the size that was drawn, shrunk or not", () => {
    const seed = failing(ranged)[0]!;
    const run = runTraced(prepared, seed);
    const text = writeExplicit(asExplicit(scenario, seed, run.plan, catalogue), catalogue);
    expect(text).toContain("nodes: [n1, n2, n3, n4]");
    expect(runOnce(prepare(loadScenario(text, "again.yaml", catalogue), catalogue), seed).digest).toBe(run.digest);
    expect(shrink(prepared, catalogue, seed, run).before.nodes).toBe(4);
  });

  it.each([
    ["nodes: 5..3", "the range 5..3 is reversed; did you mean 3..5?"],
    ["nodes: 0..3", "toy needs at least 1 node, found 0"],
    ["nodes: 3-5", "a range such as 3..5"],
    ["nodes: 3..5\nfaults: [{ crash: n4 }]", '"n4"'],
  ])("refuses %j", (text, message) => {
    expect(() => world(even, text)).toThrow(message);
  });
});

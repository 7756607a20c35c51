import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { SitePass } from "../../sim/servers/delays.ts";
import type { Cluster, Params } from "../fault.ts";
import { FakeWorld } from "../testing/fake-world.ts";
import { delayThread, isChosen, pickRange } from "./delay-thread.ts";

const cluster: Cluster = {
  servers: ["n1", "n2"].map((id) => ({ id, role: "server" })),
  clients: ["c1"],
  selectors: [],
  hasGoroutines: true,
};

function paramsOf(options: object): Params {
  const item = delayThread.schema.parse({ "delay-thread": "n1", ...options });
  expect(delayThread.check(item, cluster)).toEqual([]);
  return fc.sample(delayThread.draw(item, cluster), { numRuns: 1, seed: 1 })[0]!;
}

function begin(options: object) {
  const world = new FakeWorld(cluster);
  const end = delayThread.begin(world, "a", paramsOf(options), 10_000_000);
  return { world, end, rule: world.delayRules.get("n1")! };
}

const at = (line: string, more: Partial<SitePass> = {}): SitePass => ({
  line,
  operation: "Lock",
  isOwn: true,
  passes: 1_000,
  siteCount: 1_000,
  ...more,
});

describe("a fault with lines", () => {
  test("delays only those lines, on its own node, until it ends", () => {
    const { world, rule, end } = begin({ lines: ["store.go:88"], extra: "9ms" });
    expect([...world.delayRules.keys()]).toEqual(["n1"]);
    for (const line of ["store.go:88", "kv/store.go:88"]) {
      expect(rule.delayAt(at(line))).toBeGreaterThan(0);
      expect(rule.delayAt(at(line))).toBeLessThanOrEqual(9_000);
    }
    for (const line of ["store.go:8", "store.go:880", "restore.go:88"]) expect(rule.delayAt(at(line))).toBeUndefined();
    end();
    expect(world.delayRules.size).toBe(0);
  });

  test("shortens a delay that would last long after the heal", () => {
    const { world, rule } = begin({ lines: ["store.go:88"], extra: "60s", inside: "kill" });
    Object.assign(world, { plannedHealUs: world.nowUs + 1_000_000 });
    expect(rule.delayAt(at("store.go:88"))).toBe(1_200_000);
  });

  test("lets a loop through a line run for half of the time", () => {
    const { world, rule } = begin({ lines: ["store.go:88"], extra: "4ms" });
    let delayedUs = 0;
    while (world.nowUs < 300_000) {
      const us = rule.delayAt(at("store.go:88"))!;
      delayedUs += us;
      world.pass(us || 1_000);
    }
    expect(delayedUs / world.nowUs).toBeCloseTo(0.5, 1);
  });
});

describe("a stop inside a delay", () => {
  function delayOnce() {
    const begun = begin({ lines: ["store.go:88"], extra: "9ms", inside: "kill" });
    begun.world.pass(50_000);
    expect(begun.world.isUp("n1")).toBe(true);
    begun.rule.onDelay(begun.rule.delayAt(at("store.go:88"))!);
    return begun;
  }

  test("comes just before the goroutine would continue, and the node restarts without delays", () => {
    const { world } = delayOnce();
    world.pass(8_900);
    expect(world.isUp("n1")).toBe(true);
    world.pass(99);
    expect(world.isUp("n1")).toBe(false);
    world.pass(200_000);
    expect([world.isUp("n1"), world.delayRules.size]).toEqual([true, 0]);
  });

  test.each([
    ["before the stop", 1_000],
    ["while the node is down", 9_000],
  ])("leaves the node up if the fault ends %s", (_when, us) => {
    const { world, end } = delayOnce();
    world.pass(us);
    end();
    for (let ms = 0; ms < 300; ms++, world.pass(1_000)) expect(world.isUp("n1")).toBe(true);
  });
});

describe("the choice of lines", () => {
  const lines = Array.from({ length: 1_000 }, (_, i) => `store.go:${i}`);
  const picks = Array.from({ length: 100 }, (_, i) => (i * pickRange) / 100);
  const meanCount = (more: Partial<SitePass>): number =>
    picks.flatMap((pick) => lines.filter((line) => isChosen(at(line, more), 4, pick))).length / picks.length;

  test("takes about `count` of the lines that run all the time", () => {
    expect(meanCount({})).toBeCloseTo(4, 0);
  });

  test("prefers lines that run rarely, and the project's own", () => {
    expect(meanCount({ passes: 1 })).toBeGreaterThan(4 * meanCount({}));
    expect(meanCount({ isOwn: false })).toBeLessThan(meanCount({}) / 2);
  });
});

test("shrinking replaces the choice by lines, and can reach each single line", () => {
  const pinned = delayThread.pinLines!(paramsOf({ count: 8, pick: 5, extra: "1ms" }), ["a.go:1", "b.go:2", "c.go:3"]);
  expect(pinned).not.toHaveProperty("pick");
  const reachable = (params: Params): Params[] => [
    params,
    ...delayThread.simpler(params, cluster).flatMap((one) => reachable(one.params)),
  ];
  const lists = reachable(pinned).map((params) => String(Object(params).lines));
  expect(lists).toEqual(expect.arrayContaining(["a.go:1", "b.go:2", "c.go:3"]));
});

describe("a fault with threads", () => {
  function beginOnThreads(options: object) {
    const threaded = { ...cluster, hasThreads: true };
    const item = delayThread.schema.parse({ "delay-thread": "n1", extra: "9ms", ...options });
    expect(delayThread.check(item, threaded)).toEqual([]);
    const params = fc.sample(delayThread.draw(item, threaded), { numRuns: 1, seed: 1 })[0]!;
    const world = new FakeWorld(threaded);
    delayThread.begin(world, "a", params, 10_000_000);
    return { params, rule: world.delayRules.get("n1")! };
  }
  const calling = (thread: string, call = "before write"): SitePass => at(`${thread} ${call}`, { thread, threadCount: 200 });

  test("knows a thread by its full name, or by its start", () => {
    const { rule } = beginOnThreads({ threads: ["SyncThread:2", "CommitProcessor:1", "pool*"] });
    for (const name of ["SyncThread:*", "CommitProcessor", "pool-*-thread-*"])
      expect(rule.delayAt(calling(name))).toBeGreaterThan(0);
    expect(rule.delayAt(calling("Sync"))).toBeUndefined();
    expect(rule.delayAt(at("main.c:3", { thread: "SyncThread:*" }))).toBeUndefined();
  });

  test("chooses whole threads, and shrinking names them", () => {
    const { rule, params } = beginOnThreads({ threads: "any", count: 20 });
    const names = Array.from({ length: 200 }, (_, i) => `t${i}`);
    const chosenAt = (call: string): string[] => names.filter((name) => rule.delayAt(calling(name, call)) !== undefined);
    const chosen = chosenAt("before write");
    expect(chosen.length).toBeGreaterThan(8);
    expect(chosen.length).toBeLessThan(40);
    expect(chosenAt("after futex")).toEqual(chosen);
    const pinned = delayThread.pinLines!(params, ["t1 after futex"], ["t1"]);
    expect(delayThread.explicit(pinned)).toEqual({ "delay-thread": "n1", threads: ["t1"], extra: "9ms" });
  });
});

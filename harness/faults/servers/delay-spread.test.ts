/** Which passes a fault with `spread` delays. */

import { expect, test } from "vitest";
import { stream } from "../../sim/core/chance.ts";
import type { SitePass } from "../../sim/servers/delays.ts";
import type { Cluster } from "../fault.ts";
import { FakeWorld } from "../testing/fake-world.ts";
import { delayThread } from "./delay-thread.ts";

const cluster: Cluster = { servers: [{ id: "n1", role: "server" }], clients: [], selectors: [], hasThreads: true };
const [lock, write] = ["db before pthread_mutex_lock", "db before write"];

/** Two points alternate. One pass in 200 of the lock comes from another call site. */
function delaysWith(options: object) {
  const world = new FakeWorld(cluster);
  world.draw = stream("spread");
  delayThread.begin(world, "a", { nodes: ["n1"], spread: 2, extraUs: 5_000, ...options }, undefined);
  const delays: (SitePass & { readonly fromUs: number; readonly toUs: number })[] = [];
  for (let i = 1; i <= 40_000; i++) {
    const pass = { line: i % 2 ? write : lock, callSite: i % 400 ? 0 : 1, operation: "", isOwn: true, passes: i, siteCount: 2 };
    const us = world.delayRules.get("n1")!.delayAt(pass);
    if (us) delays.push({ ...pass, fromUs: world.nowUs, toUs: world.nowUs + us });
    world.pass(50);
  }
  return delays;
}

test("delays one point at a time, and a rare call site far more often than its share", () => {
  const delays = delaysWith({});
  expect(new Set(delays.map(({ line }) => line)).size).toBe(2);
  expect(delays.filter(({ passes }) => passes > 30_000).length).toBeGreaterThan(3);
  for (const { fromUs, line } of delays) {
    const waiting = delays.filter((other) => other.fromUs <= fromUs && fromUs < other.toUs);
    expect(waiting.length).toBeLessThanOrEqual(2);
    expect(waiting.filter((other) => other.line !== line)).toEqual([]);
  }
  expect(delays.filter(({ callSite }) => callSite === 1).length).toBeGreaterThan(delays.length / 40);
});

test("with lines, keeps exactly the delays at those lines", () => {
  expect(delaysWith({ lines: [lock] })).toEqual(delaysWith({}).filter(({ line }) => line === lock));
});

test("is refused together with another choice, and for Go", () => {
  const item = { "delay-thread": "n1", spread: 2 };
  expect(delayThread.check(item, cluster)).toEqual([]);
  expect(delayThread.check({ ...item, count: 2 }, cluster)).toMatchObject([{ code: "either-or" }]);
  expect(delayThread.check(item, { ...cluster, hasThreads: false, hasGoroutines: true })).toMatchObject([{ path: ["spread"] }]);
});

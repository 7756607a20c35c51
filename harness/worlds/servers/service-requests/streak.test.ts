/** The final requests to models of a service. It has 20 s to settle, and 120 s more. */

import { expect, it } from "vitest";
import { finish } from "../../../sim/index.ts";
import { requests } from "../../../workloads/requests.ts";
import type { Setup } from "../../world.ts";
import { Streak } from "./streak.ts";
import { findCalmFailures } from "./without-faults.ts";

const second = 1_000_000;
const timeout = "no answer";
const scenario = { clients: ["c1", "c2", "c3"], workload: {}, services: [{ name: "web", nodes: ["web"] }] };
const setup = { scenario, workload: requests } as unknown as Setup;

/** Returns the error of a request, or false. */
type Model = (request: { nth: number; seconds: number; entry: string }) => string | false;

function clusterOf(model: Model) {
  let entry = "";
  const cluster = {
    nowUs: 0,
    operations: [] as { invokedAtUs: number; outcome: string }[],
    firstEffectsUs: new Map(),
    routes: {
      servers: ["a", "b"],
      direct(_id: string, server: string): void {
        entry = server;
      },
    },
    avoidDamagedServers(): void {},
    offer(invokedAtUs: number, client: string, id: string, op: unknown): void {
      const reason = model({ nth: cluster.operations.length, seconds: invokedAtUs / second, entry });
      const returnedAtUs = invokedAtUs + (reason === timeout ? 5 * second : 1_000);
      const operation = { id, op, client: { id: client }, invokedAtUs, returnedAtUs, reason, outcome: "open" };
      cluster.operations.push(operation);
      open.add(operation);
    },
    linger(forUs: number): void {
      cluster.nowUs += forUs;
      for (const one of open) {
        if (one.returnedAtUs > cluster.nowUs) continue;
        one.outcome = one.reason ? "info" : "ok";
        open.delete(one);
      }
    },
    runWhile(_untilUs: number, condition: () => boolean): void {
      while (condition()) cluster.linger(second / 10);
    },
  };
  const open = new Set<{ returnedAtUs: number; outcome: string; reason: string | false }>();
  return cluster;
}

function settle(model: Model, restartedByUs?: (nowUs: number) => number, seeksRelapse = false) {
  const cluster = clusterOf(model);
  const times = { endUs: 20 * second, extraUs: 120 * second };
  const streak = new Streak(setup, cluster as never, {
    ...times,
    seeksRelapse,
    restartedByUs: () => restartedByUs?.(cluster.nowUs) ?? 0,
  });
  return { ...streak.run(), isLate: streak.isLate, sent: cluster.operations };
}

function poolBehindProxy(): Model {
  let dead = 100;
  return ({ seconds }) => (seconds < 100 ? "HTTP 502" : dead-- > 0 && "HTTP 500");
}

it.each<[string, Model, boolean]>([
  ["works", () => false, false],
  ["has 100 dead connections", ({ nth }) => nth < 100 && "HTTP 500", false],
  ["has them in one of four workers", ({ nth }) => nth < 400 && nth % 4 === 0 && "HTTP 500", true],
  ["waits on each of them", ({ nth }) => nth < 100 && timeout, true],
  ["gets to them only after 100 s", poolBehindProxy(), true],
  ["recovers just in time", ({ seconds }) => seconds < 139.9 && "HTTP 502", true],
])("passes a service that %s", (_name, model, isLate) => {
  const { sent, ...result } = settle(model);
  expect(result).toMatchObject({ waitingClients: [], isLate });
  expect(sent.slice(-32).filter(({ outcome }) => outcome === "ok")).toHaveLength(32);
  const gapsUs = sent.slice(1).map((one, i) => one.invokedAtUs - sent[i]!.invokedAtUs);
  expect(Math.min(...gapsUs)).toBe(second / 10);
});

it.each<[string, Model, number, number]>([
  ["always fails", ({ nth }) => `HTTP 500: request id${nth}`, 32, 140],
  ["hangs", () => timeout, 32, 140],
  ["fails in every other request", ({ nth }) => nth % 2 === 0 && "HTTP 500", 16, 280],
  ["fails at one entry", ({ entry }) => entry === "b" && "HTTP 500", expect.any(Number), 280],
])("gives up on a service that %s, after few requests", (_name, model, failed, most) => {
  const { failing, sent } = settle(model);
  expect(failing).toMatchObject({ failed, of: 32 });
  expect(sent.length).toBeLessThan(most);
});

it("does not pass by luck if requests reach one broken worker of six at random", () => {
  for (let seed = 1; seed <= 20; seed++) {
    const { failing } = settle(({ nth }) => (finish(10_000 * seed + nth) >>> 0) % 6 === 0 && "HTTP 500");
    expect(failing, `seed ${seed}`).toBeDefined();
  }
});

it("waits for a back-off, but not for one after another", () => {
  const late: Model = ({ seconds }) => seconds < 300 && "refused";
  expect(settle(late).failing).toBeDefined();
  expect(settle(late, () => 320 * second).failing).toBeUndefined();
  expect(settle(late, (nowUs) => nowUs + 30 * second).failing).toBeDefined();
});

it("finds a rate limit without faults, and allows for a warm-up", () => {
  const find = (model: Model) => findCalmFailures(setup, clusterOf(model) as never);
  expect(find(({ nth }) => nth >= 100 && "HTTP 429")).toMatch(/^8 of 92 requests failed without any fault.*429$/);
  expect(find(({ nth }) => nth < 4 && timeout)).toBeUndefined();
});

/** Models a proxy that avoids a replica for this many seconds after each failure. */
function avoiding(forSeconds: number, brokenSeconds = Number.POSITIVE_INFINITY): Model {
  let retrySeconds = 0;
  return ({ seconds }) => {
    if (seconds < retrySeconds || seconds >= brokenSeconds) return false;
    retrySeconds = seconds + forSeconds;
    return "HTTP 504";
  };
}

it.each([10, 30])("finds a broken replica that a proxy tries every %i s, unless it recovers in time", (seconds) => {
  expect(settle(avoiding(seconds), undefined, true).failing?.failed).toBeGreaterThan(2);
  expect(settle(avoiding(seconds, 130), undefined, true).failing).toBeUndefined();
});

it("allows for a single relapse after the deadline", () => {
  const model: Model = ({ seconds }) => (seconds < 135 || Math.floor(seconds) === 160) && "HTTP 502";
  expect(settle(model, undefined, true).failing).toBeUndefined();
});

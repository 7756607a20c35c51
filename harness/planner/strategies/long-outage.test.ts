import { expect, it } from "vitest";
import { runInProcess } from "../../campaign/in-process.ts";
import type { Protocol } from "../../protocol.ts";
import { prepare } from "../../run/prepare.ts";
import type { Prepared } from "../../run/prepared.ts";
import { runOnce } from "../../run/simulate.ts";
import { tiny } from "../../run/testing/tiny.ts";
import { asExplicit, loadScenario, writeExplicit } from "../../scenario/index.ts";
import type { Plan } from "../../worlds/scenario.ts";

const general = "clients: 2\nfaults: [tolerated]\n";
const seeds = Array.from({ length: 40 }, (_, i) => 7 * (i + 1));

/** A server must hear from a peer after each start. `waitMs` is the time until its next attempt, if any. */
function joining(waitMs: (attempt: number) => number | undefined): ReturnType<typeof tiny> {
  const create: Protocol["create"] = (ctx) => {
    let joined = false;
    let attempts = 0;
    const join = (): void => {
      const ms = waitMs(attempts++);
      if (joined || ms === undefined) return;
      ctx.broadcast({ type: "join" });
      ctx.setTimer("join", ms);
    };
    return {
      onStart: join,
      onTimer: join,
      onMessage(from, message) {
        if (Object(message).type === "join") ctx.send(from, { type: "welcome" });
        else joined = true;
      },
      onRequest: (request) => ctx.reply(request, null),
      inspect: () => ({ joined }),
    };
  };
  return tiny({ create }, `${general}invariants: [{ equal-at-end: joined }]`);
}

const failing = (prepared: Prepared): number[] => seeds.filter((seed) => runOnce(prepared, seed).verdict !== "valid");
const faultsOf = (prepared: Prepared) => seeds.flatMap((seed) => prepared.plan(seed).faults);
const longestUs = (prepared: Prepared): number => Math.max(...faultsOf(prepared).map(({ forUs = 0 }) => forUs));

it("finds a server that stops retrying after 5 s, and saves a run that repeats", () => {
  const prepared = joining((attempt) => (attempt < 50 ? 100 : undefined));
  const { scenario, catalogue } = prepared;
  const [seed] = failing(prepared) as [number];
  const saved = writeExplicit(asExplicit(scenario, seed, prepared.plan(seed), catalogue), catalogue);
  const { digest, violation } = runOnce(prepared, seed);
  expect(violation?.check).toBe("equal-at-end joined");
  expect(runOnce(prepare(loadScenario(saved, "b.yaml", catalogue), catalogue), seed)).toMatchObject({ digest, violation });
});

it.each<[string, (attempt: number) => number]>([
  ["doubles its wait", (attempt) => 100 * 2 ** attempt],
  ["triples its wait", (attempt) => 100 * 3 ** attempt],
  ["rests for two minutes after 50 attempts", (attempt) => (attempt % 50 === 49 ? 120_000 : 100)],
])("gives a server that %s the time to recover", (_, waitMs) => {
  const prepared = joining(waitMs);
  expect(failing(prepared)).toEqual([]);
  expect(failing({ ...prepared, plan: (seed) => ({ ...prepared.plan(seed), longOutage: undefined }) })).not.toEqual([]);
});

/** Each server announces itself every 4 s. It fails if a connection over which it has heard from a peer stays open and silent for 8 s. */
const listening: Protocol["create"] = (ctx) => ({
  onStart: () => ctx.setTimer("announce", 4_000),
  onTimer(name) {
    if (name !== "announce") throw new Error("an open connection was silent");
    ctx.broadcast({ type: "alive" });
    ctx.setTimer("announce", 4_000);
  },
  onMessage: (from) => ctx.setTimer(from, 8_000),
  onDisconnect: (peer) => ctx.cancelTimer(peer),
  onRequest: (request) => ctx.reply(request, null),
});

it("begins some outages in the steady state, and leaves a stream open and silent", () => {
  const prepared = tiny({ create: listening, transport: "stream", doesNotTolerate: ["pause"] }, general);
  expect(failing(prepared).length).toBeGreaterThanOrEqual(3);
  expect(faultsOf(prepared).filter(({ fault, forUs = 0 }) => fault === "disconnect" && forUs > 0)).toEqual([]);
});

it("lasts up to 30 s, four times the longest timer, or `longest-outage`", () => {
  const timed = (ms: number): Partial<Protocol> => ({
    create: (ctx) => ({ onStart: () => ctx.setTimer("expire", ms), onTimer() {}, onMessage() {}, onRequest() {} }),
  });
  const limits: [Prepared, number][] = [
    [tiny({}, general), 30e6],
    [tiny(timed(60_000), general), 240e6],
    [tiny(timed(86_400_000), general), 30e6],
    [tiny(timed(60_000), `${general}longest-outage: 8s`), 8e6],
  ];
  for (const [prepared, limitUs] of limits) {
    expect(longestUs(prepared)).toBeLessThanOrEqual(limitUs);
    expect(longestUs(prepared)).toBeGreaterThan(limitUs * 0.7);
  }
});

/** The plans of servers that set 20 timers every `beatMs`, and also one of five minutes. */
function busyPlans(beatMs: number, keys = ""): Plan[] {
  const create: Protocol["create"] = (ctx) => {
    const beat = (): void => {
      for (let i = 0; i < 20; i++) ctx.setTimer("beat", beatMs);
      ctx.setTimer("repair", 300_000);
    };
    return { onStart: beat, onTimer: beat, onMessage() {}, onRequest: (request) => ctx.reply(request, null) };
  };
  const prepared = tiny({ create }, general + keys);
  return seeds.map((seed) => prepared.plan(seed));
}

it("waits for a timer that no affordable outage outlasts", () => {
  for (const { healAtUs, longOutage } of busyPlans(80)) {
    expect(healAtUs).toBeLessThan(290e6);
    expect(longOutage?.timerUs).toBeGreaterThan(290e6);
  }
});

it("keeps an outage and its recovery within the budget of events", () => {
  // These servers take about 2,000 events per second, so 500 s are half of the budget.
  const extended = busyPlans(20, "longest-outage: 10m").filter(({ longOutage }) => longOutage);
  expect(extended).not.toEqual([]);
  for (const { healAtUs } of extended) expect(3 * healAtUs + 300e6).toBeLessThan(520e6);
  expect(busyPlans(10).filter(({ longOutage }) => longOutage)).toEqual([]);
});

it("uses only tolerated faults, and leaves a listed one at its time", () => {
  const keys = "faults: [tolerated, { name: mine, pause: n1, at: 1900ms, for: 50ms }]";
  const all = faultsOf(tiny({ doesNotTolerate: ["partition", "hold", "pause"] }, keys));
  expect(new Set(all.filter(({ forUs = 0 }) => forUs >= 3e6).map(({ fault }) => fault))).toEqual(new Set(["crash"]));
  expect(all.filter(({ id }) => id === "mine").map(({ atUs }) => atUs)).toEqual(seeds.map(() => 1_900_000));
});

it("moves no operation into a listed fault that follows the workload", () => {
  const prepared = tiny({}, "faults: [tolerated, { pause: n1, at: 4s, for: 50ms }]");
  const timesUs = seeds.flatMap((seed) => prepared.plan(seed).operations.map(({ atUs }) => atUs));
  expect(longestUs(prepared)).toBeGreaterThan(3e6);
  expect(Math.max(...timesUs)).toBeLessThan(4e6);
});

it("counts neither against `require` nor against `limits`", () => {
  const prepared = tiny({}, general);
  expect(seeds.filter((seed) => runOnce(prepared, seed).hasAddedFaults !== true)).toEqual([]);
  expect(longestUs(tiny({}, `${general}strategy: mixture\nlimits: { unavailable: 3s }`))).toBeLessThan(3e6);
});

it("states the longest outage and the cluster sizes of a pass", () => {
  const { scenario, catalogue } = tiny({}, `${general}nodes: 2..3`);
  const notesOf = (runs: number) => runInProcess(scenario, catalogue, { runs }).notes;
  expect(notesOf(1)).toContainEqual(expect.stringMatching(/^longest outage: (\d+ms|0s); cluster sizes .*: only \d$/));
  expect(notesOf(70)).toContainEqual(expect.stringMatching(/^longest outage: \d\d[.\d]*s; cluster sizes .*: 2, 3$/));
});

it("counts a pause as an outage", () => {
  const { scenario, catalogue } = tiny({ doesNotTolerate: ["crash", "partition", "hold"] }, general);
  expect(runInProcess(scenario, catalogue, { runs: 35 }).metrics.extent?.longestOutageUs).toBeGreaterThan(2e6);
});

it("says that a pass with `limits` had no long outages", () => {
  const { scenario, catalogue } = tiny({}, `${general}limits: { unavailable: 3s }`);
  expect(runInProcess(scenario, catalogue, { runs: 7 }).notes?.join()).toContain("not tested: long outages");
});

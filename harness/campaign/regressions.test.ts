/** A regression fails after edits that leave its bug, passes after the fix, and is stale once its faults do nothing. */

import { describe, expect, it } from "vitest";
import { variedPlan } from "../planner/variations.ts";
import type { Protocol, Request } from "../protocol.ts";
import { longestDurations, withStableCrashPoints } from "../run/failure/regression.ts";
import { prepare } from "../run/prepare.ts";
import { runOnce, runTraced } from "../run/simulate.ts";
import { type Catalogue, loadScenario, readSuite, regressionScenarios, writeExplicit } from "../scenario/index.ts";
import { runInProcess } from "./in-process.ts";
import { tinyCatalogue } from "./testing/tiny.ts";

/** A register that responds to a write after a delay, and unless it is fixed, before it has stored the value. */
function store({ delayMs = 100, logs = 0, isFixed = false } = {}, more: Partial<Protocol> = {}): Catalogue {
  type Write = Request<{ f: string; value: number }>;
  const create: Protocol["create"] = (ctx) => ({
    onMessage() {},
    onRequest(request: Write) {
      if (request.op.f === "read") ctx.reply(request, ctx.disk.read("value") ?? null);
      else ctx.setTimer("flush", delayMs, request);
    },
    onTimer(_, request: Write) {
      for (let i = 0; i < logs; i++) ctx.log("flushing");
      if (!isFixed) ctx.reply(request, null);
      ctx.disk.write("value", request.op.value);
      ctx.disk.sync();
      if (isFixed) ctx.reply(request, null);
    },
  });
  return tinyCatalogue(create, { client: { target: "any", tryMs: 300, timeoutMs: 300, retry: false }, ...more });
}

const head = "protocol: tiny\nclients: 1\nworkload: { register: { operations: 2, within: 1s } }";
const counterexample = (faults: string): string => `${head}
format: 3
network: { latency: 1ms }
seed: 7
heal: 400ms
faults: [${faults}]
plan:
  - { id: o1, client: c1, at: 0s, f: write, value: 1 }
  - { id: o2, client: c1, at: 300ms, f: read }`;
const crashAt = (cut: string): string => `{ name: fall, crash: n1, cut: { handler: timer flush, ${cut} }, at: 100ms, for: 1ms }`;
const lostWrite = counterexample(crashAt("after: 1"));

function scenariosOf(text: string, catalogue: Catalogue, keys = "") {
  const [entry] = readSuite(`suite: { regressions: [{ file: a.yaml, seed: 7, ${keys} }] }`, "s.yaml")!;
  return regressionScenarios(entry!, loadScenario(text, "a.yaml", catalogue), "s.yaml", catalogue);
}

const campaignsOf = (text: string, catalogue: Catalogue, keys = "") =>
  scenariosOf(text, catalogue, keys).map((scenario) => runInProcess(scenario, catalogue, { shrinkBudget: 0 }));
const codesOf = (...args: Parameters<typeof campaignsOf>) => campaignsOf(...args).map(({ code }) => code);

describe("a regression", () => {
  it("is stale if one of its faults waits for a message that no longer exists", () => {
    const waiting = counterexample(`${crashAt("after: 1")}, { name: late, crash: n1, after: { send: Flush }, for: 1ms }`);
    expect(campaignsOf(waiting, store({ isFixed: true }))[1]).toMatchObject({
      code: "stale",
      reason: expect.stringContaining('late waits for "Flush"'),
    });
  });

  it.each([{ delayMs: 90 }, { logs: 1 }])("fails in a variation after the edit %j, and that run repeats", (edit) => {
    const catalogue = store(edit);
    const [replay, around] = campaignsOf(lostWrite, catalogue);
    expect([replay!.verdict, around!.verdict]).toEqual(["as expected", "violation"]);
    const { scenario, foundDigest } = around!.failures[0]!;
    const written = loadScenario(writeExplicit(scenario, catalogue), "b.yaml", catalogue);
    expect(runOnce(prepare(written, catalogue), written.explicit!.seed).digest).toBe(foundDigest);
  });

  it("passes after the fix, even if only variations give its fault an effect", () => {
    expect(codesOf(lostWrite, store({ isFixed: true, delayMs: 90 }))).toEqual(["green", "green"]);
  });

  const idle = "{ crash: n1, after: { send: Removed }, for: 1ms }";
  it.each([
    [idle, "around: 5 runs", ["green", "stale"]],
    [idle, "around: 0 runs", ["stale"]],
    [idle, "around: 5 runs, stale: ignore", ["green", "green"]],
    [`${idle.replace("send: Removed", "write: other")}, ${crashAt("after: 1")}`, "around: 2 runs", ["green", "green"]],
    ["", "around: 5 runs", ["green", "green"]],
  ])("is stale if it has faults and none has an effect (%#)", (faults, keys, codes) => {
    expect(codesOf(counterexample(faults), store({ isFixed: true }), keys)).toEqual(codes);
  });
});

it("gives an app's request much more time before the next fault in several variations", () => {
  const [, around] = scenariosOf(counterexample("{ crash: n1, between: handlers, at: 6ms, for: 1ms }"), store());
  const { scenario, faults } = prepare(around!, store());
  const context = { scenario, faults, doesNotTolerate: [], hasStartUp: true };
  const plans = Array.from({ length: 49 }, (_, i) => variedPlan(context, 8 + i));
  const gapsUs = plans.map((plan) => plan.faults[0]!.atUs - plan.operations[0]!.atUs);
  expect(gapsUs.filter((us) => us > 150_000).length).toBeGreaterThan(2);
});

describe("a saved crash point", () => {
  it.each([0, 1, 3])("stays in its place when two log lines become %d", (logs) => {
    const before = store({ logs: 2 });
    const found = loadScenario(counterexample(crashAt("after: 3")), "a.yaml", before);
    const { trace } = runTraced(prepare(found, before), 7);
    const saved = writeExplicit(withStableCrashPoints(found, trace, before), before);
    expect(saved).toContain("cut: { handler: timer flush, actions: 1 }");
    expect(campaignsOf(saved, store({ logs }), "around: 0 runs")[0]!.verdict).toBe("violation");
  });

  it.each([
    ["", "found neither"],
    ["after: 1, actions: 1", "found both"],
    ["after: 1, facts: 0", '"facts" applies only with "actions"'],
  ])("is refused with `%s`", (cut, problem) => {
    expect(() => scenariosOf(counterexample(crashAt(cut)), store())).toThrow(problem);
  });
});

describe("the variations of two outages", () => {
  const text = counterexample(
    "{ name: nap.1, pause: n1, at: 50ms, for: 100ms }, { name: nap.2, pause: n1, at: 151ms, for: 100ms }",
  );
  function faultsOf(keys: string, more: Partial<Protocol> = {}) {
    const catalogue = store({}, more);
    const prepared = prepare(scenariosOf(text, catalogue, `around: 300 runs, ${keys}`)[1]!, catalogue);
    return Array.from({ length: 300 }, (_, i) => prepared.plan(8 + i).faults);
  }

  it("never overlap", () => {
    expect(faultsOf("").filter(([first, second]) => first!.atUs + first!.forUs! >= second!.atUs)).toEqual([]);
  });

  it.each([
    ["", [], 200_000],
    ["longest: { nap: 120ms }", [], 120_000],
    ["", ["pause"], 100_000],
  ])("stay within their limit (%#)", (keys, doesNotTolerate, limitUs) => {
    const durationsUs = faultsOf(keys, { doesNotTolerate }).flatMap((faults) => faults.map(({ forUs }) => forUs!));
    expect(Math.max(...durationsUs)).toBe(limitUs);
  });

  it.each(["pause: any, for", "crash: any, for"])("get their limit from the scenario's `%s`", (item) => {
    const load = (yaml: string) => loadScenario(yaml, "a.yaml", store());
    const origin = load(`${head}\nfaults: [{ name: nap, every: 100ms, ${item}: 10ms..120ms }]`);
    expect(longestDurations(origin, load(text), store())).toEqual({ nap: 120_000 });
  });

  it("refuse a limit for an unknown fault", () => {
    expect(() => faultsOf("longest: { napp: 1s }")).toThrow('a.yaml has no fault "napp"; did you mean "nap"?');
  });
});

/** A kind of operation that never succeeds, and a server that never serves again, prevent a pass. */

import { expect, it } from "vitest";
import type { Context, Protocol, Request } from "../protocol.ts";
import { tiny } from "../run/testing/tiny.ts";
import { loadScenario } from "../scenario/index.ts";
import type { Campaign } from "./campaign.ts";
import { runInProcess } from "./in-process.ts";
import { campaignOf, runWith, scenarioWith } from "./testing/store.ts";
import { tinyCatalogue } from "./testing/tiny.ts";

it.each([
  [[10, 0], "", "inconclusive"],
  [[10, 1], "", "as expected"],
  [[9, 0], "", "as expected"],
  [[10, 0], "allow: [{ code: operation-never-succeeded, at: cas }]", "as expected"],
  [[10, 0], "allow: [{ code: operation-never-succeeded, at: read }]", "inconclusive"],
] as const)("adds up the kinds of operation over all runs (%j, %s)", ([sent, ok], keys, verdict) => {
  const runs = [runWith({ operationKinds: [["cas", 10, 0]] }), runWith({ operationKinds: [["cas", sent, ok]] })];
  const campaign = campaignOf(scenarioWith(keys), runs);
  expect(campaign.verdict).toBe(verdict);
  if (verdict === "inconclusive") expect(campaign.notes?.join()).toContain("{ code: operation-never-succeeded, at: cas }]");
});

type Behaviour = (id: string, ms: number) => "serves" | "refuses" | "ignores";

function campaignWith(behaviour: Behaviour, outage = "10ms", more = ""): Campaign {
  const create: Protocol["create"] = (ctx: Context) => ({
    onMessage() {},
    onRequest(request: Request) {
      const response = behaviour(ctx.id, ctx.now() - ctx.disk.read<number>("born")!);
      if (response === "serves") ctx.reply(request, request.id);
      if (response === "refuses") ctx.fail(request, "no session");
    },
    onStart() {
      ctx.disk.write("born", ctx.disk.read("born") ?? ctx.now());
      ctx.disk.sync();
    },
  });
  const catalogue = tinyCatalogue(create);
  const text = `
protocol: tiny
nodes: 2
strategy: random
workload: { unique-ids: { operations: 60, within: 5s } }
faults: [{ crash: n1, between: handlers, at: 2s, for: ${outage} }]
${more}`;
  return runInProcess(loadScenario(text, "tiny.yaml", catalogue), catalogue, { runs: 1 });
}

it.each(["refuses", "ignores"] as const)("fails a server that %s every request after its restart", (response) => {
  const behaviour: Behaviour = (id, ms) => (id === "n1" && ms > 2_000 ? response : "serves");
  const { failures, notes } = campaignWith(behaviour);
  expect(failures[0]?.violation.sentence).toContain('n1 never served "generate" again');
  const line = /allow: .*/.exec(notes!.join("\n"))![0];
  expect(campaignWith(behaviour, undefined, line).verdict).toBe("as expected");
});

it.each<[string, Behaviour, string?]>([
  ["recovers late", (id, ms) => (id === "n1" && ms > 2_000 && ms < 4_000 ? "refuses" : "serves")],
  ["recovers after the plan, but within settle", (id, ms) => (id === "n1" && ms > 2_000 && ms < 7_000 ? "refuses" : "serves")],
  ["was the primary", (id, ms) => (id === (ms < 2_000 ? "n1" : "n2") ? "serves" : "refuses")],
  ["is down until the heal", () => "serves", "3s"],
])("does not name a server that %s", (_, behaviour, outage) => {
  const { verdict, notes = [] } = campaignWith(behaviour, outage);
  expect([verdict, notes.filter((note) => note.includes("n1"))]).toEqual(["as expected", []]);
});

it.each([
  ["ignores", "", "violation"],
  ["ignores", "faults: [{ pause: n1, at: 1s, for: 500ms }]", "as expected"],
  ["refuses", "", "as expected"],
  ["delays", "", "as expected"],
])("judges a server that %s every cas, with %j", (response, more, expected) => {
  const create: Protocol["create"] = (ctx) => {
    const [values, delayed] = [new Map<unknown, unknown>(), [] as Request[]];
    return {
      onMessage() {},
      onTimer: () => ctx.fail(delayed.shift()!, "too busy"),
      onRequest(request) {
        const { f, key, value } = request.op as { f: string; key?: string; value?: number };
        if (f === "write") values.set(key, value);
        if (f !== "cas") ctx.reply(request, f === "read" ? (values.get(key) ?? null) : null);
        else if (response === "refuses") ctx.fail(request, "no cas");
        else if (response === "delays") ctx.setTimer(`reply ${delayed.push(request)} ${request.id}`, 2_500);
      },
    };
  };
  const catalogue = tinyCatalogue(create);
  const text = `protocol: tiny\nnodes: 1\nstrategy: random\nworkload: { register: { operations: 30, within: 3s } }\n${more}`;
  const { verdict, failures } = runInProcess(loadScenario(text, "tiny.yaml", catalogue), catalogue, { runs: 1 });
  expect(verdict).toBe(expected);
  for (const { violation } of failures) expect(violation.sentence).toContain('no operation "cas" ever got a response');
});

it.each<[string, (nth: number) => "serves" | "ignores" | "delays", string]>([
  ["ignores every other cas", (nth) => (nth % 2 === 0 ? "ignores" : "serves"), "violation"],
  ["delays every other cas", (nth) => (nth % 2 === 0 ? "delays" : "serves"), "as expected"],
  ["ignores cas for one period, as in an election", (nth) => (nth > 2 && nth < 8 ? "ignores" : "serves"), "as expected"],
])("judges a server that %s", (_, behaviour, expected) => {
  const create: Protocol["create"] = (ctx) => {
    const [values, delayed] = [new Map<unknown, unknown>(), [] as Request[]];
    let count = 0;
    return {
      onMessage() {},
      onTimer: () => ctx.fail(delayed.shift()!, "too busy"),
      onRequest(request) {
        const { f, key, value, from, to } = request.op as Record<string, unknown>;
        const [response, old] = [f === "cas" ? behaviour(++count) : "serves", values.get(key) ?? null];
        if (response === "delays") ctx.setTimer(`reply ${delayed.push(request)} ${request.id}`, 2_500);
        if (response !== "serves") return;
        if (f === "write" || (f === "cas" && old === from)) values.set(key, value ?? to);
        ctx.reply(request, f === "read" ? old : f === "cas" ? old === from : null);
      },
    };
  };
  const catalogue = tinyCatalogue(create);
  const text = "protocol: tiny\nnodes: 1\nstrategy: random\nworkload: { register: { operations: 80, within: 30s } }";
  const { verdict, failures } = runInProcess(loadScenario(text, "tiny.yaml", catalogue), catalogue, { runs: 1 });
  expect(verdict).toBe(expected);
  for (const { violation } of failures) expect(violation.sentence).toContain('some operations "cas" never got a response');
});

it("does not blame a server that is silent only about operations that compete, as a proposer that loses a ballot is", () => {
  const create: Protocol["create"] = (ctx) => {
    let [sum, busyUntilMs] = [0, 0];
    return {
      onMessage() {},
      onTimer: (_name, data) => ctx.reply(data as Request, null),
      onRequest(request) {
        const { f, value } = request.op as { f: string; value: number };
        if (f === "read") return ctx.reply(request, sum);
        if (ctx.elapsed() < busyUntilMs) return;
        [sum, busyUntilMs] = [sum + value, ctx.elapsed() + 30];
        ctx.setTimer(request.id, 30, request);
      },
    };
  };
  const catalogue = tinyCatalogue(create, { workloads: ["counter"] });
  const text = "protocol: tiny\nnodes: 1\nclients: 5\nstrategy: random\nworkload: { counter: { operations: 200, within: 6s } }";
  expect(runInProcess(loadScenario(text, "tiny.yaml", catalogue), catalogue, { runs: 1 }).verdict).toBe("as expected");
});

it("does not repeat what runs without a verdict have shown", () => {
  const create: Protocol["create"] = (ctx) => ({ onMessage() {}, onRequest: (request) => ctx.fail(request, "no") });
  const { scenario, catalogue } = tiny({ create }, "limits: { messages: 1 }\nruns: 3");
  const { verdict, notes } = runInProcess(scenario, catalogue, {});
  expect(verdict).toBe("violation");
  expect(notes?.join()).not.toMatch(/never.succeeded/);
});

/** Updates of a baseline whose own seeds miss a known bug, on a server with two errors of one invariant. */

import { expect, it } from "vitest";
import type { Invariant, Protocol } from "../../protocol.ts";
import { loadScenario } from "../../scenario/index.ts";
import { ThisThread } from "../executors/this-thread.ts";
import { runCampaign } from "../run-campaign.ts";
import { tinyCatalogue } from "../testing/tiny.ts";
import { examineCampaign } from "./collect/index.ts";
import { type BaselineEntry, baselineText, compareWithBaseline, readBaseline, updateBaseline } from "./index.ts";

interface Code {
  /** Each of these errors occurs in 4% of the requests. */
  readonly errors: readonly string[];
  /** In percent of the requests. */
  readonly throws?: number;
}

const stock: Invariant = {
  name: "stock",
  states: "The stock is right.",
  never: true,
  monitor: (_, fail) => ({ facts: { wrong: ({ error }) => fail(String(error)) } }),
};

const text = `protocol: tiny
nodes: 1
workload: { echo: { operations: 4, within: 1s } }
strategy: random
runs: 30`;

async function examine({ errors, throws = 0 }: Code, entries: readonly BaselineEntry[], updates: boolean, options = {}) {
  const create: Protocol["create"] = (ctx) => ({
    onMessage() {},
    onRequest(request) {
      if (ctx.random.integer(0, 99) < throws) throw new TypeError("boom");
      const error = errors[ctx.random.integer(0, 24)];
      if (error !== undefined) ctx.fact("wrong", { error });
      ctx.reply(request, (request.op as { value: string }).value);
    },
  });
  const client = { target: "any", tryMs: 300, timeoutMs: 300, retry: false } as const;
  const catalogue = tinyCatalogue(create, { invariants: [stock], workloads: ["echo"], client });
  const executor = new ThisThread(catalogue);
  const settings = { baseSeed: 1, shrinkRuns: 100, analyses: false, ...options };
  const campaign = await runCampaign(executor, loadScenario(text, "tiny.yaml", catalogue), catalogue, settings);
  return examineCampaign(executor, catalogue, campaign, entries, { updates });
}

async function update(code: Code, entries: readonly BaselineEntry[] = [], options = {}) {
  return readBaseline(baselineText(updateBaseline(entries, [await examine(code, entries, true, options)])), "known.json");
}

const bugsIn = (entries: readonly BaselineEntry[]) => entries.filter(({ check }) => check !== undefined);
const errorsIn = (entries: readonly BaselineEntry[]) =>
  bugsIn(entries).map(({ signature }) => /low|high|short|boom/.exec(signature!)![0]);

const both = { errors: ["low", "high"] };
const known = await update(both);

async function passingSeed() {
  for (let baseSeed = 1_000; ; baseSeed++)
    if ((await examine(both, [], false, { baseSeed, runs: 1 })).failures.length === 0) return { baseSeed, runs: 1 };
}

it("lists each symptom under the entry of its error", () => {
  const symptoms = bugsIn(known).map(({ seeds }) => [...new Set(Object.keys(seeds!.symptoms).map((one) => one.split(" ")[0]))]);
  expect([errorsIn(known), symptoms]).toEqual([
    ["high", "low"],
    [["high"], ["low"]],
  ]);
});

it("keeps both bugs with their counts, and removes the one that is fixed", async () => {
  const options = await passingSeed();
  expect(bugsIn(await update(both, known, options))).toEqual(bugsIn(known));
  expect(errorsIn(await update({ errors: ["low"] }, known, options))).toEqual(["low"]);
});

it("removes a fixed bug under which an earlier release has listed a symptom of another", async () => {
  const [high, low] = bugsIn(known);
  const mixed = { ...high!, seeds: { ...high!.seeds!, symptoms: { ...high!.seeds!.symptoms, low: "" } } };
  expect(errorsIn(await update({ errors: ["low"] }, [mixed, low!], await passingSeed()))).toEqual(["low"]);
});

it("keeps a bug whose error was reworded until the new words are recorded", async () => {
  const reworded = { errors: ["short", "high"] };
  expect(errorsIn(await update(reworded, known, await passingSeed()))).toEqual(["high", "low"]);
  expect(errorsIn(await update(reworded, known))).toEqual(["high", "short"]);
});

it("keeps a bug that a new error hides", async () => {
  expect(errorsIn(await update({ ...both, throws: 100 }, known))).toEqual(["boom", "high", "low"]);
});

it("passes a commit that only fixes a known error, although the handlers that threw now go on to a known bug", async () => {
  const code = { errors: ["low", "low", "low"] };
  const entries = await update({ ...code, throws: 25 }, [], { runs: 100 });
  const campaign = await examine(code, entries, false, { runs: 100 });
  expect(compareWithBaseline("known.json", [campaign], entries, false).known.has(campaign)).toBe(true);
});

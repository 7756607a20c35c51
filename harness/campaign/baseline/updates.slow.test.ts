/** Updates of a baseline whose own seeds miss a known bug, on a server with two errors of one invariant. */

import { expect, it } from "vitest";
import type { Invariant, Protocol } from "../../protocol.ts";
import { loadScenario } from "../../scenario/index.ts";
import { ThisThread } from "../executors/this-thread.ts";
import { runCampaign } from "../run-campaign.ts";
import { tinyCatalogue } from "../testing/tiny.ts";
import { examineCampaign } from "./collect/index.ts";
import { runnerOn } from "./collect/runner.ts";
import { type BaselineEntry, baselineText, compareWithBaseline, readBaseline, updateBaseline } from "./index.ts";
import { occurrencesIn } from "./recorded-seeds.ts";

interface Code {
  /** Each of these errors occurs in 4% of the requests. */
  readonly errors: readonly string[];
  /** In percent of the requests. */
  readonly throws?: number;
  /** What goes wrong in every run: before the first request, or after the last one. */
  readonly always?: "early error" | "unknown node" | "late throw";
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

async function examine({ errors, throws = 0, always }: Code, entries: readonly BaselineEntry[], updates: boolean, options = {}) {
  const create: Protocol["create"] = (ctx) => {
    let requests = 0;
    return {
      onMessage() {},
      onStart() {
        if (always === "early error") ctx.fact("wrong", { error: "early" });
        if (always === "unknown node") ctx.send("nobody", { type: "ping" });
      },
      onTimer() {
        throw new TypeError("late");
      },
      onRequest(request) {
        if (ctx.random.integer(0, 99) < throws) throw new TypeError("boom");
        const error = errors[ctx.random.integer(0, 24)];
        if (error !== undefined) ctx.fact("wrong", { error });
        ctx.reply(request, (request.op as { value: string }).value);
        if (always === "late throw" && ++requests === 4) ctx.setTimer("late", 5);
      },
    };
  };
  const client = { target: "any", tryMs: 300, timeoutMs: 300, retry: false } as const;
  const catalogue = tinyCatalogue(create, { invariants: [stock], workloads: ["echo"], client });
  const executor = new ThisThread(catalogue);
  const settings = { baseSeed: 1, shrinkRuns: 100, analyses: false, ...options };
  const campaign = await runCampaign(executor, loadScenario(text, "tiny.yaml", catalogue), catalogue, settings);
  return examineCampaign(runnerOn(executor, catalogue), campaign, entries, updates);
}

async function update(code: Code, entries: readonly BaselineEntry[] = [], options = {}) {
  return readBaseline(baselineText(updateBaseline(entries, [await examine(code, entries, true, options)])), "known.json");
}

const bugsIn = (entries: readonly BaselineEntry[]) => entries.filter(({ check }) => check !== undefined);
const errorsIn = (entries: readonly BaselineEntry[]) =>
  bugsIn(entries).map(({ signature }) => /low|high|short|boom|early|late|no such node/.exec(signature!)![0]);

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

it("keeps a bug without recorded seeds until its counterexample passes", async () => {
  const older = known.map(({ seeds: _seeds, ...entry }) => entry);
  expect(errorsIn(await update({ ...both, throws: 100 }, older))).toEqual(["boom", "high", "low"]);
  expect(errorsIn(await update({ errors: [] }, older))).toEqual([]);
});

async function isGreen(code: Code, entries: readonly BaselineEntry[], options = {}) {
  const campaign = await examine(code, entries, false, options);
  return compareWithBaseline("known.json", [campaign], entries, false).known.has(campaign);
}

it.each([
  ["early error", "early"],
  ["unknown node", "no such node"],
] as const)("keeps the bugs that an %s hides in two updates, and passes before and after its fix", async (always, error) => {
  const code = { ...both, always };
  const entries = await update(code, await update(code, known));
  expect(errorsIn(entries)).toEqual([error, "high", "low"]);
  expect([await isGreen(code, entries), await isGreen(both, entries)]).toEqual([true, true]);
});

it("removes a fixed bug although a known error ends all its runs later", async () => {
  const entries = await update({ errors: ["low"], always: "late throw" });
  expect(errorsIn(entries)).toEqual(["late", "low"]);
  expect(errorsIn(await update({ errors: [], always: "late throw" }, entries))).toEqual(["late"]);
});

/** The options of an update whose seeds show only "high", and whose failure shrinks to this error. */
async function shrinkingTo(error: string) {
  const [high, low] = bugsIn(known).map(({ seeds }) => [...occurrencesIn([seeds!]).keys()]);
  for (const baseSeed of high!.filter((seed) => low!.every((other) => other < seed || other >= seed + 5))) {
    const [failure] = (await examine(both, [], false, { baseSeed, runs: 1 })).failures;
    if (failure!.signature.includes(error)) return { baseSeed, runs: 1 };
  }
  throw new Error(`no seed shrinks to ${error}`);
}

it("keeps a reworded bug in two updates whose seeds show only the other one", async () => {
  const [code, options] = [{ errors: ["short", "high"] }, await shrinkingTo("high")];
  const entries = await update(code, await update(code, known, options), options);
  expect(errorsIn(entries)).toEqual(["high", "low"]);
  expect(bugsIn(entries)[1]).toMatchObject({ failed: 1, runs: 5, seeds: { first: options.baseSeed } });
});

it("keeps a bug whose seed shrinks to the other error", async () => {
  expect(errorsIn(await update(both, known, await shrinkingTo("low")))).toEqual(["high", "low"]);
});

it("keeps a bug without recorded seeds if only another error of its check is found", async () => {
  const older = known.map(({ seeds: _seeds, ...entry }) => entry);
  expect(errorsIn(await update(both, older, await shrinkingTo("high")))).toEqual(["high", "low"]);
});

it("passes a commit that only fixes a known error, although the handlers that threw now go on to a known bug", async () => {
  const code = { errors: ["low", "low", "low"] };
  const entries = await update({ ...code, throws: 25 }, [], { runs: 100 });
  expect(await isGreen(code, entries, { runs: 100 })).toBe(true);
});

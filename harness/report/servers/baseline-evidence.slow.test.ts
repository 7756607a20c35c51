/** The gate on real campaigns of a small store, whose bugs all violate linearizability. */

import { beforeAll, expect, it, vi } from "vitest";
import { withEvidence } from "../../campaign/baseline/collect/index.ts";
import { withRemeasured } from "../../campaign/baseline/collect/remeasure.ts";
import { runnerOn } from "../../campaign/baseline/collect/runner.ts";
import {
  type BaselineEntry,
  baselineText,
  compareWithBaseline,
  isFailureEntry,
  readBaseline,
  updateBaseline,
} from "../../campaign/baseline/index.ts";
import { saidBy } from "../../campaign/baseline/testing/said.ts";
import { ThisThread } from "../../campaign/executors/this-thread.ts";
import { runCampaign } from "../../campaign/run-campaign.ts";
import { faults } from "../../faults/index.ts";
import type { Context, Protocol, Request } from "../../protocol.ts";
import { fingerprint, recurrence } from "../../run/failure/fingerprint.ts";
import { violationShape } from "../../run/failure/identity.ts";
import { prepare } from "../../run/prepare.ts";
import { loadScenario } from "../../scenario/index.ts";
import { workloads } from "../../workloads/index.ts";

type Write = Request<{ f: "read" | "write"; value: number }>;

interface Code {
  /** A write is acknowledged at once, and synced by a timer after this many ms. */
  readonly syncsAfterMs?: number;
  /** Every server responds to reads from its own copy. */
  readonly readsCopies?: true;
  /** These writes are acknowledged and dropped. */
  readonly drops?: (value: number) => boolean;
  readonly copyType?: string;
}

/** The first server owns a register, and copies it to the others. */
function store({ syncsAfterMs, readsCopies, drops, copyType = "Copy" }: Code): Protocol {
  const create = (ctx: Context<{ type: string; value: number }>) => ({
    onMessage: (_from: string, { value }: { value: number }) => ctx.disk.write("value", value),
    onTimer: () => ctx.disk.sync(),
    onRequest(request: Write) {
      const { f, value } = request.op;
      const owner = ctx.nodes()[0]!;
      if (ctx.id !== owner && !(f === "read" && readsCopies)) return ctx.redirect(request, owner);
      if (f === "read") return ctx.reply(request, ctx.disk.read("value") ?? null);
      if (drops?.(value) !== true) {
        ctx.disk.write("value", value);
        if (syncsAfterMs === undefined) ctx.disk.sync();
        else ctx.setTimer("sync", syncsAfterMs);
        ctx.broadcast({ type: copyType, value });
      }
      ctx.reply(request, null);
    },
  });
  return {
    name: "store",
    description: "A register with one owner.",
    transport: "datagram",
    roles: [{ name: "server", default: 3, min: 2 }],
    workloads: ["register"],
    client: { target: "any", tryMs: 300, timeoutMs: 1_000, retry: false },
    tolerates: () => ({ wiped: 0 }),
    invariants: [],
    mutants: [],
    create: create as Protocol["create"],
  };
}

const textFor = ({ syncsAfterMs }: Code): string => `protocol: store
workload: { register: { operations: 8, within: 1s, mix: { read: 1, write: 1 } } }
faults: [${syncsAfterMs ? "{ crash: n1, every: 150ms..400ms, for: 5ms }" : "{ partition: any, every: 300ms, for: 200ms }"}]
strategy: random
runs: 20`;

async function examine(code: Code, entries: readonly BaselineEntry[], records: boolean, options = {}) {
  const catalogue = { protocols: [store(code)], workloads, faults };
  const executor = new ThisThread(catalogue);
  const scenario = loadScenario(textFor(code), "store.yaml", catalogue);
  const campaign = await runCampaign(executor, scenario, catalogue, {
    baseSeed: 1,
    shrinkRuns: 300,
    analyses: false,
    ...options,
  });
  expect(campaign.verdict).toBe("violation");
  return withEvidence(runnerOn(executor, catalogue), campaign, entries, records);
}

async function record(code: Code, entries: readonly BaselineEntry[] = []): Promise<readonly BaselineEntry[]> {
  return readBaseline(baselineText(updateBaseline(entries, [await examine(code, entries, true)])), "known.json").filter(
    isFailureEntry,
  );
}

async function gate(code: Code, entries: readonly BaselineEntry[], options = {}) {
  const campaign = await examine(code, entries, false, options);
  const comparison = compareWithBaseline("known.json", [campaign], entries, false);
  const { known, fixed } = comparison;
  return { passes: known.has(campaign), said: saidBy(comparison), fixed: fixed.length, failures: campaign.failures };
}

const [readsCopies, syncsLate] = [{ readsCopies: true }, { syncsAfterMs: 200 }] as const;
const dropsWrites = { drops: (value: number) => value % 3 === 0 };
let staleRead: readonly BaselineEntry[];
let lostWrite: readonly BaselineEntry[];
beforeAll(async () => {
  [staleRead, lostWrite] = [await record(readsCopies), await record(syncsLate)];
});

it("fails when the known bug is swapped for another one with the same signature", { tags: "gate" }, async () => {
  const { passes, said, fixed, failures } = await gate(dropsWrites, staleRead);
  expect(failures[0]!.signature).toBe(staleRead[0]!.signature);
  expect([passes, fixed, said]).toEqual([false, 1, expect.stringContaining("is new: the known counterexample no longer fails")]);
});

it("fails for a cruder bug that also breaks the known counterexample", async () => {
  expect((await gate({ drops: () => true }, lostWrite, { runs: 2 })).passes).toBe(false);
});

it("does not take a failure in which no write is lost for a known missing sync", async () => {
  expect([lostWrite, staleRead].map(([entry]) => entry!.example!.fingerprint.losesWrites)).toEqual([true, undefined]);
  const [failure] = (await gate(readsCopies, [])).failures;
  const prepared = prepare(failure!.scenario, { protocols: [store(readsCopies)], workloads, faults });
  const task = { kind: "recurrence", scenario: failure!.scenario, shape: violationShape(failure!.violation) } as const;
  const known = { ...fingerprint(prepared)!, outcome: "other timing" };
  expect(recurrence(prepared, { ...task, known })).toBe("recurs");
  expect(recurrence(prepared, { ...task, known: { ...known, losesWrites: true } })).toBe("gone");
});

it("passes the known bug from other base seeds, and after edits to messages or timers", async () => {
  expect(await gate(readsCopies, staleRead)).toMatchObject({ passes: true, said: "", fixed: 0 });
  for (const baseSeed of [101, 201, 301]) expect((await gate(readsCopies, staleRead, { baseSeed })).passes).toBe(true);
  expect((await gate({ ...readsCopies, copyType: "Replicate" }, staleRead)).passes).toBe(true);
  for (const syncsAfterMs of [100, 150]) expect((await gate({ syncsAfterMs }, lostWrite)).passes).toBe(true);
});

it("is inconclusive if a longer timer makes further seeds fail, and the known ones keep their times", async () => {
  expect(await gate({ syncsAfterMs: 260 }, lostWrite)).toMatchObject({
    passes: false,
    said: expect.stringMatching(/is inconclusive: .* and better in 0; .*\(rule worse-seeds\)$/),
  });
});

it("reports a second bug beside the known one, although another seed fails first", async () => {
  const { passes, said, failures } = await gate({ ...syncsLate, drops: (value) => value === 5 }, lostWrite);
  expect([passes, failures.length, said]).toEqual([false, 2, expect.stringMatching(/"read after write".*\(rule new-symptom\)/)]);
  expect(failures[1]!.scenario.explicit!.plan.faults).toEqual([]);
});

it("replays the counterexample even if nothing is shrunk", async () => {
  const passes = async (code: Code) => (await gate(code, staleRead, { shrink: "none" })).passes;
  expect([await passes(readsCopies), await passes(dropsWrites)]).toEqual([true, false]);
});

it("asks for an update of an entry without seeds", async () => {
  const [{ example: _example, seeds: _seeds, ...older }] = staleRead as [BaselineEntry];
  expect(await gate(dropsWrites, [older])).toMatchObject({
    passes: false,
    said: expect.stringMatching(/is inconclusive: .*--update-baseline \(rule earlier-version\)/),
  });
});

it("accepts by an entry without a counterexample, and says what it compared", async () => {
  const [{ example: _example, ...bare }] = staleRead as [BaselineEntry];
  expect(await gate(readsCopies, [bare])).toMatchObject({
    passes: true,
    said: expect.stringMatching(/only the check and the signature could be compared.*known\.json has no counterexample/),
  });
  expect((await gate(readsCopies, [bare], { shrink: "none" })).said).toContain("only the check could be compared");
  // An update with --shrink none records seeds too, and these show the other bug.
  expect((await gate(dropsWrites, [bare], { shrink: "none" })).passes).toBe(false);
});

it("fails with the error of a counterexample that cannot be loaded, and does not call its bug fixed", async () => {
  const [entry] = staleRead as [BaselineEntry];
  const example = { ...entry.example!, run: { ...entry.example!.run, nodes: ["n1"] } };
  const broken = { ...entry, example, note: "issue 412" };
  expect(await gate(readsCopies, [broken])).toMatchObject({
    passes: false,
    fixed: 0,
    said: expect.stringMatching(/is inconclusive: the known counterexample could not be run.*known\.json: nodes: .*2/),
  });
  expect((await record(readsCopies, [broken]))[0]!.note).toBe("issue 412");
});

it("does not accept an unshrunk failure that went wrong in another way", async () => {
  const other = staleRead.map((entry) => ({ ...entry, signature: "linearizable: other; after a crash" }));
  const { passes, said } = await gate(dropsWrites, other, { shrink: "none", baseSeed: 101 });
  expect([passes, said]).toEqual([false, expect.stringContaining("without --shrink none")]);
});

it("runs the recorded seeds again if a limit looks worse with others", async () => {
  const catalogue = { protocols: [store({})], workloads, faults };
  const executor = new ThisThread(catalogue);
  const run = (latency: string, baseSeed: number) => {
    const text = `${textFor({})}\nnetwork: { latency: ${latency} }\nlimits: { latency.p50: 1ms }`;
    return runCampaign(executor, loadScenario(text, "store.yaml", catalogue), catalogue, { baseSeed, runs: 3 });
  };
  const entries = updateBaseline([], [await run("2ms", 1)]);
  const passes = async (latency: string): Promise<boolean> => {
    const unlucky = { ...(await run(latency, 101)), figures: { "latency.p50": 1e6 } };
    const campaign = await withRemeasured(runnerOn(executor, catalogue), unlucky, entries[0]!.figures!);
    return compareWithBaseline("known.json", [campaign], entries, false).known.has(campaign);
  };
  expect([await passes("2ms"), await passes("20ms")]).toEqual([true, false]);
});

it("makes no further run for a row whose seed has been run again for a limit", async () => {
  const catalogue = { protocols: [store({})], workloads, faults };
  const executor = new ThisThread(catalogue);
  const scenario = loadScenario(`${textFor({})}\nlimits: { latency.p50: 1ms }`, "store.yaml", catalogue);
  const campaign = await runCampaign(executor, scenario, catalogue, { baseSeed: 101, runs: 1 });
  const rows = { kill: { seed: 2, "lost-writes": 0 }, pause: { seed: 9, "lost-writes": 0 } };
  const known = { baseSeed: 1, runs: 3, limits: { "latency.p50": 1 }, rows };
  const submit = vi.spyOn(executor, "submit");
  await withRemeasured(runnerOn(executor, catalogue), campaign, known);
  const batches = submit.mock.calls.flatMap(([task]) => (task.kind === "batch" ? task : []));
  const timesRun = (seed: number) =>
    batches.filter(({ firstSeed, count }) => firstSeed <= seed && seed < firstSeed + count).length;
  expect([timesRun(2), timesRun(9)]).toEqual([1, 1]);
});

it("keeps a note for the same bug, and not for another one", async () => {
  const noted = staleRead.map((entry) => ({ ...entry, note: "issue 412" }));
  expect(await record(readsCopies, noted)).toEqual(noted);
  expect((await record(dropsWrites, noted))[0]!.note).toBeUndefined();
});

/** The gate on a small register whose bugs can be active together. */

import { describe, expect, it } from "vitest";
import type { Invariant, Protocol, Request } from "../../protocol.ts";
import { prepare } from "../../run/prepare.ts";
import { runOnce } from "../../run/simulate.ts";
import { loadScenario, writeExplicit } from "../../scenario/index.ts";
import { edition } from "../../scenario/stored/edition.ts";
import type { Executor } from "../executors/executor.ts";
import { ThisThread } from "../executors/this-thread.ts";
import { runCampaign } from "../run-campaign.ts";
import { tinyCatalogue } from "../testing/tiny.ts";
import { examineCampaign } from "./collect/index.ts";
import { runnerOn } from "./collect/runner.ts";
import { type BaselineEntry, baselineText, compareWithBaseline, readBaseline, updateBaseline } from "./index.ts";
import { saidBy } from "./testing/said.ts";

interface Code {
  /** Every restart violates an invariant, which harms nothing else. */
  readonly complains?: true;
  readonly forgetsSync?: true;
  /** Writes of this value are acknowledged and dropped. */
  readonly drops?: number;
  readonly throwsAt?: number;
  /** Every read returns a value that nobody wrote. */
  readonly lies?: true;
  readonly fact?: string;
  /** Writes are acknowledged and dropped in the runs that draw this number, from 0 to 3. */
  readonly dropsIf?: number;
  /** Each write sends a message of this type, whose handler throws. */
  readonly throwsIn?: string;
}

const quiet: Invariant = {
  name: "quiet",
  states: "Nobody complains.",
  never: true,
  monitor: (_, fail) => ({ facts: { complaint: () => fail("it has complained") } }),
};

function catalogueOf({ complains, forgetsSync, drops, throwsAt, lies, fact = "stored", dropsIf, throwsIn }: Code) {
  const create: Protocol["create"] = (ctx) => ({
    onMessage() {
      throw new Error("unexpected");
    },
    onStart() {
      if (dropsIf !== undefined) ctx.disk.write("luck", ctx.disk.read("luck") ?? ctx.random.integer(0, 3));
      if (complains && ctx.disk.read("started") === true) ctx.fact("complaint", {});
      ctx.disk.write("started", true);
      ctx.disk.sync();
    },
    onRequest(request: Request<{ f: string; value: number }>) {
      const { f, value } = request.op;
      if (f === "read") return ctx.reply(request, lies ? -1 : (ctx.disk.read("value") ?? null));
      if (value === throwsAt) throw new Error("boom");
      if (throwsIn !== undefined) ctx.send(ctx.id, { type: throwsIn });
      if (value !== drops && ctx.disk.read("luck") !== (dropsIf ?? -1)) ctx.disk.write("value", value);
      if (!forgetsSync) ctx.disk.sync();
      ctx.fact(fact, {});
      ctx.reply(request, null);
    },
  });
  return tinyCatalogue(create, { invariants: [quiet], client: { target: "any", tryMs: 300, timeoutMs: 300, retry: false } });
}

const text = `protocol: tiny
nodes: 1
workload: { register: { operations: 10, within: 1s, mix: { read: 1, write: 1 } } }
faults: [{ crash: n1, every: 100ms..300ms, for: 5ms }]
strategy: random
runs: 12`;

async function examine(code: Code, entries: readonly BaselineEntry[], updates: boolean, options = {}) {
  const catalogue = catalogueOf(code);
  const executor = new ThisThread(catalogue);
  const scenario = loadScenario(text, "tiny.yaml", catalogue);
  const campaign = await runCampaign(executor, scenario, catalogue, {
    baseSeed: 1,
    shrinkRuns: 200,
    analyses: false,
    ...options,
  });
  return examineCampaign(runnerOn(executor, catalogue), campaign, entries, updates);
}

const record = async (code: Code, options = {}) =>
  readBaseline(baselineText(updateBaseline([], [await examine(code, [], true, options)])), "known.json");

async function gate(code: Code, entries: readonly BaselineEntry[], options = {}) {
  const campaign = await examine(code, entries, false, options);
  const comparison = compareWithBaseline("known.json", [campaign], entries, false);
  const { known, inconclusive, fixed, failures } = comparison;
  const status = known.has(campaign) ? "known" : inconclusive?.has(campaign) ? "inconclusive" : "new";
  const others = campaign.failures.filter((failure) => failures!.get(failure) !== "known");
  return { status, said: saidBy(comparison), fixed: fixed.length, others };
}

const complains = { complains: true } as const;
const both = { complains: true, forgetsSync: true } as const;

it("finds a lost write behind a known invariant, with a counterexample that repeats it", async () => {
  const entries = await record(complains);
  expect(await gate(complains, entries)).toMatchObject({ status: "known", said: "" });
  const { status, others } = await gate(both, entries);
  expect([status, others.map(({ violation }) => violation.check)]).toEqual(["new", ["linearizable"]]);
  const catalogue = catalogueOf(both);
  const written = writeExplicit(others[0]!.scenario, catalogue);
  expect(written).toContain("known-findings: [{ check: quiet }]");
  const loaded = loadScenario(written, "a.yaml", catalogue);
  expect(runOnce(prepare(loaded, catalogue), loaded.explicit!.seed).violation?.check).toBe("linearizable");
});

it("records a finding that another hides, and knows it before and after the fix of the other", async () => {
  const entries = await record(both);
  expect(entries.flatMap(({ check }) => check ?? [])).toEqual(["invariant/quiet", "linearizable"]);
  expect(await gate(both, entries)).toMatchObject({ status: "known", fixed: 0 });
  expect(await gate(both, entries, { baseSeed: 101 })).toMatchObject({ status: "known", fixed: 0 });
  expect(await gate({ forgetsSync: true }, entries)).toMatchObject({ status: "known", fixed: 1 });
  expect(await gate(complains, entries)).toMatchObject({ status: "known", fixed: 1 });
});

it("judges the history of a run that a known error has ended", async () => {
  const { status, others } = await gate({ throwsAt: 4, drops: 1 }, await record({ throwsAt: 4 }));
  expect([status, others[0]!.violation.check]).toEqual(["new", "linearizable"]);
});

it("separates a lost write from a known bug of the same check", async () => {
  const { status, said, others } = await gate({ drops: 2, forgetsSync: true }, await record({ drops: 2 }));
  expect([status === "known", said]).toEqual([false, expect.stringContaining("after the loss of an unsynced write")]);
  // The known bug needs no crash.
  expect(others.at(-1)!.run.trace.some((record) => record.kind === "crash" && record.lost > 0)).toBe(true);
});

it("asks for an update of entries without symptoms, whatever the code does", async () => {
  const older = (await record(complains)).flatMap(({ seeds: _seeds, ...entry }) => (entry.figures === undefined ? entry : []));
  for (const code of [complains, both])
    expect(await gate(code, older)).toMatchObject({
      status: "inconclusive",
      said: expect.stringContaining("(rule earlier-version)"),
    });
  const updated = updateBaseline(older, [await examine(both, older, true)]);
  expect(await gate(both, updated)).toMatchObject({ status: "known", said: "" });
});

describe("a baseline of an edition in which the seeds gave other runs", () => {
  /** `forgets` chooses the failing seeds that did not fail in that edition. All others have kept their exact times. */
  async function recordEarlier(code: Code, forgets = (_seed: number): boolean => false): Promise<readonly BaselineEntry[]> {
    const text = baselineText(await record(code))
      .replace(/"edition":\d+,/g, "")
      .replace(/(\d+)@\d+ /g, (item, seed) => (forgets(Number(seed)) ? "" : item));
    return readBaseline(text, "known.json");
  }
  const code = { drops: 2 } as const;

  it("passes unchanged code, and asks for an update", async () => {
    expect(await gate(code, await recordEarlier(code))).toMatchObject({
      status: "known",
      said: expect.stringContaining("an earlier version recorded it"),
    });
  });

  it("does not pass a few further failing seeds while the known failures keep their times, as in this edition", async () => {
    const entries = await recordEarlier(code, (seed) => seed <= 6);
    const ofThisEdition = entries.map((entry) => (entry.seeds ? { ...entry, seeds: { ...entry.seeds, edition } } : entry));
    for (const one of [entries, ofThisEdition])
      expect(await gate(code, one)).toMatchObject({
        status: "inconclusive",
        said: expect.stringContaining("(rule worse-seeds)"),
      });
  });

  it("counts a more frequent check only if more runs fail in all", async () => {
    const forgetMost = (entry: BaselineEntry): BaselineEntry => {
      if (entry.check !== "linearizable") return entry;
      const symptoms = Object.fromEntries(Object.keys(entry.seeds!.symptoms).map((symptom) => [symptom, ""]));
      return { ...entry, failed: 1, seeds: { ...entry.seeds!, symptoms } };
    };
    const results = [];
    for (const one of [{ drops: 1, ...complains }, { drops: 1 }])
      results.push(await gate(one, (await recordEarlier(one)).map(forgetMost)));
    expect(results).toMatchObject([{ status: "known" }, { status: "inconclusive" }]);
  });

  it("does not pass a second bug with the known story in other seeds", async () => {
    expect((await gate({ ...code, dropsIf: 0 }, await recordEarlier(code))).status).toBe("inconclusive");
  });

  it.each<Code>([{ forgetsSync: true }, { complains: true }, { lies: true }])("does not pass the second bug %j", async (bug) => {
    expect((await gate({ ...code, ...bug }, await recordEarlier(code))).status).not.toBe("known");
  });

  it("does not pass a bug that has replaced the known one", async () => {
    expect((await gate({ forgetsSync: true }, await recordEarlier(code))).status).toBe("inconclusive");
  });
});

it("calls nothing new at other seeds while the recorded runs are unchanged", async () => {
  const code = { complains: true, dropsIf: 0 } as const;
  const passing = await Promise.all(
    [1, 11, 16, 21, 26, 31, 36, 41, 46, 51].map((baseSeed) => record(code, { baseSeed, runs: 1 })),
  );
  const entries = passing.findLast((one) => one.length === 2 && one.some(({ check }) => check === "invariant/quiet"))!;
  expect(await gate(code, entries, { baseSeed: 101 })).toMatchObject({
    status: "inconclusive",
    said: expect.stringContaining("the recorded seeds run exactly as before"),
  });
  expect((await gate({ ...code, fact: "kept" }, entries, { baseSeed: 101 })).status).toBe("new");
});

it("examines the seeds that a campaign only counts", async () => {
  const catalogue = catalogueOf(complains);
  const executor = new ThisThread(catalogue);
  const campaign = await runCampaign(executor, loadScenario(text, "tiny.yaml", catalogue), catalogue, {
    baseSeed: 1,
    shrink: "none",
  });
  const failures = campaign.failures.map((one) => ({ ...one, otherSeeds: one.otherSeeds.slice(0, 2), moreSeeds: 9 }));
  const { findings } = await examineCampaign(runnerOn(executor, catalogue), { ...campaign, failures }, [], true);
  expect(findings![0]!.seeds.size).toBe(12);
});

it("accepts no scenario without a judged run", async () => {
  const campaign = { ...(await examine({}, [], false)), verdict: "unknown", code: "not-judged", valid: 0, unknown: 12 } as const;
  const entries = updateBaseline([], [{ ...campaign, unknown: 11 }]);
  const compare = (unknown: number) => compareWithBaseline("known.json", [{ ...campaign, unknown }], entries, false);
  expect([compare(12).known.size, compare(11).known.size, updateBaseline([], [campaign])]).toEqual([0, 1, []]);
  expect(compare(12).remarks).toContainEqual(expect.stringContaining("no run was judged"));
});

it.each(["first", "none"])("sees that the known seeds now fail before any fault, with --shrink %s", async (shrink) => {
  const options = { runs: 2, shrink };
  const entries = await record({ forgetsSync: true }, options);
  expect((await gate({ forgetsSync: true, lies: true }, entries, options)).status).not.toBe("known");
});

it("calls a known error stale once its message is renamed", async () => {
  const result = await gate({ throwsIn: "execute" }, await record({ throwsIn: "forward" }), { baseSeed: 101 });
  expect(result).toMatchObject({ status: "inconclusive", fixed: 0 });
});

it("keeps a bug in an update until its counterexample and its recorded seeds pass", async () => {
  const options = { runs: 1 };
  const update = async (code: Code, entries: readonly BaselineEntry[]) =>
    updateBaseline(entries, [await examine(code, entries, true, options)]).filter(({ check }) => check !== undefined);
  const codes = [0, 1, 2, 3].map((dropsIf) => ({ dropsIf }));
  const all = await Promise.all(codes.map((code) => record(code, options)));
  const entries = all.find((one) => one.length > 0)!;
  // The scenario's one seed passes with the other codes, but some of its four further seeds fail.
  const others = codes.filter((_, i) => all[i]!.length === 0);
  const kept = await Promise.all(others.map((code) => update(code, entries)));
  const moved = kept.findIndex((one) => one.length > 0);
  expect(await gate(others[moved]!, kept[moved]!, options)).toMatchObject({ fixed: 0 });
  expect(await update({}, kept[moved]!)).toEqual([]);

  const rare = await record({ drops: 2 });
  const withoutSeeds = rare.map(({ seeds: _seeds, ...entry }) => entry);
  const passing = { ...(await examine({}, [], false)) };
  const catalogue = catalogueOf({ drops: 2 });
  const examined = await examineCampaign(runnerOn(new ThisThread(catalogue), catalogue), passing, withoutSeeds, true);
  expect([...examined.stillFailing!.values()]).toMatchObject([{ why: "its counterexample still fails" }]);
});

it("does not accept a bug with the same story in place of a fixed one", async () => {
  const entries = await record({ dropsIf: 0 });
  const said = expect.stringContaining("no sign of other timing");
  expect(await gate({ dropsIf: 1 }, entries)).toMatchObject({ status: "inconclusive", said });
  expect((await gate({ dropsIf: 0 }, entries)).status).toBe("known");
});

/** The runs that the gate makes after the campaign, by their reason. */
async function runsOfGate(code: Code, entries: readonly BaselineEntry[], scenarioText = text) {
  const catalogue = catalogueOf(code);
  const thread = new ThisThread(catalogue);
  const scenario = loadScenario(scenarioText, "tiny.yaml", catalogue);
  const campaign = await runCampaign(thread, scenario, catalogue, { baseSeed: 1, shrinkRuns: 200, analyses: false });
  const counts: Record<string, number> = {};
  const submit: Executor["submit"] = (task) =>
    thread.submit(task, (costs) => {
      for (const [reason, { count }] of Object.entries(costs)) counts[reason] = (counts[reason] ?? 0) + count;
    });
  await examineCampaign(runnerOn({ workers: 0, submit, close: async () => {} }, catalogue), campaign, entries, false);
  return counts;
}

it("repeats no planning run of the campaign", async () => {
  const counts = await runsOfGate(complains, await record(complains), text.replace("random", "mixture"));
  expect(Object.keys(counts).sort()).toEqual(["compare", "seed"]);
});

it("runs only the first seeds again for a further finding", async () => {
  // All 12 seeds have both findings. One more run is for the story, and one for its counterexample.
  expect((await runsOfGate({ complains: true, lies: true }, await record(complains)))["seed"]).toBeLessThanOrEqual(12 + 4 + 2);
});

it("runs no further seeds for a failure that is new already", async () => {
  const [entries, code] = [await record({ dropsIf: 0 }), { drops: 1 }];
  expect((await gate(code, entries)).said).toContain("(rule counterexample-passes)");
  expect((await runsOfGate(code, entries))["seed"]).toBeLessThanOrEqual(12);
});

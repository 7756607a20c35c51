/** Makes the run that `seedquake replay` shows. For a saved failure whose plan no longer fails, that may be a run which the search has found. */

import { setFlagsFromString } from "node:v8";
import type { Executor } from "../../campaign/executors/executor.ts";
import type { SeedTask } from "../../campaign/executors/tasks.ts";
import { failureOfUnfinished, runBatch, unlessHung } from "../../campaign/unfinished-runs.ts";
import type { RecordedDigest } from "../../project/load.ts";
import { changesSince, showsBug } from "../../run/failure/reproduce.ts";
import { changesNote, describeSearch, editionNote, whyUnsearched } from "../../run/failure/reproduce-words.ts";
import { isUnfinished, withoutTrace } from "../../run/failure/unfinished.ts";
import type { Run, TracedRun } from "../../run/run.ts";
import { protocolOf, worldOf } from "../../scenario/catalogue.ts";
import type { Catalogue, Scenario } from "../../scenario/index.ts";
import { isFromOtherEdition } from "../../scenario/stored/edition.ts";

interface Replayed {
  readonly bare: Run;
  readonly traced: TracedRun;
  /** The explicit scenario of a run that cannot come to its end. */
  readonly halted?: Scenario;
}

interface ReplayOptions {
  readonly explains?: boolean;
  readonly recorded?: RecordedDigest | undefined;
  /** Also for executables, whose traced run otherwise serves as the repetition. */
  readonly repeatsBatch?: boolean;
}

/** These violations show only between runs or after one, or keep it from ending. */
const needsBatch = /^(?:determinism|async|endless|out-of-memory|code-threw)$/;

/** With more records than this, the worker's copy of a trace takes more memory than the worker itself. */
const manyRecords = 50_000;

async function traceRun(executor: Executor, task: SeedTask<"trace">): Promise<TracedRun> {
  // A trace stays alive as it grows, and V8 would let such a heap grow to four times its contents before it collects the garbage.
  setFlagsFromString("--heap-growing-percent=25");
  const run = await executor.submit(task);
  if (run.trace.length > manyRecords) await executor.endIdleWorkers?.();
  return run;
}

/** The run with its trace. Unless that repeats a recorded failure, it is also made as a campaign makes it, which checks determinism. */
export async function runAgain(
  executor: Executor,
  scenario: Scenario,
  seed: number,
  catalogue: Catalogue,
  { explains = false, recorded, repeatsBatch = false }: ReplayOptions = {},
): Promise<Replayed> {
  const { repeats, policy } = worldOf(protocolOf(scenario, catalogue));
  // The related runs of a protocol are few and short, and its story needs them to name a stale write.
  const trace = { kind: "trace", scenario, seed, seeksNearest: explains || policy.kind === "protocol" } as const;
  const once = policy.hasExecutables && !repeatsBatch;
  const check = Object(recorded?.failure).violation?.check;
  const first = typeof check === "string" && !needsBatch.test(check) ? await unlessHung(traceRun(executor, trace)) : undefined;
  if (first !== undefined && first.digest === recorded?.digest && first.violation?.check === check)
    return { bare: first, traced: first };
  const [bare] = (repeats && (await runBatch(executor, { kind: "batch", scenario, firstSeed: seed, count: 1, once }))) || [];
  if (bare?.unknownCode === "out-of-memory")
    return { bare, traced: withoutTrace(bare, { operations: [], faults: [], healAtUs: 0 }) };
  if (bare !== undefined && isUnfinished(bare)) {
    const { run, scenario: halted } = await failureOfUnfinished(executor, scenario, bare, catalogue);
    return { bare: run, traced: run, halted };
  }
  const traced = first ?? (await traceRun(executor, trace));
  if (once && bare !== undefined && bare.digest !== traced.digest)
    return runAgain(executor, scenario, seed, catalogue, { explains, repeatsBatch: true });
  return { bare: bare ?? traced, traced };
}

export interface SearchedReplay extends Replayed {
  /** The scenario and the seed of the run that is shown. */
  readonly scenario: Scenario;
  readonly seed: number;
  /** What has changed since the counterexample was saved, and what the search has shown. Absent if nothing has changed. */
  readonly changed?: string;
  /** Whether the search has found the run that is shown, in place of the saved one. */
  readonly isNew?: boolean;
  /** The search did not finish or none of its runs passed, so a pass says too little. */
  readonly isUnsearched?: boolean;
}

/** Like `runAgain`, and searches for the bug if the counterexample is from another edition or its inputs have changed. */
export async function runOrReproduce(
  executor: Executor,
  scenario: Scenario,
  seed: number,
  catalogue: Catalogue,
  options: ReplayOptions,
): Promise<SearchedReplay> {
  const saved = { ...(await runAgain(executor, scenario, seed, catalogue, options)), scenario, seed };
  const changes = changesSince(scenario, saved.bare);
  const causes = [...(isFromOtherEdition(scenario) ? [editionNote(scenario)] : []), ...(changes ? [changesNote(changes)] : [])];
  if (causes.length === 0) return saved;
  if (showsBug(scenario, saved.bare) || isUnfinished(saved.bare)) return { ...saved, changed: causes.join("; ") };
  const search = await unlessHung(executor.submit({ kind: "reproduce", scenario, exact: saved.bare }));
  const changed = [...causes, search === undefined ? whyUnsearched(search) : describeSearch(search)].join("; ");
  if (search?.found === undefined) return { ...saved, changed, isUnsearched: whyUnsearched(search) !== undefined };
  // Its report has the name of the user's file.
  const found = { ...search.found.scenario, file: scenario.file, name: scenario.name };
  const shown = { scenario: found, seed: found.explicit!.seed };
  return { ...(await runAgain(executor, found, shown.seed, catalogue, options)), ...shown, changed, isNew: true };
}

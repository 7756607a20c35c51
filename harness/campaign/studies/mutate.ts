/** Mutation testing: plants bugs in a protocol's effects, and scores a scenario by how many it catches. Pure. */

import type { Protocol } from "../../protocol.ts";
import type { FoundWay, SurveyResult, Trial } from "../../run/failure/mutation.ts";
import type { Prepared } from "../../run/prepared.ts";
import type { Run } from "../../run/run.ts";
import { worldOf } from "../../scenario/catalogue.ts";
import { type EffectSite, type Mutation, mutationId, operators } from "../../sim/index.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import { emptyTotals } from "../totals.ts";
import { judgeCampaign } from "../verdict.ts";

// Finding mutations

export function mergeSurveys(parts: readonly SurveyResult[]): SurveyResult {
  const ways = new Map<string, FoundWay>();
  for (const { seeds, ...way } of parts.flatMap((part) => part.ways)) {
    const key = JSON.stringify(way);
    ways.set(key, { ...way, seeds: [...(ways.get(key)?.seeds ?? []), ...seeds] });
  }
  const files = new Map(parts.flatMap((part) => part.files));
  return { runs: parts.flatMap((part) => part.runs), ways: [...ways.values()], files: [...files] };
}

/** One mutation, and the seeds whose runs reach it. It cannot change the other runs. */
export interface PlannedMutation {
  readonly id: string;
  readonly mutation: Mutation;
  /** The source lines that it affects. */
  readonly places: readonly string[];
  readonly seeds: readonly number[];
}

const removals = {
  sync: "no-sync",
  write: "no-write",
  send: "no-send",
  reply: "no-reply",
  timer: "no-timer",
  cancel: "no-cancel",
} as const;

/** If a line uses more names than this, they are taken to be generated ("votes t17") and count as one. */
const maxNames = 8;
/** A helper with more callers than this is mutated as a whole, not once per caller. */
const maxCallers = 6;

/**
 * Lists the mutations: every operator at every line to which it applies. A line that sends several message types gets one per
 * type. A line that writes or syncs for several callers gets one per caller, at the innermost stack frame where their paths
 * differ.
 */
export function mutationsOf(
  { ways }: Pick<SurveyResult, "ways">,
  scenario: Scenario,
  protocol: Protocol,
): readonly PlannedMutation[] {
  const acts = ways.filter(({ word }) => word !== "handled");
  const planned: PlannedMutation[] = [];
  for (const atSite of Map.groupBy(acts, ({ word, path }) => `${word} ${path[0]}`).values()) {
    const names = new Set(atSite.map(({ name }) => name));
    const byName = names.size > maxNames ? new Map([["*", atSite]]) : Map.groupBy(atSite, ({ name }) => name);
    for (const [name, alike] of byName) {
      for (const [via, own] of callersOf(alike)) {
        const { word, path } = own[0]!;
        const place = { name, site: path[0]!, ...(via === undefined ? {} : { via }) };
        const add = (operator: Mutation["operator"], those: readonly FoundWay[]): void => {
          if (those.length > 0) planned.push(plan({ operator, ...place }, [via ?? path[0]!], those));
        };
        add(removals[word as keyof typeof removals], own);
        const beforeSending = own.filter(({ precedesSend }) => precedesSend);
        if (word === "sync") add("late-sync", beforeSending);
        if (word === "write") add("late-write", beforeSending);
      }
    }
  }
  // The effects of a process are calls, which have no record name.
  if (worldOf(protocol).policy.hasProcesses) return planned.sort(inOrder);
  return [...planned, ...planStaleRecords(acts), ...planDuplicates(ways, scenario, protocol)].sort(inOrder);
}

function plan(mutation: Mutation, places: readonly string[], ways: readonly FoundWay[]): PlannedMutation {
  const seeds = [...new Set(ways.flatMap((way) => way.seeds))].sort((a, b) => a - b);
  return { id: mutationId(mutation), mutation, places: [...new Set(places)].sort(byPlace), seeds };
}

function callersOf(ways: readonly FoundWay[]): ReadonlyMap<string | undefined, readonly FoundWay[]> {
  const { word } = ways[0]!;
  if (word !== "sync" && word !== "write") return new Map([[undefined, ways]]);
  for (let depth = 1; ; depth++) {
    const callers = Map.groupBy(ways, ({ path }) => path[depth]);
    if (callers.has(undefined) || callers.size > maxCallers) return new Map([[undefined, ways]]);
    if (callers.size > 1) return callers;
  }
}

/** One "older" mutation per record name, covering all lines that write it. */
function planStaleRecords(acts: readonly FoundWay[]): readonly PlannedMutation[] {
  const writes = acts.filter(({ word }) => word === "write");
  const byName = Map.groupBy(writes, ({ name }) => name);
  const all = byName.size > maxNames ? new Map([["*", writes]]) : byName;
  return [...all].map(([name, ways]) =>
    plan(
      { operator: "older", name },
      ways.map(({ path }) => path[0]!),
      ways,
    ),
  );
}

/** Duplicates only inputs that are guaranteed to arrive once. Datagrams and retried requests can already arrive twice. */
function planDuplicates(ways: readonly FoundWay[], { policy }: Scenario, { transport }: Protocol): readonly PlannedMutation[] {
  const once = ways.filter(
    ({ word, name }) => word === "handled" && (name === "request" ? !policy.retry : transport === "stream"),
  );
  return [...Map.groupBy(once, ({ name }) => name)].map(([name, own]) =>
    plan(
      { operator: "twice", name },
      own.map(({ path }) => path[0]!),
      own,
    ),
  );
}

function inOrder(a: PlannedMutation, b: PlannedMutation): number {
  return (
    byPlace(a.places[0]!, b.places[0]!) ||
    operators.indexOf(a.mutation.operator) - operators.indexOf(b.mutation.operator) ||
    (a.id < b.id ? -1 : 1)
  );
}

/** "a.ts:9" before "a.ts:10". */
export function byPlace(a: string, b: string): number {
  const [fileA, lineA] = split(a);
  const [fileB, lineB] = split(b);
  return fileA < fileB ? -1 : fileA > fileB ? 1 : lineA - lineB;
}

function split(place: string): [file: string, line: number] {
  const at = place.lastIndexOf(":");
  return [place.slice(0, at), Number(place.slice(at + 1))];
}

// Lines that no run reached

const callOnCtx = /\b(?:ctx|context)\s*\.\s*(?:send|rpc|sleep|broadcast|reply|fail|redirect|giveUp|setTimer|cancelTimer)\s*\(/;
const callOnDisk =
  /\bdisk\s*\.\s*(?:write|sync|flush)\s*\(|\blog\b\s*(?:<[^()]*>)?(?:\([^()]*\))?\s*\.\s*(?:append|truncate)\s*\(/i;

/** The source lines that appear to have an effect, judging by the usual variable names for the context and the disk. */
export function actLines(source: string): readonly number[] {
  return source.split("\n").flatMap((line, i) => {
    const code = line.replace(/^\s*(?:\*|\/\*).*$/, "").replace(/\/\/.*$/, "");
    return callOnCtx.test(code) || callOnDisk.test(code) ? [i + 1] : [];
  });
}

/** The given lines that are on no recorded call path. */
export function findUnexecutedLines(
  ways: readonly EffectSite[],
  lines: ReadonlyMap<string, readonly number[]>,
): readonly string[] {
  const gone = new Set(ways.flatMap(({ path }) => path));
  const all = [...lines].flatMap(([file, own]) => own.map((line) => `${file}:${line}`));
  return all.filter((place) => !gone.has(place)).sort(byPlace);
}

// Testing one mutation

export const endlessTrial: Trial = { runs: [], executed: 1, mattered: 1, differed: 1, tested: true, endless: true };

export interface MutationOutcome {
  readonly id: string;
  readonly operator: Mutation["operator"];
  readonly name: string;
  readonly places: readonly string[];
  /** The line in a helper that performs the effect for the caller in `places`. */
  readonly through?: string;
  /**
   * "caught": a run was not valid, or the campaign was not what the scenario expects. "survived". "equivalent": wherever it was executed it
   * changed nothing, or nobody ever read what it changed. "unreached": no run triggered it.
   */
  readonly outcome: "caught" | "survived" | "equivalent" | "unreached";
  /** The check that caught it. The seed is absent if only the campaign as a whole failed. */
  readonly by?: { readonly check: string; readonly sentence: string; readonly seed?: number };
  /** The number of runs that reach the mutation. `played` of them were repeated with it; the counts below refer to those. */
  readonly runs: number;
  readonly played: number;
  readonly executed: number;
  readonly mattered: number;
  /** Runs that went differently. */
  readonly differed: number;
}

/** `unchanged`: the runs of the whole campaign without any mutation, in the order of their seeds. */
export function outcomeOf(
  planned: PlannedMutation,
  trial: Trial,
  prepared: Prepared,
  unchanged: readonly Run[],
): MutationOutcome {
  const { id, mutation, places, seeds } = planned;
  const { executed, mattered, differed } = trial;
  const by = caughtBy(trial, prepared, unchanged);
  return {
    id,
    operator: mutation.operator,
    name: mutation.name,
    places,
    ...(mutation.via === undefined ? {} : { through: mutation.site! }),
    outcome: by !== undefined ? "caught" : (classifyUnchanged(trial) ?? "survived"),
    ...(by === undefined ? {} : { by }),
    runs: seeds.length,
    played: trial.runs.length,
    executed,
    mattered,
    differed,
  };
}

/**
 * Classifies a mutation that changed no run. That alone does not make it equivalent: a missing sync only shows after a crash. It
 * is equivalent only if it had nothing to change, or if a node restarted with the changed state and behaved the same.
 */
function classifyUnchanged({ executed, mattered, differed, tested }: Trial): "equivalent" | "unreached" | undefined {
  if (differed > 0) return undefined;
  if (executed === 0) return "unreached";
  return mattered === 0 || tested ? "equivalent" : undefined;
}

function caughtBy(trial: Trial, prepared: Prepared, unchanged: readonly Run[]): MutationOutcome["by"] {
  if (trial.endless === true) return { check: "endless", sentence: "a handler never returned" };
  const last = trial.runs.at(-1);
  if (last?.violation !== undefined) return { check: last.violation.check, sentence: last.violation.sentence, seed: last.seed };
  if (last?.unknown !== undefined) return { check: "not judged", sentence: last.unknown, seed: last.seed };
  const { verdict, reason } = verdictOf(prepared, unchanged, trial.runs);
  if (verdict === "as expected") return undefined;
  return { check: verdict === "violation" ? "limits" : "require", sentence: reason };
}

/** The campaign verdict for `runs`, where each run in `instead` replaces the one with the same seed. */
export function verdictOf(prepared: Prepared, runs: readonly Run[], instead: readonly Run[] = []): Campaign {
  const bySeed = new Map(instead.map((run) => [run.seed, run]));
  const totals = emptyTotals(prepared);
  for (const run of runs) totals.add(bySeed.get(run.seed) ?? run);
  const timing = { wallMs: 0, workers: 0 };
  return judgeCampaign(prepared, totals, { baseSeed: runs[0]!.seed, failures: [], interrupted: false, timing });
}

// The score

export interface Score {
  readonly scenario: { readonly file: string; readonly name: string; readonly case?: string };
  readonly protocol: string;
  readonly baseSeed: number;
  readonly runs: number;
  /** Of the runs without a mutation. */
  readonly digest: string;
  /** All that were planned; `mutations` holds those that are decided. */
  readonly planned: number;
  readonly mutations: readonly MutationOutcome[];
  readonly neverExecuted: readonly string[];
}

export interface Sum {
  readonly caught: number;
  readonly survived: number;
  readonly equivalent: number;
  readonly unreached: number;
  /** Caught and survived. */
  readonly of: number;
  /** Of a million, rounded down; undefined when there is nothing to catch. */
  readonly ppm: number | undefined;
}

export function sumOf(mutations: readonly MutationOutcome[]): Sum {
  const counts = { caught: 0, survived: 0, equivalent: 0, unreached: 0 };
  for (const { outcome } of mutations) counts[outcome]++;
  const of = counts.caught + counts.survived;
  return { ...counts, of, ppm: of === 0 ? undefined : Math.floor((counts.caught * 1_000_000) / of) };
}

/**
 * Finds invariants that hold in a scenario's runs: tries every candidate on the seeds of a campaign, and confirms the best on
 * fresh seeds.
 */

import { monitorOf, type Verdicts } from "../../../check/invariants/monitors.ts";
import { invariantName } from "../../../check/invariants/shapes.ts";
import type { ClusterView, Invariant } from "../../../protocol.ts";
import type { Prepared } from "../../../run/prepared.ts";
import type { Run } from "../../../run/run.ts";
import { runOnce } from "../../../run/simulate.ts";
import { best, implies, type Suggestion } from "./choose.ts";
import { Durability } from "./durability.ts";
import { firstLossUs, withLostWrites } from "./lost-writes.ts";
import { Vocabulary } from "./vocabulary.ts";

export interface Suggested {
  readonly suggestions: readonly Suggestion[];
  readonly tried: number;
  /** How many seeds after those confirmed the suggestions. */
  readonly fresh: number;
  /** A run that violates the scenario's own checks. Nothing is suggested then. */
  readonly failed?: Run;
}

const maxSuggestions = 20;
const listeningRuns = 10;
/** More candidates than are printed go on to the fresh seeds, as some fail there. */
const maxConfirmed = 40;

/** One seed in so many is run a second time, with crashes that lose unsynced writes. That tests what `Durability` cannot decide. */
const lostWritesEvery = 4;

/** Confirming ends after this many times its usual seeds, also if candidates still fall. */
const longestConfirming = 3;

/**
 * Tries `tried` seeds from `baseSeed`, and goes on until `fresh` seeds in a row have broken no candidate: where one fell late, others that
 * hold only by luck are likely. It yields after each run, as a run of an app needs a macrotask of its own.
 */
export function* suggest(prepared: Prepared, baseSeed: number, tried: number, fresh: number): Generator<void, Suggested> {
  const durability = new Durability();
  const runWith = (seed: number, more: readonly Invariant[]): Run => {
    if (prepared.world.policy.hasProcesses) return runOnce(withInvariants(prepared, more), seed);
    const { listener, observer } = durability.watch();
    return runOnce(withInvariants(prepared, [...more, listener]), seed, { observer });
  };
  const durable = (all: readonly Suggestion[]): readonly Suggestion[] => all.filter(({ shape }) => !durability.isAtRisk(shape));
  const vocabulary = new Vocabulary();
  for (let i = 0; i < Math.min(tried, listeningRuns); i++) {
    runWith(baseSeed + i, [vocabulary.listener(!prepared.world.policy.hasProcesses)]);
    yield;
  }
  const written = prepared.scenario.invariants ?? [];
  let alive: readonly Suggestion[] = vocabulary
    .candidates()
    .filter((shape) => !("equal-at-end" in shape) || prepared.workload.script === undefined)
    .filter((shape) => !written.some((other) => implies(other, shape)))
    .map((shape) => ({ shape, times: 0, runs: 0 }));
  let [i, end] = [0, tried + fresh];
  for (; i < end && alive.length > 0; i++) {
    if (i === tried) alive = best(durable(alive), i, maxConfirmed);
    const broken = new Set<Suggestion>();
    const run = runWith(
      baseSeed + i,
      alive.map((candidate) => onTrial(candidate, broken)),
    );
    if (run.violation !== undefined) {
      // The monitor of only-grows throws at a value that is no number.
      const threw = alive.find(({ shape }) => String(run.violation!.data?.["monitor"]).includes(`"${invariantName(shape)}"`));
      if (threw === undefined) return { suggestions: [], tried, fresh, failed: run };
      broken.add(threw);
    }
    if (i % lostWritesEvery === 0) yield* breakByLostWrites(prepared, baseSeed + i, alive, broken);
    if (i >= tried && broken.size > 0) end = Math.min(i + 1 + fresh, tried + longestConfirming * fresh);
    alive = alive.filter((candidate) => !broken.has(candidate));
    yield;
  }
  return { suggestions: best(durable(alive), i, maxSuggestions), tried, fresh: Math.max(0, i - tried) };
}

const withInvariants = (prepared: Prepared, more: readonly Invariant[]): Prepared => ({
  ...prepared,
  invariants: [...prepared.invariants, ...more],
});

/**
 * Repeats a seed with added crashes, and adds to `broken` the candidates that fail after an unsynced write was lost. Other failures do not
 * count, and neither does a run that violates the scenario's own checks: the system may not claim to tolerate crashes at all.
 */
function* breakByLostWrites(
  prepared: Prepared,
  seed: number,
  alive: readonly Suggestion[],
  broken: Set<Suggestion>,
): Generator<void> {
  const plan = withLostWrites(prepared, seed);
  if (plan === undefined) return;
  const brokenAtMs = new Map<Suggestion, number>();
  const trials = alive.map((candidate): Invariant => {
    const verdicts: Verdicts = {
      kept() {},
      // What is wrong at the end of the run is reported with the time at which it began.
      broken: (code, _earlier, { atMs }) =>
        void brokenAtMs.set(candidate, code === "missing" || "equal-at-end" in candidate.shape ? Number.MAX_VALUE : atMs),
    };
    return {
      name: invariantName(candidate.shape),
      states: "",
      monitor: (cluster) => monitorOf(candidate.shape, cluster, verdicts),
    };
  });
  yield;
  const { violation } = runOnce(withInvariants(prepared, trials), seed, { plan });
  if (violation !== undefined || brokenAtMs.size === 0) return;
  yield;
  const lossMs = firstLossUs(prepared, seed, plan) / 1_000;
  for (const [candidate, atMs] of brokenAtMs) if (atMs >= lossMs) broken.add(candidate);
}

/** Counts for a candidate, and notes its failure without ending the run. */
function onTrial(candidate: Suggestion, broken: Set<Suggestion>): Invariant {
  let isCounted = false;
  const kept = (): void => {
    candidate.times++;
    if (!isCounted) candidate.runs++;
    isCounted = true;
  };
  const monitor = (cluster: ClusterView) =>
    monitorOf(candidate.shape, cluster, { kept, broken: () => void broken.add(candidate) });
  return { name: invariantName(candidate.shape), states: "", monitor };
}

/** So many seeds in a row, beyond the campaign's, confirm the suggestions. */
export const freshRuns = 500;

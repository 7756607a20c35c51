/** Finds promises that a scenario's runs keep: tries every candidate on the seeds of a campaign, and confirms the best on fresh seeds. */

import { monitorOf } from "../../../check/invariants/monitors.ts";
import { promiseName } from "../../../check/invariants/promise.ts";
import type { ClusterView, Invariant } from "../../../protocol.ts";
import type { Prepared } from "../../../run/prepared.ts";
import type { Run } from "../../../run/run.ts";
import { runOnce } from "../../../run/simulate.ts";
import { best, implies, type Suggestion } from "./choose.ts";
import { Vocabulary } from "./vocabulary.ts";

export interface Suggested {
  readonly suggestions: readonly Suggestion[];
  readonly tried: number;
  /** How many seeds after those confirmed the suggestions. */
  readonly fresh: number;
  /** A run that violates the scenario's own checks. Nothing is suggested then. */
  readonly failed?: Run;
}

const mostSuggestions = 20;
const listeningRuns = 10;
/** More candidates than are printed go on to the fresh seeds, as some fail there. */
const mostConfirmed = 40;

/** Confirming ends after this many times its usual seeds, also if candidates still fall. */
const longestConfirming = 3;

/**
 * Tries `tried` seeds from `baseSeed`, and goes on until `fresh` seeds in a row have broken no candidate: where one fell late, others that
 * hold only by luck are likely. It yields after each run, as a run of an app needs a macrotask of its own.
 */
export function* suggest(prepared: Prepared, baseSeed: number, tried: number, fresh: number): Generator<void, Suggested> {
  const runWith = (seed: number, more: readonly Invariant[]): Run =>
    runOnce({ ...prepared, invariants: [...prepared.invariants, ...more] }, seed);
  const vocabulary = new Vocabulary();
  for (let i = 0; i < Math.min(tried, listeningRuns); i++) {
    runWith(baseSeed + i, [vocabulary.listener(!prepared.world.hasProcesses)]);
    yield;
  }
  const written = prepared.scenario.promises ?? [];
  let alive: readonly Suggestion[] = vocabulary
    .candidates()
    .filter((shape) => !written.some((other) => implies(other, shape)))
    .map((shape) => ({ shape, times: 0, runs: 0 }));
  let [i, end] = [0, tried + fresh];
  for (; i < end && alive.length > 0; i++) {
    if (i === tried) alive = best(alive, i, mostConfirmed);
    const broken = new Set<Suggestion>();
    const run = runWith(
      baseSeed + i,
      alive.map((candidate) => onTrial(candidate, broken)),
    );
    if (run.violation !== undefined) {
      // The monitor of only-grows throws at a value that is no number.
      const threw = alive.find(({ shape }) => String(run.violation!.data?.["monitor"]).includes(`"${promiseName(shape)}"`));
      if (threw === undefined) return { suggestions: [], tried, fresh, failed: run };
      broken.add(threw);
    }
    if (i >= tried && broken.size > 0) end = Math.min(i + 1 + fresh, tried + longestConfirming * fresh);
    alive = alive.filter((candidate) => !broken.has(candidate));
    yield;
  }
  return { suggestions: best(alive, i, mostSuggestions), tried, fresh: Math.max(0, i - tried) };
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
  return { name: promiseName(candidate.shape), states: "", monitor };
}

/** So many seeds in a row, beyond the campaign's, confirm the suggestions. */
export const freshRuns = 500;

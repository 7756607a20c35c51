/** Finds promises that a scenario's runs keep: tries every candidate on the seeds of a campaign, and confirms the best on fresh seeds. */

import { monitorOf } from "../../promises/monitors.ts";
import { type PromiseShape, perOf, promiseName } from "../../promises/promise.ts";
import type { Invariant } from "../../protocol.ts";
import type { Prepared } from "../../run/prepared.ts";
import type { Run } from "../../run/run.ts";
import { runOnce } from "../../run/simulate.ts";
import { Vocabulary } from "./vocabulary.ts";

export interface Suggestion {
  readonly shape: PromiseShape;
  /** How often something happened that could have broken it, and in how many runs. */
  times: number;
  runs: number;
}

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
/** A promise that few runs exercised may hold by luck: it needs one run in so many, and so many runs at least. */
const rarest = 5;
const fewestRuns = 10;

/** Confirming ends after this many times its usual seeds, also if candidates still fall. */
const longestConfirming = 4;

/**
 * Tries `tried` seeds from `baseSeed`, and goes on until `fresh` seeds in a row have broken no candidate: where one fell late, others that
 * hold only by luck are likely. It yields after each run, as a run of an app needs a macrotask of its own.
 */
export function* suggest(prepared: Prepared, baseSeed: number, tried: number, fresh: number): Generator<void, Suggested> {
  const runWith = (seed: number, more: readonly Invariant[]): Run =>
    runOnce({ ...prepared, invariants: [...prepared.invariants, ...more] }, seed);
  const vocabulary = new Vocabulary();
  for (let i = 0; i < Math.min(tried, listeningRuns); i++) {
    runWith(baseSeed + i, [vocabulary.listener(prepared.world.runs === "protocol")]);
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
  const monitor = () => monitorOf(candidate.shape, { kept, broken: () => void broken.add(candidate) });
  return { name: promiseName(candidate.shape), states: "", monitor };
}

/** The shape and what it is about, without further keys. */
function subjectOf(shape: PromiseShape): string {
  const further = ["name", "per", "once", "within", "strictly"];
  return Object.entries(shape)
    .filter(([key]) => !further.includes(key))
    .flat()
    .join(" ");
}

/** Whether every run that keeps the first promise keeps the second. */
function implies(one: PromiseShape, other: PromiseShape): boolean {
  if (subjectOf(one) !== subjectOf(other)) return false;
  const [keys, others] = [perOf(one), perOf(other)];
  if (!keys.every((key) => others.includes(key)) || ("after" in one && keys.length !== others.length)) return false;
  const isStrict = (shape: PromiseShape) =>
    ("once" in shape && shape.once === true) || ("strictly" in shape && shape.strictly === true);
  const reach = (shape: PromiseShape) =>
    ["incarnation", "node", "cluster"].indexOf(("within" in shape && shape.within) || "node");
  return (isStrict(one) || !isStrict(other)) && reach(one) >= reach(other);
}

/** The well exercised ones that no other implies. The shapes take turns, and each subject comes once before any comes twice. */
function best(alive: readonly Suggestion[], runs: number, most: number): readonly Suggestion[] {
  const exercised = alive.filter((one) => one.runs >= Math.max(fewestRuns, runs / rarest));
  const strongest = exercised
    .filter((one) => !exercised.some((other) => other !== one && implies(other.shape, one.shape)))
    .sort((a, b) => perOf(a.shape).length - perOf(b.shape).length || b.runs - a.runs || b.times - a.times);
  const bySubject = inTurns(strongest, ({ shape }) => subjectOf(shape));
  return inTurns(bySubject, ({ shape }) => Object.keys(shape)[0]!).slice(0, most);
}

/** The first of each group, then the second of each, and so on. */
function inTurns<T>(items: readonly T[], groupOf: (item: T) => string): readonly T[] {
  const counts = new Map<string, number>();
  return items
    .map((item) => {
      const turn = counts.get(groupOf(item)) ?? 0;
      counts.set(groupOf(item), turn + 1);
      return { item, turn };
    })
    .sort((a, b) => a.turn - b.turn)
    .map(({ item }) => item);
}

/** So many seeds in a row, beyond the campaign's, confirm the suggestions. */
export const freshRuns = 500;

/** Groups the failing runs of a campaign, chooses those that are shrunk, and merges the shrunk failures of one bug. */

import { findingOf } from "../check/coverage.ts";
import type { FailureTask, FoundFailure } from "../run/failure/failure.ts";
import { causesOf, crashSite, exitCause, qualifiedCheck, shapeKey } from "../run/failure/identity.ts";
import type { Run } from "../run/run.ts";
import type { SavedRun } from "../scenario/saved-runs.ts";
import type { Failure } from "./campaign.ts";

/** So many seeds of each group are kept, and the others are only counted. */
export const maxSeeds = 1_000;

/** Failing runs of one shape: see `violationShape`. */
export interface FailureGroup {
  /** The run of the lowest seed. */
  readonly first: Run;
  /** The lowest other seeds, ascending, at most `maxSeeds`. */
  readonly others: readonly number[];
  /** The number of all its runs. */
  readonly count: number;
  /** A journal has this once `first` has been shrunk. */
  readonly shrunk?: ShrunkRun | undefined;
}

/** What shrinking has left of a failing run. */
export type ShrunkRun = SavedRun & Pick<Failure, "before" | "shrinkRuns" | "minimal"> & { readonly cutShort: boolean };

/** A failure that is ready to be shrunk. */
export interface Confirmed {
  readonly task: FailureTask;
  /** It is set if the task is needless, as when the journal has a shrunk run that still fails. */
  readonly result: FoundFailure | undefined;
}

export function lowestSeeds(seeds: readonly number[]): number[] {
  return seeds.toSorted((a, b) => a - b).slice(0, maxSeeds);
}

/** The key of the group in which a failing run is counted; undefined for other runs. */
export function groupKeyOf(run: Run): string | undefined {
  if (run.violation === undefined) return undefined;
  // The findings of a search are distinct, even if they went wrong in the same way.
  const finding = findingOf(run);
  if (finding !== undefined) return `finding ${finding}`;
  // Only the first run of a group is reported, so a failure at the first start must not stand for others.
  return `${shapeKey(run.violation)}${run.cutsFirstStart ? " at the first start" : ""}`;
}

/** Joins two groups with the same key. */
export function mergeGroups(group: FailureGroup | undefined, more: FailureGroup): FailureGroup {
  if (group === undefined) return more;
  const count = group.count + more.count;
  // Runs usually come in the order of their seeds, so a full list seldom changes.
  if (group.others.length >= maxSeeds && more.first.seed > group.others.at(-1)!) return { ...group, count };
  const [earlier, later] = group.first.seed < more.first.seed ? [group, more] : [more, group];
  return { ...earlier, others: lowestSeeds([...group.others, ...more.others, later.first.seed]), count };
}

/** How many shapes of one check are shrunk; the runs of the others are counted to the first. Each cause of an exit is shrunk. */
const maxShrunk = 12;

/** The failing runs that are shrunk: the lowest seed of each shape, and only a few shapes of one check. */
export function failuresToShrink(groups: ReadonlyMap<string, FailureGroup>): FailureGroup[] {
  const all = [...groups.values()].sort((a, b) => a.first.seed - b.first.seed);
  const byCheck = new Map<string, FailureGroup[]>();
  for (const group of all) {
    const check = qualifiedCheck(group.first.violation!);
    const list = byCheck.get(check) ?? [];
    byCheck.set(check, list);
    if (list.length < maxShrunk || causesOf(group.first.violation!).length > 0) {
      list.push(group);
      continue;
    }
    const [head] = list as [FailureGroup];
    list[0] = {
      ...head,
      others: lowestSeeds([...head.others, group.first.seed, ...group.others]),
      count: head.count + group.count,
    };
  }
  return [...byCheck.values()].flat().sort((a, b) => a.first.seed - b.first.seed);
}

/** The order of a report: by seed, with the failures that need a power cut soon after the first start last. */
export function compareFailures(a: Failure, b: Failure): number {
  return Number(a.run.needsFirstStart === true) - Number(b.run.needsFirstStart === true) || a.seed - b.seed;
}

/** One failure for each signature, crash site or cycle of locks: the first, with the seeds of the others. `failures` must be sorted by `compareFailures`. */
export function distinctBugs(failures: readonly Failure[]): Failure[] {
  const bugs = new Map<string, Failure>();
  const signatures = new Map<string | undefined, string>();
  for (const failure of failures) {
    const site = crashSite(failure.violation) ?? (exitCause(failure.violation) && causesOf(failure.violation).join());
    const signature = signatures.get(site) ?? failure.signature;
    if (site !== undefined) signatures.set(site, signature);
    // A deadlock must not hide another reason for which clients wait.
    const key = `${signature} ${failure.violation.cycle ?? causesOf(failure.violation).join()}`;
    const known = bugs.get(key);
    if (known === undefined) {
      bugs.set(key, failure);
      continue;
    }
    const otherSeeds = lowestSeeds([...known.otherSeeds, failure.seed, ...failure.otherSeeds]);
    const more = seedsOf(known) + seedsOf(failure) - 1 - otherSeeds.length;
    const { moreSeeds: _more, ...rest } = known;
    bugs.set(key, { ...rest, otherSeeds, ...(more === 0 ? {} : { moreSeeds: more }) });
  }
  return [...bugs.values()];
}

/** Names a failure within its campaign. One seed has several failures if a run goes on after known assertions. */
export function idOf({ seed, knownBefore }: Pick<Failure, "seed" | "knownBefore">): number | string {
  return knownBefore === undefined ? seed : `${seed}-after-${knownBefore}`;
}

/** How many failing seeds a failure stands for, its own included. */
export function seedsOf({ otherSeeds, moreSeeds = 0 }: Pick<Failure, "otherSeeds" | "moreSeeds">): number {
  return 1 + otherSeeds.length + moreSeeds;
}

/** The other seeds of a group, as a failure lists them. */
export function otherSeedsOf({
  others,
  count,
}: Pick<FailureGroup, "others" | "count">): Pick<Failure, "otherSeeds" | "moreSeeds"> {
  const more = count - 1 - others.length;
  return { otherSeeds: others, ...(more === 0 ? {} : { moreSeeds: more }) };
}

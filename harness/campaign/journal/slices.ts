/** Which runs of a campaign are left to do: those of a shard, without those in the journal or after the one that ended the campaign. */

import type { RunInputs } from "../../sim/servers/inputs.ts";
import type { TotalsData } from "../totals.ts";

/** One of several machines that share a campaign. */
export interface Shard {
  /** From 1. */
  readonly index: number;
  readonly of: number;
}

/** What came of some runs of a campaign, all of one slice unless they come from a queue or were compacted. Indexes count from the campaign's first run. */
export interface Entry {
  readonly from: number;
  /** Not included. */
  readonly to: number;
  /** The campaign ends with the last of these runs: it failed and the campaign bails out, or an enumeration is exhausted. */
  readonly ends: boolean;
  /** The digest of the first of them: whoever takes the entry up can see whether the code is still the same. */
  readonly digest: string;
  /** What executables have read in them, without the files that the same writer has listed before. */
  readonly inputs?: RunInputs | undefined;
  /** Under a time limit: how much of it had passed, over all commands that have continued the campaign. */
  readonly elapsedMs?: number | undefined;
  readonly part: TotalsData;
}

/** One campaign's part of a journal. */
export interface CampaignJournal {
  /** Those of earlier commands. */
  readonly entries: readonly Entry[];
  readonly append?: (entry: Entry) => void;
  /** Replaces all entries of the campaign, in one step. */
  readonly replace?: (entries: readonly Entry[]) => void;
}

export interface Stretch {
  readonly from: number;
  readonly to: number;
}

/** Whether the slice is this shard's. `turn`: the campaign's place in its suite, so that short campaigns do not all fall to the first. */
export function owns({ index, of }: Shard, slice: number, turn: number): boolean {
  return (slice + turn) % of === index - 1;
}

/** The stretches of runs from `start` and below `max` that are still to be done, in order, none longer than `size`. With `mine`, each is within one of those slices. */
export function* stretches(
  max: number,
  size: number | (() => number),
  mine: ((slice: number) => boolean) | undefined,
  done: readonly Entry[],
  sizes: SliceSizes = longSlices,
  start = 0,
): Generator<Stretch, undefined> {
  const end = Math.min(max, lastOf(done));
  const taken = done.toSorted((a, b) => a.from - b.from);
  let next = 0;
  let at = start;
  while (at < end) {
    const { number, to } = mine === undefined ? { number: 0, to: end } : sliceOf(at, sizes);
    if (mine?.(number) === false) {
      at = to;
      continue;
    }
    while (taken[next] !== undefined && taken[next]!.to <= at) next++;
    const entry = taken[next];
    if (entry !== undefined && entry.from <= at) {
      at = entry.to;
      continue;
    }
    const upTo = Math.min(end, to, at + (typeof size === "number" ? size : size()), entry?.from ?? end);
    yield { from: at, to: upTo };
    at = upTo;
  }
  return undefined;
}

/** The index behind the run that ends the campaign; infinite when none does. */
export function lastOf(entries: readonly Entry[]): number {
  return entries.reduce((min, { ends, to }) => (ends ? Math.min(min, to) : min), Number.POSITIVE_INFINITY);
}

/** What counts: nothing that lies behind the run which ends the campaign. */
export function selectCountedEntries(entries: readonly Entry[]): readonly Entry[] {
  const end = lastOf(entries);
  return entries.filter(({ from }) => from < end).sort((a, b) => a.from - b.from);
}

/** From each index on, the number of runs in a slice. */
type SliceSizes = readonly (readonly [from: number, size: number])[];

/** Runs whose first index is a multiple of this belong together: shards share them out, and a journal has them as its lines. */
export const longSlices: SliceSizes = [
  [0, 50],
  [5_000, 500],
  [50_000, 5_000],
];

/** For Linux servers, whose campaigns have few runs that each take long. */
export const shortSlices: SliceSizes = [
  [0, 1],
  [500, 10],
  [5_000, 100],
  [50_000, 1_000],
];

/** The fixed slice that a run's index in its campaign lies in. Long campaigns have longer ones. */
export function sliceOf(
  index: number,
  sizes: SliceSizes = longSlices,
): { readonly from: number; readonly to: number; readonly number: number } {
  let number = 0;
  for (const [i, [from, size]] of sizes.entries()) {
    const end = sizes[i + 1]?.[0] ?? Number.POSITIVE_INFINITY;
    if (index >= end) {
      number += (end - from) / size;
      continue;
    }
    const within = Math.floor((index - from) / size);
    return { from: from + within * size, to: from + (within + 1) * size, number: number + within };
  }
  throw new Error(`there is no slice of run ${index}`);
}

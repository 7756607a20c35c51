/** Merges the journals of several machines, after checking that they belong to the same suite. Pure. */

import { LoadError } from "../../project/load.ts";
import { findImageMismatch, type ImageHolder } from "../servers/journal/images.ts";
import type { Asked, JournalFile } from "./journal.ts";
import { askedOtherwise } from "./journal.ts";
import type { Entry } from "./slices.ts";

export interface MergeResult {
  readonly asked: Asked;
  readonly entries: ReadonlyMap<string, readonly Entry[]>;
}

/** @throws LoadError with a sentence when they are not of one suite, or a shard is there twice or not at all. */
export function mergeJournals(files: readonly JournalFile[]): MergeResult {
  const [first] = files;
  if (first === undefined) throw new LoadError("expected the reports of at least one shard, found none", "merge");
  const by = new Map<number, JournalFile>();
  for (const file of files) {
    const [a, b] = [holderOf(first), holderOf(file)];
    const mismatch = a.images && b.images && (findImageMismatch(a, b) ?? findImageMismatch(b, a));
    if (mismatch !== undefined) throw new LoadError(`${mismatch}; then run the other shard again`, "merge");
    const otherwise = askedOtherwise(first.head, file.head);
    if (otherwise !== undefined)
      throw new LoadError(`${first.path} and ${file.path} belong to different runs; the difference is ${otherwise}`, "merge");
    const [one, other] = [first.head.shard, file.head.shard];
    if (one?.of !== other?.of)
      throw new LoadError(
        `${first.path} and ${file.path} belong to different runs: one has ${one?.of ?? 1} shards, the other ${other?.of ?? 1}`,
        "merge",
      );
    const index = other?.index ?? 1;
    const before = by.get(index);
    if (before !== undefined)
      throw new LoadError(`${before.path} and ${file.path} both contain shard ${index}; remove one of them`, "merge");
    by.set(index, file);
  }
  const of = first.head.shard?.of ?? 1;
  const lacking = Array.from({ length: of }, (_, i) => i + 1).filter((index) => !by.has(index));
  if (lacking.length > 0) {
    const which = lacking.length === 1 ? `shard ${lacking[0]} of ${of} is` : `shards ${lacking.join(", ")} of ${of} are`;
    throw new LoadError(`${which} missing; name the reports of all shards`, "merge");
  }
  const entries = new Map<string, Entry[]>();
  for (const file of files) for (const [key, all] of file.entries) entries.set(key, [...(entries.get(key) ?? []), ...all]);
  const resumed = files.find(({ head }) => head.hasLongSlices === true);
  if (resumed !== undefined && [...entries.values()].some(hasOverlap))
    throw new LoadError(
      `${resumed.path} was begun by an earlier version, which divided the seeds differently from another of these shards; run it again without --resume`,
      "merge",
    );
  const { hasLongSlices: _slices, journal: _journal, shard: _shard, ...asked } = first.head;
  return { asked, entries };
}

function holderOf({ head }: JournalFile): ImageHolder {
  return { who: `the machine of shard ${head.shard?.index ?? 1}`, images: head.images };
}

function hasOverlap(entries: readonly Entry[]): boolean {
  const sorted = entries.toSorted((a, b) => a.from - b.from);
  return sorted.some(({ from }, i) => from < (sorted[i - 1]?.to ?? 0));
}

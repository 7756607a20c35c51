/**
 * What a power cut leaves of the unsynced changes to a file: none, all, those up to a torn one, or some of their sectors. A disk writes a sector
 * whole, so each holds what it held at some moment. Bytes that no unsynced change covers stay as they are.
 */

import type { Remains } from "../../../sim/servers/machine.ts";
import { type Change, endOf, isAppend, isWrite, partOf, rangeOf, type Write } from "./changes.ts";
import { blockBytes, blockStart, blocksOf, type Extents, type Range } from "./extents.ts";

const sectorBytes = 512;

type RandomByIndex = (i: number) => number;

/** What a file system guarantees beyond that. */
export interface Guarantees {
  /** A file grows only once its new data is on the disk. */
  readonly growsLast?: boolean;
  /** The blocks that the changes allocate, each of which appears whole. With them, a file ends where a write or a block ends. */
  readonly newBlocks?: Extents;
  /** No guarantee, but a preference: where several sectors are pending, half of the power cuts leave just one gap. */
  readonly prefersTears?: boolean;
}

/** See `remainsOf` of MachineNode. */
export function remainsOf(
  unsynced: readonly unknown[],
  nextRandom: RandomByIndex,
  tearsLast: boolean,
  guarantees: Guarantees = {},
): Remains {
  const changes = unsynced as readonly Change[];
  const { length } = changes;
  // The fault asks for a torn write, whatever the file system guarantees.
  if (tearsLast) return inOrder(changes, length - 1, nextRandom(2), {});
  if (guarantees.prefersTears === true && nextRandom(0) >= 2 ** 31) {
    const writes = changes.filter(isWrite).filter((write) => endOf(write) > write.at);
    if (spansSectors(writes)) return withOneGap(changes, writes, nextRandom, guarantees);
  }
  const way = nextRandom(0) % 10;
  if (way < 3) return { entries: [], lost: length, torn: 0 };
  if (way < 5) return { entries: changes, lost: 0, torn: 0 };
  if (way < 8) return inOrder(changes, nextRandom(1) % length, nextRandom(2), guarantees);
  if (guarantees.newBlocks === undefined) return bySector(changes, nextRandom, guarantees);
  const left = withoutLastAppends(changes, nextRandom(2));
  const remains = bySector(left, nextRandom, guarantees);
  return { ...remains, lost: remains.lost + length - left.length };
}

function spansSectors(writes: readonly Write[]): boolean {
  const sectors = writes.flatMap((write) => [write.at, endOf(write) - 1]).map((offset) => Math.floor(offset / sectorBytes));
  return sectors.some((sector) => sector !== sectors[0]);
}

/** Everything reaches the disk but one write, its end, or one of its sectors. A commit record then points at data that is not whole. */
function withOneGap(
  changes: readonly Change[],
  writes: readonly Write[],
  nextRandom: RandomByIndex,
  guarantees: Guarantees,
): Remains {
  const victim = writes[nextRandom(1) % writes.length]!;
  const offset = victim.at + (nextRandom(2) % (endOf(victim) - victim.at));
  const gaps: Range[] = [rangeOf(victim), [offset, endOf(victim)], [offset, offset + 1]];
  const [from, to] = gaps[nextRandom(3) % gaps.length]!;
  const index = changes.indexOf(victim);
  if (guarantees.growsLast === true && isAppend(victim)) return inOrder(changes, index, nextRandom(2), guarantees);
  return withSectors(changes, sectorBytes, guarantees, (start, bytes) =>
    start < to && start + bytes > from ? index : changes.length,
  );
}

/** The first `whole` changes, and the beginning of the next. What it appends may end at any byte, what it overwrites only with a sector. */
function inOrder(changes: readonly Change[], whole: number, chance: number, { newBlocks }: Guarantees): Remains {
  const entries = changes.slice(0, whole);
  const next = changes[whole]!;
  if (isWrite(next)) {
    const generated = newBlocks === undefined ? next.at + (chance % (endOf(next) - next.at)) : offsetByBlock(next, chance);
    const appends = generated >= next.oldSize;
    let end = appends ? generated : generated - (generated % sectorBytes);
    if (newBlocks !== undefined && (appends || newBlocks.overlaps([generated, generated + 1]))) end = blockStart(generated);
    if (end > next.at) entries.push(partOf(next, next.at, end));
  }
  return { entries, lost: changes.length - entries.length, torn: entries.length - whole };
}

/** An offset within a write. Each block is as likely as the others, so a record that barely crosses into one is often torn there. */
function offsetByBlock(write: Write, chance: number): number {
  const [from, to] = blocksOf(rangeOf(write));
  const block = from + (chance % ((to - from) / blockBytes)) * blockBytes;
  const [min, max] = [Math.max(block, write.at), Math.min(block + blockBytes, endOf(write))];
  return min + ((chance >>> 16) % (max - min));
}

/** Drops the appends from some point on, with the writes into them. So a later overwrite can survive an earlier append. */
function withoutLastAppends(changes: readonly Change[], chance: number): readonly Change[] {
  const appends = changes.filter(isAppend);
  const firstLost = appends[chance % (appends.length + 1)];
  if (firstLost === undefined) return changes;
  return changes.filter((change) => !isWrite(change) || endOf(change) <= firstLost.oldSize);
}

/** The size of the file has reached the disk, but not every sector. Those that were new read as zeroes, unless `growsLast` is set. */
function bySector(changes: readonly Change[], nextRandom: RandomByIndex, guarantees: Guarantees): Remains {
  const unit = nextRandom(1) % 2 === 0 ? sectorBytes : blockBytes;
  return withSectors(changes, unit, guarantees, (start) => {
    const chance = nextRandom(3 + start / unit);
    return chance % 3 === 0 ? changes.length : (chance >>> 8) % changes.length;
  });
}

/** `choose` says how many of the changes a sector or a block has seen, where the guarantees leave that open. */
function withSectors(
  changes: readonly Change[],
  unit: number,
  { growsLast, newBlocks }: Guarantees,
  choose: (start: number, bytes: number) => number,
): Remains {
  const firstAppend = changes.find(isAppend);
  /** How many of the changes the sector at this offset has seen. */
  const seenBy = (offset: number): number => {
    const isNew = newBlocks?.overlaps([offset, offset + 1]) === true;
    const [start, bytes] = isNew ? [blockStart(offset), blockBytes] : [offset, unit];
    if (growsLast === true && firstAppend !== undefined && start + bytes > firstAppend.oldSize) return changes.length;
    return choose(start, bytes);
  };
  const entries: Change[] = [];
  let [lost, torn] = [0, 0];
  for (const [i, change] of changes.entries()) {
    if (!isWrite(change)) {
      entries.push(change);
      continue;
    }
    const [at, end] = [change.at, endOf(change)];
    let kept = 0;
    for (let offset = at - (at % unit); offset < end; offset += unit) {
      if (seenBy(offset) <= i) continue;
      const [from, to] = [Math.max(at, offset), Math.min(end, offset + unit)];
      entries.push(partOf(change, from, to));
      kept += to - from;
    }
    if (kept === end - at) continue;
    entries.push(partOf(change, end, end));
    if (kept > 0 || end > change.oldSize) torn++;
    else lost++;
  }
  return { entries, lost, torn };
}

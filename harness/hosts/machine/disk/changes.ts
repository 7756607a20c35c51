/** The entries of a file's log on the simulated disk. */

import { assertInvariant } from "../../../sim/core/assert.ts";
import type { Range } from "./extents.ts";

export interface Write {
  readonly at: number;
  /** In latin1. */
  readonly bytes: string;
  /** The length of a large write of zeroes, whose `bytes` are empty. */
  readonly zeroes?: number;
  /** The size of the file before the write. */
  readonly oldSize: number;
  readonly ms: number;
}

interface Truncation {
  readonly size: number;
  readonly ms: number;
}

/** What fallocate does. */
export interface Allocation {
  readonly how: "allocate" | "punch-hole" | "zero";
  readonly at: number;
  readonly length: number;
  /** The file grows to this size, if it is smaller. */
  readonly minSize: number;
  readonly ms: number;
}

export type Change = Write | Truncation | Allocation;

export const isWrite = (change: Change): change is Write => "bytes" in change;
export const endOf = ({ at, bytes, zeroes }: Write): number => at + (zeroes ?? bytes.length);
export const isAppend = (change: Change): change is Write => isWrite(change) && endOf(change) > change.oldSize;

const isOffset = (value: number): boolean => Number.isInteger(value) && value >= 0;

export function hasValidRange(change: Change): boolean {
  if (isWrite(change)) return isOffset(change.at);
  return "size" in change ? isOffset(change.size) : isOffset(change.at) && isOffset(change.length);
}

const origins = new WeakMap<Change, Change>();

/** The write of which this is a part, or else the change itself. */
export const originOf = (change: Change): Change => origins.get(change) ?? change;

/** The part of a write between two offsets of the file. */
export function partOf(write: Write, from: number, to: number): Write {
  assertInvariant(write.at <= from && from <= to && to <= endOf(write), "a part of a write lies within that write");
  const data = write.zeroes === undefined ? { bytes: write.bytes.slice(from - write.at, to - write.at) } : { zeroes: to - from };
  const part = { ...write, at: from, ...data };
  origins.set(part, write);
  return part;
}

/** The bytes that a change replaces. Two changes whose ranges do not overlap can be applied in either order. */
export function rangeOf(change: Change): Range {
  if (isWrite(change)) return [change.at, endOf(change)];
  if ("size" in change) return [change.size, Number.POSITIVE_INFINITY];
  return [change.at, change.how === "allocate" ? change.at : change.at + change.length];
}

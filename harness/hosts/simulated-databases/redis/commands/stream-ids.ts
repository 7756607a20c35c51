/** The ids of stream entries: reading them, printing them, and finding them in a list. */

import { refuse } from "../errors.ts";
import type { Reply } from "../resp.ts";
import { firstIndex, type StreamEntry, type StreamId } from "../values.ts";

export const maxPart = 2n ** 64n - 1n;
export const maxId = 2n ** 128n - 1n;

export const formatId = (id: StreamId): string => `${id >> 64n}-${id & maxPart}`;
export const entryReply = ({ id, fields }: StreamEntry): Reply => [formatId(id), fields];

export function tryId(text: string, missingSequence = 0n): StreamId | undefined {
  const [, ms, sequence = missingSequence] = /^\+?(\d{1,30})(?:-\+?(\d{1,30}))?$/.exec(text) ?? [];
  if (ms === undefined || BigInt(ms) > maxPart || BigInt(sequence) > maxPart) return undefined;
  return (BigInt(ms) << 64n) | BigInt(sequence);
}

export function strictId(text: string, missingSequence = 0n): StreamId {
  return tryId(text, missingSequence) ?? refuse("Invalid stream ID specified as stream command argument");
}

/** Also takes `-` and `+`. */
export function looseId(text: string, missingSequence = 0n): StreamId {
  return text === "-" ? 0n : text === "+" ? maxId : strictId(text, missingSequence);
}

/** One end of an interval, which `(` excludes. */
export function intervalId(text: string, end: "start" | "end"): StreamId {
  const missingSequence = end === "start" ? 0n : maxPart;
  if (!/^\(./s.test(text)) return looseId(text, missingSequence);
  const id = strictId(text.slice(1), missingSequence) + (end === "start" ? 1n : -1n);
  return id < 0n || id > maxId ? refuse(`invalid ${end} ID for the interval`) : id;
}

interface WithId {
  readonly id: StreamId;
}

/** Where this id is, or would be. */
export const placeOf = (items: readonly WithId[], id: StreamId): number => firstIndex(items, (item) => item.id >= id);

export function withId<T extends WithId>(items: readonly T[], id: StreamId): T | undefined {
  const item = items[placeOf(items, id)];
  return item?.id === id ? item : undefined;
}

export function removeId(items: WithId[], id: StreamId): boolean {
  return withId(items, id) !== undefined && items.splice(placeOf(items, id), 1).length > 0;
}

/** The first `count` items from `start` to `end`, both included. */
export function between<T extends WithId>(items: readonly T[], start: StreamId, end = maxId, count = Infinity): T[] {
  const from = placeOf(items, start);
  return items.slice(from, Math.min(placeOf(items, end + 1n), from + count));
}

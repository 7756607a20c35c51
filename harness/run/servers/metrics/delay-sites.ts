/** Counts the source lines with a delay point that runs have reached, and those at which they have delayed a goroutine. */

import { hashText } from "../../../sim/core/chance.ts";
import { type DelayCoverage, namesLine, namesThread } from "../../../sim/servers/delays.ts";
import type { Scenario } from "../../../worlds/scenario.ts";

/** Two sets of lines, each as their sorted 32-bit hashes in base64. A server with 1,500 lines takes 8 kB in a journal. */
export interface DelaySitesData {
  readonly ran: string;
  readonly delayed: string;
  /** The entries of `listedLines` at which a goroutine was delayed. */
  readonly listed?: readonly string[];
}

export interface DelaySiteCounts extends Pick<DelaySitesData, "listed"> {
  readonly ran: number;
  readonly delayed: number;
}

/** The entries under `lines` and `threads` of all faults of a scenario. */
export function listedLines({ faults }: Scenario): readonly string[] {
  const lists = faults.flatMap(({ item }): unknown[] => [Object(item).lines, Object(item).threads]);
  return [...new Set(lists.flatMap((list) => (Array.isArray(list) ? (list as string[]) : [])))];
}

function encode(hashes: Iterable<number>): string {
  const sorted = Int32Array.from(hashes).sort();
  const bytes = Buffer.alloc(4 * sorted.length);
  for (const [i, hash] of sorted.entries()) bytes.writeInt32LE(hash, 4 * i);
  return bytes.toString("base64");
}

const ifAny = (listed: readonly string[]): Pick<DelaySitesData, "listed"> =>
  listed.length === 0 ? {} : { listed: listed.toSorted() };

export function delaySitesOf(
  { ran, delayed, delayedThreads = new Set() }: DelayCoverage,
  entries: readonly string[] = [],
): DelaySitesData {
  const listed = entries.filter(
    (entry) =>
      [...delayed].some((line) => namesLine(entry, line)) || [...delayedThreads].some((name) => namesThread(entry, name)),
  );
  return { ran: encode([...ran].map(hashText)), delayed: encode([...delayed].map(hashText)), ...ifAny(listed) };
}

/** The union over runs, which does not depend on their order. */
export class DelaySiteTotals {
  private readonly hashes = { ran: new Set<number>(), delayed: new Set<number>() };
  private readonly listed = new Set<string>();

  merge(data: DelaySitesData): void {
    for (const entry of data.listed ?? []) this.listed.add(entry);
    for (const key of ["ran", "delayed"] as const) {
      const bytes = Buffer.from(data[key], "base64");
      for (let at = 0; at + 4 <= bytes.length; at += 4) this.hashes[key].add(bytes.readInt32LE(at));
    }
  }

  data(): DelaySitesData {
    return { ran: encode(this.hashes.ran), delayed: encode(this.hashes.delayed), ...ifAny([...this.listed]) };
  }

  counts(): DelaySiteCounts {
    return { ran: this.hashes.ran.size, delayed: this.hashes.delayed.size, ...ifAny([...this.listed]) };
  }
}

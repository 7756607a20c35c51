/** Counts the source lines with a delay point that runs have reached, and those at which they have delayed a goroutine. */

import { hashText } from "../../sim/core/chance.ts";
import type { DelayCoverage } from "../../sim/model/delays.ts";

/** Two sets of lines, each as their sorted 32-bit hashes in base64. A server with 1,500 lines takes 8 kB in a journal. */
export interface DelaySitesData {
  readonly ran: string;
  readonly delayed: string;
}

export type DelaySiteCounts = Readonly<Record<keyof DelaySitesData, number>>;

function encode(hashes: Iterable<number>): string {
  const sorted = Int32Array.from(hashes).sort();
  const bytes = Buffer.alloc(4 * sorted.length);
  for (const [i, hash] of sorted.entries()) bytes.writeInt32LE(hash, 4 * i);
  return bytes.toString("base64");
}

export function delaySitesOf({ ran, delayed }: DelayCoverage): DelaySitesData {
  return { ran: encode([...ran].map(hashText)), delayed: encode([...delayed].map(hashText)) };
}

/** The union over runs, which does not depend on their order. */
export class DelaySiteTotals {
  private readonly hashes = { ran: new Set<number>(), delayed: new Set<number>() };

  merge(data: DelaySitesData): void {
    for (const key of ["ran", "delayed"] as const) {
      const bytes = Buffer.from(data[key], "base64");
      for (let at = 0; at + 4 <= bytes.length; at += 4) this.hashes[key].add(bytes.readInt32LE(at));
    }
  }

  data(): DelaySitesData {
    return { ran: encode(this.hashes.ran), delayed: encode(this.hashes.delayed) };
  }

  counts(): DelaySiteCounts {
    return { ran: this.hashes.ran.size, delayed: this.hashes.delayed.size };
  }
}

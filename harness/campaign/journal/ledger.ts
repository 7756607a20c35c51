/**
 * The ledger: which seeds of which scenario have been run, so that `--seed next` takes new ones. Pure: the caller reads and writes the
 * file.
 */

import { edition } from "../../scenario/stored/edition.ts";
import { withoutHash } from "./journal.ts";

/** One line: seeds `from` up to, not including, `to` of a scenario as it stood, under one version of seedquake. */
export interface LedgerLine {
  readonly campaign: string;
  readonly version: string;
  /** Absent in ledgers of the first release. */
  readonly edition?: number;
  readonly from: number;
  readonly to: number;
}

/** The lines that a text holds; one that was cut off by a kill does not count. */
export function readLedger(text: string): readonly LedgerLine[] {
  return text.split("\n").flatMap((line) => {
    try {
      const read = JSON.parse(line) as Partial<LedgerLine>;
      return typeof read.campaign === "string" && Number.isSafeInteger(read.from) && Number.isSafeInteger(read.to)
        ? [read as LedgerLine]
        : [];
    } catch {
      return [];
    }
  });
}

/** The first seed behind all that were run of these scenarios, as they are now, under this major version; 1 when none was. */
export function nextSeed(lines: readonly LedgerLine[], campaigns: ReadonlySet<string>, version: string): number {
  const names = new Set([...campaigns].map(withoutHash));
  // A release keeps many seeds of the earlier ones, so only a new major version starts over.
  const majorOf = (text: string): number => Number.parseInt(text, 10);
  // Another edition may hash the same scenario differently. Its lines count by name, as it does no harm to skip seeds.
  const counts = (one: LedgerLine): boolean =>
    majorOf(one.version) === majorOf(version) &&
    (one.edition === edition ? campaigns.has(one.campaign) : names.has(withoutHash(one.campaign)));
  return lines.reduce((next, one) => (counts(one) ? Math.max(next, one.to) : next), 1);
}

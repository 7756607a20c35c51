/** Adds up what Linux servers did in the runs of a campaign: their facts, the code that ran, and which log lines the passing runs printed. */

import { hashText } from "../../../sim/core/chance.ts";
import type { ServerActivity } from "../../../sim/servers/activity.ts";
import { toSortedRecord } from "../../../text/fields.ts";
import { BlockCounts, type BlockCountsData } from "./code.ts";

/** In how many of `runs` passing runs each pattern was logged. */
export interface UsualLogs {
  readonly runs: number;
  /** The hash of a pattern and its count, in the order of the hashes. */
  readonly counts: readonly (readonly [number, number])[];
}

export type ServerCounts = Pick<
  ServerActivity,
  "facts" | "failedMaintenance" | "unavailableMaintenance" | "assertions" | "lacksCatalog" | "commands" | "usesUdp"
>;

export interface ServerTotalsData extends ServerCounts {
  readonly logs: UsualLogs;
  readonly blocks?: BlockCountsData;
}

/** Lines with random words have endless patterns. Only those with the lowest hashes are kept, which does not depend on the order of runs. */
const maxPatterns = 8_192;

/** The share of passing runs that logged a pattern; undefined if that is not known. */
export function shareOfRuns({ runs, counts }: UsualLogs): (pattern: string) => number | undefined {
  const byHash = new Map(counts);
  const maxKnown = counts.length < maxPatterns ? Number.POSITIVE_INFINITY : counts.at(-1)![0];
  return (pattern) => {
    const hash = hashText(pattern);
    return runs === 0 || hash > maxKnown ? undefined : (byHash.get(hash) ?? 0) / runs;
  };
}

/** Whether a pattern is among those of a run, which `ServerActivity` has as hashes. */
export function isAmong(logPatterns: readonly number[]): (pattern: string) => boolean {
  const hashes = new Set(logPatterns);
  return (pattern) => hashes.has(hashText(pattern));
}

function addCounts(totals: Map<string, number>, counts: Readonly<Record<string, number>>): void {
  for (const [name, times] of Object.entries(counts)) totals.set(name, (totals.get(name) ?? 0) + times);
}

export class ServerTotals {
  private readonly facts = new Map<string, number>();
  private readonly failedMaintenance = new Map<string, number>();
  private readonly unavailableMaintenance = new Map<string, string>();
  private readonly assertions = new Map<string, number>();
  private readonly commands = new Map<string, number>();
  private lacksCatalog = false;
  private usesUdp = false;
  private patterns = new Map<number, number>();
  private passingRuns = 0;
  readonly blocks = new BlockCounts();

  add({ logPatterns, reached = {}, ...counted }: ServerActivity, hasPassed: boolean): void {
    this.blocks.add(reached);
    const counts = hasPassed ? logPatterns.map((hash) => [hash, 1] as const) : [];
    this.merge({ ...counted, logs: { runs: Number(hasPassed), counts } });
  }

  merge({
    facts,
    failedMaintenance = {},
    unavailableMaintenance = {},
    assertions = {},
    commands = {},
    lacksCatalog,
    usesUdp,
    logs,
    blocks = {},
  }: ServerTotalsData): void {
    this.blocks.merge(blocks);
    addCounts(this.facts, facts);
    addCounts(this.failedMaintenance, failedMaintenance);
    // The first reason in alphabetical order is kept, which does not depend on the order of runs.
    for (const [name, reason] of Object.entries(unavailableMaintenance))
      this.unavailableMaintenance.set(name, [reason, this.unavailableMaintenance.get(name) ?? reason].sort()[0]!);
    addCounts(this.assertions, assertions);
    addCounts(this.commands, commands);
    this.lacksCatalog ||= lacksCatalog === true;
    this.usesUdp ||= usesUdp === true;
    this.passingRuns += logs.runs;
    for (const [hash, runs] of logs.counts) this.patterns.set(hash, (this.patterns.get(hash) ?? 0) + runs);
    if (this.patterns.size > 2 * maxPatterns) this.patterns = new Map(this.usualLogs().counts);
  }

  counts(): ServerCounts {
    return {
      facts: toSortedRecord(this.facts),
      ...(this.failedMaintenance.size > 0 && { failedMaintenance: toSortedRecord(this.failedMaintenance) }),
      ...(this.unavailableMaintenance.size > 0 && { unavailableMaintenance: toSortedRecord(this.unavailableMaintenance) }),
      ...(this.assertions.size > 0 && { assertions: toSortedRecord(this.assertions) }),
      ...(this.lacksCatalog && { lacksCatalog: true }),
      ...(this.usesUdp && { usesUdp: true }),
      ...(this.commands.size > 0 && { commands: toSortedRecord(this.commands) }),
    };
  }

  usualLogs(): UsualLogs {
    return { runs: this.passingRuns, counts: [...this.patterns].sort(([a], [b]) => a - b).slice(0, maxPatterns) };
  }

  data(): ServerTotalsData {
    return { ...this.counts(), logs: this.usualLogs(), blocks: this.blocks.data() };
  }
}

/** Combines finished runs into entries of the journal, and those into fewer, so that its size does not grow with the number of runs. */

import type { Prepared } from "../../run/prepared.ts";
import type { Run } from "../../run/run.ts";
import type { RunInputs } from "../../sim/servers/inputs.ts";
import type { FailureGroup, ShrunkRun } from "../failure-groups.ts";
import { conflictOf, mergeInputs, NewInputs } from "../servers/journal/inputs.ts";
import { type CampaignTotals, emptyTotals } from "../totals.ts";
import { type CampaignJournal, type Entry, sliceOf } from "./slices.ts";

/** A killed process loses the runs of this share of its time, within these limits in ms. */
const lost = { share: 1 / 50, minMs: 1_000, maxMs: 30_000 } as const;
/** The journal is compacted when it has this many entries more than twice those that the last compaction has left. */
export const spareEntries = 64;

export interface WriterOptions {
  /** For `Entry.elapsedMs`. */
  readonly elapsedMs?: (() => number) | undefined;
  /** Whether one entry may stand for a shard's runs of several slices. `merge` then cannot leave out those behind a run that ends the campaign. */
  readonly spansGaps?: boolean;
}

interface OpenEntry extends Omit<Entry, "part"> {
  readonly part: CampaignTotals;
}

export class JournalWriter {
  private readonly prepared: Prepared;
  private readonly journal: CampaignJournal;
  private readonly options: WriterOptions;
  /** What the journal has of this campaign. */
  private entries: Entry[];
  private compacted = 0;
  private pending: { from: number; to: number; digest: string; ends: boolean; part: CampaignTotals } | undefined;
  private readonly newInputs = new NewInputs();
  /** Those of the pending runs. */
  private inputs: RunInputs | undefined;
  private writtenMs = 0;
  private begunMs: number | undefined;

  constructor(prepared: Prepared, journal: CampaignJournal, options: WriterOptions = {}) {
    this.prepared = prepared;
    this.journal = journal;
    this.options = options;
    this.entries = [...journal.entries];
  }

  /** `index` counts from the campaign's first run. `ends`: the campaign ends with this run. */
  add(index: number, run: Run, ends: boolean): void {
    if (this.pending?.to !== index || this.isSliceComplete()) this.flush();
    this.pending ??= { from: index, to: index, digest: run.digest, ends, part: emptyTotals(this.prepared) };
    this.inputs = mergeInputs(this.inputs, run.inputs);
    this.pending.part.add(run);
    this.pending.to = index + 1;
    this.pending.ends = ends;
  }

  /** Runs that were added up elsewhere. */
  addEntry({ from, to, ends, digest, inputs, part }: Entry): void {
    if (this.pending?.to !== from) this.flush();
    this.pending ??= { from, to, digest, ends, part: emptyTotals(this.prepared) };
    this.inputs = mergeInputs(this.inputs, inputs);
    this.pending.part.merge(part);
    this.pending.to = to;
    this.pending.ends = ends;
  }

  /** Records what shrinking has left of the failing run of this seed. */
  addShrunk(seed: number, shrunk: ShrunkRun): void {
    this.flush();
    const marked = (group: FailureGroup): FailureGroup => (group.first.seed === seed ? { ...group, shrunk } : group);
    this.replace(
      this.entries.map(({ part, ...entry }) => ({
        ...entry,
        part: { ...part, kinds: part.kinds.map(([key, group]) => [key, marked(group)] as const) },
      })),
    );
  }

  flushIfDue(nowMs: number): void {
    this.begunMs ??= nowMs;
    const everyMs = Math.min(lost.maxMs, Math.max(lost.minMs, (nowMs - this.begunMs) * lost.share));
    if (nowMs - this.writtenMs < everyMs && !this.isSliceComplete()) return;
    this.flush();
    this.writtenMs = nowMs;
  }

  flush(): void {
    const { pending } = this;
    const inputs = this.newInputs.of(this.inputs);
    this.inputs = undefined;
    this.pending = undefined;
    if (pending === undefined) return;
    const elapsedMs = this.options.elapsedMs?.();
    const time = elapsedMs === undefined ? {} : { elapsedMs: Math.round(elapsedMs) };
    const entry = { ...pending, ...time, ...(inputs && { inputs }), part: pending.part.data() };
    this.journal.append?.(entry);
    if (this.journal.replace === undefined || this.entries.push(entry) < 2 * this.compacted + spareEntries) return;
    this.replace(this.compact());
    this.compacted = this.entries.length;
  }

  private replace(entries: Entry[]): void {
    this.entries = entries;
    this.journal.replace?.(entries);
  }

  private compact(): Entry[] {
    const joined: OpenEntry[] = [];
    for (const { part, ...entry } of this.entries.toSorted((a, b) => a.from - b.from)) {
      const last = joined.at(-1);
      if (last === undefined || !this.canJoin(last, entry)) joined.push({ ...entry, part: emptyTotals(this.prepared) });
      else {
        const elapsedMs = entry.elapsedMs === undefined ? last.elapsedMs : Math.max(entry.elapsedMs, last.elapsedMs ?? 0);
        const inputs = mergeInputs(last.inputs, entry.inputs);
        joined[joined.length - 1] = { ...last, to: entry.to, ends: entry.ends, elapsedMs, inputs };
      }
      joined.at(-1)!.part.merge(part);
    }
    return joined.map((entry) => ({ ...entry, part: entry.part.data() }));
  }

  /** Entries with different executables stay apart, so that a reader of the journal detects the difference. */
  private canJoin(last: OpenEntry, next: Omit<Entry, "part">): boolean {
    const isNext = last.to === next.from || this.options.spansGaps === true;
    return isNext && !last.ends && conflictOf([last.inputs, next.inputs]) === undefined;
  }

  private isSliceComplete(): boolean {
    return this.pending !== undefined && this.pending.to === sliceOf(this.pending.from).to;
  }
}

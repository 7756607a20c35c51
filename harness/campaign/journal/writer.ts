/** Combines finished runs into entries of the journal: one for each slice, or one a second while a slice takes longer. */

import type { Prepared } from "../../run/prepared.ts";
import type { Run } from "../../run/run.ts";
import { type CampaignTotals, emptyTotals } from "../totals.ts";
import { type Entry, sliceOf } from "./slices.ts";

/** A killed process loses at most the runs of this long. */
const flushEveryMs = 1_000;

export class JournalWriter {
  private readonly prepared: Prepared;
  private readonly append: (entry: Entry) => void;
  private pending: { from: number; to: number; digest: string; ends: boolean; part: CampaignTotals } | undefined;
  private writtenMs = 0;

  constructor(prepared: Prepared, append: (entry: Entry) => void) {
    this.prepared = prepared;
    this.append = append;
  }

  /** `index` counts from the campaign's first run. `ends`: the campaign ends with this run. */
  add(index: number, run: Run, ends: boolean): void {
    if (this.pending?.to !== index || this.isSliceComplete()) this.flush();
    this.pending ??= { from: index, to: index, digest: run.digest, ends, part: emptyTotals(this.prepared) };
    this.pending.part.add(run);
    this.pending.to = index + 1;
    this.pending.ends = ends;
  }

  /** Runs that were added up elsewhere. */
  addEntry(entry: Entry): void {
    this.flush();
    this.append(entry);
  }

  flushIfDue(nowMs: number): void {
    if (nowMs - this.writtenMs < flushEveryMs && !this.isSliceComplete()) return;
    this.flush();
    this.writtenMs = nowMs;
  }

  flush(): void {
    if (this.pending !== undefined) this.append({ ...this.pending, part: this.pending.part.data() });
    this.pending = undefined;
  }

  private isSliceComplete(): boolean {
    return this.pending !== undefined && this.pending.to === sliceOf(this.pending.from).to;
  }
}

/** Combines finished runs into entries of the journal: one for each slice, or one a second while a slice takes longer. */

import type { Prepared } from "../../run/prepared.ts";
import type { Run } from "../../run/run.ts";
import { type CampaignTotals, emptyTotals } from "../totals.ts";
import { type Entry, sliceOf } from "./slices.ts";

/** A killed process loses at most the runs of this long. */
const flushEveryMs = 1_000;

export class JournalWriter {
  /** What was written last. */
  last: Entry | undefined;
  private readonly prepared: Prepared;
  private readonly append: ((entry: Entry) => void) | undefined;
  private pending: { from: number; to: number; digest: string; ends: boolean; part: CampaignTotals } | undefined;
  private at = 0;
  private writtenMs = 0;

  /** Without `append` only the last run's place is known. */
  constructor(prepared: Prepared, append: ((entry: Entry) => void) | undefined) {
    this.prepared = prepared;
    this.append = append;
  }

  /** The next run has this index. */
  open(index: number): void {
    const { pending } = this;
    if (pending !== undefined && (index !== pending.to || sliceOf(index).number !== sliceOf(pending.from).number)) this.close();
    this.at = index;
  }

  add(run: Run, ends: boolean): void {
    this.pending ??= { from: this.at, to: this.at, digest: run.digest, ends: false, part: emptyTotals(this.prepared) };
    if (this.append !== undefined) this.pending.part.add(run);
    this.pending.to = ++this.at;
    this.pending.ends = ends;
  }

  flushIfDue(nowMs: number): void {
    const { pending } = this;
    if (
      pending === undefined ||
      (nowMs - this.writtenMs < flushEveryMs && sliceOf(pending.to).number === sliceOf(pending.from).number)
    )
      return;
    this.close();
    this.writtenMs = nowMs;
  }

  close(): void {
    const { pending } = this;
    if (pending === undefined) return;
    this.pending = undefined;
    this.last = { ...pending, part: pending.part.data() };
    this.append?.(this.last);
  }
}

/** Adds up the remarks of a campaign's runs, in bounded memory. The result does not depend on how the runs are ordered or divided. */

import { hashText } from "../../sim/core/chance.ts";
import { type CountedRemark, maxRemarks, type Remark, remarkKinds } from "../../sim/model/remarks.ts";
import { shortened } from "../../text/data.ts";

const maxTextLength = 1_000;

const keyOf = ({ kind, text }: Remark): string => `${kind} ${text}`;
const byKey = (a: Remark, b: Remark): number => (keyOf(a) < keyOf(b) ? -1 : 1);

export class RemarkTotals {
  private readonly remarks = new Map<string, CountedRemark>();

  /** Adds the remarks of one run, among which a text may occur several times. */
  add(seed: number, remarks: readonly Remark[]): void {
    const ofRun = new Map<string, CountedRemark>();
    for (const { kind, text, example, item, isFirst, times = 1 } of remarks) {
      const remark = {
        kind,
        text: shortened(text, maxTextLength),
        ...(example !== undefined && { example }),
        ...(item !== undefined && { item }),
        ...(isFirst && { isFirst }),
      };
      const known = ofRun.get(keyOf(remark));
      const total = times + (known?.times ?? 0);
      ofRun.set(keyOf(remark), { ...(known ?? remark), times: total, ...(total === 0 ? { runs: 0 } : { runs: 1, seed }) });
    }
    this.merge(ofRun.values());
  }

  merge(remarks: Iterable<CountedRemark>): void {
    for (const remark of remarks) {
      const known = this.remarks.get(keyOf(remark)) ?? { ...remark, times: 0, runs: 0 };
      const first = (remark.seed ?? Infinity) < (known.seed ?? Infinity) ? remark : known;
      this.remarks.set(keyOf(remark), { ...first, times: known.times + remark.times, runs: known.runs + remark.runs });
    }
    if (this.remarks.size > 2 * maxRemarks * remarkKinds.length) this.trim();
  }

  /** Those of the most runs come first. */
  data(): CountedRemark[] {
    this.trim();
    return [...this.remarks.values()].sort((a, b) => b.runs - a.runs || (a.seed ?? 0) - (b.seed ?? 0) || byKey(a, b));
  }

  /** Keeps the texts with the lowest hashes. Every part of a campaign has kept these too, so their counts are exact. */
  private trim(): void {
    for (const kind of remarkKinds) {
      const ofKind = [...this.remarks.values()].filter((remark) => remark.kind === kind);
      ofKind.sort((a, b) => hashText(a.text) - hashText(b.text) || byKey(a, b));
      for (const remark of ofKind.slice(maxRemarks)) this.remarks.delete(keyOf(remark));
    }
  }
}

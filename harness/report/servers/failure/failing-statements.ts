/** Finds the statements and commands that keep failing after the faults. A queue library often swallows their errors, so no log has them. */

import type { TracedRun } from "../../../run/run.ts";
import type { RecordOf } from "../../words/events.ts";

const minFailures = 3;

export interface FailingStatement {
  readonly last: RecordOf<"statement">;
  /** When it first failed after the faults, in µs. */
  readonly sinceUs: number;
  readonly times: number;
}

/** Attempts differ in their parameters, and their errors in ids and times. */
function keyOf({ from, node, site, verb, error = "" }: RecordOf<"statement">): string {
  return [from, node, site, verb, error.replace(/[\da-f-]*\d[\da-f-]*/gi, "#")].join(" ");
}

/** The most frequent comes first. One that has stopped failing in the first half of the time after the faults was part of the recovery. */
export function failingStatements({ trace, violation }: Pick<TracedRun, "trace" | "violation">): FailingStatement[] {
  const endUs = violation!.atUs;
  const healUs = trace.find(({ kind }) => kind === "heal")?.atUs ?? 0;
  const failed = trace.flatMap((record) =>
    record.kind === "statement" && record.error !== undefined && healUs <= record.atUs && record.atUs <= endUs ? record : [],
  );
  return [...Map.groupBy(failed, keyOf).values()]
    .map((all) => ({ last: all.at(-1)!, sinceUs: all[0]!.atUs, times: all.length }))
    .filter(({ last, times }) => times >= minFailures && last.atUs >= (healUs + endUs) / 2)
    .sort((a, b) => b.times - a.times);
}

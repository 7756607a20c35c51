/** The value of --until. */

import type { TracedRun } from "../../run/run.ts";
import { formatUs, parseDuration } from "../../text/units.ts";
import { UsageError } from "../usage.ts";

/** The moment to stop at. */
export interface Moment {
  readonly atUs: number;
  /** The number of the last trace record before it. */
  readonly last: number;
  /** The node of the record, if the moment was given as one. */
  readonly node?: string;
}

/** "812" is a record's number; "812ms" is a virtual time. @throws UsageError */
export function momentOf(text: string, { trace, virtualUs }: TracedRun): Moment {
  if (/^\d+$/.test(text)) {
    const record = trace.find(({ n }) => n === Number(text));
    if (record === undefined)
      throw new UsageError(
        `--until ${text}: expected a record from 1 to ${trace.at(-1)?.n ?? 0}, the last one of this run`,
        "until",
      );
    return { atUs: record.atUs, last: record.n, node: record.node };
  }
  const us = parseDuration(text);
  if (us === undefined)
    throw new UsageError(
      `--until ${text}: expected the number of a record in trace.jsonl, such as 812, or a time, such as 812ms`,
      "option-value",
    );
  if (us > virtualUs)
    throw new UsageError(`--until ${text}: expected a time before ${formatUs(virtualUs)}, when the run ends`, "until");
  const first = trace.findIndex(({ atUs }) => atUs > us);
  return { atUs: us, last: first === -1 ? (trace.at(-1)?.n ?? 0) : (trace[first - 1]?.n ?? 0) };
}

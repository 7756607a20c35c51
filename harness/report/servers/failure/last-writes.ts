/** What a Redis script or transaction has last written about a lost job. A queue that gives a job up stores the reason there, and logs nothing. */

import type { TracedRun } from "../../../run/run.ts";
import { cut, ms, visible } from "../../words/text.ts";
import { hasJobNumber } from "../cause/apps/job-events.ts";

const maxWrites = 5;
const longest = 160;

/** Empty if the last write that names the job is a plain command, which the story has shown. */
export function lastWritesOf({ trace, violation }: Pick<TracedRun, "trace" | "violation">): string[] {
  const job = violation?.data?.["job"];
  if (job === undefined) return [];
  const namesJob = (text: string): boolean => hasJobNumber(text, String(job));
  const last = trace.findLast(
    (record) =>
      record.kind === "statement" && record.writes !== undefined && (record.innerWrites ?? [record.text]).some(namesJob),
  );
  if (last?.kind !== "statement" || last.innerWrites === undefined) return [];
  const lines = last.innerWrites.filter(namesJob).map((text) => `  ${visible(cut(text, longest))}`);
  return [
    "",
    `the last writes that name ${job}, in ${last.from}'s ${last.verb} at ${ms(last.atUs)} ms:`,
    ...lines.slice(0, maxWrites),
  ];
}

/** Says that a failing run has not waited for the initial delays of its pods one after the other. */

import type { Run } from "../../run/run.ts";

/** What a process does during its delay cannot always be seen from outside. */
export function startOrderSentence({ search }: Pick<Run, "search">): string | undefined {
  if ((search?.overlappedStarts ?? 0) === 0) return undefined;
  return "At the start of this run, no pod waited for the probe delays of the one before. If the installation relies on them, set `start: first`.";
}

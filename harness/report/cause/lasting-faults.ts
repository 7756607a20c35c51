/** Corrects what a sentence says about the end of the faults, if a server is gone for good. */

import type { TracedRun } from "../../run/run.ts";
import { visible } from "../words/text.ts";

/** Checkers do not know the faults, and baselines store some of their sentences. So those are corrected only where a story shows them. */
export function withLastingFaults({ trace }: TracedRun, sentence: string): string {
  const lasting = trace.flatMap((record) =>
    record.kind === "fault" && record.fault === "gone" && record.phase === "begin" ? `"${visible(record.what)}"` : [],
  );
  if (lasting.length === 0) return sentence;
  const left = `only ${lasting.join(" and ")} still in effect`;
  return sentence
    .replace(/, (?:although all faults ha(?:d|ve) ended|when no fault was left)/, () => `, with ${left}`)
    .replace(/(after) (?:the faults ha(?:d|ve) ended|everything had healed)/i, (_, after) => `${after} the heal (with ${left})`);
}

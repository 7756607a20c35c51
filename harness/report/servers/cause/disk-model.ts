/** What a failure depends on in the file system. */

import type { TracedRun } from "../../../run/run.ts";

export function diskModelSentence({ passesOnExt4, needsFirstStart }: TracedRun): string | undefined {
  if (needsFirstStart === true)
    return "The failure needs a power cut soon after the first start, before Linux has written back what the server wrote then. To leave such runs out, set `start: warm`.";
  if (passesOnExt4 === undefined) return undefined;
  return `The failure needs the strict disk model: it did not occur in ${passesOnExt4} runs with \`disk: ext4\`. Set that key if the program may rely on ext4.`;
}

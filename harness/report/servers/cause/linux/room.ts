/** Keeps the story.txt of a server within its length, by measuring it as it will be printed. */

import { causeLines } from "../../../cause/lines.ts";
import type { Cause } from "../../../cause/model.ts";
import type { CauseStep } from "../../../cause/step.ts";
import { noPaint } from "../../../reporter.ts";
import { fileWidth, wrapped } from "../../../words/wrap.ts";

const maxStoryLines = 40;
/** The title, the command, the size, a remark on shrinking, and the empty lines between the parts. */
const frameLines = 8;
/** The output of the nodes leaves these to the steps. Below `always`, the steps get lines even if the story then is too long. */
const stepLines = { reserved: 10, always: 5 } as const;
const minOutputLines = 8;

interface Room {
  readonly output: readonly string[];
  fits(steps: readonly CauseStep[]): boolean;
}

/** `cause` has only the steps that cannot be left out. */
export function roomIn(cause: Cause, wholeOutput: readonly string[]): Room {
  const linesWith = (steps: readonly CauseStep[]): number =>
    causeLines({ ...cause, steps: [...steps, ...cause.steps] }, fileWidth, noPaint).length;
  const free = maxStoryLines - frameLines - wrapped(cause.headline, "", "", fileWidth).length - linesWith([]);
  const maxOutput = Math.max(minOutputLines, free - stepLines.reserved);
  const output = wholeOutput.length <= maxOutput ? wholeOutput : [...wholeOutput.slice(0, maxOutput - 1), "  ... (see run.log)"];
  const maxLines = linesWith([]) + Math.max(stepLines.always, free - output.length);
  return { output, fits: (steps) => linesWith(steps) <= maxLines };
}

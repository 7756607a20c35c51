/**
 * The mask of the current run, whatever its kind of system. Whole secrets are masked when an observation leaves its task. Code that rewrites a
 * program's words for an observation must mask them first, because no mask finds a secret whose digits have been replaced.
 */

import type { Mask } from "../text/secrets.ts";

let current: Mask | undefined;

/** Outside a run, it returns the text as it is. */
export const maskInRun: Mask = (text) => current?.(text) ?? text;

export function withRunMask<Result>(mask: Mask | undefined, run: () => Result): Result {
  const outer = current;
  current = mask;
  try {
    return run();
  } finally {
    current = outer;
  }
}

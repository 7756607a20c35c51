/** Cancels a computation of many runs between two of them. */

import { watchingRuns } from "./simulate.ts";

const stopped = Symbol("stopped");

/** What `work` returns; undefined if it wanted to begin a run while `interrupted` was true. */
export function stoppable<T>(interrupted: (() => boolean) | undefined, work: () => T): T | undefined {
  const begins = (): void => {
    if (interrupted?.() === true) throw stopped;
  };
  try {
    return watchingRuns({ begins, interrupted }, work);
  } catch (error) {
    if (error === stopped) return undefined;
    throw error;
  }
}

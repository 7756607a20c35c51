/** Cancels a computation of many runs between two of them, or in the middle of one. */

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

/** What `work` returns; undefined if `abandoned` was true at an event of one of its runs. That run is left unfinished. */
export function abandonable<T>(abandoned: (() => boolean) | undefined, work: () => T): T | undefined {
  if (abandoned === undefined) return work();
  // Calls may be nested, and each catches only its own.
  const own = Symbol("abandoned");
  const beat = (): void => {
    if (abandoned()) throw own;
  };
  try {
    return watchingRuns({ beat }, work);
  } catch (error) {
    if (error === own) return undefined;
    throw error;
  }
}

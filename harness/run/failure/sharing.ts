/**
 * Where the analysis of a failure lets other threads help. It stays a sequential search, which names its runs and its phases. Without
 * helpers, these functions just do the work.
 */

import type { Run } from "../run.ts";

export interface Sharing {
  /** The result of `make`, perhaps from another thread. Within a phase it may be a guess: a run that passes. */
  run(name: string, make: () => Run): Run;
  /** Repeats `work` until it has relied on no guess. So it must have no effect but its result. */
  phase<T>(work: () => T): T;
  /** What `make` gave when the phase was last repeated. */
  kept<T>(name: string, make: () => T): T;
}

let current: Sharing | undefined;

/** Does `work`, which must be synchronous, together with other threads. */
export function whileSharing<T>(sharing: Sharing | undefined, work: () => T): T {
  const outer = current;
  current = sharing;
  try {
    return work();
  } finally {
    current = outer;
  }
}

/** `name` must hold all in which two runs of one analysis differ. */
export const sharedRun = (name: () => string, make: () => Run): Run => (current ? current.run(name(), make) : make());
export const phase = <T>(work: () => T): T => (current ? current.phase(work) : work());
export const kept = <T>(name: () => string, make: () => T): T => (current ? current.kept(name(), make) : make());

/** Callbacks that notify a caller of every run that a computation makes, including nested runs. */

import type { Violation } from "../check/checkers/checker.ts";
import type { Plan } from "../worlds/scenario.ts";
import type { Heartbeat, WorldOptions } from "../worlds/world.ts";
import type { Prepared } from "./prepared.ts";

/** Hears of every run, also of those that only plan or shrink another. It may throw to end the work. */
export interface RunWatcher {
  begins?(prepared: Prepared, seed: number, plan: Plan): void;
  readonly beat?: Heartbeat | undefined;
  ends?(): void;
  /** A run has ended with this digest. */
  recorded?(prepared: Prepared, seed: number, plan: Plan, options: WorldOptions, digest: string): void;
  /** A search has confirmed a violation in this plan. */
  suspects?(violation: Violation, plan: Plan): void;
  /** See `Reruns.showProgress`. */
  searches?(progress: string): void;
  /** Present during a search with a time limit. */
  readonly isOutOfTime?: () => boolean;
  /** Present during the dry runs of a campaign. True ends one that is not ready yet, without a verdict. */
  readonly isStartOverdue?: () => boolean;
  /** The values of `Reruns.share`. */
  readonly shared?: Map<string, unknown> | undefined;
  /** Whether `begins` would throw. A long run asks, so that it can end early. */
  readonly interrupted?: (() => boolean) | undefined;
}

let watchers: readonly RunWatcher[] = [];

export const runWatchers = (): readonly RunWatcher[] => watchers;

/** Whether --time has ended while the first start is still going on. */
export const isStartOverdue = (): boolean => watchers.some((watcher) => watcher.isStartOverdue?.() === true);

/** Does `work`, which must be synchronous, with one more watcher of this thread's runs. */
export function watchingRuns<T>(watcher: RunWatcher, work: () => T): T {
  const outer = watchers;
  watchers = [...outer, watcher];
  try {
    return work();
  } finally {
    watchers = outer;
  }
}

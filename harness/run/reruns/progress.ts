/** Passes the progress of a search to the watchers of this thread's runs. */

import type { SearchProgress } from "../../check/checkers/reruns.ts";
import { runWatchers } from "../watchers.ts";

export const searchProgress: SearchProgress = {
  isOutOfTime: () => runWatchers().some((watcher) => watcher.isOutOfTime?.() === true),
  announce(violation, operations) {
    for (const watcher of runWatchers()) watcher.suspects?.(violation, { operations, faults: [], healAtUs: 0 });
  },
  showProgress(text) {
    for (const watcher of runWatchers()) watcher.searches?.(text);
  },
  isInterrupted: () => runWatchers().some((watcher) => watcher.interrupted?.() === true),
};

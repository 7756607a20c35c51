/** Lets a run go on to see what lasts. */

import { defaultBudgets } from "../../../sim/model/budgets.ts";
import type { WatchedCluster } from "./servers.ts";

/** A watch costs little while the cluster is quiet. So it lasts for `forUs`, unless `maxEvents` have occurred and `minUs` has passed. */
export interface Watch {
  readonly forUs: number;
  readonly maxEvents: number;
  readonly minUs?: number;
}

/** Calls `onLook` at short intervals. Returns how long the watch has lasted, in µs. */
export function watchCluster(cluster: WatchedCluster, { forUs, maxEvents, minUs = 0 }: Watch, onLook?: () => void): number {
  const { nowUs: fromUs, events: firstEvent } = cluster;
  // A run that uses up its budget has no verdict.
  const affordable = (defaultBudgets.events - firstEvent) / 4;
  cluster.runWhile(fromUs + forUs, () => {
    onLook?.();
    const events = cluster.events - firstEvent;
    return events < maxEvents || (cluster.nowUs - fromUs < minUs && events < affordable);
  });
  return cluster.nowUs - fromUs;
}

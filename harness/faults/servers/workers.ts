/** The workers of a browser as targets of `kill` and `pause`. They are no nodes, so their kinds are selectors that only these faults know. */

import { type TargetWorker, workerTargets } from "../../sim/model/pages.ts";
import type { Cluster, Fault, Params } from "../fault.ts";

/** How often a fault looks for a worker while none of its kind runs, in µs. */
const lookUs = 10_000;

const words: readonly string[] = Object.keys(workerTargets);
const selectsWorker = (params: Params): boolean => words.includes(String(params["select"]));

/** A node or a role with such a name keeps it. */
function withWords(cluster: Cluster): Cluster {
  if (Object.keys(cluster.profiles ?? {}).length === 0) return cluster;
  const free = words.filter((word) => !cluster.servers.some(({ id, role }) => id === word || role === word));
  return { ...cluster, selectors: [...cluster.selectors, ...free] };
}

/** A fault waits for a worker for as long as it lasts. `act` calls `onEffect` when it has had an effect, and returns what undoes it. */
export function alsoOfWorkers<Item, P extends Params>(
  fault: Fault<Item, P>,
  act: (worker: TargetWorker, onEffect: () => void) => () => void,
): Fault<Item, P> {
  return {
    ...fault,
    check: (item, cluster) => fault.check(item, withWords(cluster)),
    draw: (item, cluster) => fault.draw(item, withWords(cluster)),
    // No fault starts a worker again, so a kill has no restart from which its end would follow.
    endsAfterFor: ({ browsers }, params) => browsers !== undefined && selectsWorker(params),
    begin(world, id, params, forUs) {
      const { browsers } = world;
      const word = String(params["select"]) as keyof typeof workerTargets;
      if (browsers === undefined || !selectsWorker(params)) return fault.begin(world, id, params, forUs);
      let isOver = false;
      let undo: (() => void) | undefined;
      const look = (): void => {
        if (isOver) return;
        const worker = browsers.latestWorker(workerTargets[word]);
        if (worker === undefined) world.later(lookUs, look);
        else undo = act(worker, () => world.effect(id));
      };
      look();
      return () => {
        isOver = true;
        undo?.();
      };
    },
  };
}

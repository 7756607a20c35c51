/** The search strategies by name, with a description of each. They are implemented in planner/strategies/. */

import { isProfile } from "../planner/servers/profiles/index.ts";
import type { GeneralStrategyName, StrategyName } from "../worlds/scenario.ts";

export type { StrategyName };

/** In the order of the documentation. */
export const strategies = {
  mixture: "combines swarm, places, fates, pct and pos; each run uses some of them, with measured weights",
  random: "generates each part of a plan independently, as the scenario describes it",
  swarm: "each run favours some of the faults; some runs also have fewer clients and keys",
  places:
    "starts faults at moments chosen by their type instead of their time, so that a rare handler is hit as often as a busy one",
  fates:
    "delays, duplicates or drops single messages chosen by their type, as far as the scenario allows it. For a Maelstrom node, also those that it sends in reaction to a type",
  pct: "gives links priorities that change a few times in a run; messages on the lowest-priority links arrive as late as the network allows",
  pos: "gives every message its own priority, so that racing messages arrive in any order that the network allows",
  coverage: "keeps plans whose runs reached something new, and changes them slightly to make the next ones",
  "crash-points":
    "crashes a node at every effect of a run in turn. Points where the node has responded before syncing are tried more often, with the receivers of the response cut off. After the restart, requests that the node accepted or rejected are retried",
  exhaustive:
    "for tiny scenarios: takes a base schedule and tries every way to add one crash or late message, then two, and so on",
} as const satisfies Record<GeneralStrategyName, string>;

export const strategyNames = Object.keys(strategies) as readonly StrategyName[];

/** The default strategy. */
export const usualStrategy: StrategyName = "mixture";

export function isStrategy(name: string): name is StrategyName {
  return Object.hasOwn(strategies, name) || isProfile(name);
}

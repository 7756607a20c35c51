/** What faults know about the servers that run containers: which of them a target may name, their grace periods, and the order of a rollout. */

import { z } from "zod";
import type { NodeId } from "../../protocol.ts";
import { durations } from "../../text/units-schema.ts";
import { checkUs } from "../amount.ts";
import type { Cluster, ContainerTraits, Problem } from "../fault.ts";
import { type Chosen, parseTarget, type Target } from "../target.ts";

/** Why a fault cannot strike this node, or undefined if it can. `traits` is undefined if the node runs no container. */
export type WhyUnfit = (node: NodeId, traits: ContainerTraits | undefined) => string | undefined;

/** The cluster in which targets such as "any" and "all" leave out the servers that do not fit. */
export function amongFitting(cluster: Cluster, whyUnfit: WhyUnfit): Cluster {
  const { servers, containers, unharmed = [] } = cluster;
  if (containers === undefined) return cluster;
  const unfit = servers.flatMap(({ id }) => (whyUnfit(id, containers.get(id)) === undefined ? [] : id));
  return { ...cluster, unharmed: [...unharmed, ...unfit] };
}

/** Reports a target that may name a node which does not fit, or that has no node to choose. */
export function checkFitting(value: Target, cluster: Cluster, whyUnfit: WhyUnfit, path: Problem["path"]): readonly Problem[] {
  const { servers, containers, unharmed = [] } = cluster;
  if (containers === undefined) return [];
  const choice = parseTarget(value, amongFitting(cluster, whyUnfit));
  // A selector may choose any server during the run.
  const isChosen = typeof choice === "object" && "pool" in choice && choice.pool.length > 0;
  const nodes = isChosen ? choice.pool : servers.flatMap(({ id }) => (unharmed.includes(id) ? [] : id));
  const message = nodes.map((node) => whyUnfit(node, containers.get(node))).find((reason) => reason !== undefined);
  return message === undefined ? [] : [{ path, code: "does-not-go-together", message }];
}

/** Whether a plan leaves the grace period to each server, unless its item states one. */
export function hasOwnGrace({ containers }: Cluster): boolean {
  return (containers?.size ?? 0) > 0;
}

/** The parameter of `recreate` for the containers that Compose stops when it recreates these. Empty if there are none. */
export function dependentsParam(
  nodes: readonly NodeId[],
  traitsOf: (node: NodeId) => ContainerTraits | undefined,
): { readonly dependents?: readonly NodeId[] } {
  const dependents = [...new Set(nodes.flatMap((node) => traitsOf(node)?.dependents ?? []))].filter(
    (one) => !nodes.includes(one),
  );
  return dependents.length === 0 ? {} : { dependents };
}

/** Whether a controller rolls out some of the servers. */
export function hasController({ containers }: Pick<Cluster, "containers">): boolean {
  return [...(containers?.values() ?? [])].some(({ rolloutPlace }) => rolloutPlace !== undefined);
}

/** The value of `pace` that leaves a rollout to the controllers of the pods. */
export const byController = "controller";

export const paces = z.union([durations, z.literal(byController)], {
  error: `expected a duration such as 500ms, a range such as 1s..3s, or ${byController}`,
});

interface RolloutOptions {
  readonly pace?: string | undefined;
  readonly grace?: string | undefined;
  readonly batch?: number | undefined;
}

/** An item that chooses pods or times describes an operator who deletes the pods by hand. */
export function isControlled(item: RolloutOptions, value: Target, cluster: Cluster): boolean {
  if (item.pace !== undefined) return item.pace === byController;
  const isWhole = value === "all" || cluster.servers.some(({ role }) => role === value);
  return isWhole && hasController(cluster) && (item.grace ?? item.batch) === undefined;
}

export function checkPace({ pace, grace, batch }: RolloutOptions, cluster: Cluster): readonly Problem[] {
  if (pace !== byController) return checkUs(pace, "pace");
  const refuse = (message: string): Problem[] => [{ path: ["pace"], code: "does-not-go-together", message }];
  if ((grace ?? batch) !== undefined) return refuse('a controller follows the manifests; remove "grace" and "batch"');
  // A scenario that is only listed or skipped knows nothing of its containers.
  const mayHavePods = cluster.hasSignals === true && (cluster.containers?.size ?? 0) === 0;
  return hasController(cluster) || mayHavePods ? [] : refuse("only pods have a controller; write a duration");
}

/** The range of the wait between two nodes that no controller replaces. */
export function paceOf({ pace }: RolloutOptions, cluster: Cluster, usual: string): string {
  if (pace === byController) return controllerPace(cluster);
  return pace ?? (hasController(cluster) ? controllerPace(cluster) : usual);
}

/** The wait after each step of a controller's rollout, which goes on as soon as a server has been ready for long enough. */
function controllerPace({ containers }: Pick<Cluster, "containers">): string {
  return `${Math.max(1, ...[...(containers?.values() ?? [])].map(({ minReadyUs = 0 }) => minReadyUs / 1_000))}ms`;
}

/** Those that a controller rolls out come last, in its order. The others keep theirs. */
export function inRolloutOrder(nodes: readonly NodeId[], { containers }: Pick<Cluster, "containers">): NodeId[] {
  const placeOf = (node: NodeId): number => containers?.get(node)?.rolloutPlace ?? -1;
  return nodes.toSorted((a, b) => placeOf(a) - placeOf(b));
}

/** The chosen nodes in the order of a rollout, unless the target lists them. */
export function orderedForRollout(chosen: Chosen, value: Target, cluster: Cluster): Chosen {
  return "select" in chosen || Array.isArray(value) ? chosen : { nodes: inRolloutOrder(chosen.nodes, cluster) };
}

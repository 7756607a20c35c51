/** Which pods a controller creates and deletes next. See `rolling.go` and `stateful_set_control.go` of Kubernetes. */

import type { NodeId } from "../../../../protocol.ts";
import type { Strategy, Workload } from "../manifests/model.ts";

/** One replica during a rollout. A pod that is terminating does not count. */
export interface Replica {
  hasOld: boolean;
  hasNew: boolean;
  isOldAvailable: boolean;
  isNewAvailable: boolean;
}

type Rolling = Extract<Strategy, { kind: "rolling" }>;

const servesOld = (one: Replica): boolean => one.hasOld && one.isOldAvailable;
const servesNew = (one: Replica): boolean => one.hasNew && one.isNewAvailable;

function replace(replica: Replica): void {
  replica.hasOld = false;
  replica.hasNew = true;
}

/** Creates or deletes one pod of a Deployment. Returns false if it has to wait. */
function scale(replicas: readonly Replica[], { maxSurge, maxUnavailable }: Rolling): boolean {
  const old = replicas.filter(({ hasOld }) => hasOld);
  const waiting = replicas.filter(({ hasNew }) => !hasNew);
  const next = waiting.find(({ hasOld }) => !hasOld) ?? waiting.find((one) => !servesOld(one)) ?? waiting[0];
  if (next !== undefined && old.length - waiting.length < maxSurge) {
    next.hasNew = true;
    return true;
  }
  const minAvailable = replicas.length - maxUnavailable;
  if (old.length === 0 || old.length + replicas.filter(servesNew).length <= minAvailable) return false;
  const victim = old.find((one) => !servesOld(one)) ?? old.find(servesNew) ?? old[0]!;
  victim.hasOld = false;
  return true;
}

/** Sets `hasOld` and `hasNew` to what the controller wants now. The highest ordinal comes first. */
export function advance(replicas: readonly Replica[], strategy: Strategy, isOrdered: boolean): void {
  if (strategy.kind === "rolling") while (scale(replicas, strategy));
  else if (strategy.kind === "recreate") replicas.forEach(replace);
  else {
    if (isOrdered && !replicas.every((one) => servesOld(one) || servesNew(one))) return;
    const next = replicas.find((one) => !servesNew(one));
    if (next !== undefined) replace(next);
  }
}

/** The pods that no rollout replaces. */
export function keptPodsOf({ strategy, pods }: Workload): NodeId[] {
  const nodes = pods.map(({ node }) => node);
  if (strategy.kind === "ordinal") return nodes.slice(0, strategy.partition);
  return strategy.kind === "on-delete" ? nodes : [];
}

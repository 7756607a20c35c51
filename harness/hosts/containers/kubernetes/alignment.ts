/** A run has the nodes of the new version. The old one fits them even if it has other Jobs, or its autoscalers another minimum. */

import type { NodeId } from "../../../protocol.ts";
import { notTested } from "../../../text/notes.ts";
import type { Alignment, Manifests, Workload } from "./manifests/model.ts";

/** Returns the pods of Jobs that the other version lacks. */
export function jobPodsOnlyIn(own: Manifests, other: Manifests): NodeId[] {
  const nodesOf = (workloads: readonly Workload[]): NodeId[] => workloads.flatMap(({ pods }) => pods.map(({ node }) => node));
  const others = nodesOf(other.workloads);
  return nodesOf(own.workloads.filter(({ kind }) => kind === "Job")).filter((node) => !others.includes(node));
}

export function alignmentOf(old: Manifests, current: Manifests): Alignment {
  const replicas = old.workloads.flatMap(({ name, kind, pods, addedPods }) => {
    const next = current.workloads.find((one) => one.name === name && one.kind === kind);
    const isRescaled = next !== undefined && next.pods.length !== pods.length && addedPods + next.addedPods > 0;
    return isRescaled ? [[name, next.pods.length] as const] : [];
  });
  return { replicas: new Map(replicas) };
}

export function notesOnAlignment({ replicas }: Alignment): string[] {
  return [...replicas].map(([name, count]) =>
    notTested(`the change of the autoscaler of ${name}; both versions have \`replicas: ${count}\``),
  );
}

/** A run has the nodes of the new version. The old one fits them even if its Jobs have other names, or its autoscalers another minimum. */

import { notTested } from "../../../text/notes.ts";
import type { Alignment, Manifests, Workload } from "./manifests/model.ts";

const jobsOnlyIn = (own: Manifests, other: Manifests): Workload[] =>
  own.workloads.filter(({ kind, name }) => kind === "Job" && !other.workloads.some((one) => one.name === name));

/** A Job is created at the turn of its node, so only one with the same turn can take another's place. */
const shapeOf = ({ pods, isPreHook, after }: Workload): string => [pods.length, isPreHook, after.length].join();

function jobNamesOf(old: Manifests, current: Manifests): Map<string, string> {
  const free = jobsOnlyIn(current, old);
  const names = new Map<string, string>();
  for (const job of jobsOnlyIn(old, current)) {
    const index = free.findIndex((one) => shapeOf(one) === shapeOf(job));
    if (index >= 0) names.set(job.name, free.splice(index, 1)[0]!.name);
  }
  return names;
}

export function alignmentOf(old: Manifests, current: Manifests): Alignment {
  const replicas = old.workloads.flatMap(({ name, kind, pods, addedPods }) => {
    const next = current.workloads.find((one) => one.name === name && one.kind === kind);
    const isRescaled = next !== undefined && next.pods.length !== pods.length && addedPods + next.addedPods > 0;
    return isRescaled ? [[name, next.pods.length] as const] : [];
  });
  return { jobNames: jobNamesOf(old, current), replicas: new Map(replicas) };
}

export function notesOnAlignment({ jobNames, replicas }: Alignment): string[] {
  return [
    ...[...jobNames].map(([name, node]) => `the Job ${name} of the old version runs on the node ${node}`),
    ...[...replicas].map(([name, count]) =>
      notTested(`the change of the autoscaler of ${name}; both versions have \`replicas: ${count}\``),
    ),
  ];
}

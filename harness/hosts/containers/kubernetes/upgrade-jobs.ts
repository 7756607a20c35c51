/** The hooks and Jobs that an upgrade runs. Each of their pods gets a node of its own, which is idle until then. */

import type { NodeId } from "../../../protocol.ts";
import type { UpgradeJob } from "../../../sim/model/rollout.ts";
import { notTested } from "../../../text/notes.ts";
import { ImageError } from "../../images/error.ts";
import type { LeftOut, Manifests, Workload } from "./manifests/model.ts";
import type { PodVersion } from "./upgrade.ts";

export interface UpgradeJobs extends PodVersion {
  readonly workloads: readonly Workload[];
  /** What a new pod may wait for, although the simulation never provides it. */
  readonly leftOut: readonly LeftOut[];
  readonly notes: readonly string[];
}

const nodesOf = ({ pods }: Workload): NodeId[] => pods.map(({ node }) => node);

/** `read` returns the new version with the hooks of an upgrade. Those may need what the simulation refuses. */
export function upgradeJobsOf(old: Manifests, current: PodVersion, read: () => Manifests): UpgradeJobs {
  try {
    return jobsIn(read(), old, current);
  } catch (error) {
    if (!(error instanceof ImageError)) throw error;
    const title = "the hooks and Jobs of the upgrade";
    return { ...current, workloads: [], leftOut: [{ title, isJob: true }], notes: [notTested(`${title}: ${error.message}`)] };
  }
}

function jobsIn(manifests: Manifests, old: Manifests, { manifests: installed, images }: PodVersion): UpgradeJobs {
  const isInstalled = ({ name, isLasting }: Workload): boolean =>
    isLasting && old.workloads.some((one) => one.name === name && one.isLasting);
  const due = manifests.workloads.filter((one) => one.kind === "Job" && !isInstalled(one));
  const missingImageOf = ({ pods }: Workload): string | undefined =>
    pods[0]!.containers.find(({ image }) => !images.has(image))?.image;
  const lacking = due.filter((one) => missingImageOf(one) !== undefined);
  const taken = [...installed.workloads, ...old.workloads].flatMap((one) => [one.name, ...nodesOf(one)]);
  const renamed = (node: NodeId): NodeId => (taken.includes(`${node}-upgrade`) ? renamed(`${node}-2`) : `${node}-upgrade`);
  const isNew = ({ title, isJob }: LeftOut): boolean => isJob || !old.leftOut.some((one) => one.title === title);
  return {
    manifests,
    images: images.copy(),
    workloads: due
      .filter((one) => !lacking.includes(one))
      .map((one) => ({ ...one, pods: one.pods.map((pod) => ({ ...pod, node: renamed(pod.node) })) })),
    leftOut: [...manifests.leftOut.filter(isNew), ...lacking.map(({ name }) => ({ title: `Job/${name}`, isJob: true }))],
    notes: lacking.map((one) =>
      notTested(`the Job ${one.name} of the upgrade, because no pod of an installation has its image ${missingImageOf(one)}`),
    ),
  };
}

/** What a rollout must know of them. */
export function scheduleOf({ workloads }: UpgradeJobs): UpgradeJob[] {
  return workloads.flatMap(({ name, pods, isPreHook, after }) => {
    const earlier = workloads.filter((one) => after.includes(one.name)).flatMap(nodesOf);
    return pods.map(({ node }) => ({ node, name, isPreHook, after: earlier }));
  });
}

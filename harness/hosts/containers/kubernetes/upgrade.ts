/** The new version of the pods, as it is applied to an installed old one. */

import { notTested } from "../../../text/notes.ts";
import type { VersionComparison } from "../../../worlds/world.ts";
import { keptPodsOf } from "./controllers/strategies.ts";
import type { Manifests, Workload } from "./manifests/model.ts";
import type { PodImages } from "./pod-images.ts";
import { notesOnPods, whyIncompatible, whyRefused } from "./versions.ts";

/** One version of the pods. */
export interface PodVersion {
  readonly manifests: Manifests;
  readonly images: PodImages;
}

export interface Upgrade extends PodVersion {
  readonly notes: readonly string[];
}

const isJob = ({ kind }: Workload): boolean => kind === "Job";
const imagesOf = ({ pods }: Workload): string[] => pods[0]!.containers.map(({ image }) => image);

/** The nodes and images of a run are those of an installation. `rendered`: the same chart as an upgrade. */
export function upgradeOf({ manifests, images }: PodVersion, rendered: Manifests): Upgrade {
  const own = rendered.workloads.filter((one) => !isJob(one));
  const merged = { ...rendered, workloads: [...own, ...manifests.workloads.filter(isJob)] };
  const hasImages = own.flatMap(imagesOf).every((image) => images.has(image));
  if (hasImages && whyIncompatible(manifests, merged) === undefined)
    return { manifests: merged, images: images.copy(), notes: [] };
  const note = notTested(
    "what the chart does only in an upgrade, because that has other pods, Services or images than an installation",
  );
  return { manifests, images, notes: [note] };
}

/** `hasOtherEnv`: the scenario gives the versions different variables. Returns a string if the upgrade is refused. */
export function changesOf(old: PodVersion, upgrade: Upgrade, hasOtherEnv: boolean): VersionComparison | string {
  const { manifests, images } = upgrade;
  const refusal = whyRefused(old.manifests, manifests);
  if (refusal !== undefined) return refusal;
  // Two archives may have different images under one tag.
  const isSameImage = (image: string): boolean => old.images.has(image) && old.images.digestOf(image) === images.digestOf(image);
  const isSame = (workload: Workload): boolean =>
    old.manifests.workloads.some(({ name, revision }) => name === workload.name && revision === workload.revision) &&
    imagesOf(workload).every(isSameImage);
  const unchanged = manifests.workloads.filter((one) => isJob(one) || (!hasOtherEnv && isSame(one)));
  return {
    unchanged: unchanged.flatMap(({ pods }) => pods.map(({ node }) => node)),
    kept: manifests.workloads.flatMap(keptPodsOf),
    notes: [...upgrade.notes, ...notesOnPods(old.manifests, manifests, unchanged)],
  };
}

/** Checks an app's manifests, unpacks their images, and describes their roles. */

import type { Observation } from "../../../observations/observation.ts";
import { type KubernetesSettings, mainPathOf } from "../../../scenario/servers/kubernetes.ts";
import { notTested } from "../../../text/notes.ts";
import { Secrets, withNames } from "../../../text/secrets.ts";
import { didYouMean } from "../../../text/suggest.ts";
import type { HostedNativeRole } from "../../apps/hosted-app.ts";
import type { App } from "../../common/define.ts";
import { reportImages, reportInputs } from "../../common/inputs.ts";
import { ImageError, NotInstalledError } from "../../images/error.ts";
import type { WantedImage } from "../../images/find.ts";
import { containerRole, type PreparedContainers, portableImages } from "../common/images.ts";
import { manifestsIfInstalled } from "./connectable.ts";
import type { Manifests, Workload } from "./manifests/model.ts";
import { isSpared, PodPlatform } from "./platform.ts";
import { identityOf } from "./pod-slot.ts";

/** Each image once. */
export function wantedImagesOf({ workloads }: Manifests): WantedImage[] {
  const wanted = new Map<string, WantedImage>();
  for (const { kind, name, pods } of workloads) {
    const alternative = `If the test does not need that workload, add ignore: [${kind}/${name}] to the settings under \`kubernetes\``;
    for (const { image, name: container } of pods[0]?.containers ?? []) {
      const whose = `the container ${container} of the ${kind} ${name}`;
      if (!wanted.has(image))
        wanted.set(image, { name: image, whose, remedy: `docker pull ${image}`, ...(workloads.length > 1 && { alternative }) });
    }
  }
  return [...wanted.values()];
}

/** The largest workload that faults may strike comes first. @throws ImageError */
function rolesOf({ workloads }: Manifests, settings: KubernetesSettings, { roles }: App): HostedNativeRole[] {
  const names = workloads.map(({ name }) => name);
  const unknown = settings.unharmed?.find((name) => !names.includes(name));
  if (unknown !== undefined)
    throw new ImageError(`\`unharmed\` has "${unknown}", which is not a workload; ${didYouMean(unknown, names)}`);
  const clash = names.find((name) => Object.hasOwn(roles, name));
  if (clash !== undefined) throw new ImageError(`${clash} is both a role and a workload; rename the role`);
  const present = workloads.filter(({ pods }) => pods.length > 0);
  if (present.every((workload) => isSpared(workload, settings)) && Object.keys(roles).length === 0)
    throw new ImageError("every workload is a Job or is unharmed, so no fault would have a target");
  // The order of the roles is part of a saved run, so the pods of autoscalers, which older runs lack, do not count.
  const rankOf = (one: Workload): number => (isSpared(one, settings) ? 0 : one.pods.length - one.addedPods);
  return present
    .toSorted((a, b) => rankOf(b) - rankOf(a))
    .map(({ name, kind, pods }) => ({
      ...containerRole,
      name,
      names: pods.map(({ node }) => node),
      nodes: pods.length,
      ...(kind === "Job" && { isJob: true as const }),
    }));
}

/** A container without a command is an error before the first run. @throws ImageError */
function checkContainers({ manifests, images, addressing }: PodPlatform): void {
  for (const workload of manifests.workloads) {
    for (const pod of workload.pods.slice(0, 1)) {
      const identity = identityOf(pod, workload, 1, addressing.addresses.get(pod.node)!);
      for (const container of pod.containers) images.startupOf(pod, container, identity);
    }
  }
}

/** A simulated claim is empty and open to all, like those of the provisioners for local folders. */
function claimGapsOf({ manifests, images, addressing }: PodPlatform): { notes: string[]; observations: Observation[] } {
  const observations: Observation[] = [];
  let hasClaims = false;
  for (const workload of manifests.workloads) {
    const pod = workload.pods[0]!;
    const identity = identityOf(pod, workload, 1, addressing.addresses.get(pod.node)!);
    const writers = pod.containers.filter(({ mounts }) =>
      mounts.some(({ volume, isReadOnly }) => !isReadOnly && pod.volumes.get(volume)!.kind === "claim"),
    );
    if (writers.length === 0) continue;
    hasClaims = true;
    const hasRoot = writers.some((container) => images.startupOf(pod, container, identity).credentials.uid[0] === 0);
    if (pod.fsGroup !== undefined || hasRoot) continue;
    const text = `on block storage only root may write to a new claim, and ${workload.name} runs as another user without \`fsGroup\`; the test let it write`;
    observations.push({ code: "unowned-claim", text, place: workload.name });
  }
  return { notes: hasClaims ? [notTested("a new claim with a lost+found folder")] : [], observations };
}

function notesOf({ services, notes }: Manifests, roles: readonly HostedNativeRole[]): string[] {
  const described = roles.map(({ name, names = [] }) => (names.join() === name ? name : `${name} (${names.join(", ")})`));
  const withUdp = services.filter(
    ({ address, ports }) => address !== undefined && ports.some(({ protocol }) => protocol === "UDP"),
  );
  return [
    `the roles of the manifests are ${described.join(", ")}`,
    ...notes,
    ...(withUdp.length > 0 ? [notTested(`UDP through the ClusterIP of ${withUdp.map(({ name }) => name).join(", ")}`)] : []),
  ];
}

/** `archives`: undefined if the app will not run. @throws ImageError */
export async function prepareKubernetes(
  app: App,
  settings: KubernetesSettings,
  archives: string[] | undefined,
): Promise<PreparedContainers> {
  reportInputs({ kinds: [settings.chart === undefined ? "manifests" : "chart"] });
  const manifests = manifestsIfInstalled(settings, true);
  if (typeof manifests === "string")
    return {
      roles: [{ ...containerRole, name: "pods", names: ["pod"], nodes: 1 }],
      notes: [],
      unavailable: { reason: manifests, isError: false },
    };
  const { mask } = new Secrets(manifests.secrets);
  const roles = rolesOf(manifests, settings, app);
  reportImages(wantedImagesOf(manifests).map(({ name }) => mask(name)));
  if (archives === undefined) return { roles, notes: [] };
  try {
    const wanted = wantedImagesOf(manifests);
    const { usedImages, ...found } = await portableImages(wanted, archives, mask);
    const images = Object.fromEntries(wanted.map(({ name }, i) => [name, found.images[i]!]));
    const platform = new PodPlatform(settings, images);
    checkContainers(platform);
    const names = roles.flatMap((role) => [role.name, ...(role.names ?? [])]);
    const masked = (text: string): string => withNames(mask(text), names, mask);
    const claims = claimGapsOf(platform);
    const observations = [...manifests.observations, ...claims.observations, ...found.observations];
    return {
      platform: { settings: { kubernetes: settings }, images, hash: manifests.hash },
      roles,
      notes: [...notesOf(manifests, roles), ...claims.notes].map(masked),
      observations: observations.map((one) => ({ ...one, text: masked(one.text) })),
      usedImages,
    };
  } catch (error) {
    if (!(error instanceof NotInstalledError) || settings.install === undefined)
      throw error instanceof ImageError ? new ImageError(mask(error.message)) : error;
    const reason = `an image of ${mainPathOf(settings)} is missing; in its folder, run: ${settings.install} (${mask(error.message)})`;
    return { roles, notes: [], unavailable: { reason, isError: false } };
  }
}

/** The pods and Services of one version of an app. */

import type { NodeId } from "../../../protocol.ts";
import type { KubernetesSettings } from "../../../scenario/servers/kubernetes.ts";
import type { Variables } from "../../../text/secrets.ts";
import { Secrets } from "../../../text/secrets.ts";
import type { ContainerTraits, VersionComparison, VersionContext } from "../../../worlds/world.ts";
import type { ListedImage } from "../../images/archive.ts";
import { ImageError } from "../../images/error.ts";
import type { Addressing } from "../../machine/network/addressing.ts";
import type { Platform, RunView } from "../common/platform.ts";
import { alignmentOf, jobPodsOnlyIn, notesOnAlignment } from "./alignment.ts";
import { ControlPlane } from "./control-plane.ts";
import type { Manifests, PodSpec, Probe, Service, Workload } from "./manifests/model.ts";
import type { Reading } from "./manifests/objects.ts";
import { readManifests, readUpgrade } from "./manifests/read.ts";
import { domainOf, labelOf } from "./network/cluster-dns.ts";
import { PodImages } from "./pod-images.ts";
import { identityOf } from "./pod-slot.ts";
import { changesOf, type Upgrade, upgradeOf } from "./upgrade.ts";
import { scheduleOf, type UpgradeJobs, upgradeJobsOf } from "./upgrade-jobs.ts";
import { whyIncompatible } from "./versions.ts";

/** What a container gets after its stop signal at least, and a sidecar after that. In ms. */
const stopMarginMs = 5_000;

export const longestStopUsOf = ({ graceMs }: PodSpec): number => 1_000 * (graceMs + stopMarginMs);

/** The node that stands for a ClusterIP, if `connect` names it. */
export function proxyNodeOf({ name, namespace }: Service, manifests: Pick<Manifests, "namespace">): NodeId {
  return namespace === manifests.namespace ? `service-${name}` : `service-${name}-${namespace}`;
}

/** A name, and its forms with fewer labels of the cluster's domain. */
function formsOf(domain: string): string[] {
  const labels = domain.split(".");
  return [0, 2, 3, 4].map((count) => labels.slice(0, labels.length - count).join("."));
}

/** The aliases say which pod a server means by a name or an address. Connections follow the state of the cluster instead. */
function addressingOf({ workloads, services }: Manifests): Addressing {
  const pods = workloads.flatMap(({ pods }) => pods);
  const aliases = new Map<string, NodeId>();
  for (const service of services) {
    const [only, second] = service.pods;
    const names = [...formsOf(domainOf(service)), ...(service.address === undefined ? [] : [service.address])];
    if (only !== undefined && second === undefined) for (const name of names) aliases.set(name, only);
    for (const pod of pods.filter(({ node }) => service.pods.includes(node))) {
      const label = labelOf(pod, service);
      if (label !== undefined) for (const name of formsOf(`${label}.${domainOf(service)}`)) aliases.set(name, pod.node);
    }
  }
  // The replacements of each pod get the addresses that follow its first.
  return { aliases, addresses: new Map(pods.map(({ node }, i) => [node, `10.${244 + (i >> 8)}.${i % 256}.2`])) };
}

/** How long the probe takes at most to have a container killed that hangs from its start, in ms. */
function hangMsOf(probe: Probe | undefined, podGraceMs: number): number {
  if (probe === undefined) return 0;
  const { initialDelayMs, periodMs, timeoutMs, failureThreshold, graceMs = podGraceMs } = probe;
  return initialDelayMs + (failureThreshold + 1) * Math.max(periodMs, timeoutMs) + graceMs;
}

function traitsOf(pod: PodSpec, workload: Workload, place: number): ContainerTraits {
  const { containers, graceMs, volumes } = pod;
  const { minReadyMs, strategy } = workload;
  const probes = containers.flatMap(({ startupProbe, livenessProbe }) => [startupProbe, livenessProbe]);
  return {
    service: workload.name,
    hasSurge: strategy.kind === "rolling" && strategy.maxSurge > 0,
    isAutoscaled: workload.pods.indexOf(pod) >= workload.pods.length - workload.addedPods,
    lacksForRollout: [
      ...(containers.some(({ preStop }) => preStop) ? [] : ["preStop delay" as const]),
      ...(containers.some((one) => one.readinessProbe ?? one.startupProbe) ? [] : ["readiness probe" as const]),
    ],
    names: containers.flatMap(({ kind, name }) => (kind === "init" ? [] : name)),
    longestStopUs: longestStopUsOf(pod),
    hasVolume: [...volumes.values()].some(({ kind }) => kind === "claim"),
    isReplacedAtStop: true,
    rolloutPlace: place,
    minReadyUs: 1_000 * minReadyMs,
    longestHangUs: 1_000 * Math.max(...probes.map((probe) => hangMsOf(probe, graceMs))),
  };
}

export class PodPlatform implements Platform {
  readonly manifests: Manifests;
  readonly images: PodImages;
  readonly addressing: Addressing;
  readonly secrets: readonly Variables[];
  readonly unharmed: readonly NodeId[];
  readonly auxiliary: readonly NodeId[];
  readonly relays: readonly NodeId[];
  readonly allowedFaults = new Map<NodeId, readonly string[]>();
  readonly traits: ReadonlyMap<NodeId, ContainerTraits>;
  private readonly settings: KubernetesSettings & Reading;
  private readonly listedImages: Readonly<Record<string, ListedImage>>;
  /** By the installed version. */
  private readonly upgrades = new WeakMap<PodPlatform, Upgrade>();
  private readonly jobs = new WeakMap<PodPlatform, UpgradeJobs>();
  /** By the version that follows. */
  private readonly aligned = new WeakMap<PodPlatform, PodPlatform>();

  /** `images`: by name. @throws ImageError */
  constructor(settings: KubernetesSettings & Reading, images: Readonly<Record<string, ListedImage>>) {
    const manifests = readManifests(settings);
    const { workloads, services } = manifests;
    this.manifests = manifests;
    this.settings = settings;
    this.listedImages = images;
    this.images = new PodImages(images);
    this.addressing = addressingOf(manifests);
    this.secrets = manifests.secrets;
    const spared = workloads.filter((workload) => isSpared(workload, settings));
    this.auxiliary = spared.flatMap(({ pods }) => pods.map(({ node }) => node));
    this.relays = services.map((service) => proxyNodeOf(service, manifests));
    this.unharmed = [...this.auxiliary, ...this.relays];
    // A StatefulSet rolls out from its highest ordinal down.
    const inOrder = workloads.flatMap((workload) => workload.pods.toReversed().map((pod) => ({ pod, workload })));
    this.traits = new Map(inOrder.map(({ pod, workload }, place) => [pod.node, traitsOf(pod, workload, place)]));
  }

  initialFiles(): ReturnType<Platform["initialFiles"]> {
    const filesOf = (pod: PodSpec, workload: Workload) => {
      const identity = identityOf(pod, workload, 1, this.addressing.addresses.get(pod.node)!);
      return [pod.node, pod.containers.map((container) => this.images.filesOf(pod, container, identity))] as const;
    };
    return new Map(this.manifests.workloads.flatMap((workload) => workload.pods.map((pod) => filesOf(pod, workload))));
  }

  /** Returns the same manifests on the nodes of the version that follows. @throws ImageError */
  alignedWith(next: PodPlatform): PodPlatform {
    const alignment = alignmentOf(this.manifests, next.manifests);
    if (alignment.replicas.size === 0) return this;
    if (!this.aligned.has(next)) this.aligned.set(next, new PodPlatform({ ...this.settings, alignment }, this.listedImages));
    return this.aligned.get(next)!;
  }

  createRun(view: RunView, installed?: Platform): ControlPlane {
    const { manifests, addressing } = this;
    const plane = new ControlPlane(manifests, addressing, view);
    if (installed instanceof PodPlatform) plane.install(installed.manifests, manifests);
    return plane;
  }

  compareWith(old: Platform, context: VersionContext): VersionComparison | string {
    return old instanceof PodPlatform ? this.changesFrom(old, context) : {};
  }

  private changesFrom(old: PodPlatform, { hasOtherEnv }: VersionContext): VersionComparison | string {
    const { mask } = new Secrets([...old.secrets, ...this.secrets]);
    try {
      const aligned = old.alignedWith(this);
      const incompatibility = whyIncompatible(aligned.manifests, this.manifests);
      if (incompatibility !== undefined) return incompatibility;
      const removedJobs = jobPodsOnlyIn(old.manifests, this.manifests);
      const ofOld = removedJobs.length > 0 && { removedJobs };
      const changes = changesOf(aligned, this.upgradeFrom(old, true), hasOtherEnv);
      if (typeof changes === "string") return changes;
      const jobs = this.jobsFrom(old);
      return {
        ...changes,
        unchanged: [...changes.unchanged!, ...this.relays],
        ...(jobs.workloads.length > 0 && { jobs: scheduleOf(jobs) }),
        ...ofOld,
        notes: [...notesOnAlignment(alignmentOf(old.manifests, this.manifests)), ...jobs.notes.map(mask), ...changes.notes!],
      };
    } catch (error) {
      if (!(error instanceof ImageError)) throw error;
      return mask(error.message);
    }
  }

  /** Loading the scenario has rendered it, so a run starts no Helm. @throws ImageError */
  upgradeFrom(old: PodPlatform, isFresh = false): Upgrade {
    const { settings, upgrades, manifests, images } = this;
    if (settings.chart === undefined) return { manifests, images, notes: [] };
    if (isFresh || !upgrades.has(old)) upgrades.set(old, upgradeOf(this, readUpgrade(settings, old.settings, isFresh)));
    return upgrades.get(old)!;
  }

  /** Call it after `upgradeFrom`, whose rendering it shares. */
  jobsFrom(old: PodPlatform): UpgradeJobs {
    const { settings, jobs } = this;
    const read = (): Manifests => readUpgrade({ ...settings, hasUpgradeHooks: true }, old.settings, false);
    if (!jobs.has(old)) jobs.set(old, upgradeJobsOf(old.manifests, this, read));
    return jobs.get(old)!;
  }

  serviceOf(node: NodeId): Service | undefined {
    return this.manifests.services.find((service) => proxyNodeOf(service, this.manifests) === node);
  }
}

/** Whether only a fault with their name strikes its pods. */
export function isSpared({ kind, name }: Workload, { unharmed = [] }: KubernetesSettings): boolean {
  return kind === "Job" || unharmed.includes(name);
}

/** The nodes of a role that are the pods of one workload, or the node that stands for a Service. */

import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { Version } from "../../../sim/model/rollout.ts";
import type { MachineContext } from "../../../sim/servers/machine.ts";
import type { BundledApp, Environment } from "../../apps/bundled-app.ts";
import { noteInput } from "../../apps/executables/inputs.ts";
import { startExecutable } from "../../apps/executables/launch.ts";
import type { RoleHost } from "../../apps/roles/role-host.ts";
import { executableOptions } from "../../apps/startup/executables.ts";
import type { RoleRelease, RunOptions } from "../../apps/upgrades/release.ts";
import { RunMask } from "../../common/run-secrets.ts";
import type { CallObserver } from "../../executables/runner.ts";
import type { ContainerControl, RestartPolicy } from "../../machine/containers.ts";
import type { MachineOptions } from "../../machine/options.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { describeResult } from "../common/commands.ts";
import type { Platform } from "../common/platform.ts";
import { jobPodsOnlyIn } from "./alignment.ts";
import type { ControlPlane } from "./control-plane.ts";
import { containerHost, podHost } from "./kubelet/container-host.ts";
import { Pod, type PodSite } from "./kubelet/pod.ts";
import { FirstStartWatch } from "./left-out.ts";
import type { LeftOut, PodSpec, Service, Workload } from "./manifests/model.ts";
import { LatePorts } from "./network/late-ports.ts";
import { ServiceProxy } from "./network/service-proxy.ts";
import { longestStopUsOf, PodPlatform } from "./platform.ts";
import { emptyPodDisk, type PodSlot } from "./pod-slot.ts";
import type { PodVersion } from "./upgrade.ts";

/** One version of one pod. */
interface PodRelease {
  readonly platform: PodVersion;
  readonly spec: PodSpec;
  readonly env: Environment;
  readonly version: Version;
  /** Set if an upgrade creates it. It may wait for these objects, besides those that the installation has done without. */
  readonly leftOut?: readonly LeftOut[];
  /** Set if it belongs to this Job of an upgrade. */
  readonly job?: Workload;
}

const planeOf = ({ containers }: RunOptions): ControlPlane => containers as ControlPlane;

/** The container with the store, if it declares the port on which that responds. */
function mainContainerOf({ containers, defaultContainer }: PodSpec, storePort: number | undefined): string {
  return containers.find(({ kind, ports }) => kind !== "init" && ports.includes(storePort ?? 0))?.name ?? defaultContainer;
}

function processCreatorOf(
  host: ProcessHost,
  slot: PodSlot,
  { platform, spec, env, version, job }: PodRelease,
  latePorts: LatePorts | undefined,
): ReturnType<PodSite["create"]> {
  const sandbox = slot.createSandbox(host, { spec, images: platform.images, env });
  const ofPod = slot.suffix;
  const suffix = version === "old" ? " (old)" : "";
  noteInput(job === undefined ? `the manifests${suffix}` : "the Jobs of the upgrade", platform.manifests.hash);
  const onCall: CallObserver = (_thread, { entry }) => latePorts?.onCall(entry.name);
  return (container, onExit) => {
    const { name, kind, image } = container;
    const source =
      spec.containers.length > 1 ? ({ kind: "output", container: name, isInit: kind === "init" } as const) : undefined;
    const own = containerHost(host, source, onExit);
    noteInput(`the image ${image}${suffix}`, platform.images.digestOf(image));
    return startExecutable(own, { ...sandbox.optionsOf(container, own), onCall }, name + ofPod);
  };
}

function firstStartOf(slot: PodSlot, { platform, leftOut }: PodRelease, { view }: ControlPlane): FirstStartWatch {
  const kind = leftOut === undefined ? "installation" : "upgrade";
  const objects = leftOut ?? platform.manifests.leftOut;
  slot.firstStarts[kind] ??= new FirstStartWatch(slot, kind, objects, view);
  return slot.firstStarts[kind];
}

function launchPod(host: ProcessHost, plane: ControlPlane, release: PodRelease): Pod {
  const { spec } = release;
  const slot = plane.slotOf(spec.node);
  const { kind, name, backoffLimit } = slot.workload;
  let address: string | undefined;
  const own = podHost(host, () => address);
  const latePorts = plane.view.testsService ? new LatePorts(own, plane.addressing, plane.view) : undefined;
  const pod: Pod = new Pod(own, {
    predecessor: slot.predecessor && { pod: slot.kubelet as Pod, onEnded: () => slot.removePredecessor() },
    spec,
    mainContainer: mainContainerOf(spec, plane.view.storePortOf(spec.node)),
    nowUs: plane.view.nowUs,
    obstacle: () => plane.obstacleOf(slot),
    create() {
      const createProcess = processCreatorOf(own, slot, release, latePorts);
      address = host.address(host.id);
      return createProcess;
    },
    publish(state) {
      firstStartOf(slot, release, plane).hasBeenReady ||= state.isServing && kind !== "Job";
      latePorts?.onReadiness(state.isServing && !state.isTerminating);
      slot.publish(own.address(host.id), state);
    },
    onFailure(container, exit) {
      slot.lastFailure = `its container ${container.name} ${describeResult(exit)}`;
      if (++slot.failures <= backoffLimit || kind !== "Job" || !host.ctx.isCalm) return;
      host.escaped(new CannotHostError(`the Job ${name} has reached its backoffLimit: ${slot.lastFailure}`));
    },
    onCompleted() {
      slot.hasCompleted = true;
      host.exited(pod, { code: 0 });
    },
  });
  slot.kubelet = pod;
  slot.problem = () => pod.problem;
  slot.isRunning = () => spec.containers.every((one) => one.kind === "init" || pod.running.has(one.name));
  return pod;
}

/** A Job replaces a pod that has failed, whatever the policy of the pod says. */
function restartPolicyOf({ restartPolicy }: PodSpec, { workload }: PodSlot): RestartPolicy {
  const text = `\`restartPolicy: ${restartPolicy}\``;
  if (restartPolicy === "Always") return { text, after: "any exit" };
  return { text, after: restartPolicy === "Never" && workload.kind !== "Job" ? "no exit" : "failure" };
}

function controlOf(slot: PodSlot, longestStopUs: number): ContainerControl {
  return {
    isSupervised: true,
    longestStopUs,
    stop(order, running, onStopped) {
      slot.isTerminating = running !== undefined;
      return running instanceof Pod && running.delete(order, onStopped);
    },
    afterStop: (host) => slot.remove(host),
    onPowerCut: () => slot.onPowerCut(),
  };
}

function podRelease(app: BundledApp, ctx: MachineContext, release: PodRelease): RoleRelease {
  const longestStopUs = app.platform!.traits.get(ctx.id)?.longestStopUs ?? longestStopUsOf(release.spec);
  // An upgrade may have secrets that an installation of its version lacks.
  const { secrets } = release.platform.manifests;
  const { mask } =
    secrets === app.platform!.secrets ? app.runMask : new RunMask([...app.maskedSecrets, ...secrets], app.publicNames);
  return {
    image: emptyPodDisk,
    setup: undefined,
    firstDisk: (run) => planeOf(run).slotOf(ctx.id).disk.image,
    machineOptions(run): MachineOptions {
      if (release.job !== undefined) planeOf(run).addUpgradeJob(ctx.id, release.job);
      const slot = planeOf(run).slotOf(ctx.id);
      return {
        ...app.machineOptions,
        ...run,
        ...executableOptions(ctx, {}, emptyPodDisk),
        mask,
        diskModel: "ext4",
        isExternal: true,
        isAppStarting: run.awaitsClients,
        control: { ...controlOf(slot, longestStopUs), restartPolicy: restartPolicyOf(release.spec, slot) },
        launch: (host) => launchPod(host, planeOf(run), release),
        isDone: () => slot.hasCompleted,
      };
    },
  };
}

function serviceRelease(app: BundledApp, service: Service): RoleRelease {
  return {
    image: app.emptyDisk,
    setup: undefined,
    firstDisk: () => app.emptyDisk,
    machineOptions: (run) => ({
      ...app.machineOptions,
      ...run,
      image: app.emptyDisk,
      // Its peers use TLS only if the pods behind it do.
      executable: { port: undefined },
      isExternal: true,
      launch: (host) => new ServiceProxy(host, service, planeOf(run).addressing),
    }),
  };
}

/** For a node among the `jobs` of the upgrade from `installed`. */
export function upgradeJobRelease(app: BundledApp, ctx: MachineContext, env: Environment, installed: Platform): RoleRelease {
  const jobs = (app.platform as PodPlatform).jobsFrom(installed as PodPlatform);
  const job = jobs.workloads.find(({ pods }) => pods.some(({ node }) => node === ctx.id))!;
  const spec = job.pods.find(({ node }) => node === ctx.id)!;
  return podRelease(app, ctx, { platform: jobs, spec, env, version: "new", leftOut: jobs.leftOut, job });
}

/** For a node among the `removedJobs` of the upgrade to `next`. */
export function removedJobRelease(app: BundledApp, ctx: MachineContext, env: Environment, next: Platform): RoleRelease {
  return loadPodRole(app, app.platform as PodPlatform).releaseOn!(ctx, env, "old", false, next)!;
}

export function loadPodRole(app: BundledApp, written: PodPlatform): RoleHost {
  return {
    releaseOn(ctx, env, version, _toleratesRecreation, otherVersion) {
      const other = otherVersion instanceof PodPlatform ? otherVersion : undefined;
      const platform = version === "old" && other !== undefined ? written.alignedWith(other) : written;
      const old = version === "new" ? other : undefined;
      const own = old === undefined ? platform : platform.upgradeFrom(old);
      const ofUpgrade = old && { leftOut: platform.jobsFrom(old).leftOut };
      const spec = own.manifests.workloads.flatMap(({ pods }) => pods).find(({ node }) => node === ctx.id);
      if (spec !== undefined) return podRelease(app, ctx, { platform: own, spec, env, version, ...ofUpgrade });
      if (other !== undefined && jobPodsOnlyIn(other.manifests, own.manifests).includes(ctx.id)) return undefined;
      const service = platform.serviceOf(ctx.id);
      if (service !== undefined) return serviceRelease(app, service);
      throw new CannotHostError(`${app.hosted.name} has no pod ${ctx.id}; give both versions the same number of replicas`);
    },
  };
}

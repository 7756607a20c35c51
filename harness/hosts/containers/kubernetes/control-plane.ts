/** The controllers of one run: when each pod may be created, and when the start is over. */

import type { NodeId } from "../../../protocol.ts";
import type { JobState } from "../../../sim/servers/orchestrator.ts";
import type { Addressing } from "../../machine/network/addressing.ts";
import { recordObservation } from "../../machine/observed.ts";
import type { ContainerRun, RunView } from "../common/platform.ts";
import { jobPodsOnlyIn } from "./alignment.ts";
import { WorkloadControllers } from "./controllers/controllers.ts";
import type { Manifests, Probe, Workload } from "./manifests/model.ts";
import { ClusterNetwork } from "./network/cluster-network.ts";
import { PodSlot } from "./pod-slot.ts";

/** How long pods may take to start, besides the delays of their probes, in ms. */
const usualStartMs = 300_000;
/** A pod that runs unready for so long, besides the delays of its probes, may be a standby. In ms. */
const standbyMs = 120_000;

const delayOf = (probe: Probe | undefined): number =>
  probe ? probe.initialDelayMs + probe.successThreshold * probe.periodMs : 0;

/** How long the probes of a workload keep its last pod from being ready at least, in ms. */
function probeDelayOf({ pods, isOrdered, minReadyMs }: Workload): number {
  const delays = pods[0]?.containers.map((one) => delayOf(one.startupProbe) + delayOf(one.readinessProbe)) ?? [];
  return (Math.max(0, ...delays) + minReadyMs) * (isOrdered ? pods.length : 1);
}

function describePending({ node, problem, firstStarts }: PodSlot): string {
  const suspicion = firstStarts.installation?.suspicion;
  return `${node} is ${problem() ?? "still running"}${suspicion === undefined ? "" : `; it ${suspicion}`}`;
}

export class ControlPlane implements ContainerRun {
  readonly addressing: ClusterNetwork;
  readonly longestStartMs: number;
  readonly view: RunView;
  readonly controllers: WorkloadControllers;
  private readonly slots = new Map<NodeId, PodSlot>();
  /** The pods of an upgrade's Jobs, which are no part of the start. */
  private readonly upgradeJobs = new Map<NodeId, PodSlot>();
  /** By workload: the Jobs that it waits for, if the installed version has other Jobs. */
  private awaitedJobs: ReadonlyMap<string, readonly string[]> | undefined;
  /** The pods that have been ready, have completed, or are standbys. */
  private readonly started = new Set<NodeId>();
  private readonly standbys = new Set<NodeId>();
  /** The pods that the test has created although Kubernetes would wait for lower ones, which stay away. */
  private readonly blocked = new Map<NodeId, { readonly by: readonly NodeId[]; readonly atUs: number }>();
  /** By pod, in µs. */
  private readonly runningSinceUs = new Map<NodeId, number>();

  constructor(manifests: Pick<Manifests, "services" | "workloads" | "namespace">, first: Addressing, view: RunView) {
    this.view = view;
    this.addressing = new ClusterNetwork(manifests, first, view);
    const isAvailable = (slot: PodSlot): boolean => slot.hasPod && (this.isAvailable(slot) || this.standsBy(slot));
    this.controllers = new WorkloadControllers({ view, isAvailable, endpoints: this.addressing.endpoints }, this.slots);
    this.longestStartMs = usualStartMs + Math.max(0, ...manifests.workloads.map(probeDelayOf));
    for (const workload of manifests.workloads)
      for (const { node } of workload.pods) this.slots.set(node, new PodSlot(node, workload, this.addressing, view));
  }

  /** The run begins with the Jobs of `old`, in their order. Those that only `current` has are left to the upgrade. */
  install(old: Manifests, current: Manifests): void {
    const [removed, added] = [jobPodsOnlyIn(old, current), jobPodsOnlyIn(current, old)];
    if (removed.length + added.length === 0) return;
    this.awaitedJobs = new Map(old.workloads.map(({ name, after }) => [name, after]));
    for (const node of added) this.slotOf(node).hasCompleted = true;
    for (const [i, node] of removed.entries()) {
      const workload = old.workloads.find(({ pods }) => pods.some((pod) => pod.node === node))!;
      this.addressing.addresses.set(node, `10.242.${i}.2`);
      this.slots.set(node, new PodSlot(node, workload, this.addressing, this.view));
    }
  }

  slotOf(node: NodeId): PodSlot {
    return this.slots.get(node) ?? this.upgradeJobs.get(node)!;
  }

  /** The rollout keeps the order of such Jobs. */
  addUpgradeJob(node: NodeId, workload: Workload): void {
    if (this.upgradeJobs.has(node)) return;
    this.addressing.addresses.set(node, `10.243.${this.upgradeJobs.size}.2`);
    this.upgradeJobs.set(node, new PodSlot(node, { ...workload, after: [] }, this.addressing, this.view));
  }

  renewJob(node: NodeId): () => JobState {
    const slot = this.slotOf(node);
    Object.assign(slot, { hasCompleted: false, failures: 0, lastFailure: undefined });
    return () => {
      const { hasCompleted, failures, lastFailure, workload } = slot;
      if (hasCompleted) return { phase: "completed", lastFailure };
      return { phase: failures > workload.backoffLimit ? "failed" : "running", lastFailure };
    };
  }

  isReady(node: NodeId): boolean {
    const slot = this.slots.get(node);
    if (slot === undefined || slot.hasCompleted) return true;
    return slot.readySinceUs !== undefined || this.standsBy(slot);
  }

  awaitsContainer(node: NodeId): boolean {
    return this.slots.get(node)?.isRunning() === false;
  }

  hasServingPredecessor(node: NodeId): boolean {
    return this.slots.get(node)?.predecessor?.isServing === true;
  }

  isWaiting(node: NodeId): boolean {
    const slot = this.slots.get(node);
    return slot?.hasBegun === false && !slot.hasCompleted;
  }

  pending(): [NodeId, string][] {
    const pending: [NodeId, string][] = [];
    for (const [node, slot] of this.slots) {
      if (this.started.has(node) || this.isStartOver(slot)) this.started.add(node);
      else pending.push([node, describePending(slot)]);
    }
    return pending.sort(([a], [b]) => Number(this.isWaiting(a)) - Number(this.isWaiting(b)));
  }

  /** Why the pod's controller does not create it now. The kubelet starts one that exists again without asking. */
  obstacleOf({ node, workload, hasPod }: PodSlot): string | undefined {
    if (hasPod) return undefined;
    const after = (this.slots.has(node) && this.awaitedJobs?.get(workload.name)) || workload.after;
    const job = [...this.slots.values()].find((other) => after.includes(other.workload.name) && !other.hasCompleted);
    if (job !== undefined) return `Helm waits for the Job ${job.workload.name}`;
    if (!workload.isOrdered) return undefined;
    const lower = workload.pods.slice(
      0,
      workload.pods.findIndex((pod) => pod.node === node),
    );
    const unavailable = lower.flatMap((pod) => (this.isAvailable(this.slotOf(pod.node)) ? [] : pod.node));
    const awaited = unavailable.find((other) => !this.view.staysAway(other));
    if (awaited !== undefined) return `with OrderedReady, its StatefulSet waits until ${awaited} is ready`;
    if (unavailable.length > 0 && !this.blocked.has(node)) this.blocked.set(node, { by: unavailable, atUs: this.view.nowUs() });
    return undefined;
  }

  /** A damaged pod need not recover, but may. So only the end of the run shows whether Kubernetes would have waited for ever. */
  onEnd(): void {
    for (const [node, { by, atUs }] of this.blocked) {
      const lower = by.find((other) => this.view.staysAway(other) && this.slotOf(other).readySinceUs === undefined);
      if (lower === undefined || this.view.staysAway(node)) continue;
      const { name } = this.slotOf(node).workload;
      recordObservation(
        "blocked-pod",
        `with OrderedReady, ${name} replaces no pod while one with a lower ordinal stays down, until an operator steps in; set \`podManagementPolicy: Parallel\``,
        { place: name, atUs, example: `${node} would wait for ${lower}` },
      );
    }
  }

  private isStartOver(slot: PodSlot): boolean {
    if (slot.hasCompleted || slot.workload.kind === "Job") return slot.hasCompleted;
    // A pod is of no use to clients before they can find it.
    return this.addressing.endpoints.of(slot.node)?.isServing === true || this.isStandby(slot);
  }

  /** Some charts keep all pods but the primary unready, so that a Service leads only to that. */
  private isStandby({ node, workload, failures, isRunning }: PodSlot): boolean {
    const { runningSinceUs, view } = this;
    const hasReadyPeer = workload.pods.some((pod) => this.slotOf(pod.node).readySinceUs !== undefined);
    if (!hasReadyPeer || failures > 0 || !isRunning()) {
      runningSinceUs.delete(node);
      return false;
    }
    if (!runningSinceUs.has(node)) runningSinceUs.set(node, view.nowUs());
    const limitMs = standbyMs + probeDelayOf({ ...workload, isOrdered: false });
    if (view.nowUs() < runningSinceUs.get(node)! + 1_000 * limitMs) return false;
    const stall = workload.strategy.kind === "ordinal" ? "; on a cluster, a rolling update would stop at such a pod" : "";
    recordObservation(
      "platform-difference",
      `${node} stays unready even without faults, so the test does not require all pods of ${workload.name} to be ready${stall}`,
    );
    this.standbys.add(node);
    return true;
  }

  /** Whether the pod runs unready while as many of its workload are ready as without faults. */
  private standsBy({ node, workload: { pods }, readySinceUs, isTerminating, hasPod, isRunning }: PodSlot): boolean {
    if (readySinceUs !== undefined || isTerminating || !hasPod || !this.view.hasPower(node)) return false;
    const unready = pods.filter((pod) => this.slotOf(pod.node).readySinceUs === undefined);
    return unready.length <= pods.filter((pod) => this.standbys.has(pod.node)).length && isRunning();
  }

  /** A pod on a node without power counts as ready for as long as its endpoint does. */
  private isAvailable({ node, workload, readySinceUs, isTerminating }: PodSlot): boolean {
    const { view } = this;
    if (isTerminating) return false;
    if (readySinceUs !== undefined) return view.nowUs() >= readySinceUs + 1_000 * workload.minReadyMs;
    return !view.hasPower(node) && this.addressing.endpoints.of(node)?.isServing === true;
  }
}

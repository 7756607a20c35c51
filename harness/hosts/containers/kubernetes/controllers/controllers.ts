/** Starts the rollouts that faults ask for, one for each workload, and keeps them going. */

import type { NodeId } from "../../../../protocol.ts";
import type { Controllers, RolloutRequest } from "../../../../sim/servers/orchestrator.ts";
import type { Workload } from "../manifests/model.ts";
import type { PodSlot } from "../pod-slot.ts";
import { type ControllerSite, feasibleStrategyOf, WorkloadRollout } from "./rollout.ts";
import { keptPodsOf } from "./strategies.ts";

/** How often a controller looks at its pods, in µs. */
const syncUs = 100_000;

export class WorkloadControllers implements Controllers {
  private readonly site: ControllerSite;
  private readonly slots: ReadonlyMap<NodeId, PodSlot>;
  private readonly active = new Set<WorkloadRollout>();

  constructor(site: ControllerSite, slots: ReadonlyMap<NodeId, PodSlot>) {
    this.site = site;
    this.slots = slots;
  }

  get progressUs(): number | undefined {
    const times = [...this.active].map(({ progressUs }) => progressUs);
    return times.length === 0 ? undefined : Math.max(...times);
  }

  manages(node: NodeId): boolean {
    return this.slots.has(node) && this.slots.get(node)!.workload.kind !== "Job";
  }

  keeps(node: NodeId): boolean {
    return keptPodsOf(this.slots.get(node)!.workload).includes(node);
  }

  canSurge(node: NodeId): boolean {
    const { workload } = this.slots.get(node)!;
    const slots = workload.pods.map((pod) => this.slots.get(pod.node)!);
    return feasibleStrategyOf(workload, slots).kind === "rolling";
  }

  rollOut(request: RolloutRequest): () => void {
    const workloads = new Set(request.nodes.map((node) => this.slots.get(node)!.workload));
    if (workloads.size > 0) this.site.view.nodes.effect(request.id);
    const rollouts = [...workloads].flatMap((workload) => this.begin(workload, request) ?? []);
    const { removalDelaysUs } = this.site.endpoints;
    const delayed = request.serviceDelayUs === undefined ? [] : request.nodes;
    for (const node of delayed) removalDelaysUs.set(node, request.serviceDelayUs!);
    return () => {
      for (const node of delayed) removalDelaysUs.delete(node);
      for (const rollout of rollouts) if (this.active.delete(rollout)) rollout.stop();
    };
  }

  private begin({ pods, strategy }: Workload, request: RolloutRequest): WorkloadRollout | undefined {
    const slots = pods.map(({ node }) => this.slots.get(node)!);
    // With Recreate, no rollout can stop halfway.
    const chosen = slots.filter(({ node }) => request.nodes.includes(node) || strategy.kind === "recreate");
    if (strategy.kind === "on-delete") for (const slot of chosen) slot.onReplacement(() => request.onReplace?.(slot.node));
    const outdated = chosen.filter(({ node }) => !this.keeps(node));
    if (outdated.length === 0) return undefined;
    const rollout = new WorkloadRollout(this.site, request, slots, outdated);
    this.active.add(rollout);
    this.syncLater(rollout);
    return rollout;
  }

  private syncLater(rollout: WorkloadRollout): void {
    this.site.view.nodes.later(syncUs, () => {
      if (!this.active.has(rollout)) return;
      if (rollout.sync()) this.active.delete(rollout);
      else this.syncLater(rollout);
    });
  }
}

/** The rollout of one workload. It carries out what `strategies.ts` decides. */

import type { RolloutRequest } from "../../../../sim/servers/orchestrator.ts";
import { recordObservation } from "../../../machine/observed.ts";
import type { RunView } from "../../common/platform.ts";
import type { Strategy, Workload } from "../manifests/model.ts";
import type { Endpoints } from "../network/endpoints.ts";
import type { PodSlot } from "../pod-slot.ts";
import { advance, type Replica } from "./strategies.ts";

/** What a controller knows of its cluster. */
export interface ControllerSite {
  readonly view: RunView;
  readonly endpoints: Pick<Endpoints, "removalDelaysUs">;
  isAvailable(slot: PodSlot): boolean;
}

interface Member extends Replica {
  readonly slot: PodSlot;
  /** Whether the slot's next or present pod has the new template. */
  isUpdated: boolean;
  hasPredecessor?: boolean;
}

export class WorkloadRollout {
  /** When one of its pods was last created, deleted or gone, in µs. */
  progressUs: number;
  private readonly site: ControllerSite;
  private readonly request: RolloutRequest;
  private readonly workload: Workload;
  private readonly members: readonly Member[];
  private readonly strategy: Strategy;
  /** The slots whose pod it has deleted, and whose next one it has yet to create. */
  private readonly vacant = new Set<PodSlot>();
  private isStopped = false;

  /** `slots`: all of the workload, by ascending ordinal. `outdated`: those to replace. */
  constructor(site: ControllerSite, request: RolloutRequest, slots: readonly PodSlot[], outdated: readonly PodSlot[]) {
    this.site = site;
    this.request = request;
    this.workload = slots[0]!.workload;
    this.progressUs = site.view.nowUs();
    this.strategy = feasibleStrategyOf(this.workload, slots);
    this.members = slots.toReversed().map((slot) => {
      const hasOld = outdated.includes(slot);
      return { slot, hasOld, hasNew: !hasOld, isUpdated: !hasOld, isOldAvailable: false, isNewAvailable: false };
    });
    for (const member of this.members.filter(({ hasOld }) => hasOld)) {
      member.slot.onReplacement(() => this.onUpdated(member));
      if (this.strategy.kind === "rolling") member.slot.expectOverlap();
    }
  }

  /** Takes the steps that are due. Returns whether the rollout is complete. */
  sync(): boolean {
    const members = this.members.filter(({ slot }) => !this.site.view.staysAway(slot.node));
    for (const member of members) this.observe(member);
    advance(members, this.strategy, this.workload.isOrdered);
    for (const member of members) this.act(member);
    if (members.every(({ isUpdated }) => isUpdated)) this.fillVacancies();
    return members.every(({ isNewAvailable, slot }) => isNewAvailable && slot.predecessor === undefined);
  }

  /** It begins no further replacement. Those that it has begun are completed. */
  stop(): void {
    this.isStopped = true;
    this.fillVacancies();
    for (const { slot } of this.members) slot.deletePredecessorWhenReady();
  }

  private onUpdated(member: Member): void {
    member.isUpdated = true;
    if (this.isStopped) return;
    this.progressUs = this.site.view.nowUs();
    this.request.onReplace?.(member.slot.node);
  }

  private observe(member: Member): void {
    const { slot } = member;
    if (member.hasPredecessor && slot.predecessor === undefined) this.progressUs = this.site.view.nowUs();
    member.hasPredecessor = slot.predecessor !== undefined;
    // Another fault has deleted the pod, and will start the next one.
    if (!member.isUpdated && !slot.hasPod && !this.site.view.nodes.isUp(slot.node)) this.onUpdated(member);
    const isAvailable = this.site.isAvailable(slot);
    member.isNewAvailable = member.isUpdated && isAvailable;
    member.isOldAvailable = member.isUpdated ? slot.predecessor?.isServing === true : isAvailable;
    if (!member.isUpdated) return;
    member.hasNew = true;
    member.hasOld &&= member.hasPredecessor;
  }

  /** A step that another fault prevents is tried again at the next call. */
  private act({ slot, hasOld, hasNew, isUpdated }: Member): void {
    if (isUpdated) {
      if (hasOld || slot.predecessor?.isDeleted !== false) return;
      this.progressUs = this.site.view.nowUs();
      slot.deletePredecessor();
    } else if (hasNew && this.strategy.kind === "rolling" && slot.hasPod) slot.overlap();
    else if (hasNew) this.delete(slot);
  }

  private delete(slot: PodSlot): void {
    this.site.view.nodes.terminate(
      this.request.id,
      slot.node,
      undefined,
      (isOwn) => {
        if (isOwn) this.vacant.add(slot);
        if (this.isStopped || this.strategy.kind !== "recreate") this.fillVacancies();
      },
      true,
    );
  }

  private fillVacancies(): void {
    const { nodes } = this.site.view;
    const { id, downUs } = this.request;
    for (const { node } of this.vacant) nodes.later(downUs, () => nodes.restart(id, node, "process"));
    this.vacant.clear();
  }
}

/** Records the difference if the strategy is not that of the workload. `slots`: all of the workload. */
export function feasibleStrategyOf({ strategy, name }: Workload, slots: readonly PodSlot[]): Strategy {
  if (strategy.kind !== "rolling") return strategy;
  const exclusive = slots.map((slot) => slot.exclusiveResource).find(Boolean);
  if (exclusive === undefined) return strategy;
  recordObservation(
    "omitted-surge",
    `Kubernetes creates a new pod of ${name} while the old one runs; the test stopped the old one first, because it has ${exclusive}`,
    { place: name },
  );
  return { kind: "ordinal", partition: 0 };
}

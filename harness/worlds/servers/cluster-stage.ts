/**
 * Lets a search direct a run while it happens, and writes down what it does as an ordinary plan.
 *
 * That plan repeats the run exactly. Events of one microsecond are handled in the order in which they were scheduled, which differs between the
 * two runs. So each action takes a microsecond in which nothing else is due.
 */

import type { PlannedFault } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import type { Standing } from "../../sim/model/membership.ts";
import type { Roles } from "../../sim/servers/roles.ts";
import type { PlannedOperation } from "../../workloads/workload.ts";
import type { Findings } from "../scenario.ts";
import type { FaultSchedule } from "../schedule-faults.ts";
import type { Stage, StageListener } from "./stage.ts";

/** Thrown through the director when the run has ended early. */
const stopped = Symbol("stopped");

/** What a world knows of its servers beyond the cluster. */
export interface StageView {
  /** Default: a server listens whenever it is up. */
  readonly listens?: (node: NodeId) => boolean;
  readonly hasFinished?: Stage["hasFinished"];
  readonly timeoutsEndUs?: Stage["timeoutsEndUs"];
  readonly roles?: Roles | undefined;
}

export class ClusterStage implements Stage {
  listener: StageListener | undefined;
  readonly roles: Roles | undefined;
  readonly hasFinished: Stage["hasFinished"];
  readonly timeoutsEndUs: Stage["timeoutsEndUs"];
  readonly findings: Findings = {};
  readonly operations: PlannedOperation[] = [];
  readonly faults: PlannedFault[] = [];
  /** Called before each fault is scheduled. */
  onFault: ((fault: PlannedFault) => void) | undefined;
  /** Changes each fault before it is planned. Undefined drops it. */
  restrict: ((fault: Parameters<Stage["begin"]>[0]) => Parameters<Stage["begin"]>[0] | undefined) | undefined;
  /** Whether `restrict` has changed a fault. */
  hasRestricted = false;
  private readonly cluster: Cluster;
  private readonly schedule: FaultSchedule;
  private readonly listens: (node: NodeId) => boolean;
  private readonly offerPlanned: (operation: PlannedOperation) => void;
  private isOver: (() => boolean) | undefined;

  constructor(
    cluster: Cluster,
    schedule: FaultSchedule,
    { listens = () => true, hasFinished, timeoutsEndUs, roles }: StageView,
    offerPlanned: (operation: PlannedOperation) => void,
  ) {
    this.offerPlanned = offerPlanned;
    this.cluster = cluster;
    this.schedule = schedule;
    this.listens = listens;
    this.hasFinished = hasFinished;
    this.timeoutsEndUs = timeoutsEndUs;
    this.roles = roles;
  }

  /** Returns when `direct` does, or when the run ends early. */
  play(direct: () => void): void {
    const { cluster } = this;
    const finishIfOver = (): void => {
      if (this.isOver?.() === true) cluster.finish();
    };
    const stopListening = cluster.addListener({
      onTransmit: (from, to, message) => {
        this.listener?.onSend(from, to, message);
        finishIfOver();
      },
      onReturn: (operation) => {
        this.listener?.onReturn(operation);
        finishIfOver();
      },
      onDiskUse: (node, use) => {
        // Other directors expect to be asked only after a message.
        if (this.listener?.onDiskUse === undefined) return;
        this.listener.onDiskUse(node, use);
        finishIfOver();
      },
    });
    try {
      direct();
    } catch (error) {
      if (error !== stopped) throw error;
    } finally {
      stopListening();
    }
  }

  get nowUs(): number {
    return this.cluster.nowUs;
  }

  isUp(node: NodeId): boolean {
    return this.cluster.isUp(node) && !this.cluster.isTerminating(node);
  }

  isDown(node: NodeId): boolean {
    return !this.cluster.isUp(node);
  }

  permits(fault: Parameters<Stage["permits"]>[0]): boolean {
    return this.restrict === undefined || this.restrict(fault) === fault;
  }

  isReady(node: NodeId): boolean {
    return this.isUp(node) && this.listens(node);
  }

  get orchestrator(): Stage["orchestrator"] {
    return this.cluster.orchestrator;
  }

  standingOf(node: NodeId): Standing {
    if (this.cluster.isGone(node)) return "removed";
    return this.cluster.operator?.standingOf(node) ?? "member";
  }

  wait(forUs: number, isOver?: () => boolean): void {
    if (isOver?.() === true) return;
    this.isOver = isOver;
    this.cluster.runUntil(this.nowUs + Math.max(1, Math.ceil(forUs)));
    this.isOver = undefined;
    this.cluster.goOn();
    this.runUntil(this.nowUs);
  }

  begin(wanted: Parameters<Stage["begin"]>[0]): () => void {
    const allowed = this.restrict === undefined ? wanted : this.restrict(wanted);
    this.hasRestricted ||= allowed !== wanted;
    if (allowed === undefined) return () => {};
    const { id, ...rest } = allowed;
    const planned: PlannedFault = { id: `${id}.${this.faults.length + 1}`, ...rest, atUs: this.freeTimeUs() };
    const index = this.faults.push(planned) - 1;
    this.onFault?.(planned);
    this.schedule.add(planned);
    this.runUntil(planned.atUs);
    return () => {
      if (this.faults[index]!.forUs !== undefined) return;
      const endUs = this.freeTimeUs();
      // The time of `terminate` counts from the exit.
      const exitedUs = this.schedule.countsFromEffect(planned) ? this.cluster.terminatedUs.get(planned.id) : undefined;
      this.faults[index] = { ...planned, forUs: endUs - (exitedUs ?? planned.atUs) };
      this.schedule.endAt(endUs, planned);
      this.runUntil(endUs);
    };
  }

  offer(operation: Omit<PlannedOperation, "atUs">): void {
    const planned = { ...operation, atUs: this.freeTimeUs() };
    this.operations.push(planned);
    this.offerPlanned(planned);
    this.runUntil(planned.atUs);
  }

  /** Runs until just before the next microsecond in which no event is due, and returns that. */
  private freeTimeUs(): number {
    while (this.cluster.nextEventUs <= this.nowUs + 1) this.runUntil(this.nowUs + 1);
    return this.nowUs + 1;
  }

  private runUntil(untilUs: number): void {
    this.cluster.runUntil(untilUs);
    if (this.cluster.stop !== undefined) throw stopped;
  }
}

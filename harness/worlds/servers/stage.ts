/** What a search that directs a run can see and do while the run happens. */

import type { EarlyRow } from "../../check/servers/disruptions.ts";
import type { PlannedFault } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import type { ClientOperation } from "../../sim/index.ts";
import type { Standing } from "../../sim/model/membership.ts";
import type { DiskUse } from "../../sim/servers/disk-steps.ts";
import type { Orchestrator } from "../../sim/servers/orchestrator.ts";
import type { Roles } from "../../sim/servers/roles.ts";
import type { PlannedOperation } from "../../workloads/workload.ts";
import type { Findings } from "../scenario.ts";

/** What a search sees of a run. The listeners may only take notes. */
export interface StageListener {
  /** A node has sent a message, whatever becomes of it. */
  onSend(from: NodeId, to: NodeId, message: unknown): void;
  onDiskUse?(node: NodeId, use: DiskUse): void;
  onReturn(
    operation: Pick<ClientOperation, "id" | "client" | "outcome"> & Partial<Pick<ClientOperation, "output" | "reason">>,
  ): void;
}

export interface Stage {
  readonly nowUs: number;
  listener: StageListener | undefined;
  /** The recording gets them, also if the run ends early. */
  readonly findings: Findings;
  /** See `onTableProgress` of WorldOptions. */
  onRow?: ((row: EarlyRow) => void) | undefined;
  /** Given if the servers can be asked for their roles. */
  readonly roles?: Roles | undefined;
  /** Whether the server runs, and has not been told to stop. */
  isUp(node: NodeId): boolean;
  /** Whether a fault has stopped it, and it has ended. */
  isDown(node: NodeId): boolean;
  /** Whether it is up and listens. `orchestrator` knows what its probes say. */
  isReady(node: NodeId): boolean;
  /** Whether it has ended as a job, which nothing starts again. */
  readonly hasFinished?: ((node: NodeId) => boolean) | undefined;
  /** Returns when Linux will have ended the connections that a vanished host has left, in µs. It is 0 if none is due. */
  readonly timeoutsEndUs?: (() => number) | undefined;
  /** A director only asks it questions. It acts through `begin`, so that the plan repeats the run. */
  readonly orchestrator?: Orchestrator | undefined;
  /** A server that is gone counts as removed. */
  standingOf(node: NodeId): Standing;
  /** Runs for this long, in µs, or until `isOver` returns true after a message, a response or the use of a disk. */
  wait(forUs: number, isOver?: () => boolean): void;
  /** Begins a fault, and appends a number to its id. Without `forUs`, it lasts until the returned function is called. */
  begin(fault: Pick<PlannedFault, "id" | "fault" | "params" | "forUs">): () => void;
  /** Whether no exclusion would change this fault. */
  permits(fault: Pick<PlannedFault, "id" | "fault" | "params">): boolean;
  /** Gives an idle client an operation. */
  offer(operation: Omit<PlannedOperation, "atUs">): void;
}

/** Gets the operations that it may use, and returns how many failovers it has seen. The faults end then. */
export type Director = (stage: Stage, operations: readonly PlannedOperation[]) => { readonly failovers: number };

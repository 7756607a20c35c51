/** Membership changes, as faults request them and as a run reports them. */

import type { NodeId } from "../../protocol.ts";

/** The name under which the operator sends requests. It is not a node, so no fault affects it or its messages. */
export const operatorName = "c0";

/** The facts that the simulator records for a server that accepts a change. */
export const acceptanceFacts = { add: "server-added", remove: "server-removed" } as const;

/** "replace" adds a spare, and removes the server once the addition is accepted. `min`: no removal leaves fewer members. */
export interface ChangeOrder {
  readonly kind: "add" | "remove" | "replace";
  readonly server: NodeId;
  readonly min?: number | undefined;
  /** The removed server is shut down before the final checks. */
  readonly shutsDown?: boolean | undefined;
  /** The removed server is added again this long after its removal was accepted, in µs. */
  readonly rejoinAfterUs?: number | undefined;
  /** If false, a server that was removed is not added again. */
  readonly rejoins?: boolean | undefined;
  /** If false, a request that gets no response is not retried until the heal. */
  readonly retry?: boolean | undefined;
  /** The only server that is asked for a removal before the heal. It is expected to refuse. */
  readonly receiver?: NodeId | undefined;
}

/** "election": the selector `leader` names another server. "change": the operator begins another change. */
export type Occasion = "election" | "change";

/** A server is "joining" or "leaving" while the outcome of its change is open, so the cluster may or may not count it as a member. */
export type Standing = "spare" | "joining" | "member" | "leaving" | "removed";

/** What the operator knows of the members, as the machines of an app use it. */
export interface RosterView {
  /** The servers that are certainly members. */
  readonly members: readonly NodeId[];
  /** Whether the faults have ended, and the members change no more. */
  readonly isFinal: boolean;
  /** Undefined for a node of another role. */
  standingOf(server: NodeId): Standing | undefined;
}

/** The operator, as faults use it. */
export interface MembershipTarget {
  /** The servers that are certainly members. */
  readonly members: readonly NodeId[];
  /** Undefined for a node of another role. */
  standingOf(server: NodeId): Standing | undefined;
  /** Begins a change. Does nothing if the change does not apply to that server now, or would exceed what the system tolerates. */
  request(faultId: string, order: ChangeOrder): void;
  /** Calls `action` in a separate event, directly after the next such occasion. After the heal, `action` is no longer called. */
  waitFor(occasion: Occasion, action: () => void): void;
}

/** How the membership changes of one or more runs ended. */
export interface ChangeCounts {
  readonly accepted: number;
  /** Accepted changes during which a server was down or paused, or another fault had an effect. */
  readonly overlapped: number;
  /** Accepted additions of a server that had been removed. */
  readonly rejoined: number;
  readonly refused: number;
  /** Changes whose outcome was still unknown at the end of their run. */
  readonly open: number;
  /** Open changes that had the whole settle time after the heal, and were not held up by a lost server. */
  readonly stuck: number;
}

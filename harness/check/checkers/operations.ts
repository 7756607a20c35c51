/** The operations of a recorded history. */

import type { NodeId } from "../../protocol.ts";
import type { Operation } from "../history.ts";

/** An operation. `f` names it, and the other fields are plain JSON that the workload defines. */
export interface Op {
  readonly f: string;
  readonly [field: string]: unknown;
}

/** A recorded operation: what the checkers judge, together with the details that reports need. */
export interface RecordedOperation extends Operation<Op, unknown> {
  /** The operation's id in the plan, or "probe-c1-0". */
  readonly id: string;
  readonly client: NodeId;
  readonly invokedAtUs: number;
  /** Infinity if the operation never returned. `infoAtUs` is then the time at which the client stopped waiting, if it did. */
  readonly returnedAtUs: number;
  readonly infoAtUs?: number;
  /** The position of that moment among the invocations and returns. */
  readonly infoAt?: number;
  /** The reason for the outcome `fail` or `info`. */
  readonly reason?: string;
  /** The client stopped waiting because no response came in time. */
  readonly timedOut?: true;
  /** Its response came after that. */
  readonly hasLateResponse?: true;
  /** If an app has several servers: the server that the client was given, and to which it sent the operation. */
  readonly sentTo?: NodeId | undefined;
}

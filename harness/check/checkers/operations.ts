/** The operations of a recorded history. */

import type { NodeId } from "../../protocol.ts";
import type { Operation } from "../history.ts";

/** Every operation says what it is in `f`; the rest is the workload's own, plain JSON. */
export interface Op {
  readonly f: string;
  readonly [field: string]: unknown;
}

/** A recorded operation: what the checkers judge, with what reports want to know beside it. */
export interface RecordedOperation extends Operation<Op, unknown> {
  /** Its id in the plan, or "probe-c1-0". */
  readonly id: string;
  readonly client: NodeId;
  readonly invokedAtUs: number;
  /** Infinity when it never returned; then `infoAtUs` is when the client gave up, if it did. */
  readonly returnedAtUs: number;
  readonly infoAtUs?: number;
  /** The position of that moment among the invocations and returns. */
  readonly infoAt?: number;
  /** Why a `fail` or an `info`. */
  readonly reason?: string;
  /** The client gave up because no response came in time. */
  readonly timedOut?: true;
  /** The one of several servers that an app's client was given, and asked. */
  readonly sentTo?: NodeId | undefined;
}

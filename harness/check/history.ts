/** A history: the clients' operations and their responses, in real-time order. Checkers verify it, and reports display it. */

/**
 * One operation of one process, as Jepsen records it.
 *
 * `invoked` and `returned` are positions in the one real-time order of all invocations and returns (distinct integers).
 * Positions and not times, because two events of one virtual microsecond still have an order, and the checker may use it.
 * Intervals are closed: a returned before b invoked means that every linearization has a before b.
 */
export interface Operation<In = unknown, Out = unknown> {
  /** Jepsen's process: at most one open operation each; a client goes on under a new one after an `info`. */
  readonly process: number;
  /** What the history calls the process, when that is not its number. */
  readonly client?: string;
  /** The server that handled it, if that is known. */
  readonly server?: string | undefined;
  /** What the history calls the operation, when the model has another name for it. */
  readonly name?: string;
  readonly input: In;
  /** The response; `undefined` unless `outcome` is "ok". */
  readonly output: Out | undefined;
  /** "ok": it happened, with this output. "fail": it did not happen. "info": unknown; it may take effect at any later time. */
  readonly outcome: "ok" | "fail" | "info";
  readonly invoked: number;
  /**
   * `Infinity` for an operation that never returned ("info"). An "info" with another position is one whose client gave up
   * then: its process is free again, but it may take effect later all the same.
   */
  readonly returned: number;
  /** The line numbers of its invocation and return, if it comes from a file. Used in messages. */
  readonly line?: number;
  readonly returnedLine?: number;
  /** Virtual (or recorded) time, for people; the checkers look at positions only. */
  readonly invokedAtUs?: number;
  readonly returnedAtUs?: number;
}

export type History<In = unknown, Out = unknown> = readonly Operation<In, Out>[];

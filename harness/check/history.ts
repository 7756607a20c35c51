/** A history: the clients' operations and their responses, in real-time order. Checkers verify it, and reports display it. */

/**
 * One operation of one process, as Jepsen records it.
 *
 * `invoked` and `returned` are positions (distinct integers) in the single real-time order of all invocations and returns. They
 * are positions rather than times, because two events in the same virtual microsecond still have an order, which the checker may
 * use. Intervals are closed: if `a` returned before `b` was invoked, every linearization has `a` before `b`.
 */
export interface Operation<In = unknown, Out = unknown> {
  /**
   * Jepsen's process number. A process has at most one open operation. After an `info`, a client continues under a new number.
   */
  readonly process: number;
  /** The name of the process in the history, if that name is not its number. */
  readonly client?: string;
  /** The server that handled the operation, if that is known. */
  readonly server?: string | undefined;
  /** The name of the operation in the history, if the model uses a different name. */
  readonly name?: string;
  readonly input: In;
  /** The response; `undefined` unless `outcome` is "ok". */
  readonly output: Out | undefined;
  /** "ok": it happened, with this output. "fail": it did not happen. "info": unknown; it may take effect at any later time. */
  readonly outcome: "ok" | "fail" | "info";
  readonly invoked: number;
  /**
   * `Infinity` for an operation that never returned ("info"). If an "info" operation has another position, its client stopped
   * waiting at that position: the process is free again, but the operation may still take effect later.
   */
  readonly returned: number;
  /** The line numbers of the operation's invocation and return, if the history comes from a file. Used in messages. */
  readonly line?: number;
  readonly returnedLine?: number;
  /** Virtual (or recorded) time, for display. The checkers use only positions. */
  readonly invokedAtUs?: number;
  readonly returnedAtUs?: number;
}

export type History<In = unknown, Out = unknown> = readonly Operation<In, Out>[];

/** A task is the work that one call of a handler has begun, including everything that the handler does after an `await`. */

import type { NodeId } from "../../protocol.ts";

export interface Task {
  /** The ctx of the incarnation that the task belongs to. */
  readonly context: { readonly id: NodeId };
  /** The handler's kind, and what it was called with. */
  readonly kind: number;
  readonly subject: unknown;
  /** The trace record of that call. */
  readonly record: number;
}

const key = Symbol("seedquake.task");
type Tagged = { [key]?: Task };

/** The task that created the promise. Undefined if no node did. */
export const taskOf = (promise: object): Task | undefined => (promise as Tagged)[key];

export function assign(promise: object, task: Task): void {
  (promise as Tagged)[key] = task;
}

export function isThenable(value: unknown): value is PromiseLike<unknown> {
  return typeof value === "object" && value !== null && typeof (value as { readonly then?: unknown }).then === "function";
}

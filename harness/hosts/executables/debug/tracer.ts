/** Where a debugger gets between the runner and the threads. */

import type { Report } from "../stub/stub.ts";
import type { Thread } from "../tasks/tasks.ts";

export interface Tracer {
  /** Takes the place of `resume` of the thread's stub, and returns the report that this would have returned without a debugger. */
  resume(thread: Thread, isOneInstruction: boolean): Report;
  /** Called before a signal is delivered to the loaded thread. */
  onSignal(thread: Thread, signal: number): void;
}

/** For the threads of all machines. */
export const tracing: { tracer?: Tracer | undefined } = {};

export function stopTracing(): void {
  tracing.tracer = undefined;
}

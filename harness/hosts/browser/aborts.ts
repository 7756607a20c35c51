/** Tells the aborts and timeouts that a page has caused itself from those that a fault may have caused. */

import type { ProcessHost } from "../machine/process.ts";

/** An error that a fault has caused may reach the page this long after the end of that fault. */
const abortDelayUs = 1_000_000;

/** When a request first used each signal, in ms. It is minus infinity if that was during a fault. */
const firstUses = new WeakMap<AbortSignal, number>();
const ownReasons = new WeakSet<object>();

/** Whether a fault is active, or was at any time in the last `waitedMs`. */
export function isDuringFault({ ctx, life }: ProcessHost, waitedMs = 0): boolean {
  return (
    ctx.sinceFaultUs <= abortDelayUs + 1_000 * waitedMs || ctx.servers.some((id) => id !== ctx.id && life?.isUnavailable(id))
  );
}

/** Call it when a request begins, and call the result with the error of that request. */
export function watchSignal(machine: ProcessHost, signal: unknown): (error: unknown) => void {
  if (!(signal instanceof AbortSignal)) return () => {};
  // A signal that is already aborted may have timed out on something else.
  if (!firstUses.has(signal)) firstUses.set(signal, signal.aborted || isDuringFault(machine) ? -Infinity : machine.elapsed());
  return (error) => {
    const waitedMs = machine.elapsed() - firstUses.get(signal)!;
    if (error instanceof DOMException && error === signal.reason && !isDuringFault(machine, waitedMs)) ownReasons.add(error);
  };
}

/** Whether a signal has ended a request with this error, although no fault can have delayed that request. */
export const isOwnSignalAbort = (error: unknown): boolean => ownReasons.has(error as object);

/** node:timers/promises and AbortSignal.timeout, on the timers of a node. Each function gets `start`, which sets the timer. */

import type { RealCall } from "../contract/guards.ts";
import type { Handle } from "./timers.ts";

type Start = (callback: RealCall) => Handle;

/** Like Node's class of this name, which Node does not export. */
class AbortError extends Error {
  readonly code = "ABORT_ERR";
  override readonly name = "AbortError";

  constructor({ reason }: AbortSignal) {
    super("The operation was aborted", { cause: reason });
  }
}

/** @throws AbortError if the signal is already aborted, and TypeError if it is not a signal */
function signalOf(options: unknown = {}): AbortSignal | undefined {
  const signal = (options as { readonly signal?: AbortSignal } | null)?.signal;
  if (typeof options !== "object" || options === null || (signal !== undefined && !("aborted" in Object(signal)))) {
    const error = new TypeError('The "options" argument must be an object, and its "signal" an instance of AbortSignal');
    throw Object.assign(error, { code: "ERR_INVALID_ARG_TYPE" });
  }
  if (signal?.aborted === true) throw new AbortError(signal);
  return signal;
}

export function waitFor(start: Start, options: unknown): Promise<unknown> {
  let stopListening: (() => void) | undefined;
  const promise = new Promise((resolve, reject) => {
    const signal = signalOf(options);
    const handle = start(resolve);
    if (signal === undefined) return;
    const abort = (): void => {
      handle[Symbol.dispose]();
      reject(new AbortError(signal));
    };
    signal.addEventListener("abort", abort);
    stopListening = () => signal.removeEventListener("abort", abort);
  });
  return stopListening === undefined ? promise : promise.finally(stopListening);
}

/** Yields `value` once for each interval, including the intervals that have passed while the consumer was busy. */
export async function* intervalsOf(start: Start, value: unknown, options: unknown): AsyncGenerator<unknown> {
  const signal = signalOf(options);
  let due = 0;
  let wake = (): void => {};
  const handle = start(() => {
    due++;
    wake();
  });
  const abort = (): void => {
    handle[Symbol.dispose]();
    wake();
  };
  signal?.addEventListener("abort", abort);
  try {
    while (signal?.aborted !== true) {
      if (due === 0)
        await new Promise<void>((resolve) => {
          wake = resolve;
        });
      for (; due > 0; due--) yield value;
    }
    throw new AbortError(signal);
  } finally {
    handle[Symbol.dispose]();
    signal?.removeEventListener("abort", abort);
  }
}

export function abortAfter(start: Start): AbortSignal {
  const controller = new AbortController();
  start(() => controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError")));
  return controller.signal;
}

/** Runs all pending ticks and promise callbacks inside a synchronous call. */

/** Node's own loop over ticks and microtasks. It works wherever no microtask is running: see `canDrain`. */
const runTicks = (process as unknown as { readonly _tickCallback: () => void })._tickCallback;

export function drain(): void {
  runTicks();
}

/** False inside a microtask (after an `await`), because Node does not nest microtasks. */
export function canDrain(): boolean {
  let done = false;
  void Promise.resolve().then(() => {
    done = true;
  });
  runTicks();
  return done;
}

/**
 * Calls `work` in a new turn of the event loop, and returns its result. `runOnce`, `runInProcess` and `shrink` need this for a protocol
 * that uses promises: `await inMacrotask(() => runOnce(prepared, 1))`.
 */
export function inMacrotask<T>(work: () => T): Promise<T> {
  return new Promise((resolve, reject) => {
    setImmediate(() => {
      try {
        resolve(work());
      } catch (error) {
        reject(error);
      }
    });
  });
}

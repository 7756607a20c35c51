/**
 * A program's `AbortController` and `AbortSignal`. They record whether a fault may have caused each abort or timeout.
 *
 * A signal stands for a wait that lasts from its creation to its abort, whatever the program waits for: a request, a lock or a timer.
 * `FailureTracker` knows whether a fault may have prolonged that wait. If none can have, the abort is the program's own, and no fault
 * excuses an uncaught error that has it as its cause.
 */

import type { AppProcess } from "./app-process.ts";
import { standingFor } from "./builtins/like.ts";
import { recordAbort } from "./fault-errors.ts";

interface Signals {
  readonly AbortController: typeof AbortController;
  readonly AbortSignal: typeof AbortSignal;
}

/** `setTimer` is the program's `setTimeout`. */
export function makeSignals(proc: AppProcess, setTimer: (work: () => void, ms: number) => { unref(): unknown }): Signals {
  class Controller extends AbortController {
    readonly #createdAtMs = proc.host.elapsed();

    override abort(reason?: unknown): void {
      if (this.signal.aborted) return;
      // The listeners close the connections that show what the program was waiting for.
      const isOwn = proc.failures?.mayHaveDelayed(proc.host.elapsed() - this.#createdAtMs) === false;
      super.abort(reason);
      recordAbort(this.signal.reason, isOwn);
    }
  }
  const timeout = (ms: number): AbortSignal => {
    const controller = new Controller();
    setTimer(() => controller.abort(new DOMException("The operation was aborted due to timeout", "TimeoutError")), ms).unref();
    return controller.signal;
  };
  return {
    AbortController: standingFor(AbortController, Object.defineProperty(Controller, "name", { value: "AbortController" })),
    AbortSignal: new Proxy(AbortSignal, { get: (real, name) => (name === "timeout" ? timeout : Reflect.get(real, name)) }),
  };
}

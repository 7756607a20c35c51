/** `Atomics`. All pages and workers take turns on one real thread, so nothing could wake a worker that waits. */

import { endRun } from "../../nodejs/builtins/refused.ts";
import { lineNow } from "../../nodejs/places.ts";
import type { PageLoad } from "../page-load.ts";

/** A call of `waitAsync` that has not ended. */
interface Waiter {
  readonly load: PageLoad;
  readonly cell: Uint8Array;
  end(result: string): void;
}

/** Those of an origin, the oldest first. */
class Waiters extends Set<Waiter> {}

const cellOf = (array: Int32Array, index: number): Uint8Array =>
  new Uint8Array(array.buffer, array.byteOffset + index * array.BYTES_PER_ELEMENT, 1);

/** The buffer of a posted shared `WebAssembly.Memory` is another object with the same memory, which only a write can show. */
function isSameCell(one: Uint8Array, other: Uint8Array): boolean {
  const before = other[0];
  one[0]! ^= 1;
  const isSame = other[0] !== before;
  one[0]! ^= 1;
  return isSame;
}

/** `waitAsync` and `notify`, which need no thread to block. */
function createAsyncWaits(load: PageLoad): object {
  const waiters = (): Waiters => load.profile.shared(load.url.origin, Waiters, () => new Waiters());
  return {
    waitAsync(array: Int32Array, index: number, value: number, timeoutMs?: number): object {
      const result = Atomics.wait(array, index, value, 0);
      if (result === "not-equal" || Number(timeoutMs) <= 0) return { async: false, value: result };
      const promise = new Promise<string>((end) => {
        const waiter = { load, cell: cellOf(array, index), end };
        waiters().add(waiter);
        if (Number.isFinite(Number(timeoutMs)))
          load.queueTask(() => waiters().delete(waiter) && end("timed-out"), Number(timeoutMs));
      });
      return { async: true, value: promise };
    },
    notify(array: Int32Array, index: number, count = Number.POSITIVE_INFINITY): number {
      // It checks the arguments.
      Atomics.notify(array, index, 0);
      const cell = cellOf(array, index);
      const woken = [...waiters()].filter((one) => one.load.isAlive && isSameCell(cell, one.cell)).slice(0, Math.max(0, count));
      for (const waiter of woken) {
        waiters().delete(waiter);
        waiter.load.post("message", () => waiter.end("ok"));
      }
      return woken.length;
    },
  };
}

export function createAtomics(load: PageLoad): unknown {
  const { app, worker } = load;
  const refuse = (name: string): never => {
    const line = lineNow();
    const needs = `the page needs Atomics.${name}${line === undefined ? "" : ` (${line})`}`;
    return endRun(app, `${needs}, which the simulated browser does not have; choose the library's mode that does without it`);
  };
  return Object.assign(Object.create(Atomics) as object, {
    wait(array: Int32Array, index: number, value: number, timeoutMs?: number): string {
      if (worker === undefined || worker.kind === "service") throw new TypeError("Atomics.wait cannot be called in this context");
      const result = Atomics.wait(array, index, value, 0);
      return result === "not-equal" || Number(timeoutMs) <= 0 ? result : refuse("wait");
    },
    ...createAsyncWaits(load),
  });
}

/** `Atomics`. All pages and workers take turns on one real thread, so nothing could wake a worker that waits. */

import { endRun } from "../../nodejs/builtins/refused.ts";
import { lineNow } from "../../nodejs/places.ts";
import type { PageLoad } from "../page-load.ts";

export function createAtomics({ app, worker }: PageLoad): unknown {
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
    waitAsync: () => refuse("waitAsync"),
  });
}

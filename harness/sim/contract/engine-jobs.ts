/** Makes the background work of V8 visible to node:async_hooks, which otherwise reports only Node's background work. */

import { AsyncResource } from "node:async_hooks";
import { captureStack } from "./sites.ts";

/** The resource of each job has this prefix and the name of its function as its type. */
export const engineJob = "seedquake: ";

/** All functions of V8 whose promise V8 settles in a later turn of the event loop. `import()` goes through Node. */
const functions = {
  WebAssembly: ["compile", "compileStreaming", "instantiate", "instantiateStreaming"],
  Atomics: ["waitAsync"],
};

type Holder = Record<string, unknown>;
type Call = (...args: unknown[]) => Promise<unknown> | { readonly async: boolean };

/** Node compiles its HTTP parser when a global such as `Response` is first read. The reader does not wait for that. */
function isCalledByNode(trap: (...args: never[]) => unknown): boolean {
  return captureStack(trap, 1, (_error, [caller]) => caller?.getFileName()?.startsWith("node:") === true);
}

/** Returns a replacement for each of these functions, which creates a resource for its job while `isInside`. */
export function engineTraps(isInside: () => boolean): [holder: Holder, key: string, trap: unknown][] {
  return Object.entries(functions).flatMap(([name, keys]) => {
    // Node has no WebAssembly with --jitless.
    const holder: Holder = Reflect.get(globalThis, name) ?? {};
    return keys
      .filter((key) => key in holder)
      .map((key): [Holder, string, unknown] => {
        const apply = (real: Call, self: unknown, args: unknown[]): unknown => {
          const result = real.apply(self, args);
          const waits = !("async" in result) || result.async;
          if (waits && isInside() && !isCalledByNode(apply))
            new AsyncResource(`${engineJob}${name}.${key}`, { requireManualDestroy: true });
          return result;
        };
        return [holder, key, new Proxy(holder[key] as Call, { apply })];
      });
  });
}

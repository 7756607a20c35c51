/** Runs the timers that attempts set while the test has fake timers, which a paused test cannot advance. */

import { clearTimeout, type Method, setTimeout, wrap } from "./hooks.ts";

let sandbox: WeakRef<object> | undefined;

/** Names the global object of the running tests, where it is not the thread's own. */
export function useSandbox(global: object): void {
  sandbox = new WeakRef(global);
}

/** Gives each new fake timer a real one that fires it, until the returned function is called. The fake clock does not move. */
export function runFakeTimers(): () => void {
  const global = sandbox?.deref() ?? globalThis;
  const real = new Map<unknown, NodeJS.Timeout>();
  const undo = (["Timeout", "Immediate"] as const).flatMap((kind) => {
    const [set, clear] = [`set${kind}`, `clear${kind}`].map((name) => Reflect.get(global, name) as Method | undefined);
    // The mark of @sinonjs/fake-timers, which jest, vitest and sinon use.
    if (set === undefined || clear === undefined || !("clock" in set)) return [];
    return [
      wrap<unknown, [Method, ...unknown[]]>(global, `set${kind}`, (_, [callback, ...args], call) => {
        const fake = call();
        const delayMs = kind === "Timeout" ? Number(args.shift()) || 0 : 0;
        const fire = (): void => {
          real.delete(fake);
          clear(fake);
          callback(...args);
        };
        real.set(fake, setTimeout(fire, delayMs));
        return fake;
      }),
      wrap(global, `clear${kind}`, (_, [fake], call) => {
        clearTimeout(real.get(fake));
        return call();
      }),
    ];
  });
  return () => {
    for (const one of undo) one();
    for (const timer of real.values()) clearTimeout(timer);
  };
}

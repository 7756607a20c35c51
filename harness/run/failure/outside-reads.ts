/**
 * While a run that gave two results is repeated, notes what it uses outside the simulation: files, the operating system, new keys. The traps
 * of a run simulate or refuse all other sources.
 */

import { createRequire, syncBuiltinESMExports } from "node:module";
import { outsideCaller } from "../../sim/index.ts";

/** What responds differently at another time or on another machine. The traps of a run handle the rest (Date, Math.random, timers ...). */
const functions: Readonly<Record<string, readonly string[]>> = {
  "node:crypto": ["generateKeyPairSync", "generateKeySync"],
  "node:os": [
    "hostname",
    "cpus",
    "freemem",
    "totalmem",
    "uptime",
    "loadavg",
    "tmpdir",
    "homedir",
    "networkInterfaces",
    "userInfo",
  ],
  "node:fs": [
    "readFileSync",
    "existsSync",
    "statSync",
    "readdirSync",
    "writeFileSync",
    "appendFileSync",
    "openSync",
    "mkdtempSync",
  ],
  "node:v8": ["getHeapStatistics"],
};
const ofProcess = ["memoryUsage", "cpuUsage", "resourceUsage", "cwd"] as const;

/**
 * Calls `play` and notes which of these sources were used in it, each with the line that did so. Everything goes on working; what
 * seedquake itself uses, such as the working directory for a source map, is left out.
 */
export function recordOutsideReads<T>(play: () => T): { readonly result: T; readonly touched: readonly string[] } {
  const touched = new Set<string>();
  const undo: (() => void)[] = [];
  let isNoting = false;
  const note = (name: string): void => {
    // Finding the line may read a source map.
    if (isNoting) return;
    isNoting = true;
    const site = outsideCaller();
    isNoting = false;
    if (site !== undefined) touched.add(`${name} at ${site.slice(site.lastIndexOf("/") + 1)}`);
  };
  const watch = (holder: Record<string, unknown>, key: string, name: string): void => {
    const real = holder[key];
    if (typeof real !== "function") return;
    const call = real as (...args: unknown[]) => unknown;
    const noted = function (this: unknown, ...args: unknown[]): unknown {
      note(name);
      return Reflect.apply(call, this, args);
    };
    holder[key] = Object.assign(noted, real);
    undo.push(() => {
      holder[key] = real;
    });
  };
  const load = createRequire(import.meta.url);
  for (const [module, names] of Object.entries(functions))
    for (const name of names) watch(load(module) as Record<string, unknown>, name, `${module.slice("node:".length)}.${name}`);
  for (const name of ofProcess) watch(process as unknown as Record<string, unknown>, name, `process.${name}`);
  // What was imported by its name is another reference to the same function.
  syncBuiltinESMExports();
  const { env } = process;
  process.env = new Proxy(env, {
    get(target, key) {
      if (typeof key === "string") note(`process.env.${key}`);
      return Reflect.get(target, key) as unknown;
    },
  });
  try {
    return { result: play(), touched: [...touched] };
  } finally {
    process.env = env;
    for (const back of undo) back();
    syncBuiltinESMExports();
  }
}

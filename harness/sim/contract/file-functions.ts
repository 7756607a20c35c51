/**
 * Keeps other libraries' wrappers of node:fs out of the guards.
 *
 * Hosts read real files inside handlers, such as a module or an executable. Some libraries wrap the functions of node:fs for the
 * whole process, and their wrappers read the clock. For example, fs-extra loads graceful-fs, whose `closeSync` calls `Date.now`.
 * The guards would blame the tested code for that call.
 */

import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";

type Call = (...args: unknown[]) => unknown;

const functions = fs as unknown as Record<string, Call | undefined>;
const names = Object.keys(fs).filter((name) => name.endsWith("Sync"));
const wrapped = new WeakSet<Call>();

/**
 * Routes the calls of each synchronous function of node:fs through `apply`. A library may wrap a function at any time, so this is
 * repeated before each run. The functions stay wrapped afterwards, because restoring them would undo that library's change.
 */
export function wrapFileFunctions(apply: (real: Call, self: unknown, args: unknown[]) => unknown): void {
  const unwrapped = names.filter((name) => functions[name] !== undefined && !wrapped.has(functions[name]));
  for (const name of unwrapped) {
    functions[name] = new Proxy(functions[name]!, { apply });
    wrapped.add(functions[name]);
  }
  if (unwrapped.length > 0) syncBuiltinESMExports();
}

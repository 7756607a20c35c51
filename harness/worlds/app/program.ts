/** A bundled program, compiled once, and run at every start of a process, with its own globals. */

import { Code } from "./modules/code.ts";
import { type Runtime, runProgram } from "./modules/loader.ts";

/** What a process gives its program: its runtime, and the global variables that it has to itself. */
export const parameters = [
  "__seedquake",
  "globalThis",
  "global",
  "process",
  "console",
  "setTimeout",
  "clearTimeout",
  "setInterval",
  "clearInterval",
  "setImmediate",
  "clearImmediate",
  "Date",
  "Math",
  "Intl",
  "Reflect",
  "navigator",
  "performance",
  "crypto",
  "fetch",
  "AbortSignal",
  "WeakRef",
  "FinalizationRegistry",
  "require",
  "WebSocket",
  "EventSource",
  "BroadcastChannel",
  "MessageChannel",
] as const;

export interface Program {
  readonly file: string;
  /** Runs the program's modules, with a value for each of `parameters`. */
  start(values: readonly unknown[]): unknown;
}

/** `file`: a bundle from bundle.ts. */
export function loadProgram(file: string): Program {
  const globals = parameters.filter((name) => name !== "__seedquake" && name !== "require");
  let code: Code | undefined;
  return {
    file,
    start([runtime]) {
      code ??= new Code(file, globals);
      return runProgram(code, runtime as Runtime);
    },
  };
}

/** A bundled program, compiled once: a function that is called for every start of a process, with its own globals. */

import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { noteBundle } from "./places.ts";

/** The parameters of a program's function: free names in its code. */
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

type Main = (...values: readonly unknown[]) => unknown;

const require = createRequire(import.meta.url);

/** `file`: a bundle from bundle.ts. Node loads it as any other, so that stack traces and debuggers follow its source map. */
export function loadProgram(file: string): Program {
  let main: Main | undefined;
  /** The packages that all processes share: see stateless.ts. */
  const beside = file.replace(/\.cjs$/, "-shared.cjs");
  let shared: object | undefined;
  return {
    file,
    start(values) {
      noteBundle(file);
      main ??= require(file) as Main;
      shared ??= existsSync(beside) ? (require(beside) as object) : {};
      const [ours, ...globals] = values;
      return main({ ...(ours as object), shared }, ...globals);
    },
  };
}

/** A bundled program, compiled once, and run at every start of a process, with its own globals. */

import { readFileSync } from "node:fs";
import type { EmbeddedSqlite } from "./app-process.ts";
import { noteProgram } from "./diagnostics/no-response.ts";
import type { PackedProgram } from "./modules/bundle.ts";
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
  "performance",
  "crypto",
  "fetch",
  "AbortController",
  "AbortSignal",
  "WeakRef",
  "FinalizationRegistry",
  "require",
  "WebSocket",
  "BroadcastChannel",
  "MessageChannel",
] as const;

export interface Program {
  readonly file: string;
  /** Without it, the program's SQLite drivers are refused. */
  readonly sqlite?: EmbeddedSqlite;
  /** Runs the program's modules, with a value for each of `parameters`. */
  start(values: readonly unknown[]): unknown;
}

export interface BundledProgram extends Program {
  /** Its modules. */
  code(): Code;
}

/** The names of the global variables that each process has to itself. */
export const ownGlobals = parameters.filter((name) => name !== "__seedquake" && name !== "require");

/** `file`: a bundle from bundle.ts. */
export function loadProgram(file: string, sqlite: EmbeddedSqlite): BundledProgram {
  return programOf(file, sqlite, () => new Code(JSON.parse(readFileSync(file, "utf8")) as PackedProgram, ownGlobals));
}

/** `makeCode` is called when the code is first needed. */
export function programOf(file: string, sqlite: EmbeddedSqlite, makeCode: () => Code): BundledProgram {
  let made: Code | undefined;
  const code = (): Code => (made ??= makeCode());
  const start: Program["start"] = ([runtime]) => {
    noteProgram(code());
    return runProgram(code(), runtime as Runtime);
  };
  return { file, sqlite, code, start };
}

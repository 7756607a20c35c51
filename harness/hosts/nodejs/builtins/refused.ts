/**
 * Stubs for APIs that cannot run in a simulated process. Each call throws an error that names it and suggests an
 * alternative.
 */

import { createRequire } from "node:module";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import { type AppProcess, currentProcess } from "../app-process.ts";
import { type RefusalOptions, recordRefusal } from "../diagnostics/limits.ts";
import { notice } from "../diagnostics/notices.ts";

const require = createRequire(import.meta.url);

const instead: Readonly<Record<string, string>> = {
  child_process: "start the other program as a role of its own",
  worker_threads: "do the work in the process itself, or start it as a role of its own",
  http2: "serve http/1.1 inside the simulated network",
  inspector: "debug the run with `seedquake replay --inspect-brk`",
  repl: "leave it out",
  wasi: "leave it out",
  trace_events: "leave it out",
};

/** Thrown when an app asks for something that no simulated process can have. */
export class RefusedError extends Error {
  readonly code = "ERR_SEEDQUAKE_REFUSED";
}

/** Records that the program has used something that the simulation lacks. It also warns, as the run may go on. */
export function noteRefusal(proc: AppProcess | undefined, sentence: string, options: RefusalOptions = {}): void {
  notice("absent-feature", sentence);
  if (proc !== undefined) recordRefusal(proc, sentence, options);
}

/** Records the refusal before it throws, because the program may catch the error. */
export function refuse(sentence: string, options: RefusalOptions = {}): never {
  noteRefusal(currentProcess(), sentence, options);
  throw new RefusedError(sentence);
}

/** Ends the run without a verdict, also if the program catches the error. */
export function endRun(proc: AppProcess, sentence: string): never {
  const error = new CannotHostError(sentence);
  proc.host.escaped(error);
  throw error;
}

export function refuseRandomness(
  call: string,
  instead = "use a fixed key, and a deterministic algorithm such as HMAC, RS256 or Ed25519",
): never {
  refuse(`${call} needs real randomness, which no seed repeats; ${instead}`);
}

/** A module whose exports can be imported, but whose functions throw. Constants keep their values. */
export function makeRefused(name: string): Record<string, unknown> {
  let real: Record<string, unknown> = {};
  try {
    real = require(`node:${name}`) as Record<string, unknown>;
  } catch {
    // Not in this version of Node: then it is missing here as well.
    throw Object.assign(new Error(`Cannot find module 'node:${name}'`), { code: "MODULE_NOT_FOUND" });
  }
  const use = instead[name] === undefined ? "" : `; ${instead[name]}`;
  const refused = (member: string): (() => never) =>
    // Not an arrow function, as classes extend it.
    function call(): never {
      refuse(`node:${name} cannot run in a simulated process, and ${member} was called${use}`);
    };
  return Object.fromEntries(
    Object.keys(real).map((member) => [member, typeof real[member] === "function" ? refused(member) : real[member]]),
  );
}

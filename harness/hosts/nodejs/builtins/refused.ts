/**
 * Stubs for APIs that cannot run in a simulated process. Each call throws an error that names it and suggests an
 * alternative.
 */

import { createRequire } from "node:module";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import { type AppProcess, currentProcess } from "../app-process.ts";
import { isAllowed, recordRefusal } from "../diagnostics/limits.ts";
import { asObservation, notice, withdrawNotices } from "../diagnostics/notices.ts";
import { isProbe, isServing } from "../diagnostics/probes.ts";
import { lineNow } from "../places.ts";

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

export interface RefusalOptions {
  /** A program that catches this refusal is unlikely to have a fallback, so it is never a probe. */
  readonly isNeeded?: boolean;
  /** The run goes on after a use, also if the process serves already, and a probe never explains a failure. */
  readonly continues?: boolean;
  /** Records a probe, in place of the sentence, whose advice is meant for a use. */
  readonly observeProbe?: () => void;
}

/** The sentences of each process's probes, in their order. */
const probes = new WeakMap<AppProcess, string[]>();

/** Records that the program has asked for something that the simulation lacks. probes.ts explains when that is a use. */
export function noteRefusal(proc: AppProcess | undefined, sentence: string, options: RefusalOptions = {}): void {
  if (proc === undefined || proc.dead) return;
  const isUse = options.isNeeded === true || !isProbe(proc);
  const line = lineNow() ?? proc.origin;
  if (!isUse && options.observeProbe !== undefined) options.observeProbe();
  else notice(isUse ? "unsupported-api" : "absent-feature", sentence, line);
  if (isUse && isAllowed(asObservation("unsupported-api", sentence, line))) return;
  if (!isUse) probes.set(proc, [...(probes.get(proc) ?? []), sentence]);
  if (!isUse && options.continues === true) return;
  recordRefusal(proc, sentence, isUse && options.continues !== true && (options.isNeeded === true || isServing(proc)));
}

/** Runs the top-level code of the module at `path`. If that throws after a probe, the code that has imported it has used the feature. */
export function evaluateModule<Result>(proc: AppProcess, path: string, evaluate: () => Result): Result {
  const earlier = probes.get(proc)?.length ?? 0;
  proc.evaluating.push(path);
  let result: Result;
  try {
    result = evaluate();
  } catch (error) {
    proc.evaluating.pop();
    const sentence = probes.get(proc)?.slice(earlier).at(-1);
    if (sentence !== undefined && !isProbe(proc)) {
      probes.get(proc)!.length = earlier;
      withdrawNotices("absent-feature", sentence);
      noteRefusal(proc, sentence, { continues: true });
    }
    throw error;
  }
  proc.evaluating.pop();
  // The module has done without them.
  probes.get(proc)?.splice(earlier);
  return result;
}

/** Ends the run without a verdict, because the process cannot go on after the refusal with this sentence. No `allow` would change that. */
export function endAfterRefusal(proc: AppProcess, sentence: string, reason = sentence): void {
  withdrawNotices("unsupported-api", sentence);
  proc.host.escaped(new CannotHostError(reason));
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

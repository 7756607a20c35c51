/**
 * Decides whether a violation may be due to a limit of the simulation. A program can catch the error of a refused call, and fail
 * in some other way later.
 */

import { nothingSucceeded } from "../../../check/checkers/liveness.ts";
import type { Recording } from "../../../check/checkers/recording.ts";
import { type Allowance, classOf } from "../../../observations/allow.ts";
import type { Observation } from "../../../observations/observation.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { AppProcess } from "../app-process.ts";

interface Limit {
  /** Called after the run, so it may look at the real machine. Undefined if no limit was reached after all. */
  readonly sentence: () => string | undefined;
  /** Whether it could be the cause of a violation in this run. */
  readonly matters: (recording: Recording) => boolean;
}

interface LimitOptions {
  readonly allow?: readonly Allowance[] | undefined;
  /** Whether a limit can be the cause of a failure. Default: true. */
  readonly explainsFailures?: boolean;
}

interface RunLimits extends LimitOptions {
  /** By sentence or path. */
  readonly reached: Map<string, Limit>;
  /** The files that have been on a machine's disk, each as its node and its path. */
  readonly existed: Set<string>;
  /** The paths of files that a process has died without, although its machine never had them. */
  readonly fatal: Set<string>;
}

let current: RunLimits | undefined;

const absolute = ({ host }: AppProcess, path: string): string => `/${host.files.split(path).join("/")}`;

/** Whether the scenario of the current run accepts this observation. */
export const isAllowed = (observation: Observation): boolean => classOf(observation, current?.allow) === "allowed";

/**
 * A refused call explains a run in which nothing has succeeded. `endsRun`: the run can neither pass nor fail any more, so the rest of it is
 * not simulated.
 */
export function recordRefusal({ host }: AppProcess, sentence: string, endsRun: boolean): void {
  if (current?.explainsFailures !== true) return;
  if (endsRun) host.escaped(new CannotHostError(`${host.id} made a call that was refused: ${sentence}`));
  const text = `${host.id} failed after a call was refused: ${sentence}`;
  current.reached.set(text, { sentence: () => text, matters: nothingSucceeded });
}

/** A later limit with the same key replaces this one. */
export function recordLimit(key: string, limit: Limit): void {
  current?.reached.set(key, limit);
}

/** Programs look for many files that they do not need, so a missing one is the cause only if its error ends a process or the run. */
export function recordMissingFile(path: string, sentence: Limit["sentence"]): void {
  if (current === undefined) return;
  const { reached, fatal } = current;
  const name = path.slice(path.lastIndexOf("/") + 1);
  const isNamed = (text = ""): boolean => text.includes("ENOENT") && text.includes(name);
  reached.set(path, { sentence, matters: (run) => fatal.has(path) || (nothingSucceeded(run) && isNamed(run.stop?.sentence)) });
}

/** If this file is missing later, the program or a fault has removed it. That would also happen on a real disk. */
export function recordExistingFile(proc: AppProcess, path: string): void {
  current?.existed.add(`${proc.host.id} ${absolute(proc, path)}`);
}

/** Returns a function that says whether any machine has had this file in the current run so far. */
export function watchExistence(path: string): () => boolean {
  const existed = current?.existed ?? [];
  return () => [...existed].some((one) => one.endsWith(` ${path}`));
}

/** Looks for missing files in the messages of the error and its causes, as programs often quote one error in another. */
export function recordFatalError(proc: AppProcess, error: unknown): void {
  const seen = new Set<unknown>();
  for (let cause = error; cause instanceof Error && !seen.has(cause); cause = cause.cause) {
    seen.add(cause);
    for (const [, quoted] of String(cause.message).matchAll(/ENOENT: [^']*'([^']+)'/g)) {
      const path = absolute(proc, quoted!);
      if (current?.existed.has(`${proc.host.id} ${path}`) === false) current.fatal.add(path);
    }
  }
}

/** Makes a run, and sets `hostLimit` of its recording. */
export function withHostLimit(run: () => Recording, { allow, explainsFailures = true }: LimitOptions = {}): Recording {
  const outer = current;
  const reached = new Map<string, Limit>();
  current = { allow, explainsFailures, reached, existed: new Set(), fatal: new Set() };
  try {
    const recording = run();
    if (!explainsFailures) return recording;
    for (const { matters, sentence } of reached.values()) {
      const hostLimit = matters(recording) ? sentence() : undefined;
      if (hostLimit !== undefined) return { ...recording, hostLimit };
    }
    return recording;
  } finally {
    current = outer;
  }
}

/**
 * Decides whether a violation may be due to a limit of the simulation. A program can catch the error of a refused call, and fail
 * in some other way later.
 */

import { nothingSucceeded } from "../../../check/checkers/liveness.ts";
import type { Recording } from "../../../check/checkers/recording.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { AppProcess } from "../app-process.ts";

interface Limit {
  /** Called after the run, so it may look at the real machine. Undefined if no limit was reached after all. */
  readonly sentence: () => string | undefined;
  /** Whether it could be the cause of a violation in this run. */
  readonly matters: (recording: Recording) => boolean;
}

interface RunLimits {
  /** By sentence or path. */
  readonly reached: Map<string, Limit>;
  /** The files that have been on a machine's disk, each as its node and its path. */
  readonly existed: Set<string>;
  /** The paths of files that a process has died without, although its machine never had them. */
  readonly fatal: Set<string>;
}

let current: RunLimits | undefined;

const absolute = ({ host }: AppProcess, path: string): string => `/${host.files.split(path).join("/")}`;

export interface RefusalOptions {
  /** A program that catches this refusal is unlikely to have a fallback, even while it loads. */
  readonly isNeeded?: boolean;
  /** The run goes on and may pass. Only a violation loses its verdict. */
  readonly mayPass?: boolean;
}

/**
 * Ends the run without a verdict: the code behind the call is untested, so it could neither pass nor fail. But many packages try a call
 * while they load, and do without it. That is a feature test, and no cause of a violation if the program then works.
 */
export function recordRefusal(proc: AppProcess, sentence: string, { isNeeded = false, mayPass = false }: RefusalOptions): void {
  const { host } = proc;
  if (current === undefined) return;
  const isServing = proc.hasListened || host.udp.open > 0 || host.isClient;
  if ((isNeeded || (isServing && proc.evaluating === 0)) && !mayPass && !proc.dead)
    host.escaped(new CannotHostError(`${host.id} made a call that was refused: ${sentence}`));
  const alwaysMatters = isNeeded || isServing || mayPass;
  const text = `${host.id} failed after a call was refused: ${sentence}`;
  const limit = { sentence: () => text, matters: (run: Recording) => alwaysMatters || nothingSucceeded(run) };
  current.reached.set(`${alwaysMatters} ${text}`, limit);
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
export function withHostLimit(run: () => Recording): Recording {
  const outer = current;
  const reached = new Map<string, Limit>();
  current = { reached, existed: new Set(), fatal: new Set() };
  try {
    const recording = run();
    for (const { matters, sentence } of reached.values()) {
      const hostLimit = matters(recording) ? sentence() : undefined;
      if (hostLimit !== undefined) return { ...recording, hostLimit };
    }
    return recording;
  } finally {
    current = outer;
  }
}

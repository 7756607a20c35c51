/**
 * Reports what hosted programs need from their environment, so that `init` can supply it. The observations of all threads go to
 * one file, because a run that fails often leaves no trace. Observing changes nothing in a run.
 */

import { appendFileSync, existsSync, readFileSync, rmSync } from "node:fs";
import { dirname } from "node:path";
import { getEnvironmentData, setEnvironmentData } from "node:worker_threads";

/**
 * What a problem is about. "unsupported": no other configuration helps. "missing-engine": the package of a simulated database is not
 * installed. "setup": a role's `setup`. "not-ready": the wait for the app has ended.
 */
export type ProblemCause = "unsupported" | "missing-engine" | "setup" | "not-ready";

export type Observation =
  /** See `classified`. `name`: the package, for "missing-engine". */
  | { readonly kind: "problem"; readonly cause: ProblemCause; readonly text: string; readonly name?: string | undefined }
  /** A connection, or without a port a DNS lookup. `peer`: the node that the host leads to. `packages`: those on the stack, innermost first. */
  | {
      readonly kind: "connection";
      readonly node: string;
      readonly host: string;
      readonly port?: number | undefined;
      readonly peer?: string | undefined;
      readonly packages: readonly string[];
    }
  /** `path`: on the simulated disk. */
  | { readonly kind: "missing-file" | "sqlite-file"; readonly path: string }
  /** A folder whose entries were listed, with the names that the program got. */
  | { readonly kind: "listed-folder"; readonly path: string; readonly names: readonly string[] }
  /** An environment variable that was read and is not set. `isOwn`: the project's code read it, and not a package. */
  | { readonly kind: "unset-variable"; readonly name: string; readonly isOwn: boolean }
  /** A package that was loaded, or one that needs a native add-on. */
  | { readonly kind: "package" | "add-on"; readonly name: string }
  /** These two come only from real processes. The trace of a simulated run has the same facts. */
  | { readonly kind: "listens"; readonly node: string; readonly port: number }
  | { readonly kind: "creates-table" }
  /** A warning that would have been printed, the error of an SQL statement, or the stack of an error that ended a process. */
  | { readonly kind: "warning" | "sql-error" | "stack"; readonly text: string };

const key = "seedquake.observations";
/** A program that makes up names must not fill the disk. */
const maxObservations = 20_000;

let written = { file: "", lines: new Set<string>() };

/** Appends observations to `file` as lines of JSON, in this thread and in workers that start later. `undefined` stops that. */
export function observeInto(file: string | undefined): void {
  setEnvironmentData(key, file);
}

export const isObserving = (): boolean => getEnvironmentData(key) !== undefined;

/** Takes over the observations that other processes have written to this file, and removes it. */
export function collectObservations(file: string): void {
  if (!existsSync(file)) return;
  for (const line of readFileSync(file, "utf8").split("\n").slice(0, -1)) observe(() => JSON.parse(line) as Observation);
  rmSync(file);
}

/** `make` is called only while somebody observes. Each thread reports an observation once. */
export function observe(make: () => Observation): void {
  const file = getEnvironmentData(key) as string | undefined;
  if (file === undefined) return;
  if (written.file !== file) written = { file, lines: new Set() };
  const line = `${JSON.stringify(make())}\n`;
  if (written.lines.has(line) || written.lines.size >= maxObservations) return;
  written.lines.add(line);
  // A worker that is used again outlives its observer, which removes the folder.
  if (existsSync(dirname(file))) appendFileSync(file, line);
}

/**
 * Returns `text`, which is part of an error's message, and reports its cause. The message may be wrapped, or caught and printed by the
 * program, before `init` sees it, so it cannot carry the cause itself.
 */
export function classified(cause: ProblemCause, text: string, name?: string): string {
  observe(() => ({ kind: "problem", cause, text, name }));
  return text;
}

/** Names a role's `setup` in the message of an error. */
export const setupOfRole = (role: string): string => classified("setup", `the setup of the role ${role}`);

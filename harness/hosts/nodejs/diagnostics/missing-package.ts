/**
 * A process that ends or fails a request because a package is not installed has shown no bug, so its run has no verdict. Programs also probe
 * for optional packages, so a failed import counts only if the process names that package as it ends, or as it responds with a server error.
 */

import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { AppProcess } from "../app-process.ts";
import { isPath, splitName } from "../modules/resolve.ts";
import { classified } from "./observations.ts";

interface Missing {
  /** By specifier: the file that imported it. */
  readonly importers: Map<string, string>;
  /** The last of them that the process complained about in its output, and when. */
  printed?: { readonly name: string; readonly atMs: number };
  /** When it last responded with a server error. */
  failedAtMs?: number;
}

const missingIn = new WeakMap<AppProcess, Missing>();
/** A program may flush its logs between printing an error and exiting, and Express prints an error after its response. */
const maxDelayMs = 100;

/** `specifier` could not be resolved from the file `importer`. */
export function noteUnresolved(proc: AppProcess, specifier: string, importer: string): void {
  if (isPath(specifier) || !/^(?:@[\w.-]+\/)?\w[\w.-]*(?:\/|$)/.test(specifier)) return;
  const missing = missingIn.get(proc) ?? { importers: new Map() };
  missingIn.set(proc, missing);
  missing.importers.set(specifier, importer);
}

/** Node's own error, or a library's advice such as "Please install pg package manually". */
function complaintIn(text: string, { importers }: Missing): string | undefined {
  const words = /\b(?:cannot find (?:module|package)|install)/i.test(text) ? text.split(/[^\w@./-]+|\.(?!\w)/) : [];
  return [...importers.keys()].findLast((specifier) => words.includes(specifier));
}

export function notePrinted(proc: AppProcess, line: string): void {
  const missing = missingIn.get(proc);
  const name = missing && complaintIn(line, missing);
  if (missing === undefined || name === undefined) return;
  missing.printed = { name, atMs: proc.host.elapsed() };
  if (isRecent(proc, missing.failedAtMs)) blame(proc, missing, name);
}

/** Ends the run if the process blames a missing package for a server error, in the response or in its output. */
export function noteResponse(proc: AppProcess, status: number, body: () => string): void {
  const missing = missingIn.get(proc);
  if (missing === undefined || status < 500) return;
  missing.failedAtMs = proc.host.elapsed();
  blame(proc, missing, complaintIn(body(), missing) ?? justPrinted(proc, missing));
}

function isRecent(proc: AppProcess, atMs: number | undefined): boolean {
  return atMs !== undefined && proc.host.elapsed() - atMs <= maxDelayMs;
}

function justPrinted(proc: AppProcess, { printed }: Missing): string | undefined {
  return isRecent(proc, printed?.atMs) ? printed?.name : undefined;
}

/** Ends the run if a process that has ended with this code or uncaught error blames a missing package. */
export function blameMissingPackage(proc: AppProcess, code: number, error: unknown): void {
  const missing = missingIn.get(proc);
  if (missing === undefined || code === 0) return;
  const causes = new Set([error]);
  for (const one of causes) if (one instanceof Error && causes.size < 10) causes.add(one.cause);
  const messages = [...causes].map((one) => (one instanceof Error ? one.message : typeof one === "string" ? one : ""));
  blame(proc, missing, error === undefined ? justPrinted(proc, missing) : complaintIn(messages.join("\n"), missing));
}

function blame(proc: AppProcess, { importers }: Missing, specifier: string | undefined): void {
  if (specifier === undefined) return;
  const importer = importers.get(specifier)!.replace(/^\/app\//, "");
  const lack = classified("unsupported", `cannot find the package ${specifier}`);
  const sentence = `${proc.host.id} ${lack}, which ${importer} imports; run: npm install ${splitName(specifier)[0]}`;
  proc.host.escaped(new CannotHostError(sentence));
}

/** Terminal output: results, problems, colours and exit statuses. */

import { styleText } from "node:util";
import type { Code } from "../codes.ts";
import type { ObservationCode } from "../observations/codes/index.ts";
import type { MissingPart } from "../report/missing.ts";
import type { Paint } from "../report/reporter.ts";
import { withoutCommands } from "../text/data.ts";

/** When several apply, the first of 130, 70, 2, 1, 3 counts. */
export const exit = { asExpected: 0, violation: 1, usage: 2, undecided: 3, ours: 70, interrupted: 130 } as const;

export const paint: Paint = (style, text) => styleText(style, text);

/** GitHub's runner reads commands in the output, and users' text must not become one. */
function forLog(text: string): string {
  return process.env["GITHUB_ACTIONS"] === undefined ? text : withoutCommands(text);
}

/** Prints text that has its own line ends. */
export function write(text: string): void {
  process.stdout.write(forLog(text));
}

export function out(text: string): void {
  write(`${text}\n`);
}

/** A complaint may quote the command line, with the address of a queue in any place, and with a misspelt beginning. */
function withoutPasswords(text: string): string {
  return text.replace(/\b((?:redis|valkey)s?:\/+)\S*@/gi, "$1***@").replace(/(:\/\/)[^\s:/@]*:[^\s/]*@/g, "$1***@");
}

/** What `seedquake explain` knows. */
type Explained = Code | ObservationCode;

/** The problems that were reported since the command started. */
let problems: Explained[] = [];

export function complain(text: string, ...codes: readonly Code[]): void {
  process.stderr.write(forLog(`${withoutPasswords(text)}\n`));
  problems.push(...codes);
}

/** Records a problem that a report on standard output already shows, so that its explanation is offered too. */
export function noteProblem(...codes: readonly (Explained | undefined)[]): void {
  problems.push(...codes.filter((code) => code !== undefined));
}

/** Parts of reports that could not be made since the command began. */
export const missingParts: MissingPart[] = [];

/** Returns the codes of all recorded problems and clears them. Called at the end of a command. */
export function takeProblems(): readonly Explained[] {
  const all = problems;
  problems = [];
  return all;
}

/** Finds the line of a command's output that says why it has failed. */

import { stripVTControlCharacters } from "node:util";

const maxLength = 300;
/** "TypeError: ...", "error TS2304: ...", "FATAL: ..." and Python's "db.errors.UndefinedTable: ...". */
const errorLine = /(?:[Ee]rror|ERROR|Exception|FATAL|\bfatal)\b(?: \[?\w+\]?)?: +\S|^(?:E +)?[a-z][\w.]*\.[A-Z]\w+: /;
/** A package manager only repeats that its script has failed, and a stack frame or a line of source names no error. */
const noise = /^(?:npm (?:error|ERR!)|ELIFECYCLE|error Command failed|at |throw |raise |>? ?\d+ ?\|)/;

export const plainLine = (line: string): string => stripVTControlCharacters(line).trim().slice(0, maxLength);

/** The line without colours, if it names an error. */
export function errorIn(line: string): string | undefined {
  const plain = plainLine(line.slice(0, 10 * maxLength));
  return errorLine.test(plain) && !noise.test(plain) ? plain : undefined;
}

/** What follows "exited with code 1" in a message: the line with the error, or else the last lines. */
export function quotedOutput(error: string | undefined, lastLines: readonly string[]): string {
  if (error !== undefined) return ` (${error})`;
  return lastLines.length === 0 ? "" : ` (its last output was: ${lastLines.join(" | ")})`;
}

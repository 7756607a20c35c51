/** The problems of a scenario file: messages, each with its position and its code. */

import type { Code } from "../../codes.ts";

/** The line and the column both count from 1. */
export interface Position {
  readonly line: number;
  readonly column: number;
}

export interface Flaw extends Position {
  readonly message: string;
  /** The code for `seedquake explain`. */
  readonly code?: Code | undefined;
}

export interface ScenarioProblem extends Flaw {
  readonly file: string;
}

/** A scenario file with errors. The message has one line for each error: "file:line:column: sentence". */
export class ScenarioError extends Error {
  override readonly name = "ScenarioError";
  readonly problems: readonly ScenarioProblem[];

  constructor(problems: readonly ScenarioProblem[]) {
    super(problems.map(problemLine).join("\n"));
    this.problems = problems;
  }
}

export function problemLine({ file, line, column, message }: ScenarioProblem): string {
  return `${file}:${line}:${column}: ${message}`;
}

/** The keys and indexes that lead to a value: ["faults", 0, "for"]. */
export type Path = readonly (string | number)[];

/** Reports what is wrong with the value at a path, or with the key itself. */
export type Report = (path: Path, code: Code, message: string, at?: "key" | "value") => void;

/** `faults[0].for: expected ..., found ....` */
export function formatProblem(path: Path, message: string): string {
  // A file name contains dots itself.
  const inBrackets = (step: string | number): boolean => typeof step === "number" || step.startsWith(".");
  const place = path.map((step, i) => (inBrackets(step) ? `[${step}]` : i === 0 ? step : `.${step}`)).join("");
  const end = /[.?!]$/.test(message) ? "" : ".";
  return `${place}${place === "" ? "" : ": "}${message}${end}`;
}

/** Describes a value in a sentence: the text "five", the number 3, nothing, a list, a map. */
export function describeValue(value: unknown): string {
  if (value === null || value === undefined) return "nothing";
  if (typeof value === "string") return `the text ${JSON.stringify(value.length > 40 ? `${value.slice(0, 40)}...` : value)}`;
  if (typeof value === "number") return `the number ${value}`;
  if (typeof value === "boolean") return String(value);
  const empty = Object.keys(value).length === 0 ? "an empty" : "a";
  return `${empty} ${Array.isArray(value) ? "list" : "map"}`;
}

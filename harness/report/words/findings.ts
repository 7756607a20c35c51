/** Formats the details of a finding beyond its message. */

import type { Violation } from "../../run/run.ts";
import { visible } from "./text.ts";
import { wrapped } from "./wrap.ts";

export interface Advice {
  /** The rows of the database that differ from those of a serial ordering. */
  readonly rows?: readonly string[];
  /** The usual remedy for the pattern of the violation, or the setting of a server that would have prevented it. */
  readonly remedy?: string;
}

export function adviceOf(violation: Violation | undefined): Advice {
  const { rows, remedy } = (violation?.family === "checker" && violation.data) || {};
  return {
    ...(typeof rows === "string" && { rows: rows.split("\n").map(visible) }),
    ...(typeof remedy === "string" && { remedy: visible(remedy) }),
  };
}

/** Wrapped at `width`, and after an empty line unless there is nothing to say. */
export function adviceLines({ rows = [], remedy }: Advice, width: number): string[] {
  const indent = " ".repeat(10);
  const lines = [
    ...rows.flatMap((row, i) => wrapped(row, i === 0 ? "rows      " : indent, `${indent}  `, width)),
    ...(remedy === undefined ? [] : wrapped(remedy, "remedy    ", indent, width)),
  ];
  return lines.length === 0 ? [] : ["", ...lines];
}

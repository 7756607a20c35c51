/** Formats the coverage of a search, and the details of a finding beyond its message. */

import type { Campaign } from "../../campaign/campaign.ts";
import { describeCoverage } from "../../check/coverage.ts";
import type { Violation } from "../../run/run.ts";
import { count, visible } from "./text.ts";
import { wrapped } from "./wrap.ts";

const maxNamed = 10;

/** "12 of 15 write operations, 41 of 41 conflicting pairs, 380 interleavings; not reached: ...". Undefined without a search. */
export function testedSentence({ coverage }: Pick<Campaign, "coverage">): string | undefined {
  if (coverage === undefined) return undefined;
  const names = coverage.operations.filter(({ status }) => status === "not-reached").map(({ name }) => visible(name));
  const named = [
    ...names.slice(0, maxNamed),
    ...(names.length > maxNamed ? [`and ${count(names.length - maxNamed, "other")}`] : []),
  ];
  return `${describeCoverage(coverage)}${named.length === 0 ? "" : `; not reached: ${named.join(", ")}`}`;
}

/** "tested: ..." and a "note: ..." for each note. */
export function testedLines(campaign: Pick<Campaign, "coverage" | "notes">): string[] {
  const tested = testedSentence(campaign);
  return [
    ...(tested === undefined ? [] : [`tested: ${tested}`]),
    ...(campaign.notes ?? []).map((note) => `note: ${visible(note)}`),
  ];
}

export interface Advice {
  /** The rows of the database that differ from those of a serial ordering. */
  readonly rows?: readonly string[];
  /** The usual remedy for the pattern of the violation. */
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

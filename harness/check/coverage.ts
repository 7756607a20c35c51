/** What the race finder tested, and what it did not. Plain data. */

import type { Observation } from "../observations/observation.ts";
import { countOf } from "../text/count.ts";

export interface OperationCoverage {
  /** "POST /orders/{id}/pay". */
  readonly name: string;
  /** "exercised": it succeeded, and overlapped another request. "skipped": the scenario lists it under `skip` or `exempt`. */
  readonly status: "exercised" | "not-reached" | "skipped";
  /** Why it was not reached. */
  readonly reason?: string | undefined;
  /** Sign-up and log-in do not count towards the share that a scenario requires. */
  readonly isAuthentication?: true | undefined;
}

/** Two operations whose requests conflict. One of them may be a read that changes a store. */
export interface PairCoverage {
  readonly first: string;
  readonly second: string;
  /** "unknown": it was tried, but could not be judged. */
  readonly status: "held" | "failed" | "not-tried" | "unknown";
  readonly interleavings: number;
  /** Why it was not tried or not judged. */
  readonly reason?: string | undefined;
}

export interface SourceLine {
  /** Relative to the project's folder. */
  readonly file: string;
  readonly line: number;
  /** An excerpt of the source. */
  readonly text: string;
}

/** Why a place that writes was not tested, each with its label in reports. */
const writeGaps = {
  "not-run": "not run",
  "no-overlap": "never overlapped",
  "no-change": "never changed data",
  "start-up": "ran only at start-up",
  "not-loaded": "loaded by no role",
} as const;

/** A call in the project's code that writes to a database, a file or another service. */
export interface WriteCoverage extends SourceLine {
  /** "tested": it ran, changed something, and its request or job overlapped a conflicting one. */
  readonly status: "tested" | keyof typeof writeGaps;
}

export interface CodeCoverage {
  readonly writes: readonly WriteCoverage[];
  /** The functions and branches that did not run, and have no visible write. */
  readonly notRun: readonly SourceLine[];
}

export interface Coverage {
  /** Measured against the project's own code. Only the simulation has it. */
  readonly code?: CodeCoverage | undefined;
  /** The write operations. */
  readonly operations: readonly OperationCoverage[];
  readonly pairs: readonly PairCoverage[];
  /** At how many steps a process was killed or a connection was broken. */
  readonly faultPoints: number;
  /** How many distinct findings there are. Successive seeds run them in turn. */
  readonly findings: number;
  /** The time limit ended the search. */
  readonly cutShort?: true | undefined;
}

/** Unless a scenario states another share, a search that has exercised less shows nothing, whatever `allow` accepts. It is in ppm. */
export const defaultExercisedPpm = 500_000;

function countedOperations({ operations }: Coverage): OperationCoverage[] {
  const wanted = operations.filter(({ status }) => status !== "skipped");
  const own = wanted.filter(({ isAuthentication }) => isAuthentication !== true);
  return own.length > 0 ? own : wanted;
}

/** The write operations that count towards that share, and those of them that were exercised. */
export function exercisedShare(coverage: Coverage): { readonly exercised: number; readonly of: number } {
  const counted = countedOperations(coverage);
  return { exercised: counted.filter(({ status }) => status === "exercised").length, of: counted.length };
}

/** One for each of those that was not exercised. Below the default share there are none, since that result has a reason of its own. */
export function unracedWrites(coverage: Coverage): Observation[] {
  const { exercised, of } = exercisedShare(coverage);
  if (exercised * 1e6 < defaultExercisedPpm * of) return [];
  return countedOperations(coverage)
    .filter(({ status }) => status === "not-reached")
    .map(({ name, reason }) => ({
      code: "write-not-raced",
      text: `${name} was not raced`,
      place: name,
      ...(reason !== undefined && { example: reason }),
    }));
}

/** "12 of 15 write operations, 41 of 41 conflicting pairs, 380 interleavings". */
export function describeCoverage({ operations, pairs, faultPoints, code }: Coverage): string {
  const writes = code?.writes ?? [];
  const places = writes.length === 1 ? "1 place that writes" : `${writes.length} places that write`;
  const wanted = operations.filter(({ status }) => status !== "skipped");
  const judged = pairs.filter(({ status }) => status === "held" || status === "failed");
  return [
    ...(writes.length === 0 ? [] : [`${writes.filter(({ status }) => status === "tested").length} of ${places}`]),
    `${wanted.filter(({ status }) => status === "exercised").length} of ${countOf(wanted.length, "write operation")}`,
    `${judged.length} of ${countOf(pairs.length, "conflicting pair")}`,
    countOf(
      pairs.reduce((sum, { interleavings }) => sum + interleavings, 0),
      "interleaving",
    ),
    ...(faultPoints > 0 ? [`${countOf(faultPoints, "fault")} at steps`] : []),
  ].join(", ");
}

/** The code that was not tested, by the kind of gap; writes come first. No list is empty. */
export function codeGapsOf(
  { writes, notRun }: CodeCoverage = { writes: [], notRun: [] },
): { label: string; lines: readonly SourceLine[] }[] {
  return [
    ...Object.entries(writeGaps).map(([gap, label]) => ({ label, lines: writes.filter(({ status }) => status === gap) })),
    { label: "other code not run", lines: notRun },
  ].filter(({ lines }) => lines.length > 0);
}

export const describeLine = ({ file, line, text }: SourceLine): string => `${file}:${line} ${text}`;

/** Which finding the run of this seed shows, from 0 for the most serious; undefined if there is no search, or it has found nothing. */
export function findingOf({ seed, coverage }: { readonly seed: number; readonly coverage?: Coverage }): number | undefined {
  const findings = coverage?.findings ?? 0;
  return findings === 0 ? undefined : (seed + findings - 1) % findings;
}

/** An operation that never succeeded, and the note that says why. */
export interface Unreached {
  readonly f: string;
  readonly note: string;
}

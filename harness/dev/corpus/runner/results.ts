/** The file of results, with a line of JSON for each finished part of a search. */

import { appendFileSync, existsSync, mkdirSync, readFileSync } from "node:fs";
import { dirname } from "node:path";
import { z } from "zod";

/** Parts belong to one search if they agree in these fields. */
const identity = z.object({
  bug: z.string(),
  release: z.enum(["faulty", "corrected"]),
  label: z.string(),
  /** The hashes of the build and the project. */
  build: z.string(),
  project: z.string(),
  args: z.array(z.string()).readonly(),
  firstSeed: z.number(),
  /** Only the seeds that trigger the bug were run; see screening.ts. */
  isScreened: z.literal(true).optional(),
});

const result = identity.extend({
  runs: z.number(),
  seconds: z.number(),
  clock: z.enum(["cpu", "elapsed"]),
  /** The runs that showed the bug, in order, and the time by which each had finished. */
  found: z.array(z.object({ seed: z.number(), seconds: z.number() })),
  /** The runs with any other violation. */
  others: z.array(z.object({ seed: z.number(), violation: z.string() })),
  /** How many runs had no verdict, and the reason for one of them. */
  unknown: z.number(),
  unknownReason: z.string().optional(),
  plannedFaults: z.number(),
  effectiveFaults: z.number(),
  /** Of a population's correct server: the goals that each run has reached, and the time by which it had finished. */
  triggers: z.array(z.object({ seed: z.number(), seconds: z.number(), goals: z.array(z.string()) })).default(() => []),
});

export type Identity = z.infer<typeof identity>;
/** Of a whole search, or of a part of one. */
export type Result = z.infer<typeof result>;

function keyOf(search: Identity): string {
  return JSON.stringify(identity.parse(search));
}

export function emptyResult(search: Identity): Result {
  const counts = { runs: 0, seconds: 0, unknown: 0, plannedFaults: 0, effectiveFaults: 0 };
  return { ...identity.parse(search), ...counts, clock: "cpu", found: [], others: [], triggers: [] };
}

/** `part` continues `sum`. */
export function addPart(sum: Result, part: Result): Result {
  const later = <T extends { seconds: number }>(run: T): T => ({ ...run, seconds: sum.seconds + run.seconds });
  return {
    ...sum,
    runs: sum.runs + part.runs,
    seconds: sum.seconds + part.seconds,
    clock: sum.clock === "cpu" ? part.clock : sum.clock,
    found: [...sum.found, ...part.found.map(later)],
    triggers: [...sum.triggers, ...part.triggers.map(later)],
    others: [...sum.others, ...part.others],
    unknown: sum.unknown + part.unknown,
    unknownReason: sum.unknownReason ?? part.unknownReason,
    plannedFaults: sum.plannedFaults + part.plannedFaults,
    effectiveFaults: sum.effectiveFaults + part.effectiveFaults,
  };
}

export function appendPart(file: string, part: Result): void {
  mkdirSync(dirname(file), { recursive: true });
  appendFileSync(file, `${JSON.stringify(part)}\n`);
}

/** The sum of each search, in the order in which they began. A missing file has none. @throws Error at a damaged line */
export function readResults(file: string): Result[] {
  const searches = new Map<string, Result>();
  const lines = existsSync(file) ? readFileSync(file, "utf8").split("\n") : [];
  for (const [index, line] of lines.entries()) {
    if (line.trim() === "") continue;
    let part: Result;
    try {
      part = result.parse(JSON.parse(line));
    } catch {
      throw new Error(`${file}:${index + 1}: expected a result as JSON, found "${line.slice(0, 40)}"; delete this line`);
    }
    const key = keyOf(part);
    searches.set(key, addPart(searches.get(key) ?? emptyResult(part), part));
  }
  return [...searches.values()];
}

/** What the file has of this search, which may be nothing. */
export function recordedResult(file: string | undefined, search: Identity): Result {
  const recorded = file === undefined ? [] : readResults(file);
  return recorded.find((one) => keyOf(one) === keyOf(search)) ?? emptyResult(search);
}

/** Reads the entries of the corpus: the file bug.yaml in each bug's folder. */

import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "yaml";
import { z } from "zod";
import { corpusFolder } from "./paths.ts";
import { systems } from "./systems.ts";

const pattern = z.string().transform((source) => new RegExp(source));
const env = z.record(z.string(), z.string()).optional();
/** The variables are added to the scenario's. */
const release = z.strictObject({ version: z.string().optional(), env });
/** The keys of a scenario. They replace those of the project's file that `extends` names, whose cases are left out. */
const scenario = z.looseObject({ extends: z.string().optional(), env });

const entry = z.strictObject({
  title: z.string(),
  system: z.enum(Object.keys(systems)),
  origin: z.enum(["released", "planted"]),
  tier: z.enum(["quick", "full"]),
  /** Nobody tunes the search on such a bug. */
  setAside: z.boolean(),
  faulty: release,
  corrected: release.optional(),
  /** Absent if the bug is only reproduced. */
  general: scenario.optional(),
  aimed: scenario.optional(),
  /** Matches "CHECK: SENTENCE" of this bug's violations. */
  symptom: pattern,
  /** If other bugs of the release have the same symptom: a run counts only if its story matches this too. */
  evidence: pattern.optional(),
  /** What the story of a reproduction must mention. */
  story: z.array(pattern),
});

export type Bug = z.infer<typeof entry> & { readonly name: string };
export type Release = "faulty" | "corrected";

/** @throws Error with the file and what is wrong in it */
export function readBug(name: string): Bug {
  const file = join(corpusFolder, name, "bug.yaml");
  try {
    return { name, ...entry.parse(parse(readFileSync(file, "utf8"))) };
  } catch (error) {
    throw new Error(`${file}: ${error instanceof z.ZodError ? z.prettifyError(error) : (error as Error).message}`);
  }
}

export function readBugs(): Bug[] {
  const folders = readdirSync(corpusFolder, { withFileTypes: true }).filter((one) => one.isDirectory());
  const names = folders.map(({ name }) => name).filter((name) => name !== "runner" && name !== "systems");
  return names.sort().map(readBug);
}

/** The bug with this name, or else those of this system, tier, release or report number. @throws Error if there is none */
export function findBugs(bugs: readonly Bug[], word: string): Bug[] {
  const named = bugs.find(({ name }) => name === word);
  if (named !== undefined) return [named];
  const found = bugs.filter((bug) => [bug.system, bug.tier, bug.faulty.version, /\d+$/.exec(bug.name)?.[0]].includes(word));
  if (found.length === 0) throw new Error(`expected one of the bugs ${bugs.map(({ name }) => name).join(", ")}, found "${word}"`);
  return found;
}

/** Bugs that are set aside are included only by their names, or if `setAside` is "only" or "include". */
export function selectBugs(bugs: readonly Bug[], words: readonly string[], setAside: string): Bug[] {
  const found = new Set(words.flatMap((word) => findBugs(bugs, word)));
  return [...found].filter((bug) => words.includes(bug.name) || setAside === "include" || bug.setAside === (setAside === "only"));
}

export interface Violation {
  readonly check: string;
  readonly sentence: string;
}

/** Stories are wrapped, so patterns see each stretch of white space as one space. */
export function mentions(text: string, what: RegExp): boolean {
  return what.test(text.replace(/\s+/g, " "));
}

export function hasSymptom(bug: Bug, { check, sentence }: Violation): boolean {
  return mentions(`${check}: ${sentence}`, bug.symptom);
}

/** The file that repeats a finding: race.json in its report folder, or a saved copy in scenarios/regressions/. */

import { existsSync, readdirSync, statSync } from "node:fs";
import { z } from "zod";
import { readText } from "../../project/load.ts";
import { inFolder, raceFileName } from "../../report/words/names.ts";
import { writePage } from "../../report/write.ts";
import type { SavedRace } from "../../web/test-suites/result.ts";
import { UsageError } from "../usage.ts";
import { allowableCodes, hostProblem, type Invocation, lesserSeverities, variableProblem } from "./flags.ts";

/** Incremented when an older version can no longer read the file. */
const format = 1;
const savedFolder = "scenarios/regressions";
const savedSuffix = `.${raceFileName}`;

export interface RaceFile extends Invocation {
  readonly race: SavedRace;
}

const checked = (problemOf: (text: string) => string | undefined) =>
  z.string().refine((text) => problemOf(text) === undefined, { error: ({ input }) => problemOf(String(input)) });
const word = z.string().refine((text) => !text.includes("\0"), { error: "expected text without a NUL character" });
const test = z.strictObject({ file: z.string(), name: z.string() });
const nth = z.int().min(0);
const preemption = z.union([z.strictObject({ after: nth }), z.strictObject({ before: nth }), z.strictObject({ wait: nth })], {
  error: 'expected a point such as { "after": 1 }, { "before": 2 } or { "wait": 1 }',
});
const schema = z.strictObject({
  format: z.literal(format, { error: `expected ${format}; a file with a higher number needs a newer seedquake` }),
  command: z.array(word).refine(([program = ""]) => program !== "", { error: "expected the test command" }),
  setup: word.optional(),
  start: word.optional(),
  // Files up to 0.13.0 have it. It is ignored, since a file cannot consent for the user who runs it.
  isolation: z.boolean().optional(),
  hosts: z.array(checked(hostProblem)).default([]),
  env: z.array(checked(variableProblem)).default([]),
  skip: z.array(z.string()).default([]),
  ignore: z.array(z.string()).default([]),
  failOn: z.array(z.enum(lesserSeverities)).default([]),
  allow: z.array(z.enum(allowableCodes)).optional(),
  race: z.strictObject({
    test,
    route: z.string().min(1),
    partner: z.strictObject({ test, route: z.string().min(1) }).optional(),
    variation: z.string().min(1),
    schedule: z.array(z.tuple([z.int().min(0).max(1), z.array(preemption)])),
    logTables: z.array(z.string()).default([]),
    dataTables: z.array(z.string()).optional(),
  }),
});

export function raceFileText(file: RaceFile): string {
  return `${JSON.stringify({ format, ...file }, undefined, 2)}\n`;
}

/** @throws UsageError, LoadError */
export function readRaceFile(file: string): RaceFile {
  const text = readText(file).replace(/^\uFEFF/, "");
  const remedy = "restore the file, or delete it and run `seedquake race` again";
  let data: unknown;
  try {
    data = JSON.parse(text);
  } catch (error) {
    const found = (error as Error).message.replace(/\s+/g, " ");
    throw new UsageError(`${file}: expected a race in JSON, found a syntax error (${found}); ${remedy}`, "race-file");
  }
  const read = schema.safeParse(data);
  if (read.success) {
    const { format: _format, isolation: _isolation, ...rest } = read.data;
    return rest;
  }
  const [{ path, message }] = read.error.issues as [z.core.$ZodIssue];
  const place = path.length === 0 ? "" : ` in the field "${path.join(".")}"`;
  throw new UsageError(
    `${file}: expected a race written by \`seedquake race\`, found an error${place}: ${message}; ${remedy}`,
    "race-file",
  );
}

/** The race file that an argument of `replay` names, itself or by its report folder. Undefined for a scenario. */
export function findRaceFile(path: string): string | undefined {
  if (path.endsWith(raceFileName)) return path;
  if (!existsSync(path)) return undefined;
  if (statSync(path).isDirectory()) return [inFolder(path, raceFileName)].find((file) => existsSync(file));
  return path.endsWith(".json") && /"schedule"\s*:/.test(readText(path)) ? path : undefined;
}

/** @throws UsageError, LoadError */
export function readSavedRaces(): { readonly file: string; readonly race: SavedRace }[] {
  if (!existsSync(savedFolder) || !statSync(savedFolder).isDirectory()) return [];
  return readdirSync(savedFolder)
    .filter((name) => name.endsWith(savedSuffix) && !name.startsWith("."))
    .sort()
    .map((name) => inFolder(savedFolder, name))
    .map((file) => ({ file, race: readRaceFile(file).race }));
}

/** Two causes on one route may differ in nothing but their schedules. */
const keyOf = ({ test, route, partner, variation, schedule }: SavedRace): string =>
  JSON.stringify([test.file, test.name, route, partner?.route, variation, schedule]);

/** Saves it unless the same race is saved already, and never replaces a file. Returns a line for the user. */
export function saveRace(name: string, contents: RaceFile): string {
  const same = readSavedRaces().find(({ race }) => keyOf(race) === keyOf(contents.race));
  if (same !== undefined) return `${same.file} already exists`;
  let file = inFolder(savedFolder, `${name}${savedSuffix}`);
  for (let i = 2; existsSync(file); i++) file = inFolder(savedFolder, `${name}.${i}${savedSuffix}`);
  writePage(file, raceFileText(contents));
  return `saved as ${file}; \`seedquake race\` tries it from now on`;
}

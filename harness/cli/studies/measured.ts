/** Results of `seedquake mutants` and `seedquake mutate`, kept in the reports folder: later reports show what a green suite could have found. */

import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";
import { fileURLToPath } from "node:url";
import { readReport } from "../../project/load.ts";
import type { Detection, MeasuredOn, Scored } from "../../report/reporters/confidence.ts";
import { writePage } from "../../report/write.ts";
import { ourPackage } from "../package.ts";
import { dependenciesOf } from "../run/affected.ts";

const name = "mutants.json";

interface MeasuredFile {
  readonly schemaVersion: 1;
  readonly protocols: readonly Detection[];
  readonly scenarios?: readonly Scored[];
}

function read(folder: string): Pick<MeasuredFile, "protocols" | "scenarios"> {
  const file = readReport(folder, name) as Partial<MeasuredFile> | undefined;
  if (file?.schemaVersion !== 1) return { protocols: [] };
  const list = <T>(some: readonly T[] | undefined): readonly T[] => (Array.isArray(some) ? (some as readonly T[]) : []);
  return { protocols: list(file.protocols), scenarios: list(file.scenarios) };
}

const readMeasured = (folder: string): readonly Detection[] => read(folder).protocols;

/** The compiled built-in protocols. */
const builtIn = fileURLToPath(new URL("../../../protocols", import.meta.url));

/** The state of the code that these scenario files run: of the files themselves, their protocols, checks and all that those import. */
export async function measuredOn(files: readonly string[]): Promise<MeasuredOn> {
  const own = [...new Set(files)].sort();
  const dependencies = await dependenciesOf(own, builtIn);
  const paths = new Set(
    own.flatMap((file) => [...dependencies.get(file)!].flatMap((path) => (path.endsWith(sep) ? codeIn(path) : [path]))),
  );
  // In the package the built-in protocols are in the bundle, and the version stands for their code.
  const hash = createHash("sha256").update(ourPackage.version);
  for (const path of [...paths].filter((path) => existsSync(path)).sort()) hash.update(readFileSync(path)).update("\0");
  return { files: own, code: hash.digest("hex") };
}

function codeIn(folder: string): readonly string[] {
  return readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((file) => /\.[jt]s$/.test(file) && !/\.test\.|\.d\.ts$|(?:^|[\\/])testing[\\/]/.test(file))
    .map((file) => join(folder, file));
}

/** What was measured on the code as it is now. */
export async function readCurrent(
  folder: string,
): Promise<{ readonly measured: readonly Detection[]; readonly scored: readonly Scored[] }> {
  const current = async <T extends { readonly on?: MeasuredOn }>(all: readonly T[]): Promise<readonly T[]> => {
    const kept: T[] = [];
    for (const one of all) if (one.on !== undefined && (await measuredOn(one.on.files)).code === one.on.code) kept.push(one);
    return kept;
  };
  return { measured: await current(readMeasured(folder)), scored: await current(readScores(folder)) };
}

/** The mutation scores by scenario. */
const readScores = (folder: string): readonly Scored[] => read(folder).scenarios ?? [];

export function keepScore(folder: string, now: Scored): void {
  const { protocols } = read(folder);
  const others = readScores(folder).filter(({ scenario }) => scenario !== now.scenario);
  write(folder, protocols, [...others, now]);
}

/** Keeps new results. They replace older ones of the same protocols or scenarios. */
export function keepMeasured(folder: string, now: readonly Detection[]): void {
  const others = readMeasured(folder).filter((old) => !now.some((one) => keyOf(one) === keyOf(old)));
  write(folder, [...others, ...now], readScores(folder));
}

function keyOf({ protocol, scenario = "" }: Detection): string {
  return `${protocol}\n${scenario}`;
}

function write(folder: string, protocols: readonly Detection[], scenarios: readonly Scored[]): void {
  const file: MeasuredFile = {
    schemaVersion: 1,
    protocols: [...protocols].sort((a, b) => (keyOf(a) < keyOf(b) ? -1 : 1)),
    ...(scenarios.length === 0 ? {} : { scenarios: [...scenarios].sort((a, b) => (a.scenario < b.scenario ? -1 : 1)) }),
  };
  writePage(join(folder, name), `${JSON.stringify(file, null, 2)}\n`);
}

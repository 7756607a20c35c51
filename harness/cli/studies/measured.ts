/** Stores the results of `seedquake mutants` and `seedquake mutate` in the reports folder, so that later reports can say how many planted bugs a suite finds. */

import { createHash } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { inputsOf, isFile } from "../../project/inputs.ts";
import { readReport } from "../../project/load.ts";
import type { Detection, MeasuredOn, Scored } from "../../report/reporters/confidence.ts";
import { writePage } from "../../report/write.ts";
import { withLf } from "../../text/line-ends.ts";
import { ourPackage } from "../package.ts";

const name = "mutants.json";

interface MeasuredFile {
  readonly schemaVersion: 1;
  readonly protocols: readonly Detection[];
  readonly scenarios?: readonly Scored[];
}

function read(folder: string): Required<Pick<MeasuredFile, "protocols" | "scenarios">> {
  const file = readReport(folder, name) as Partial<MeasuredFile> | undefined;
  const list = <T>(some: readonly T[] | undefined): readonly T[] =>
    file?.schemaVersion === 1 && Array.isArray(some) ? some : [];
  return { protocols: list(file?.protocols), scenarios: list(file?.scenarios) };
}

/** The compiled built-in protocols. */
const builtIn = fileURLToPath(new URL("../../../protocols", import.meta.url));

/** The state of the code that these scenario files run: of the files themselves, their protocols, checks and all that those import. */
export async function measuredOn(files: readonly string[]): Promise<MeasuredOn> {
  const own = [...new Set(files)].sort();
  const inputs = [...(await inputsOf(own, undefined, builtIn)).values()].flatMap((one) => one.paths);
  const code = inputs.filter(({ path, mayBeUntracked }) => !mayBeUntracked && existsSync(path));
  const paths = new Set(code.flatMap(({ path }) => (isFile(path) ? path : codeIn(path))));
  // In the package the built-in protocols are in the bundle, and the version stands for their code.
  const hash = createHash("sha256").update(ourPackage.version);
  for (const path of [...paths].sort()) hash.update(withLf(readFileSync(path, "latin1")), "latin1").update("\0");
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
  return { measured: await current(read(folder).protocols), scored: await current(read(folder).scenarios) };
}

export function keepScore(folder: string, now: Scored): void {
  const { protocols } = read(folder);
  const others = read(folder).scenarios.filter(({ scenario }) => scenario !== now.scenario);
  write(folder, protocols, [...others, now]);
}

/** Keeps new results. They replace older ones of the same protocols or scenarios. */
export function keepMeasured(folder: string, now: readonly Detection[]): void {
  const others = read(folder).protocols.filter((old) => !now.some((one) => keyOf(one) === keyOf(old)));
  write(folder, [...others, ...now], read(folder).scenarios);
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

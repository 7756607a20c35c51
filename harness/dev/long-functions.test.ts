/** A function that is exempt from the limit on length may not grow. SEEDQUAKE_UPDATE=1 records the lengths of those that have shrunk. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it } from "vitest";

const root = join(import.meta.dirname, "../..");
const listFile = join(import.meta.dirname, "long-functions.jsonc");
/** A file, and in a comment the lengths of its long functions. */
const entry = /^( +"([^"*]+)",?)(?: \/\/ ([\d ]+))?\n/gm;

/** The lengths of the functions over the limit in each file, the longest first. */
type Lengths = ReadonlyMap<string, readonly number[]>;

interface Diagnostic {
  readonly message: string;
  readonly location: { readonly path: string };
}

/** Runs the linter with the limit of biome.json, and without the exemptions. */
function measure(files: readonly string[]): Lengths {
  const { noExcessiveLinesPerFunction } = JSON.parse(readFileSync(join(root, "biome.json"), "utf8")).linter.rules.complexity;
  const folder = mkdtempSync(join(tmpdir(), "seedquake-lint-"));
  const rules = { preset: "none", complexity: { noExcessiveLinesPerFunction } };
  writeFileSync(join(folder, "biome.json"), JSON.stringify({ linter: { rules } }));
  const biome = join(root, "node_modules/@biomejs/biome/bin/biome");
  const args = [biome, "lint", "--config-path", folder, "--reporter=json", "--max-diagnostics=none", ...files];
  const { stdout } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" });
  rmSync(folder, { recursive: true });

  const lengths = new Map<string, number[]>(files.map((file) => [file, []]));
  // On Windows, Biome does not escape the backslashes of paths.
  const json = stdout.replace(/"path": ?"[^"]*"/g, (path) => path.replace(/\\+/g, "/"));
  for (const { message, location } of JSON.parse(json).diagnostics as readonly Diagnostic[]) {
    const lines = /too many lines \((\d+)\)/.exec(message)?.[1];
    if (lines === undefined) throw new Error(`${location.path}: ${message}`);
    lengths.get(location.path)!.push(Number(lines));
  }
  for (const list of lengths.values()) list.sort((a, b) => b - a);
  return lengths;
}

function describeGrowth(allowed: Lengths, found: Lengths): string[] {
  const problems: string[] = [];
  for (const [file, lengths] of found) {
    const limits = allowed.get(file) ?? [];
    const hasGrown = lengths.some((length, index) => length > (limits[index] ?? 0));
    if (hasGrown) problems.push(`${file}: expected long functions of at most [${limits}] lines, found [${lengths}]; split one`);
  }
  return problems;
}

it("reports a function that has grown, also beside a longer one, and a further long function", () => {
  const allowed = new Map([["a.ts", [100, 70]]]);
  const hasGrown = (lengths: number[]): boolean => describeGrowth(allowed, new Map([["a.ts", lengths]])).length > 0;
  expect(
    [
      [101, 70],
      [100, 71],
      [100, 70, 61],
    ].map(hasGrown),
  ).toEqual([true, true, true]);
  expect([[100, 70], [99, 61], [100], []].map(hasGrown)).toEqual([false, false, false, false]);
});

it("finds no exempt function that has grown", () => {
  const list = readFileSync(listFile, "utf8");
  const allowed = new Map([...list.matchAll(entry)].map(([, , file, lengths]) => [file!, lengths?.split(" ").map(Number) ?? []]));
  const found = measure([...allowed.keys()]);
  expect([...found.values()].flat()).not.toEqual([]);
  expect(describeGrowth(allowed, found)).toEqual([]);

  if (process.env["SEEDQUAKE_UPDATE"] === undefined) return;
  const updated = list.replace(entry, (_line, start: string, file: string) => {
    const lengths = found.get(file)!;
    return lengths.length === 0 ? "" : `${start} // ${lengths.join(" ")}\n`;
  });
  writeFileSync(listFile, updated);
});

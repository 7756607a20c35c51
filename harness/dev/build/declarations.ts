/**
 * Bundles the compiler's type declarations into one file for each entry point in package.json. Types that several entry points use go
 * into a shared file, because two copies of a class with private members would be incompatible with each other.
 */

import { createHash } from "node:crypto";
import { existsSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, isAbsolute, relative, resolve } from "node:path";
import { emit } from "./compiler.ts";

const folder = "dist/types";
/** The compiler writes the declarations of single modules here. */
const scratch = "dist/declarations";
/** Records what the bundles were made from. Most changes leave the public types as they are, and then nothing is bundled. */
const recordFile = `${folder}/.inputs.json`;
/** The entry points, the bundler's version and its options also decide the result. */
const settings = ["package.json", "package-lock.json", "harness/dev/build/declarations.ts"];

interface Inputs {
  readonly files: readonly string[];
  readonly hash: string;
}

function hashOf(files: readonly string[]): string {
  const hash = createHash("sha256");
  for (const file of files) hash.update(existsSync(file) ? readFileSync(file) : "missing").update("\0");
  return hash.digest("hex");
}

function isCurrent(): boolean {
  if (!existsSync(recordFile)) return false;
  const { files, hash } = JSON.parse(readFileSync(recordFile, "utf8")) as Inputs;
  return hashOf(files) === hash;
}

/** Returns the source of each entry point, by the name of its bundle. */
function entryPoints(): Record<string, string> {
  type Target = string | { readonly types: string; readonly default: string };
  const { exports } = JSON.parse(readFileSync("package.json", "utf8")) as { readonly exports: Record<string, Target> };
  return Object.fromEntries(
    Object.values(exports)
      .filter((target) => typeof target !== "string")
      .map((target) => [basename(target.types, ".d.ts"), target.default.replace(/^\.\/dist\/(.*)\.js$/, "$1.ts")]),
  );
}

/** Writes dist/types/, unless it is up to date. */
export async function bundleDeclarations(): Promise<void> {
  const sources = entryPoints();
  emit(Object.values(sources), { emitDeclarationOnly: true, outDir: resolve(scratch) });
  if (!isCurrent()) await bundle(sources);
  rmSync(scratch, { recursive: true });
}

async function bundle(sources: Record<string, string>): Promise<void> {
  const declarationOf = (source: string): string => `./${scratch}/${source.replace(/\.ts$/, ".d.ts")}`;
  const [{ build }, { dts }] = await Promise.all([import("rolldown"), import("rolldown-plugin-dts")]);
  rmSync(folder, { recursive: true, force: true });
  const read: string[] = [];
  await build({
    input: Object.fromEntries(Object.entries(sources).map(([name, source]) => [name, declarationOf(source)])),
    external: (id) => !id.startsWith(".") && !isAbsolute(id),
    plugins: [
      dts({ dtsOnly: true, tsconfig: false, generator: "oxc" }),
      // The output does not list the files that only re-export.
      { name: "list-inputs", moduleParsed: ({ id }) => void read.push(relative(".", id)) },
    ],
    checks: { pluginTimings: false },
    output: { dir: folder },
  });
  const files = [...settings, ...read.sort()];
  writeFileSync(recordFile, JSON.stringify({ files, hash: hashOf(files) } satisfies Inputs));
}

/** Finds the exact build of a database engine's npm package. A project that uses another version installs this one under an alias. */

import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, resolve } from "node:path";
import { orElse } from "../../text/or-else.ts";
import { classified } from "../nodejs/diagnostics/observations.ts";

export interface EnginePackage {
  readonly name: string;
  readonly version: string;
  /** The alias that messages suggest. Any other that a package.json declares is found too. */
  readonly alias: string;
}

interface Manifest {
  readonly name?: string;
  readonly version?: string;
  readonly dependencies?: object;
  readonly devDependencies?: object;
  readonly optionalDependencies?: object;
}

function manifestIn(folder: string): Manifest {
  return orElse(() => Object(JSON.parse(readFileSync(join(folder, "package.json"), "utf8"))), {});
}

/** The node_modules folders in which Node looks for a package from this folder, nearest first. */
export function moduleFolders(from: string): readonly string[] {
  return createRequire(resolve(from, "any.js")).resolve.paths("any") ?? [];
}

/** The folders of all installations of the right version that are visible from these folders, nearest first. */
export function findEngine({ name, version, alias }: EnginePackage, from: readonly string[]): string[] {
  const folders = from.flatMap(moduleFolders);
  const declared = folders.flatMap((modules) => {
    const { dependencies, devDependencies, optionalDependencies } = manifestIn(dirname(modules));
    const all = Object.entries({ ...dependencies, ...devDependencies, ...optionalDependencies });
    return all.filter(([, range]) => String(range).startsWith(`npm:${name}@`)).map(([own]) => own);
  });
  const names = [...new Set([name, alias, ...declared])];
  return folders
    .flatMap((modules) => names.map((one) => join(modules, one)))
    .filter((folder) => {
      const found = manifestIn(folder);
      return found.name === name && found.version === version;
    });
}

/** The version that the package's own name leads to. */
function installedVersion(name: string, from: string): string | undefined {
  const folder = moduleFolders(from)
    .map((modules) => join(modules, name))
    .find(existsSync);
  return folder && manifestIn(folder).version;
}

/** The entry of devDependencies that installs the engine without replacing another version. */
export function engineDependency({ name, version, alias }: EnginePackage, from: string): readonly [name: string, range: string] {
  return (installedVersion(name, from) ?? version) === version ? [name, version] : [alias, `npm:${name}@${version}`];
}

/** The end of a sentence such as "the role db ...": what is needed, what was found, and the command that installs it. */
export function describeMissingEngine(engine: EnginePackage, from: string): string {
  const { name, version } = engine;
  const found = installedVersion(name, from);
  const needs = `needs version ${version} of ${name}`;
  const command = `npm install --save-dev --save-exact ${engineDependency(engine, from).join("@")}`;
  if (found === undefined) return `${classified("missing-engine", `${needs}, which is not installed`, name)}; run: ${command}`;
  if (found === version)
    return `${needs}, whose installed files differ from the published ones; delete its folder and run: ${command}`;
  return `${needs}, found ${found}; to install it beside that version, run: ${command}`;
}

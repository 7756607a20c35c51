/** What a machine would run: its Node, its seedquake, its packages, and the scenarios and code of its checkout. */

import { createHash } from "node:crypto";
import { existsSync, readFileSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";
import { catalogueFor, readScenarios } from "../../project/load.ts";
import type { Catalogue, Scenario } from "../../scenario/index.ts";
import { campaignKey, withoutHash } from "../journal/journal.ts";
import type { Announcement, Installation } from "./messages.ts";

const lockFiles = ["package-lock.json", "npm-shrinkwrap.json", "pnpm-lock.yaml", "yarn.lock", "bun.lock"];
/** All of seedquake, with the included protocols. */
const bundle = fileURLToPath(new URL("../../../bundle/seedquake.js", import.meta.url));

/** Git may change the ends of lines. */
function hashOf(file: string): string {
  return createHash("sha256").update(readFileSync(file, "latin1").replaceAll("\r\n", "\n")).digest("hex").slice(0, 12);
}

function packagesAbove(folder: string): string {
  const name = lockFiles.find((one) => existsSync(join(folder, one)));
  if (name !== undefined) return `${name} ${hashOf(join(folder, name))}`;
  return dirname(folder) === folder ? "no lock file" : packagesAbove(dirname(folder));
}

/** `version`: that of seedquake. */
export function installation(version: string): Installation {
  return {
    node: process.version,
    seedquake: existsSync(bundle) ? `${version} ${hashOf(bundle)}` : version,
    packages: packagesAbove(process.cwd()),
  };
}

/** Whether a path stays below the working directory. */
export const isInCheckout = (file: string): boolean => !isAbsolute(file) && !file.split(/[\\/]/).includes("..");

/** A campaign as this checkout has it. */
export interface Loaded {
  readonly catalogue: Catalogue;
  /** By `campaignKey`. */
  readonly scenarios: ReadonlyMap<string, Scenario>;
}

const called: Readonly<Record<keyof Installation, string>> = { node: "Node.js", seedquake: "seedquake", packages: "packages" };

/** Loads the campaign from this checkout. @throws an error that says why this machine would not make the coordinator's runs */
export async function loadAnnounced(wanted: Announcement, here: Installation, registry: string): Promise<Loaded> {
  for (const key of Object.keys(called) as (keyof Installation)[]) {
    if (wanted[key] === here[key]) continue;
    throw new Error(`it is for other ${called[key]}: the coordinator has ${wanted[key]}, and the worker ${here[key]}`);
  }
  const { files, strategy } = wanted;
  const missing = files.find((file) => !isInCheckout(file) || !existsSync(file));
  if (missing !== undefined) throw new Error(`the worker's folder has no file ${missing}`);
  const catalogue = await catalogueFor(registry, files);
  if (catalogue.own?.sha256 !== wanted.own)
    throw new Error("it is for other code: the files that its scenarios name, or files that those import, differ");
  const all = readScenarios(files, catalogue).scenarios.flatMap((one) => (strategy ? [one, { ...one, strategy }] : [one]));
  const scenarios = new Map(all.map((scenario) => [campaignKey(scenario), scenario]));
  const other = wanted.scenarios.find((key) => !scenarios.has(key));
  if (other !== undefined) throw new Error(`it is for another version of ${withoutHash(other)}`);
  return { catalogue, scenarios };
}

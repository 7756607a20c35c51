/** Prepares a folder with one release of a system, its app files and drivers, and a bug's scenario. */

import { createHash } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { globSync } from "tinyglobby";
import { parse, stringify } from "yaml";
import { installSet, packageSets } from "../../testing/packages.ts";
import type { Bug, Release } from "./bugs.ts";
import { installOnce, run } from "./install.ts";
import { cacheFolder, checkout, corpusFolder } from "./paths.ts";
import { type System, systems } from "./systems.ts";

export interface Project {
  readonly folder: string;
  /** A file in that folder. */
  readonly scenario: string;
  /** Changes with the release, the sources, the scenario, and how the bug is recognized. */
  readonly hash: string;
}

export function hashOf(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 8);
}

/** The texts of a system's files, by their paths in the project. */
export function sourcesOf(name: string): Map<string, string> {
  const { borrows = [], replace } = systems[name]!;
  const own = join(corpusFolder, "systems", name);
  const origins = borrows.map((path) => join(checkout, path));
  if (existsSync(own)) origins.push(own);
  const sources = new Map<string, string>();
  for (const origin of origins) {
    if (statSync(origin).isFile()) {
      sources.set(basename(origin), readFileSync(origin, "utf8"));
      continue;
    }
    for (const path of globSync("**", { cwd: origin, ignore: ["go.mod", "go.sum", "reports", "node_modules"] }).sort())
      sources.set(path, readFileSync(join(origin, path), "utf8"));
  }
  if (replace !== undefined) sources.set(replace.file, sources.get(replace.file)!.replace(replace.text, replace.by));
  return sources;
}

/** Returns the hash of what the folder was built from. */
function buildOnce(folder: string, { build = [] }: System, sources: ReadonlyMap<string, string>): string {
  const hash = hashOf(JSON.stringify([build, ...sources]));
  const mark = join(folder, ".built");
  if (existsSync(mark) && readFileSync(mark, "utf8") === hash) return hash;
  rmSync(mark, { force: true });
  mkdirSync(join(folder, "bin"), { recursive: true });
  for (const [path, text] of sources) {
    mkdirSync(dirname(join(folder, path)), { recursive: true });
    writeFileSync(join(folder, path), text);
  }
  for (const command of build) {
    const [program, ...args] = command.split(" ");
    run(folder, program!, ...args);
  }
  writeFileSync(mark, hash);
  return hash;
}

/** The keys of one of the bug's scenarios, which it must have. @throws Error if it extends a file that does not exist */
export function scenarioOf(bug: Bug, release: Release, kind: "general" | "aimed"): Record<string, unknown> {
  const { extends: file, ...own } = bug[kind]!;
  const text = file === undefined ? "{}" : sourcesOf(bug.system).get(file);
  if (text === undefined) throw new Error(`${bug.name}: expected a file of ${bug.system} after "extends", found ${file}`);
  const { cases: _, ...base } = parse(text) as { cases?: unknown; env?: object };
  const env = { ...base.env, ...own.env, ...bug[release]?.env };
  return { ...base, ...own, ...(Object.keys(env).length > 0 && { env }) };
}

/** Installs and builds what the cache lacks. @throws Error if an installer or a compiler fails */
export function prepareProject(bug: Bug, release: Release, kind: "general" | "aimed"): Project {
  const system = systems[bug.system]!;
  const { version } = bug[release]!;
  const folder = join(cacheFolder, version === undefined ? bug.system : `${bug.system}-${version}`);
  if (system.install !== undefined) installOnce(system.install, system.isDependency ? folder : join(folder, "release"), version!);
  if (system.needsClients && !existsSync(join(folder, "node_modules"))) installSet(packageSets.publishedBugs, folder);
  const built = buildOnce(folder, system, sourcesOf(bug.system));

  const scenario = `${bug.name}-${kind}${release === "corrected" ? "-corrected" : ""}.yaml`;
  const text = stringify(scenarioOf(bug, release, kind));
  writeFileSync(join(folder, scenario), text);
  return { folder, scenario, hash: hashOf([version, built, text, bug.symptom, bug.evidence].join("\n")) };
}

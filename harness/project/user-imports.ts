/** Imports the bundle of the user's files, and checks what they export. */

import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import type { Fault } from "../faults/fault.ts";
import type { Invariant, Selector } from "../protocol.ts";
import { type Catalogue, type OwnFiles, withOwn } from "../scenario/index.ts";
import { importing } from "../sim/index.ts";
import type { Workload } from "../workloads/workload.ts";
import type { System } from "../worlds/world.ts";
import { finishedImport } from "./foreign-code.ts";
import { importModule } from "./import-module.ts";
import { type Bundled, observeImport } from "./import-observations.ts";
import { canonical, pathOfName } from "./places.ts";
import { findShapeError } from "./shapes.ts";
import { bundleFiles, nextFile, saveBundle, UserModuleError } from "./user-bundle.ts";
import { writeStacks } from "./written-stacks.ts";

/** What a file may export, by the names of its exports. */
interface OwnModule {
  readonly protocol?: System;
  readonly workload?: Workload;
  readonly fault?: Fault;
  readonly selector?: Selector;
  readonly invariant?: Invariant;
  readonly document?: unknown;
}
const kinds = ["protocol", "workload", "fault", "selector", "invariant"] as const;

/** One file of the user's, bundled and imported: TypeScript too, where Node cannot. @throws UserModuleError */
export async function importBundled(path: string): Promise<Readonly<Record<string, unknown>>> {
  const name = canonical(resolve(path));
  return (await importBundle<Readonly<Record<string, unknown>>>(saveBundle(await bundleFiles([[name, resolve(path)]])))).own[
    name
  ]!;
}

/** @throws UserModuleError when the import does not finish, else what it throws */
async function importBundle<Exports>(url: string): Promise<Bundled<Exports>> {
  let current = "a file that a scenario names";
  try {
    const bundled = await finishedImport((startClock) => {
      // The bundle loads seedquake's modules before the first of these calls.
      Reflect.set(globalThis, nextFile, (name: string): void => {
        current = name;
        startClock();
      });
      return importModule(url) as Promise<Bundled<Exports>>;
    });
    if (bundled !== undefined) return bundled;
    throw new UserModuleError(
      `${current}: its import did not finish: a top-level await in this file or one of its imports never resolves; remove that await`,
      "own-file",
    );
  } finally {
    importing(false);
    Reflect.deleteProperty(globalThis, nextFile);
  }
}

/**
 * The catalogue with what the bundle exports, imported into this thread. `makesRuns`: false if only workers will run its systems.
 * @throws UserModuleError
 */
export async function importUserModules(catalogue: Catalogue, own: OwnFiles, makesRuns = true): Promise<Catalogue> {
  process.setSourceMapsEnabled(true);
  writeStacks();
  let modules: Readonly<Record<string, OwnModule>>;
  try {
    modules = await observeImport(own.url, () => importBundle<OwnModule>(own.url));
    if (makesRuns) await loadSystems(Object.values(modules));
  } catch (error) {
    if (error instanceof UserModuleError) throw error;
    throw new UserModuleError(`a file that a scenario names could not be imported: ${formatErrorWithPlace(error)}`, "own-file");
  }
  for (const [name, module] of Object.entries(modules)) {
    const here = kinds.filter((kind) => module[kind] !== undefined);
    for (const kind of here) {
      const wrong = findShapeError(kind, module[kind]);
      if (wrong !== undefined) throw new UserModuleError(`${name}: ${wrong}`, "own-export");
    }
    if (here.length > 0 || module.document !== undefined) continue;
    const source = sourceOf(name);
    // A file without exports is bundled as if it had a default one.
    const exported = Object.keys(module).filter((key) => key !== "default" || source.includes("export default"));
    const what = exported.length === 0 ? "no exports" : `only ${exported.join(", ")}`;
    throw new UserModuleError(
      `${name}: expected an export named ${kinds.slice(0, -1).join(", ")} or ${kinds.at(-1)}, found ${what}${suggestExport(source)}`,
      "own-export",
    );
  }
  const whole = withOwn(catalogue, own, modules);
  for (const [name, { workload }] of Object.entries(modules)) {
    if (workload === undefined || whole.protocols.some(({ workloads }) => workloads.includes(name))) continue;
    throw new UserModuleError(
      `${name}: no protocol supports its workload "${workload.name}"; ${whoCouldServe(modules, name)}`,
      "workload-not-served",
    );
  }
  return whole;
}

async function loadSystems(modules: readonly OwnModule[]): Promise<void> {
  importing(true);
  try {
    for (const { protocol } of modules) if (protocol?.world !== undefined) await protocol.load?.();
  } finally {
    importing(false);
  }
}

/** What to do so that a protocol serves the workload of this file. */
function whoCouldServe(modules: Readonly<Record<string, OwnModule>>, name: string): string {
  const protocols = Object.values(modules).flatMap(({ protocol }) => protocol ?? []);
  const [only] = protocols;
  if (only === undefined) {
    const hint = suggestExport(sourceOf(name));
    return `no file of this scenario exports a protocol${hint}`;
  }
  const written = protocols.length === 1 ? `, which currently lists ${only.workloads.join(", ") || "none"}` : "";
  return `add it to the protocol's \`workloads\`${written}`;
}

/** The end of the sentence when the file has what is needed, but does not export it by its name. */
function suggestExport(source: string): string {
  const kind = kinds.find((one) => new RegExp(`^(?:const|let|var) ${one}\\b`, "m").test(source));
  if (kind !== undefined) return `; write \`export const ${kind}\``;
  // A protocol has roles too, and an app nothing that it tolerates.
  if (/^export default\b/m.test(source) && /\boperate\b|\broles\b/.test(source) && !/\btolerates\b/.test(source))
    return '; an app is written as `export default defineApp({ roles, operate })`, with defineApp imported from "seedquake/app"';
  return /^export default\b/m.test(source) ? "; write for example `export const protocol =` instead of `export default`" : "";
}

/** What the user's own protocols call themselves, by the names that they have here, which are their paths. */
export async function titlesOfUserProtocols({ url }: OwnFiles): Promise<ReadonlyMap<string, string>> {
  const { own } = (await importModule(url)) as { readonly own: Readonly<Record<string, OwnModule>> };
  return new Map(Object.entries(own).flatMap(([path, { protocol }]) => (protocol === undefined ? [] : [[path, protocol.name]])));
}

/** The message, and the first place outside of this file. */
function formatErrorWithPlace(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const places = [...(error.stack ?? "").matchAll(/((?:file:\/\/)?\/[^\s()]+):(\d+):(\d+)/g)];
  const ourselves = fileURLToPath(import.meta.url);
  for (const [, where, line, column] of places) {
    const path = where!.startsWith("file:") ? fileURLToPath(where!) : where!;
    if (path !== ourselves) return `${canonical(path)}:${line}:${column}: ${error.message}`;
  }
  return error.message;
}

function sourceOf(name: string): string {
  const path = pathOfName(name);
  return existsSync(path) ? readFileSync(path, "utf8") : "";
}

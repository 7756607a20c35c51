/** The user's own files that scenarios name by path, such as "./x.ts". */

import type { DocumentReader, Workload } from "../workloads/workload.ts";
import type { Consent } from "../worlds/consent.ts";
import type { Inputs } from "./inputs.ts";
import type { PlatformApp } from "./servers/platform.ts";
import { readYaml } from "./text/yaml.ts";

/** All of them in one bundle. Plain data, as it is sent to every worker. */
export interface OwnFiles {
  /** The bundle: one module that exports `own`, a map of the modules by name. */
  readonly url: string;
  /** The hash of the bundle's code. */
  readonly sha256: string;
  /** The hash of each module in it. */
  readonly sourceHashes?: readonly string[];
  /** For each scenario file, the module behind each path that it writes. Modules are named by their path from the working directory. */
  readonly names: Readonly<Record<string, Readonly<Record<string, string>>>>;
  /** The modules that stand for the keys `compose` and `images`. `names` has each under the JSON of those keys. */
  readonly platformApps?: Readonly<Record<string, PlatformApp>>;
  /** What the loader of each app, program and document has read, by the name of its module. */
  readonly inputs?: Readonly<Record<string, Inputs>>;
  /** The container images of the apps that can run here. */
  readonly images?: readonly UsedImage[];
  /** The old versions that come from git, by `exportKey`. */
  readonly exported?: Readonly<Record<string, ExportedModule>>;
  /** Given if the user lets their real processes start without a sandbox. It reaches the workers in memory, and no file. */
  readonly consent?: Consent | undefined;
}

export interface UsedImage {
  /** As the app names it, without secrets. */
  readonly name: string;
  /** The digest of the image's configuration, which `docker images` shows as its id. */
  readonly digest: string;
  /** The app's `images`, from the working directory. Empty if Docker or Podman has it. */
  readonly archives: readonly string[];
}

export interface ExportedModule {
  /** The name of its module. */
  readonly name: string;
  readonly commit: string;
  /** Whether the working tree has every file of the commit unchanged. */
  readonly isUnchanged: boolean;
  readonly notes: readonly string[];
}

/** `module`: the name of the file in the working tree. */
export const exportKey = (module: string, ref: string, build: string | undefined): string => JSON.stringify([module, ref, build]);

/** The form of a path to a user's own file in a scenario. */
export const ownPath = /^\.{1,2}\/.*\.(?:ts|mts|js|mjs)$/;

/** The paths of user files in a scenario's text, as written. Invalid YAML has none; loading it reports why. */
export function ownPaths(text: string): readonly string[] {
  return textsOf(text).filter((found) => ownPath.test(found));
}

/** Whether this entry holds the arguments of a program. They are passed as they are, even if one looks like the path of a user file. */
export const isArgumentList = (key: string, value: unknown): boolean => key === "args" && Array.isArray(value);

/** Every key and every text value of a YAML file, each once, except for arguments. */
export function textsOf(text: string): readonly string[] {
  const yaml = readYaml(text);
  const found = new Set<string>();
  const walk = (value: unknown): void => {
    if (typeof value === "string") found.add(value);
    if (typeof value !== "object" || value === null) return;
    for (const [key, field] of Object.entries(value)) {
      if (!Array.isArray(value)) found.add(key);
      if (!isArgumentList(key, field)) walk(field);
    }
  };
  if ("data" in yaml) walk(yaml.data);
  return [...found];
}

/** What a scenario's text writes under `program`: in the file, its cases and its matrix. */
export const programPaths = (text: string): readonly string[] => pathsUnder("program", text);

/** The same for `app`. */
export const appPaths = (text: string): readonly string[] => pathsUnder("app", text);

function pathsUnder(key: string, text: string): readonly string[] {
  const yaml = readYaml(text);
  const valuesOf = (value: unknown): unknown[] => (typeof value === "object" && value !== null ? Object.values(value) : [value]);
  const file = Object("data" in yaml ? yaml.data : {}) as Readonly<Record<string, unknown>>;
  const places = [file, file["matrix"], ...valuesOf(file["cases"])];
  const olds = [...places.map((place) => Object(place).old), ...valuesOf(Object(file["matrix"]).old)];
  return [...places, ...olds].flatMap((place) => valuesOf(Object(place)[key])).filter((path) => typeof path === "string");
}

/** The paths of the files of data that a scenario's text gives to these workloads, as written, each with its reader. */
export function documentPaths(text: string, workloads: readonly Workload[]): ReadonlyMap<string, DocumentReader> {
  const readers = new Map(workloads.map(({ name, documents = {} }) => [name, new Map(Object.entries(documents))]));
  const found = new Map<string, DocumentReader>();
  const walk = (value: unknown, within: string): void => {
    if (typeof value !== "object" || value === null) return;
    for (const [key, field] of Object.entries(value)) {
      const read = readers.get(within)?.get(key);
      if (read !== undefined && /^\.{1,2}\//.test(String(field))) found.set(field, read);
      walk(field, key);
    }
  };
  const yaml = readYaml(text);
  if ("data" in yaml) walk(yaml.data, "");
  return found;
}

/** Reads the field `isolation` of an app file, and describes the sandbox of that app's runs. */

import { existsSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import type { Consent } from "../../../worlds/consent.ts";
import { ancestorsOf, isTooWide, isWithin } from "../../common/paths.ts";
import { BundleError, rootOf } from "../../nodejs/modules/bundle.ts";
import type { Outline } from "../outline.ts";
import { type Confinement, confinementOf } from "./launch.ts";

export interface AppIsolation {
  /** The folder of the app's file, from the working directory. */
  readonly from: string;
  /** The paths count from the folder of the app's file. `isWaived`: that file has `isolation: false`. */
  readonly isolation: { readonly project: string; readonly readable: readonly string[]; readonly isWaived: boolean };
  /** The programs, env files and SQL files that the app names, from the working directory. They may lie outside its repository. */
  readonly needed: readonly string[];
  /** See `LiveNativePrograms`. */
  readonly needsSandbox: string | undefined;
}

/** The outermost folder above the app's file at `path` that belongs to its project. `starts`: the folders in which its commands start. */
export function projectOf(path: string, starts: readonly string[] = []): string {
  const from = dirname(path);
  const known = [rootOf(path), process.cwd(), ...starts];
  // A command that starts in the home folder needs all of it, so the sandbox will refuse this app.
  const wide = starts.find((one) => isTooWide(one) && isWithin(from, one));
  return wide ?? ancestorsOf(from).findLast((one) => known.includes(one) && !isTooWide(one)) ?? from;
}

/** `name` and `path` are those of the app's file. @throws BundleError if the value is invalid */
export function isolationOf(
  name: string,
  { isolation: value = true, roles = {} }: Outline,
  path: string,
): AppIsolation["isolation"] {
  const from = dirname(path);
  const { readable = [] } = Object(value) as { readonly readable?: unknown };
  const isObject = typeof value === "object" && value !== null && !Array.isArray(value);
  if ((typeof value !== "boolean" && !isObject) || !Array.isArray(readable) || readable.some((one) => typeof one !== "string"))
    throw new BundleError(
      `${name}: expected true, false or { readable: ["../../library"] } as \`isolation\`, found ${JSON.stringify(value)}`,
    );
  const missing = readable.find((one) => !existsSync(resolve(from, one)));
  if (missing !== undefined)
    throw new BundleError(
      `${name} lists ${missing} under \`readable\`, and there is no such file or folder; write its path relative to this file`,
    );
  // A project in another language has no package.json, so its folder shows only in where its commands start.
  const starts = Object.values(roles)
    .flatMap(({ cwd, options }) => [cwd, Object(options?.setup).cwd])
    .flatMap((cwd) => (typeof cwd === "string" ? resolve(from, cwd) : []));
  const folders = starts.filter((one) => !isTooWide(one)).map((one) => relative(from, one));
  return { project: relative(from, projectOf(path, starts)), readable: [...readable, ...folders], isWaived: value === false };
}

/** `kept`: the folder of the app's bundles. Only the current version can consent, since the `old` one may come from any commit. */
export function appConfinement(
  app: AppIsolation,
  old: AppIsolation | undefined,
  kept: string,
  consent: Consent | undefined,
): Confinement {
  const versions = old === undefined ? [app] : [app, old];
  const [project, ...otherProjects] = versions.map(({ from, isolation }) => resolve(from, isolation.project));
  const readable = versions.flatMap(({ from, isolation, needed }) => [
    ...isolation.readable.map((path) => resolve(from, path)),
    ...needed,
  ]);
  const sandbox = { project: project!, otherProjects, readable, writable: [kept], orphaned: kept };
  return confinementOf(consent ?? (app.isolation.isWaived ? "app-file" : undefined), sandbox);
}

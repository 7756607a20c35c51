/** Finds the configuration with which Vite builds a page. */

import { existsSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { readsOutside, reportInputs, reportPaths } from "../../common/inputs.ts";
import { realPathOf } from "../../common/paths.ts";
import { BundleError, rootOf } from "../../nodejs/modules/bundle.ts";
import { Resolver } from "../../nodejs/modules/resolve.ts";
import type { Mode } from "./project.ts";
import { resolveViteSettings, type ViteSettings } from "./vite-settings.ts";

export interface ViteConfig extends ViteSettings {
  readonly file: string;
}

export interface FoundConfig {
  /** Set if Vite builds the page. */
  readonly config?: ViteConfig;
  /** Why a configuration above the page could not be loaded. That does not matter if the page turns out to be a build. */
  readonly configError?: BundleError;
}

/** In Vite's order. */
const viteConfigIn = (folder: string): string | undefined =>
  ["js", "mjs", "ts", "cjs", "mts", "cts"].map((ending) => join(folder, `vite.config.${ending}`)).find(existsSync);

/** The configuration of a folder, or else its package.json if that lists Vite. Undefined if the folder is not that of a Vite project. */
export function viteFileIn(folder: string): string | undefined {
  const manifest = new Resolver().manifestAbove(folder);
  const listsVite = manifest?.folder === folder && "vite" in { ...manifest.dependencies, ...manifest.devDependencies };
  return viteConfigIn(folder) ?? (listsVite ? join(folder, "package.json") : undefined);
}

/** The scripts of the nearest package.json. */
const scriptsNear = (folder: string): object => Object(Reflect.get(new Resolver().manifestAbove(folder) ?? {}, "scripts"));

/** The arguments of each call of Vite. */
const viteCallsIn = (scripts: object): string[] =>
  Object.values(scripts).flatMap((script) => String(script).match(/(?<=(?:^|[\s"'])vite)(?=\s|$)[^&|;]*/g) ?? []);

/** A project may list Vite only for vitest. */
const usesOtherBundler = (scripts: object): boolean => "build" in scripts && viteCallsIn(scripts).length === 0;

const buildCallsIn = (scripts: object): string[] =>
  viteCallsIn(scripts).filter((call) => /\sbuild\b/.test(call) && !/\s--ssr\b/.test(call));

/** The `--base` of the first build, if all builds have that option. */
function baseInScripts(scripts: object): string | undefined {
  const bases = buildCallsIn(scripts).map((call) => /\s--base[ =]["']?([^\s"']*)/.exec(call)?.[1]);
  return bases.includes(undefined) ? undefined : bases[0]?.replace(/^(?:\..*)?$/, "./");
}

/** @throws BundleError if the project's pages are only built with another configuration or mode */
function requirePlainBuild(file: string, scripts: object, mode: Mode): void {
  const choice = new RegExp(
    String.raw`(?<=\s)(?:--config|-c|--mode|-m)[ =](?!(?:(?:\./)?vite\.config\.\w+|${mode})(?![^\s"']))\S+`,
  );
  const choices = buildCallsIn(scripts).map((call) => choice.exec(call)?.[0]);
  if (choices.length === 0 || choices.includes(undefined)) return;
  const advice = "build the app with --sourcemap too, and name the output in `page`";
  throw new BundleError(
    `${relative(process.cwd(), file)}: the project's scripts build with ${choices[0]}, which seedquake does not pass to Vite; ${advice}`,
  );
}

/** Whether a file is in the folder that a build copies whole. */
export const isPublic = ({ publicDir }: ViteConfig, file: string): boolean =>
  publicDir !== "" && file.startsWith(join(publicDir, sep));

/** The real paths of the files that may be the pages of a build. */
export function pagesOf({ file, root, inputs }: ViteConfig): string[] {
  const pages = [join(root, "index.html"), ...inputs.flatMap((input) => [resolve(dirname(file), input), join(root, input)])];
  return pages.flatMap((page) => realPathOf(page) ?? []);
}

/** The configuration beside an HTML file, or else the nearest one above it if that builds the file. `html`: a real path. @throws BundleError */
export async function findViteConfig(html: string, mode: Mode): Promise<FoundConfig> {
  const project = rootOf(html);
  let folder = dirname(html);
  while (viteConfigIn(folder) === undefined && folder !== project) folder = dirname(folder);
  const isBeside = folder === dirname(html);
  // Without a configuration, Vite builds only the page beside package.json.
  const file = isBeside ? viteFileIn(folder) : viteConfigIn(folder);
  const scripts = scriptsNear(folder);
  if (file === undefined || (file.endsWith("package.json") && usesOtherBundler(scripts))) return {};
  reportPaths([file]);
  const settings = await resolveViteSettings(file, mode).catch((error: BundleError) => error);
  if (settings instanceof BundleError) {
    if (isBeside) throw settings;
    return { configError: settings };
  }
  const config = { ...settings, base: baseInScripts(scripts) ?? settings.base, file };
  if (!isBeside && !pagesOf(config).includes(html)) return {};
  requirePlainBuild(file, scripts, mode);
  reportPaths(config.files);
  const reader = config.files.find((one) => readsOutside.test(readFileSync(one, "utf8")));
  if (reader !== undefined) reportInputs({ unknown: [`${relative(process.cwd(), reader)} may read files or the environment`] });
  return { config };
}

/**
 * Knows which files a build of an HTML source would have.
 *
 * A development server has every file of a project, and so has the simulation. A build has only the public files, and the files whose URLs
 * the bundler has *followed*: an import of a URL, or `new URL("./a.txt", import.meta.url)`. The bundler renames those files, and rewrites only
 * those URLs. Here a followed URL has a hash too (see deployment.ts). So a request for /src/a.txt, or for a module URL without a hash, would
 * fail in a build, even if other code has named the same file.
 */

import { dirname, resolve } from "node:path";
import { type PackedBuild, type PackedProgram, toSimulatedPath } from "../../nodejs/modules/bundle.ts";
import type { Link } from "./as-served.ts";
import { pathOfUrl } from "./urls.ts";
import type { ViteConfig } from "./vite-config.ts";

/** What a build of an HTML source would have. `namedBy`: the files whose URLs each module makes. */
export function describeBuild(
  namedBy: readonly (readonly [module: string, links: readonly Link[]])[],
  config: ViteConfig | undefined,
  root: string,
): PackedBuild {
  const named = new Map<string, string[]>();
  // The module for an import of a URL is not the file itself.
  for (const [module, links] of namedBy.filter(([one]) => !one.endsWith("?url"))) {
    const file = module.replace(/\?.*/, "");
    for (const [name] of links)
      named.getOrInsert(toSimulatedPath(file, root), []).push(toSimulatedPath(resolve(dirname(file), name), root));
  }
  const publicFolders = config && (config.publicDir ? [toSimulatedPath(config.publicDir, root).replace(/\/$/, "")] : []);
  return { named: Object.fromEntries(named), publicFolders };
}

/** Whether a bundler follows a URL that the module at the URL `module` has made. */
export function isNamedBy({ named }: PackedBuild, module: URL, url: URL): boolean {
  return named[pathOfUrl(module.pathname) ?? ""]?.includes(pathOfUrl(url.pathname) ?? "") === true;
}

/** For a URL without a hash, at which the simulation has the file `path`: why a build would not have it. Undefined if a build may have it. */
export function lackOfBuild({ site }: PackedProgram, url: URL, path: string): string | undefined {
  if (site?.build === undefined) return undefined;
  const isPublic = site.build.publicFolders?.some((folder) => path.startsWith(`${folder}/`)) ?? true;
  // Another HTML file may be a page of the build.
  if (pathOfUrl(url.pathname) === undefined && (isPublic || /\.html?$/i.test(path))) return undefined;
  const problem = `${path.slice("/app/".length)} is requested by a URL that a bundler does not follow, so a build would lack that file`;
  return `${problem}; write its relative path in new URL("…", import.meta.url), move it to public, or test the build`;
}

/**
 * Knows which files a build of an HTML source would have.
 *
 * A development server has every file of a project, and so has the simulation. A build has only the public files, and the files whose URLs
 * the bundler has *followed*: an import of a URL, or `new URL("./a.txt", import.meta.url)`. The bundler renames those files, and rewrites only
 * those URLs. Here a followed URL has a hash too (see deployment.ts). So a request for /src/a.txt, or for a module URL without a hash, would
 * fail in a build, even if other code has named the same file.
 */

import { readFileSync } from "node:fs";
import { dirname, join, relative, resolve, sep } from "node:path";
import { unescape as unescapeUrl } from "node:querystring";
import { BundleError, type PackedBuild, type PackedProgram, toSimulatedPath } from "../../nodejs/modules/bundle.ts";
import { isTypeScript } from "../../nodejs/modules/resolve.ts";
import type { Link } from "./as-served.ts";
import { pathOfUrl, urlPathOf } from "./urls.ts";
import { pagesOf, type ViteConfig } from "./vite-config.ts";

/** What a build of an HTML source would have. `namedBy`: the files whose URLs each module makes. */
export function describeBuild(
  namedBy: readonly (readonly [module: string, links: readonly Link[]])[],
  config: ViteConfig | undefined,
  root: string,
): PackedBuild {
  const simulated = (file: string): string => toSimulatedPath(file, root).replace(/\/$/, "");
  const named = new Map<string, Record<string, string>>();
  // The module for an import of a URL is not the file itself.
  for (const [module, links] of namedBy.filter(([one]) => !one.endsWith("?url"))) {
    const file = module.replace(/\?.*/, "");
    for (const [name, other] of links) {
      const path = simulated(name.startsWith("/") ? other : resolve(dirname(file), name));
      named.getOrInsert(simulated(file), {})[name.startsWith("/") ? name : path] = path;
    }
  }
  const kept = config && [...(config.publicDir ? [config.publicDir] : []), ...pagesOf(config)].map(simulated);
  return { named: Object.fromEntries(named), kept };
}

/** The path of the module URL for a URL that the module at the URL `module` has made. Undefined if a bundler does not follow it. */
export function followedPath({ named }: PackedBuild, module: URL, { pathname }: URL): string | undefined {
  const path = named[pathOfUrl(module.pathname) ?? ""]?.[pathOfUrl(pathname) ?? unescapeUrl(pathname)];
  return path && (pathOfUrl(pathname) === undefined ? urlPathOf(path) : pathname);
}

/**
 * For a script that Vite copies as it is. `modules`: the number of files in its bundle.
 * @throws BundleError if it could not run in that form
 */
export function checkCopiedScript({ publicDir }: ViteConfig, file: string, modules: number): void {
  if (publicDir && file.startsWith(join(publicDir, sep))) return;
  if (modules === 1 && !isTypeScript(file) && !readFileSync(file, "utf8").includes("import.meta.env")) return;
  const advice = 'import it with "?worker&url", or write new Worker(new URL("…", import.meta.url)) as one expression';
  throw new BundleError(`${relative(process.cwd(), file)} needs to be bundled, but Vite would only copy it; ${advice}`);
}

/** For a URL without a hash, at which the simulation has the file `path`: why a build would not have it. Undefined if a build may have it. */
export function lackOfBuild({ site, entry }: PackedProgram, url: URL, path: string): string | undefined {
  if (site?.build === undefined) return undefined;
  const isKept = site.build.kept?.some((one) => `${path}/`.startsWith(`${one}/`)) ?? true;
  if (pathOfUrl(url.pathname) === undefined && (isKept || path === entry)) return undefined;
  const problem = `${path.slice("/app/".length)} is requested by a URL that a bundler does not follow, so a build would lack that file`;
  return `${problem}; write its relative path in new URL("…", import.meta.url), serve it from public, or test the build`;
}

/**
 * Knows which files a build of an HTML source would have.
 *
 * A development server has every file of a project, and so has the simulation. A build has only the public files, and the files whose URLs
 * the bundler has *followed*: an import of a URL, or `new URL("./a.txt", import.meta.url)`. The bundler renames those files, and rewrites only
 * those URLs. Here a followed URL has a hash too (see deployment.ts). So a request for /src/a.txt, or for a module URL without a hash, would
 * fail in a build, even if other code has named the same file.
 */

import { statSync } from "node:fs";
import { dirname, relative, resolve } from "node:path";
import { unescape as unescapeUrl } from "node:querystring";
import { BundleError, type PackedBuild, type PackedProgram, toSimulatedPath } from "../../nodejs/modules/bundle.ts";
import { type Link, type LinkedModule, urlsAsServed } from "./as-served.ts";
import { pathOfUrl, pathsAt, topOf, urlPathOf } from "./urls.ts";
import { isPublic, pagesOf, type ViteConfig } from "./vite-config.ts";
import { readsMetaEnv } from "./vite-needs.ts";
import type { NamedScripts } from "./workers.ts";

/** What a build of an HTML source would have. `namedBy`: the files whose URLs each module makes. */
export function describeBuild(
  namedBy: readonly (readonly [module: string, links: readonly Link[]])[],
  scripts: NamedScripts,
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
  return { named: Object.fromEntries(named), kept, inlined: config && inlinedScripts(config, scripts).map(simulated) };
}

const isKept = ({ kept }: PackedBuild, path: string): boolean => kept?.some((one) => `${path}/`.startsWith(`${one}/`)) ?? true;

/** The path of the URL that a bundler would write for one that the module at the URL `module` has made. Undefined if it would not follow it. */
export function followedPath(packed: PackedProgram, module: URL, { pathname }: URL): string | undefined {
  const build = packed.site!.build!;
  const importer = pathsAt(packed, module.pathname).find((one) => Object.hasOwn(build.named, one));
  const path = build.named[importer ?? ""]?.[pathOfUrl(pathname) ?? unescapeUrl(pathname)];
  if (path === undefined || pathOfUrl(pathname) !== undefined) return path && pathname;
  return isKept(build, path) ? topOf(packed) + pathname.slice(1) : urlPathOf(path);
}

interface CopiedScript {
  readonly code: string;
  readonly modules: ReadonlyMap<string, LinkedModule>;
  /** The files whose URLs it makes. */
  readonly namedFiles: readonly string[];
}

/** For a script that Vite copies as it is. Only a public script can import others. @throws BundleError if it could not run in that form */
export function checkCopiedScript(config: ViteConfig, file: string, { code, modules, namedFiles }: CopiedScript): void {
  const imported = new Map(
    [...modules].map(([one, module]) => [one, { ...module, links: module.links.filter(([, to]) => !namedFiles.includes(to)) }]),
  );
  const reached = [...(urlsAsServed([["/", file]], imported)?.keys() ?? [])];
  const areServed = reached.length === 1 || (reached.length > 1 && reached.every((one) => isPublic(config, one)));
  if (areServed && !readsMetaEnv.test(code)) return;
  const advice = `${isPublic(config, file) ? "move it out of public, and " : ""}import it with "?worker&url", or write new Worker(new URL("…", import.meta.url)) as one expression`;
  throw new BundleError(`${relative(process.cwd(), file)} needs to be bundled, but Vite would only copy it; ${advice}`);
}

/** The scripts that Vite would turn into data: URLs. */
function inlinedScripts(config: ViteConfig, scripts: NamedScripts): string[] {
  const copied = [...new Set(scripts.values())].filter((file) => scripts.isCopied(file) && !isPublic(config, file));
  return copied.filter((file) => !scripts.notInlined.has(file) && statSync(file).size < config.inlineLimit);
}

/** Why a worker from the file `path` would differ in a build. Undefined if it would not. */
export function problemOfWorker({ site }: PackedProgram, path: string): string | undefined {
  if (site?.build?.inlined?.includes(path) !== true) return undefined;
  const problem = `Vite may turn the file ${path.slice("/app/".length)} into a data: URL, with which a worker is outside of the page's origin`;
  return `${problem}; import it with "?worker&url", serve it from public, or test the build`;
}

/** For a URL without a hash, at which the simulation has the file `path`: why a build would not have it. Undefined if a build may have it. */
export function lackOfBuild({ site, entry }: PackedProgram, url: URL, path: string): string | undefined {
  if (site?.build === undefined) return undefined;
  if (pathOfUrl(url.pathname) === undefined && (isKept(site.build, path) || path === entry)) return undefined;
  const problem = `${path.slice("/app/".length)} is requested by a URL that a bundler does not follow, so a build may lack that file`;
  return `${problem}; serve it from public, test the build, or write its relative path in new URL("…", import.meta.url) in a bundled module`;
}

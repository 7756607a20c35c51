/** Bundles a program for hosting: its files and its packages as they are, with Node's builtins replaced by calls to ours. */

import { createHash } from "node:crypto";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { builtinModules } from "node:module";
import { dirname, isAbsolute, relative, resolve } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { BuildFailure, OutputFile, Plugin } from "esbuild";
import { parameters } from "../program.ts";
import { importMeta, knowsItsPlace, placeSource, withDecoratorMetadata } from "./sources.ts";
import { bundleShared, isStateless, statelessPackages } from "./stateless.ts";

const builtins: ReadonlySet<string> = new Set(builtinModules);

/** A program as one file, named by a hash of its contents. */
export interface Bundle {
  readonly name: string;
  readonly text: string;
  /** The packages that all processes share. This bundle must be written to the same folder. */
  readonly shared?: Bundle;
}

export interface ProgramBundle extends Bundle {
  /** The real path of the entry file. */
  readonly entry: string;
  /** Packages that look for files beside their code, by their folders. */
  readonly searching: readonly string[];
}

export interface BundleOptions {
  /** The folder that the program sees as /app. */
  readonly root: string;
  /** The folder from which packages are looked up. */
  readonly from: string;
  /** Packages, and files by their absolute paths, that the program loads by computed names. */
  readonly modules?: readonly string[];
  /** False gives every process its own copy of stateless packages too. */
  readonly shares?: boolean;
  /** Names that an earlier attempt could not resolve. */
  readonly unresolved?: readonly string[];
}

/** What is learnt while a program is bundled. */
interface Findings {
  entry: string;
  /** Files that are loaded once for all processes. */
  readonly shared: Set<string>;
  readonly searching: Set<string>;
  /** The user's own code imports one of the shared packages. */
  ownCodeShares?: true;
}

/** The user's files cannot be bundled. The message is a sentence that begins with the source location. */
export class BundleError extends Error {}

/** The entry file or package does not exist. */
export class MissingEntry extends BundleError {}

/** The name, in esbuild's source locations, of the module that imports the program. */
const start = "seedquake:start";
/** The module that offers what a role lists under `modules`. */
const listed = "seedquake:modules";

/** For `require("./actions/" + name)` esbuild bundles all files that could be meant, but finds them only by their full names. */
const globLookUp = /(?<=^var __glob = .*\n +var \w+ = )(\w+)\[(\w+)\];/m;
const withExtensions =
  '["", ".js", ".json", ".ts", "/index.js", "/index.ts"].map((end) => $1[$2 + end]).find(Boolean) ?? $1[$2.replace(/js$$/, "ts")];';

/** The program's globals are parameters, and an assignment to one of them on `globalThis` must reach those too. */
const banner = [
  `module.exports = function (${parameters.join(", ")}, module, exports) {`,
  `__seedquake.rebindWith((name, value) => { ${parameters.map((name) => `if (name === "${name}") ${name} = value;`).join(" ")} });`,
  "return (async () => {",
].join(" ");

/** `entry`: the path of the program's first file, or the name of a package. @throws BundleError */
export async function bundleProgram(entry: string, options: BundleOptions): Promise<ProgramBundle> {
  const { build } = await import("esbuild");
  const found: Findings = { entry, shared: new Set(), searching: new Set() };
  const { shared, searching } = found;
  let outputFiles: readonly OutputFile[];
  try {
    ({ outputFiles } = await build({
      stdin: {
        contents: `import "${listed}"; import * as main from ${JSON.stringify(entry)}; __seedquake.exports(main);`,
        resolveDir: options.from,
        sourcefile: start,
      },
      bundle: true,
      write: false,
      format: "esm",
      platform: "node",
      target: "node20",
      banner: { js: banner },
      footer: { js: "})(); };" },
      // A computed import() would load real modules, outside the simulation.
      supported: { "dynamic-import": false },
      // Programs read the names of their classes, which the bundler would change.
      keepNames: true,
      sourcesContent: false,
      sourcemap: "external",
      outfile: "program.js",
      absWorkingDir: process.cwd(),
      logLevel: "silent",
      define: { "process.browser": "undefined", "import.meta": importMeta },
      plugins: [makeHostPlugin(options, found)],
    }));
  } catch (error) {
    const { errors = [] } = error as Partial<BuildFailure>;
    const unresolved = errors.flatMap(({ text }) => /^Could not resolve "(.*)"$/.exec(text)?.[1] ?? []);
    if (unresolved.length > 0 && options.unresolved === undefined) return bundleProgram(entry, { ...options, unresolved });
    const [first] = errors;
    if (first === undefined) throw error;
    const { location, text } = first;
    if (location?.file.endsWith(start) === true) throw new MissingEntry(`${entry}: there is no such file or package`);
    const place =
      location === null || location.file.endsWith(listed) ? entry : `${location.file}:${location.line}:${location.column + 1}`;
    throw new BundleError(`${place}: this cannot be bundled: ${text.charAt(0).toLowerCase()}${text.slice(1)}`);
  }
  // Frameworks only read the tables of these packages, but an app may add to them.
  if (found.ownCodeShares === true) return bundleProgram(entry, { ...options, shares: false });
  const code = outputFiles.find(({ path }) => path.endsWith(".js"))!.text.replace(globLookUp, withExtensions);
  const map = JSON.parse(outputFiles.find(({ path }) => path.endsWith(".map"))!.text) as { sources: string[] };
  map.sources = map.sources.map((source) => (existsSync(source) ? pathToFileURL(resolve(source)).href : source));
  const digest = createHash("sha256").update(code).digest("hex").slice(0, 16);
  const inline = Buffer.from(JSON.stringify(map)).toString("base64");
  return {
    name: `${digest}.cjs`,
    text: `${code}\n//# sourceMappingURL=data:application/json;base64,${inline}\n`,
    entry: found.entry,
    searching: [...searching].sort(),
    ...(shared.size === 0 ? {} : { shared: { name: `${digest}-shared.cjs`, text: await bundleShared([...shared].sort()) } }),
  };
}

const definitions = fileURLToPath(new URL(`../define.${import.meta.url.endsWith(".ts") ? "ts" : "js"}`, import.meta.url));
const again = { again: true };

function makeHostPlugin({ root, from, modules = [], shares = true, unresolved = [] }: BundleOptions, findings: Findings): Plugin {
  const { shared, searching } = findings;
  return {
    name: "seedquake-app",
    setup({ onResolve, onLoad, resolve: find }) {
      onResolve({ filter: /.*/ }, async ({ path, importer, resolveDir, kind, pluginData }) => {
        if (pluginData === again) return undefined;
        if (path === "seedquake/app") return { path: definitions };
        if (path === listed) return { path, namespace: "listed" };
        const bare = path.replace(/^node:/, "");
        if (path.startsWith("node:") || builtins.has(bare)) return { path: bare, namespace: "builtin" };
        // Calling esbuild's resolver from a plugin is many times slower than its default resolution.
        const isOurs = importer.endsWith(start) || importer === listed;
        if (!isOurs && !path.endsWith(".node") && !statelessPackages.has(path) && !unresolved.includes(path)) return undefined;
        const found = await find(path, { resolveDir, importer, kind, pluginData: again });
        if (found.path.endsWith(".node")) return { path: found.path, namespace: "native" };
        if (importer.endsWith(start)) findings.entry = found.path;
        if (importer === listed && found.errors.length > 0)
          return {
            errors: [
              {
                text: `\`modules\` names "${path}", and there is no such package; install it, or write a path that begins with ./ or ../`,
              },
            ],
          };
        // An optional dependency that is not installed fails where it is required, as in Node.
        if (found.errors.length > 0 && (kind === "require-call" || kind === "dynamic-import" || kind === "require-resolve")) {
          return { path, namespace: "missing" };
        }
        if (shares && isStateless(found.path)) {
          shared.add(found.path);
          if (!importer.includes("node_modules")) findings.ownCodeShares = true;
          return { path: found.path, namespace: "shared" };
        }
        return found;
      });
      onLoad({ filter: /.*/, namespace: "builtin" }, ({ path }) => ({
        contents: `module.exports = __seedquake.builtin(${JSON.stringify(path)});`,
      }));
      onLoad({ filter: /.*/, namespace: "shared" }, ({ path }) => ({
        contents: `module.exports = __seedquake.shared[${JSON.stringify(path)}];`,
      }));
      onLoad({ filter: /.*/, namespace: "missing" }, ({ path }) => ({
        contents: `throw Object.assign(new Error(${JSON.stringify(`Cannot find module '${path}'`)}), { code: "MODULE_NOT_FOUND" });`,
      }));
      onLoad({ filter: /.*/, namespace: "native" }, ({ path }) => ({
        contents: `__seedquake.refuseAddOn(${JSON.stringify(relative(root, path).replaceAll("\\", "/"))});`,
      }));
      onLoad({ filter: /.*/, namespace: "listed" }, () => {
        const loaders = modules.map(
          (one) => `${JSON.stringify(isAbsolute(one) ? toSimulatedPath(one, root) : one)}: () => require(${JSON.stringify(one)})`,
        );
        return { contents: `__seedquake.offer({ ${loaders.join(", ")} });`, resolveDir: from };
      });
      onLoad({ filter: /\.[cm]?[jt]sx?$/, namespace: "file" }, async ({ path }) => {
        const text = await readFile(path, "utf8");
        const [folder] = /^.*\/node_modules\/(?:@[^/]+\/)?[^/]+(?=\/)/.exec(path.replaceAll("\\", "/")) ?? [];
        if (folder !== undefined && knowsItsPlace.test(text)) searching.add(folder);
        const placed = placeSource(text, toSimulatedPath(path, root), path === findings.entry);
        const contents = withDecoratorMetadata(placed, path) ?? placed;
        return contents === text ? undefined : { contents, loader: loaderOf(path), resolveDir: dirname(path) };
      });
    },
  };
}

function loaderOf(path: string): "ts" | "tsx" | "jsx" | "js" {
  if (/\.[cm]?ts$/.test(path)) return "ts";
  if (path.endsWith(".tsx")) return "tsx";
  return path.endsWith(".jsx") ? "jsx" : "js";
}

/** Maps a real path to the path that the program sees, which is the same on every machine. */
export function toSimulatedPath(path: string, root: string): string {
  const near = relative(root, path).replaceAll("\\", "/");
  const inside = near.startsWith("../") ? near.replace(/^(?:\.\.\/)+/, "outside/") : near;
  return `/app/${inside}`;
}

/** The folder of the nearest package.json. */
export function rootOf(file: string): string {
  for (let folder = dirname(resolve(file)); ; folder = dirname(folder)) {
    if (existsSync(resolve(folder, "package.json")) || dirname(folder) === folder) return folder;
  }
}

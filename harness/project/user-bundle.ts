/** Bundles the user's files into one module, and saves it for this process. */

import { writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import type { BuildFailure, Metafile, Plugin } from "esbuild";
import { CodedError } from "../codes.ts";
import type { PreparedApp } from "../hosts/apps/prepare.ts";
import { reportPaths } from "../hosts/common/inputs.ts";
import { makeProcessFolder } from "../hosts/common/process-folders.ts";
import { markOwnFolder } from "../hosts/common/real-files.ts";
import { filePlaces, preludeFor } from "./file-places.ts";
import { canonical } from "./places.ts";

/** Something about the user's own code; the message is a whole sentence that begins with the file. */
export class UserModuleError extends CodedError {}

/** Before the path of a program or a compose file, which is no module itself. */
export const asProgram = "seedquake:program ";

/**
 * A module needs a file of its own, or its stack traces lead nowhere. It lies there until the process ends, with the programs of hosted
 * apps beside it.
 */
export function saveBundle({ code, map }: Bundle, apps: Apps = new Map()): string {
  const folder = makeProcessFolder();
  markOwnFolder(folder);
  const file = join(folder, "own.mjs");
  const prelude = preludeFor(process.cwd());
  const shifted = { ...map, mappings: ";".repeat(prelude.split("\n").length - 1) + map.mappings };
  const url = `data:application/json;base64,${Buffer.from(JSON.stringify(shifted)).toString("base64")}`;
  for (const { programs } of apps.values())
    for (const { name, text, isExecutable } of programs)
      writeFileSync(join(folder, name), text, { mode: isExecutable ? 0o755 : 0o644 });
  writeFileSync(file, `${prelude}${code}\n//# sourceMappingURL=${url}\n`);
  return pathToFileURL(file).href;
}

export interface Bundle {
  readonly code: string;
  readonly map: {
    readonly sources: readonly string[];
    readonly sourcesContent: readonly (string | null)[];
    readonly mappings: string;
  };
}

export type Apps = ReadonlyMap<string, PreparedApp>;

/** `modules`: the text that stands in the place of a file, by its real path. */
export async function bundleFiles(
  found: readonly (readonly [name: string, path: string])[],
  modules: ReadonlyMap<string, string> = new Map(),
): Promise<Bundle> {
  const contents = [
    'import "seedquake:begin";',
    ...found.map(
      ([name, path], i) => `import ${JSON.stringify(`seedquake:next ${name}`)}; import * as m${i} from ${JSON.stringify(path)};`,
    ),
    `export const own = { ${found.map(([name], i) => `${JSON.stringify(name)}: m${i}`).join(", ")} };`,
    'import { importing } from "seedquake:guards";',
    "importing(false);",
  ];
  // It is loaded here, so that scenarios without files of the user do not wait for it.
  const { build, transform } = await import("esbuild");
  try {
    const { outputFiles, metafile } = await build({
      // A file of the user with the same name would be taken for this entry.
      stdin: { contents: contents.join("\n"), resolveDir: process.cwd(), sourcefile: entryName },
      bundle: true,
      write: false,
      metafile: true,
      format: "esm",
      platform: "node",
      target: "node26",
      sourcemap: "external",
      outfile: "own.mjs",
      // Otherwise esbuild reports paths relative to the working directory at the time when it was first loaded.
      absWorkingDir: process.cwd(),
      logLevel: "silent",
      plugins: [standIns(modules), ourselves, filePlaces(transform)],
    });
    const sources = Object.fromEntries(found.map(([name, path]) => [name, sourcesOf(metafile, path)]));
    const code = `${outputFiles.find(({ path }) => path.endsWith(".mjs"))!.text}export const sources = ${JSON.stringify(sources)};\n`;
    const map = JSON.parse(outputFiles.find(({ path }) => path.endsWith(".map"))!.text) as Bundle["map"];
    // Relative paths would lead from where the bundle lies.
    return { code, map: { ...map, sources: map.sources.map((source) => pathToFileURL(resolve(source)).href) } };
  } catch (error) {
    const [first] = (error as Partial<BuildFailure>).errors ?? [];
    if (first === undefined) throw error;
    const { location, text } = first;
    if (location !== null) reportPaths([location.file]);
    const place = location === null ? "" : `${location.file}:${location.line}:${location.column + 1}: `;
    throw new UserModuleError(`${place}this cannot be bundled: ${text.charAt(0).toLowerCase()}${text.slice(1)}`, "own-file");
  }
}

const entryName = "<seedquake entry>";

/** The file at `path`, and all that it imports, directly or not. */
function sourcesOf({ inputs }: Metafile, path: string): string[] {
  const files = new Set(inputs[entryName]!.imports.filter(({ original }) => original === path).map((one) => one.path));
  for (const file of files) for (const one of inputs[file]?.imports ?? []) if (one.external !== true) files.add(one.path);
  return [...files];
}

/** A bundle calls the function under this key of globalThis with the name of each file, before it evaluates that file. */
export const nextFile = Symbol.for("seedquake.importing");

/** In the place of an app's file: the module that makes a protocol of it. In that of a file of data: one that exports it. */
function standIns(modules: ReadonlyMap<string, string>): Plugin {
  return {
    name: "seedquake-apps",
    setup({ onResolve, onLoad }) {
      const nameOf = (path: string): string => canonical(path.slice(asProgram.length));
      onResolve({ filter: new RegExp(`^${asProgram}`) }, ({ path }) => ({
        path: nameOf(path),
        namespace: "program",
        pluginData: path,
      }));
      onLoad({ filter: /./, namespace: "program" }, ({ pluginData }) => ({ contents: modules.get(pluginData)! }));
      onLoad({ filter: /./, namespace: "file" }, ({ path }) => {
        const contents = modules.get(path);
        return contents === undefined ? undefined : { contents, loader: "js" };
      });
    },
  };
}

/** The libraries that must be the same for the user's code as for ours. */
const ourselves: Plugin = {
  name: "seedquake",
  setup({ onResolve, onLoad }) {
    const entry = import.meta.url.endsWith(".ts") ? "ts" : "js";
    const ours = (file: string): { path: string; external: true } => ({
      path: new URL(`../${file}.${entry}`, import.meta.url).href,
      external: true,
    });
    onResolve({ filter: /^seedquake$/ }, () => ours("index"));
    onResolve({ filter: /^seedquake\/protocol$/ }, () => ours("protocol"));
    onResolve({ filter: /^seedquake:app$/ }, () => ours("hosts/apps/host"));
    onResolve({ filter: /^seedquake:live$/ }, () => ours("hosts/live/host"));
    onResolve({ filter: /^seedquake:program$/ }, () => ours("hosts/maelstrom/host"));
    // The first module of a bundle: all the others are evaluated behind it, and none of them may be another one in another process.
    onResolve({ filter: /^seedquake:guards$/ }, () => ours("sim/contract/guards"));
    onResolve({ filter: /^seedquake:begin$/ }, () => ({ path: "begin", namespace: "seedquake" }));
    onLoad({ filter: /./, namespace: "seedquake" }, () => ({
      contents: 'import { importing } from "seedquake:guards"; importing(true);',
    }));
    // With the name of the user's file as its path, this module would be a second file of that name in a coverage report.
    onResolve({ filter: /^seedquake:next / }, ({ path }) => {
      const name = path.slice(path.indexOf(" ") + 1);
      return { path: `${name} begins`, namespace: "next", pluginData: name };
    });
    onLoad({ filter: /./, namespace: "next" }, ({ pluginData }) => ({
      contents: `globalThis[Symbol.for(${JSON.stringify(nextFile.description)})]?.(${JSON.stringify(pluginData)});`,
    }));
    onResolve({ filter: /^(zod|fast-check)$/ }, ({ path }) => ({ path: import.meta.resolve(path), external: true }));
  },
};

/** Finds the files of the project that modules import. */

import { resolve } from "node:path";
import type { Metafile, Plugin } from "esbuild";

/** A lockfile stands for the installed packages. An alias or a package of a workspace is followed. */
const withoutInstalled: Plugin = {
  name: "without-installed",
  setup(build) {
    build.onResolve({ filter: /^seedquake(?:$|\/)/ }, () => ({ external: true }));
    build.onResolve({ filter: /^[^./]/ }, async ({ path, kind, resolveDir, pluginData }) => {
      if (pluginData === "inner" || kind === "entry-point") return undefined;
      const found = await build.resolve(path, { kind, resolveDir, pluginData: "inner" });
      const isOwn = found.errors.length === 0 && !found.external && !found.path.includes("node_modules");
      return isOwn ? { path: found.path } : { external: true };
    });
  },
};

/** Undefined if a file does not compile. */
async function graphOf(entries: readonly string[]): Promise<Metafile | undefined> {
  const { build } = await import("esbuild");
  const result = await build({
    entryPoints: entries.map((entry, i) => ({ in: entry, out: String(i) })),
    bundle: true,
    write: false,
    metafile: true,
    platform: "node",
    format: "esm",
    outdir: "nowhere",
    absWorkingDir: process.cwd(),
    logLevel: "silent",
    plugins: [withoutInstalled],
  }).catch(() => undefined);
  return result?.metafile;
}

/**
 * For each entry: itself and all that it imports, directly or not. All paths are real paths.
 * An entry is missing from the result if it does not compile.
 */
export async function importsOf(entries: readonly string[]): Promise<Map<string, string[]>> {
  if (entries.length === 0) return new Map();
  const graph = await graphOf(entries);
  if (graph === undefined) {
    // An error in one file must not hide the imports of the others.
    const parts = entries.length === 1 ? [] : await Promise.all(entries.map((one) => importsOf([one])));
    return new Map(parts.flatMap((part) => [...part]));
  }
  const direct = new Map(Object.entries(graph.inputs).map(([path, { imports }]) => [resolve(path), imports]));
  return new Map(
    entries.map((entry) => {
      const found = new Set([entry]);
      for (const file of found) for (const { path, external } of direct.get(file) ?? []) if (!external) found.add(resolve(path));
      return [entry, [...found]];
    }),
  );
}

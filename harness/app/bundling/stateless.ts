/** Packages that keep nothing from one call to the next. They are loaded once, and not at every start of a process. */

import { readFileSync } from "node:fs";

/** These have large tables and slow set-up. Sharing them cuts an Express server's start time to a third. */
export const statelessPackages: ReadonlySet<string> = new Set([
  "iconv-lite",
  "mime-db",
  "mime-types",
  "object-inspect",
  "qs",
  "statuses",
]);

const own = /^(.*\/node_modules\/((?:@[^/]+\/)?[^/]+))\//;

/** Whether this file may be shared. Only CommonJS: an import sees the same exports, whoever asks. */
export function isStateless(path: string): boolean {
  const [, folder, name] = own.exec(path.replaceAll("\\", "/")) ?? [];
  if (folder === undefined || name === undefined || !statelessPackages.has(name)) return false;
  const { type } = JSON.parse(readFileSync(`${folder}/package.json`, "utf8")) as { readonly type?: string };
  return type !== "module";
}

/** Bundles the shared files. Each is exported under its path, and loaded on first use. */
export async function bundleShared(paths: readonly string[]): Promise<string> {
  const { build } = await import("esbuild");
  const { outputFiles } = await build({
    stdin: {
      contents: `module.exports = { ${paths.map((path) => `get ${JSON.stringify(path)}() { return require(${JSON.stringify(path)}); }`).join(", ")} };`,
      resolveDir: process.cwd(),
      sourcefile: "seedquake:shared",
    },
    bundle: true,
    write: false,
    format: "cjs",
    platform: "node",
    target: "node20",
    logLevel: "silent",
  });
  return outputFiles[0]!.text;
}

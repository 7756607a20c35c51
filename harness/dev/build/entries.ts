/**
 * The entry points: modules that are started, imported by users, or loaded by their address. In dist/ each is a small file that exports
 * from the bundle what its source exports, so that a process has one copy of every class. The package has no other modules.
 */

import { chmodSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { posix, resolve } from "node:path";
import type * as Loader from "./loader.ts";

export interface Entry {
  /** A source file, or the name of a package. */
  readonly source: string;
  /** Where it is written. package.json must list it under "files". */
  readonly file: string;
  /** Lines to run before and after it is loaded. They can use `loader`, and the latter `all`, its exports. */
  readonly before?: string;
  readonly after?: string;
  /** It begins to work as soon as it is loaded, so the build cannot ask it for its exports. */
  readonly startsAtOnce?: boolean;
}

export const loaderFile = "dist/bundle/load.cjs";
const command = "dist/harness/cli.js";

const ours = (path: string): Entry => ({ source: `./${path}.ts`, file: `dist/${path}.js` });

export const entries: readonly Entry[] = [
  ours("harness/cli"),
  ours("harness/index"),
  ours("harness/protocol"),
  ours("harness/hosts/apps/host"),
  ours("harness/hosts/live/host"),
  ours("harness/hosts/maelstrom/host"),
  ours("harness/sim/contract/guards"),
  ours("harness/registry"),
  ours("protocols/index"),
  // The bundle is a script, which cannot require an ES module such as vitest.
  { ...ours("harness/vitest"), before: 'import * as vitest from "vitest";\nloader.provide("vitest", vitest);' },
  // A worker is ended from outside, so it saves its compiled code as soon as it has made runs.
  {
    source: "./harness/worker.ts",
    file: "dist/harness/campaign/executors/worker.js",
    after: "all.hooks.afterBatch = loader.saveCodeCache;",
    startsAtOnce: true,
  },
  // Users' files must share the classes of these libraries with ours.
  ...["zod", "fast-check"].map((name) => ({
    source: name,
    file: `dist/bundle/${name}.js`,
    after: "export default all.default;",
  })),
];

/** Writes the entry points, over the compiler's modules of the same names. The bundle must be there. */
export function writeEntries(): void {
  const loader = createRequire(import.meta.url)(resolve(loaderFile)) as typeof Loader;
  loader.options.savesCode = false;
  loader.provide("vitest", { expect: { extend() {} } });
  for (const entry of entries) {
    const names = entry.startsAtOnce === true ? [] : Object.keys(loader.load(entry.source));
    writeFileSync(
      entry.file,
      textOf(
        entry,
        names.filter((name) => name !== "default"),
      ),
    );
  }
  chmodSync(command, 0o755);
}

function textOf({ source, file, before, after }: Entry, names: readonly string[]): string {
  const lines = [
    file === command ? "#!/usr/bin/env node" : undefined,
    // An import of a CommonJS file would first start Node's lexer to look for its exports.
    'import { createRequire } from "node:module";',
    `const loader = createRequire(import.meta.url)("./${posix.relative(posix.dirname(file), loaderFile)}");`,
    before,
    `const all = loader.load("${source}");`,
    after,
    // Zod exports `catch` and other words that no variable may have as its name.
    `const { ${names.map((name, i) => `${name}: _${i}`).join(", ")} } = all;`,
    `export { ${names.map((name, i) => `_${i} as ${name}`).join(", ")} };`,
  ];
  return `${lines.filter((line) => line !== undefined).join("\n")}\n`;
}

/**
 * Bundles the program into one file, dist/bundle/seedquake.js, for which V8 keeps the compiled code. Node then starts with three files instead of
 * several hundred, and so does every worker. The compiled modules that are imported by their address become doors to the bundle, so that there is
 * one copy of each class.
 */

import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createRequire } from "node:module";
import { dirname, join, relative } from "node:path";
import { decode, encode } from "@jridgewell/sourcemap-codec";
import { build } from "esbuild";

/** What is started, imported by users, or loaded by its address. */
const doors = [
  "harness/cli.ts",
  "harness/campaign/executors/worker.ts",
  "harness/index.ts",
  "harness/protocol.ts",
  "harness/vitest.ts",
  "harness/app/host.ts",
  "harness/sim/contract/guards.ts",
  "protocols/index.ts",
];
/** Libraries whose classes the user's files must share with ours. */
const shared = ["zod", "fast-check"];
/** Loaded only when they are needed, or the user's own. */
const external = ["esbuild", "pino", "vitest"];
/** Libraries that most commands never call, each with the one function that we import. Loading them takes a sixth of the start-up. */
const late = { pino: "pino", tinyglobby: "globSync" };

/** `root`: the checkout, with the compiled modules in dist/. */
export async function bundleProgram(root) {
  const folder = join(root, "dist/bundle");
  rmSync(folder, { recursive: true, force: true });
  mkdirSync(folder, { recursive: true });
  const rooms = [...doors.map((door) => [door, `./${door}`]), ...shared.map((name) => [name, name])];
  const entries = rooms.map(([name, path]) => `${JSON.stringify(name)}: () => require(${JSON.stringify(path)})`);
  await build({
    stdin: { contents: `module.exports = {\n${entries.join(",\n")}\n};`, resolveDir: root, sourcefile: "rooms.js" },
    outfile: join(folder, "seedquake.js"),
    bundle: true,
    format: "cjs",
    platform: "node",
    target: "node20",
    // The ES modules of libraries have no wrapper around each file.
    conditions: ["import", "module"],
    mainFields: ["module", "main"],
    sourcemap: true,
    sourcesContent: false,
    external,
    supported: { "dynamic-import": false },
    define: { "import.meta.url": "__url", "import.meta.resolve": "__addressOfLibrary" },
    banner: {
      js: "(function (module, require, __import, __url, __addressOf) { const __addressOfLibrary = (name) => __addressOf(name + '.js');",
    },
    footer: { js: "})" },
    logLevel: "warning",
    plugins: [ourFiles(root), onFirstCall(root), libraries],
  });
  writeLines(join(folder, "seedquake.js.map"));
  cpSync(join(root, "harness/run/bundle-loader.cjs"), join(folder, "load.cjs"));
  await openDoors(root, folder);
}

/** A source finds the files beside it by `import.meta.url`: it gets the address of its compiled module, not that of the bundle. */
function ourFiles(root) {
  return {
    name: "our-files",
    setup({ onLoad }) {
      onLoad({ filter: /[\\/](?:harness|protocols)[\\/].*\.ts$/ }, ({ path }) => {
        const source = readFileSync(path, "utf8");
        if (!/import\.meta\.|\bimport\((?!")/.test(source)) return undefined;
        const compiled = relative(root, path).replaceAll("\\", "/").replace(/\.ts$/, ".js");
        // In the first line, so that all lines keep their numbers. A script cannot import what has no fixed name.
        const own = source.replace(/^#!/, "//").replaceAll(/(?<![\w."`]|typeof )import\((?=[a-z])/g, "__import(");
        return { loader: "ts", contents: `const __url = __addressOf(${JSON.stringify(`../${compiled}`)}); ${own}` };
      });
    },
  };
}

/** Replaces each library in `late` by a function that loads it. */
function onFirstCall(root) {
  return {
    name: "on-first-call",
    setup({ onResolve, onLoad }) {
      const filter = new RegExp(`^(?:${Object.keys(late).join("|")})$`);
      onResolve({ filter, namespace: "file" }, ({ path }) => ({ path, namespace: "late" }));
      onLoad({ filter, namespace: "late" }, ({ path }) => ({
        contents: `export const ${late[path]} = (...args) => require("${path}").${late[path]}(...args);`,
        resolveDir: root,
      }));
    },
  };
}

/** Nobody looks up lines of libraries: without them the source map is read in a fraction of the time. */
const libraries = {
  name: "libraries",
  setup({ onLoad }) {
    const nothing = Buffer.from('{"version":3,"sources":["library"],"names":[],"mappings":"AAAA"}').toString("base64");
    onLoad({ filter: /[\\/]node_modules[\\/].*\.[cm]?js$/ }, ({ path }) => ({
      contents: `${readFileSync(path, "utf8")}\n//# sourceMappingURL=data:application/json;base64,${nothing}`,
      loader: "js",
    }));
  },
};

/**
 * The same source map with each line on its own: a debugger reads the whole one, which takes Node the better part of a second, and a stack needs a
 * few lines.
 */
function writeLines(file) {
  const { sources, mappings } = JSON.parse(readFileSync(file, "utf8"));
  const lines = decode(mappings).map((segments) => {
    // No line comes from two files.
    const source = segments.find(([, one]) => one !== undefined)?.[1];
    if (source === undefined || sources[source].includes("node_modules/")) return 0;
    return [source, encode([segments.map(([column, , line, from]) => [column, 0, line, from])])];
  });
  writeFileSync(file.replace(/js\.map$/, "lines.json"), JSON.stringify({ sources, lines }));
}

/** A worker is ended from outside, so it keeps its compiled code as soon as it has made runs. */
const keeping = "all.hooks.afterBatch = loader.keepCompiled;";

/** Replaces compiled modules by modules that export the same names from the bundle. */
async function openDoors(root, folder) {
  const { room, give } = createRequire(import.meta.url)(join(folder, "load.cjs"));
  give("vitest", { expect: { extend() {} } });
  for (const name of [...doors, ...shared]) {
    const file = doors.includes(name) ? join(root, "dist", name.replace(/\.ts$/, ".js")) : join(folder, `${name}.js`);
    const loader = JSON.stringify(
      relative(dirname(file), join(folder, "load.cjs"))
        .replaceAll("\\", "/")
        .replace(/^(?!\.)/, "./"),
    );
    // An import of a CommonJS file would first start Node's lexer to look for its exports.
    const lines = ['import { createRequire } from "node:module";', `const loader = createRequire(import.meta.url)(${loader});`];
    if (name === "harness/cli.ts") lines.unshift("#!/usr/bin/env node");
    if (name === "harness/vitest.ts") lines.push('import * as vitest from "vitest";', 'loader.give("vitest", vitest);');
    const isWorker = name === "harness/campaign/executors/worker.ts";
    lines.push(`const all = loader.room(${JSON.stringify(name)});`);
    if (isWorker) lines.push(keeping);
    // It begins to work as soon as it is loaded.
    const exported = isWorker ? [] : Object.keys(room(name)).filter((key) => key !== "default");
    if (exported.length > 0) {
      // Zod exports `catch` and other words that no variable may have.
      lines.push(`const { ${exported.map((key, i) => `${key}: _${i}`).join(", ")} } = all;`);
      lines.push(`export { ${exported.map((key, i) => `_${i} as ${key}`).join(", ")} };`);
    }
    if (shared.includes(name)) lines.push("export default all.default;");
    writeFileSync(file, `${lines.join("\n")}\n`);
  }
}

/**
 * Bundles the program and its libraries into one script, dist/bundle/seedquake.js. Node then starts with three files instead of several
 * hundred, and so does every worker. It is a script and no ES module, because V8 can save the compiled code of a script (loader.ts).
 */

import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { relative } from "node:path";
import { decode } from "@jridgewell/sourcemap-codec";
import { build, type Plugin } from "esbuild";
import { bundleDomLibrary } from "./dom-library.ts";
import { entries, loaderFile } from "./entries.ts";
import { bundleLibraries, linkClients, loadOnDemand } from "./libraries.ts";

/** Loaded from node_modules, and only when they are needed. */
const external = ["esbuild", "libpg-query", "pino", "vitest"];

/** Returns the paths of the files that went into it. */
export async function bundleProgram(): Promise<readonly string[]> {
  // With the code cache, which belongs to the old bundle.
  rmSync("dist/bundle", { recursive: true, force: true });
  const common = { bundle: true, format: "cjs", platform: "node", target: "node26", logLevel: "warning" } as const;
  // The ES modules of libraries have no wrapper around each file.
  const preferModules = { conditions: ["import", "module"], mainFields: ["module", "main"] };
  // For the size of the package. Names stay, for stacks. Node prints the whole line of an uncaught error, so lines are kept short.
  const compact = { minifyWhitespace: true, lineLimit: 160 };
  // Each entry point is a function, so that only the modules that it needs are evaluated.
  const table = entries.map(({ source }) => `"${source}": () => require("${source}")`);
  const { metafile } = await build({
    ...common,
    stdin: { contents: `module.exports = {\n${table.join(",\n")}\n};`, resolveDir: ".", sourcefile: "entries.js" },
    outfile: "dist/bundle/seedquake.js",
    ...preferModules,
    // For a debugger in a checkout. The package has no sources, and so not this map.
    sourcemap: true,
    sourcesContent: false,
    metafile: true,
    external,
    // A script has neither import() nor import.meta. The loader passes what stands in for them.
    supported: { "dynamic-import": false },
    // write-file-atomic hashes `__filename` into its temporary names.
    define: { __filename: "__url", "import.meta.url": "__url", "import.meta.resolve": "__addressOfLibrary" },
    banner: {
      js: [
        "(function (module, require, __import, __url, __addressOf) {",
        "const __addressOfLibrary = (name) => __addressOf(name + '.js');",
        // The global is a getter, which each simulated system call would invoke several times.
        "const { Buffer } = globalThis;",
      ].join(" "),
    },
    footer: { js: "})" },
    plugins: [importsByLoader, ownAddresses, lazyLogger, loadOnDemand("dist/bundle"), englishOnly, unmappedLibraries],
  });
  writeLineTable();
  await build({ ...common, entryPoints: ["harness/dev/build/loader.ts"], outfile: loaderFile });
  // Each is a process of its own in every live run, which would take longer to load all of seedquake.
  const helpers = {
    supervisor: "hosts/live/supervisor/main",
    preload: "hosts/live/inside/preload",
    client: "hosts/live/inside/client",
    stub: "hosts/live/inside/stub",
    observer: "web/learner/live/agent",
    "race-supervisor": "web/test-suites/supervisor/main",
    "race-agent": "web/test-suites/agents/node/main",
    "race-setup": "web/test-suites/setup/node-guard",
  };
  const entryPoints = Object.entries(helpers).map(([name, path]) => ({
    in: `harness/${path}.ts`,
    out: `live-${name}`,
  }));
  // The same holds for the threads of WebAssembly processes.
  entryPoints.push(
    { in: "harness/hosts/wasi/guest/main.ts", out: "wasi-guest" },
    { in: "harness/hosts/wasi/guest/stack-reader.ts", out: "wasi-stack-reader" },
  );
  const ofHelpers = await build({
    ...common,
    ...compact,
    entryPoints,
    external,
    outdir: "dist/bundle",
    outExtension: { ".js": ".cjs" },
    metafile: true,
    plugins: [loadOnDemand("dist/bundle"), englishOnly],
  });
  const ofLibraries = await bundleLibraries({ ...common, ...preferModules, ...compact });
  const ofDom = await bundleDomLibrary();
  await linkClients();
  return [...Object.keys(metafile.inputs), ...Object.keys(ofHelpers.metafile.inputs), ...ofLibraries, ...ofDom];
}

/** Replaces the one module that calls import() with a computed address. */
const importsByLoader: Plugin = {
  name: "imports-by-loader",
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]project[\\/]import-module\.ts$/ }, () => ({ contents: "export const importModule = __import;" }));
  },
};

/** A source finds the files beside it by `import.meta.url`, so it gets the address of its own place in dist/, not that of the bundle. */
const ownAddresses: Plugin = {
  name: "own-addresses",
  setup({ onLoad }) {
    onLoad({ filter: /\.ts$/, namespace: "file" }, ({ path }) => {
      const source = readFileSync(path, "utf8");
      if (!source.includes("import.meta.url")) return undefined;
      const place = `../${relative(".", path).replaceAll("\\", "/").slice(0, -".ts".length)}.js`;
      // In the first line, so that all lines keep their numbers. A "#!" there becomes a comment.
      const declaration = `const __url = __addressOf(${JSON.stringify(place)});${source.startsWith("#!") ? "//" : ""}`;
      return { loader: "ts", contents: declaration + source };
    });
  },
};

/** Most commands write no log, so pino is loaded from node_modules at its first call. */
const lazyLogger: Plugin = {
  name: "lazy-logger",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^pino$/, namespace: "file" }, ({ path }) => ({ path, namespace: "lazy" }));
    onLoad({ filter: /./, namespace: "lazy" }, () => ({
      contents: 'export const pino = (...args) => require("pino").pino(...args);',
    }));
  },
};

/** Leaves out zod's translations, which are a twentieth of the bundle. It imports its English messages by another path. */
const englishOnly: Plugin = {
  name: "english-only",
  setup({ onLoad }) {
    onLoad({ filter: /[\\/]zod[\\/]v4[\\/]locales[\\/]index\.js$/ }, () => ({ contents: "export {};" }));
  },
};

/** Gives each file of a library an empty source map. Nobody looks up their lines, and without them ours is read in a fraction of the time. */
const unmappedLibraries: Plugin = {
  name: "unmapped-libraries",
  setup({ onLoad }) {
    const empty = Buffer.from('{"version":3,"sources":["library"],"names":[],"mappings":"AAAA"}').toString("base64");
    onLoad({ filter: /[\\/]node_modules[\\/].*\.[cm]?js$/ }, ({ path }) => ({
      contents: `${readFileSync(path, "utf8")}\n//# sourceMappingURL=data:application/json;base64,${empty}`,
      loader: "js",
    }));
  },
};

/**
 * Writes where each line of the bundle comes from, for the places that traces and stacks name (project/written-stacks.ts). Each line can be
 * decoded on its own: a stack needs a few, and the whole source map would take Node the better part of a second.
 */
function writeLineTable(): void {
  const map = readFileSync("dist/bundle/seedquake.js.map", "utf8");
  const { sources, mappings } = JSON.parse(map) as { readonly sources: readonly string[]; readonly mappings: string };
  const lines = decode(mappings).map((all, at) => {
    const segments = all.filter((segment) => segment.length !== 1);
    // No line comes from two files.
    const source = segments[0]?.[1];
    if (source === undefined || sources[source]!.includes("node_modules/")) return 0;
    // Distances repeat where places would not, which makes the table small. Exact columns would triple it.
    const shifts = segments.map(([column, , line, from]) => [column, line - at, from - column] as const);
    const changes = shifts.filter(([, down], i) => down !== shifts[i - 1]?.[1]);
    return [source, ...changes.flat()];
  });
  writeFileSync("dist/bundle/seedquake.lines.jsonl", [sources, ...lines].map((one) => JSON.stringify(one)).join("\n"));
}

/**
 * Libraries that are loaded on demand. Most commands never use them, and in the main bundle they would slow down every start.
 *
 * Each becomes one file in dist/harness/libraries/. A source imports it by its usual name, and the build replaces that import by a
 * *facade*: a module with a getter for each export, which loads the library when the first export is read. So a module must use such an
 * import only inside functions. The file of a library is itself a facade around its code, because a simulated client imports it in every
 * process of every run.
 */

import { readFileSync, rmSync } from "node:fs";
import { posix } from "node:path";
import { type BuildOptions, build, type Plugin } from "esbuild";
import { globSync } from "tinyglobby";

export const onDemandLibraries: readonly string[] = [
  "@peculiar/asn1-schema",
  "@peculiar/asn1-x509",
  "@prometheus-io/lezer-promql",
  "bson",
  "dotenv",
  "entities/decode",
  "eventsource-parser",
  "http-parser-js",
  "open",
  "parse5",
  "postal-mime",
  "proper-lockfile",
  "protobufjs",
  "tough-cookie",
];

const folder = "dist/harness/libraries";
const filter = new RegExp(`^(?:${onDemandLibraries.join("|")})$`);

/** The path of a library's file, from the top of the package. */
export const fileOfLibrary = (name: string): string => `${folder}/${name.replace("@", "").replaceAll("/", "-")}.cjs`;

/**
 * Returns the text of a facade. `load` is an expression for the exports of the library. A facade is a CommonJS module, so it is also its
 * own default export: it can be called like that of the library, and has the same properties.
 */
async function facadeOf(library: string, load: string): Promise<string> {
  const all = await import(library);
  const found = new Set([...Object.keys(all), ...Object.getOwnPropertyNames(all.default ?? {})]);
  const names = [...found].filter((name) => /^(?!__|default$|prototype$)\w+$/.test(name) && !(name in Function.prototype));
  return `let library;
    const main = () => (library ??= ${load}).default ?? library;
    module.exports = (...args) => main()(...args);
    for (const name of ${JSON.stringify(names)})
      Object.defineProperty(module.exports, name, { get: () => main()[name] ?? library[name] });`;
}

/** Replaces the imports of these libraries in a build whose output is in `outputFolder`. */
export function loadOnDemand(outputFolder: string): Plugin {
  return {
    name: "load-on-demand",
    setup({ onResolve, onLoad, initialOptions }) {
      const isModule = initialOptions.format === "esm";
      // Standard input is the facade inside a library's own file.
      onResolve({ filter, namespace: "file" }, ({ path, importer }) =>
        importer === "<stdin>" ? undefined : { path, namespace: "facade" },
      );
      onLoad({ filter, namespace: "facade" }, async ({ path }) => {
        const file = `./${posix.relative(outputFolder, fileOfLibrary(path))}`;
        return { contents: await facadeOf(path, `require("${file}")${isModule ? ".default" : ""}`) };
      });
      // An ES module has no `require`, so it gets the file through a module that imports it.
      onResolve({ filter: /./, namespace: "facade" }, ({ path }) => ({ path, namespace: "importer", external: !isModule }));
      onLoad({ filter: /./, namespace: "importer" }, ({ path }) => ({ contents: `export { default } from "${path}";` }));
      onResolve({ filter: /./, namespace: "importer" }, ({ path }) => ({ path, external: true }));
    },
  };
}

/** Cookies are only parsed, so tough-cookie does not need its large list of public suffixes. */
const withoutSuffixes: Plugin = {
  name: "without-suffixes",
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^tldts$/ }, ({ path }) => ({ path, namespace: "empty" }));
    onLoad({ filter: /./, namespace: "empty" }, () => ({ contents: "export const getDomain = () => null;" }));
  },
};

/** Writes the file of each library. One that imports another shares its file. Returns the paths of the files that went into them. */
export async function bundleLibraries(options: BuildOptions): Promise<readonly string[]> {
  rmSync(folder, { recursive: true, force: true });
  const inputs = onDemandLibraries.map(async (name) => {
    const stdin = { contents: await facadeOf(name, `require("${name}")`), resolveDir: "." };
    const { metafile } = await build({
      ...options,
      stdin,
      outfile: fileOfLibrary(name),
      metafile: true,
      plugins: [loadOnDemand(folder), withoutSuffixes],
    });
    return Object.keys(metafile.inputs);
  });
  return (await Promise.all(inputs)).flat();
}

/** The built-in clients are shipped as single modules. Compiles those again that import a library, which the package does not install. */
export async function linkClients(): Promise<void> {
  const keepModules: Plugin = {
    name: "keep-modules",
    setup: ({ onResolve }) =>
      onResolve({ filter: /^\..*\.ts$/, namespace: "file" }, ({ path, kind }) =>
        kind === "entry-point" ? undefined : { path: path.replace(/ts$/, "js"), external: true },
      ),
  };
  for (const source of globSync("harness/hosts/clients/**/*.ts", { ignore: ["**/*.test.ts", "**/testing/**"] })) {
    const text = readFileSync(source, "utf8");
    if (!/^import (?!type )[^;]* from "(?!\.|node:)/m.test(text)) continue;
    const outdir = posix.dirname(`dist/${source}`);
    const plugins = [loadOnDemand(outdir), keepModules];
    await build({ entryPoints: [source], outdir, bundle: true, format: "esm", platform: "node", logLevel: "warning", plugins });
  }
}

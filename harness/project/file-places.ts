/** Gives bundled files their original `import.meta.url` and `__dirname`, and a `require` for Node's built-in modules. */

import { readFileSync } from "node:fs";
import { extname, relative } from "node:path";
import { pathToFileURL } from "node:url";
import type { Loader, Plugin, transform as Transform } from "esbuild";

/**
 * The first lines of a bundle, with the folder that its files are found from. They stand apart from the bundle itself, whose hash must not depend on
 * the machine.
 */
export function preludeFor(folder: string): string {
  const root = pathToFileURL(`${folder}/`).href;
  return [
    'import { createRequire as seedquakeRequire } from "node:module";',
    'import { fileURLToPath as seedquakePath } from "node:url";',
    `const seedquakeFile = (name) => new URL(name, ${JSON.stringify(root)}).href;`,
    `const require = seedquakeRequire(${JSON.stringify(root)});`,
    "",
  ].join("\n");
}

const loaders: Readonly<Record<string, Loader>> = {
  ".ts": "ts",
  ".mts": "ts",
  ".cts": "ts",
  ".tsx": "tsx",
  ".jsx": "jsx",
};
const ownPlace = /\bimport\.meta\.(?:url|dirname|filename)\b|\b__(?:dirname|filename)\b/;

/** Replaces what a file says of its own place by the place of its source. @param transform esbuild's, which is loaded only when it is needed */
export const filePlaces = (transform: typeof Transform): Plugin => ({
  name: "file-places",
  setup({ onLoad }) {
    onLoad({ filter: /\.[cm]?[jt]sx?$/ }, async ({ path, namespace }) => {
      if (namespace !== "file") return undefined;
      const text = readFileSync(path, "utf8");
      if (!ownPlace.test(text)) return undefined;
      const name = JSON.stringify(relative(process.cwd(), path).split(/[\\/]/).map(encodeURIComponent).join("/"));
      const { code } = await transform(text, {
        loader: loaders[extname(path)] ?? "js",
        sourcefile: path,
        sourcemap: "inline",
        sourcesContent: false,
        target: "node26",
        define: {
          "import.meta.url": "seedquakeUrl",
          "import.meta.filename": "seedquakeFilename",
          "import.meta.dirname": "seedquakeDirname",
          __filename: "seedquakeFilename",
          __dirname: "seedquakeDirname",
        },
        banner: `const seedquakeUrl = seedquakeFile(${name}), seedquakeFilename = seedquakePath(seedquakeUrl), seedquakeDirname = seedquakePath(new URL(".", seedquakeUrl)).replace(/(.)[\\\\/]$/, "$1");`,
      });
      return { contents: code, loader: "js" };
    });
  },
});

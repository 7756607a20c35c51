/** Joins happy-dom into one script, which each load of a page with a DOM evaluates. See hosts/browser/dom/library.ts. */

import { build, type Plugin } from "esbuild";
import { fileOfLibrary } from "./libraries.ts";

/** It is not among `onDemandLibraries`, which a process evaluates only once, and with the real modules of Node.js. */
export const domLibraryFile: string = fileOfLibrary("happy-dom");

const entry = `export { GlobalWindow, EventTarget, PropertySymbol } from "happy-dom";
  export { default as WindowBrowserContext } from "happy-dom/lib/window/WindowBrowserContext.js";`;

/** The simulation provides these modules, so that the library has the page's events, and can reach neither the network nor the disk. */
const provided: Plugin = {
  name: "provided",
  setup({ onResolve }) {
    onResolve({ filter: /\/Event\.js$/ }, () => ({ path: "event", external: true }));
    onResolve({ filter: /^(?:ws|buffer-image-size)$/ }, ({ path }) => ({ path, external: true }));
  },
};

/** Returns the paths of the files that went into it. */
export async function bundleDomLibrary(): Promise<readonly string[]> {
  const { metafile } = await build({
    stdin: { contents: entry, resolveDir: "." },
    outfile: domLibraryFile,
    bundle: true,
    platform: "node",
    format: "cjs",
    target: "node26",
    // Pages read the names of its classes.
    minifyWhitespace: true,
    minifySyntax: true,
    lineLimit: 200,
    legalComments: "none",
    metafile: true,
    logLevel: "warning",
    plugins: [provided],
  });
  return Object.keys(metafile.inputs);
}

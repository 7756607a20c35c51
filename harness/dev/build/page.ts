/** Bundles the script and the style that every HTML report carries. */

import { build } from "esbuild";

/** Returns the paths of the files that went into them. */
export async function bundlePage(): Promise<readonly string[]> {
  const { metafile } = await build({
    entryPoints: ["main.tsx", "style.css"].map((file) => ({ in: `harness/report/page/${file}`, out: "page" })),
    outdir: "dist/harness/report/page",
    bundle: true,
    minify: true,
    charset: "utf8",
    format: "iife",
    target: ["chrome117", "firefox119", "safari17.4"],
    jsx: "automatic",
    jsxImportSource: "preact",
    metafile: true,
    logLevel: "warning",
  });
  return Object.keys(metafile.inputs);
}

/** The source maps that a build has written beside its scripts. A script need not name its map, as with Vite's `sourcemap: "hidden"`. */

import { existsSync, readFileSync } from "node:fs";
import { basename, dirname, resolve } from "node:path";
import { pathToFileURL } from "node:url";
import { orElse } from "../../../text/or-else.ts";
import { isOfUser } from "../../nodejs/modules/bundle.ts";

/** Whether one of these files has a map, and is not in a package. */
export function hasOwnMap(files: IteratorObject<string>): boolean {
  const namesMap = (file: string): boolean => orElse(() => readFileSync(file, "utf8"), "").includes("sourceMappingURL=");
  return files.some((file) => isOfUser(file) && (existsSync(`${file}.map`) || namesMap(file)));
}

/** `text` with the comment that leads esbuild to the map of `file`. */
export function withMapComment(text: string, file: string): string {
  const isHidden = /\.m?js$/.test(file) && existsSync(`${file}.map`) && !text.includes("sourceMappingURL=");
  return isHidden ? `${text}\n//# sourceMappingURL=${encodeURIComponent(basename(file))}.map` : text;
}

/** For a script that runs as it is: its map as JSON, with the URLs of its sources. Undefined if it has no valid one. */
export function mapBeside(file: string): string | undefined {
  return orElse(() => {
    const { sources, sourceRoot = "", mappings, names } = JSON.parse(readFileSync(`${file}.map`, "utf8"));
    const urls = (sources as string[]).map((source) => pathToFileURL(resolve(dirname(file), sourceRoot, source)).href);
    return JSON.stringify({ version: 3, sources: urls, mappings, names });
  }, undefined);
}

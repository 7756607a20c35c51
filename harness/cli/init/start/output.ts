/** Picks from the output of a server that has failed what explains the failure. */

import { stripVTControlCharacters } from "node:util";

const max = { lines: 12, frames: 4, length: 300 };
const isFrame = (line: string): boolean => /^\s+at /.test(line);

/**
 * The last lines, indented, and the last error before them if they have none. Of each stack it keeps the first frames in the project's own
 * files, as "(src/db.ts:4)". `project`: its absolute path.
 */
export function excerptOf(printed: string, project: string): string[] {
  let frames = 0;
  const lines = stripVTControlCharacters(printed)
    .replaceAll("file://", "")
    .replaceAll(`${project}/`, "")
    // A real process runs in a copy of the project.
    .replace(/(?<=^|[\s('"])\/[^\s('"]*?\/seedquake-[^\s('"]*?\/app\//gm, "")
    .replace(/(?<=^|[\s('"])\/[^\s('"]*\/seedquake-live-\w+/gm, "<run>")
    .split("\n")
    .flatMap((line) => {
      if (!isFrame(line)) {
        frames = 0;
        return /^[\s^{}[\],]*$|^Node\.js v\d/.test(line) ? [] : line;
      }
      const [, caller = "", place] = /^\s+at (?:(.*) \(|async )?([^\s/(](?!.* \(\/)[^:]*:\d+):\d+\)?(?: \{)?$/.exec(line) ?? [];
      return place === undefined || place.includes("node_modules") || ++frames > max.frames
        ? []
        : `  at ${caller && `${caller} `}(${place})`;
    })
    .filter((line, i, all) => line !== all[i - 1]);
  const error = lines.findLastIndex((line) => /^(?=\S).*(?:Error|Exception)\b.*: /.test(line));
  const half = max.lines / 2;
  const shown =
    error >= 0 && error < lines.length - max.lines
      ? [...lines.slice(error, error + half), "...", ...lines.slice(-half)]
      : lines.slice(-max.lines);
  return shown.map((line) => `  ${line.slice(0, max.length)}`);
}

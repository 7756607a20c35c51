/** Detects a counterexample or a story that the user has edited in a report folder, by the checksums that are written with the folder. */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { withLf } from "../text/line-ends.ts";
import { orElse } from "../text/or-else.ts";
import { raceFileName } from "./words/names.ts";

/** The file with the checksums, in the format of `sha256sum`. */
export const checksumsName = ".checksums";

/** The files of a report that users work on. */
const editable = ["counterexample.yaml", "fails.yaml", raceFileName, "story.txt"];

/** A line for each editable file of the folder. Git may convert the line ends of a report that is committed. */
function checksumLines(folder: string): string[] {
  return editable.flatMap((name) => {
    const text = orElse(() => readFileSync(join(folder, name), "latin1"), undefined);
    return text === undefined ? [] : `${createHash("sha256").update(withLf(text), "latin1").digest("hex")}  ${name}`;
  });
}

/** The text of the checksum file for a folder that has just been written. */
export function checksumsOf(folder: string): string {
  return checksumLines(folder)
    .map((line) => `${line}\n`)
    .join("");
}

/** Whether replacing the folder could lose an edit. That is also the case without checksums, as in a folder of an earlier release. */
export function mayBeEdited(folder: string): boolean {
  const recorded = orElse(() => readFileSync(join(folder, checksumsName), "utf8"), "");
  return checksumLines(folder).some((line) => !recorded.includes(line));
}

/** Detects a counterexample or a story that the user has edited in a report folder, by the checksums that are written with the folder. */

import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { withLf } from "../text/line-ends.ts";
import { orElse } from "../text/or-else.ts";
import { raceFileName } from "./words/names.ts";

/** The file with the checksums, in the format of `sha256sum`. */
export const checksumsName = ".checksums";

/** The files of a report that users work on. */
const editable = ["counterexample.yaml", "fails.yaml", raceFileName, "story.txt"];

/** Undefined if the file cannot be read. Git may convert the line ends of a report that is committed. */
function checksumOf(file: string): string | undefined {
  return orElse(
    () =>
      createHash("sha256")
        .update(withLf(readFileSync(file, "latin1")), "latin1")
        .digest("hex"),
    undefined,
  );
}

/** A line for each editable file of the folder. */
function checksumLines(folder: string): string[] {
  return editable.flatMap((name) => {
    const checksum = checksumOf(join(folder, name));
    return checksum === undefined ? [] : `${checksum}  ${name}`;
  });
}

const recordedIn = (folder: string): string => orElse(() => readFileSync(join(folder, checksumsName), "utf8"), "");

/** The text of the checksum file for a folder that has just been written. */
export function checksumsOf(folder: string): string {
  return checksumLines(folder)
    .map((line) => `${line}\n`)
    .join("");
}

/** Whether replacing the folder could lose an edit. That is also the case without checksums, as in a folder of an earlier release. */
export function mayBeEdited(folder: string): boolean {
  const recorded = recordedIn(folder);
  return checksumLines(folder).some((line) => !recorded.includes(line));
}

/** Whether this file of a report folder, under whatever name, has contents that were written with that folder. */
export function isUnedited(file: string): boolean {
  const checksum = checksumOf(file);
  return checksum !== undefined && recordedIn(dirname(file)).includes(checksum);
}

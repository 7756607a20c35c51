/** Shows cheaply whether a path has changed between two moments. The Python agent writes the same text. */

import fs from "node:fs";

/** From before any test has mocked it. */
const { lstatSync } = fs;

export function stampOf(path: string): string {
  try {
    const stat = lstatSync(path, { bigint: true });
    return stat.isDirectory() ? "folder" : `${stat.ino} ${stat.size} ${stat.mtimeNs}`;
  } catch {
    return "absent";
  }
}

/** Finds the saved files of earlier runs without isolation that were killed before they could restore them. */

import { createHash } from "node:crypto";
import { readdirSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

/** The path of a journal's folder begins with this. The pid of its supervisor follows. */
export const journalPrefix = (project: string): string =>
  join(tmpdir(), `seedquake-journal-${createHash("sha256").update(project).digest("hex").slice(0, 8)}-`);

function isAbandoned(folder: string, pid: number): boolean {
  try {
    return readdirSync(folder).some((name) => name.startsWith("copy-")) && !process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === "ESRCH";
  }
}

/** The folders of this project that hold copies of files, and whose supervisor has gone. */
export function abandonedJournals(project: string): string[] {
  const prefix = basename(journalPrefix(project));
  return readdirSync(tmpdir())
    .filter(
      (name) => name.startsWith(prefix) && isAbandoned(join(tmpdir(), name), Number.parseInt(name.slice(prefix.length), 10)),
    )
    .map((name) => join(tmpdir(), name));
}

/** A folder that lasts for one test. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, realpathSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";

export function scratchFolder(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-inspect-")));
  // Node 20 cannot remove names that are not UTF-8.
  onTestFinished(() => void execFileSync("/bin/rm", ["-rf", folder]));
  return folder;
}

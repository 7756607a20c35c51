/** A folder that lasts for one test. */

import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { onTestFinished } from "vitest";

export function scratchFolder(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-inspect-")));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

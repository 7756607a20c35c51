/** Writes the pages of failing apps with the command line, which bundles them. Each takes seconds, so it is written when a test first opens it. */

import { spawnSync } from "node:child_process";
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { vi } from "vitest";
import { apps, cli, folder, root } from "./examples.ts";

export async function provideAppPages(name: keyof typeof apps): Promise<void> {
  const out = join(folder, name);
  const done = `${out}.done`;
  // This returns a path only to the caller that creates the folder, and files in other workers wait for it.
  if (mkdirSync(out, { recursive: true }) !== undefined) {
    const args = [cli, "run", ...apps[name], "--workers", "1", "--out", out];
    const { stdout, stderr } = spawnSync(process.execPath, args, { cwd: root, encoding: "utf8" });
    writeFileSync(done, stdout + stderr);
  }
  await vi.waitUntil(() => existsSync(done), { timeout: 900_000, interval: 200 });
}

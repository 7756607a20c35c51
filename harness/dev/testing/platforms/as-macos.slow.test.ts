/** `npm test` where seedquake sees macOS: no /proc, a temporary folder behind a symbolic link, and hardly any programs. */

import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, expect, it } from "vitest";

const root = join(import.meta.dirname, "../../../..");
const folder = mkdtempSync(join(tmpdir(), "seedquake-macos-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

beforeAll(() => {
  for (const name of ["bin", "private"]) mkdirSync(join(folder, name));
  symlinkSync("private", join(folder, "var"));
  // npm runs its scripts with sh.
  for (const name of ["node", "npm", "git", "sh"])
    symlinkSync(execFileSync("sh", ["-c", `command -v ${name}`], { encoding: "utf8" }).trim(), join(folder, "bin", name));
});

it.each(["1/4", "2/4", "3/4", "4/4"])("passes shard %s of the fast tests", (shard) => {
  const env = {
    HOME: folder,
    NO_COLOR: "1",
    CI: "true",
    PATH: join(folder, "bin"),
    TMPDIR: join(folder, "var"),
    NODE_OPTIONS: `--require ${JSON.stringify(join(import.meta.dirname, "as-macos.cjs"))}`,
  };
  const { status, stdout, stderr } = spawnSync("npm", ["test", "--", "--shard", shard], {
    cwd: root,
    env,
    encoding: "utf8",
    maxBuffer: 1e9,
  });
  expect(status, `${stdout.slice(-2_000)}${stderr.slice(-20_000)}`).toBe(0);
  expect(stdout).toMatch(/Tests +\d{3,} passed/);
});

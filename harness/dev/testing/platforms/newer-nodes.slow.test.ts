/** `npm test`, and what else depends on the version of Node.js, on version 24 and on the newest release. */

import { execSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { installNode, newestNode } from "../packages.ts";

const root = join(import.meta.dirname, "../../../..");
const folder = mkdtempSync(join(tmpdir(), "seedquake-newer-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const versions = ["24", newestNode];
const binaries = new Map<string, string>();
/** npm looks for its settings, such as the certificates of a registry, beside the binary of Node.js. */
const npmSettings = { npm_config_globalconfig: execSync("npm config get globalconfig", { encoding: "utf8" }).trim() };

/** Returns the output of a command that must succeed. */
function runOn(version: string, command: string, ...args: string[]): string {
  if (!binaries.has(version)) binaries.set(version, installNode(version, folder));
  // With a part of the full run, vitest would find none of the fast tests.
  const own = { NO_COLOR: "1", SEEDQUAKE_PART: "", SEEDQUAKE_RESULTS: "", SEEDQUAKE_ALL: "" };
  const env = {
    ...process.env,
    ...npmSettings,
    ...own,
    PATH: `${dirname(binaries.get(version)!)}${delimiter}${process.env["PATH"]}`,
  };
  const { status, stdout, stderr } = spawnSync(command, args, { cwd: root, env, encoding: "utf8", maxBuffer: 1e9 });
  expect(status, `${stdout.slice(-4_000)}${stderr.slice(-20_000)}`).toBe(0);
  return stdout;
}

describe.each(versions)("Node.js %s", (version) => {
  it("is what the commands run on", () => {
    const major = Number(runOn(version, "node", "-p", "parseInt(process.versions.node)"));
    expect(version === newestNode ? major > 24 : major === 24).toBe(true);
  });

  it.each(["1/2", "2/2"])("passes shard %s of the fast tests", (shard) => {
    expect(runOn(version, "npm", "test", "--", "--shard", shard)).toMatch(/Tests +\d{3,} passed/);
  });

  it("passes the comparisons with Node's own globals and modules", () => {
    expect(runOn(version, "npm", "run", "test:builtins")).toMatch(/Tests +\d{2,} passed/);
  });
});

describe("outside data", () => {
  const cases = join(process.env["SEEDQUAKE_CASES"] ?? join(root, "../shared/cases"), "connections");
  // Skipped where the cases are absent.
  it.skipIf(!existsSync(cases)).each(versions)("the cases of connections and timers are right on Node.js %s", (version) => {
    expect(runOn(version, "bash", join(cases, "run.sh"))).toMatch(/^(\d+) of \1 right$/m);
  });
});

/** `npm test`, and what else depends on the version of Node.js, on the newest release if that is a later major version. */

import { execSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { delimiter, dirname, join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { installNewerNode } from "../packages.ts";

const root = join(import.meta.dirname, "../../../..");
const folder = mkdtempSync(join(tmpdir(), "seedquake-newer-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const binary = installNewerNode(folder);
/** npm looks for its settings, such as the certificates of a registry, beside the binary of Node.js. */
const npmSettings = { npm_config_globalconfig: execSync("npm config get globalconfig", { encoding: "utf8" }).trim() };

/** Returns the output of a command that must succeed. */
function runOnNewer(command: string, ...args: string[]): string {
  // With a part of the full run, vitest would find none of the fast tests.
  const own = { NO_COLOR: "1", SEEDQUAKE_PART: "", SEEDQUAKE_RESULTS: "", SEEDQUAKE_ALL: "" };
  const env = {
    ...process.env,
    ...npmSettings,
    ...own,
    PATH: `${dirname(binary!)}${delimiter}${process.env["PATH"]}`,
  };
  const { status, stdout, stderr } = spawnSync(command, args, { cwd: root, env, encoding: "utf8", maxBuffer: 1e9 });
  expect(status, `${stdout.slice(-4_000)}${stderr.slice(-20_000)}`).toBe(0);
  return stdout;
}

describe.skipIf(binary === undefined)("a newer Node.js", () => {
  it("is what the commands run on", () => {
    expect(Number(runOnNewer("node", "-p", "parseInt(process.versions.node)"))).toBeGreaterThan(
      Number.parseInt(process.versions.node, 10),
    );
  });

  it.each(["1/2", "2/2"])("passes shard %s of the fast tests", (shard) => {
    expect(runOnNewer("npm", "test", "--", "--shard", shard)).toMatch(/Tests +\d{3,} passed/);
  });

  it("passes the comparisons with Node's own globals and modules", () => {
    expect(runOnNewer("npm", "run", "test:builtins")).toMatch(/Tests +\d{2,} passed/);
  });
});

describe("outside data", () => {
  const cases = join(process.env["SEEDQUAKE_CASES"] ?? join(root, "../shared/cases"), "connections");
  it.skipIf(binary === undefined || !existsSync(cases))(
    "the cases of connections and timers are correct on a newer Node.js",
    () => {
      expect(runOnNewer("bash", join(cases, "run.sh"))).toMatch(/^(\d+) of \1 right$/m);
    },
  );
});

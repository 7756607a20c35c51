/**
 * The counterexamples and the baseline that 0.8.0 to 0.12.0 wrote for servers that do not recover.
 */

import { execFileSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../../../hosts/go/native/target.ts";
import { lacks } from "../../../hosts/live/databases/testing/servers.ts";
import { type } from "../command.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
// The folder of 0.11.0 also has a protocol's baseline.json, which that of 0.8.0 must replace.
for (const version of ["0.12.0", "0.11.0", "0.10.0", "0.9.0", "0.8.0"])
  cpSync(join(import.meta.dirname, "../released", version), folder, { recursive: true });
mkdirSync(join(folder, "node_modules"));
symlinkSync(join(import.meta.dirname, "../../../.."), join(folder, "node_modules/seedquake"), "junction");
afterAll(() => rmSync(folder, { recursive: true }));

async function expectCommand(command: string, expectedStatus: number, ...texts: string[]): Promise<void> {
  const { status, out, err } = await type(folder, ...command.split(" "));
  const output = `${out} ${err}`.replace(/\s+/g, " ");
  for (const text of texts) expect(output).toContain(text);
  expect(status, output).toBe(expectedStatus);
}

function testFiles(server: string, bugs: Readonly<Record<string, readonly string[]>>): void {
  it.each(Object.entries(bugs))("the counterexample %s still shows its bug", (name, texts) =>
    expectCommand(`replay counterexamples/${server}.${name}.yaml --futures 1`, 1, ...texts),
  );

  it.each(Object.keys(bugs))("the baseline of %s opens, and asks for an update", (name) =>
    expectCommand(
      `run ${server}.yaml --case ${name} --baseline baseline.json --workers 1 --futures 1`,
      3,
      "rule earlier-version",
    ),
  );
}

describe.skipIf(unsupportedPlatform() !== undefined || lacks("gcc"))("the files of a C server:", () => {
  beforeAll(() => void execFileSync("gcc", ["-g", "-w", "ids.c", "-o", "ids"], { cwd: folder }));

  testFiles("c", {
    hangs: ["it still does not listen on port 7000, as it does without faults"],
    loops: ["ids2 cannot be restarted", "the index is stale"],
    errors: ["although both servers succeed without faults"],
  });
});

describe("the files of a Node.js server:", () => {
  testFiles("node", {
    hangs: ["liveness is violated"],
    errors: ["liveness is violated"],
  });
  testFiles("unused", { hangs: ["it still does not listen on any port, as it does without faults"] });
});

describe("the files of 0.9.0 for the same Node.js server:", () => {
  it.each(["errors", "hangs"])("the counterexample %s still shows its bug", (name) =>
    expectCommand(`replay counterexamples-0.9.0/node.${name}.yaml --futures 1`, 1, "liveness is violated"),
  );

  it("the baseline asks for an update", () =>
    expectCommand(
      "run node.yaml --case errors --baseline baseline-0.9.0.json --workers 1 --futures 1",
      3,
      "rule earlier-version",
    ));
});

describe.each(["0.10.0", "0.11.0", "0.12.0"])("the files of %s for the same Node.js server:", (version) => {
  it("the counterexample still shows its bug", () =>
    expectCommand(`replay counterexamples-${version}/node.errors.yaml --futures 1`, 1, "liveness is violated"));

  it("the baseline matches if it has symptoms, and otherwise asks for an update", () => {
    const [status, text] = version === "0.12.0" ? [0, "1 known"] : [3, "rule earlier-version"];
    return expectCommand(`run node.yaml --case errors --baseline baseline-${version}.json --workers 1 --futures 1`, status, text);
  });
});

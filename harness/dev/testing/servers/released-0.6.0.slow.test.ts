/** Counterexamples of Go servers as 0.6.0 wrote them, with kills, power cuts and delayed goroutines. The digests are those of that release. */

import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { unsupportedPlatform } from "../../../hosts/go/native/target.ts";
import { lacks } from "../../../hosts/live/databases/testing/servers.ts";
import { type } from "../command.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
cpSync(join(import.meta.dirname, "../released/0.6.0"), folder, { recursive: true });
mkdirSync(join(folder, "node_modules"));
symlinkSync(join(import.meta.dirname, "../../../.."), join(folder, "node_modules/seedquake"), "junction");
afterAll(() => rmSync(folder, { recursive: true }));

describe.skipIf(unsupportedPlatform() !== undefined || lacks("go"))("a counterexample of a Go server", () => {
  it.each([
    ["delay", "unique is violated (seed 1, digest b1aa4f6a2720c396)"],
    ["shrunk-delay", "unique is violated (seed 1, digest dc5f939989346920)"],
    ["power-cut", "linearizable is violated (seed 3, digest 2cd6825d55ccfa3d)"],
  ])("still shows its bug, in the same run: %s", async (name, headline) => {
    const { status, out, err } = await type(folder, "replay", `counterexamples/${name}.yaml`, "--futures", "1");
    expect(`${out} ${err}`).toContain(headline);
    expect(status).toBe(1);
  });
});

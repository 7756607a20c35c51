/** Counterexamples of Go servers as 0.6.0 wrote them, with kills, power cuts and delayed goroutines. */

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
    ["delay", "unique is violated"],
    ["shrunk-delay", "unique is violated"],
    ["power-cut", "linearizable is violated"],
  ])("still shows its bug: %s", async (name, headline) => {
    const { status, out, err } = await type(folder, "replay", `counterexamples/${name}.yaml`, "--futures", "1");
    expect(`${out} ${err}`).toContain(headline);
    expect(status).toBe(1);
  });
});

/** Counterexamples of Go and of membership changes, as 0.5.0 wrote them. */

import { cpSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { lacks } from "../../hosts/live/databases/testing/servers.ts";
import { type } from "./command.ts";

const root = join(import.meta.dirname, "../../..");
const folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
cpSync(join(import.meta.dirname, "released/0.5.0"), folder, { recursive: true });
mkdirSync(join(folder, "node_modules"));
symlinkSync(root, join(folder, "node_modules/seedquake"), "junction");
afterAll(() => rmSync(folder, { recursive: true }));

async function seedquake(...args: string[]): Promise<[status: number | null, output: string]> {
  const { status, out, err } = await type(folder, ...args);
  return [status, `${out} ${err}`.replace(/\s+/g, " ")];
}

const replay = (name: string) => seedquake("replay", `counterexamples/${name}.yaml`, "--futures", "1");

it.skipIf(lacks("go"))("a counterexample of a Go program still shows its bug", async () => {
  expect(await replay("go")).toEqual([1, expect.stringContaining("linearizable is violated")]);
});

it("a counterexample with a membership change still shows its bug", { tags: "gate" }, async () => {
  expect(await replay("membership")).toEqual([1, expect.stringContaining("liveness is violated (seed 2000007,")]);
});

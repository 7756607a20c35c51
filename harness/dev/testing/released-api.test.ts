/** What programs and command lines of the first release used is still there: exports, flags, and a whole program that must compile and run. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { type } from "./command.ts";
import { everything } from "./released/program.ts";

const root = join(import.meta.dirname, "../../..");
const folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

interface Names {
  /** By the door's file in dist/. */
  readonly exports: Readonly<Record<string, readonly string[]>>;
  /** By the command; "" is the program itself. */
  readonly flags: Readonly<Record<string, readonly string[]>>;
}
const released = JSON.parse(readFileSync(join(import.meta.dirname, "released", "names.json"), "utf8")) as Names;

describe("the first release's", () => {
  it.each(Object.entries(released.exports))("exports of %s", async (door, names) => {
    const now = Object.keys((await import(pathToFileURL(join(root, "dist", door)).href)) as object);
    expect(names.filter((name) => !now.includes(name))).toEqual([]);
  });

  it.each(Object.entries(released.flags))("flags of seedquake %s", async (command, flags) => {
    const { out } = await type(folder, ...(command === "" ? [] : [command]), "--help");
    expect(flags.filter((flag) => !out.includes(flag))).toEqual([]);
  });

  it("program", async () => {
    const scenario =
      "protocol: abd-register\nworkload: { register: { operations: 5, within: 1s, mix: { read: 1, write: 1 } } }\n";
    writeFileSync(join(folder, "calm.yaml"), scenario);
    expect(await everything(folder)).toEqual({
      names: [1, "valid", "start", "ok", 2, true],
      runs: ["valid", true, "as expected", true, true],
      status: 0,
      explicit: true,
      judged: ["valid", true, true, true],
      schema: "object",
      errors: [true, true, true, true],
      operations: "function",
      campaigns: ["as expected"],
    });
  });
});

/** The exports and flags of every release still exist, and programs written against the releases still compile and run. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, expectTypeOf, it } from "vitest";
import type { Scenario, Suite } from "../../index.ts";
import { type } from "./command.ts";
import { everything } from "./released/program.ts";
import { useAdditions } from "./released/program-0.3.0.ts";
import { useHandWrittenContexts } from "./released/program-0.12.0.ts";

const root = join(import.meta.dirname, "../../..");
const folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

/** This must keep compiling: programs may read every field of a scenario that did not run. */
expectTypeOf<Suite>().toExtend<{ notRun?: readonly Scenario[]; skipped?: readonly { scenario: Scenario }[] }>();

interface Names {
  /** By the entry point's file in dist/. */
  readonly exports: Readonly<Record<string, readonly string[]>>;
  /** By the command; "" is the program itself. */
  readonly flags: Readonly<Record<string, readonly string[]>>;
}

describe.each([
  ["0.1.0", "names.json"],
  ["0.2.0", "names-0.2.0.json"],
  ["0.3.0", "names-0.3.0.json"],
  ["0.4.0", "names-0.4.0.json"],
  ["0.5.0", "names-0.5.0.json"],
  ["0.6.0", "names-0.6.0.json"],
  ["0.7.0", "names-0.7.0.json"],
  ["0.8.0", "names-0.8.0.json"],
  // These files have only what their release added. 0.10.0 added no export and no flag.
  ["0.9.0 and 0.10.0", "names-0.9.0.json"],
  ["0.11.0", "names-0.11.0.json"],
  ["0.12.0", "names-0.12.0.json"],
])("release %s:", (_version, file) => {
  const released = JSON.parse(readFileSync(join(import.meta.dirname, "released", file), "utf8")) as Names;

  it.each(Object.entries(released.exports))("exports of %s", async (entry, names) => {
    const now = Object.keys((await import(pathToFileURL(join(root, "dist", entry)).href)) as object);
    expect(names.filter((name) => !now.includes(name))).toEqual([]);
  });

  it.each(Object.entries(released.flags))("flags of seedquake %s", async (command, flags) => {
    const { out } = await type(folder, ...(command === "" ? [] : [command]), "--help");
    const listed: readonly string[] = out.match(/--[a-z-]+/g) ?? [];
    expect(flags.filter((flag) => !listed.includes(flag))).toEqual([]);
  });
});

describe("a program written against", () => {
  it("0.12.0 runs, with contexts of its own", async () => {
    expect(await useHandWrittenContexts()).toEqual(["fact elected", "reply 2 to c1", "log echoing", "reply hello to c1"]);
  });

  it("0.3.0 runs", () => {
    expect(useAdditions()).toEqual({
      campaigns: ["as expected", "violation", "violation"],
      staleRead: ["invalid", "valid", "valid", "invalid"],
      emptyHistory: ["unknown", "unknown", "valid", "unknown", "unknown", "valid"],
      lostUpdate: ["valid", "invalid"],
      services: ["postgres", "redis", "mysql", "mongodb", "httpStub", "smtp"],
    });
  });

  it("0.1.0 runs", async () => {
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

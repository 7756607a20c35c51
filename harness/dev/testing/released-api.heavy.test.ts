/** What the manual of 0.13.0 shows still exists: its exports and flags, and the types and functions that a program would use. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, describe, expect, it } from "vitest";
import { type } from "./command.ts";
import { app, checkHistories, runFolder, runProtocol } from "./released/manual/program.ts";

interface Names {
  /** By the entry point in package.json. */
  readonly exports: Readonly<Record<string, readonly string[]>>;
  /** By the command; "" is the program itself. */
  readonly flags: Readonly<Record<string, readonly string[]>>;
}

const root = join(import.meta.dirname, "../../..");
const folder = mkdtempSync(join(tmpdir(), "seedquake-released-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const manual = JSON.parse(readFileSync(join(import.meta.dirname, "released/manual/names.json"), "utf8")) as Names;
const entryPoints = JSON.parse(readFileSync(join(root, "package.json"), "utf8")).exports as Record<string, { default: string }>;

it.each(Object.entries(manual.exports))("the entry point %s has its exports", async (entry, names) => {
  const now = Object.keys((await import(pathToFileURL(join(root, entryPoints[entry]!.default)).href)) as object);
  expect(names.filter((name) => !now.includes(name))).toEqual([]);
});

it.each(Object.entries(manual.flags))("seedquake %s has its flags", async (command, flags) => {
  const { out } = await type(folder, ...(command === "" ? [] : [command]), "--help");
  const listed: readonly string[] = out.match(/--[a-z-]+/g) ?? [];
  expect(flags.filter((flag) => !listed.includes(flag))).toEqual([]);
});

describe("a program that follows the manual", () => {
  it("runs its own protocol, invariant, fault and workload, and shrinks a failure", () => {
    expect(runProtocol()).toEqual({
      correct: ["valid", "as expected", 0],
      isRepeatable: true,
      mutant: ["violation", 1],
      counterexample: "linearizable",
      invariant: "no writes",
      generated: [1, true, true],
      workloads: ["tickets"],
      schema: "object",
    });
  });

  it("runs a folder of scenarios with an async protocol", async () => {
    writeFileSync(join(folder, "calm.yaml"), "protocol: caspaxos\nworkload: { register: { operations: 5, within: 1s } }\n");
    expect(await runFolder(folder)).toEqual(["as expected"]);
  });

  it("checks histories", async () => {
    expect(await checkHistories()).toEqual({
      recorded: "valid",
      staleRead: ["invalid", "invalid", "valid", "valid"],
      emptyHistory: ["unknown", "unknown", "valid", "unknown", "unknown", "valid"],
      lostUpdate: ["valid", "invalid"],
    });
  });

  it("defines an app", () => {
    expect(Object.keys(app.roles)).toEqual(["api", "db", "cache", "orders", "documents", "payments", "mail"]);
  });
});

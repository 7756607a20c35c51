/**
 * The stand-ins against the real packages, which are installed from npm without their scripts. A driver whose native part does not load here
 * is only run, and not compared. To compare all, prepare a folder as docs/internals/agreement.md says, and name it in SEEDQUAKE_DRIVERS.
 */

import { spawnSync } from "node:child_process";
import { cpSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { installSet, packageSets } from "../../../dev/testing/packages.ts";
import { runOnce } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { prepareFile, printedBy, writeIdleScenario } from "../../nodejs/testing/project.ts";

const given = process.env["SEEDQUAKE_DRIVERS"];
const seeds = process.env["SEEDQUAKE_DRIVER_SEEDS"] ?? "3";
const scratch = mkdtempSync(join(tmpdir(), "drivers-"));
const project = given ?? scratch;

beforeAll(() => {
  cpSync(join(import.meta.dirname, "testing"), project, { recursive: true });
  if (given === undefined) installSet(packageSets.sqliteDrivers, project);
});
afterAll(() => rmSync(scratch, { recursive: true }));

/** What a program prints in Node itself; undefined if it cannot run. */
function inNode(args: readonly string[]): string[] | undefined {
  const { status, stdout } = spawnSync(process.execPath, args, {
    cwd: project,
    encoding: "utf8",
    env: { ...process.env, TZ: "UTC" },
    maxBuffer: 1e9,
  });
  return status === 0 ? stdout.trimEnd().split("\n") : undefined;
}

describe("random statements", () => {
  it.for(["better-sqlite3", "better-sqlite3-13", "sqlite3", "node:sqlite", "@libsql/client"])(
    "give the same values and errors as in %s",
    async (driver, { skip }) => {
      const ours = await printedBy(project, { entry: "./statements.cjs", args: [driver, "/data", seeds] });
      expect(ours).toHaveLength(100 * Number(seeds));
      const real = inNode(["--expose-gc", "statements.cjs", driver, mkdtempSync(join(scratch, "data-")), seeds]);
      if (real === undefined) return skip(`the native part of ${driver} does not load here`);
      const differences = real.flatMap((line, i) => (line === ours[i] ? [] : [{ real: line, ours: ours[i] }]));
      expect(differences.slice(0, 6)).toEqual([]);
    },
  );
});

it.for(["better-sqlite3", "better-sqlite3-13", "sqlite3", "node:sqlite"])(
  "copies, functions and the order of calls are as in %s",
  async (driver, { skip }) => {
    const ours = await printedBy(project, { entry: "./features.cjs", args: [driver, "/data"] });
    expect(ours.at(-1)).toMatch(/^\[.*(?:false|not open"|2\]\])\]$/);
    const real = inNode(["features.cjs", driver, mkdtempSync(join(scratch, "data-"))]);
    if (real === undefined) return skip(`the native part of ${driver} does not load here`);
    expect(ours).toEqual(real);
  },
);

it.each([
  ["knex", "better-sqlite3"],
  ["knex", "sqlite3"],
  ["drizzle", "better-sqlite3"],
  ["drizzle", "libsql"],
  ["typeorm", "better-sqlite3"],
  ["typeorm", "sqlite"],
  ["sequelize", "sqlite3"],
])("%s commits and rolls back through %s", async (...args) => {
  expect(await printedBy(project, { entry: "./libraries.cjs", args })).toEqual(['[{"text":"kept"}]']);
});

it.each([
  ["mysql2", "mysql://shop@db:25060/shop", "MySQL at db:25060"],
  ["mongodb", "mongodb://localhost/shop", "MongoDB at localhost:27017"],
  ["mongodb", "mongodb+srv://cluster.shop.example/shop", "MongoDB at cluster.shop.example"],
])("%s is named when it connects to %s", async (library, url, named) => {
  const prepared = await prepareFile(writeIdleScenario(project, { entry: "./libraries.cjs", args: [library, url] }));
  const run = await inMacrotask(() => runOnce(prepared, 1));
  expect(run).toMatchObject({ verdict: "unknown", unknownCode: "cannot-host", unknown: expect.stringContaining(named) });
});

it("bcrypt and argon2 answer as the native packages do", async () => {
  expect(await printedBy(project, { entry: "./passwords.cjs" })).toEqual(inNode(["passwords.cjs"]));
});

/** Correct apps whose responses depend on time, chance and faults: as-if-serial must explain every run. `npm run bench -- api` takes more seeds. */

import { mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { prepareFile } from "../../hosts/nodejs/testing/project.ts";
import { runOnce } from "../../run/simulate.ts";
import { inMacrotask } from "../../sim/tasks/drain.ts";
import { correct, writeApp } from "./testing/apps.ts";
import { usual } from "./testing/usual-apps.ts";

const root = mkdtempSync(join(tmpdir(), "api-"));
symlinkSync(join(import.meta.dirname, "../../../node_modules"), join(root, "node_modules"), "junction");
afterAll(() => rmSync(root, { recursive: true }));

it.each(Object.entries({ ...correct, ...usual }))("an app with %s holds", async (_name, app) => {
  const prepared = await prepareFile(writeApp(mkdtempSync(join(root, "app-")), app));
  let answered = 0;
  for (let seed = 1; seed <= 3; seed++) {
    const { verdict, violation, unknown, operations, notes = [] } = await inMacrotask(() => runOnce(prepared, seed));
    expect(`${seed}: ${violation?.sentence ?? unknown ?? verdict}`).toBe(`${seed}: valid`);
    answered += operations.ok;
    expect(notes.filter((note) => note.includes("never succeeded"))).toEqual([]);
  }
  // A kill may leave a single run with few responses.
  expect(answered).toBeGreaterThan(5);
});

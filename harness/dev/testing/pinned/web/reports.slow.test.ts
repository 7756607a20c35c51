/** The console output and the reports of a search for races stay as they are. */
// @module-tag gate

import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { it, onTestFinished } from "vitest";
import { writeApp } from "../../../../web/races/testing/apps.ts";
import { counterNamed } from "../../../../web/races/testing/database-apps.ts";
import { expectPinned } from "../pin.ts";

const golden = (name: string) => join(import.meta.dirname, "golden", `${name}.golden`);
const run = "run shop.yaml --workers 1";

function counterProject({ isAtomic }: { isAtomic: boolean }) {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-pinned-")));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  writeApp(folder, counterNamed({ key: "id", count: "uses", took: "took", at: "at" }, isAtomic));
  return folder;
}

it("an atomic counter passes", async () => {
  await expectPinned(golden("race-pass"), counterProject({ isAtomic: true }), [`${run} --runs 2`]);
});

it("a counter loses an update", async () => {
  // A second run would be cancelled at a moment of real time, and summary.json counts its events.
  await expectPinned(golden("race-failure"), counterProject({ isAtomic: false }), [`${run} --runs 1`]);
});

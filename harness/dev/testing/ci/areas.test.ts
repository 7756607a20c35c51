/** A test's path decides its area, and CI runs every area. file-list.slow.test.ts asks vitest itself. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, it } from "vitest";
import { parse } from "yaml";
import { areaOf, areas } from "./areas.ts";

const read = (path: string): string => readFileSync(join(import.meta.dirname, "../../../..", path), "utf8");

it.each([
  ["harness/web/races/a.test.ts", "web"],
  ["harness/cli/init/web/a.test.ts", "web"],
  ["harness/web/servers/a.test.ts", "web"],
  ["harness/cli/race/a.test.ts", "web"],
  ["harness/cli/record/a.test.ts", "web"],
  ["harness/run/servers/a.test.ts", "servers"],
  ["harness/hosts/nodejs/a.test.ts", "servers"],
  ["harness/cli/replay/inspect/a.test.ts", "servers"],
  ["harness/run/servers.test.ts", "protocols"],
  ["protocols/raft/a.test.ts", "protocols"],
  ["new-folder/a.test.ts", "protocols"],
])("gives %s to the area %s", (file, area) => {
  expect(areaOf(file)).toBe(area);
});

it("has the same areas in .ci/run and in the workflow of the gate", () => {
  expect(read(".ci/run")).toContain(`\nall_areas=(${areas.join(" ")})\n`);
  expect(parse(read(".github/workflows/gate.yml")).jobs.gate.strategy.matrix.area).toEqual(areas);
});

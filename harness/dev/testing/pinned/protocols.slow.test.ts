/** The console output and the reports of a protocol stay as they are. */
// @module-tag gate

import { join } from "node:path";
import { it } from "vitest";
import { kinds } from "../../../cli/contract/testing/kinds.ts";
import { scenarioFile } from "../../../cli/contract/testing/project.ts";
import { expectPinned, storeProject } from "./pin.ts";

const golden = (name: string) => join(import.meta.dirname, "golden", `${name}.golden`);
const run = `run ${scenarioFile} --workers 1`;

it("a protocol passes", async () => {
  await expectPinned(golden("protocol-pass"), await storeProject(kinds.protocol), [run, `replay ${scenarioFile} --seed 1`]);
});

it("a protocol fails, and its failure is shrunk", async () => {
  await expectPinned(golden("protocol-failure"), await storeProject(kinds.protocol, "forgets"), [run]);
});

/** The console output and the reports of a Node.js app, a compose file and an HTTP service stay as they are. */

import { join } from "node:path";
import { it } from "vitest";
import { kinds } from "../../../../cli/contract/testing/kinds.ts";
import { scenarioFile } from "../../../../cli/contract/testing/project.ts";
import { expectPinned, type Mask, storeProject } from "../pin.ts";

const golden = (name: string) => join(import.meta.dirname, "golden", `${name}.golden`);
const run = `run ${scenarioFile} --workers 1`;
const replay = `replay ${scenarioFile} --seed 1`;

/** The image and the system calls of a program depend on the compiler and the C library. A counterexample also names the processor. */
const compiled: readonly Mask[] = [
  [/("the image of [^"]+": )"sha256:\w+"/g, "$1<compiled>"],
  [/("processor": )".*"/g, "$1<machine>"],
  [/("roundTrips": |"delaySites": \{\s+"ran": )\d+/g, "$1<compiled>"],
  [/\d+( delay points that ran)/g, "<compiled>$1"],
];

/** The store that forgets calls mkdtemp, and the name that the C library generates enters the digests. */
const digests: Mask = [/(digest |"(?:digest|foundDigest)": ")[0-9a-f]{16}/g, "$1<compiled>"];

it("a Node.js app passes", async () => {
  await expectPinned(golden("node-app-pass"), await storeProject(kinds["node-app"]), [run, replay]);
});

it("a Node.js app fails, and its failure is shrunk", async () => {
  await expectPinned(golden("node-app-failure"), await storeProject(kinds["node-app"], "forgets"), [run]);
});

it("a compose file passes", async () => {
  await expectPinned(golden("compose-pass"), await storeProject(kinds.compose), [run, replay], compiled);
});

it("a compose file fails, and its failure is shrunk", async () => {
  await expectPinned(golden("compose-failure"), await storeProject(kinds.compose, "forgets"), [run], [...compiled, digests]);
});

it("an HTTP service passes", async () => {
  await expectPinned(golden("http-service-pass"), await storeProject(kinds["http-service"]), [run], compiled);
});

it("an HTTP service fails, and its failure is shrunk", async () => {
  await expectPinned(golden("http-service-failure"), await storeProject(kinds["http-service"], "forgets"), [run], compiled);
});

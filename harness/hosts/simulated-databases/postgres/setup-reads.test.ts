/** Which changes of a project make its `setup` run again. */

import { mkdtempSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { Cluster } from "../../../sim/cluster.ts";
import { roots } from "../../../sim/core/chance.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { bundleRole } from "../../apps/bundle-role.ts";
import { Machine } from "../../machine/machine.ts";
import { leadGlobals } from "../../nodejs/globals.ts";
import { withNode } from "../../nodejs/node-process.ts";
import { writeFiles } from "../../nodejs/testing/project.ts";
import { isUnchanged, recordingReads } from "./setup-reads.ts";

const folder = realpathSync.native(mkdtempSync(join(tmpdir(), "setup-reads-")));
afterAll(() => rmSync(folder, { recursive: true }));

const files = {
  "package.json": "{}",
  "migrate.js": `const fs = require("fs");
    for (const name of fs.readdirSync("steps")) if (name.endsWith(".step.js")) require("./steps/" + name);
    fs.readFileSync("tables.sql"); fs.existsSync("extra.sql");`,
  "steps/1.step.js": "exports.n = 1;",
  "steps/helper.js": "",
  "tables.sql": "",
  "server.js": "",
};

it.each([
  [{ "server.js": "changed()", "steps/helper.js": "changed()", "new.js": "" }, true],
  [{ "steps/1.step.js": "exports.n = 2;" }, false],
  [{ "steps/2.step.js": "" }, false],
  [{ "tables.sql": "create table t ()" }, false],
  [{ "extra.sql": "" }, false],
])("after %j, the cache is valid: %s", async (changes, isValid) => {
  const project = mkdtempSync(join(folder, "project-"));
  const bundle = () => bundleRole("a", join(project, "scenarios/a.app.ts"), "db", { entry: "../migrate.js" });
  writeFiles(project, files);
  const { program, image, reads } = recordingReads(await bundle());
  await inMacrotask(() => {
    const release = leadGlobals();
    const cluster = new Cluster({
      roots: roots(1),
      servers: [{ id: "setup", role: "setup" }],
      clients: [],
      conditions: { latency: { kind: "constant", us: 10 }, lossPpm: 0, duplicatePpm: 0 },
      policy: { target: "any", tryMs: 1, timeoutMs: 1, retry: false },
      create: (ctx) => new Machine(ctx, withNode(ctx.id, { program, image, env: () => ({}) })),
      invariants: [],
      selectors: {},
      goals: [],
      trace: false,
    });
    cluster.boot();
    cluster.runUntil(1_000);
    release();
  });
  const recorded = reads();
  writeFiles(project, changes);
  expect(isUnchanged(await bundle(), recorded)).toBe(isValid);
});

/** A report suspects the preset NODE_ENV only if no fault can have caused the failure. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type } from "../../dev/testing/command.ts";
import { writeFiles } from "./testing/project.ts";

const folder = mkdtempSync(join(tmpdir(), "node-env-"));
afterAll(() => rmSync(folder, { recursive: true }));

it.each([
  ["by itself", "true", "", true],
  ["after a pause", "Date.now() - last > 1000", "{ pause: worker, at: 200ms, for: 2s }", false],
])("a worker that has never listened fails %s", async (_name, condition, fault, hasHint) => {
  writeFiles(folder, {
    "package.json": '{ "type": "module" }',
    "api.js": 'import http from "node:http"; http.createServer((_, response) => response.end()).listen(3000);',
    "worker.js": `let last = Date.now(); setInterval(() => { if (${condition}) null.field; last = Date.now(); }, 100);`,
    "a.app.js": `import { defineApp } from "seedquake/app";
      export default defineApp({ roles: { api: { entry: "./api.js" }, worker: { entry: "./worker.js" } }, async operate() { await fetch("http://api:3000/"); } });`,
    "a.yaml": `app: ./a.app.js\nworkload: { counter: { operations: 3, within: 3s } }\ncheck: invariants\nfaults: [${fault}]\nruns: 1`,
  });
  const { out, err } = await type(folder, "run", "a.yaml", "--workers", "1", "--shrink", "none");
  const text = `${out} ${err}`.replace(/\s+/g, " ");
  expect([text.includes("reading 'field'"), text.includes("NODE_ENV")], text).toEqual([true, hasHint]);
});

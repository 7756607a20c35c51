/** `persistent: false` on the kinds of role that real processes have. No process is started. */

import { join } from "node:path";
import { expect, it } from "vitest";
import { prepareFile } from "../nodejs/testing/project.ts";
import { project } from "./testing/project.ts";

const { folder, write } = project();

it("restarts only the roles that are persistent, and says so", async () => {
  write("server.js", "");
  write(
    "a.app.js",
    'import { defineApp, httpStub, smtp } from "seedquake/app";',
    `const program = { command: ["${process.execPath}"], ports: { http: 80 } };`,
    "const persistent = false;",
    "export default defineApp({",
    "  roles: {",
    "    api: program,",
    "    cache: { ...program, persistent },",
    '    worker: { entry: "./server.js", persistent },',
    "    pay: httpStub({ persistent }),",
    "    mail: smtp({ persistent }),",
    "  },",
    "  operate: () => 0,",
    "});",
  );
  write(
    "a.yaml",
    "app: ./a.app.js",
    "workload: { counter: { operations: 6, within: 10s } }",
    "supports: [persistence]",
    "faults: [tolerated]",
  );
  const { scenario } = await prepareFile(join(folder, "a.yaml"));
  const restarts = scenario.faults.filter(({ fault }) => ["kill", "terminate"].includes(fault));
  expect(new Set(restarts.flatMap(({ fault, item }) => Object(item)[fault]))).toEqual(new Set(["api"]));
  expect(scenario.notesOnPass?.join()).toContain("restarts of cache and worker and pay and mail, because of `persistent: false`");
});

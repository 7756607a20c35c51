/** What is shown of a failed start. */

import { expect, it } from "vitest";
import { excerptOf } from "../start/output.ts";

it("keeps the error and the project's own frames, however much follows", () => {
  const printed = [
    "TypeError: a key is required",
    "    at new Client (/shop/node_modules/sdk/index.js:9:3)",
    "    at connect (file:///tmp/seedquake-live-x/api/app/app/pay.js:4:1)",
    "    at /shop/server.js:2:1",
    "    at Module._compile (node:internal/modules/cjs/loader:1:1) {",
    ...Array.from({ length: 30 }, (_, i) => `  field${i}: 1,`),
  ];
  const lines = excerptOf(printed.join("\n"), "/shop").map((line) => line.trim());
  expect(lines.slice(0, 4)).toEqual([
    "TypeError: a key is required",
    "at connect (app/pay.js:4)",
    "at (server.js:2)",
    "field0: 1,",
  ]);
  expect(lines.at(-1)).toBe("field29: 1,");
});

it("leaves out the folder of a run, so that two equal failures have the same text", () => {
  expect(excerptOf("open '/tmp/seedquake-init-a/seedquake-live-b/api/x.yaml'", "/shop")).toEqual(["  open '<run>/api/x.yaml'"]);
});

it("leaves out frames outside the project", () => {
  expect(excerptOf("  at Object.apply (/opt/a.cjs:2:1)\n  at load (/shop/a.js:3:1)", "/shop")).toEqual(["    at load (a.js:3)"]);
});

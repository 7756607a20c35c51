/** A replica that the clients do not need, and that is restarted when the faults end. */

import { expect, it } from "vitest";
import { project } from "../../live/testing/project.ts";

const { write, run } = project();

write(
  "store.js",
  `import { existsSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
let value = null;
createServer((request, response) => {
  if (request.url !== "/") value = Number(request.url.slice(1));
  response.end(JSON.stringify(value));
}).listen(80);
if (existsSync("/data/lock") && process.env.GIVES_UP_MS !== undefined)
  setTimeout(() => {
    throw new Error("the lock file exists");
  }, Number(process.env.GIVES_UP_MS));
writeFileSync("/data/lock", "");`,
);
write(
  "store.app.ts",
  `import { defineApp } from "seedquake/app";
export default defineApp({
  roles: { store: { entry: "./store.js", nodes: 2 } },
  async operate(op, { signal }) {
    const value = await (await fetch("http://store1/" + (op.value ?? ""), { signal })).json();
    return op.f === "read" ? value : undefined;
  },
});`,
);

const runWith = (env: string) =>
  run(
    write(
      "store.yaml",
      "app: ./store.app.ts",
      `env: ${env}`,
      "workload: { register: { operations: 10, within: 1s, mix: { read: 1, write: 1 } } }",
      "faults: [{ kill: store2, at: 900ms, for: 1s }]",
      "strategy: random",
      "settle: 500ms",
    ),
    ...["--runs", "2", "--workers", "1", "--shrink", "none"],
  );

it.each([0, 90])("fails if it gives up %i ms after each start", { tags: "gate" }, async (ms) => {
  const { status, said } = await runWith(`{ GIVES_UP_MS: "${ms}" }`);
  expect(status, said).toBe(1);
  expect(said).toContain("2 runs, 2 failed");
  expect(said).toContain("store2 cannot be restarted: it crashed on startup 3 times in a row with Error: the lock file exists");
});

it("passes if it stays up", async () => {
  const { status, said } = await runWith("{}");
  expect(status, said).toBe(0);
});

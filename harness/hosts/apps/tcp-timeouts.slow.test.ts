/** A server that waits for a dead peer without a timeout of its own. */

import { expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { write, run } = project();

write(
  "back.js",
  'import { createServer } from "node:net"; createServer((link) => link.on("error", () => {}).pipe(link)).listen(80);',
);
// It turns to the second back end after an error. With FIXED it also does so after a timeout, and leaves the first connection open.
write(
  "front.js",
  `import { randomUUID } from "node:crypto";
import { createServer } from "node:http";
import { connect } from "node:net";
let link;
const open = (host) => (link = connect(80, host).setMaxListeners(0).on("error", () => open("back2")));
createServer((_request, response) => {
  const timer = setTimeout(() => process.env.FIXED && open("back2"), 200);
  (link ?? open("back1")).write("?");
  link.once("data", () => {
    clearTimeout(timer);
    response.end(randomUUID());
  });
}).listen(80);`,
);
write(
  "ids.app.ts",
  `import { defineApp } from "seedquake/app";
export default defineApp({
  roles: { front: { entry: "./front.js" }, back: { entry: "./back.js", nodes: 2 } },
  operate: async (_op, { signal }) => (await fetch("http://front/", { signal })).text(),
});`,
);

// The front never responds to the requests that were waiting on the first connection.
const common = ["app: ./ids.app.ts", "workload: { unique-ids: { operations: 40, within: 9s } }", "allow: [hung-request]"];
const gone = "faults: [{ gone: back1, at: 1s }]";

it.each([
  ["fails in a repetition with Linux's timeout", [gone], 1, true],
  ["fails at once with Linux's timeout", [gone, "network: { stream-timeout: 15m }"], 1, false],
  ["passes if the scenario states the short timeout", [gone, "network: { stream-timeout: 5s }"], 0, false],
  ["passes if it has gone on before the timeout", [gone, "env: { FIXED: yes }"], 0, false],
  ["passes if the peer comes back", ["faults: [{ power-cut: back1, at: 1s, for: 7s }]"], 0, false],
])("it %s", async (_name, lines, expectedStatus, isRepeated) => {
  const scenario = write("ids.yaml", ...common, ...lines);
  const { status, said } = await run(scenario, "--runs", "1", "--shrink", "none");
  expect(status, said).toBe(expectedStatus);
  expect(/a peer that was gone.*about 15 minutes.*front waited for back1/s.test(said), said).toBe(isRepeated);
});

/** The key `disk`, through the command line. */

import { expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { write, start, run, read } = project();

// It renames its state from another folder, and never syncs a folder.
write(
  "node.js",
  'import fs from "node:fs";',
  'import { createInterface } from "node:readline";',
  'let last = fs.existsSync("/data/last") ? Number(fs.readFileSync("/data/last", "utf8")) : 0;',
  "for await (const line of createInterface({ input: process.stdin })) {",
  "  const { src, dest, body } = JSON.parse(line);",
  '  if (body.type === "generate") {',
  '    fs.writeFileSync("/tmp/next", String(++last), { flush: true });',
  '    fs.renameSync("/tmp/next", "/data/last");',
  '    if (process.env.THEN === "sync") fs.fsyncSync(fs.openSync("/data/last", "r"));',
  "  }",
  '  console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + "_ok", in_reply_to: body.msg_id, id: last } }));',
  "}",
);
const scenario = [
  "program: ./node.js",
  "nodes: 1",
  "workload: { unique-ids: { operations: 6, within: 200ms } }",
  "faults: [{ power-cut: n0, at: 50ms..150ms, for: 10ms }]",
  "strategy: random",
  "runs: 20",
];
const needsStrict = "needs the strict disk model";

it("a failure says if it needs the strict disk model, and the scenario passes with ext4", async () => {
  const lines = [...scenario, "env: { THEN: sync }"];
  const { said, status } = await run(write("strict.yaml", ...lines), "--bail", "--futures", "1");
  expect([status, said]).toEqual([1, expect.stringContaining(needsStrict)]);
  expect((await run(write("ext4.yaml", ...lines, "disk: ext4"))).said).toContain("1 as expected");
});

it("a failure under both models does not say so, and a counterexample keeps its model", async () => {
  const { said, status } = await run(write("both.yaml", ...scenario), "--bail", "--futures", "1");
  expect([status, said]).toEqual([1, expect.not.stringContaining(needsStrict)]);
  const onExt4 = await run(write("kept.yaml", ...scenario, "disk: ext4"), "--bail", "--shrink", "none");
  const file = /replay (reports\/\S+\.yaml)/.exec(onExt4.said)![1]!;
  expect(read(file)).toMatch(/^format: 12$.*^disk: ext4$/ms);
  expect((await start("replay", file).ended).said).toContain("the digest matches");
});

/** The key `args`, with a node in JavaScript. cli/init/servers/init-go.slow.test.ts has one in Go. */

import { expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { write, start, run, read } = project();
write(
  "node.mjs",
  `import { createInterface } from "node:readline";
  console.error("arguments:", JSON.stringify(process.argv.slice(2)));
  createInterface({ input: process.stdin }).on("line", (line) => {
    const { src, dest, body } = JSON.parse(line);
    const echo = process.argv[2] === "--wrong" ? "other" : body.echo;
    console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + "_ok", in_reply_to: body.msg_id, echo } }));
  });`,
);
const echo = ["program: ./node.mjs", "nodes: 1", "workload: { echo: { operations: 5, within: 500ms } }", "runs: 1"];

it("gives each version its arguments, and keeps them in a counterexample", async () => {
  const { said } = await run(
    write("up.yaml", ...echo, "args: [--wrong, 7, ./missing.js]", "old: { args: [] }"),
    "--shrink",
    "none",
  );
  const file = /replay (reports\/\S+)\/counterexample\.yaml/.exec(said)?.[1];
  expect(file, said).toBeDefined();
  expect(read(`${file}/run.log`)).toMatch(/arguments: \[\].*arguments: \[.{1,2}--wrong.{3,5}7.{3,5}\.\/missing\.js/s);
  expect((await start("replay", `${file}/counterexample.yaml`).ended).said).toContain("the digest matches");
});

it("refuses arguments that are no list, and those for a protocol", async () => {
  expect((await run(write("text.yaml", ...echo, "args: -data state"))).said).toContain("expected a list of arguments");
  const protocol = write("raft.yaml", "protocol: raft", "args: [-v]", "workload: { register: { operations: 5, within: 1s } }");
  expect((await run(protocol)).said).toContain("only a Maelstrom node takes arguments here");
});

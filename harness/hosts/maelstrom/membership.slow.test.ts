/** Membership changes of a program, in the simulation and as real processes. */

import { readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { folder, write, run, read, start } = project();

// A grow-only set. Every node gossips its elements, and the servers that it knows to be added and removed.
write(
  "node.js",
  'import { createInterface } from "node:readline";',
  "const { MODE } = process.env;",
  "const state = { elements: [], added: [], removed: [] };",
  "const merge = (other) => { for (const key in other) state[key] = [...new Set([...state[key], ...other[key]])]; };",
  "for await (const line of createInterface({ input: process.stdin })) {",
  "  const { src, dest: id, body } = JSON.parse(line);",
  "  const send = (dest, body) => console.log(JSON.stringify({ src: id, dest, body }));",
  '  const reply = (fields) => send(src, { type: body.type + "_ok", in_reply_to: body.msg_id, ...fields });',
  '  if (body.type === "init") {',
  "    merge({ added: body.node_ids });",
  '    const peers = () => (MODE === "forgets-spares" ? body.node_ids : state.added).filter((peer) => peer !== id);',
  '    if (MODE === "exits") setInterval(() => state.removed.includes(id) && setTimeout(() => process.exit(0), 200), 50);',
  '    if (MODE === "quits" && id === "n0") setTimeout(() => process.exit(0), 100);',
  '    setInterval(() => peers().forEach((peer) => send(peer, { type: "gossip", state })), 100);',
  "    reply();",
  '  } else if (body.type === "gossip") merge(body.state);',
  '  else if (state.removed.includes(id)) reply({ type: "error", code: 11 });',
  '  else if (body.type === "read") reply({ value: state.elements });',
  '  else if (body.type === "add") merge({ elements: [body.element] }), reply();',
  '  else if (MODE === "refuses") reply({ type: "error", code: 11 });',
  '  else if (MODE === "times-out") merge({ removed: [body.server] }), reply({ type: "error", code: 0 });',
  '  else if (MODE === "wrong-type") reply({ type: "ok" });',
  '  else merge({ [body.type === "add_server" ? "added" : "removed"]: [body.server] }), reply();',
  "}",
);

const scenario = (mode: string, faults: string): string =>
  write(
    `${mode}.yaml`,
    "program: ./node.js",
    "supports: [membership]",
    `env: { MODE: ${mode} }`,
    "workload: { g-set: { operations: 20, within: 1s } }",
    `faults: [${faults}]`,
    "settle: 1s",
    `runs: ${faults === "tolerated" ? 10 : 1}`,
  );
const replace = "{ replace-server: n0, at: 300ms }";

describe("a program that supports membership", () => {
  it.each([
    ["right", "tolerated", 0, /membership changes: [1-9]\d* accepted/],
    ["refuses", replace, 3, /not tested: membership, because no change was accepted \(1 refused, 0 without/],
    ["times-out", "{ remove-server: n0, at: 300ms }", 3, /\(0 refused, 1 without/],
    ["exits", replace, 0, /2 accepted/],
    ["quits", replace, 1, /n0 exited with code 0/],
    ["wrong-type", replace, 1, /expected the type add_server_ok/],
  ])("in the mode %s", async (mode, faults, status, message) => {
    const result = await run(scenario(mode, faults), "--shrink", "none");
    expect({ ...result, said: result.said.replace(/\s+/g, " ") }).toEqual({ status, said: expect.stringMatching(message) });
  });

  it("must serve reads on a new member, and its counterexample replays", async () => {
    expect(await run(scenario("forgets-spares", replace))).toEqual({ status: 1, said: expect.stringContaining("n3") });
    const files = readdirSync(folder, { recursive: true, encoding: "utf8" });
    const saved = files.find((file) => /forgets-spares.*counterexample\.yaml$/.test(file))!;
    expect(read(saved)).toContain("supports: [membership]");
    expect((await start("replay", join(folder, saved)).ended).status).toBe(1);
  });
});

// Every node forwards to n0, which stays in use after its removal.
write(
  "central.js",
  'import { createInterface } from "node:readline";',
  "const elements = [];",
  "for await (const line of createInterface({ input: process.stdin })) {",
  "  const { src, dest: id, body } = JSON.parse(line);",
  "  const send = (dest, body) => console.log(JSON.stringify({ src: id, dest, body }));",
  "  // Messages between nodes have no type.",
  "  const { client = src, request = body, response } = body;",
  '  const ok = { type: request.type + "_ok", in_reply_to: request.msg_id };',
  "  if (response !== undefined) send(client, response);",
  '  else if (!["add", "read"].includes(request.type)) send(src, ok);',
  '  else if (id !== "n0") send("n0", { client, request });',
  "  else {",
  '    if (request.type === "add") elements.push(request.element);',
  "    send(src === client ? id : src, { client, response: { ...ok, value: elements } });",
  "  }",
  "}",
);

it("shuts a removed server down in some runs, which shows a removal that does nothing", async () => {
  const lines = [
    "program: ./central.js",
    "nodes: [n0, n1, n2]",
    "supports: [membership]",
    "workload: { g-set: { operations: 20, within: 4s } }",
  ];
  const removing = (node: string, option = "") =>
    run(
      write("central.yaml", ...lines, `faults: [{ remove-server: ${node}, at: 100ms${option} }]`, "runs: 8"),
      "--shrink",
      "none",
    );
  expect(await removing("n0", ", shut-down: false")).toEqual({ status: 0, said: expect.stringContaining("1 as expected") });
  expect(await removing("n1", ", shut-down: true")).toEqual({ status: 0, said: expect.stringContaining("1 as expected") });
  expect(await removing("n0")).toEqual({ status: 1, said: expect.stringMatching(/\b[1-7] of 8/) });
});

it.each(["right", "exits"])("replaces a real process in the mode %s", async (mode) => {
  const { status, said } = await run(scenario(mode, "{ replace-server: n0, at: 300ms, shut-down: true }"), "--live");
  expect({ status, said }).toEqual({ status: 0, said: expect.stringContaining("2 accepted") });
});

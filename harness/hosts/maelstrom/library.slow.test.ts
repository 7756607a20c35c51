/** Programs with `seedquake/node`: their messages, calls, facts, state and links, and the stories of their failures. */

import { mkdirSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { folder, write, start, run, read } = project();
mkdirSync(join(folder, "node_modules"));
symlinkSync(join(import.meta.dirname, "../../.."), join(folder, "node_modules/seedquake"), "junction");

const imports = 'import { runNode } from "seedquake/node";';
const echo = "onRequest: (request) => ctx.reply(request, request.op.value),";
const echoes = "workload: { echo: { operations: 6, within: 2s } }";

write(
  "values.js",
  'import { deepStrictEqual } from "node:assert";',
  imports,
  "const values = [",
  '  "text", "one\\u2028two\\u2029\\r", "é".repeat(70_000), null, [1, [2]], Buffer.from("a"), { type: "mixed", bytes: new Uint8Array([0, 255]), big: 2n ** 70n, when: new Date(5), no: NaN },',
  '  new Map([[1, new Set(["a"])]]), { msg_id: 1, in_reply_to: 2 }, { $Map: 1 }, { inner: { $bigint: "x" } }, { "(src)": "n9" },',
  "];",
  "runNode((ctx) => ({",
  "  async onRequest(request) {",
  '    console.log("a library prints this");',
  '    process.stdout.write("and this without a line break");',
  "    for (const value of values) deepStrictEqual(await ctx.rpc(ctx.peers[0], value, { timeoutMs: 900 }), value);",
  '    process.stderr.write("and this on standard error...");',
  "    const cycle = { floats: new Float32Array(1) };",
  '    ctx.log(Symbol("any value"), Object.assign(cycle, { cycle }), new Error("e"), 1n);',
  '    ctx.fact("all compared", { count: values.length });',
  "    ctx.reply(request, request.op.value);",
  "  },",
  "  onMessage: async (_, message) => message,",
  "}));",
);
write("values.yaml", "program: ./values.js", echoes, "invariants: [{ agree: all compared.count }]", "runs: 1");

it.each([[[]], [["--live"]]])("calls carry any value, and other output is only logged, with the flags %j", async (flags) => {
  const { status, said } = await run("values.yaml", ...flags);
  expect(status, said).toBe(0);
});

write(
  "majority.js",
  'import { quorum, runNode } from "seedquake/node";',
  "runNode((ctx) => {",
  '  const ask = (options) => quorum(ctx.nodes().map((peer) => ctx.rpc(peer, { type: "ask" }, { timeoutMs: 900 })), options);',
  "  return {",
  "    async onStart() {",
  "      await ask({ count: 3 });",
  '      throw new Error("n2 has responded");',
  "    },",
  "    async onRequest(request) {",
  '      ctx.fact("majority", { of: (await ask()).sort().join() });',
  "      ctx.reply(request, request.op.value);",
  "    },",
  '    onMessage: () => (ctx.id === "n2" ? new Promise(() => {}) : ctx.id),',
  "  };",
  "});",
);
write("majority.yaml", "program: ./majority.js", "nodes: 3", echoes, "invariants: [{ agree: majority.of }]", "runs: 1");

it.each([[[]], [["--live"]]])(
  "quorum tolerates a silent node, and its error only ends a handler, with the flags %j",
  async (flags) => {
    const { status, said } = await run("majority.yaml", ...flags);
    expect(status, said).toBe(0);
  },
);

write(
  "late.js",
  imports,
  "runNode((ctx) => ({",
  "  async onStart() {",
  "    const mine = Math.random();",
  '    if (ctx.id === "n0" && (await ctx.rpc("n1", { type: "ask", mine }, { timeoutMs: 900 })) !== mine) throw new Error("stale");',
  "  },",
  "  async onMessage(_, { mine }) {",
  "    await ctx.sleep(300);",
  "    return mine;",
  "  },",
  "  async onRequest(request) {",
  '    if (process.env.BUG && ctx.id === "n1") request.nothing.here;',
  "    ctx.reply(request, request.op.value);",
  "  },",
  "}));",
);
write(
  "late.yaml",
  "program: ./late.js",
  "nodes: 2",
  echoes,
  "runs: 2",
  "cases:",
  "  killed: { faults: [{ kill: n0, at: 100ms, for: 10ms }] }",
  "  cut: { faults: [{ power-cut: n0, at: 100ms, for: 10ms }] }",
  "  timeout: { faults: [{ partition: n0, clients: keep, at: 100ms, for: 1s }] }",
  "  throws: { env: { BUG: yes }, clients: { target: any }, faults: [{ power-cut: n1, at: 10ms, for: 10ms }] }",
);

it("a response never reaches a later process, and only a timeout may stay uncaught", async () => {
  const { said } = await run("late.yaml", "--shrink", "none");
  for (const name of ["killed", "cut", "timeout"]) expect(said).toMatch(new RegExp(`✓ as expected late.{1,3}${name}`));
  expect(said).toMatch(/n1 died of an uncaught error: TypeError.{0,100}late\.js:12/);
  expect(said).not.toMatch(/no visible effect|\(started\)/);
});

write(
  "counting.js",
  imports,
  "runNode((ctx) => {",
  "  let sent = 0;",
  "  const last = new Map();",
  '  const send = () => sent < 100 && ctx.broadcast({ type: "count", n: ++sent });',
  "  return {",
  "    onStart: () => send() ?? void setInterval(send, 20),",
  "    onMessage(from, { n }) {",
  '      if (n !== (last.get(from) ?? 0) + 1 && !process.env.KILLS) ctx.fact("gap");',
  "      last.set(from, n);",
  "    },",
  '    onDisconnect: (peer) => ctx.fact("lost", { peer }),',
  '    onConnect: (peer) => ctx.fact("found", { peer }),',
  `    ${echo}`,
  "    inspect: () => ({ received: [...last.values()] }),",
  "  };",
  "});",
);
write(
  "counting.yaml",
  "program: ./counting.js",
  "nodes: 2",
  echoes,
  "network: { reliable: true }",
  "invariants: [{ never: gap }, { never: lost }, { equal-at-end: received }]",
  "faults: [tolerated]",
  "runs: 30",
  "cases:",
  "  reliable: {}",
  "  long: { faults: [{ partition: n0, at: 1s, for: 60s }], runs: 1 }",
  "  unreliable: { network: lan, expect: { violation: never gap } }",
  "  killed:",
  "    { env: { KILLS: yes }, faults: [{ kill: n0, at: 1s, for: 1s }], invariants: [{ after: lost, eventually: found, per: node }], runs: 1 }",
);

it("reliable links deliver every message once and in order, and report a peer's crash", async () => {
  const { status, said } = await run("counting.yaml", "--shrink", "none");
  expect(status, said).toBe(0);
});

write(
  "leader.js",
  imports,
  "runNode((ctx) => {",
  '  let [now, heardAt] = ["follower", Date.now()];',
  "  const become = (role) => {",
  '    if (role !== now) ctx.fact("role", { now: (now = role) });',
  '    if (role === "leader") ctx.fact("elected");',
  "  };",
  "  setInterval(() => {",
  '    console.log("tick");',
  '    if (now === "leader") ctx.broadcast({ type: "beat" });',
  '    else if (Date.now() - heardAt > 200 * (1 + ctx.nodes().indexOf(ctx.id))) become("leader");',
  "  }, 50);",
  "  return {",
  "    onMessage(from) {",
  "      heardAt = Date.now();",
  '      if (from > ctx.id || now !== "leader") return;',
  '      if (process.env.BUG) console.log("Error: cannot step down");',
  '      else become("follower");',
  "    },",
  `    ${echo}`,
  "    inspect: () => ({ now }),",
  "  };",
  "});",
);
write(
  "leader.yaml",
  "program: ./leader.js",
  "nodes: 2",
  echoes,
  "faults: [{ partition: elected, at: 500ms, for: 1s }]",
  "runs: 1",
  "cases:",
  "  fact: { invariants: [{ one-at-a-time: role.now, is: leader }], expect: { violation: one-at-a-time role.now is leader } }",
  "  state: { invariants: [{ one-at-a-time: now, is: leader }], expect: { violation: one-at-a-time now is leader } }",
  "  killed: { invariants: [{ one-at-a-time: role.now, is: leader }], faults: [{ kill: elected, at: 500ms, for: 1s }], env: { N: 1 } }",
  "  heals: { invariants: [{ one-at-a-time: role.now, is: leader, at: end }, { one-at-a-time: now, is: leader, at: end }] }",
);
write(
  "split.yaml",
  ...read("leader.yaml").split("\n").slice(0, 5),
  "env: { BUG: yes }",
  "invariants: [{ one-at-a-time: role.now, is: leader, at: end }]",
);

describe("one leader at a time", () => {
  it("is checked over facts and over state, under faults that are aimed at a fact", async () => {
    const { status, said } = await run("leader.yaml", "--shrink", "none");
    expect(status, said).toBe(0);
  });

  it("has a story with the state, and with the unusual lines of the nodes", async () => {
    const { said } = await run("split.yaml", "--shrink", "none");
    expect(said).toContain('both had role.now "leader" at the end');
    expect(said).toMatch(/unusual lines that n1 printed last: [\d.]+ ms: Error: cannot step down \(\d+ such lines\) /);
    expect(said).not.toMatch(/ms: (?:tick|seedquake-fact)|\(started\)/);
  });
});

write(
  "queue.js",
  'import { appendFile } from "node:fs/promises";',
  imports,
  "runNode((ctx) => {",
  "  let [turn, total] = [Promise.resolve(), 0];",
  "  const add = async ({ amount }) => {",
  "    await ctx.sleep(100);",
  '    await appendFile("/data/log", "x");',
  '    if ((total += amount) === 3) ctx.fact("three");',
  "  };",
  "  return {",
  '    onStart: () => ctx.id === "n1" && [1, 2].map((amount) => ctx.send("n0", { type: "wrapper", inner: { type: "add" + amount, amount } })),',
  "    onMessage: (_, { inner }) => (turn = turn.then(() => add(inner))),",
  `    ${echo}`,
  "    inspect: () => ({ total }),",
  "  };",
  "});",
);
write(
  "queue.yaml",
  "program: ./queue.js",
  "nodes: 2",
  echoes,
  "network: { latency: 1ms }",
  "invariants: [{ never: three }]",
  "runs: 1",
);

it("work behind a queue of promises belongs to the message that joined the queue", async () => {
  const { said } = await run("queue.yaml", "--shrink", "none");
  expect(said).toMatch(/n0 continues with wrapper\/add1[^;]* \[total 0 -> 1\]/);
  expect(said).toMatch(/n0 continues with wrapper\/add2[^;]*; records three/);
  expect(said).not.toContain("no visible effect");
});

write(
  "loop.js",
  imports,
  "runNode((ctx) => {",
  "  let wake;",
  "  const next = () => new Promise((resolve) => (wake = resolve));",
  '  setInterval(() => wake("tick"), 50);',
  "  return {",
  "    async onStart() {",
  '      if (ctx.id === "n1") ctx.send("n0", { type: "hello" });',
  '      for (let last; ; ) ctx.fact(last === "message" ? await next() : (last = await next()) + " first");',
  "    },",
  '    onMessage: () => wake("message"),',
  "  };",
  "});",
);
write("loop.yaml", "program: ./loop.js", "nodes: 2", echoes, "invariants: [{ never: tick }]", "runs: 1");

it("a tick that wakes a loop does not continue the loop's last message", async () => {
  const { said } = await run("loop.yaml", "--shrink", "none");
  expect(said).toMatch(/n0 receives hello from n1; records message first .*ms n0 records tick/);
});

it("mutate changes only the lines of the program", async () => {
  const { said } = await start("mutate", "counting.yaml", "--case", "long", "--json", "--workers", "1").ended;
  const ids = [...said.matchAll(/"id": "([^"]+)"/g)].map(([, id]) => id!.replace(/@.*\//, "@"));
  expect(ids.sort()).toEqual(["no-reply:ok@counting.js:14", "no-send:count@counting.js:5", "no-timer@counting.js:7"]);
});

write(
  "claims.sh",
  "#!/bin/sh",
  "while read -r line; do",
  `  id=$(echo "$line" | sed 's/.*"dest":"\\([^"]*\\)".*/\\1/')`,
  `  echo "12:00:00 seedquake-fact leader {\\"term\\": 1}" >&2`,
  `  echo "{\\"src\\":\\"$id\\",\\"dest\\":\\"c0\\",\\"body\\":{\\"type\\":\\"init_ok\\",\\"in_reply_to\\":1}}"`,
  "done",
);
write("claims.yaml", "program: ./claims.sh", echoes, "invariants: [{ at-most-one: leader, per: term }]", "runs: 1");

it("a program in another language records facts on its standard error", async () => {
  const { said } = await run("claims.yaml", "--shrink", "none");
  expect(said).toMatch(/n\d recorded "leader" \{ term: 1 \} at \d+ ms, and then n\d recorded "leader"/);
});

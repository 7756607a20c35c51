/** A connection string in an app's file, with seedquake's own Redis as the server. */

import { readdirSync } from "node:fs";
import { expect, it } from "vitest";
import { project } from "../../live/testing/project.ts";

const { write, run, start, folder, read } = project();

function writeApp(fields: string, ...scenario: string[]): void {
  write(
    "a.app.ts",
    'import { defineApp, redis } from "seedquake/app";',
    "export default defineApp({ roles: { other: redis(), cache: redis() },",
    `${fields} });`,
  );
  write("s.yaml", "app: ./a.app.ts", "runs: 2", ...scenario);
}

function runApp(fields: string, ...scenario: string[]) {
  writeApp(fields, ...scenario);
  return run("s.yaml", "--shrink", "none");
}

const counter = "workload: { counter: { operations: 10, within: 1s } }";

it("has a default workload, which goes to the role that the string names", async () => {
  const found = await runApp('connect: "redis://cache"', "faults: [{ kill: cache, at: 3s, for: 10ms }]");
  expect(found.said).toMatch(/converges is violated.*read cache/);
});

it("names the weaker check only for lost writes", async () => {
  const lost = await runApp('connect: "redis://cache"', "faults: [{ kill: cache, at: 3s, for: 10ms }]");
  expect(lost.said).toContain("check: [replicas-agree]");
  const down = await runApp(
    'connect: "redis://cache"',
    "supports: [failover]",
    "faults: [{ gone: cache, at: 1s }]",
    "settle: 1s",
  );
  expect(down.said).toContain("liveness is violated");
  expect(down.said).not.toContain("check: [replicas-agree]");
});

it("gives an app's own operate the driver's connection, and then states no guarantee", async () => {
  const operate = `async operate(op, { connection }) {
    if (op.f === "ping") return connection.ping();
    const sum = await connection.incrby("sum", op.value ?? 0);
    return op.f === "read" ? sum : undefined;
  }`;
  const { status, said } = await runApp(
    `connect: "redis://cache", maintenance: ["ping"], ${operate}`,
    counter,
    "require: { answered: 90% }",
  );
  expect(status, said).toBe(0);
  expect(said).toContain("1 of 1 goal reached");
  expect(said).not.toMatch(/asks for|an acknowledged write had/);
});

it("traces the source lines of an app's own operate, and none of the built-in client", async () => {
  async function sitesOf(fields: string): Promise<string[]> {
    writeApp(fields, counter);
    await start("replay", "s.yaml", "--seed", "1", "--out", "traced").ended;
    const files = readdirSync(`${folder}/traced`, { recursive: true, encoding: "utf8" });
    const trace = read(`traced/${files.find((file) => file.endsWith("trace.jsonl"))}`);
    return trace.match(/"site":"[^"]*"/g) ?? [];
  }
  const operate = 'operate: (op, { connection }) => connection.incrby("sum", op.value ?? 0)';
  expect(await sitesOf(`connect: "redis://cache", ${operate}`)).toContainEqual(expect.stringContaining("a.app.ts:3"));
  expect(await sitesOf('connect: "redis://cache"')).toEqual([]);
});

it.each([
  ['connect: "redis://db.example.com"', counter, /a.app.ts:3: connect: .*"db.example.com" is not a role.*other, cache/],
  ['connect: "s3://cache"', counter.replace("counter", "register"), /s.yaml:3:\d+: .*operation cas.*conditionalWrites=true/],
  ['connect: "redis://cache/x"', counter, /a.app.ts:3: connect: expected the number of a database/],
  ['connect: "redis://cache", maintenance: ["ping"]', counter, /a.app.ts:3: connect: .*write `operate`/],
  [
    'connect: "redis://cache"',
    counter.replace("counter", "kafka"),
    /s.yaml:3:\d+: .*does not perform the workload kafka; write one of set-full/,
  ],
])("refuses %s", async (fields, workload, message) => {
  expect(await runApp(fields, workload)).toEqual({ status: 2, said: expect.stringMatching(message) });
});

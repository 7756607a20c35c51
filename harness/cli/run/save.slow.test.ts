/** A saved regression runs from any folder. Uses the built dist/. */

import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, it } from "vitest";
import { type } from "../../dev/testing/command.ts";

const root = mkdtempSync(join(tmpdir(), "seedquake-save-"));
afterAll(() => rmSync(root, { recursive: true }));

const files = {
  "forgetful.ts": `export const protocol = {
    name: "forgetful", description: "A counter that forgets every addition.", transport: "datagram",
    roles: [{ name: "server", default: 1, min: 1 }], workloads: ["counter"],
    client: { target: "any", tryMs: 300, timeoutMs: 1000, retry: false },
    tolerates: () => ({ wiped: 0 }), invariants: [], mutants: [],
    create: (ctx) => ({ onRequest: (request) => ctx.reply(request, request.op.f === "read" ? 0 : null), onMessage() {} }),
  };`,
  "rules.yml": "groups: [{ name: all, rules: [{ alert: Down, expr: up == 0, for: 5m }] }]\n",
  "forgets.yaml": `protocol: ./forgetful.ts
workload: { counter: { operations: 6, within: 2s } }
observe: { rules: ./rules.yml }
`,
};

it("saves paths relative to the regression, and opens one with paths from the working directory", async () => {
  const scenarios = join(root, "project", "scenarios");
  mkdirSync(scenarios, { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(scenarios, name), text);
  const saved = await type(join(root, "project"), "run", "--bail", "--workers", "1", "--shrink", "none", "--save");
  expect(saved.out + saved.err).toContain("saved as scenarios/regressions/");
  const file = join(scenarios, "regressions", readdirSync(join(scenarios, "regressions"))[0]!);
  const text = readFileSync(file, "utf8");
  expect(text).toMatch(/^protocol: "?\.\.\/forgetful\.ts"?$/m);
  expect(text).toContain("../rules.yml");
  expect(readFileSync(join(scenarios, "regressions.yaml"), "utf8")).toContain("around: 500 runs");

  const failsAgain = { status: 1, out: expect.stringContaining("linearizable is violated") };
  const runSuite = ["run", "project/scenarios/regressions.yaml", "--bail", "--workers", "1", "--shrink", "none"];
  expect(await type(root, ...runSuite)).toMatchObject(failsAgain);

  writeFileSync(file, text.replace("../forgetful.ts", "./scenarios/forgetful.ts").replace("../rules.yml", "scenarios/rules.yml"));
  expect(await type(root, ...runSuite)).toMatchObject(failsAgain);
});

it("resumes a command that has saved a regression", async () => {
  const project = join(root, "resumed");
  mkdirSync(join(project, "scenarios"), { recursive: true });
  for (const [name, text] of Object.entries(files)) writeFileSync(join(project, "scenarios", name), text);
  // A shard keeps its journal, as an interrupted command does.
  const args = ["run", "--runs", "2", "--workers", "1", "--shrink", "none", "--save", "--shard", "1/1"];
  expect((await type(project, ...args)).out).toContain("saved as");
  expect(await type(project, ...args, "--resume")).toMatchObject({ status: 1, err: "" });
});

/** The command line neither passes what showed nothing, nor fails what is right, and users' text stays text. On the built dist/. */

import { readFileSync, rmSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { appThat, projectOf, protocolThat, scenarioOf } from "../campaign/testing/toys.ts";
import { environment, processOf, type } from "../dev/testing/command.ts";

const invariant = (hook: string, more = ""): string =>
  `export const invariant = { name: "mine", states: "", ${more} monitor: (_, fail) => ({ facts: { ${hook} } }) };`;
const cases = {
  "never.js": invariant("bad: ({ what }) => fail(what)"),
  "declared.js": invariant('bad: ({ what }) => what === "fatal" && fail(what)', "never: true,"),
  "judges.js": invariant("bad: ({ what }) => what > 0 && fail(what)"),
  "misspelt.js": invariant("badd: ({ what }) => fail(what)"),
};
const checks = Object.keys(cases).map((file) => `  ${file.slice(0, -3)}: { check: [./${file}] }`);
const event = (type: string, value: unknown): string => `${JSON.stringify({ process: 0, type, f: "read", value })}\n`;
const noisy = `for (let i = 0; i < 50; i++) console.log("x".repeat(50000)); console.log("::warning::a"); if (n === 2) throw new Error("x".repeat(70) + " ::error::b ##[error]c \\u001b[31m")`;
const folder = projectOf({
  ...cases,
  ...appThat("calm", "", `strategy: random\nruns: 1\ncases:\n  plain: {}\n${checks.join("\n")}`),
  ...appThat(
    "exits",
    'if (n === 2) { console.error("no database"); process.exit(7); }',
    "strategy: random\nruns: 1\nsettle: 5s\ncases:\n  calm: {}\n  excused: { faults: [{ kill: api, at: 0ms, for: 1ms }] }",
  ),
  ...appThat("noisy", noisy, "strategy: random\nruns: 1"),
  "waits.js": "await new Promise(() => {});\nexport const protocol = {};",
  "waits.yaml": scenarioOf("waits.js"),
  "quits.js": "process.exit(0);\nexport const protocol = {};",
  "quits.yaml": scenarioOf("quits.js"),
  "wrong.js": protocolThat("value = 0"),
  "wrong.yaml": scenarioOf("wrong.js"),
  "read.jsonl": event("invoke", null) + event("ok", 1),
  "failed.jsonl": event("invoke", null) + event("fail", null),
  "history.txt":
    '0\t:invoke\t:write\t1\n0\t:info\t:write\t1\tstatus 500 {:headers {"Server" "db"}}\n1\t:invoke\t:read\tnil\n1\t:ok\t:read\t1\n',
  "endless-step.js": "export default { init: 0, step() { for (;;); } };",
  "endless-words.js": "export default { init: 0, step() {}, describe() { for (;;); } };",
});
afterAll(() => rmSync(folder, { recursive: true }));

const run = (file: string, ...more: string[]) => type(folder, "run", file, "--workers", "1", ...more);

describe("no empty green", () => {
  it("names the file whose import never finishes, or exits", async () => {
    expect(processOf(folder, ["run", "waits.yaml"])).toMatchObject({
      status: 2,
      err: expect.stringMatching(/^\.\/waits\.js: its import did not finish/),
    });
    expect(await run("quits.yaml")).toMatchObject({ status: 2, err: expect.stringMatching(/quits\.js:1:.*process\.exit\(0\)/) });
  });

  it("calls a history unknown in which every operation failed", async () => {
    expect(await type(folder, "check", "failed.jsonl", "--model", "register")).toMatchObject({
      status: 3,
      codes: ["not-answered"],
    });
  });

  it("fails a server that exits with an error code, unless a fault came first, and shows its last lines", async () => {
    const { out, codes } = await run("exits.yaml", "--shrink", "none");
    expect(out).toMatch(/violation +exits\.calm.*api exited with code 7.*api printed last:.*no database/s);
    expect(out.slice(out.indexOf("exits.excused"), out.indexOf("2 scenarios"))).toMatch(
      /^[^✗]*unplanned exit: api exited with code 7 \(in 1 run/,
    );
    expect(codes).toContain("error-exit");
  });
});

describe("no false red", () => {
  it("passes a check that waits for what must never happen, but not one that had nothing to judge", async () => {
    const verdicts = [...(await run("calm.yaml")).out.matchAll(/^\S (as expected|inconclusive) +calm\.(\w+)/gm)];
    expect(Object.fromEntries(verdicts.map(([, verdict, name]) => [name, verdict]))).toEqual({
      plain: "as expected",
      never: "as expected",
      declared: "as expected",
      judges: "inconclusive",
      misspelt: "inconclusive",
    });
  });

  it("reads Jepsen's text although an error in it looks like JSON", async () => {
    expect((await type(folder, "check", "history.txt", "--model", "cas-register")).status).toBe(0);
  });
});

describe("--timeout", () => {
  const check = (model: string) => type(folder, "check", "read.jsonl", "--model", model, "--timeout", "1ms");

  it("ends a model that never returns", async () => {
    expect(await check("./endless-step.js")).toMatchObject({
      status: 3,
      out: expect.stringContaining("--timeout expired before"),
    });
  });

  it("ends the explanation, and keeps the verdict", async () => {
    expect(await check("./endless-words.js")).toMatchObject({ status: 1, out: expect.stringContaining("The verdict stands") });
  });
});

describe("what is printed", () => {
  it("has a violation before it is shrunk, once", async () => {
    expect((await run("wrong.yaml")).err).toMatch(/^found at seed 1, to be shrunk: wrong: linearizable is violated: .*\n$/);
  });

  it("holds no command for GitHub but its own annotation, and no long log lines", async () => {
    environment["GITHUB_ACTIONS"] = "true";
    const { out } = await run("noisy.yaml", "--shrink", "none").finally(() => delete environment["GITHUB_ACTIONS"]);
    expect(out).toContain(":warning::a");
    expect(out.split("\n").filter((line) => /^\s*::/.test(line))).toEqual([expect.stringMatching(/^::error file=noisy\.yaml/)]);
    expect([out.includes("##["), out.includes("\u001b")]).toEqual([false, false]);
    const report = join(folder, "reports", "noisy-1");
    expect(readFileSync(join(report, "run.log"), "utf8")).toContain("x... (48000 more characters truncated)");
    expect(statSync(join(report, "trace.jsonl")).size).toBeLessThan(500_000);
  });
});

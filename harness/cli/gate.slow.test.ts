/** The gate as CI meets it: exit statuses through every reporter, the baseline, --bail, --retries, the trend. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { baselineText } from "../campaign/baseline/index.ts";
import { environment, type Said, type } from "../dev/testing/command.ts";
import { reporters } from "../report/index.ts";
import { scenario } from "../report/testing/sample.ts";
import { BaselineGate } from "./run/baseline.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-gate-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

function file(name: string, text: string): void {
  mkdirSync(join(folder, name, ".."), { recursive: true });
  writeFileSync(join(folder, name), text);
}
const read = (name: string): string => readFileSync(join(folder, name), "utf8");
const run = (...args: string[]): Promise<Said> => type(folder, "run", ...args, "--workers", "1", "--shrink", "none");

/** Three scenarios of three runs each: two as expected, and one whose violation does not come. */
const calm =
  "protocol: abd-register\nworkload: { register: { operations: 6, within: 1s, mix: { read: 1, write: 1 } } }\nruns: 3\n";
const absent = `${calm}expect: { violation: linearizable, within: 3 runs }\n`;
beforeAll(() => {
  file("suite/a.yaml", calm);
  file("suite/b.yaml", absent);
  file("suite/c.yaml", calm);
});

describe("the exit status", () => {
  it("is the same through every reporter: on the terminal, in lines or as a document, and into files (console, GitHub: below)", async () => {
    const words = reporters.filter(({ name }) => name !== "dots").map(({ name }) => `${name}:out/${name}`);
    const { status, out, err } = await run("suite", "--reporter", "dots", ...words);
    expect([status, err]).toEqual([1, ""]);
    const own = { junit: read("reports/junit.xml"), json: read("reports/summary.json") };
    const tap = await run("suite/b.yaml", "--runs", "1", "--reporter", "tap");
    expect([tap.status, tap.err, tap.out.split("\n", 2)]).toEqual([1, "", ["TAP version 13", "1..1"]]);
    expect(out).toMatch(/^base seed 1, 1 worker\n\.F\.\n/);
    for (const [name, text] of Object.entries(own)) expect(read(`out/${name}`)).toBe(text);
    expect(read("out/console")).toContain("not found");
  });
});

describe("--bail", () => {
  it("stops at the first unexpected result, and reports which scenarios did not run", async () => {
    const { status, out } = await run("suite", "--bail");
    expect(status).toBe(1);
    expect(out).toContain("1 scenario not run: the suite stopped at an earlier scenario with an unexpected result (--bail)");
    expect(out).toMatch(/2 scenarios: 1 as expected, 1 not found;/);
    expect((JSON.parse(read("reports/summary.json")) as { notRun: unknown }).notRun).toEqual([
      { file: "suite/c.yaml", name: "suite/c" },
    ]);
    expect(read("reports/junit.xml")).toContain('<skipped type="not run"');
  });
});

describe("--baseline", () => {
  const baseline = ["--baseline", "suite/baseline.json"];

  it("passes known failures, fails on new ones, and reports fixed ones", async () => {
    expect(await run("suite", ...baseline)).toMatchObject({ status: 2, codes: ["baseline-file"] });
    const written = await run("suite", ...baseline, "--update-baseline");
    expect([written.status, written.out]).toEqual([
      0,
      expect.stringMatching(/suite\/baseline\.json: 1 .*, 1 .*, 0 .*\n {2}\+ suite\/b: linearizable/),
    ]);
    const known = await run("suite", ...baseline);
    expect(known).toMatchObject({
      status: 0,
      out: expect.stringMatching(/3 scenarios: 2 .*, 1 known;/),
    });
    // The same scenario, and another failure.
    file("suite/b.yaml", absent.replace("linearizable", "liveness"));
    const another = await run("suite", ...baseline);
    expect([another.status, another.out]).toEqual([1, expect.stringMatching(/fixed.*suite\/b: linearizable/)]);
    file("suite/b.yaml", absent);
  });
});

it("a scenario continues after a known failure, which could hide a new one", () => {
  const known = join(folder, "known.json");
  writeFileSync(known, baselineText([{ scenario: "mutants/raft-local-reads", verdict: "violation", check: "linearizable" }]));
  const gate = new BaselineGate({ baseline: known, bail: true });
  expect([gate.bails(scenario), gate.bails({ ...scenario, name: "other" })]).toEqual([false, true]);
  expect(new BaselineGate({ bail: true }).bails(scenario)).toBe(true);
  expect(new BaselineGate({ baseline: known }).bails(scenario)).toBe(false);
  for (const part of [{ bail: true }, { shard: "1/2" }])
    expect(() => new BaselineGate({ baseline: known, updateBaseline: true, ...part })).toThrow(
      expect.objectContaining({ code: "update-baseline", message: expect.stringMatching(/remove --(bail|shard)$/) }),
    );
});

describe("wrong input", () => {
  it("is reported in a sentence: --retries, a missing or invalid baseline, an unwritable path", async () => {
    file("no-baseline.json", "[]");
    const said = [];
    for (const args of [
      ["--retries", "3"],
      ["--retries"],
      ["--update-baseline"],
      ["--baseline", "no-baseline.json"],
      ["--reporter", "tap:no-baseline.json/x.tap"],
      ["--log-level", "loud"],
    ])
      said.push(await run("suite/a.yaml", ...args));
    expect(said.map(({ status, codes }) => `${status} ${codes}`)).toEqual([
      "2 no-retries",
      "2 no-retries",
      "2 update-baseline",
      "2 baseline-file",
      "2 reports-folder",
      "2 option-value",
    ]);
  });
});

describe("on GitHub", () => {
  it("annotations are added automatically, and the job gets its summary", async () => {
    const summary = join(folder, "step.md");
    const env = { GITHUB_ACTIONS: "true", GITHUB_STEP_SUMMARY: summary, GITHUB_WORKSPACE: join(folder, "..") };
    Object.assign(environment, env);
    try {
      const { status, out } = await run("suite/b.yaml", "--runs", "1");
      expect(status).toBe(1);
      expect(out).toMatch(
        /\n::error file=[^/]+\/suite\/b\.yaml,line=1,title=suite\/b%3A not found::expected a violation of linearizable/,
      );
      expect(readFileSync(summary, "utf8")).toMatch(/^## seedquake: 1 of 1 scenario not as expected\n/);
    } finally {
      for (const name of Object.keys(env)) delete environment[name];
    }
  });
});

describe("seedquake trend", () => {
  it("keeps one line per commit, and prints the differences", async () => {
    const git = (...args: string[]): string =>
      execFileSync("git", ["-c", "user.name=x", "-c", "user.email=x@example.org", "-c", "commit.gpgsign=false", ...args], {
        cwd: folder,
        encoding: "utf8",
        stdio: "pipe",
      });
    const trend = (...args: string[]): Promise<Said> => type(folder, "trend", "--file", "trend.jsonl", ...args);
    expect(await trend("--out", "nowhere")).toMatchObject({ status: 2, codes: ["no-report"] });
    const summary = read("reports/summary.json");
    file("t/summary.json", summary);
    expect(await trend("--out", "t")).toMatchObject({ status: 2, codes: ["git"] });
    git("init", "-q");
    git("add", "suite");
    git("commit", "-qm", "first");
    expect(await trend("--out", "t")).toMatchObject({
      status: 0,
      out: expect.stringContaining("there is nothing to compare with"),
    });
    git("commit", "-qm", "second", "--allow-empty");
    file("t/summary.json", summary.replace('"runs": 1,', '"runs": 2,').replace('"digest": "', '"digest": "0'));
    const second = await trend("--out", "t");
    expect(second.out).toMatch(
      /^trend\.jsonl: 2 commits, this one [0-9a-f]{12}\nsince [0-9a-f]{12} \(first\):\n {2}suite\/b: 1 -> 2 runs/,
    );
    const lines = read("trend.jsonl");
    await trend("--out", "t");
    expect(read("trend.jsonl")).toBe(lines);
  });
});

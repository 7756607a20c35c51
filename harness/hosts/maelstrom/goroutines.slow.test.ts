/** Bugs that need a particular ordering of goroutines, through the command line. testing/go-races has the node. */

import { cpSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { project } from "../live/testing/project.ts";

const { folder, write, start, run, read } = project();
cpSync(join(import.meta.dirname, "testing/go-races"), folder, { recursive: true });

const node = ["program: .", "nodes: 1", "clients: { count: 6, timeout: 300ms }"];
const busy = [...node, "workload: { unique-ids: { operations: 40, within: 200ms } }"];
const quiet = [...node, "workload: { unique-ids: { operations: 2, within: 200ms } }", "strategy: random", "runs: 1"];

/** "main.go:31", for the line with the comment "line: name". */
const lineOf = (name: string): string =>
  `main.go:${
    read("main.go")
      .split("\n")
      .findIndex((text) => text.endsWith(`// line: ${name}`)) + 1
  }`;

/** A file of the failure that the last command has reported. */
function reportOf(scenario: string, file: string): string {
  const failure = readdirSync(join(folder, "reports")).find((name) => new RegExp(`^${scenario}-\\d+$`).test(name));
  return read(`reports/${failure}/${file}`).replace(/\s+/g, " ");
}

describe("`tolerated`", () => {
  const tolerated = (mode: string, ...more: string[]) =>
    write(`${mode}.yaml`, ...busy, "faults: [tolerated]", `env: { MODE: ${mode} }`, ...more);

  it("finds a load and a store of an atomic, shrinks it to the line between them, and repeats it", async () => {
    expect((await run(tolerated("atomics"), "--bail", "--time", "10m")).said).toContain("unique is violated");
    expect(reportOf("atomics", "counterexample.yaml").match(/main\.go:\d+/g)).toContain(lineOf("store"));
    expect(new Set(reportOf("atomics", "counterexample.yaml").match(/main\.go:\d+/g)).size).toBeLessThanOrEqual(2);
    expect(reportOf("atomics", "story.txt")).toContain(`at ${lineOf("store")}, before an atomic operation`);
    const file = /replay (reports\/\S+\.yaml)/.exec(reportOf("atomics", "story.txt"))![1]!;
    expect((await start("replay", file).ended).said).toContain("the digest matches");
  });

  it.each([
    ["sections", "unique is violated"],
    ["lock-order", "has a deadlock"],
    ["nested-read", "has a deadlock"],
  ])("finds the bug %s", async (mode, finding) => {
    expect((await run(tolerated(mode), "--bail", "--shrink", "none")).said).toContain(finding);
  });

  it.each(["fsync", "o-sync"])("finds a response that leaves during a sync: %s", async (mode) => {
    const { said } = await run(tolerated(mode, "supports: [persistence]"), "--bail", "--shrink", "none");
    expect(said).toContain("unique is violated");
  });

  it("passes the fixed node, and says how many lines were delayed, whatever the number of workers", async () => {
    const cases = [
      "  nested-read: { env: { MODE: nested-read, FIXED: '1' } }",
      "  fsync: { env: { MODE: fsync, FIXED: '1' }, supports: [persistence] }",
    ];
    write("fixed.yaml", ...busy, "faults: [tolerated]", "runs: 10", "cases:", ...cases);
    const figuresOf = ({ said }: { said: string }) => said.match(/delayed at [1-9]\d* of the \d+ lines/g)?.sort();
    const one = await run("fixed.yaml");
    expect(one.said).toContain("2 as expected");
    expect(figuresOf(one)).toHaveLength(2);
    expect(figuresOf(await start("run", "fixed.yaml", "--workers", "2").ended)).toEqual(figuresOf(one));
  });
});

describe("the story of a deadlock", () => {
  it("has the cycle, and the goroutines that wait behind it", async () => {
    const fault = `faults: [{ delay-thread: n0, lines: [${lineOf("issue")}], extra: 50ms, at: 0s, for: 200ms }]`;
    await run(write("cycle.yaml", ...busy, "env: { MODE: lock-order }", fault), "--bail", "--shrink", "none");
    const story = reportOf("cycle", "story.txt");
    expect(
      /has a deadlock: .*? the first/
        .exec(story)![0]
        .match(/main\.\w+ \(.*?\)/g)!
        .sort(),
    ).toEqual([`main.audit (${lineOf("audit")})`, `main.issue (${lineOf("issue")})`]);
    expect(story).toMatch(/\[3\] \d+ goroutines wait for a lock in main\.\w+ .*? the lock is held by \[[12]\]/);
    expect(story).toMatch(/before Lock; meanwhile/);
  });

  it("has it too if Go ends the process because all goroutines are asleep", async () => {
    const { said } = await run(write("asleep.yaml", ...quiet, "env: { MODE: asleep }"), "--shrink", "none");
    expect(said).toContain("all goroutines are asleep");
    expect(said).toContain(`main.issue (${lineOf("issue")}) waits for a lock that its own goroutine holds`);
  });
});

it("a sync makes durable only what was written before it began", async () => {
  write("sync.yaml", ...quiet, "env: { MODE: write-during-sync }", "faults: [{ power-cut: n0, at: 100ms, for: 10ms }]");
  const sizes = new Set<string>();
  for (let seed = 1; seed <= 4; seed++) {
    await start("replay", "sync.yaml", "--seed", String(seed), "--out", "logs").ended;
    sizes.add(
      read(`logs/sync-${seed}.replay/run.log`)
        .match(/(?<=the file has )\d/g)!
        .at(-1)!,
    );
  }
  expect(sizes).toContain("1");
  expect(sizes).not.toContain("0");
});

/** The command line as a user meets it: the built command, in a process of its own where the process is the point. */

import { spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { command, environment, processOf, type Said, type } from "./dev/testing/command.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-cli-"));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const seedquake = (...args: string[]) => type(folder, ...args);
/** Where the number of threads is not the point. */
const one = ["--workers", "1"];
/** Where the point of no return is not the point. */
const quickly = ["--futures", "1"];

async function each(commands: readonly (readonly string[])[]): Promise<Said[]> {
  const said: Said[] = [];
  for (const args of commands) said.push(await seedquake(...args));
  return said;
}

const inProcess = (args: readonly string[], input = "") => processOf(folder, args, input);

function file(name: string, text: string): string {
  const path = join(folder, name);
  mkdirSync(join(path, ".."), { recursive: true });
  writeFileSync(path, text);
  return name;
}

const forgetful = (expectation: string): string => `
description: what was acknowledged survives crashes
protocol: abd-register
mutant: never-syncs
nodes: 3
clients: 1
workload: { register: { operations: 4, within: 200ms, mix: { read: 1, write: 1 } } }
faults:
  - { crash: all, at: 50ms..150ms, for: 5ms }
check: [linearizable]
settle: 1s
runs: 200
${expectation}
`;
const calm =
  "protocol: abd-register\nworkload: { register: { operations: 20, within: 2s, mix: { read: 1, write: 1 } } }\nruns: 4\n";

describe("seedquake", () => {
  it("shows how it is used, with an example for every command", async () => {
    expect(inProcess(["--version"])).toMatchObject({ status: 0, out: expect.stringMatching(/^\d+\.\d+\.\d+\n$/) });
    const help = await seedquake("--help");
    expect(help.status).toBe(0);
    const shown = [...help.out.matchAll(/^ {2}([a-z]+) /gm)].map(([, name]) => name!);
    expect(shown.join(" ")).toBe("tour init run race worker merge replay open explain check list show fmt record mutate");
    for (const name of [...shown, "mutants", "schema"]) {
      expect(help.out).toContain(name);
      expect((await seedquake(name, "--help")).out).toContain("Examples:");
    }
  });

  it("exits 2 with a sentence for a wrong command, option or value", async () => {
    for (const args of [
      ["rnu"],
      ["run", "--sede", "3"],
      ["run", "--runs", "many"],
      ["run", "--seed", "-1"],
      ["run", "--time", "5"],
    ]) {
      const { status, codes } = await seedquake(...args);
      expect([args, status, codes]).toEqual([args, 2, [expect.stringMatching(/^(?:command-line|option-value)$/)]]);
    }
  });

  it("exits 0 when all is as expected, and writes summary, JUnit and a base seed", async () => {
    const { status, out, err } = await seedquake("run", file("calm.yaml", calm), "--out", "calm-reports", ...one);
    expect([status, err]).toEqual([0, ""]);
    expect(out).toContain("base seed 1");
    const summary = JSON.parse(readFileSync(join(folder, "calm-reports", "summary.json"), "utf8"));
    expect(summary).toMatchObject({ schemaVersion: 1, baseSeed: 1 });
    expect(readFileSync(join(folder, "calm-reports", "junit.xml"), "utf8")).toContain("<testsuite");
  });

  it("exits 1 for a violation, prints its story, and replays it in a new process to the same digest", async () => {
    const { status, out } = await seedquake(
      "run",
      file("forgetful.yaml", forgetful("")),
      "--bail",
      "--out",
      "reports",
      ...one,
      ...quickly,
    );
    expect(status).toBe(1);
    expect(out).toContain("linearizable is violated");
    const [, replayed] = /replay\s+npx seedquake replay (\S+)/.exec(out)!;
    const [, seed] = /is violated \(seed (\d+)/.exec(out)!;
    const again = inProcess(["replay", replayed!, ...quickly]);
    expect(again.status).toBe(1);
    expect(again.out).toContain("the digest matches");
    // Without --explain or --futures, the analysis comes from failure.json alone.
    const [needs] = /^needs .*$/m.exec(again.out)!;
    expect((await seedquake("replay", replayed!)).out).toContain(needs);
    const alone = file("alone.yaml", readFileSync(join(folder, replayed!), "utf8"));
    expect((await seedquake("replay", alone)).out).not.toMatch(/^needs /m);
    const found = await seedquake("replay", "forgetful.yaml", "--seed", seed!);
    expect(found.status).toBe(1);
    expect(found.out).toContain("the digest matches");
    const report = replayed!.replace(/\/counterexample\.yaml$/, "");
    expect(readdirSync(join(folder, report)).sort()).toEqual(
      [
        ".checksums",
        "counterexample.yaml",
        "dashboard.json",
        "metrics.om",
        "traces.json",
        "failure.json",
        "history.jsonl",
        "report.html",
        "run.log",
        "story.txt",
        "timeline.txt",
        "trace.jsonl",
      ].sort(),
    );
  });

  it("exits 0 for a violation that is expected, 1 when it is not found or another one is", async () => {
    const run = (name: string, text: string) => seedquake("run", file(name, text), "--shrink", "none", ...one);
    expect(await run("expected.yaml", forgetful("expect: { violation: linearizable }"))).toMatchObject({ status: 0 });
    expect(await run("other.yaml", forgetful("expect: { violation: liveness }"))).toMatchObject({ status: 1 });
    const right = forgetful("expect: { violation: linearizable, within: 20 runs }").replace("mutant: never-syncs\n", "");
    // A client may wait a second for a request that a crash has lost, and sends its final requests only then.
    const { status, out } = await run("not-found.yaml", right.replace("settle: 1s", "settle: 3s"));
    expect(status).toBe(1);
    expect(out).toContain("within 20 runs, but 20 runs found none");
  });

  it("says so if the settle time is too short for the clients' timeout", async () => {
    const hasty = file("hasty.yaml", forgetful("").replace("mutant: never-syncs\n", ""));
    const { status, out } = await seedquake("run", hasty, "--bail", "--shrink", "none", ...one);
    expect(status).toBe(1);
    expect(out).toMatch(
      /^✗ hasty: c1 got no response .* But c1 .*the client timeout is 1s, so `settle` should be well above that/m,
    );
  });

  it("exits 3 for a campaign that proves nothing, and for a replay whose digest is not the recorded one", async () => {
    const noEffect = `${calm}faults:\n  - { name: too-late, pause: n1, at: 1999ms, for: 1us }\n`;
    const { status, out } = await seedquake("run", file("proves-nothing.yaml", noEffect), "--out", "proves", ...one);
    expect([status, out.includes("too-late")]).toEqual([3, true]);
    const args = ["run", file("changed.yaml", forgetful("")), "--bail", "--shrink", "none", "--out", "changed", ...one];
    expect(await seedquake(...args)).toMatchObject({ status: 1 });
    const [report] = readdirSync(join(folder, "changed")).filter((name) => name.startsWith("changed-"));
    const failure = join(folder, "changed", report!, "failure.json");
    writeFileSync(failure, readFileSync(failure, "utf8").replace(/"digest": "[0-9a-f]{16}"/, '"digest": "0123456789abcdef"'));
    const replay = await seedquake("replay", `changed/${report}/counterexample.yaml`, ...quickly);
    expect(replay.status).toBe(3);
    expect(replay.err).toContain("0123456789abcdef");
  });

  it("says in one sentence what is wrong with the input: missing file, wrong YAML, unwritable folder, nothing to grep", async () => {
    const sentences = await each([
      ["run", "nowhere.yaml"],
      ["run", file("typo.yaml", calm.replace("workload", "wrokload"))],
      ["run", file("binary.yaml", "\u0000\u0001\u0002")],
      ["run", file("empty.yaml", "")],
      ["run", "calm.yaml", "--out", "calm.yaml"],
      ["run", "calm.yaml", "--grep", "zebra"],
      ["replay", "calm.yaml"],
    ]);
    for (const { status, err } of sentences) {
      expect(status).toBe(2);
      expect(err.trim().split("\n").length).toBeLessThanOrEqual(2);
      expect(err).not.toContain("    at ");
    }
    expect(sentences[1]!.err).toMatch(/^typo\.yaml:2:1: .*did you mean "workload"\?/);
  });

  it("keeps what was found when it is interrupted, and exits 130", async () => {
    const child = spawn(
      process.execPath,
      [command, "run", file("long.yaml", forgetful("")), "--runs", "1000000", "--workers", "1", "--out", "cut"],
      { cwd: folder, env: environment },
    );
    let out = "";
    child.stdout.on("data", (text) => {
      out += text;
    });
    // The command handles signals by the time it prints its first line.
    await expect.poll(() => out).toContain("base seed");
    child.kill("SIGINT");
    const status = await new Promise((resolve) => child.on("exit", resolve));
    expect(status).toBe(130);
    expect(existsSync(join(folder, "cut", "summary.json"))).toBe(true);
    const summary = JSON.parse(readFileSync(join(folder, "cut", "summary.json"), "utf8"));
    expect(summary.interrupted).toBe(true);
  });

  it("lists the built-in workloads in a folder without scenarios/", async () => {
    const { status, out } = await processOf(join(folder, file("bare/notes.txt", ""), ".."), ["list"], "");
    expect(status).toBe(0);
    expect(out).toMatch(/^key-value /m);
  });

  it("lists what there is, and prints the schema", async () => {
    const { status, out } = await seedquake("list", "calm.yaml");
    expect(status).toBe(0);
    for (const word of ["calm.yaml", "no-write-back (B01)"]) expect(out).toContain(word);
    // Mutants of protocols that no scenario here uses only fill the screen.
    expect(out).not.toContain("local-reads");
    const all = await seedquake("list", "calm.yaml", "--all");
    for (const word of ["local-reads (R12)", "key-value", "partition"]) expect(all.out).toContain(word);
    const schema = JSON.parse((await seedquake("schema")).out);
    expect(schema.$schema).toContain("draft-07");
  });
});

describe("seedquake check", () => {
  const line = (process: number, type: string, f: string, value: unknown, ms: number): string =>
    `${JSON.stringify({ process, type, f, value, time: ms * 1e6 })}\n`;
  const written = line(0, "invoke", "write", 5, 1) + line(0, "ok", "write", 5, 2);
  const fresh = written + line(1, "invoke", "read", null, 3) + line(1, "ok", "read", 5, 4);
  const stale = written + line(1, "invoke", "read", null, 3) + line(1, "ok", "read", null, 4);
  const check = (...args: string[]) => seedquake("check", ...args, "--model", "register");
  const piped = (input: string) => inProcess(["check", "-", "--model", "register"], input);

  it("exits 0 for a history that some order explains", async () => {
    const { status, out, err } = await check(file("fresh.jsonl", fresh));
    expect([status, err]).toEqual([0, ""]);
    expect(out).toMatch(/^fresh\.jsonl: valid {2}2 operations, register, /);
  });

  it("exits 1 for one that none does, and shows the operations that contradict each other", async () => {
    const { status, out } = await check(file("stale.jsonl", stale));
    expect(status).toBe(1);
    expect(out).toMatch(/^stale\.jsonl: invalid {2}2 operations, register, /);
    expect(out).toContain("lines 1-2  [1.000 ms, 2.000 ms]  process 0  write 5");
    expect(out).toContain("lines 3-4  [3.000 ms, 4.000 ms]  process 1  read -> null");
    expect(out).toContain("The longest linearizable prefix");
    expect(await check("stale.jsonl", "--initial", "5")).toMatchObject({ status: 1 });
  });

  it("exits 2 with file and line for what it cannot read, and judges the others all the same", async () => {
    const { status, out, err } = await check(file("torn.jsonl", `${fresh}{"process":`), "stale.jsonl", "nowhere.jsonl");
    expect(status).toBe(2);
    expect(err.trim().split("\n")).toEqual([
      'torn.jsonl:5: expected a JSON object such as {"process":0,"type":"invoke","f":"read","value":null}, found {"process":',
      "nowhere.jsonl: expected a readable history, found nothing there",
    ]);
    expect(out).toContain("stale.jsonl: invalid");
  });

  it("exits 3 when it times out before a verdict", async () => {
    const slow = `export default { init: 0, step(state) { const until = Date.now() + 5; while (Date.now() < until); return state; } };`;
    const many = Array.from({ length: 80 }, (_, i) => line(i, "invoke", "wait", i, i) + line(i, "ok", "wait", i, i)).join("");
    const args = ["check", file("many.jsonl", many), "--model", file("slow.mjs", slow).replace(/^/, "./"), "--timeout", "100ms"];
    const { status, out } = await seedquake(...args);
    expect(status).toBe(3);
    // The time may end while the model loads, or in the search.
    expect(out).toMatch(/undecided, because (?:it ran out of time|--timeout expired)/);
  });

  it("prints only one object per file with --json", async () => {
    const { status, out, err } = await check("fresh.jsonl", "stale.jsonl", "--json");
    expect([status, err]).toEqual([1, ""]);
    const rows = out
      .trim()
      .split("\n")
      .map((row) => JSON.parse(row) as Record<string, unknown>);
    expect(rows.map(({ file: name, model, verdict, operations }) => ({ name, model, verdict, operations }))).toEqual([
      { name: "fresh.jsonl", model: "register", verdict: "valid", operations: 2 },
      { name: "stale.jsonl", model: "register", verdict: "invalid", operations: 2 },
    ]);
    for (const row of rows)
      expect(Object.keys(row).slice(0, 7)).toEqual(["file", "model", "verdict", "ms", "operations", "engine", "reason"]);
  });

  it("reads standard input", async () => {
    expect(piped(stale)).toMatchObject({ status: 1, out: expect.stringContaining("standard input: invalid") });
    expect(piped("")).toMatchObject({ status: 2, err: "standard input: expected a history, found an empty file\n" });
  });

  it("shows an order that explains a valid history with --witness", async () => {
    const { status, out } = await check("fresh.jsonl", "--witness");
    expect(status).toBe(0);
    expect(out.indexOf("write 5")).toBeGreaterThan(0);
    expect(out.indexOf("read -> 5")).toBeGreaterThan(out.indexOf("write 5"));
  });

  it("draws one history per page with --html", async () => {
    expect(await check("stale.jsonl", "--html", "stale.html")).toMatchObject({
      status: 1,
      out: expect.stringContaining("stale.html"),
    });
    expect(readFileSync(join(folder, "stale.html"), "utf8")).toContain('"headline":"not linearizable"');
    const { status, err } = await check("fresh.jsonl", "stale.jsonl", "--html", "both.html");
    expect([status, err]).toEqual([2, "--html both.html: expected one history for the page, found 2\n"]);
  });

  it("draws a failed operation with --html", async () => {
    const history =
      line(0, "invoke", "write", 2, 1) +
      line(0, "fail", "write", 2, 2) +
      line(1, "invoke", "read", null, 3) +
      line(1, "ok", "read", 2, 4);
    expect((await check(file("failed.jsonl", history), "--html", "failed.html")).status).toBe(1);
    expect(readFileSync(join(folder, "failed.html"), "utf8")).toContain('"text":"write 2 -> failed"');
  });

  it("says what is wrong with a model, an engine, a format, an initial value, a size", async () => {
    const sentences = await each(
      [
        ["--model", "regster"],
        ["--model", "./nowhere.mjs"],
        ["--model", "register", "--format", "xml"],
        ["--model", "register", "--memory", "much"],
        ["--model", "register", "--timeout", "5"],
        ["--model", "counter", "--initial", "many"],
        [],
      ].map((args) => ["check", "fresh.jsonl", ...args]),
    );
    expect(sentences.map(({ status }) => status)).toEqual([2, 2, 2, 2, 2, 2, 2]);
    expect(sentences.map(({ codes }) => codes.join())).toEqual([
      ...["unknown-name", "own-model", "option-value", "option-value", "option-value", "option-value", "command-line"],
    ]);
    expect(sentences[0]!.err).toContain('"register"');
  });
});

/** Through the command line and the library: real processes run in the sandbox, or with the user's consent, or not at all. */

import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterAll, beforeEach, describe, expect, it } from "vitest";
import { command, environment } from "../../../dev/testing/command.ts";
import { orElse } from "../../../text/or-else.ts";
import { lacksIsolation } from "../databases/testing/servers.ts";
import { project } from "../testing/project.ts";

const { folder, write, read, run, start, startWith, leftOver } = project();
const mine = join(folder, "mine.txt");
const outside = mkdtempSync(join(tmpdir(), "seedquake-outside-"));
afterAll(() => rmSync(outside, { recursive: true }));
beforeEach(() => {
  writeFileSync(mine, "mine");
  for (const name of ["reports", "asked"]) rmSync(join(folder, name), { recursive: true, force: true });
});

write("broken/bwrap", "#!/bin/sh", `: > ${folder}/asked`, "echo 'bwrap: No permissions to create new namespace' >&2; exit 1");
// The variable is how earlier releases marked a sandbox.
const noSandbox = { PATH: `${join(folder, "broken")}:${process.env["PATH"]}`, SEEDQUAKE_ISOLATED: "1" };
const withoutSandbox = (...args: string[]) => startWith(noSandbox, ...args).ended;

const overwrite = `require("node:fs").writeFileSync(${JSON.stringify(mine)}, "changed");`;
const listen = 'require("node:http").createServer((_, response) => response.end()).listen(Number(process.argv[2] ?? 3000));';
write("server.cjs", overwrite, listen);
const workload = ["clients: 1", "workload: { counter: { operations: 2, within: 20ms } }", "check: [invariants]", "runs: 1"];
const commandRole = '{ cwd: ".", ports: { http: 3000 }, command: (node) => ["node", "server.cjs", node.port()] }';

function app(name: string, role: string, fields = "", ...lines: string[]): string {
  write(
    `${name}.app.ts`,
    'import { defineApp } from "seedquake/app";',
    `export default defineApp({ ${fields} roles: { api: ${role} }, operate: () => 0 });`,
  );
  return write(`${name}.yaml`, `app: ./${name}.app.ts`, ...workload, ...lines);
}

/** A Maelstrom node that logs its variables and the file beside it, and generates the same id every time. */
const node = [
  overwrite,
  'console.error("env", JSON.stringify(process.env), require("node:fs").readFileSync(__dirname + "/beside.txt", "utf8"));',
  'require("node:readline").createInterface({ input: process.stdin }).on("line", (line) => {',
  "  const { src, dest, body } = JSON.parse(line);",
  '  console.log(JSON.stringify({ src: dest, dest: src, body: { type: body.type + "_ok", in_reply_to: body.msg_id, id: 0 } }));',
  "});",
];
write("node/program", "#!/usr/bin/env node", ...node);
write("node/package.json", "{}");
write("node/beside.txt", "beside");
const programScenario = (name: string, program: string, ...lines: string[]): string =>
  write(
    `${name}.yaml`,
    `program: ${program}`,
    "nodes: 1",
    "workload: { unique-ids: { operations: 8, within: 20ms } }",
    "settle: 300ms",
    "runs: 1",
    ...lines,
  );

const [commanded, entered] = [app("command", commandRole), app("entry", '{ entry: "./server.cjs" }')];
const programmed = programScenario("program", "./node/program");
const kinds: [string, string[]][] = [
  ["a command role", [commanded]],
  ["an entry under --live", [entered, "--live"]],
  ["a Maelstrom executable", [programmed, "--shrink", "none"]],
];

function reportTexts(): string {
  const files = readdirSync(join(folder, "reports"), { recursive: true, withFileTypes: true }).filter((one) => one.isFile());
  return files.map((one) => readFileSync(join(one.parentPath, one.name), "utf8")).join("\n");
}

describe.skipIf(process.platform !== "linux")("where no sandbox works", () => {
  const refusal =
    /nothing was started: .*No permissions.* To get a sandbox, .* nothing of value, such as a CI job, add --no-isolation/;

  write("calm.yaml", "protocol: abd-register", "workload: { register: { operations: 5, within: 1s } }", "runs: 1");
  write("simulated.cjs", listen);
  const simulated = app("a-simulated", '{ entry: "./simulated.cjs" }');
  const saved = { test: { file: "", name: "" }, route: "POST /", variation: "twice", schedule: [] };
  write("race.json", JSON.stringify({ format: 1, command: ["node", "-e", overwrite], isolation: false, race: saved }));

  it.each([
    ...kinds.map(([, args]) => ["run", ...args]),
    ["run", "calm.yaml", simulated, commanded],
    ["replay", commanded, "--seed", "1"],
    ["replay", entered, "--seed", "1", "--live"],
    ["replay", "race.json"],
    ["points", programmed],
    ["threshold", commanded, "--over", "workload.operations"],
    ["race", "--setup", "echo changed > mine.txt", "--", "true"],
    ["init", "--command", "node server.cjs {port}"],
  ])("exits with 2 before anything starts: %s %s %s", async (...args) => {
    const { status, said } = await withoutSandbox(...args);
    expect(said).toMatch(refusal);
    expect([status, read("mine.txt"), leftOver()]).toEqual([2, "mine", []]);
    expect(["reports", "scenarios"].filter((name) => existsSync(join(folder, name)))).toEqual([]);
  });

  it("does not even import an app file for --live", async () => {
    const file = app("eager", '{ entry: "./server.cjs" }', `description: String(eval(${JSON.stringify(overwrite)})),`);
    expect([(await withoutSandbox("run", file, "--live")).status, read("mine.txt")]).toEqual([2, "mine"]);
  });

  it.each([
    ["run", "calm.yaml"],
    ["run", simulated],
    ["show", commanded, "--explicit"],
    ["why", programmed],
  ])("does not look for one for %s %s", async (...args) => {
    const { status, said } = await withoutSandbox(...args);
    expect([status, existsSync(join(folder, "asked")), read("mine.txt")], said).toEqual([0, false, "mine"]);
  });

  it.each(kinds)("runs %s with --no-isolation", async (_kind, args) => {
    const { said } = await withoutSandbox("run", ...args, "--workers", "1", "--no-isolation");
    expect(read("mine.txt"), said).toBe("changed");
  });

  it.each([[[]], [["--live"]]])("runs an app whose file has `isolation: false`: %j", async (flags) => {
    const { status, said } = await withoutSandbox("run", app("waived", commandRole, "isolation: false,"), ...flags);
    expect([status, read("mine.txt")], said).toEqual([0, "changed"]);
  });

  it("repeats the flag on the console and in no report, so that a counterexample needs it again", async () => {
    const args = ["--shrink", "none", "--no-isolation", "--reporter", "console", "console:reports/console.txt"];
    const { status, said } = await withoutSandbox("run", programmed, ...args);
    expect(status, said).toBe(1);
    const counterexample = /npx seedquake replay (\S+) --live --no-isolation/.exec(said)![1]!;
    expect(read("reports/console.txt")).toContain(counterexample);
    expect(reportTexts()).not.toContain("--no-isolation");
    expect((await withoutSandbox("replay", counterexample, "--live")).status).toBe(2);
  });

  it("throws the same error in the library, where consent holds for one call", () => {
    const script = `
      import { readFileSync, writeFileSync } from "node:fs";
      const { runScenarios } = await import(${JSON.stringify(pathToFileURL(join(dirname(command), "index.js")))});
      for (const options of [{}, { isolation: false }, { isolation: true }]) {
        writeFileSync("mine.txt", "mine");
        const result = await runScenarios("command.yaml", options).then(([{ verdict }]) => verdict, (error) => error.code);
        console.log(result, readFileSync("mine.txt", "utf8"));
      }`;
    const options = { cwd: folder, env: { ...environment, ...noSandbox }, encoding: "utf8" } as const;
    const printed = execFileSync(process.execPath, [write("library.mjs", script)], options);
    expect(printed).toBe("no-sandbox mine\nas expected changed\nno-sandbox mine\n");
  });
});

describe.skipIf(lacksIsolation())("where a sandbox works", () => {
  it.each(kinds)("%s cannot change a file of the project", { tags: "gate" }, async (kind, args) => {
    const { status, said } = await startWith({ SEEDQUAKE_ISOLATED: "1" }, "run", ...args, "--workers", "1").ended;
    expect([status, read("mine.txt"), leftOver()], said).toEqual([kind.includes("Maelstrom") ? 1 : 0, "mine", []]);
  });

  it("gives a Maelstrom node outside the project its files, its interpreter, and only the variables that the scenario names", async () => {
    const interpreter = join(outside, "tools", "bin", "interpreter");
    execFileSync("mkdir", ["-p", dirname(interpreter), join(outside, "node")]);
    writeFileSync(interpreter, `#!/bin/sh\nexec node "$@"\n`, { mode: 0o755 });
    writeFileSync(join(outside, "node", "program"), [`#!${interpreter}`, ...node].join("\n"), { mode: 0o755 });
    writeFileSync(join(outside, "node", "beside.txt"), "far away");
    const file = programScenario("far", join(outside, "node", "program"), `env: { MODE: fast, PLACE: "\${REGION}" }`);
    const { status, said } = await startWith({ REGION: "north", OTHER: "south" }, "run", file, "--shrink", "none").ended;
    expect(status, said).toBe(1);
    const [, variables, beside] = /env (\{.*\}) (.*)/.exec(read("reports/live/far-1/logs/n0.log"))!;
    const { MODE, PLACE, ...others } = JSON.parse(variables!);
    expect([MODE, PLACE, beside]).toEqual(["fast", "north", "far away"]);
    expect(
      Object.keys(others)
        .filter((name) => !["_", "SHLVL"].includes(name))
        .sort(),
    ).toEqual(["HOME", "NODE_OPTIONS", "PATH", "PWD", "SEEDQUAKE_RUN", "TMPDIR"]);
    expect(await run(file)).toEqual({ status: 2, said: expect.stringContaining("REGION}, which is not set") });
  });

  it("leaves no process and no folder behind after SIGKILL", async () => {
    const mark = `mark-${process.pid}`;
    const file = app("killed", commandRole.replace("node.port()", `node.port(), "${mark}"`));
    const isServer = (pid: string): boolean => orElse(() => readFileSync(`/proc/${pid}/cmdline`, "utf8"), "").includes(mark);
    const patiently = { timeout: 90_000, interval: 50 };
    const { child, ended } = start("run", file, "--runs", "1000", "--workers", "1");
    await expect.poll(() => readdirSync("/proc").some(isServer), patiently).toBe(true);
    child.kill("SIGKILL");
    await ended;
    await expect.poll(() => [readdirSync("/proc").filter(isServer), leftOver()], patiently).toEqual([[], []]);
  });

  it("shows an env file outside the project", async () => {
    writeFileSync(join(outside, "far.env"), "MODE=far");
    const role = commandRole.replace("{", `{ envFile: ${JSON.stringify(join(outside, "far.env"))},`);
    const { status, said } = await run(app("far-env", role));
    expect(status, said).toBe(0);
  });

  it("refuses a project that is the home folder", async () => {
    const { status, said } = await startWith({ HOME: folder }, "run", commanded).ended;
    expect([status, read("mine.txt")]).toEqual([2, "mine"]);
    expect(said).toMatch(/holds far more than one project .* move the project into a folder of its own/);
  });

  it("runs scenarios within the tests of `race`, in that sandbox", async () => {
    await start(
      "race",
      "--",
      "sh",
      "-c",
      `env -i PATH="$PATH" node ${command} run command.yaml --workers 1; echo "status $? $(cat mine.txt)"`,
    ).ended;
    expect([read("reports/tests.log"), read("mine.txt")]).toEqual([expect.stringContaining("status 0 changed"), "mine"]);
  });

  it("upgrades from a commit whose files are writable too, and whose app file cannot consent", async () => {
    const git = (...args: string[]) =>
      spawnSync("git", ["-c", "user.name=t", "-c", "user.email=t@example.test", ...args], { cwd: folder });
    write("upgraded.cjs", 'require("node:fs").writeFileSync("log.txt", "");', `try { ${overwrite} } catch {}`, listen);
    const role = commandRole.replace("server.cjs", "upgraded.cjs");
    app("upgraded", role, "isolation: false,");
    for (const args of [["init"], ["add", "."], ["commit", "-m", "old"]]) git(...args);
    const file = app("upgraded", role, "", "old: { git: HEAD }", "faults: [{ upgrade: api, at: 10ms }]");
    const { status, said } = await startWith({ XDG_CACHE_HOME: outside }, "run", file, "--workers", "1").ended;
    expect([status, read("mine.txt")], said).toEqual([0, "mine"]);
    expect(readdirSync(outside, { recursive: true }).filter((path) => String(path).endsWith("log.txt"))).toEqual([]);
  });
});

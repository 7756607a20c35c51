/** Roles and clients that are executables, through the command line. */

import { mkdirSync, readdirSync, readFileSync, renameSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { beforeAll, describe, expect, it } from "vitest";
import { compile } from "../../executables/testing/hosted.ts";
import { project } from "../../live/testing/project.ts";

const { folder, write, start, startWith, run, read } = project();

beforeAll(() => {
  mkdirSync(join(folder, "build"));
  for (const name of ["register", "hosting"]) renameSync(compile(name, join(folder, "build")), join(folder, "build", name));
});

const operate = `async operate(op, { signal }) {
  return (await fetch("http://db:8080/" + (op.value ?? ""), { signal })).json();
}`;
const usual = 'executable: "./build/register", ports: { http: 8080 }';
const configured = `${usual}, config: () => ({ value: "" }), args: (node) => [node.port(), node.folder + "/value", ...(node.env.LAZY ? ["lazy"] : [])]`;

function scenarioOf(fields: string, lines: readonly string[] = [], client = operate): string {
  write(
    "db.app.ts",
    'import { defineApp } from "seedquake/app";',
    `export default defineApp({ roles: { db: { ${fields} } }, ${client} });`,
  );
  const workload = "workload: { register: { operations: 12, within: 300ms, mix: { read: 1, write: 1 } } }";
  return write("db.yaml", "app: ./db.app.ts", workload, "settle: 3s", ...lines);
}

describe("a server in C", () => {
  const faults = ["supports: [persistence]", "faults: [tolerated]", "start: warm"];

  it("passes under all faults that it tolerates", async () => {
    const { said, status } = await run(scenarioOf(configured, faults), "--runs", "12");
    expect(status, said).toBe(0);
    expect(said).not.toContain("warning");
  });

  it("loses a write that it did not sync, and a new process repeats that run", async () => {
    const { said, status } = await run(
      scenarioOf(configured, ["env: { LAZY: on }", "faults: [{ power-cut: db }]"]),
      "--runs",
      "20",
      "--bail",
    );
    expect(said).toMatch(/linearizable is violated.*\/data\/value/);
    expect(status).toBe(1);
    const counterexample = /replay (reports\S+counterexample\.yaml)/.exec(said)![1]!;
    const replayed = await start("replay", counterexample).ended;
    expect(replayed.said).toContain("linearizable is violated");
    expect(replayed.said).not.toContain("records the digest");
  });
});

describe("a setup", () => {
  const withSetup = (script: string): string =>
    scenarioOf(
      `${usual}, args: [8080, "/data/made/value"], setup: { executable: "${write("setup.sh", "#!/bin/sh", script).replace(/^/, "./")}" }`,
    );

  it("prepares the disk once for all runs and commands, and again when a file that it read has changed", async () => {
    const setups = async (script: string): Promise<number> => {
      const trace = join(folder, `strace-${readdirSync(folder).length}`);
      const scenario = withSetup(script);
      const { said, status } = await startWith({ SEEDQUAKE_STRACE: trace }, "run", scenario, "--runs", "2", "--workers", "1")
        .ended;
      expect(status, said).toBe(0);
      return readFileSync(trace, "utf8").match(/execve.* mkdir /g)?.length ?? 0;
    };
    // The folder makes the script differ from those of earlier test runs, whose disks are in the cache.
    const script = `mkdir /data/made; : > /data/made/value # ${folder}`;
    expect(await setups(script)).toBe(1);
    expect(await setups(script)).toBe(0);
    expect(await setups(`${script} again`)).toBe(1);
  });

  it("runs again when a folder that it listed has another file", async () => {
    write("migrations/1.sh", ": > /data/value");
    const script = `for file in migrations/*.sh; do . ./$file; done # ${folder}`;
    const scenario = scenarioOf(
      `${usual}, args: [8080, "/data/value"], readable: ["migrations"], setup: { executable: "sh", args: ["-c", ${JSON.stringify(script)}] }`,
    );
    expect((await run(scenario, "--runs", "1", "--workers", "1")).status).toBe(0);
    write("migrations/2.sh", "echo the second migration fails; exit 4");
    expect((await run(scenario, "--runs", "1", "--workers", "1")).said).toContain("the second migration fails");
  });

  it("has today's kernel in a counterexample of an earlier format", async () => {
    // It exits with the error of io_setup, or else with 4.
    const args = JSON.stringify(["-e", '$id = "\\0" x 8; exit(syscall(206, 1, $id) < 0 ? $! : 4)']);
    const explicit = ["format: 6", "seed: 1", "heal: 1s", "plan: [{ id: o1, client: c1, at: 1ms, f: read }]"];
    const { said } = await run(scenarioOf(`${usual}, setup: { executable: "perl", args: ${args} }`, explicit));
    expect(said).toContain("exits with code 4");
  });

  it("that fails leaves no verdict, and its last lines are shown", async () => {
    const { said, status } = await run(withSetup("echo no space for the catalog >&2; exit 4"), "--runs", "1");
    expect(said).toContain("setup.sh in the setup of the role db exits with code 4; it printed: no space for the catalog");
    expect(status).toBe(3);
  });
});

it("a client may be a script", async () => {
  write(
    "client.py",
    "#!/usr/bin/python3",
    "import json, socket, sys",
    "for line in sys.stdin:",
    "    message = json.loads(line)",
    '    body = message["body"]',
    '    response = {"type": body["type"] + "_ok", "in_reply_to": body["msg_id"]}',
    '    if body["type"] != "init":',
    '        connection = socket.create_connection(("db", 8080))',
    '        connection.sendall(b"GET /%s HTTP/1.0\\r\\n\\r\\n" % str(body.get("value", "")).encode())',
    '        response["value"] = json.loads(connection.makefile().read().split("\\n")[-1])',
    '    print(json.dumps({"src": message["dest"], "dest": message["src"], "body": response}), flush=True)',
  );
  const { said, status } = await run(
    scenarioOf(configured, ["clients: 2"], 'client: { executable: "./client.py" }'),
    "--runs",
    "1",
  );
  expect(said).toContain("100% of operations succeeded");
  expect(status, said).toBe(0);
});

describe("a wrong app file", () => {
  it.each([
    ["executable: 7", 2, /expected a name or a path as `executable` of the role db, found 7/],
    [`${usual}, go: "."`, 2, /has `go` and also `executable`/],
    [`${usual}, config: { a: "b" }`, 2, /expected a function as `config` of the role db/],
    [`${usual}, setup: ["initdb", "-D"]`, 2, /expected commands as `setup` of the role db/],
    [`${usual}, readable: ["./jars"]`, 2, /lists \.\/jars under `readable`, and there is no such file or folder/],
    [`${usual}, readable: [${JSON.stringify(homedir())}]`, 2, /holds far more than a program needs/],
    [`${usual}, config: () => ({ "../x": "" })`, 3, /expected a path inside node\.folder in `config` of db/],
    ['executable: "./build/hosting", args: ["daemon"]', 3, /left a process in the background/],
    ['executable: "./build/absent"', 3, /\.\/build\/absent/],
    [`${usual}, args: [8080, "package.json"]`, 3, /has looked for \/app\/package\.json.*add "package\.json" to `files`/],
  ])("is explained: %s", async (fields, expectedStatus, message) => {
    const { said, status } = await run(scenarioOf(fields), "--runs", "1");
    expect(said).toMatch(message);
    expect(status).toBe(expectedStatus);
  });
});

it("a kill never falls between two stores into a mapped file", async () => {
  const roles = `${configured} }, journal: { executable: "./build/hosting", args: ["append-mapped"]`;
  const scenario = scenarioOf(roles, ["faults: [{ kill: journal, between: persists, every: 10ms..30ms, for: 1ms }]"]);
  await start("replay", scenario, "--seed", "2").ended;
  const log = read("reports/db-2.replay/run.log");
  expect(log.match(/"consistent"/g)!.length).toBeGreaterThan(5);
  expect(log).not.toContain('"msg":"torn"');
});

it.each(["1", "2"])("no process outlives seedquake after SIGKILL, with %s workers", { tags: "gate" }, async (workers) => {
  const { child, ended } = start("run", scenarioOf('executable: "./build/hosting", args: ["busy"]'), "--workers", workers);
  /** After the name: the state, the parent, and at index 11 the CPU time in ticks. Empty for a process that is gone. */
  const statusOf = (pid: string): string[] => {
    try {
      return readFileSync(`/proc/${pid}/stat`, "utf8").split(") ").at(-1)!.split(" ");
    } catch {
      return [];
    }
  };
  const below = (parent: string): string[] =>
    readdirSync("/proc")
      .filter((pid) => /^\d+$/.test(pid) && statusOf(pid)[1] === parent)
      .flatMap((pid) => [pid, ...below(pid)]);
  const stubs = (): string[] => below(String(child.pid)).filter((pid) => readFileSync(`/proc/${pid}/comm`, "utf8") === "stub\n");
  try {
    await expect
      .poll(() => stubs().some((pid) => Number(statusOf(pid)[11]) > 10), { timeout: 600_000, interval: 200 })
      .toBe(true);
    const pids = stubs();
    // The zygote, the process that computes, and its child.
    expect(pids.length).toBeGreaterThanOrEqual(3);
    child.kill("SIGKILL");
    await ended;
    await expect.poll(() => pids.filter((pid) => !["Z", undefined].includes(statusOf(pid)[0]))).toEqual([]);
  } finally {
    child.kill("SIGKILL");
  }
});

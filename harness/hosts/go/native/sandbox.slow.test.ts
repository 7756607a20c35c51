/** A simulated Go process reaches nothing real, and what the simulation cannot do for it is never a violation. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readdirSync, readFileSync } from "node:fs";
import { type AddressInfo, connect, createServer } from "node:net";
import { join } from "node:path";
import { promisify } from "node:util";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { command, environment } from "../../../dev/testing/command.ts";
import { defaultEpochMs, epochUs } from "../../../sim/node/clock.ts";
import { project } from "../../live/testing/project.ts";
import type { GoProgram } from "./process.ts";
import { buildProbes, buildRealProbes, copyModule, simulate } from "./testing/hosted.ts";

const { folder, write, start, run, read } = project();
copyModule(folder);
write(
  "probes.app.ts",
  'import { defineApp } from "seedquake/app";',
  "const args = (node) => node.env[node.role].split(' ');",
  "export default defineApp({ roles: { a: { go: './probes', args }, b: { go: './probes', args } }, operate: () => null });",
);
/** A scenario in which `b` runs this probe, while `a` sleeps. */
const scenarioOf = (probe: string) =>
  write(
    "probe.yaml",
    "app: ./probes.app.ts",
    "workload: { register: { operations: 1, within: 1s } }",
    "runs: 1",
    `env: { a: sleep, b: ${probe} }`,
  );

let program: GoProgram;
beforeAll(async () => {
  program = await buildProbes();
});

describe("the real machine", () => {
  const peers: (number | undefined)[] = [];
  const listener = createServer((socket) => {
    peers.push(socket.remotePort);
    socket.destroy();
  });
  let port: string;
  beforeAll(async () => {
    await once(listener.listen(0, "127.0.0.1"), "listening");
    port = String((listener.address() as AddressInfo).port);
  });
  afterAll(() => void listener.close());

  /** How many connections have come since the last call. One of the test's own is accepted after all of them. */
  async function countConnections(): Promise<number> {
    const socket = connect(Number(port), "127.0.0.1");
    await once(socket.resume(), "close");
    return peers.splice(0).length - 1;
  }
  function standIn(name: string): string {
    mkdirSync(join(folder, name));
    write(`${name}/kept`);
    return join(folder, name);
  }

  it("is changed by a program's own system calls outside the simulation", async () => {
    const real = standIn("outside");
    await promisify(execFile)(await buildRealProbes(), ["own-calls", real, port]);
    expect(readdirSync(real)).toEqual(["made"]);
    expect(await countConnections()).toBe(1);
  });

  it("is untouched by the same calls inside it, which the simulator serves", async () => {
    const real = standIn("inside");
    const { lines } = simulate(program, { a: ["own-calls", real, port] });
    // ENOENT and ECONNREFUSED.
    expect(lines("a")).toEqual(["write 4 text", "unlink -2", "connect -111", "exit 0"]);
    expect(readdirSync(real)).toEqual(["kept"]);
    expect(await countConnections()).toBe(0);
  });

  it("hides the descriptors of the channel", () => {
    expect(simulate(program, { a: ["channel"] }).lines("a")).toEqual(["3 -9 4 text", "4 -9 4 text", "exit 0"]);
  });

  it("has a clock that neither RDTSC nor gettimeofday reads", () => {
    const seconds = defaultEpochMs / 1e3 + epochUs / 1e6;
    expect(simulate(program, { a: ["clocks"] }).lines("a")).toEqual(["5m0s 5m0s", `${seconds} ${seconds}`, "exit 0"]);
  });

  it("runs no program if it refuses the filter", async () => {
    const real = standIn("unfiltered");
    const args = ["without-seccomp", process.execPath, command, "run", scenarioOf(`own-calls ${real} ${port}`), "--workers", "1"];
    const failure = await promisify(execFile)(await buildRealProbes(), args, { cwd: folder, env: environment }).catch(
      (error) => error,
    );
    expect(`${failure.stdout}${failure.stderr}`.replace(/\s+/g, " ")).toMatch(/was not started, .* seccomp filter .*\(EPERM\)/);
    expect(failure.code).toBe(3);
    expect(readdirSync(real)).toEqual(["kept"]);
    expect(await countConnections()).toBe(0);
  });

  it.each(["1", "2"])("keeps no process after seedquake got SIGKILL, with %s workers", async (workers) => {
    const { child, ended } = start("run", scenarioOf("spin"), "--workers", workers);
    const readProc = (pid: string, name: string): string => {
      try {
        return readFileSync(`/proc/${pid}/${name}`, "utf8");
      } catch {
        return "";
      }
    };
    /** After the name: the state, the parent, and at index 11 the CPU time in ticks. */
    const statusOf = (pid: string) => readProc(pid, "stat").split(") ").at(-1)!.split(" ");
    const isProbe = (pid: string) => readProc(pid, "cmdline").startsWith("/usr/local/bin/probes\0");
    const children = () => readdirSync("/proc").filter((pid) => statusOf(pid)[1] === String(child.pid) && isProbe(pid));
    await expect
      .poll(() => children().some((pid) => Number(statusOf(pid)[11]) > 10), { timeout: 600_000, interval: 200 })
      .toBe(true);
    const pids = children();
    try {
      expect(pids.length).toBeGreaterThanOrEqual(2);
      // A process that spins would end itself after some seconds. One that is stopped cannot.
      for (const pid of pids) process.kill(Number(pid), "SIGSTOP");
      child.kill("SIGKILL");
      await ended;
      await expect.poll(() => pids.filter(isProbe)).toEqual([]);
    } finally {
      child.kill("SIGKILL");
      for (const pid of pids.filter(isProbe)) process.kill(Number(pid), "SIGKILL");
    }
  });
});

it("a goroutine waits for inotify, through the poller and in a blocking read", () => {
  expect(
    simulate(program, { a: ["inotify"] })
      .lines("a")
      .slice(0, 2),
  ).toEqual(["32 watched", "32 watched"]);
});

describe("a limit", () => {
  it.each([
    ["command", /used a child process \(git\)/],
    ["start-process", /used a child process \(\/bin\/true\)/],
    ["look-path", /used a child process \(git\)/],
    ["fanotify", /used the system call fanotify_init.*panic: function not implemented/],
    ["fanotify-reported-later", /used the system call fanotify_init/],
    ["cgo-stub", /needs cgo/],
    ["spin", /computed for 5 s in main\./],
    ["spin-on-call", /raw system calls in a row, the last of them getppid/],
    ["allocate", /more than 2 GiB of memory/],
    ["map", /more than 2 GiB of memory/],
    ["huge-file", /a file of more than 1 GiB/],
    ["print", /printed more than 128 MiB/],
  ])("ends the run without a verdict, and names the alternative: %s", (probe, reason) => {
    const { stop } = simulate(program, { a: [probe] }).cluster;
    expect(stop).toMatchObject({ check: "cannot-host", sentence: expect.stringMatching(reason) });
    expect(stop?.sentence).toMatch(/^a .*, or run the app with --live/);
  });

  it("gives cannot-host on the command line", async () => {
    const { said, status } = await run(scenarioOf("command"));
    expect(said).toMatch(/b has ended after it used a child process \(git\).*cannot-host/);
    expect(said).not.toContain("violat");
    expect(status).toBe(3);
  });

  it("does not excuse the panic of a program that has gone on after it, which is reported with its line", async () => {
    const line = read("probes/sandbox.go").split("// the bug")[0]!.split("\n").length;
    const { said, status } = await run(scenarioOf("fanotify-tolerated"), "--shrink", "none", "--verbose");
    expect(said).toContain(`b died of panic: assignment to entry in nil map (probes/sandbox.go:${line})`);
    expect(said).toContain("has used the system call fanotify_init");
    expect(status).toBe(1);
  });

  it("refuses a package that needs cgo", async () => {
    write("native/lib/lib.go", "package lib", '// int one() { return 1; }\nimport "C"', "func One() int { return int(C.one()) }");
    write("native/main.go", "package main", 'import "example.com/fixtures/native/lib"', "func main() { lib.One() }");
    write("native.app.ts", read("probes.app.ts").replaceAll("./probes", "./native"));
    const { said, status } = await run(write("native.yaml", read(scenarioOf("sleep")).replace("probes.app", "native.app")));
    expect(said).toMatch(/needs cgo for example.com\/fixtures\/native\/lib.*run with --live.*cannot-host/);
    expect(status).toBe(3);
  });
});

/** What the host guarantees for any executable: isolation, one processor, limits, and runs that repeat. */

import { execFileSync, spawn } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, utimesSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { homedir, tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { compile, type Options, simulate } from "./testing/hosted.ts";

const folder = mkdtempSync(join(tmpdir(), "seedquake-executable-"));
const [shown, hidden] = [join(folder, "shown"), join(folder, "hidden")];
afterAll(() => rmSync(folder, { recursive: true }));

let program: string;
beforeAll(() => {
  mkdirSync(shown);
  mkdirSync(hidden);
  program = compile("hosting", shown);
});

const run = (args: readonly string[], options: Options = {}) =>
  simulate({ a: [program, ...args] }, { readable: [shown], ...options });

describe("the real machine", { tags: "gate" }, () => {
  it("is reached by a program outside the simulation, and not inside it", async () => {
    writeFileSync(join(shown, "public"), "mine");
    writeFileSync(join(hidden, "secret"), "secret");
    symlinkSync(join(hidden, "secret"), join(shown, "absolute"));
    symlinkSync("../hidden/secret", join(shown, "relative"));
    execFileSync("mkfifo", [join(shown, "fifo")]);
    const server = createServer((socket) => socket.destroy());
    await new Promise<void>((done) => server.listen(0, "127.0.0.1", done));
    const standIn = spawn("sleep", ["600"]);
    const ended = new Promise((done) => standIn.on("exit", (_code, signal) => done(signal)));
    const args = ["reach-out", shown, hidden, String((server.address() as AddressInfo).port), String(standIn.pid)];
    try {
      const absent = "No such file or directory";
      expect(run(args).lines("a")).toEqual([
        "read: done",
        "write: Read-only file system",
        "create: Read-only file system",
        ...["absolute link", "relative link", "parent", "fifo", "hidden"].map((what) => `${what}: ${absent}`),
        "mprotect: Permission denied",
        "reopen: Read-only file system",
        "connect: Connection refused",
        "kill: No such process",
        "exit 0",
      ]);
      expect(readFileSync(join(shown, "public"), "utf8")).toBe("mine");
      expect(existsSync(join(shown, "new"))).toBe(false);

      const real = execFileSync(program, args, { encoding: "utf8" }).trim().split("\n");
      expect(real.filter((line) => !line.endsWith(": done"))).toEqual(["mprotect: Permission denied"]);
      expect(await ended).toBe("SIGTERM");
    } finally {
      standIn.kill("SIGKILL");
      server.close();
    }
  });

  it("does not show the home folder", () => {
    expect(
      simulate({ a: ["/bin/ls", homedir()] })
        .lines("a")
        .at(-1),
    ).toBe("exit 2");
  });

  it("does not show the times of its files, and keeps Python's bytecode valid", () => {
    const source = join(shown, "library.py");
    const script = `import library, os; print(os.stat(library.__file__).st_mtime)`;
    const opened = (changedAt: number): string[] => {
      writeFileSync(source, "value = 1\n");
      utimesSync(source, changedAt, changedAt);
      execFileSync("/usr/bin/python3", ["-m", "compileall", "-qf", source]);
      const { lines } = simulate({ a: ["/usr/bin/python3", "-vc", script] }, { readable: [shown], env: { PYTHONPATH: shown } });
      return lines("a").filter((line) => /library.*matches|stale|^\d+\.0$/.test(line));
    };
    expect(opened(1_700_000_000)).toEqual([expect.stringMatching(/library.*\.pyc matches/), "1600000000.0"]);
    expect(opened(1_750_000_000)).toEqual(opened(1_700_000_000));
  });
});

describe("a loop that waits for another thread without a system call", () => {
  it.each(["flag", "call", "pause", "mutex", "clock"])("ends in the same way each time: %s", { tags: "gate" }, (how) => {
    const first = run(["spin", how]).lines("a");
    expect(first).toEqual([expect.stringMatching(/^\d+ rounds/), "exit 0"]);
    expect(run(["spin", how]).lines("a")).toEqual(first);
  });

  it("is not confused with a long computation", { tags: "gate" }, () => {
    expect(run(["spin", "finite"]).lines("a")[0]).toMatch(/^0 rounds/);
  });

  it("has no verdict if it counts its rounds, and is named", () => {
    expect(run(["spin", "counter"]).cluster.stop).toMatchObject({
      check: "cannot-host",
      sentence: expect.stringMatching(/^a has computed for 10 s in count_rounds /),
    });
  });
});

describe("the processor", { tags: "gate" }, () => {
  it("is one model in the executable, in its libraries and in generated code, and its random numbers follow the seed", () => {
    const lines = run(["processor"]).lines("a");
    expect(lines.slice(0, 3)).toEqual(["Simulated x86-64-v3 processor", `cache ${8 * 2 ** 20}`, "generated 306f2 a20f"]);
    expect(run(["processor"]).lines("a")).toEqual(lines);
    expect(run(["processor"], { seed: 2 }).lines("a")[3]).not.toEqual(lines[3]);
  });

  it("gives the same times and random numbers however many calls the loader makes", () => {
    let calls = 0;
    const onCall = (): void => void calls++;
    const withPath = (path: string) =>
      run(["processor"], { env: { LD_LIBRARY_PATH: path }, onCall })
        .lines("a")[3]!
        .split(" ")
        .slice(0, 5);
    const few = withPath("/lib");
    const fewCalls = calls;
    expect(withPath("/a:/b:/c:/d")).toEqual(few);
    expect(calls).toBeGreaterThan(2 * fewCalls);
  });
});

describe("a program that ends", { tags: "gate" }, () => {
  it("by a fault is reported with its function", () => {
    expect(run(["segfault"]).lines("a").at(-1)).toMatch(/^exit 139: .*SIGSEGV.*store_to/);
  });

  it.each([
    ["fanotify", /has ended after it used the system call fanotify_init/],
    ["fork", /more than 512 processes/],
  ])("at a limit has no verdict: %s", (name, sentence) => {
    expect(run([name]).cluster.stop).toMatchObject({ check: "cannot-host", sentence: expect.stringMatching(sentence) });
  });

  it("because seedquake's own code throws has no verdict", () => {
    const onCall: Options["onCall"] = (_thread, { entry }) => {
      if (entry.name === "write") throw new RangeError("a bug of ours");
    };
    expect(run(["processor"], { onCall }).cluster.stop).toMatchObject({
      check: "cannot-host",
      sentence: expect.stringMatching(
        /^seedquake failed while it ran a, which is not the program's fault: RangeError: a bug of ours/,
      ),
    });
  });
});

it("a program that takes more and more memory has no verdict", () => {
  expect(run(["allocate"]).cluster.stop?.sentence).toMatch(/^a needs more than 4 GiB of memory/);
});

it("runs a binary with Go's own runtime, which finds the clock in the vDSO", () => {
  const binary = join(shown, "goroutines");
  execFileSync("go", ["build", "-o", binary, join(import.meta.dirname, "testing/goroutines.go")], { cwd: folder });
  let clockCalls = 0;
  const onCall: Options["onCall"] = (_thread, { entry }) => {
    if (entry.name === "clock_gettime") clockCalls++;
  };
  const lines = simulate({ a: [binary] }, { readable: [shown], onCall }).lines("a");
  expect(lines).toEqual([expect.stringMatching(/^10 2026 \d+$/), "exit 0"]);
  expect(simulate({ a: [binary] }, { readable: [shown] }).lines("a")).toEqual(lines);
  // Without the vDSO, each of more than 50,000 readings would be a system call.
  expect(clockCalls).toBeLessThan(2_000);
});

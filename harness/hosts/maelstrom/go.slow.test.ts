/** A Go package as a program, through the command line. testing/go-node has the node, whose MODE selects its behaviour. */

import { execFileSync } from "node:child_process";
import { cpSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { environment } from "../../dev/testing/command.ts";
import { project } from "../live/testing/project.ts";

const { folder, write, start, run, read } = project();
const root = project();
const source = join(import.meta.dirname, "testing/go-node");
cpSync(source, join(folder, "node"), { recursive: true });

const echo = ["program: ./node", "nodes: 2", "workload: { echo: { operations: 6, within: 300ms } }", "strategy: random"];
const store = ["program: ./node", "nodes: 1", "workload: { lin-kv: { operations: 30, within: 1s, keys: 1 } }"];
const casesOf = (...modes: string[]) => ["cases:", ...modes.map((mode) => `  ${mode}: { env: { MODE: ${mode} } }`)];

/** The log of one seed, from a new process. */
async function logOf(name: string, seed: number): Promise<string> {
  const { status, said } = await start("replay", `${name}.yaml`, "--seed", String(seed), "--out", "logs").ended;
  expect(status, said).toBe(0);
  return read(`logs/${name}-${seed}.replay/run.log`);
}

describe("a store in Go", () => {
  it("passes with fsync; without it, it gives a counterexample that repeats in a new process", async () => {
    const lines = [...store, "supports: [persistence]", "faults: [tolerated]", "runs: 10"];
    const right = await run(write("right.yaml", ...lines));
    expect(right.said).toContain("1 as expected");
    expect(read("reports/summary.json")).toMatch(/"tolerated-power-cut-all":.*"tolerated-kill":/s);

    const wrong = await run(write("wrong.yaml", ...lines, "env: { MODE: no-sync }"), "--shrink", "none", "--bail");
    expect(wrong.said).toContain("linearizable is violated");
    const file = /replay (reports\/\S+\.yaml)/.exec(wrong.said)![1]!;
    const replayed = await start("replay", file).ended;
    expect(replayed.said).toContain("the digest matches");
    expect(replayed.said).not.toContain("has changed");
    expect(readdirSync(join(folder, "node")).sort()).toEqual(["go.mod", "main.go"]);
  });

  it("has its failure shrunk and saved, and the counterexample notices a changed program", async () => {
    cpSync(source, join(folder, "edited"), { recursive: true });
    const lines = [
      ...store.slice(1),
      "program: ./edited",
      "env: { MODE: no-sync }",
      "faults: [{ power-cut: n0, every: 200ms, for: 10ms }]",
    ];
    const { said } = await start("run", write("cut.yaml", ...lines), "--bail", "--workers", "2", "--time", "10m").ended;
    expect(said).toMatch(/30 operations -> [1-4],/);
    const file = /replay (reports\/\S+\.yaml)/.exec(said)![1]!;
    expect(read(file)).toMatch(/^program-hash: "?sha256:\w{16}/m);
    writeFileSync(join(folder, "edited/main.go"), read("edited/main.go").replace('"no-sync"', '"never"'));
    const replayed = await start("replay", file).ended;
    expect(replayed.said).toContain("the program has changed since this counterexample was saved");
    expect(replayed.said).not.toContain("is violated");
  });

  it("may be the root of its repository: its counterexample is saved as a regression, and `old` comes from git", async () => {
    cpSync(source, root.folder, { recursive: true });
    const git = (...args: string[]) =>
      execFileSync("git", ["-c", "user.name=a", "-c", "user.email=a@b", ...args], { cwd: root.folder });
    for (const args of [
      ["init", "-q"],
      ["add", "."],
      ["commit", "-qm", "first"],
    ])
      git(...args);
    root.write("panic.yaml", "program: .", ...echo.slice(1), "env: { MODE: panic }", "old: { git: HEAD }", "runs: 1");
    expect((await root.run("panic.yaml", "--shrink", "none")).said).toMatch(
      /died of panic.*the old version is commit|the old version is commit.*died of panic/,
    );
    await root.start("replay", "reports/panic-1/counterexample.yaml", "--save", "kept").ended;
    expect(await root.run("--shrink", "none")).toEqual({ status: 1, said: expect.stringMatching(/kept.*died of panic/) });
  });

  it("is not killed by `tolerated` unless it supports persistence", async () => {
    const { said } = await run(write("memory.yaml", ...store, "faults: [tolerated]", "env: { MODE: no-sync }", "runs: 5"));
    expect(said).toContain("1 as expected");
    expect(read("reports/summary.json")).toContain("tolerated-pause");
    expect(read("reports/summary.json")).not.toMatch(/tolerated-(kill|power-cut)/);
  });

  it("may panic on a disk error, and is started again", async () => {
    write("errors.yaml", ...store, "strategy: random", "faults: [{ full-disk: n0, at: 200ms, for: 300ms }]");
    expect(await logOf("errors", 1)).toMatch(/panic: .*No space left on device.*exits after a disk error.*goroutines/s);
  });

  it("may not crash for another reason after it has survived a disk error", async () => {
    const lines = [
      "strategy: random",
      "runs: 1",
      "env: { MODE: late-panic }",
      "faults: [{ full-disk: n0, at: 200ms, for: 300ms }]",
    ];
    expect((await run(write("late.yaml", ...store, ...lines), "--shrink", "none")).said).toContain(
      "died of panic: inconsistent state",
    );
  });

  it("is built natively for --live, with a home folder of its own", async () => {
    const { said } = await run(
      write("live.yaml", ...store, "runs: 1", "clients: { timeout: 30s }", "settle: 60s", "env: { MODE: home }"),
      "--live",
    );
    expect(said).toContain("1 as expected");
  });
});

/** CI also passes an older release of Go, in the folder that SEEDQUAKE_OLDER_GO names. */
describe.each([
  ["the installed Go", ""],
  ["an older Go", process.env["SEEDQUAKE_OLDER_GO"]],
])("with %s", (_name, bin) => {
  const withGo = async (work: () => Promise<void>) => {
    const { PATH, GOROOT } = environment;
    if (bin !== "") Object.assign(environment, { PATH: `${bin}:${PATH}`, GOROOT: undefined });
    await work().finally(() => Object.assign(environment, { PATH, GOROOT }));
  };

  it.skipIf(bin === undefined)("the order of goroutines, the process id and the clock follow the seed", () =>
    withGo(async () => {
      write("choices.yaml", ...echo);
      const choicesOf = async (seed: number) => (await logOf("choices", seed)).match(/goroutines \d{8} pid \d+ clock \d+/g)!;
      const [first, again, second] = [await choicesOf(1), await choicesOf(1), await choicesOf(2)];
      expect(again).toEqual(first);
      // Two nodes with two seeds.
      for (const word of [1, 3, 5]) expect(new Set([...first, ...second].map((line) => line.split(" ")[word])).size).toBe(4);
    }),
  );

  it.skipIf(bin === undefined)("goroutines that poll in a select do not stop the others", () =>
    withGo(async () => {
      expect((await run(write("poll.yaml", ...echo, "runs: 1", "env: { MODE: poll }"))).said).toContain("1 as expected");
    }),
  );

  it.skipIf(bin === undefined)("a program that calls signal.Notify serves requests, and gets SIGTERM", () =>
    withGo(async () => {
      write("signal.yaml", ...echo, "env: { MODE: signal }", "faults: [{ terminate: n0, at: 100ms, for: 10ms }]");
      expect(await logOf("signal", 1)).toMatch(/got signal 15.*goroutines/s);
    }),
  );
});

describe("a node in Go", () => {
  it("is named with its panic and source line, or with its exit code", async () => {
    const { said } = await run(write("crash.yaml", ...echo, "runs: 1", ...casesOf("panic", "exit")), "--shrink", "none");
    const line =
      readFileSync(join(source, "main.go"), "utf8")
        .split("\n")
        .findIndex((text) => text.includes("expects this line")) + 1;
    expect(said).toMatch(new RegExp(`n\\d died of panic: assignment to entry in nil map \\(node/main.go:${line}\\)`));
    expect(said).toMatch(/n\d exited with code 3/);
  });

  it("is named with its fatal error, also while it shuts down", async () => {
    const stops = ["faults: [{ terminate: n0, at: 100ms, for: 10ms }]", "env: { MODE: signal, THEN: fatal }"];
    for (const lines of [["env: { MODE: fatal }"], stops])
      expect((await run(write("fatal.yaml", ...echo, "runs: 1", ...lines), "--shrink", "none")).said).toMatch(
        /died of fatal error: sync: unlock of unlocked mutex \(node\/main.go:\d+\)/,
      );
  });

  it("has its own host name, and the file names and devices of Linux", async () => {
    const log = await logOf(write("names.yaml", ...echo, "env: { MODE: names }").replace(".yaml", ""), 1);
    expect(new Set(log.match(/host \w+/g))).toEqual(new Set(["host n0", "host n1"]));
  });

  it.each([[[]], [["--live"]]])("finds the files beside it that it names, and no others: %j", async (flags) => {
    cpSync(source, join(folder, "beside"), { recursive: true });
    for (const name of ["settings.json", "other.json"]) write(`beside/${name}`, "{}");
    const lines = ["program: ./beside", ...echo.slice(1), "runs: 1", "clients: { timeout: 30s }", "env: { MODE: settings }"];
    expect((await run(write("beside.yaml", ...lines), "--shrink", "none", ...flags)).said).toContain("1 as expected");
  });

  it("may write a large file, and gets no verdict beyond the limits on files and output", async () => {
    const once = [...echo.slice(0, 2), "workload: { echo: { operations: 1, within: 10ms } }", "strategy: random", "runs: 1"];
    const { said, status } = await run(
      write("size.yaml", ...once, ...casesOf("large-file", "huge-file", "long-line", "flood", "burst")),
    );
    expect(said).toContain("writes more than 256 MiB");
    expect(said).toContain("prints a line of more than 16 MiB");
    expect(said).toContain("prints more than 50000 lines");
    expect(said).toContain("more than 10000 times without waiting");
    expect(said).toContain("1 as expected");
    expect(status).toBe(3);
  });

  it("gets no verdict at a limit of the simulation", async () => {
    const { said, status } = await run(
      write("limits.yaml", ...echo, "runs: 1", ...casesOf("spin", "yield", "listen", "memory", "pipe")),
    );
    expect(said).toMatch(/is stuck in a loop that never yields, in main\.(spin|misbehave);/);
    expect(said).toContain("keeps running without waiting for input or a timer");
    expect(said).toContain("a call that Go does not implement for wasip1");
    expect(said).toContain("uses a socket");
    expect(said).toContain("needs more than 512 MiB");
    expect(said).not.toContain("violated");
    expect(status).toBe(3);
  });

  it("is not blamed for a panic from which it has recovered", async () => {
    const lines = ["runs: 1", "env: { MODE: recover }", "faults: [{ terminate: all, at: 250ms, for: 10ms }]"];
    expect((await run(write("recover.yaml", ...echo, ...lines))).said).toContain("1 as expected");
  });

  it("may wait for the clock in a loop", async () => {
    expect((await run(write("clock.yaml", ...echo, "runs: 1", "env: { MODE: clock-loop }"))).said).toContain("1 as expected");
  });

  it("is upgraded from an older package", async () => {
    cpSync(source, join(folder, "v1"), { recursive: true });
    writeFileSync(join(folder, "v1/main.go"), read("v1/main.go").replace('"version"', '"old version"'));
    write(
      "upgrade.yaml",
      ...echo,
      "old: { program: ./v1, env: { VERSION: one } }",
      "env: { VERSION: two }",
      "faults: [{ upgrade: all, at: 50ms, pace: 50ms }]",
    );
    expect(await logOf("upgrade", 1)).toMatch(/"old version one".*"version two"/s);
  });
});

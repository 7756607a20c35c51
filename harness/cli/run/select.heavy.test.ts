/** Which scenarios run: after changes in a real git repository, after failures, by what they import. */

import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, realpathSync, renameSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { covers, type InputsByFile, inputsOf } from "../../project/inputs.ts";
import { bundleUserModules } from "../../project/user-modules.ts";
import { summaryReporter } from "../../report/reporters/summary.ts";
import { scenario, setting, suite } from "../../report/testing/sample.ts";
import { type Inputs, joinInputs } from "../../scenario/inputs.ts";
import { workloads } from "../../web/workloads.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { changedFiles, headCommit, trackedLinks } from "./git.ts";
import { type Choice, select } from "./select.ts";
import { causeOf, foldersOf, nextRound, roundArgs, withLinks } from "./watch.ts";

let home: string;
const before = process.cwd();
beforeEach(() => {
  home = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-select-")));
  process.chdir(home);
});
afterEach(() => {
  process.chdir(before);
  rmSync(home, { recursive: true });
});

function write(path: string, text = ""): void {
  mkdirSync(join(home, path, ".."), { recursive: true });
  writeFileSync(join(home, path), text);
}

function git(...args: string[]): string {
  return execFileSync(
    "git",
    [
      "-c",
      "user.name=x",
      "-c",
      "user.email=x@example.org",
      "-c",
      "commit.gpgsign=false",
      "-c",
      "init.defaultBranch=main",
      ...args,
    ],
    {
      encoding: "utf8",
      stdio: "pipe",
    },
  );
}

const of = (file: string, own?: string): Scenario => ({
  ...scenario,
  file,
  name: file.replace(/^scenarios\/|\.yaml$/g, ""),
  ...(own === undefined ? {} : { case: own }),
});
const unloaded = { files: [], own: undefined };
const affectedBy = (changed: string[], inputs: InputsByFile) => nextRound(new Set(changed), inputs, []);
const names = async (all: readonly Scenario[], choice: Partial<Choice>): Promise<string[]> => {
  const { scenarios, notes } = await select(
    all,
    { out: "reports", ...choice },
    { files: all.map(({ file }) => file), own: undefined },
  );
  return [...scenarios.map(({ name, case: own }) => (own === undefined ? name : `${name}.${own}`)), ...notes];
};

describe("what a scenario depends on", () => {
  it("is its file, what it names by path, and what that imports: not types, not packages", async () => {
    write("scenarios/a.yaml", "protocol: ./own/queue.ts\nworkload: { ../shared.ts: { operations: 3 } }\n");
    write("scenarios/b.yaml", "protocol: raft\n");
    write(
      "scenarios/own/queue.ts",
      'import { x } from "./inner.js";\nimport type { T } from "./types.ts";\nimport { z } from "zod";\nexport const protocol = { x, z } as T;\n',
    );
    write("scenarios/own/inner.ts", 'export * from "../../deep.ts"; export const x = 1;\n');
    write("scenarios/own/types.ts", "export type T = object;\n");
    write("deep.ts", "export const y = 2;\n");
    write("shared.ts", "this is no TypeScript (");
    write("protocols/raft/index.ts", 'import "../paxos/index.ts";\n');
    write("protocols/paxos/index.ts");
    const on = await inputsOf(["scenarios/a.yaml", "scenarios/b.yaml"], undefined, "protocols");
    const below = (file: string): string[] =>
      on
        .get(file)!
        .paths.flatMap(({ path, pattern }) => (pattern ? [] : path.slice(home.length + 1)))
        .sort();
    expect(below("scenarios/a.yaml")).toEqual([
      "deep.ts",
      "scenarios/a.yaml",
      "scenarios/own/inner.ts",
      "scenarios/own/queue.ts",
      "shared.ts",
    ]);
    expect(below("scenarios/b.yaml")).toEqual(
      ["protocols/paxos/index.ts", "protocols/raft", "protocols/raft/index.ts", "scenarios/b.yaml"].sort(),
    );
    // Compiled protocols, as --watch looks at them.
    write("dist/raft/index.js", 'import "../paxos/ballot.js";\n');
    write("dist/paxos/ballot.js");
    const compiled = await inputsOf(["scenarios/a.yaml", "scenarios/b.yaml"], undefined, "dist");
    expect(affectedBy([join(home, "dist/raft/log.js")], compiled)).toEqual(["scenarios/b.yaml"]);
    expect(affectedBy([join(home, "dist/paxos/ballot.js")], compiled)).toEqual(["scenarios/b.yaml"]);
    expect(affectedBy([join(home, "dist/paxos/index.js")], compiled)).toEqual([]);
    expect(affectedBy([join(home, "deep.ts")], on)).toEqual(["scenarios/a.yaml"]);
    expect(affectedBy([join(home, "protocols/raft/mutants.ts")], on)).toEqual(["scenarios/b.yaml"]);
    expect(affectedBy([join(home, "scenarios/own/types.ts")], on)).toEqual([]);
  });
});

describe("a suite file", () => {
  it("is an input of its regressions", async () => {
    write("scenarios/suite.yaml", "suite:\n  regressions:\n    - { file: regressions/lost.yaml, seed: 3 }\n");
    write("scenarios/regressions/lost.yaml", "protocol: ../own.ts\n");
    write("scenarios/own.ts");
    const on = await inputsOf(["scenarios/suite.yaml"], undefined);
    for (const file of ["scenarios/own.ts", "scenarios/suite.yaml"])
      expect(affectedBy([join(home, file)], on)).toEqual(["scenarios/regressions/lost.yaml"]);
  });
});

describe("--changed", () => {
  const all = [of("scenarios/a.yaml"), of("scenarios/b.yaml", "one"), of("scenarios/b.yaml", "two")];
  beforeEach(() => {
    for (const file of ["scenarios/a.yaml", "scenarios/b.yaml"])
      write(file, "protocol: ./p.ts\n".replace("./p", file.endsWith("a.yaml") ? "./pa" : "./pb"));
    for (const file of ["scenarios/pa.ts", "scenarios/pb.ts"]) write(file);
  });

  it("takes the scenarios whose file or code differs from the last commit, committed or not, and since a branch left another", async () => {
    git("init", "-q");
    git("add", ".");
    git("commit", "-qm", "first");
    expect(await names(all, { changed: true })).toEqual([expect.stringMatching(/since the last commit/)]);
    write("scenarios/pb.ts", "export const changed = 1;\n");
    expect(await names(all, { changed: true })).toEqual([
      "b.one",
      "b.two",
      expect.stringMatching(/\b2 of 3 scenarios .*since the last commit/),
    ]);
    git("checkout", "-qb", "work");
    git("commit", "-qam", "second");
    expect(await names(all, { changed: true })).toHaveLength(1);
    expect(await names(all, { changed: "main" })).toEqual(["b.one", "b.two", expect.any(String)]);
    // Later changes on the other branch do not count.
    git("checkout", "-q", "main");
    write("scenarios/a.yaml", "protocol: ./pa.ts\n# later\n");
    git("commit", "-qam", "on main");
    git("checkout", "-q", "work");
    expect(await names(all, { changed: "main" })).toEqual(["b.one", "b.two", expect.any(String)]);
    write("scenarios/new.yaml");
    expect(changedFiles(join(home, "scenarios"), undefined)).toEqual([join(home, "scenarios/new.yaml")]);
    expect(headCommit(home, "trend.jsonl")).toMatchObject({
      subject: "second",
      dirty: false,
      hash: expect.stringMatching(/^[0-9a-f]{40}$/),
    });
    write("scenarios/pa.ts", "export const dirty = 1;\n");
    expect(headCommit(home, "trend.jsonl").dirty).toBe(true);
    expect(headCommit(home, "scenarios/pa.ts").dirty).toBe(false);
  });

  const commit = (): void => {
    git("init", "-q");
    git("add", ".");
    git("commit", "-qm", "first");
  };

  it.each([
    ["git ignores built, whose sources are unknown", 'import "../built/x.js";'],
    ["scenarios/pa.ts can read files or the environment", 'import "node:fs";'],
    ["is outside the repository", `import ${JSON.stringify(join(import.meta.dirname, "../../text/count.ts"))};`],
  ])("runs a scenario without a change, and says why: %s", async (reason, code) => {
    write(".gitignore", "built\n");
    write("built/x.js");
    write("scenarios/pa.ts", code);
    commit();
    expect(await names(all, { changed: true })).toEqual(["a", expect.stringContaining(reason), expect.any(String)]);
  });

  it.each<[string, () => Partial<Inputs>]>([
    ["the image redis:7 has no digest", () => ({ images: ["redis:7"] })],
    ["git ignores .env", () => ({ paths: [{ path: join(home, ".env"), mayBeUntracked: true }] })],
  ])("runs a scenario with an input that git does not record: %s", async (reason, inputsOfApp) => {
    write(".gitignore", ".env\n");
    write(".env");
    commit();
    const { file } = all[0]!;
    const inputs = { app: joinInputs([inputsOfApp()]) };
    const own = { ...(await bundleUserModules([file], workloads))!, names: { [file]: { app: "app" } }, inputs };
    const { scenarios, notes } = await select([all[0]!], { out: "reports", changed: true }, { files: [file], own });
    expect([scenarios.length, notes[0]]).toEqual([1, expect.stringContaining(reason)]);
  });

  it("knows that a branch under `old` may move, and a commit may not", async () => {
    write("app.js");
    write("branch.yaml", "app: ./app.js\nold: { git: main }");
    write("commit.yaml", "app: ./app.js\nold: { git: a1b2c3d }");
    const inputs = await inputsOf(["branch.yaml", "commit.yaml"], undefined);
    expect([...inputs.values()].map(({ unknown }) => unknown)).toEqual([[expect.stringContaining("may have moved")], []]);
  });

  it("follows an import into a package of the workspace", async () => {
    write(".gitignore", "node_modules\n");
    write("packages/log/index.js");
    mkdirSync("node_modules");
    symlinkSync("../packages/log", "node_modules/log");
    write("scenarios/pa.ts", 'import "log";');
    commit();
    expect(await names(all, { changed: true })).toHaveLength(1);
    write("packages/log/index.js", "export {};");
    expect(await names(all, { changed: true })).toEqual(["a", expect.any(String)]);
  });

  it.each<[string, string, () => void]>([
    ["a link gets another target", "../lib/link.js", () => renameSync("lib/spare", "lib/link.js")],
    ["the file that it found is deleted", "../lib/x", () => rmSync("lib/x.ts")],
    ["an extended tsconfig changes", "../lib/y.js", () => write("config/base.json", "{ }")],
  ])("sees that an import may find another file if %s", async (_, name, edit) => {
    for (const file of ["lib/x.ts", "lib/x.js", "lib/y.js"]) write(file);
    symlinkSync("x.js", "lib/link.js");
    symlinkSync("y.js", "lib/spare");
    write("lib/tsconfig.json", '{ "extends": ["../config/base"] }');
    write("config/base.json", "{}");
    write("scenarios/pa.ts", `import "${name}";`);
    commit();
    edit();
    expect(await names(all, { changed: true })).toEqual(["a", expect.any(String)]);
  });

  it("follows a link inside a folder that is an input", async () => {
    for (const file of ["chart/Chart.yaml", "common/pod.yaml"]) write(file);
    symlinkSync("../common", "chart/templates");
    commit();
    write("common/pod.yaml", "kind: Pod");
    const { file } = all[0]!;
    const inputs = { chart: joinInputs([{ paths: [{ path: join(home, "chart") }] }]) };
    const own = { ...(await bundleUserModules([file], workloads))!, names: { [file]: { chart: "chart" } }, inputs };
    const { scenarios } = await select([all[0]!], { out: "reports", changed: true }, { files: [file], own });
    expect(scenarios).toHaveLength(1);
  });

  it("follows the references of an OpenAPI document", async () => {
    write("s.yaml", "workload: { api: { openapi: ./api.yaml } }");
    write("api.yaml", "{ openapi: 3.0.0, paths: { /a: { $ref: './a b.yaml' } } }");
    write("a b.yaml", "get: {}");
    const on = await inputsOf(["s.yaml"], await bundleUserModules(["s.yaml"], workloads));
    expect(affectedBy([join(home, "a b.yaml")], on)).toEqual(["s.yaml"]);
  });

  function commitAll(folder: string): void {
    git("-C", folder, "init", "-q");
    git("-C", folder, "add", ".");
    git("-C", folder, "commit", "-qm", "next");
  }

  it.each(["all", "dirty", "untracked"])("sees edits and commits in submodules with `ignore = %s`", (ignore) => {
    const gitmodules = (path: string) => `[submodule "${path}"]\npath = ${path}\nurl = ./${path}\nignore = ${ignore}\n`;
    write("lib/inner/a.ts");
    write("lib/.gitmodules", gitmodules("inner"));
    write(".gitmodules", gitmodules("lib"));
    for (const folder of ["lib/inner", "lib", "."]) commitAll(folder);
    const isSeen = (file: string) => changedFiles(home, undefined).some((path) => covers({ path: join(home, file) }, path));
    expect(changedFiles(home, undefined)).toEqual([]);
    write("lib/inner/a.ts", "edited");
    expect(isSeen("lib/inner/a.ts")).toBe(true);
    commitAll("lib/inner");
    expect(isSeen("lib/inner/a.ts")).toBe(true);
    git("-C", "lib/inner", "checkout", "-q", "HEAD~");
    write("lib/b.ts");
    expect(isSeen("lib/b.ts")).toBe(true);
    git("-C", "lib", "add", "b.ts");
    git("-C", "lib", "commit", "-qm", "b");
    expect(isSeen("lib/b.ts")).toBe(true);
  });

  it("quotes git if it refuses the repository, or fails later", () => {
    commitAll(".");
    write(".git/index", "damaged");
    expect(() => changedFiles(home, undefined)).toThrow(/^--changed: .*`git ls-files` failed:\n {2}.*index/);
    write(".git/config", "[core]\nrepositoryformatversion = 77\n");
    expect(() => changedFiles(home, undefined)).toThrow(/`git rev-parse` failed:\n {2}.*77/);
  });

  it("names a command that fetches the base into a shallow clone", () => {
    commitAll(".");
    git("checkout", "-qb", "work");
    write("a.ts");
    commitAll(".");
    git("clone", "-q", "--depth", "1", `file://${home}`, "clone");
    const changed = () => changedFiles(join(home, "clone"), "origin/main");
    const advice = /in a shallow clone: (.*)\)$/;
    expect(changed).toThrow(advice);
    try {
      changed();
    } catch (error) {
      execFileSync("sh", ["-c", advice.exec((error as Error).message)![1]!], { cwd: "clone", stdio: "pipe" });
    }
    expect(changed()).toEqual([join(home, "clone/a.ts")]);
  });

  it("says what is missing: a repository, a commit, a ref; or that a path was taken for one", async () => {
    const refusal = async (changed: string | true): Promise<string> => {
      const error = await names(all, { changed }).then(
        () => undefined,
        (thrown: unknown) => thrown,
      );
      expect(error).toMatchObject({ code: "git" });
      return (error as Error).message;
    };
    const noRepository = await refusal(true);
    git("init", "-q");
    const noCommit = await refusal(true);
    const noRef = await refusal("origin/main");
    const path = await refusal("scenarios");
    expect(new Set([noRepository, noCommit, noRef, path.replace("scenarios", "origin/main")]).size).toBe(4);
    expect(noRef).toContain("fetch");
    // Never taken for an option of git.
    expect(await refusal("--output=x")).toContain("fetch");
  });
});

describe("the order and selection of scenarios", () => {
  const all = [of("scenarios/abd.yaml"), scenario, of("scenarios/regressions/lost-ack.yaml"), of("scenarios/zab.yaml")];
  const last = (): void => write("reports/summary.json", summaryReporter.render(suite, setting));

  it("saved bugs are first", async () => {
    expect(await names(all, {})).toEqual(["regressions/lost-ack", "abd", "mutants/raft-local-reads", "zab"]);
  });

  it("--last-failed: the failures that are not in the baseline, or all scenarios with a note if there are none", async () => {
    const everything = ["regressions/lost-ack", "abd", "mutants/raft-local-reads", "zab"];
    expect(await names(all, { lastFailed: true })).toEqual([...everything, expect.stringMatching(/^--last-failed: .*reports\//)]);
    last();
    expect(await names(all, { lastFailed: true })).toEqual([
      "mutants/raft-local-reads",
      expect.stringMatching(/\b1 of 4 scenarios /),
    ]);
    expect(await names(all.slice(0, 1), { lastFailed: true })).toEqual([
      "abd",
      expect.stringMatching(/^--last-failed: none of these /),
    ]);
    const known = new Set([suite.campaigns[1]!]);
    write("reports/summary.json", summaryReporter.render(suite, { ...setting, baseline: { file: "b", known, fixed: [] } }));
    expect(await names(all, { lastFailed: true })).toEqual([
      ...everything,
      expect.stringMatching(/^--last-failed: nothing failed /),
    ]);
    write("reports/summary.json", "{");
    await expect(names(all, { lastFailed: true })).rejects.toThrow(/^reports\/summary\.json: /);
  });

  it("--last-failed: also a scenario that could not be built", async () => {
    const skipped = [all[0]!, all[3]!].map((one, i) => ({ scenario: one, reason: "no", isError: i === 0 }));
    write("reports/summary.json", summaryReporter.render({ ...suite, skipped }, setting));
    expect(await names(all, { lastFailed: true })).toEqual(["abd", "mutants/raft-local-reads", expect.any(String)]);
  });

  it("--last-failed: also a scenario that --bail did not reach", async () => {
    write("reports/summary.json", summaryReporter.render({ ...suite, notRun: [all[0]!] }, setting));
    const note = expect.stringContaining("failed or did not run");
    expect(await names(all, { lastFailed: true })).toEqual(["abd", "mutants/raft-local-reads", note]);
  });

  it("--failed-first: all, in another order", async () => {
    last();
    await expect(names(all, { failedFirst: true, shard: "1/2" })).rejects.toMatchObject({ code: "selection" });
    expect(await names(all, { failedFirst: true })).toEqual(["mutants/raft-local-reads", "regressions/lost-ack", "abd", "zab"]);
  });

  it("a merge uses the selection of the shards, regardless of later changes", async () => {
    expect(await names(all, { chosen: ["zab", "abd"] })).toEqual(["abd", "zab"]);
  });

  it("--case selects one case of each file, and lists the cases if none matches", async () => {
    const cases = [of("scenarios/lock.yaml", "fenced"), of("scenarios/lock.yaml", "bare"), of("scenarios/raft.yaml")];
    const { scenarios } = await select(cases, { out: "reports", case: "bare" }, unloaded);
    expect(scenarios).toEqual([cases[1]]);
    await expect(select(cases, { out: "reports", case: "fence" }, unloaded)).rejects.toMatchObject({
      code: "unknown-name",
      message: expect.stringMatching(/^--case fence: .*"fenced"/),
    });
    await expect(select([cases[2]!], { out: "reports", case: "bare" }, unloaded)).rejects.toMatchObject({ code: "unknown-name" });
  });

  it("--grep reports that nothing matches", async () => {
    expect(await names(all, { grep: "zab" })).toEqual(["zab"]);
    await expect(names(all, { grep: "zebra" })).rejects.toMatchObject({ code: "unknown-name" });
  });
});

describe("--watch", () => {
  const on = new Map([
    ["a.yaml", joinInputs([{ paths: [{ path: "/s/a.yaml" }, { path: "/s/code.ts" }] }])],
    ["b.yaml", joinInputs([{ paths: [{ path: "/s/b.yaml" }, { path: "/lib/x.ts" }] }])],
  ]);

  it("runs the scenarios that a change affects; a key runs all, or the same again", () => {
    expect(nextRound(new Set(["/lib/x.ts", "/s/notes.md"]), on, [])).toEqual(["b.yaml"]);
    expect(nextRound(new Set(["/s/notes.md"]), on, ["a.yaml"])).toEqual([]);
    expect(nextRound("all", on, [])).toEqual(["a.yaml", "b.yaml"]);
    // A file that is gone is not run again.
    expect(nextRound("same", on, ["b.yaml", "c.yaml"])).toEqual(["b.yaml"]);
    expect(["a", "\r", "\n", "q", "\u0003", "x"].map(causeOf)).toEqual(["all", "same", "same", "quit", "quit", undefined]);
  });

  it("watches the folders of all inputs, with subfolders, and the nearest one above a missing file", () => {
    for (const file of ["chart/templates/a.yaml", "chart/node_modules/x/y", "lib/x.ts", "lib/other/y.ts", "conf/z"]) write(file);
    const paths = ["chart", "lib/x.ts", "conf/later/.env"].map((name) => ({ path: join(home, name) }));
    const folders = foldersOf(new Map([["a.yaml", joinInputs([{ paths }])]]), [home]);
    expect(folders).toEqual(["", "chart", "chart/templates", "conf", "lib"].map((name) => join(home, name)));
  });

  it("starts each round as the user typed it, the last failures first", () => {
    expect(roundArgs(["run", "scenarios", "--watch", "--runs", "3"], ["a.yaml"])).toEqual([
      "run",
      "--failed-first",
      "--only",
      "a.yaml",
      "scenarios",
      "--runs",
      "3",
    ]);
  });
});

it("--watch follows links in both directions", () => {
  for (const file of ["chart/Chart.yaml", "common/pod.yaml", "lib/x.js", "src/other.js"]) write(file);
  symlinkSync("../common", "chart/templates");
  symlinkSync("../lib", "src/lib");
  expect(trackedLinks(home)).toEqual([]);
  git("init");
  git("add", ".");
  symlinkSync("x.js", "lib/untracked.js");
  const paths = ["chart", "lib/x.js"].map((name) => ({ path: join(home, name) }));
  const inputs = new Map([["a.yaml", withLinks(joinInputs([{ paths }]), trackedLinks(home))]]);
  expect(foldersOf(inputs, [])).toEqual(["chart", "common", "lib", "src"].map((name) => join(home, name)));
  const changes = ["common/pod.yaml", "src/lib", "lib/untracked.js", "src/other.js"];
  expect(changes.map((name) => affectedBy([join(home, name)], inputs).length)).toEqual([1, 1, 1, 0]);
});

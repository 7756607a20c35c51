import { spawnSync } from "node:child_process";
import { dirname, join } from "node:path";
import { globSync } from "tinyglobby";
import { expect, it } from "vitest";
import { readPage } from "../testing/transcripts.ts";
import { benchmarks } from "./benchmarks.ts";

const names = Object.keys(benchmarks);
const program = join(import.meta.dirname, "../../../dist/harness/dev/bench/main.js");
const bench = (...args: string[]) => spawnSync(process.execPath, [program, ...args], { encoding: "utf8" });

it("has one folder for each benchmark", () => {
  expect(
    globSync("*/main.ts", { cwd: import.meta.dirname })
      .map(dirname)
      .sort(),
  ).toEqual(names.toSorted());
});

it.each(["docs/internals/measurements.md", "docs/internals/agreement.md"])("has every benchmark that %s names", (file) => {
  const named = readPage(file).match(/(?<=npm run bench -- )[a-z-]+/g)!;
  expect(named.filter((name) => !names.includes(name))).toEqual([]);
});

it("lists the benchmarks, and refuses an unknown name", () => {
  expect(bench().stdout.match(/(?<=^ {2})\S+/gm)).toEqual(names);
  expect(bench("nothing")).toMatchObject({ status: 2, stderr: expect.stringContaining('no benchmark "nothing"') });
});

it("passes the arguments to a benchmark, and returns its exit status", () => {
  expect(bench("commands", "--wrong")).toMatchObject({ status: 1, stderr: expect.stringContaining("'--wrong'") });
});

/** A goroutine that spins in `select` lets the other threads run. */

import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { expect, it } from "vitest";
import { compiledPrograms } from "../testing/compiled.ts";

const programs = compiledPrograms();

function build(name: string, ...flags: string[]): string {
  const binary = join(programs.folder, name);
  const source = join(import.meta.dirname, "../testing/closed-select.go");
  execFileSync("go", ["build", ...flags, "-o", binary, source], { cwd: programs.folder });
  return binary;
}

it.each([
  ["stripped", ["-ldflags=-s -w"]],
  ["position-independent", ["-buildmode=pie"]],
])("ends the loop in the same round each time, in a %s program", (name, flags) => {
  const binary = build(name, ...flags);
  const { lines } = programs.run([binary]);
  expect(lines).toEqual([expect.stringMatching(/^\d{4,} rounds$/), "exit 0"]);
  expect(programs.run([binary]).lines).toEqual(lines);
  expect(programs.run([binary], { cpus: 1 }).lines.at(-1)).toBe("exit 0");
});

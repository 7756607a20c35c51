/** Compiles small programs from their text, and runs them on one simulated machine. */

import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { extname, join } from "node:path";
import { afterAll } from "vitest";
import { type Options, simulate } from "./hosted.ts";

const compilers: Readonly<Record<string, readonly string[]>> = {
  ".c": ["gcc", "-pthread"],
  ".cpp": ["g++", "-pthread"],
  ".rs": ["rustc", "--edition=2024"],
};

export function compiledPrograms() {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-programs-"));
  afterAll(() => rmSync(folder, { recursive: true, force: true }));
  let count = 0;
  return {
    folder,
    /** Returns the path of the executable. `name`: that of the source file. */
    build(name: string, text: string, flags: string): string {
      const [compiler, ...usual] = compilers[extname(name)]!;
      const executable = join(folder, `p${count++}`);
      writeFileSync(join(folder, name), text);
      execFileSync(compiler!, [...usual, ...flags.split(" "), name, "-o", executable], { cwd: folder, stdio: "pipe" });
      return executable;
    },
    run(argv: readonly string[], options: Options = {}) {
      const { lines, cluster, unsupported } = simulate({ n1: argv }, { readable: [folder], forMs: 5_000, ...options });
      return { lines: lines("n1"), cluster, unsupported };
    },
  };
}

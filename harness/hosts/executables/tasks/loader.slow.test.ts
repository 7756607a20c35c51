/** What a program's file asks of the loader. */

import { spawnSync } from "node:child_process";
import { expect, it } from "vitest";
import { compiledPrograms } from "../testing/compiled.ts";

const programs = compiledPrograms();
const source = "int main(void) { volatile char returns[] = {0xc3}; ((void (*)(void))returns)(); }";

it.each([
  ["execstack", null, "exit 0"],
  ["noexecstack", "SIGSEGV", "exit 139"],
])("code on the stack ends as on Linux with -z %s", (option, signal, ending) => {
  const program = programs.build("stack.c", source, `-w -Wl,-z,${option}`);
  expect(spawnSync(program, { cwd: programs.folder }).signal).toBe(signal);
  expect(programs.run([program]).lines.at(-1)).toContain(ending);
});

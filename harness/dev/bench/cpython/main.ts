/**
 * npm run bench -- cpython: how many of CPython's own tests of system calls pass in the simulation, among those that pass natively, and which
 * limit each other one meets. `<module> <pattern>` selects tests, and prints their tracebacks.
 * It needs the Debian packages libpython3.11-testsuite and bubblewrap.
 */

import { statSync } from "node:fs";
import { release } from "node:os";
import { join } from "node:path";
import { cached, ourCacheFolder } from "../../../hosts/common/cache.ts";
import { row } from "../common.ts";
import { knownLimitOf } from "./known-limits.ts";
import { driver, natively, type Outcome, python, runModule, simulated } from "./suite.ts";

const allModules = "os posix socket select selectors threading signal subprocess mmap fcntl time asyncio".split(" ");
const [onlyModule, pattern = ""] = process.argv.slice(2);

/** These take minutes, most of them asleep. */
function passingNatively(module: string): string[] {
  const key = [module, driver, release(), statSync(python).mtimeMs];
  const passing = cached(join(ourCacheFolder(), "cpython"), key, () => {
    const { outcomes } = runModule(natively, module, "");
    return [...outcomes].filter(([, { problem }]) => problem === undefined).map(([id]) => id);
  });
  return passing.filter((id) => new RegExp(pattern).test(id));
}

function limitOf(id: string, outcome: Outcome | undefined): string | undefined {
  const missing = [...(outcome?.missing ?? [])];
  return knownLimitOf(id) ?? (missing.length === 0 ? undefined : `missing: ${missing.join(", ")}`);
}

const total = { native: 0, passed: 0, unexplained: 0 };
for (const name of onlyModule === undefined ? allModules : [onlyModule]) {
  const native = passingNatively(`test_${name}`);
  const { outcomes } = runModule(simulated, `test_${name}`, pattern);
  const failed = native.filter((id) => !outcomes.has(id) || outcomes.get(id)!.problem !== undefined);
  row(name, `${native.length - failed.length} of ${native.length}`);
  for (const id of failed) {
    const outcome = outcomes.get(id);
    const problem = outcome?.problem?.trim() ?? "it was not started";
    const limit = limitOf(id, outcome);
    console.log(`  ${id.replace(/^test\.\w+\./, "")}: ${limit ?? `unexplained: ${problem.split("\n").at(-1)}`}`);
    if (onlyModule !== undefined) console.log(problem.replace(/^/gm, "      "));
    if (limit === undefined) total.unexplained++;
  }
  total.native += native.length;
  total.passed += native.length - failed.length;
}
const percent = ((100 * total.passed) / total.native).toFixed(1);
row("all", `${total.passed} of ${total.native}`, `${percent} %, ${total.unexplained} unexplained`);

/** npm run bench -- NAME [ARGUMENT...]: runs one benchmark. Without a name, it lists them. */

import { spawnSync } from "node:child_process";
import { cpus } from "node:os";
import { join } from "node:path";
import { benchmarks } from "./benchmarks.ts";

const usage = [
  "npm run bench -- NAME [ARGUMENT...]",
  "",
  ...Object.entries(benchmarks).map(([name, subject]) => `  ${name.padEnd(14)}${subject}`),
  "",
  "The first comment in harness/dev/bench/NAME/main.ts describes the arguments.",
  "To measure the search for bugs in servers, use `npm run corpus`.",
].join("\n");

const [name, ...args] = process.argv.slice(2);
if (name === undefined || name === "--help") console.log(usage);
else if (Object.hasOwn(benchmarks, name)) {
  console.error(`Node.js ${process.version}, ${cpus().length} cores (${cpus()[0]?.model ?? "unknown"})`);
  // A benchmark that measures memory collects garbage first.
  const command = ["--expose-gc", join(import.meta.dirname, name, "main.js"), ...args];
  process.exitCode = spawnSync(process.execPath, command, { stdio: "inherit" }).status ?? 1;
} else {
  console.error(`There is no benchmark "${name}".\n\n${usage}`);
  process.exitCode = 2;
}

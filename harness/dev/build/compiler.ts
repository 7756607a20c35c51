/** Runs the TypeScript compiler for its output only. `npm run types` checks the types. */

import { spawnSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";

const project = "dist/tsconfig.emit.json";

/** Compiles `files` with `options` on top of tsconfig.json. A syntax error ends the process. */
export function emit(files: readonly string[], options: Record<string, unknown>): void {
  const config = {
    extends: "../tsconfig.json",
    compilerOptions: { noCheck: true, noEmit: false, incremental: false, tsBuildInfoFile: null, ...options },
    files: files.map((file) => resolve(file)),
    include: [],
  };
  writeFileSync(project, JSON.stringify(config));
  const args = ["node_modules/typescript/bin/tsc", "-p", project];
  const { status } = spawnSync(process.execPath, args, { stdio: "inherit" });
  rmSync(project);
  if (status !== 0) process.exit(1);
}

/** Makes sure that `init` leaves no temporary files, also after Ctrl-C. */

import { chmodSync, existsSync, mkdtempSync, readdirSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
// After Ctrl-C during a run, the global `process` is still that of the hosted app.
import process from "node:process";
import { exit } from "../terminal.ts";

/** Does `work` with a temporary folder of its own. That folder and the trial files in `scenarios` are removed however it ends. */
export async function withCleanUp<T>(scenarios: string, work: () => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-init-"));
  // Under root, a real database runs as another user, who must reach its folder.
  chmodSync(folder, 0o711);
  const variable = process.platform === "win32" ? "TEMP" : "TMPDIR";
  const before = process.env[variable];
  const cleanUp = (): void => {
    rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
    const names = existsSync(join(scenarios, ".")) ? readdirSync(scenarios) : [];
    for (const name of names) if (name.startsWith(".trial-")) rmSync(join(scenarios, name), { force: true });
  };
  const interrupt = (): never => process.exit(exit.interrupted);
  process.env[variable] = folder;
  process.on("SIGINT", interrupt).on("SIGTERM", interrupt).on("SIGHUP", interrupt).on("exit", cleanUp);
  try {
    return await work();
  } finally {
    process.off("SIGINT", interrupt).off("SIGTERM", interrupt).off("SIGHUP", interrupt).off("exit", cleanUp);
    if (before === undefined) delete process.env[variable];
    else process.env[variable] = before;
    cleanUp();
  }
}

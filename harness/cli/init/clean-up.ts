/**
 * Makes sure that `init` leaves no temporary files, also after a signal. Learning is synchronous and may hang in a handler, so a listener
 * would run late or never. Signals therefore keep their default action, and another process removes the files.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";

/** Waits for the end of its input. It retries, because the servers of a live run may still be writing. */
const cleaner = `
  const [folder, scenarios, prefix] = process.argv.slice(1);
  function cleanUp(retries) {
    try {
      for (const name of fs.existsSync(scenarios + "/") ? fs.readdirSync(scenarios) : [])
        if (name.startsWith(prefix)) fs.rmSync(path.join(scenarios, name), { force: true });
      fs.rmSync(folder, { recursive: true, force: true });
    } catch {
      if (retries > 0) setTimeout(cleanUp, 200, retries - 1);
    }
  }
  process.stdin.on("close", () => cleanUp(10)).resume();`;

/** Does `work` with a temporary folder of its own. That folder and the trial files in `scenarios` are removed however it ends. */
export async function withCleanUp<T>(scenarios: string, work: () => Promise<T>): Promise<T> {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-init-"));
  // Under root, a real database runs as another user, who must reach its folder.
  chmodSync(folder, 0o711);
  const variable = process.platform === "win32" ? "TEMP" : "TMPDIR";
  const before = process.env[variable];
  // In a session of its own, where no Ctrl-C reaches it.
  const child = spawn(process.execPath, ["-e", cleaner, folder, resolve(scenarios), `.trial-${process.pid}-`], {
    stdio: ["pipe", "ignore", "ignore"],
    env: { ...process.env, NODE_OPTIONS: "" },
    detached: true,
    windowsHide: true,
  });
  const exited = once(child, "exit");
  process.env[variable] = folder;
  try {
    return await work();
  } finally {
    if (before === undefined) delete process.env[variable];
    else process.env[variable] = before;
    child.stdin.destroy();
    await exited;
  }
}

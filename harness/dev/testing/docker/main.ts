/**
 * node dist/harness/dev/testing/docker/main.js COMMAND...: runs a command with an engine of its own.
 * Bind mounts work for paths inside the folder $ENGINE_FOLDER, which is removed afterwards.
 */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { startEngine } from "./engine.ts";

const [program = "bash", ...args] = process.argv.slice(2);
const engine = await startEngine();
try {
  const env = { ...process.env, ...engine.env, ENGINE_FOLDER: engine.folder };
  const [status] = await once(spawn(program, args, { env, stdio: "inherit" }), "exit");
  process.exitCode = status ?? 1;
} finally {
  await engine.stop();
}

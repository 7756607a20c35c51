/** Runs the real and the simulated half of the benchmark for one system. */

import { spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { stringify } from "yaml";
import { standardDisruptions } from "../../../planner/servers/reactive/disruptions/list.ts";
import { startEngine } from "../../testing/docker/engine.ts";
import { timeRun } from "../timed-command.ts";
import { Results } from "./results.ts";
import { clientCount, writeProject } from "./system.ts";
import { systems } from "./systems.ts";

/** Starts an engine for one try. The result plays the table on it, stops it, and returns whether all went well. */
export async function prepareTry(out: string, name: string, attempt: number): Promise<() => Promise<boolean>> {
  const engine = await startEngine();
  await writeProject(systems[name]!, engine.folder);
  await engine.docker("load", "--input", join(engine.folder, "image.tar"));
  return async () => {
    const program = [process.execPath, join(import.meta.dirname, "one-try.js"), engine.folder, out, name, `${attempt}`];
    const child = spawn("nsenter", ["--target", engine.pid, "--net", ...program], { stdio: ["pipe", "inherit", "inherit"] });
    const [status] = await once(child, "exit");
    await engine.stop();
    return status === 0;
  };
}

/** Keeps the project, so that a row can be replayed. @throws Error if seedquake gives no verdict */
export async function simulate(out: string, name: string, tries: number): Promise<void> {
  const system = systems[name]!;
  const folder = join(out, name);
  mkdirSync(folder, { recursive: true });
  const [modules, summary] = [join(folder, "node_modules"), join(folder, "reports/summary.json")];
  for (const path of [modules, summary]) rmSync(path, { force: true });
  symlinkSync(realpathSync("node_modules"), modules);
  await writeProject(system, folder);
  const scenario = {
    compose: "./compose.yaml",
    images: ["./image.tar"],
    connect: system.connect,
    clients: clientCount,
    supports: ["persistence", "recreation", "failover", "maintenance"],
    faults: ["tolerated"],
    strategy: "disruptions",
    runs: tries * new Set(Object.values(standardDisruptions).map(({ run }) => run)).size,
  };
  writeFileSync(join(folder, "table.yaml"), stringify(scenario));
  const { status, output } = timeRun(folder, ["table.yaml", "--seed", "1", "--shrink", "none"]);
  const results = new Results(out, name);
  results.addLog("simulated", output);
  if (status !== 0 && status !== 1) throw new Error(`the simulation of ${name} ended with status ${status}:\n${output}`);
  results.setSimulated(JSON.parse(readFileSync(summary, "utf8")).campaigns[0].metrics.search.disruptions);
}

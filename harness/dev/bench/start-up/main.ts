/** Benchmarks the duration of short commands, compared with an empty Node process. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { judged, row } from "../common.ts";

/** Its run costs next to nothing, so the command shows what comes before the first run, and the reports after it. */
const shortest = "protocol: raft\nstrategy: random\nclients: 1\nworkload: { key-value: { operations: 1, within: 100ms } }\n";

/** Preloaded: reports the processor time of all threads, in microseconds. */
const reportCpu = `if (require("node:worker_threads").isMainThread)
  process.on("exit", () => require("node:fs").writeSync(3, String(process.cpuUsage().user + process.cpuUsage().system)));`;

const tries = 7;

function startUp(): void {
  console.log("\nstart-up: a whole process, by the clock");
  const cli = fileURLToPath(new URL("../../../cli.js", import.meta.url));
  const folder = mkdtempSync(join(tmpdir(), "seedquake-bench-"));
  const files = {
    "right.yaml": judged,
    "wrong.yaml": judged.replace("nodes:", "ndoes:"),
    "shortest.yaml": shortest,
    "cpu.cjs": reportCpu,
  };
  for (const [name, text] of Object.entries(files)) writeFileSync(join(folder, name), text);
  // With this variable Node parses a file of certificates before it runs any program, which is not what is measured.
  const { NODE_EXTRA_CA_CERTS: _, ...env } = process.env;
  const fastest = (status: number, ...args: string[]): { wallMs: number; cpuMs: number } => {
    const all = Array.from({ length: tries }, () => {
      const start = performance.now();
      const ended = spawnSync(process.execPath, ["--require", "./cpu.cjs", ...args], {
        cwd: folder,
        env,
        stdio: ["ignore", "pipe", "pipe", "pipe"],
      });
      if (ended.status !== status) throw new Error(`${args.join(" ")} did not end with status ${status}: ${ended.stderr}`);
      return { wallMs: performance.now() - start, cpuMs: Number(ended.output[3]) / 1_000 };
    });
    return { wallMs: Math.min(...all.map(({ wallMs }) => wallMs)), cpuMs: Math.min(...all.map(({ cpuMs }) => cpuMs)) };
  };
  const bare = fastest(0, "--eval", "0");
  const once = ["--runs", "1", "--workers", "1"];
  const commands = {
    "node alone (the baseline)": bare,
    "--help": fastest(0, cli, "--help"),
    "an error in a scenario file": fastest(2, cli, "run", "wrong.yaml"),
    "a run of one operation, with its reports": fastest(0, cli, "run", "shortest.yaml", ...once),
    "a run under faults, with its reports": fastest(0, cli, "run", "right.yaml", ...once),
  };
  for (const [what, { wallMs, cpuMs }] of Object.entries(commands))
    row(
      `  ${what}`,
      `${Math.round(wallMs)} ms`,
      `${(wallMs / bare.wallMs).toFixed(1)} times the baseline; ${Math.round(cpuMs)} ms of CPU`,
    );
  rmSync(folder, { recursive: true });
}

startUp();

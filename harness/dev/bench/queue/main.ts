/** Benchmarks the overhead of the queue: the same campaign on one thread, with and without redis-server. */

import { type ChildProcess, execFileSync, spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { judged, row } from "../common.ts";

const cli = fileURLToPath(new URL("../../../cli.js", import.meta.url));
/** Both sides run the same seeds. Jobs get shorter towards the end, so half of them are shorter than usual, and cost more. */
const seeds = "5000";
const rounds = 2;

async function queue(): Promise<void> {
  console.log(`\nqueue: ${seeds} judged runs on one thread, the mean of ${rounds} rounds`);
  if (spawnSync("redis-server", ["--version"]).error !== undefined)
    return console.log("  skipped: redis-server is not installed");
  const probe = createServer().listen(0, "127.0.0.1");
  await once(probe, "listening");
  const port = String((probe.address() as AddressInfo).port);
  await once(probe.close(), "close");
  const cwd = mkdtempSync(join(tmpdir(), "seedquake-bench-"));
  writeFileSync(join(cwd, "judged.yaml"), judged);
  const address = ["--queue", `redis://127.0.0.1:${port}`];
  const children: ChildProcess[] = [
    spawn("redis-server", ["--bind", "127.0.0.1", "--port", port, "--save", ""], { cwd, stdio: "ignore" }),
    spawn(process.execPath, [cli, "worker", ...address, "--workers", "1"], { cwd, stdio: "ignore" }),
  ];
  const perMinute = (...more: string[]): number => {
    execFileSync(process.execPath, [cli, "run", "judged.yaml", "--runs", seeds, "--workers", "1", ...more], {
      cwd,
      stdio: "ignore",
    });
    const summary = readFileSync(join(cwd, "reports/summary.json"), "utf8");
    const [{ runs, timing }] = (JSON.parse(summary) as { campaigns: [{ runs: number; timing: { wallMs: number } }] }).campaigns;
    return (runs * 60_000) / timing.wallMs;
  };
  try {
    let [local, queued] = [0, 0];
    for (let round = 0; round < rounds; round++) {
      local += perMinute() / rounds;
      queued += perMinute(...address) / rounds;
    }
    row("  without a queue", `${Math.round(local).toLocaleString("en-US")}/min`, "");
    row(
      "  on the queue",
      `${Math.round(queued).toLocaleString("en-US")}/min`,
      `it costs ${(100 * (1 - queued / local)).toFixed(1)} %`,
    );
  } finally {
    for (const child of children) child.kill("SIGKILL");
    rmSync(cwd, { recursive: true, force: true });
  }
}

await queue();

/** The benchmark `check`, part command: `seedquake check` as users run it, from the start of its process to the last line of the explanation. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { invalidFile } from "../../../check/testing/long-files.ts";
import { milliseconds, number, print } from "./timing.ts";

const command = fileURLToPath(new URL("../../../cli.js", import.meta.url));
/** Preloaded into the command. */
const tellsCpu = `data:text/javascript,process.on("exit",()=>{const{user,system}=process.cpuUsage();console.error("cpu",(user+system)/1000)})`;
/** Ten times the operations may take this many times as long. */
const maxGrowth = 20;
const widths = [-16, 10, 9, 9, 7, -40] as const;

/** How many rows are not as they should be. */
export function timeCommand(names: readonly string[], sizes: readonly number[]): number {
  console.log("\nthe whole command on a file with one wrong response at 95 %: starting, reading, judging, explaining\n");
  print(["model", "operations", "wall ms", "CPU ms", "growth", "result"], widths);
  const folder = mkdtempSync(join(tmpdir(), "seedquake-bench-"));
  const file = join(folder, "history.jsonl");
  let wrong = 0;
  for (const name of names) {
    let before: { readonly size: number; readonly cpuMs: number } | undefined;
    for (const size of sizes) {
      writeFileSync(file, invalidFile(name, size));
      const start = performance.now();
      const args = ["--import", tellsCpu, command, "check", file, "--model", name];
      const { status, stdout, stderr } = spawnSync(process.execPath, args, { encoding: "utf8", maxBuffer: 1 << 28 });
      const wallMs = performance.now() - start;
      const cpuMs = Number(/^cpu (.*)$/m.exec(stderr)?.[1]);
      const growth = before && cpuMs / before.cpuMs;
      const isSlow = before !== undefined && growth! > (maxGrowth * size) / before.size / 10;
      const isExplained = status === 1 && /cannot (?:all )?be right/.test(stdout);
      if (isSlow || !isExplained) wrong++;
      const result = isExplained
        ? "invalid, explained"
        : `status ${status}! ${`${stdout}${stderr}`.replaceAll("\n", " ").slice(0, 200)}`;
      const grown = growth === undefined ? "" : `${growth.toFixed(1)}${isSlow ? "!" : ""}`;
      print([name, number(size), milliseconds(wallMs), milliseconds(cpuMs), grown, result], widths);
      before = { size, cpuMs };
    }
  }
  rmSync(folder, { recursive: true });
  return wrong;
}

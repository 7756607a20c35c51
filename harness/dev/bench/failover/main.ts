/** The time until writes resume after "primary is paused", in five simulated runs and in five tries on real processes. Needs etcd and Redis. */

import { mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import type { Disruption } from "../../../check/servers/disruptions.ts";
import { row } from "../common.ts";
import { timeRun } from "../timed-command.ts";
import { type BenchCluster, clusters } from "./clusters.ts";
import { pauseRealPrimary } from "./real.ts";

const tries = [1, 2, 3, 4, 5];

const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-bench-")));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
process.env["SEEDQUAKE_CACHE"] = join(folder, "cache");
symlinkSync(resolve("node_modules"), join(folder, "node_modules"));

function writeScenario({ kinds, connect }: BenchCluster): void {
  const ports = Object.assign({}, ...Object.values(kinds).map((kind) => kind.ports));
  const roles = Object.entries(kinds).map(([name, kind]) => {
    const config = kind.config === undefined ? "" : `config: (node) => (${kind.config})(layoutOf(node), node.index),`;
    const args = `args: (node) => (${kind.args})(layoutOf(node), node.index, node.folder)`;
    return `${name}: { executable: "${kind.executable}", nodes: 3, ports: ${JSON.stringify(kind.ports)}, ${config} ${args} }`;
  });
  const app = `import { defineApp } from "seedquake/app";
const layoutOf = (node) => ({
  host: (kind, n) => "10.0.0." + (node.nodes().indexOf(node.nodes(kind)[n]) + 1),
  port: (name) => (${JSON.stringify(ports)})[name],
});
// Without partitions, the pause is the only disruption.
export default defineApp({ roles: { ${roles.join(", ")} }, connect: "${connect}", doesNotTolerate: ["partition"] });`;
  writeFileSync(join(folder, "s.app.js"), app);
  writeFileSync(
    join(folder, "s.yaml"),
    JSON.stringify({ app: "./s.app.js", faults: ["tolerated"], strategy: "disruptions", start: "warm" }),
  );
}

/** The interruption in µs. */
function pauseSimulatedPrimary(seed: number): number {
  const { output } = timeRun(folder, ["s.yaml", "--seed", String(seed), "--runs", "1", "--shrink", "none"]);
  const summary = JSON.parse(readFileSync(join(folder, "reports/summary.json"), "utf8"));
  const rows: readonly Disruption[] = summary.campaigns[0].metrics.search?.disruptions ?? [];
  const { resumption } = rows.find(({ name }) => name === "pause") ?? {};
  if (resumption?.kind !== "resumed") throw new Error(`seed ${seed} has no figure:\n${output}`);
  return resumption.afterUs;
}

function report(what: string, timesUs: readonly number[]): void {
  const seconds = timesUs.toSorted((a, b) => a - b).map((us) => (us / 1_000_000).toFixed(1));
  row(what, `${seconds[seconds.length >> 1]} s`, `the median of ${seconds.join(", ")}`);
}

for (const [name, cluster] of Object.entries(clusters)) {
  writeScenario(cluster);
  report(`${name}, simulated`, tries.map(pauseSimulatedPrimary));
  const realUs: number[] = [];
  for (const _ of tries) realUs.push(await pauseRealPrimary(cluster));
  report(`${name}, real processes`, realUs);
}

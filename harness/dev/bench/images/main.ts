/** The CPU time of a warm run of Redis from an image of 1 GB and 100,000 files, beside that of the installed executable. */

import { randomBytes } from "node:crypto";
import { mkdtempSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { installedFiles, type TarEntry, writeArchive } from "../../../hosts/images/testing/build.ts";
import { row } from "../common.ts";
import { timePassingRun } from "../timed-command.ts";

const runs = 21;
const rounds = 5;

const folder = realpathSync(mkdtempSync(join(tmpdir(), "seedquake-bench-")));
process.on("exit", () => rmSync(folder, { recursive: true, force: true }));
process.env["SEEDQUAKE_CACHE"] = join(folder, "cache");

function fillerLayer(layer: number): TarEntry[] {
  const body = randomBytes(10_000);
  return Array.from({ length: 10_000 }, (_, i) => ({ name: `usr/share/filler/${layer}/${i % 1_000}/${i}`, body }));
}

function writeScenario(name: string, program: object): void {
  const args = "--protected-mode no --dir /data --appendonly yes --appendfsync always".split(" ");
  const app = `import { once } from "node:events";
import { connect } from "node:net";
import { defineApp } from "seedquake/app";
export default defineApp({
  images: ["./layout"],
  roles: { db: ${JSON.stringify({ ...program, args, ports: { client: 6379 } })} },
  connect: (server) => connect(6379, server).on("error", () => {}),
  async operate(op, { connection, signal }) {
    connection.write("INCRBY x " + (op.value ?? 0) + "\\r\\n");
    const value = JSON.parse(String(await once(connection, "data", { signal })).slice(1));
    if (op.f === "read") return value;
  },
});`;
  writeFileSync(join(folder, `${name}.app.ts`), app);
  const scenario = {
    app: `./${name}.app.ts`,
    clients: 3,
    workload: { counter: { operations: 100, within: "5s" } },
    faults: [{ "power-cut": "db", at: "2s", between: "handlers", "back-after": "100ms" }],
  };
  writeFileSync(join(folder, `${name}.yaml`), JSON.stringify(scenario));
}

const seconds = (name: string, count: number): number =>
  timePassingRun(folder, [`${name}.yaml`, "--runs", String(count)]).cpuSeconds;
const median = (values: readonly number[]): number => values.toSorted((a, b) => a - b)[values.length >> 1]!;

const layers = [installedFiles(["redis-server", "/etc/ld.so.cache"]), ...Array.from({ length: 10 }, (_, i) => fillerLayer(i))];
await writeArchive(join(folder, "layout"), [{ name: "large", layers }]);
writeFileSync(join(folder, "package.json"), "{}");
writeScenario("executable", { executable: "redis-server" });
writeScenario("image", { image: "large", entrypoint: ["redis-server"] });

const sides = ["executable", "image"].map((name) => ({ name, cold: seconds(name, 1), one: [] as number[], all: [] as number[] }));
for (let round = 0; round < rounds; round++) {
  for (const { name, one, all } of sides) {
    one.push(seconds(name, 1));
    all.push(seconds(name, runs));
  }
}
const [plain, contained] = sides.map(({ name, cold, one, all }) => {
  const warm = (median(all) - median(one)) / (runs - 1);
  const list = (values: readonly number[]): string => values.map((value) => value.toFixed(1)).join(", ");
  row(
    name,
    `${warm.toFixed(3)} s a run`,
    `with an empty cache ${list([cold])} s; then 1 run ${list(one)} s; ${runs} runs ${list(all)} s`,
  );
  return warm;
});
row("a run of the image takes", `${(contained! / plain!).toFixed(2)} times as long`);

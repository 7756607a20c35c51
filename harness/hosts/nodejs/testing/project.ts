/** Programs in files, bundled and hosted as a user's are. */

import { mkdirSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { catalogueFor, readCases } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import type { Prepared } from "../../../run/prepared.ts";
import { runOnce, runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import type { AppRole } from "../../common/define.ts";

const registry = new URL(`../../../registry.${import.meta.url.slice(-2)}`, import.meta.url).href;

export function writeFiles(folder: string, files: Readonly<Record<string, string>>): void {
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, name)), { recursive: true });
    writeFileSync(join(folder, name), text);
  }
}

/** The first case of a scenario file. */
export async function prepareFile(path: string): Promise<Prepared> {
  const catalogue = await catalogueFor(registry, [path]);
  return prepare(readCases(path, catalogue)[0]!, catalogue);
}

/** Writes a scenario in which one role runs for a few seconds, and a client leaves it alone. Returns its path. */
export function writeIdleScenario(folder: string, role: AppRole): string {
  writeFiles(folder, {
    "idle.app.js": `import { defineApp } from "seedquake/app";
      export default defineApp({ roles: { app: ${JSON.stringify(role)} }, operate: () => new Promise((done) => setTimeout(done, 500)) });`,
    "idle.yaml":
      "app: ./idle.app.js\nclients: 1\nworkload: { counter: { operations: 1, within: 1s } }\ncheck: invariants\nstrategy: random\nruns: 3\n",
  });
  return join(folder, "idle.yaml");
}

/** What a role prints, and then what went wrong, if anything did. A second run of the seed must be the same. */
export async function printedBy(folder: string, role: AppRole): Promise<string[]> {
  const prepared = await prepareFile(writeIdleScenario(folder, role));
  const { trace, violation, digest } = await inMacrotask(() => runTraced(prepared, 1, { sites: false }));
  const lines = trace.flatMap((record) => (record.kind === "log" ? [record.message] : []));
  if (violation !== undefined) return [...lines, violation.sentence];
  if ((await inMacrotask(() => runOnce(prepared, 1))).digest !== digest) throw new Error(`two runs of ${role.entry} differ`);
  return lines;
}

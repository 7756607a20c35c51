/** Pages in files, bundled and hosted as a user's are, under the faults of an explicit plan. */

import { mkdirSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { runOnce, runTraced } from "../../../run/simulate.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { prepareFile, writeFiles } from "../../nodejs/testing/project.ts";

/** The copy that vitest uses. */
const vite = join(import.meta.dirname, "../../../../node_modules/vite");

export interface PageRun {
  /** The page's script. `process.env.HOSTNAME` is the name of its tab. It gets the operations if it calls `runNode`. */
  readonly page: string;
  /** Further fields of the role `tab`. */
  readonly role?: object;
  /** The program of the role `server`. */
  readonly server?: string;
  readonly files?: Readonly<Record<string, string>>;
  /** Items of a scenario, each with its time. */
  readonly faults?: readonly (object | string)[];
  readonly forMs?: number;
  readonly seeds?: number;
  /** Further keys of the scenario. */
  readonly scenario?: object;
}

/** Runs a page with each seed. Each result has the lines that a node has printed, and is the same without a trace. */
export async function runPages({ page, role, server, files, faults = [], forMs = 3_000, seeds = 1, scenario }: PageRun) {
  const folder = mkdtempSync(join(tmpdir(), "seedquake-page-"));
  const roles = { tab: { page: "./page.js", ...role }, ...(server !== undefined && { server: { entry: "./server.js" } }) };
  const workload = { counter: { operations: 1, within: `${forMs}ms` } };
  const keys = { app: "./test.app.js", clients: 1, workload, check: "invariants", strategy: "random", faults, ...scenario };
  writeFiles(folder, {
    "package.json": '{ "type": "module" }',
    "page.js": page,
    "server.js": server ?? "",
    "test.app.js": `import { defineApp } from "seedquake/app";\nexport default defineApp({ roles: ${JSON.stringify(roles)}, ${page.includes("runNode") ? "" : "operate: () => 0"} });`,
    "test.yaml": JSON.stringify(keys),
    ...files,
  });
  if (/vite\.config\.|"vite"/.test(Object.entries(files ?? {}).join())) {
    mkdirSync(join(folder, "node_modules"), { recursive: true });
    symlinkSync(vite, join(folder, "node_modules/vite"), "junction");
  }
  try {
    const prepared = await prepareFile(join(folder, "test.yaml"));
    const results = [];
    // The first seed of `edits` has no faults.
    for (let seed = 2; seed <= seeds + 1; seed++) {
      const run = await inMacrotask(() => runTraced(prepared, seed));
      if ((await inMacrotask(() => runOnce(prepared, seed))).digest !== run.digest) throw new Error("two runs of a page differ");
      const logs = run.trace.filter((record) => record.kind === "log").filter(({ event }) => event === undefined);
      const of = (node: string) => logs.filter((record) => record.node === node);
      const lines = (node: string): string[] => of(node).map(({ message }) => message);
      const timed = (node: string): string[] => of(node).map(({ atUs, message }) => `${Math.round(atUs / 1_000)} ${message}`);
      results.push({ run, lines, timed, prepared });
    }
    return results;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export const runPage = async (options: PageRun) => (await runPages(options))[0]!;

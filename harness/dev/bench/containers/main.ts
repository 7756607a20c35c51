/**
 * [real | simulated | table] [--system sentinel | etcd] [--tries 3] [--out reports/containers]
 *
 * Plays the table of disruptions on a real Docker engine and in the simulation, and prints both.
 * A first argument selects one half, or only prints what is saved. It needs BusyBox, etcd and Redis.
 *
 * The real half needs root. Its tries run side by side, each on its own engine, and save every row at
 * once. A later call plays only the runs that lack a row, so use another --out to measure again.
 */

import { mkdirSync } from "node:fs";
import { resolve } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseArgs } from "node:util";
import { tableOf } from "./comparison.ts";
import { prepareTry, simulate } from "./halves.ts";
import { Results } from "./results.ts";
import { systems } from "./systems.ts";

const staggerMs = 3_000;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    system: { type: "string", multiple: true, default: Object.keys(systems) },
    tries: { type: "string", default: "3" },
    out: { type: "string", default: "reports/containers" },
  },
});

function expectAmong(allowed: readonly string[], found: readonly string[]): void {
  const wrong = found.find((word) => !allowed.includes(word));
  if (wrong !== undefined) throw new Error(`expected one of ${allowed.join(", ")}, found "${wrong}"`);
}

expectAmong(["real", "simulated", "table"], positionals);
expectAmong(Object.keys(systems), values.system);
if (!/^[1-9]$/.test(values.tries)) throw new Error(`--tries: expected 1 to 9, found "${values.tries}"`);
const [out, tries] = [resolve(values.out), Number(values.tries)];
const halves = positionals.length > 0 ? positionals : ["real", "simulated"];
mkdirSync(out, { recursive: true });

if (halves.includes("real")) {
  const prepared: (() => Promise<boolean>)[] = [];
  for (const name of values.system) {
    for (let attempt = 1; attempt <= tries; attempt++) prepared.push(await prepareTry(out, name, attempt));
  }
  const successes = await Promise.all(prepared.map((play, i) => sleep(i * staggerMs).then(play)));
  if (successes.includes(false)) {
    console.error("A try has broken off. The same command plays the runs that are missing.");
    process.exitCode = 1;
  }
}
for (const name of values.system) {
  if (halves.includes("simulated")) await simulate(out, name, tries);
  const { simulated, real } = new Results(out, name);
  console.log(`${tableOf(systems[name]!.title, simulated, real)}\n`);
}

/**
 * npm run bench -- async [RUNS]: the runs per CPU second of CASPaxos with async handlers, and of its synchronous twin. Each makes RUNS
 * runs (default 300) without faults and with `faults: [tolerated]`, after as many to warm up, in alternating batches.
 */

import { casPaxos } from "../../../../protocols/caspaxos/index.ts";
import { faults } from "../../../faults/index.ts";
import type { Protocol } from "../../../protocol.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce } from "../../../run/simulate.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { workloads } from "../../../workloads/index.ts";
import { row } from "../common.ts";
import { Twin } from "./twin.ts";

const runs = Number(process.argv[2] ?? 300);
const batch = 25;
const common = "protocol: caspaxos\nnodes: 3..5\nworkload: { register: { operations: 60, within: 5s } }\n";
const scenarios = { "no faults": common, "tolerated faults": `${common}faults: [tolerated]\n` };
const twin: Protocol = { ...casPaxos, create: (ctx) => new Twin(ctx) };

function measure(name: string, text: string): void {
  const sides = [casPaxos, twin].map((protocol) => {
    const catalogue = { protocols: [protocol], workloads, faults };
    return { prepared: prepare(loadScenario(text, "bench.yaml", catalogue), catalogue), cpuUs: 0, events: 0, messages: 0 };
  });
  for (let first = 1; first <= 2 * runs; first += batch) {
    for (const side of sides) {
      const before = process.cpuUsage();
      const made = Array.from({ length: batch }, (_, i) => runOnce(side.prepared, first + i));
      const { user, system } = process.cpuUsage(before);
      const wrong = made.find(({ verdict }) => verdict !== "valid");
      if (wrong !== undefined) throw new Error(`seed ${wrong.seed}: ${wrong.violation?.sentence ?? wrong.unknown}`);
      if (first <= runs) continue;
      side.cpuUs += user + system;
      for (const { events, messages } of made)
        Object.assign(side, { events: side.events + events, messages: side.messages + messages });
    }
  }
  const measured = Math.ceil((2 * runs) / batch) * batch - Math.ceil(runs / batch) * batch;
  for (const [i, { cpuUs, events, messages }] of sides.entries()) {
    const work = `${Math.round(events / measured)} events and ${Math.round(messages / measured)} messages per run`;
    row(`${name}, ${i === 0 ? "async" : "synchronous"}`, `${Math.round((measured * 1e6) / cpuUs)} runs/s`, work);
  }
  row(`${name}, async / synchronous`, (sides[1]!.cpuUs / sides[0]!.cpuUs).toFixed(2));
}

for (const [name, text] of Object.entries(scenarios)) await inMacrotask(() => measure(name, text));

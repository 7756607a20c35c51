/** npm run bench -- simulation: events and runs a second, each as a ratio to a baseline measured in the same run, and where the time goes. */

import { execFileSync } from "node:child_process";
import { performance } from "node:perf_hooks";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { checkLinearizable } from "../../../check/index.ts";
import { catalogueFrom } from "../../../project/load.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce, runTraced } from "../../../run/simulate.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { EventQueue } from "../../../sim/core/queue.ts";
import { Cluster, roots, setGuards } from "../../../sim/index.ts";
import { judged, registry, row } from "../common.ts";
import { Pinger } from "./ping.ts";

/** Without faults, and as busy as its clients make it. The options are the defaults, written out so that no others are generated. */
const busy = `
description: five Raft nodes, busy
protocol: raft
options: { pre-vote: false, check-quorum: true, sticky-leader: false, reads: index, snapshot-every: 0, membership: joint, batch: 64 }
nodes: 5
clients: 4
workload:
  key-value: { operations: 4000, within: 20s, keys: 3 }
network: lan
settle: 3s
check: invariants
`;

function best(times: number, measure: () => number): number {
  return Math.max(...Array.from({ length: times }, measure));
}

function perSecond(value: number): string {
  return `${Math.round(value).toLocaleString("en-US")}/s`;
}

/** The baseline: a bare event loop over the same heap; a callback an event, no digest, no effects, no chance. */
function bareLoop(): number {
  const queue = new EventQueue<() => void>();
  let order = 0;
  let events = 0;
  const max = 2_000_000;
  let now = 0;
  const again = (): void => {
    if (++events < max) queue.push(now + 1000 + (events % 4000), order++, again);
  };
  for (let i = 0; i < 2; i++) queue.push(i, order++, again);
  const start = performance.now();
  while (queue.size > 0) {
    now = queue.firstTime;
    queue.pop()();
  }
  return (events * 1000) / (performance.now() - start);
}

function ping(): number {
  const release = setGuards();
  const cluster = new Cluster({
    roots: roots(1),
    servers: ["n1", "n2"].map((id) => ({ id, role: "server" })),
    clients: [],
    conditions: { latency: { kind: "uniform", minUs: 1_000, maxUs: 5_000 }, lossPpm: 0, duplicatePpm: 0 },
    policy: { target: "any", tryMs: 100, timeoutMs: 1_000, retry: false },
    create: (ctx) => new Pinger(ctx),
    invariants: [],
    selectors: {},
    goals: [],
    budgets: { events: 1e9, pending: 1e6, effects: 1e4 },
  });
  const start = performance.now();
  cluster.boot();
  cluster.runUntil(3_000_000_000);
  const took = performance.now() - start;
  release();
  return (cluster.events * 1000) / took;
}

/** Five nodes as busy as 200 operations a second make them; the plans are generated outside the measure. */
async function raft(withLemmas: boolean): Promise<number> {
  const catalogue = await catalogueFrom(registry);
  const all = prepare(loadScenario(busy, "bench-busy.yaml", catalogue), catalogue);
  const prepared = { ...all, invariants: all.invariants.filter(({ lemma }) => withLemmas || lemma !== true) };
  let seed = 0;
  return best(8, () => {
    const plans = Array.from({ length: 5 }, () => ({ seed: ++seed, plan: prepared.plan(seed) }));
    const start = performance.now();
    let events = 0;
    for (const { seed: each, plan } of plans) events += runOnce(prepared, each, { plan }).events;
    return (events * 1000) / (performance.now() - start);
  });
}

const parts = {
  base: async () => best(5, bareLoop),
  ping: async () => best(5, ping),
  raft: () => raft(true),
  theorems: () => raft(false),
} as const;

const self = fileURLToPath(import.meta.url);

/** The best of three processes, each with nothing else in it: the engine specialises on the shapes that it meets, and a worker meets one protocol at a time. */
function alone(part: keyof typeof parts): number {
  return best(3, () => Number(execFileSync(process.execPath, [self, "--part", part], { encoding: "utf8" })));
}

async function simulation(): Promise<void> {
  const catalogue = await catalogueFrom(registry);
  console.log("\nsimulation: digest, freezing, guards and checks are on throughout");

  const base = alone("base");
  row("bare event loop (the baseline)", perSecond(base), "a callback an event over the same heap, nothing else");
  const pings = alone("ping");
  row("ping, two nodes", perSecond(pings), `${(pings / base).toFixed(2)} of the baseline`);
  const busiest = alone("raft");
  row("Raft, five nodes", perSecond(busiest), `${(busiest / base).toFixed(2)} of the baseline`);
  const theorems = alone("theorems");
  row("  only its six theorems, without lemmas", perSecond(theorems), `${(theorems / base).toFixed(2)} of the baseline`);

  const prepared = prepare(loadScenario(judged, "bench-judged.yaml", catalogue), catalogue);
  for (let i = 0; i < 300; i++) runOnce(prepared, i);
  let events = 0;
  let runs = 0;
  const perMinute = best(5, () => {
    const start = performance.now();
    for (let i = 0; i < 400; i++, runs++) events += runOnce(prepared, runs).events;
    return (400 * 60_000) / (performance.now() - start);
  });
  const perRun = events / runs;
  row(
    "complete judged Raft runs",
    `${Math.round(perMinute).toLocaleString("en-US")}/min`,
    `${Math.round(perRun)} events a run; ${((perMinute * perRun) / 60 / base).toFixed(2)} of the baseline`,
  );

  console.log("\nwhere the time of a judged run goes");
  const whole = 60_000_000 / perMinute;
  const plans = timed(400, (i) => prepared.plan(i));
  const histories = Array.from({ length: 100 }, (_, i) => runTraced(prepared, i).history);
  const checking = timed(400, (i) => checkLinearizable(histories[i % 100]!, prepared.workload.model!));
  row("  generating the plan (fast-check)", `${Math.round(plans)} us`, share(plans, whole));
  row("  judging the history", `${Math.round(checking)} us`, share(checking, whole));
  row(
    "  simulating, monitors and digest included",
    `${Math.round(whole - plans - checking)} us`,
    share(whole - plans - checking, whole),
  );
}

function timed(times: number, action: (i: number) => unknown): number {
  for (let i = 0; i < times; i++) action(i);
  const start = performance.now();
  for (let i = 0; i < times; i++) action(i);
  return ((performance.now() - start) * 1000) / times;
}

function share(part: number, whole: number): string {
  return `${((part * 100) / whole).toFixed(0)} %`;
}

const { values } = parseArgs({ options: { part: { type: "string" } } });
if (values.part === undefined) await simulation();
else console.log(await parts[values.part as keyof typeof parts]());

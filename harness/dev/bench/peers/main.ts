/**
 * npm run bench -- peers: seedquake and other simulators (the crates in this folder), in turns. Needs cargo. `echo` measures only a bare echo among five
 * nodes, in turmoil, madsim and Stateright. `replicate` measures only five nodes with clients, timers and faults, in madsim.
 */

import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import { catalogueFrom } from "../../../project/load.ts";
import type { Context, Node, NodeId } from "../../../protocol.ts";
import { median } from "../../../report/studies/mutants.ts";
import { prepare } from "../../../run/prepare.ts";
import { runOnce } from "../../../run/simulate.ts";
import { loadScenario } from "../../../scenario/index.ts";
import { Cluster, roots, setGuards } from "../../../sim/index.ts";
import { registry } from "../common.ts";
import { protocol, scenarioText } from "./replicate.ts";

const [runs, rounds, followers] = [500, 200, 4];
const messages = runs * rounds * 2 * followers;

interface Round {
  readonly type: "round";
  readonly round: number;
}

class Server implements Node<Round> {
  private readonly ctx: Context<Round>;
  private responseCount = 0;

  constructor(ctx: Context<Round>) {
    this.ctx = ctx;
  }

  onStart(): void {
    if (this.ctx.id === "n0") this.ctx.broadcast({ type: "round", round: 0 });
  }

  onMessage(from: NodeId, { round }: Round): void {
    if (this.ctx.id !== "n0") this.ctx.send(from, { type: "round", round });
    else if (++this.responseCount % followers === 0 && round + 1 < rounds)
      this.ctx.broadcast({ type: "round", round: round + 1 });
  }
}

function ownSeconds(): number {
  const start = performance.now();
  for (let seed = 0; seed < runs; seed++) {
    const release = setGuards();
    const cluster = new Cluster({
      roots: roots(seed),
      servers: Array.from({ length: followers + 1 }, (_, i) => ({ id: `n${i}`, role: "server" })),
      clients: [],
      conditions: { latency: { kind: "uniform", minUs: 1_000, maxUs: 5_000 }, lossPpm: 0, duplicatePpm: 0 },
      policy: { target: "any", tryMs: 100, timeoutMs: 1_000, retry: false },
      create: (ctx) => new Server(ctx),
      invariants: [],
      selectors: {},
      goals: [],
    });
    cluster.boot();
    cluster.runUntil(rounds * 10_000);
    release();
    if (cluster.events < messages / runs) throw new Error(`seed ${seed} ended after ${cluster.events} events`);
  }
  return (performance.now() - start) / 1_000;
}

/** Builds a crate of peers/ outside the sources, and returns the path of its program. */
function built(folder: string, program: string): string {
  const root = join(import.meta.dirname, "../../../../..");
  const crate = join(root, "node_modules/.cache/seedquake-peers", folder);
  cpSync(join(root, "harness/dev/bench/peers", folder), crate, { recursive: true, preserveTimestamps: true });
  const env = { ...process.env, RUSTFLAGS: "--cfg madsim" };
  execFileSync("cargo", ["build", "--release", "--quiet"], { cwd: crate, stdio: "inherit", env });
  return join(crate, "target/release", program);
}

const turns = 3;
const perSecond = (rate: number): string => `${Math.round(rate).toLocaleString("en-US")} messages/s`;

function echo(): void {
  const program = built(".", "peers");
  const cold = ownSeconds();
  for (const peer of ["turmoil", "madsim", "stateright"]) {
    let [own, theirs] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
    for (let turn = 0; turn < turns; turn++) {
      theirs = Math.min(theirs, Number(execFileSync(program, [peer, `${runs}`, `${rounds}`])));
      own = Math.min(own, ownSeconds());
    }
    console.log(
      `echo, ${peer}: ${perSecond(messages / theirs)}; seedquake: ${perSecond(messages / own)}, ${(theirs / own).toFixed(2)} times (${(theirs / cold).toFixed(2)} in its first ${runs} runs)`,
    );
  }
}

const replicateTurns = 9;

/** Whole runs, with their plans. The two send nearly the same number of messages in a run, so messages a second are compared. */
async function replicate(): Promise<void> {
  const program = built("replicate", "replicate");
  const catalogue = { ...(await catalogueFrom(registry)), protocols: [protocol] };
  for (const judged of [false, true]) {
    const prepared = prepare(loadScenario(scenarioText(judged), "replicate.yaml", catalogue), catalogue);
    const rates = { own: [] as number[], theirs: [] as number[] };
    for (let turn = 0; turn < replicateTurns; turn++) {
      const [seconds, sent] = String(execFileSync(program, [`${runs}`]))
        .split(" ")
        .map(Number);
      rates.theirs.push(sent! / seconds!);
      // A worker sets them once, too.
      const release = setGuards();
      const start = performance.now();
      const made = Array.from({ length: runs }, (_, seed) => runOnce(prepared, seed + 1));
      rates.own.push((made.reduce((sum, run) => sum + run.messages, 0) * 1_000) / (performance.now() - start));
      release();
      if (made.some(({ verdict }) => verdict !== "valid")) throw new Error("a run of the replicated store was not valid");
    }
    const own = median(rates.own.toSorted((a, b) => a - b));
    const theirs = median(rates.theirs.toSorted((a, b) => a - b));
    const how = judged ? "judged" : "not judged";
    console.log(
      `replicate, madsim: ${perSecond(theirs)}; seedquake, ${how}: ${perSecond(own)}, ${(own / theirs).toFixed(2)} times`,
    );
  }
}

const sections: Readonly<Record<string, () => void | Promise<void>>> = { echo, replicate };
const asked = process.argv.slice(2);
const unknown = asked.find((name) => !Object.hasOwn(sections, name));
if (unknown !== undefined) throw new Error(`there is no section "${unknown}"; expected ${Object.keys(sections).join(", ")}`);
for (const name of asked.length > 0 ? asked : Object.keys(sections)) await sections[name]!();

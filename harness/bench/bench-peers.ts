/** npm run bench:peers: one system of five nodes in seedquake, turmoil, madsim and Stateright (see peers/), in turns. Needs cargo. */

import { execFileSync } from "node:child_process";
import { cpSync } from "node:fs";
import { join } from "node:path";
import type { Context, Node, NodeId } from "../protocol.ts";
import { Cluster, roots, setGuards } from "../sim/index.ts";

const [runs, rounds, followers] = [500, 200, 4];
const messages = runs * rounds * 2 * followers;

interface Round {
  readonly type: "round";
  readonly round: number;
}

class Server implements Node<Round> {
  private readonly ctx: Context<Round>;
  private answers = 0;

  constructor(ctx: Context<Round>) {
    this.ctx = ctx;
  }

  onStart(): void {
    if (this.ctx.id === "n0") this.ctx.broadcast({ type: "round", round: 0 });
  }

  onMessage(from: NodeId, { round }: Round): void {
    if (this.ctx.id !== "n0") this.ctx.send(from, { type: "round", round });
    else if (++this.answers % followers === 0 && round + 1 < rounds) this.ctx.broadcast({ type: "round", round: round + 1 });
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

const root = join(import.meta.dirname, "../../..");
const crate = join(root, "node_modules/.cache/seedquake-peers");
cpSync(join(root, "harness/bench/peers"), crate, { recursive: true, preserveTimestamps: true });
execFileSync("cargo", ["build", "--release", "--quiet"], {
  cwd: crate,
  stdio: "inherit",
  env: { ...process.env, RUSTFLAGS: "--cfg madsim" },
});

const perSecond = (seconds: number): string => `${Math.round(messages / seconds).toLocaleString("en-US")} messages/s`;
const cold = ownSeconds();
for (const peer of ["turmoil", "madsim", "stateright"]) {
  let [own, theirs] = [Number.POSITIVE_INFINITY, Number.POSITIVE_INFINITY];
  for (let turn = 0; turn < 3; turn++) {
    theirs = Math.min(theirs, Number(execFileSync(join(crate, "target/release/peers"), [peer, `${runs}`, `${rounds}`])));
    own = Math.min(own, ownSeconds());
  }
  console.log(
    `${peer}: ${perSecond(theirs)}; seedquake: ${perSecond(own)}, ${(theirs / own).toFixed(2)} times (${(theirs / cold).toFixed(2)} in its first ${runs} runs)`,
  );
}

/** One machine whose process is a script, for the tests of the machine and its disk. */

import { Cluster } from "../../../sim/cluster.ts";
import { roots } from "../../../sim/core/chance.ts";
import type { ClusterOptions } from "../../../sim/options.ts";
import { usualFolders } from "../disk/folders.ts";
import { type Image, makeImage } from "../disk/image.ts";
import { Machine } from "../machine.ts";
import type { Exit, Process, ProcessHost } from "../process.ts";

/** A generator yields how many ms it sleeps. If it returns an exit, the process ends, and otherwise it idles. `start` counts from 1. */
export type Script = (host: ProcessHost, start: number) => unknown;
type Steps = Generator<number, Exit | undefined> | undefined;

class ScriptedProcess implements Process {
  readonly env = {};
  readonly hasListened = false;
  isDead = false;
  nextMs: number | undefined;
  private readonly host: ProcessHost;
  private readonly begin: () => unknown;
  private steps: Steps;

  constructor(host: ProcessHost, begin: () => unknown) {
    this.host = host;
    this.begin = begin;
  }

  start(): void {
    this.steps = this.begin() as Steps;
    this.nextMs = this.host.elapsed();
  }

  runDue(): boolean {
    const isDue = this.nextMs !== undefined && this.nextMs <= this.host.elapsed();
    if (!isDue) return false;
    const step = this.steps?.next();
    this.nextMs = step?.done === false ? this.host.elapsed() + step.value : undefined;
    if (step?.done === true && step.value !== undefined) this.host.exited(this, step.value);
    return true;
  }

  deliver(work: () => void): void {
    work();
  }

  terminate(): boolean {
    return false;
  }

  kill(): void {
    this.isDead = true;
  }
}

export interface ScriptOptions extends Partial<ClusterOptions> {
  readonly seed?: number;
  readonly image?: Image;
}

/** Boots the machine n1. The caller runs the cluster. */
export function boot(script: Script, { seed = 1, image = makeImage(usualFolders), ...options }: ScriptOptions = {}): Cluster {
  let starts = 0;
  const cluster = new Cluster({
    roots: roots(seed),
    servers: [{ id: "n1", role: "server" }],
    clients: [],
    conditions: { latency: { kind: "constant", us: 1_000 }, lossPpm: 0, duplicatePpm: 0 },
    policy: { target: "any", tryMs: 80, timeoutMs: 400, retry: false },
    create: (ctx) => new Machine(ctx, { image, launch: (host) => new ScriptedProcess(host, () => script(host, ++starts)) }),
    invariants: [],
    selectors: {},
    goals: [],
    trace: false,
    ...options,
  });
  cluster.boot();
  return cluster;
}

/** Runs until a time in ms. @throws Error if the run has ended, as it does when a script throws */
export function runUntil(cluster: Cluster, ms: number): void {
  cluster.runUntil(ms * 1_000);
  if (cluster.stop !== undefined) throw new Error(cluster.stop.sentence);
}

/** Cuts the power at a time in ms, and boots the machine again. */
export function cutPower(cluster: Cluster, ms: number): void {
  cluster.at(ms * 1_000, () => {
    cluster.crash("cut", "n1");
    cluster.restart("cut", "n1");
  });
  runUntil(cluster, ms);
}

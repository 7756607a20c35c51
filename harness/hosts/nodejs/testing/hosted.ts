/** Hosted programs on a simulated cluster, for tests: a program is a function that is given its globals. */

import type { NodeId } from "../../../protocol.ts";
import { Cluster } from "../../../sim/cluster.ts";
import { roots } from "../../../sim/core/chance.ts";
import type { ClusterOptions } from "../../../sim/options.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import { usualFolders } from "../../machine/disk/folders.ts";
import { makeImage } from "../../machine/disk/image.ts";
import { Machine } from "../../machine/machine.ts";
import { embeddedSqlite } from "../../simulated-databases/sqlite/index.ts";
import { leadGlobals } from "../globals.ts";
import { withNode } from "../node-process.ts";
import { type Program, parameters } from "../program.ts";

/** What a program of a test uses of its surroundings; `require` gives Node's modules as the program sees them. */
export interface Around {
  readonly console: Console;
  readonly process: NodeJS.Process;
  readonly setTimeout: typeof setTimeout;
  readonly setInterval: typeof setInterval;
  readonly setImmediate: typeof setImmediate;
  readonly clearTimeout: typeof clearTimeout;
  readonly Date: DateConstructor;
  readonly Math: Math;
  readonly performance: typeof performance;
  readonly crypto: typeof crypto;
  readonly fetch: typeof fetch;
  readonly globalThis: Record<string, unknown>;
  readonly AbortSignal: typeof AbortSignal;
  require<T>(name: string): T;
}

const image = makeImage(usualFolders);

export type Main = (around: Around) => unknown;

function programOf(main: Main): Program {
  return {
    file: "test",
    sqlite: embeddedSqlite,
    start: (values) => main(Object.fromEntries(parameters.map((name, i) => [name, values[i]])) as unknown as Around),
  };
}

export interface Hosted {
  readonly cluster: Cluster;
  /** What a process has printed, each line behind its time in ms: "12.5 connected". */
  printed(node: NodeId): string[];
  /** The same without the times. */
  lines(node: NodeId): string[];
}

/** Runs programs, each on a machine of its name, for so many ms. `during` plans what happens to them. */
export function host(
  programs: Readonly<Record<NodeId, Main>>,
  forMs: number,
  during: (cluster: Cluster) => void = () => {},
  seed = 1,
  options: Partial<ClusterOptions> = {},
): Promise<Hosted> {
  return inMacrotask(() => {
    const release = leadGlobals();
    try {
      const cluster = new Cluster({
        roots: roots(seed),
        servers: Object.keys(programs).map((id) => ({ id, role: id })),
        clients: [],
        conditions: { latency: { kind: "constant", us: 1_000 }, lossPpm: 0, duplicatePpm: 0 },
        policy: { target: "any", tryMs: 80, timeoutMs: 400, retry: false },
        create: (ctx) => new Machine(ctx, withNode(ctx.id, { program: programOf(programs[ctx.id]!), env: () => ({}), image })),
        invariants: [],
        selectors: {},
        goals: [],
        trace: true,
        ...options,
      });
      cluster.boot();
      during(cluster);
      cluster.runUntil(forMs * 1_000);
      const of = (node: NodeId) => cluster.trace.flatMap((one) => (one.kind === "log" && one.node === node ? [one] : []));
      return {
        cluster,
        printed: (node) => of(node).map(({ atUs, message }) => `${Math.round(atUs / 1_000)} ${message}`),
        lines: (node) => of(node).map(({ message }) => message),
      };
    } finally {
      release();
    }
  });
}

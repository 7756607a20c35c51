/** Runs the `setup` program of a PostgreSQL role once, on a small cluster without faults. */

import type { Context } from "../../../protocol.ts";
import { Cluster } from "../../../sim/cluster.ts";
import { roots } from "../../../sim/core/chance.ts";
import { inMacrotask } from "../../../sim/tasks/drain.ts";
import type { AppRole } from "../../common/define.ts";
import type { Image } from "../../machine/disk/image.ts";
import { Machine } from "../../machine/machine.ts";
import { observe } from "../../nodejs/diagnostics/observations.ts";
import { leadGlobals } from "../../nodejs/globals.ts";
import { type NodeMachineOptions, withNode } from "../../nodejs/node-process.ts";
import type { BundledRole, Server } from "../service.ts";
import { ServiceMachine } from "../service-machine.ts";
import { type Reads, recordingReads } from "./setup-reads.ts";
import { imageOfFiles } from "./workshop.ts";

/** A program that does not exit counts as done when it has sent no statement for this long. */
const quietMs = 10_000;
const longestMs = 600_000;

export function envOfSetup(role: AppRole, host: string, port: number) {
  const node = { id: "setup", role: "setup", index: 0, peers: ["setup"], nodes: () => [host] };
  return {
    DATABASE_URL: `postgres://postgres@${host}:${port}/postgres`,
    PGHOST: host,
    PGPORT: String(port),
    PGUSER: "postgres",
    ...(typeof role.env === "function" ? role.env(node) : role.env),
  };
}

/** Returns the server's files after the program, and what the program has read. @throws Error with what it threw or printed last */
export async function runSetup(
  server: Server,
  host: string,
  port: number,
  role: AppRole,
  bundled: BundledRole,
): Promise<{ readonly image: Image; readonly reads: Reads }> {
  const { program, image: disk, reads } = recordingReads(bundled);
  const printed: string[] = [];
  let end: { readonly code: number; readonly error: unknown } | undefined;
  let statements = 0;
  class Setup extends Machine {
    constructor(ctx: Context, options: NodeMachineOptions) {
      const takeExit = (code: number, error: unknown): void => {
        end ??= { code, error };
        this.stop();
      };
      super(ctx, withNode(ctx.id, { ...options, takeExit }));
    }
    /** There is only this server, whatever the project's configuration calls it. */
    override resolve(): string {
      return host;
    }
    override print(line: string): void {
      printed.push(line);
    }
    override escaped(error: unknown): void {
      end = { code: 1, error };
    }
  }
  let image: Image | undefined;
  class Database extends ServiceMachine {
    override escaped(error: unknown): void {
      end = { code: 1, error };
    }
    override onOrder(): void {
      image = imageOfFiles(this.files);
    }
  }
  const env = envOfSetup(role, host, port);
  const run = (): void => {
    const missed = (path: string): void => observe(() => ({ kind: "missing-file", path }));
    const options = { program, env: () => env, argv: role.args ?? [], entry: bundled.entry, image: disk, missed };
    const cluster = new Cluster({
      roots: roots(1),
      servers: [host, `${host}-setup`].map((id) => ({ id, role: id })),
      clients: [],
      conditions: { latency: { kind: "constant", us: 10 }, lossPpm: 0, duplicatePpm: 0 },
      policy: { target: "any", tryMs: 1, timeoutMs: 1, retry: false },
      create: (ctx) =>
        ctx.id === host
          ? new Database(ctx, server, { env: () => ({}), image: server.image!, onStatement: () => void statements++ })
          : new Setup(ctx, options),
      invariants: [],
      selectors: {},
      goals: [],
      trace: false,
    });
    cluster.boot();
    for (let [ms, before] = [quietMs, -1]; before !== statements && (end?.code ?? 0) === 0; ms += quietMs) {
      if (ms > longestMs)
        throw new Error(`it still sends statements after ${longestMs / 60_000} simulated minutes; make sure that it exits`);
      before = statements;
      cluster.runUntil(ms * 1_000);
    }
    // The disk can be read only inside a handler.
    cluster.operate("setup", host, "copy");
    cluster.runUntil(cluster.nowUs + 1);
  };
  await inMacrotask(() => {
    const release = leadGlobals({ warns: false });
    try {
      run();
    } finally {
      release();
    }
  });
  if (end?.error !== undefined) throw end.error;
  const last = printed.length === 0 ? "" : `, after it printed: ${printed.slice(-5).join(" ")}`;
  if (end !== undefined && end.code !== 0) throw new Error(`it exited with code ${end.code}${last}`);
  if (statements === 0 || image === undefined) throw new Error(`it sent no statement to ${env.DATABASE_URL}${last}`);
  return { image, reads: reads() };
}

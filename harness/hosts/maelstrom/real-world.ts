/** The world in which the nodes of a program are real processes. */

import { resolve } from "node:path";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { policies } from "../../worlds/policy.ts";
import type { Setup, System } from "../../worlds/world.ts";
import { readProjectEnvFiles } from "../common/env-files.ts";
import { learnedSecrets } from "../common/run-secrets.ts";
import { LiveCluster } from "../live/cluster.ts";
import { type Confinement, confinementOf } from "../live/isolation/launch.ts";
import type { Sandbox } from "../live/isolation/sandbox.ts";
import type { ProgramCommand } from "../live/orders.ts";
import { findStartProblem, runLive } from "../live/run.ts";
import { RealNode } from "./real-node.ts";
import { faultsOn, type ProgramWorld, refusing, sharedOf } from "./run-parts.ts";
import { programSandbox } from "./sandbox.ts";

/** How long time stands still at most for processes that start slowly, in ms. */
const startMs = 10_000;

/** Nothing shows why a real process prints a message. It is taken for the effect of the request that it responds to, or of the last that came. */
function withCauses(trace: readonly TraceRecord[]): TraceRecord[] {
  const last = new Map<string, number>();
  return trace.map((record) => {
    const { node, n } = record;
    const { msg_id, in_reply_to } = ("message" in record ? Object(record.message) : {}) as Record<string, unknown>;
    if (record.kind === "deliver") last.set(node, n).set(`${node} ${record.from} ${msg_id}`, n);
    if (record.kind !== "send" || trace[record.cause - 1]?.kind !== "timer") return record;
    return { ...record, cause: last.get(`${node} ${record.to} ${in_reply_to ?? "none"}`) ?? last.get(node) ?? record.cause };
  });
}

interface RealWorld extends ProgramWorld {
  readonly program: ProgramCommand;
  /** The absolute path of the executable or script. */
  readonly file: string;
}

const realWorldOf = ({ world }: System): RealWorld => world as Partial<RealWorld> as RealWorld;

const withArguments = (program: ProgramCommand, args: readonly string[]): ProgramCommand => ({
  ...program,
  command: [...program.command, ...args],
});

/** `path`: that of an executable file, or of JavaScript. `files`: see `ProgramCommand`. */
export function realWorld(path: string, files?: ProgramCommand["files"]): RealWorld {
  const command = /\.[cm]?js$/.test(path) ? [process.execPath, resolve(path)] : [path];
  const program = { command, from: process.cwd(), files };
  const file = resolve(path);
  // A campaign makes many runs, and finding what a program loads takes time.
  const sandboxes = new Map<System | undefined, Sandbox>();
  const confinement = ({ old, consent }: Pick<Setup, "old" | "consent">): Confinement => {
    const worlds = [{ file, program }, ...(old === undefined ? [] : [realWorldOf(old)])];
    const folders = worlds.flatMap((one) => one.program.files?.from ?? []);
    if (!sandboxes.has(old))
      sandboxes.set(
        old,
        programSandbox(
          worlds.map((one) => one.file),
          folders,
        ),
      );
    return confinementOf(consent, sandboxes.get(old)!);
  };
  return {
    program,
    file,
    findStartProblem: (start) => findStartProblem(start.scenario, confinement(start)),
    repeats: false,
    isLive: true,
    secrets: readProjectEnvFiles(process.cwd()),
    learnedSecrets,
    policy: { ...policies.program, usesRealTime: true },
    compareVersions: () => ({}),
    refuses: refusing([...faultsOn.messages, ...faultsOn.processes, ...faultsOn.members]),
    moments: ["send", "receive", "command"],
    run(setup, plan, seed, options) {
      const { shared, clients, named } = sharedOf(setup);
      const { args = [], old } = setup.scenario;
      const nodes: RealNode[] = [];
      const untilMs = performance.now() + startMs;
      shared.isStarting = true;
      const isReady = (): boolean => {
        // A node that waits for a peer during init needs the clock to run, or its message never arrives.
        shared.isStarting = nodes.some(({ wire }) => !wire.isReady && !wire.hasSentToPeer) && performance.now() <= untilMs;
        return !shared.isStarting;
      };
      const recording = runLive(setup, plan, seed, options, {
        confinement: confinement(setup),
        system: withArguments(program, args),
        old: setup.old && withArguments(realWorldOf(setup.old).program, old?.args ?? args),
        takesRequests: (node) => nodes[setup.scenario.servers.findIndex(({ id }) => id === node)]?.wire.isReady !== false,
        nodes: (remote) => ({ ...clients, create: (ctx) => nodes[nodes.push(new RealNode(ctx, remote, shared)) - 1]! }),
        cluster: (given, remote) => {
          const cluster = new LiveCluster(given, remote, isReady);
          shared.cluster = cluster;
          return cluster;
        },
      });
      return named({ ...recording, trace: withCauses(recording.trace) });
    },
  };
}

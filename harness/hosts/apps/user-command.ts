/** Runs a command of the user on a node of a run, as `docker exec -i` does. The cluster runs only as long as that needs it. */

import type { ExecutableProcess } from "../executables/process.ts";
import type { SpawnedExit } from "../executables/tasks/spawned.ts";
import { UserInput, UserOutput } from "../syscalls/user-streams.ts";
import { commandTimer } from "./commands/jobs.ts";
import { executableOf, type NodeContainer } from "./node-containers.ts";
import type { OpenRun } from "./open-run.ts";

/** A command is given up after this much virtual time without input. */
const maxCommandUs = 3_600_000_000;
/** A program that waits both for input and for a response gets this long for the response. */
const responseUs = 1_000_000;

export interface UserCommand extends NodeContainer {
  readonly argv: readonly string[];
  /** Further variables. */
  readonly env?: Readonly<Record<string, string>>;
  /** Blocks until there is input. Returns no bytes at its end. */
  read(): Buffer;
  /** Returns false if nobody reads that stream any more. */
  write(fd: 1 | 2, bytes: Buffer): boolean;
}

/** Why the node cannot run a command now, as in "is down". */
export function whyUnavailable({ cluster, machines }: OpenRun, { node, container }: NodeContainer): string | undefined {
  const process = cluster.isUp(node) ? machines.get(node)?.process : undefined;
  if (executableOf(process, container) === undefined) {
    if (process?.containers === undefined) return "is down";
    const { names, running } = process.containers;
    const others = running.size === 0 ? "or any other" : `but only ${[...running.keys()].join(", ")}`;
    return `does not run the container ${container ?? names[0]}, ${others}`;
  }
  return cluster.isPaused(node) ? "is paused" : undefined;
}

/** Call it between events, for a node that is available. It abandons the plan. Returns the exit, or a sentence on why there is none. */
export function runUserCommand(run: OpenRun, atUs: number, command: UserCommand): SpawnedExit | string {
  const { cluster } = run;
  const { node, container, argv, env } = command;
  const machine = run.machines.get(node)!;
  const server = executableOf(machine.process, container)!;
  const input = new UserInput();
  const streams = [input, ...([1, 2] as const).map((fd) => new UserOutput((bytes) => command.write(fd, bytes)))];
  let spawned: ReturnType<ExecutableProcess["spawn"]> | undefined;
  let exit: SpawnedExit | undefined;
  let inputAtUs = atUs;

  function onNode(work: () => void): void {
    machine.deferred.push(work);
    cluster.wake(node, commandTimer);
  }
  function needsInput(): boolean {
    const waits = spawned?.waits;
    if (waits === undefined || machine.deferred.length > 0 || !input.isAwaitedBy(waits)) return false;
    return spawned!.openRequest === undefined || cluster.nowUs >= inputAtUs + responseUs;
  }
  function runUntil(untilUs: number): void {
    cluster.goOn();
    cluster.runUntil(untilUs);
  }

  cluster.abandonPlan();
  runUntil(atUs);
  onNode(() => {
    spawned = server.spawn({ argv, ...(env && { env }), streams, onExit: (ended) => (exit = ended) });
  });
  while (exit === undefined) {
    if (cluster.stop !== undefined) return `the run has ended: ${cluster.stop.sentence}`;
    if (server.isDead || !cluster.isUp(node)) return `the server of ${node} has ended, and the command with it`;
    if (cluster.nowUs > inputAtUs + maxCommandUs) return "the command has not ended within an hour of virtual time";
    if (needsInput()) {
      const bytes = command.read();
      inputAtUs = cluster.nowUs;
      onNode(() => input.add(bytes));
    }
    runUntil(Math.min(cluster.nextEventUs, cluster.nowUs + responseUs));
  }
  return exit;
}

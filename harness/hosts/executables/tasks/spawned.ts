/** A further program that is started from outside on a running machine, as `docker exec` starts one. */

import { createHash } from "node:crypto";
import type { Exit } from "../../machine/process.ts";
import { SI_USER, SIGKILL } from "../../syscalls/abi/signals.ts";
import type { Credentials } from "../../syscalls/container.ts";
import { FailedCalls, type Transfer } from "../../syscalls/exits/failed-calls.ts";
import type { OpenFile } from "../../syscalls/open-file.ts";
import type { Output } from "../../syscalls/output.ts";
import type { Blocked } from "../../syscalls/task.ts";
import { sendSignal } from "./signals.ts";
import { type LinuxProcess, supervisorPid } from "./tasks.ts";

export interface SpawnedExit extends Exit {
  /** Set if it could not be executed, or may have failed for something that the simulation lacks. It continues the program's name. */
  readonly limit?: string | undefined;
}

export interface SpawnOptions {
  /** A path, or a name to look up in PATH, followed by the arguments. */
  readonly argv: readonly string[];
  /** Further variables. Null removes one. */
  readonly env?: Readonly<Record<string, string | null>>;
  readonly directory?: string | undefined;
  readonly credentials?: Credentials;
  /** Whether its output stays out of the run's log. */
  readonly isQuiet?: boolean;
  /** Whether the platform runs it as a check or a hook of the container. A crash such as SIGSEGV is then judged like that of a child process. */
  readonly belongsToContainer?: boolean;
  /** Its first three descriptors. By default it reads /dev/null, and prints into the run's log. */
  readonly streams?: readonly OpenFile[];
  /** Decides its random bytes and those of its children, which then depend neither on the time nor on other processes. */
  readonly randomKey?: string;
  /** Not called if it ends together with the machine's first process. A program that cannot be executed exits with 126 or 127. */
  onExit(exit: SpawnedExit): void;
}

export class Spawned {
  readonly options: SpawnOptions;
  readonly output: Output;
  /** Why it could not be executed. */
  startProblem: string | undefined;
  /** Set instead if that was due to a fault. */
  diskError: string | undefined;
  private readonly process: LinuxProcess;

  constructor(process: LinuxProcess, output: Output, options: SpawnOptions) {
    this.process = process;
    this.output = output;
    this.options = options;
    process.groupId = process.pid;
    process.sessionId = process.pid;
    if (options.randomKey !== undefined) process.randomBytes = randomSourceOf(options.randomKey);
  }

  /** The last thing that its session has sent, if nothing was received since and that connection is still open. */
  get openRequest(): Transfer | undefined {
    const { table, pid, kernel } = this.process;
    const { lastTransfers } = kernel.part(FailedCalls);
    const transfers = [...table.processes.values()].flatMap((one) => (one.sessionId === pid && lastTransfers.get(one)) || []);
    const last = transfers.sort((a, b) => a.atMs - b.atMs).at(-1);
    return last?.isSend === true && last.socket.references > 0 ? last : undefined;
  }

  /** What the threads of its session wait for. Undefined if one of them can go on. */
  get waits(): Blocked[] | undefined {
    const { table, pid } = this.process;
    const waits = table.threads.filter(({ process }) => process.sessionId === pid).map(({ blocked }) => blocked);
    return waits.every((wait): wait is Blocked => wait?.isOver() === false) ? waits : undefined;
  }

  /** Sends SIGKILL to every process of its session. */
  kill(): void {
    const { table, pid } = this.process;
    if (table.hasEnded) return;
    for (const one of table.processes.values())
      if (one.sessionId === pid) sendSignal(one, { number: SIGKILL, code: SI_USER, pid: supervisorPid });
  }
}

function randomSourceOf(key: string): (length: number) => Buffer {
  let count = 0;
  return (outputLength) => createHash("shake128", { outputLength }).update(`${key} ${count++}`).digest();
}

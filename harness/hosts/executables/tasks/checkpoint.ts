/** The state of a process that has just executed a program. Its memory is new then, so the state is plain data. */

import { SIG_IGN } from "../../syscalls/abi/signals.ts";
import { type Credentials, credentialsOf } from "../../syscalls/container.ts";
import { execute } from "./exec.ts";
import type { Thread } from "./tasks.ts";

export interface Checkpoint {
  readonly executable: string;
  readonly name: string;
  readonly argv: readonly string[];
  readonly environment: readonly string[];
  readonly directory: string;
  readonly umask: number;
  readonly oomScoreAdjustment?: number | undefined;
  readonly credentials: Credentials;
  readonly limits: readonly (readonly [number, readonly [number, number]])[];
  readonly maxDescriptors: number;
  readonly ignoredSignals: readonly number[];
}

/** Undefined if the machine has other processes, or this one has timers or waiting signals. Descriptors are not looked at. */
export function checkpointOf({ process, name, mask }: Thread): Checkpoint | undefined {
  if (process.table.threads.length > 1 || process.timers.size > 0 || mask !== 0n || !process.pending.isEmpty) return undefined;
  const { executable, argv, environment, directory, umask, oomScoreAdjustment } = process;
  return {
    executable,
    name,
    argv,
    environment,
    directory,
    umask,
    oomScoreAdjustment,
    credentials: credentialsOf(process),
    limits: [...process.limits],
    maxDescriptors: process.descriptors.limit,
    ignoredSignals: process.actions.flatMap((action, signal) => (action?.handler === SIG_IGN ? signal : [])),
  };
}

/** Gives a new process that state. @throws Failure */
export function resume(thread: Thread, checkpoint: Checkpoint): void {
  const { process } = thread;
  process.directory = checkpoint.directory;
  process.umask = checkpoint.umask;
  process.oomScoreAdjustment = checkpoint.oomScoreAdjustment;
  process.credentials = checkpoint.credentials;
  process.limits = new Map(checkpoint.limits);
  process.descriptors.limit = checkpoint.maxDescriptors;
  for (const signal of checkpoint.ignoredSignals) process.actions[signal] = { handler: SIG_IGN, flags: 0, restorer: 0, mask: 0n };
  execute(thread, checkpoint.executable, checkpoint.argv, checkpoint.environment);
  thread.name = checkpoint.name;
}

/**
 * Probes execute the same command again and again, and most of its cost is the dynamic loader. So a
 * kernel keeps a process that has passed the loader, and later executions become forks of it.
 *
 * The simulator still handles each system call of the loader, with all its effects. Only the loader's
 * side is replayed, and only while every result and every mapped file is as recorded. Nothing has to
 * watch files, permissions or faults: whatever the loader would notice drops the kept process.
 */

import { hashText } from "../../../sim/core/chance.ts";
import { tracing } from "../debug/tracer.ts";
import type { Launch } from "../tasks/loader.ts";
import type { Thread } from "../tasks/tasks.ts";
import { type KeptProcess, Recorder } from "./recorder.ts";
import { Replayer } from "./replayer.ts";
import { StartValues } from "./start-values.ts";

/** A kernel keeps so many processes at most, and counts the executions of so many commands. */
export const maxKeptProcesses = 12;
const maxCommands = 256;

interface Command {
  executions: number;
  /** The execution from which on it is recorded. This doubles with each recording, in case none is of use. */
  recordsAt: number;
  kept: KeptProcess | undefined;
}

function drop(command: Command): void {
  if (command.kept === undefined) return;
  command.kept.isDropped = true;
  command.kept.stub.close();
  command.kept = undefined;
}

/** A part of the kernel. Its processes belong to the kernel's group of stubs, and end with that. */
export class KeptProcesses {
  /** The least recently used is first. Two commands with one hash only drop each other's process. */
  private readonly commands = new Map<number, Command>();

  /** Call it when the thread has an empty address space, before the program is loaded into it. */
  onExecute(thread: Thread, launch: Launch): void {
    // Debuggers and delays stop a thread at places that no recording has.
    const mayBeStopped = tracing.tracer !== undefined || thread.kernel.host.ctx.delays.epoch !== 0;
    if (launch.interpreter === undefined || mayBeStopped) return;
    const { stub } = thread.memory;
    const values = new StartValues(thread, launch.random);
    const key = hashText([launch.path, ...launch.argv, ...launch.environment].join("\0"));
    const command = this.countExecution(key);
    if (command.kept !== undefined) {
      stub.interceptor = new Replayer(values, command.kept, () => drop(command));
    } else if (command.executions >= command.recordsAt) {
      command.recordsAt = 2 * command.executions;
      stub.interceptor = new Recorder(values, (kept) => this.keep(key, kept));
    }
  }

  private countExecution(key: number): Command {
    const { commands } = this;
    const command = commands.get(key) ?? { executions: 0, recordsAt: 2, kept: undefined };
    command.executions++;
    commands.delete(key);
    commands.set(key, command);
    for (const [oldKey, old] of commands) {
      if (commands.size <= maxCommands) break;
      drop(old);
      commands.delete(oldKey);
    }
    return command;
  }

  private keep(key: number, kept: KeptProcess): void {
    const command = this.commands.get(key);
    // Other processes may have executed commands since the recording began.
    if (command === undefined || command.kept !== undefined) {
      kept.stub.close();
      return;
    }
    command.kept = kept;
    const keeping = [...this.commands.values()].filter((one) => one.kept !== undefined);
    for (const old of keeping.slice(0, -maxKeptProcesses)) drop(old);
  }
}

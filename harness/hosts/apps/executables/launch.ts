/** Starts the executables of one app on the machines of its runs. */

import { openSync, writeSync } from "node:fs";
import { basename } from "node:path/posix";
import type { NodeId } from "../../../protocol.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import type { NodeGoroutines } from "../../../sim/servers/goroutines.ts";
import type { CommandNode } from "../../common/define.ts";
import { argumentsOf, builtProgram, executableOf, type NativeFields, setupCommandsOf } from "../../common/native-roles.ts";
import { withSecretsLearned } from "../../common/run-secrets.ts";
import { unsupportedPlatform } from "../../executables/limits.ts";
import { type ExecutableOptions, ExecutableProcess } from "../../executables/process.ts";
import { describeCall } from "../../executables/strace.ts";
import { endBoot } from "../../executables/tape/reuse.ts";
import { activity } from "../../machine/activity.ts";
import { recordObservation } from "../../machine/observed.ts";
import type { ProcessHost } from "../../machine/process.ts";
import { programsIn } from "../commands/folders.ts";
import { environmentOf, fromAppFile, type NativeLaunch, type NodeHost, nativeNodeOf, systemPath } from "../native/node.ts";
import { missingOptionsOf, register, runningProcesses } from "../native/processes.ts";
import { notePrograms } from "./inputs.ts";
import type { Visible, VisibleFiles } from "./visible.ts";

export interface ExecutableLaunch extends NativeLaunch {
  readonly fields: NativeFields;
  readonly visible: VisibleFiles;
  /** For the output of a setup, which has a machine of its own. */
  readonly mask?: ProcessHost["mask"];
}

/** How the programs of one node are started. Each command is a path on the simulated machine, followed by arguments. */
export interface Commands extends Pick<ExecutableOptions, "env" | "volumes" | "cpus" | "explainAbsent" | "onCall"> {
  readonly node: CommandNode;
  readonly main: readonly string[];
  readonly setup: readonly (readonly string[])[];
}

/** The usual CPU time of a system call together with the program's own computing before it, in µs. Most calls cause no event. */
export const workPerCallUs = 100;

let obstacle: { readonly text: string | undefined } | undefined;
let straceFd: number | undefined;

/** With SEEDQUAKE_STRACE, each system call is appended to the file that it names. */
function straceObserver(): ExecutableOptions["onCall"] {
  const file = process.env["SEEDQUAKE_STRACE"];
  if (!file) return undefined;
  straceFd ??= openSync(file, "a");
  return (thread, call, result) => void writeSync(straceFd!, `${describeCall(thread, call, result)}\n`);
}

function visibleTo({ readable = [], commands }: NativeFields, names: readonly string[], visible: VisibleFiles): Visible {
  const own = visible.of(names, readable);
  if (commands === undefined) return own;
  const { volumes, path } = visible.of([...names, ...programsIn(commands, visible.project.from)], [...readable, commands]);
  // A virtual environment under `readable` comes before the interpreter that this computer's PATH leads to.
  const preferred = own.path.slice(0, own.path.indexOf(systemPath[0]!));
  return { executables: own.executables, volumes, path: [...new Set([...preferred, ...path])] };
}

/** @throws CannotHostError if this computer cannot run them, or the app's file cannot say how to */
export function commandsOf(host: NodeHost, launch: ExecutableLaunch): Commands {
  obstacle ??= { text: unsupportedPlatform() };
  if (obstacle.text !== undefined) throw new CannotHostError(obstacle.text);
  const { fields, visible } = launch;
  const node = nativeNodeOf(host, launch);
  return fromAppFile(host, () => {
    const all = withSecretsLearned([
      [executableOf(fields, node), ...argumentsOf(fields, node)],
      ...setupCommandsOf(fields, node),
    ]);
    const names = all.map(([name]) => name!).filter((name) => name !== builtProgram);
    const { executables, volumes, path } = visibleTo(fields, [...new Set(names)], visible);
    notePrograms(executables);
    const [main, ...setup] = all.map(([name, ...args]) => [executables.get(name!) ?? builtProgram, ...args]);
    const env = environmentOf(node, fields, launch, [...path]);
    const explainAbsent = (absent: string): string | undefined => visible.explainAbsent(absent);
    return { node, main: main!, setup, env, volumes, cpus: fields.cpus, explainAbsent, onCall: straceObserver() };
  });
}

/** @throws CannotHostError */
export function launchExecutable(host: ProcessHost, launch: ExecutableLaunch): ExecutableProcess {
  const commands = commandsOf(host, launch);
  host.files.home = launch.directory;
  return startExecutable(host, { ...commands, argv: commands.main, onLine: launch.onLine, onCall: undefined });
}

/** Creates the process of a node, which ends with the run. `container`: see `register`. */
export function startExecutable(host: ProcessHost, options: ExecutableOptions, container?: string): ExecutableProcess {
  const strace = straceObserver();
  const { role } = host.ctx;
  const process = new ExecutableProcess(host, {
    ...options,
    ...missingOptionsOf(host.id, `the role ${host.ctx.role}`),
    onCall(thread, call, result) {
      activity?.addWork(workPerCallUs);
      if (activity !== undefined && thread.process.table.threads.length > 1) activity.hasThreads = true;
      strace?.(thread, call, result);
      options.onCall?.(thread, call, result);
    },
    onWarning: (text) => recordObservation("unreadable-symbols", `in the role ${role}, ${text}`),
    onChildCrash(path, { message }) {
      const text = `${basename(path)}, a child process in the role ${role}, has died of ${message}`;
      recordObservation("unjudged-crash", text, { place: role });
    },
  });
  return register(host.id, process, container);
}

/** Call it when the app is ready after a boot that several seeds share. */
export function endSharedBoot(): void {
  endBoot();
  for (const [, process] of runningProcesses()) if (process instanceof ExecutableProcess) process.scheduler.reseed();
}

/** The threads that wait on those of the running nodes that `isWanted` accepts. Without `isForStory`, only those of a deadlock. */
export function listThreads(isWanted: (node: NodeId) => boolean, isForStory: (node: NodeId) => boolean): NodeGoroutines[] {
  return runningProcesses().flatMap(([node, process, container]) => {
    if (!(process instanceof ExecutableProcess) || !isWanted(node)) return [];
    const waiting = process.inspector.waitingThreads(isForStory(node));
    return waiting.groups.length === 0 ? [] : [{ node, ...(container !== "" && { container }), hasDied: false, ...waiting }];
  });
}

/** Starts the Go programs of one app on the machines of its runs. */

import { fileURLToPath } from "node:url";
import type { NodeId } from "../../../protocol.ts";
import { CannotHostError } from "../../../sim/contract/violation.ts";
import { argumentsOf } from "../../common/native-roles.ts";
import { withSecretsLearned } from "../../common/run-secrets.ts";
import { GoProcess } from "../../go/native/process.ts";
import type { Crash } from "../../machine/crash.ts";
import { maskedCrash } from "../../machine/printed.ts";
import type { ProcessHost } from "../../machine/process.ts";
import type { ExecutableLaunch } from "../executables/launch.ts";
import { environmentOf, fromAppFile, nativeNodeOf } from "../native/node.ts";
import { missingOptionsOf, register, runningProcesses } from "../native/processes.ts";
import { counterReader } from "./coverage.ts";
import type { HostedGoProgram } from "./prepare.ts";

/** The Go processes that are running now, by their nodes. */
export function runningGoProcesses(): readonly (readonly [NodeId, GoProcess])[] {
  return runningProcesses().flatMap(([node, process]) => (process instanceof GoProcess ? [[node, process] as const] : []));
}

let onDebuggedStart: ((node: NodeId) => void) | undefined;

/** Lets a debugger attach to every Go process that this thread starts from now on. `onStart` is called before the code of each runs. */
export function allowDebugger(onStart: (node: NodeId) => void): void {
  onDebuggedStart = onStart;
}

export interface GoLaunch extends ExecutableLaunch {
  readonly program: HostedGoProgram;
  /** The URL of the folder that has its executable. */
  readonly folder: string;
}

/** @throws CannotHostError if the program was not built, or the app's file cannot say how to start it */
export function launchGo(host: ProcessHost, launch: GoLaunch): GoProcess {
  const { program, fields, onLine } = launch;
  if ("unbuilt" in program) throw new CannotHostError(program.unbuilt);
  const node = nativeNodeOf(host, launch);
  const { args, env } = fromAppFile(host, () => ({
    args: withSecretsLearned(argumentsOf(fields, node)),
    env: environmentOf(node, fields, launch),
  }));
  host.files.home = launch.directory;
  const onRecovered = (crash: Crash): void => {
    const event = `net/http in ${host.ctx.role} has recovered from`;
    host.life?.onSurvivedError({ event, crash: host.mask ? maskedCrash(crash, host.mask) : crash });
  };
  const beforeMain = onDebuggedStart?.bind(undefined, host.id);
  const file = fileURLToPath(new URL(program.file, launch.folder));
  const options = {
    args,
    env,
    cpus: fields.cpus,
    volumes: fields.readable === undefined ? [] : launch.visible.of([], fields.readable).volumes,
    ...missingOptionsOf(host.id, program.importPath),
    onRecovered,
    beforeMain,
    // A debugger may have stopped the process.
    beforeEnd: beforeMain === undefined ? counterReader(program, launch.folder) : undefined,
    ...(onLine && { onLine }),
  };
  return register(host.id, new GoProcess(host, { ...program, file }, options));
}

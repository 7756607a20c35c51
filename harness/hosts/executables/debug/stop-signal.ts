/** Says what became of the stop signal in a container that has not ended. */

import { effectOf } from "../tasks/signals.ts";
import type { LinuxProcess } from "../tasks/tasks.ts";
import { nameOfSignal } from "./crash.ts";

const maxNames = 3;

/** Workers and short commands come and go, and would give one cause several warnings. So this prefers other programs that listen. */
function childNamesOf(process: LinuxProcess, running: readonly LinuxProcess[]): string {
  const children = running.filter(({ parent, mainThread }) => parent === process && mainThread.name !== process.mainThread.name);
  const servers = children.filter((child) => process.kernel.listeners.has(child));
  const names = new Set((servers.length > 0 ? servers : children).map(({ mainThread }) => mainThread.name));
  return [...names].slice(0, maxNames).join(", ");
}

/**
 * "process 1 (sh) ignored SIGTERM, which never reached redis-server". Undefined if none has been sent the signal.
 * `running`: the processes of the server, the oldest first.
 */
export function describeStopSignal(running: readonly LinuxProcess[], signal: number): string | undefined {
  // A wrapper that has passed the signal on has done its part.
  let last = running.find(({ stopSignal }) => stopSignal !== undefined);
  if (last === undefined) return undefined;
  for (const one of running) if (one.parent === last && one.stopSignal !== undefined) last = one;
  const { name, wasIgnored } = last.stopSignal!;
  const subject = last.pid === 1 ? `process 1 (${name})` : `the process ${name}`;
  const signalName = nameOfSignal(signal);
  if (wasIgnored && effectOf(last, signal) === "handle") return `${subject} ignored ${signalName}, as it had no handler yet`;
  const children = childNamesOf(last, running);
  if (wasIgnored) return `${subject} ignored ${signalName}${children && `, which never reached ${children}`}`;
  return `${subject} got ${signalName}, but did not end${children && ` or pass it on to ${children}`}`;
}

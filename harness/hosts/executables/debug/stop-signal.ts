/** Says what became of the stop signal in a container that has not ended. */

import { effectOf } from "../tasks/signals.ts";
import type { LinuxProcess } from "../tasks/tasks.ts";
import { nameOfSignal } from "./crash.ts";

const maxNames = 3;

function namesOf(processes: readonly LinuxProcess[]): string {
  const names = new Set(processes.map(({ mainThread }) => mainThread.name));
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
  const children = namesOf(running.filter(({ parent }) => parent === last));
  if (wasIgnored) return `${subject} ignored ${signalName}${children && `, which never reached ${children}`}`;
  return `${subject} got ${signalName}, but did not end${children && ` or pass it on to ${children}`}`;
}

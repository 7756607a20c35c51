/** What the simulation cannot do for an executable. Reaching a limit ends the run without a verdict. */

import { readFileSync } from "node:fs";
import { orLive } from "../syscalls/limit-error.ts";
import { requiredFeatures } from "./processor/cpuid.ts";

/** For each machine, with those that have ended and have not been waited for. */
export const maxProcesses = 512;
/** The real memory of all processes of a machine. */
export const maxResidentBytes = 4 * 2 ** 30;
/** How much CPU time a thread may use without a system call, a lock of a mutex, Go's `select`, or a PAUSE. */
export const maxBusySeconds = 10;

const live = "run the app with --live";

/** For a `LimitError`, after the name of the node. */
export const limits = {
  memory: `needs more than ${maxResidentBytes / 2 ** 30} GiB of memory, which is the limit for a simulated machine; configure smaller caches or a smaller heap`,
  stuck: (place: string): string =>
    `has computed for ${maxBusySeconds} s in ${place} without a system call. If that loop waits for another thread, add a sleep or a yield to it`,
};

/** Each text continues a sentence that begins with the name of the node. */
export const reasons = {
  memory: orLive(limits.memory),
  stuck: (place: string): string => orLive(limits.stuck(place)),
  stub: (what: string): string => `cannot be simulated: ${what}; ${live}`,
  daemon:
    "has exited with code 0 and left a process in the background. A role's first process must stay in the foreground: turn off its option to run as a daemon, or start it with `exec`",
};

/** What the real processor says about itself. */
function realProcessor(field: string): string {
  return new RegExp(`^${field}\\s*: (.*)$`, "m").exec(readFileSync("/proc/cpuinfo", "latin1"))?.[1] ?? "";
}

export const realProcessorName = (): string => realProcessor("model name") || "unknown";

/** Why executables cannot be simulated on this computer, as the end of a sentence; undefined if they can. */
export function unsupportedPlatform(): string | undefined {
  const { platform, arch } = process;
  if (platform !== "linux" || arch !== "x64")
    return `executables are simulated only on Linux with x86-64, and this is ${platform} with ${arch}; use WSL, a container or a virtual machine, or ${live}`;
  const features = realProcessor("flags").split(" ");
  const lacking = requiredFeatures.filter((feature) => !features.includes(feature));
  if (lacking.length === 0) return undefined;
  return `executables are simulated only on a processor with x86-64-v3, and this one lacks ${lacking.join(", ")}; ${live}`;
}

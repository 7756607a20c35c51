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

type Platform = Pick<NodeJS.Process, "platform" | "arch">;

const systemNames: Partial<Record<NodeJS.Platform, string>> = { linux: "Linux", darwin: "macOS", win32: "Windows" };

/** A container or a virtual machine has the processor of its host. */
function otherComputer({ platform, arch }: Platform): string {
  if (arch !== "x64") return "on such a computer, for example in CI";
  return platform === "win32" ? "in WSL 2" : "in a Linux container or virtual machine";
}

/** Why this system or architecture cannot simulate Linux servers, and what to do, as the end of a sentence; undefined if it can. */
export function unsupportedSystem(here: Platform = process): string | undefined {
  const { platform, arch } = here;
  if (platform === "linux" && arch === "x64") return undefined;
  return `Linux servers are simulated only on Linux with x86-64, and this is ${systemNames[platform] ?? platform} with ${arch}; run seedquake ${otherComputer(here)}`;
}

/** The same for executables, which also need certain instructions. */
export function unsupportedPlatform(): string | undefined {
  const reason = unsupportedSystem();
  if (reason !== undefined) return reason;
  const features = realProcessor("flags").split(" ");
  const lacking = requiredFeatures.filter((feature) => !features.includes(feature));
  if (lacking.length === 0) return undefined;
  return `Linux servers are simulated only on a processor with x86-64-v3, and this one lacks ${lacking.join(", ")}; run seedquake on another computer`;
}

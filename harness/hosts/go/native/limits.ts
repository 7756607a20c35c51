/** What the simulation cannot do for a Go server. Reaching a limit ends the run without a verdict, and says what to do instead. */

import { describeMissing } from "../../syscalls/exits/missing.ts";
import { maxBusySeconds, maxMappings, maxMemoryBytes } from "./protocol.ts";

/** How many calls a process may make while no virtual time passes. Only raw calls get there, since the others end its time slice. */
export const maxCallsPerWakeup = 100_000;

const live = "run the app with --live";

/** Each text continues a sentence that begins with the name of the node. */
export const reasons = {
  memory: `needs more than ${maxMemoryBytes / 2 ** 30} GiB of memory or ${maxMappings} mapped files, which is the limit for a simulated Go process; use less, or ${live}`,
  cgo: `needs cgo, and the simulation builds with CGO_ENABLED=0; use a package in pure Go, such as modernc.org/sqlite, or ${live}`,
  thread: `needs a second thread, and a simulated Go process has only one; ${live}`,
  stuck: (name: string): string =>
    `has computed for ${maxBusySeconds} s${name === "" ? "" : ` in ${name}`} without a system call, a lock, a channel operation or an atomic. A simulated goroutine is preempted only at those, so add one to the loop, or ${live}`,
  busy: (call: string | undefined): string =>
    `has made ${maxCallsPerWakeup} raw system calls in a row, the last of them ${call}. They take no virtual time and preempt no goroutine, so add a sleep to the loop, or ${live}`,
  filter: (error: string): string =>
    `was not started, because this system does not let it install the seccomp filter that keeps it from the real machine (${error}); use a kernel or container that allows seccomp, or ${live}`,
  gone: (file: string): string =>
    `has no process: ${file} could not be started, or something outside the simulation has ended it, such as a lack of memory`,
};

const limitMessages: readonly (readonly [RegExp, string])[] = [
  [/^fatal error: (?:runtime: )?out of memory|^fatal error: runtime: cannot allocate memory/, reasons.memory],
  [/^fatal error: seedquake: the program needs a second thread/, reasons.thread],
  // What the stubs say that replace packages such as go-sqlite3.
  [/\b(?:requires|needs|without) cgo\b/i, reasons.cgo],
];

/** os/exec has looked for a program, of which the machine has none. */
const missingProgram = /exec: \\?"(.*?)\\?": executable file not found/;

/** The limit that a failed process has reached according to its last lines, if any. */
export function limitOf(lastLines: readonly string[]): string | undefined {
  const known = limitMessages.find(([pattern]) => lastLines.some((line) => pattern.test(line)));
  if (known !== undefined) return known[1];
  const quote = lastLines.findLast((line) => missingProgram.test(line));
  return quote && describeMissing(`a child process (${missingProgram.exec(quote)![1]})`, quote);
}

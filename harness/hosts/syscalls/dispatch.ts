/** Finds the handler of a system call, and turns its failure into an error number. */

import { systemCalls } from "./abi/amd64.ts";
import { argumentPatternOf } from "./abi/arguments.ts";
import type { CallFiles } from "./call-files.ts";
import { type ErrorName, errorNameOf, errorNumber } from "./failure.ts";
import type { CallTable, Degree } from "./support.ts";
import type { Arguments, Blocked, Handler, Task } from "./task.ts";

export interface Entry<T extends Task> {
  readonly name: string;
  /** See abi/arguments.ts. */
  readonly pattern: string;
  readonly handler: Handler<T>;
}

/** A table by the numbers of its calls. */
export class Dispatcher<T extends Task> {
  private readonly entries: (Entry<T> | undefined)[] = [];

  /** `numbers`: those of all calls, if the host has calls of its own. */
  constructor(table: CallTable<T>, numbers: ReadonlyMap<string, number> = systemCalls) {
    for (const name of Object.keys(table)) if (!numbers.has(name)) throw new Error(`there is no system call ${name}`);
    // V8 interns the keys of an object, so that comparing these names only compares pointers.
    for (const [name, number] of Object.entries(Object.fromEntries(numbers))) {
      const { handler, error, degree } = table[name] ?? {};
      this.entries[number] = { name, pattern: argumentPatternOf(name), handler: handler ?? refusal(name, error, degree) };
    }
  }

  entryOf(number: number): Entry<T> {
    return this.entries[number] ?? { name: String(number), pattern: "", handler: refusal(String(number)) };
  }
}

/** The calls from this number on came with Linux 5.1 or later, so programs expect a kernel or a container to refuse them. */
const firstRecentCall = 424;

function refusal(name: string, error: ErrorName = "ENOSYS", degree: Degree = "missing"): Handler {
  const what = `the system call ${name}`;
  const isRecent = (systemCalls.get(name) ?? firstRecentCall) >= firstRecentCall;
  return ({ kernel, tid }: Task) =>
    degree === "absent" ? kernel.absent(tid, what, error) : kernel.unsupported(what, error, isRecent || error === "EOPNOTSUPP");
}

/** Records that a thread has got on since its last refusal, unless this call has failed too. */
export function recordProgress({ kernel, tid }: Task, name: string, args: Readonly<Arguments>, result: number | Blocked): void {
  const { absent } = kernel.missing;
  const waits = typeof result !== "number";
  const isCleanExit = name === "exit_group" && args[0] === 0;
  kernel.missing.onCall(tid, waits || result >= 0 ? name : undefined, isCleanExit);
  if (isCleanExit) absent.forget(tid);
  else if (waits || result >= 0) absent.onCall(tid, name, waits, kernel.nowMs);
}

const ioError = -errorNumber("EIO");
const noSpace = -errorNumber("ENOSPC");

/** Whether a result is an error that only a fault of the disk causes. */
export const isDiskError = (result: number | Blocked): boolean => result === ioError || result === noSpace;

/** What handles a call whose wait has ended. Undefined: its usual handler. */
export function continuationOf({ isOver, onTimeout, finish, resume }: Blocked): Handler | undefined {
  if (onTimeout !== undefined && !isOver()) return onTimeout;
  return finish ?? resume;
}

/**
 * Runs a handler. A failure is returned as a negated error number. Any other exception is an error of seedquake, and passes through, so
 * that it never reaches the program. A call that is continued after a wait must get the same `files` again.
 */
export function invoke<T extends Task>(
  handler: Handler<T>,
  task: T,
  args: Readonly<Arguments>,
  files: CallFiles,
): number | Blocked {
  task.descriptors.call = files;
  const result = resultOf(handler, task, args);
  task.descriptors.call = undefined;
  if (typeof result === "number") files.release();
  else files.hold();
  return result;
}

function resultOf<T extends Task>(handler: Handler<T>, task: T, args: Readonly<Arguments>): number | Blocked {
  try {
    return handler(task, args[0], args[1], args[2], args[3], args[4], args[5]) ?? 0;
  } catch (thrown) {
    const code = errorNameOf(thrown);
    if (code === undefined) throw thrown;
    if (code === "EFBIG")
      task.kernel.missing.record("a file of more than 1 GiB without its holes, or 16 TiB with them", task.kernel.nowMs);
    return -errorNumber(code);
  }
}

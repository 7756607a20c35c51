/** Describes system calls in the manner of strace(1). */

import { errno } from "../machine/linux-numbers.ts";
import { decodeText } from "../syscalls/abi/text.ts";
import { Failure } from "../syscalls/failure.ts";
import type { Blocked } from "../syscalls/task.ts";
import type { Call, Thread } from "./tasks/tasks.ts";

const takesPathFirst = /^(?:open|creat|l?stat|statfs|access|readlink|mkdir|rmdir|unlink|rename|chdir|chmod|truncate)$/;
const takesPathSecond = /^(?:openat|newfstatat|statx|faccessat2?|readlinkat|mkdirat|unlinkat|renameat2?)$/;

const nameOfError = (error: number): string => Object.entries(errno).find(([, one]) => one === error)?.[0] ?? `error ${error}`;

function pathOf(thread: Thread, { entry: { name }, args }: Call): string {
  if (name === "execve") return ` ${thread.process.argv.join(" ")}`;
  const index = [takesPathFirst, takesPathSecond].findIndex((pattern) => pattern.test(name));
  if (index < 0) return "";
  try {
    return ` ${JSON.stringify(decodeText(thread.memory.readText(args[index]!)))}`;
  } catch (error) {
    if (error instanceof Failure) return "";
    throw error;
  }
}

/** One line, with the node, the time in ms, the thread and the first four arguments. */
export function describeCall(thread: Thread, call: Call, result: number | Blocked): string {
  const { kernel, tid, name } = thread;
  const number = (value: number): string => (Math.abs(value) < 2 ** 16 ? String(value) : `0x${value.toString(16)}`);
  let outcome = "waits";
  if (typeof result === "number") outcome = result < 0 && result > -4_096 ? nameOfError(-result) : number(result);
  const args = call.args.slice(0, 4).map(number).join(", ");
  return `${kernel.host.id} ${kernel.nowMs.toFixed(3)} ${tid} ${name}: ${call.entry.name}(${args})${pathOf(thread, call)} = ${outcome}`;
}

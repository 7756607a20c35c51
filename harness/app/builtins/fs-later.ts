/**
 * The asynchronous functions of node:fs. As in Node, each system call has its own turn in the thread pool. So `writeFile` empties its file first
 * and fills it later, and other work of the process may fall in between.
 */

import type { AppProcess } from "../app-process.ts";
import type { FileCalls } from "./fs-calls.ts";
import { type Bytes, bytesOf, encodingOf, optionsOf, type PathLike } from "./fs-values.ts";

/** Yields between two system calls. */
type Steps = Generator<void, unknown>;

export function callLater(
  proc: AppProcess,
  calls: FileCalls,
  name: keyof FileCalls,
  args: readonly unknown[],
  done: (error: unknown, value?: unknown) => void,
): void {
  const steps = stepsOf(calls, name, args);
  const next = (): void => {
    let step: IteratorResult<void>;
    try {
      step = steps.next();
    } catch (error) {
      done(error);
      return;
    }
    if (step.done === true) done(null, step.value);
    else proc.soon(next);
  };
  proc.soon(next);
}

function* stepsOf(calls: FileCalls, name: keyof FileCalls, args: readonly unknown[]): Steps {
  if (name !== "readFile" && name !== "writeFile" && name !== "appendFile") return Reflect.apply(calls[name], undefined, args);
  const file = args[0] as PathLike | number;
  const options = optionsOf(args[name === "readFile" ? 1 : 2]);
  if (options.signal?.aborted === true)
    throw Object.assign(new Error("The operation was aborted"), { name: "AbortError", code: "ABORT_ERR" });
  const bytes = name === "readFile" ? undefined : bytesOf(args[1] as Bytes, encodingOf(options));
  const flag = options.flag ?? { readFile: "r", writeFile: "w", appendFile: "a" }[name];
  const fd = typeof file === "number" ? file : calls.open(file, flag, options.mode);
  try {
    if (fd !== file) yield;
    if (bytes === undefined) return calls.readFile(fd, options);
    calls.write(fd, bytes);
    if (options.flush !== true) return undefined;
    yield;
    return calls.fsync(fd);
  } finally {
    if (fd !== file) {
      yield;
      calls.close(fd);
    }
  }
}

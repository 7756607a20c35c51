/**
 * The asynchronous functions of node:fs. As in Node, each system call has its own turn in the thread pool. So `writeFile` empties its file first
 * and fills it later, and other work of the process may fall in between.
 */

import type { AppProcess } from "../app-process.ts";
import type { FileCalls } from "./fs-calls.ts";
import { type Bytes, bytesOf, encodingOf, optionsOf, type PathLike } from "./fs-values.ts";

/** node:fs/promises writes a large file in pieces of this size. */
export const pieceBytes = 512 * 1024;

/** Yields between two system calls. */
type Steps = Generator<void, unknown>;

export function callLater(
  proc: AppProcess,
  calls: FileCalls,
  name: keyof FileCalls,
  args: readonly unknown[],
  done: (error: unknown, value?: unknown) => void,
  maxBytes = Number.POSITIVE_INFINITY,
): void {
  const steps = stepsOf(calls, name, args, maxBytes);
  const step = (): IteratorResult<void> | { readonly error: unknown } => {
    try {
      return steps.next();
    } catch (error) {
      return { error };
    }
  };
  const next = (result: ReturnType<typeof step>): void => {
    if ("error" in result) done(result.error);
    else if (result.done === true) done(null, result.value);
    else proc.inPool(step, next);
  };
  // The thread that reads the standard input waits for data, and takes it before any other can.
  if (name === "read" && args[0] === 0) proc.soon(() => proc.input.whenReadable(proc.inContext(() => next(step()))));
  else proc.inPool(step, next);
}

function* stepsOf(calls: FileCalls, name: keyof FileCalls, args: readonly unknown[], maxBytes: number): Steps {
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
    for (let at = calls.write(fd, bytes.subarray(0, maxBytes)); at < bytes.length;) {
      yield;
      at += calls.write(fd, bytes.subarray(at, at + maxBytes));
    }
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

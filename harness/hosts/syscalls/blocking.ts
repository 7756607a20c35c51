/** Makes the calls on a blocking file wait. The methods of open files only fail with EAGAIN. */

import { errorNumber, Failure } from "./failure.ts";
import type { OpenFile } from "./open-file.ts";
import type { Blocked, Result, Task } from "./task.ts";

type Direction = "read" | "write";

const isEmptyOrFull = (thrown: unknown): boolean => thrown instanceof Failure && thrown.code === "EAGAIN";

/** Waits until the file is ready or its timeout has passed. */
export function waitFor({ kernel }: Task, file: OpenFile, direction: Direction): Blocked {
  const timeoutMs = file.timeoutMs(direction);
  const isOver = direction === "read" ? () => file.isReadable : () => file.isWritable;
  if (timeoutMs === undefined) return { isOver };
  return { isOver, untilMs: kernel.nowMs + timeoutMs, onSignal: "fail", onTimeout: () => -errorNumber("EAGAIN") };
}

/** Calls `use`. If that fails with EAGAIN and the file is a blocking one, the call waits until the file is ready, and is then repeated. */
export function attempt(task: Task, file: OpenFile, direction: Direction, use: () => Result, mayBlock = true): Result {
  file.refresh();
  try {
    return use();
  } catch (thrown) {
    if (file.isNonBlocking || !mayBlock || !isEmptyOrFull(thrown)) throw thrown;
    return waitFor(task, file, direction);
  }
}

export interface WriteOptions {
  /** False for MSG_DONTWAIT. */
  readonly mayBlock?: boolean;
  /** False for MSG_NOSIGNAL. */
  readonly raisesSignal?: boolean;
}

/**
 * Writes to a pipe or a socket with `write`, which returns how many bytes it took. As on Linux, a blocking write returns only when all
 * are written, unless a signal, a timeout or an error comes first.
 */
export function writeStream(
  task: Task,
  file: OpenFile,
  payload: Buffer,
  write: (bytes: Buffer) => number,
  { mayBlock = true, raisesSignal = true }: WriteOptions = {},
): Result {
  let rest = payload;
  let done = 0;
  let hasWaited = false;

  function proceed(): Result {
    const blocks = mayBlock && !file.isNonBlocking;
    file.refresh();
    try {
      const count = write(rest);
      done += count;
      if (count === rest.length || !blocks) return done;
      rest = rest.subarray(count);
    } catch (thrown) {
      if (raisesSignal && file.raisesSigpipe && thrown instanceof Failure && thrown.code === "EPIPE") task.onBrokenPipe();
      if (!blocks || !isEmptyOrFull(thrown)) {
        if (done > 0 && thrown instanceof Failure) return done;
        throw thrown;
      }
    }
    const blocked = waitFor(task, file, "write");
    // The payload is valid only during the first attempt.
    if (!hasWaited) rest = Buffer.from(rest);
    hasWaited = true;
    if (done === 0) return { ...blocked, resume };
    return { ...blocked, resume, onSignal: () => done, ...(blocked.onTimeout && { onTimeout: () => done }) };
  }

  function resume(): Result {
    try {
      file.resumeWrite(done > 0);
    } catch (thrown) {
      if (done > 0 && thrown instanceof Failure) return done;
      throw thrown;
    }
    return proceed();
  }
  return proceed();
}

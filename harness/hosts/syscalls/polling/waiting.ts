/** How poll, select and epoll wait. */

import { POLLIN, POLLOUT, POLLRDNORM, POLLWRNORM } from "../abi/files.ts";
import { toleranceMs } from "../clock.ts";
import { errorNumber } from "../failure.ts";
import type { OpenFile } from "../open-file.ts";
import type { Arguments, Result, Task } from "../task.ts";

/** What a call waits for. The methods take pointers from `args`, since a stack may move while it waits. */
export interface Wait {
  /** Whether anything is ready. It must be cheap. */
  isReady(): boolean;
  /** Gives the program what is ready, and returns the count. If nothing is, it writes to memory only if `isLast`. */
  report(task: Task, args: Arguments, isLast: boolean): number;
  /** Writes back the time that is left. */
  giveTimeLeft?(task: Task, args: Arguments, leftMs: number): void;
}

/** Waits until something is ready. Undefined as the timeout never passes. Another thread may take an event first, and the wait then goes on. */
export function waitUntilReady(task: Task, args: Arguments, timeoutMs: number | undefined, wait: Wait): Result {
  const { kernel } = task;
  const untilMs = timeoutMs === undefined ? undefined : kernel.nowMs + timeoutMs;

  function giveTimeLeft(caller: Task, own: Arguments): void {
    if (untilMs === undefined || timeoutMs === 0) return;
    const leftMs = untilMs - kernel.nowMs;
    wait.giveTimeLeft?.(caller, own, leftMs > toleranceMs ? leftMs : 0);
  }

  function proceed(caller: Task, own: Arguments, isLast: boolean): Result {
    const count = wait.report(caller, own, isLast);
    if (count > 0 || isLast) {
      giveTimeLeft(caller, own);
      return count;
    }
    const interrupt = (): number => {
      const { descriptors } = caller;
      // Linux looks at the descriptors once more. A change of these has not woken the call.
      const ready = descriptors.call?.isOutdated(descriptors) === true ? wait.report(caller, own, false) : 0;
      giveTimeLeft(caller, own);
      return ready > 0 ? ready : -errorNumber("EINTR");
    };
    return { isOver: wait.isReady, untilMs, resume, onSignal: interrupt };
  }

  function resume(caller: Task, ...own: Arguments): Result {
    return proceed(caller, own, untilMs !== undefined && untilMs <= kernel.nowMs + toleranceMs);
  }

  return proceed(task, args, timeoutMs === 0);
}

/** Adds the bits that mean the same as POLLIN and POLLOUT. */
export function withSynonyms(events: number): number {
  return events | ((events & POLLIN) === 0 ? 0 : POLLRDNORM) | ((events & POLLOUT) === 0 ? 0 : POLLWRNORM);
}

/** The files for which poll or select waits. */
export class WatchedFiles {
  private readonly files: OpenFile[] = [];
  private readonly wanted: number[] = [];

  clear(): void {
    this.files.length = 0;
    this.wanted.length = 0;
  }

  /** Returns those of the wanted events that the file has now. */
  add(file: OpenFile, wanted: number): number {
    this.files.push(file);
    this.wanted.push(wanted);
    return withSynonyms(file.events) & wanted;
  }

  /** As on Linux, closing a descriptor does not wake a thread that waits for it. */
  readonly isReady = (): boolean => {
    const { files, wanted } = this;
    for (let i = 0; i < files.length; i++) {
      const file = files[i]!;
      if (file.references > 0 && (withSynonyms(file.events) & wanted[i]!) !== 0) return true;
    }
    return false;
  };
}

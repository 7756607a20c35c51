/** Finds the timers that modules set while they are imported. Such a timer belongs to no node, and is on the real clock. */

import { createHook } from "node:async_hooks";
import { callingFiles, callingPackage, userSite, writtenFiles } from "./sites.ts";

export interface ImportTimer {
  readonly handle: NodeJS.Timeout;
  readonly site: string | undefined;
  /** The package that set the timer. Undefined if the user's own code set it. */
  readonly packageName: string | undefined;
  /** The source files on the stack when the timer was set, from the innermost outwards. */
  readonly sources: readonly string[];
}

/** Adds each timer that code of the module at `url` sets to `timers`, until the returned function is called. */
export function watchTimers(url: string, timers: ImportTimer[]): () => void {
  // A hook also sees the timers behind node:timers/promises and AbortSignal.timeout.
  const hook = createHook({
    init(_id, type, _trigger, handle) {
      if (type !== "Timeout" || !callingFiles().includes(url)) return;
      timers.push({ handle: handle as NodeJS.Timeout, site: userSite(), packageName: callingPackage(), sources: writtenFiles() });
    },
  }).enable();
  return () => void hook.disable();
}

export const isPending = ({ handle }: ImportTimer): boolean => Reflect.get(handle, "_destroyed") !== true;

/** Whether the timer is `setTimeout(work, 0)`, which only defers a part of the module's start. */
export function isDeferral({ handle }: ImportTimer): boolean {
  return Reflect.get(handle, "_repeat") === null && Reflect.get(handle, "_idleTimeout") <= 1;
}

/** Decides which stubs use this thread's tape. */

import { passOnNotice } from "../../../observations/notices.ts";
import { isNested } from "../../machine/activity.ts";
import { Group } from "../stub/group.ts";
import { RealGroup } from "../stub/real-group.ts";
import { releaseProcessor } from "../stub/zygote.ts";
import { threadLimits } from "./limits.ts";
import { Tape } from "./tape.ts";
import { TapedGroup, type TapedRun } from "./taped-group.ts";

const threadTape = new Tape(threadLimits);
/** How often the tape has failed for each app. */
const failures = new WeakMap<object, number>();
const maxFailures = 3;
let current: TapedRun | undefined;

/**
 * Makes a run whose stubs use the tape, and add its boot or all of it. If a process departs from the tape or is lost, `work` is called again
 * without it. After several such runs, `app` no longer uses it.
 */
export function reusingProcesses<T>(app: object, records: "boot" | "run" | undefined, work: () => T, tape = threadTape): T {
  const failed = failures.get(app) ?? 0;
  if (records === undefined || failed >= maxFailures) return work();
  const run: TapedRun = { tape, records, groups: new Set(), failure: undefined };
  tape.beginRun();
  current = run;
  try {
    const result = work();
    if (run.failure === undefined) return result;
  } catch (error) {
    if (run.failure === undefined) throw error;
  } finally {
    current = undefined;
    for (const group of run.groups) group.close();
    releaseProcessor();
  }
  failures.set(app, failed + 1);
  passOnNotice({
    code: "possible-cause",
    text: `a process could not be reused, so its run was made again with new ones: ${run.failure}`,
  });
  tape.clear();
  return work();
}

/** Call it where the runs that share a boot begin to differ. `isKept`: whether later runs are to fork its processes. @throws StubError */
export function endBoot(isKept = true): void {
  if (current === undefined) return;
  if (isKept) for (const group of current.groups) group.addCheckpoint();
  if (current.records === "boot") current.records = "nothing";
}

/** The group for the stubs of a machine. `file`: their executable. */
export function createGroup(file: string): Group {
  if (current === undefined || current.records === "nothing" || isNested) return new Group(new RealGroup(file));
  return new Group(new TapedGroup(current, file));
}

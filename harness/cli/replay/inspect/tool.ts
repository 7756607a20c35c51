/** What the options of `replay` that look inside a run have in common. */

import type { OpenRun } from "../../../hosts/apps/open-run.ts";

/**
 * The run is made twice in the command's own thread: first to its end, and then for the tools. With --until it ends at that moment,
 * unless a tool continues it. No method is called inside a handler, and each may throw a UsageError.
 */
export interface Tool {
  /** Whether the run goes on after the moment. */
  readonly continuesRun?: boolean;
  /** Called before the first run boots, for a tool that has to know what will happen. */
  preview?(run: OpenRun): void;
  /** Called before the second run boots. */
  begin?(run: OpenRun): void;
  /** With --until: called after the last event up to that time, in µs. */
  atMoment?(run: OpenRun, atUs: number): void;
  /** Called after the last event of the second run, if it gets there. */
  atEnd?(run: OpenRun): void;
  /** Called after the run, unless that has thrown. `isSame`: whether it had the digest of the first, if it ran to its end. Returns an exit code. */
  finish?(isSame: boolean | undefined): number | undefined;
  /** Called last, also after an error. */
  close?(): void | Promise<void>;
}

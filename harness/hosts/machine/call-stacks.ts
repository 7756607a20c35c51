/** Adds to the trace of Linux servers where their programs were: at each change of a file, and at the call that a crash interrupted. */

import { findStacksWith } from "../../sim/contract/sites.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import type { CallStack } from "../../sim/servers/activity.ts";
import type { Process } from "./process.ts";

/** The simulator passes a line of source on as it is, so a stack travels in its place, as this mark and a number. */
const mark = "\u0001";

class StackRecorder {
  /** Set by the machine whose handler is running. */
  process: () => Process | undefined = () => undefined;
  /** Reading a stack takes a real process, and a run has none while it repeats a kept boot. */
  isPaused = false;
  private readonly stacks: CallStack[] = [];

  /** What stands for a stack among the sites of a trace. */
  siteOf(stack: CallStack | undefined): string | undefined {
    if (stack === undefined || stack.length === 0) return undefined;
    if (stack !== this.stacks.at(-1)) this.stacks.push(stack);
    return `${mark}${this.stacks.length - 1}`;
  }

  /** Replaces each mark with the innermost line of the program's own. Only crashes and changes of files keep their whole stack. */
  resolve(trace: readonly TraceRecord[]): TraceRecord[] {
    return trace.map((record) => {
      if (record.site?.startsWith(mark) !== true) return record;
      const { site: marked, ...bare } = record;
      const stack = this.stacks[Number(marked.slice(mark.length))]!;
      const site = stack.find(({ isLibrary }) => isLibrary !== true)?.line;
      const keepsStack = ["crash", "write", "append", "truncate", "disk"].includes(record.kind);
      return { ...bare, ...(site !== undefined && { site }), ...(keepsStack && { stack }) };
    });
  }
}

/** Undefined unless the current run has Linux servers, and is traced for a report. */
export let stackRecorder: StackRecorder | undefined;

/** Begins or ends the recording for a run. */
export function recordStacks(isOn: boolean): StackRecorder | undefined {
  const recorder = isOn ? new StackRecorder() : undefined;
  stackRecorder = recorder;
  findStacksWith(
    recorder &&
      (() => {
        const process = recorder.process();
        return process?.callStack && { site: recorder.isPaused ? undefined : recorder.siteOf(process.callStack("current")) };
      }),
  );
  return recorder;
}

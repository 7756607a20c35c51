/** Describes a fault that kills a container of a pod, deletes a pod, or recreates a service of a compose file. */

import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { RecordOf } from "../../../words/events.ts";
import { formatRoughDuration, visible } from "../../../words/text.ts";
import { isPod, platformEventOf } from "../../words/containers.ts";

type Trace = readonly TraceRecord[];
type Crash = RecordOf<"crash">;

export interface ContainerStop {
  readonly text: string;
  /** ", restarts after 1 s". Undefined if that is the time for which the whole node was down. */
  readonly duration: string | undefined;
}

function beginOf(trace: Trace, { by }: Crash): RecordOf<"fault"> | undefined {
  return trace.find((record): record is RecordOf<"fault"> => record.kind === "fault" && record.id === by);
}

const faultOf = (trace: Trace, crash: Crash): string | undefined => beginOf(trace, crash)?.fault;

/** The later records of its node, until a fault stops the whole node or, with `isAnyCrash`, any part of it. */
function recordsAfter(trace: Trace, { n, node }: Crash, isAnyCrash: boolean): TraceRecord[] {
  const own = trace.slice(n).filter((record) => record.node === node);
  const end = own.findIndex((record) => record.kind === "crash" && (isAnyCrash || record.how !== "kill"));
  return end < 0 ? own : own.slice(0, end);
}

/** Undefined for any other crash. */
export function containerStopOf(trace: Trace, crash: Crash): ContainerStop | undefined {
  if (crash.how !== "kill" && crash.how !== "terminate") return undefined;
  const after = (verb: string, end: TraceRecord | undefined): string | undefined =>
    end && `, ${verb} after ${formatRoughDuration(end.atUs - crash.atUs)}`;
  const later = recordsAfter(trace, crash, false);
  const replacement = later.find((record) => platformEventOf(record)?.change === "recreated");
  const fault = faultOf(trace, crash);
  const isOrderly = crash.how === "terminate";
  if (!isPod(trace, crash.node)) {
    // The fault orders every container to start again, but only those with a restart policy do.
    if (fault === "reboot") return { text: `is ${isOrderly ? "stopped" : "killed"} for a reboot of the host`, duration: "" };
    if (fault !== "recreate") return undefined;
    const { recreate, dependents = [] } = Object(beginOf(trace, crash)!.item);
    const recreated = [recreate].flat();
    if (dependents.includes(crash.node) && !recreated.includes(crash.node))
      return { text: `is ${isOrderly ? "stopped" : "killed"} with its dependency ${recreated.join(", ")}`, duration: undefined };
    return {
      text: `is ${isOrderly ? "stopped" : "killed"} to be recreated`,
      duration: after("has a new container", replacement),
    };
  }
  if (isOrderly || fault === "recreate" || fault === "terminate")
    return { text: isOrderly ? "is deleted" : "is deleted and killed", duration: after("has a new pod", replacement) ?? "" };
  const events = recordsAfter(trace, crash, true).map(platformEventOf);
  const { container, isInit } = events.find((event) => event?.change === "killed") ?? {};
  if (container === undefined) return undefined;
  const restart = later.find((record) => {
    const event = platformEventOf(record);
    return event?.change === "started" && event.container === container;
  });
  const text = `the ${isInit === true ? "init " : ""}container ${visible(container)} is killed`;
  return { text, duration: after("restarts", restart) ?? "" };
}

/** Whether the record `n` is the exit with code 0 by which a container has stopped to be recreated or rebooted. The fault's step says that. */
export function isPartOfRecreation(trace: Trace, n: number): boolean {
  const [exit, next] = [trace[n - 1], trace[n]];
  if (exit?.kind !== "fact" || exit.exit?.code !== 0 || next?.kind !== "crash") return false;
  return next.node === exit.node && ["recreate", "reboot"].includes(faultOf(trace, next) ?? "");
}

/** Finds data that a server has received from another and never read. If a queue has handed out a job in it, that job is gone. */

import type { TracedRun } from "../../../../run/run.ts";
import type { TraceRecord } from "../../../../sim/model/trace.ts";
import type { CauseStep } from "../../../cause/step.ts";
import type { RecordOf } from "../../../words/events.ts";
import { count, ms } from "../../../words/text.ts";
import { stepAt } from "./clue.ts";
import type { Focus } from "./focus.ts";
import { duringDisruption } from "./period.ts";

const maxSteps = 2;

/** The trace has only the beginning of a long segment, and then its `length`. */
function segmentOf({ message }: RecordOf<"send" | "deliver">): { c: number; bytes?: string; length?: number } {
  return Object(message);
}

/** For a lost write of an HTTP service: the connections that a server has reset some time after data arrived, without a response. */
export function unreadDataSteps(run: TracedRun, { moments }: Focus): CauseStep[] {
  const { disruption, trace, history } = run;
  if (disruption?.damage !== "loss" || disruption.row.service === undefined) return [];
  const writtenUs = Math.min(...moments.map(({ fromUs }) => fromUs));
  const clients = new Set(history.map(({ client }) => client));
  const isDuring = duringDisruption(run);
  const isRelevant = (record: TraceRecord): boolean => record.atUs >= writtenUs && isDuring(record) && !clients.has(record.node);
  /** By the receiver and its number for the connection. */
  const received = new Map<string, RecordOf<"deliver">>();
  const steps: CauseStep[] = [];
  for (const record of trace.filter(isRelevant)) {
    if (record.kind === "deliver" && record.tcp === "data" && !clients.has(record.from))
      received.set(`${record.node} ${-segmentOf(record).c}`, record);
    // A program may shut its socket down before it closes it, so an end says nothing.
    if (record.kind !== "send" || (record.tcp !== "data" && record.tcp !== "reset")) continue;
    const key = `${record.node} ${segmentOf(record).c}`;
    const last = received.get(key);
    received.delete(key);
    // A segment for a connection that no longer exists gets its reset at once.
    if (record.tcp !== "reset" || last === undefined || last.atUs === record.atUs) continue;
    const { bytes = "", length = bytes.length } = segmentOf(last);
    const text = `resets a connection on which ${last.from} had sent it ${count(length, "byte")} at ${ms(last.atUs)} ms, as happens when a socket is closed with unread data`;
    steps.push(stepAt(record, text, "fact"));
  }
  return steps.slice(0, maxSteps);
}

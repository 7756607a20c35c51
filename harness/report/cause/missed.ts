/** Finds messages that never arrived and were not resent. Such a loss can be a cause, but leaves no other trace. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { dropText, fateText } from "../words/events.ts";
import { isBookkeeping, messageName } from "../words/messages.ts";
import type { CauseStep } from "./step.ts";

type Send = Extract<TraceRecord, { kind: "send" }>;
type Drop = Extract<TraceRecord, { kind: "drop" }>;

/** A message that is sent more often than this counts as periodic, like a heartbeat. */
const maxSent = 2;
const maxReported = 2;

/** `untilUs`: when the violation was found. */
export function missedMessages(trace: readonly TraceRecord[], untilUs: number): CauseStep[] {
  const sent = new Map<string, number>();
  const arrived = new Set<string>();
  const missed = new Map<string, Send | Drop>();
  for (const record of trace) {
    if (record.atUs > untilUs) break;
    if ("channel" in record && isBookkeeping(record)) continue;
    if (record.kind === "deliver") arrived.add(keyOf(record.from, record.node, record));
    if (record.kind === "drop") missed.set(keyOf(record.from, record.node, record), record);
    if (record.kind !== "send") continue;
    const key = keyOf(record.node, record.to, record);
    sent.set(key, (sent.get(key) ?? 0) + 1);
    const isFault = record.by !== undefined && record.by.length > 0;
    if (isFault && (record.fate === "lost" || record.fate === "cut")) missed.set(key, record);
  }
  return [...missed]
    .filter(([key, { channel }]) => channel === "message" && !arrived.has(key) && sent.get(key)! <= maxSent)
    .slice(0, maxReported)
    .map(([, record]) => ({
      n: record.n,
      atUs: record.atUs,
      who: record.kind === "send" ? record.node : record.from,
      text: textOf(record),
      changes: [],
      weight: "message",
    }));
}

function keyOf(from: string, to: string, { channel, message }: Pick<Send, "channel" | "message">): string {
  return `${from} ${to} ${channel} ${messageName({ channel, message })}`;
}

function textOf(record: Send | Drop): string {
  const fate = record.kind === "drop" ? `${record.node} is lost: ${dropText(record)}` : `${record.to} ${fateText(record)}`;
  return `its only ${messageName(record)} to ${fate}`;
}

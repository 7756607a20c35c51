/** Finds messages that nodes keep repeating without progress: sender, receiver, how often, and who rejects them. */

import type { TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { isBookkeeping, messageName } from "../words/messages.ts";
import { count, fields, formatData, visible } from "../words/text.ts";

export interface Repeat {
  readonly who: string;
  readonly to: readonly string[];
  readonly what: string;
  readonly times: number;
  /** Whether the message has a false field, or is a failure. */
  readonly refuses: boolean;
  /** The trace record of the last repetition. */
  readonly n: number;
  readonly atUs: number;
}

type Send = Extract<TraceRecord, { kind: "send" }>;

const min = 3;

/** Messages repeated since the heal: refusals first, then those involving `clients`, then the most frequent. */
export function findRepeats({ trace }: TracedRun, clients: readonly string[], max: number): Repeat[] {
  const heal = trace.findIndex(({ kind }) => kind === "heal");
  const groups = new Map<string, { readonly first: Send; readonly to: Set<string>; last: Send; times: number }>();
  for (const record of trace.slice(Math.max(0, heal))) {
    if (record.kind !== "send" || isBookkeeping(record) || record.tcp === "accept") continue;
    const key = `${record.node} ${wordsOf(record)}`;
    const group = groups.get(key);
    if (group === undefined) groups.set(key, { first: record, to: new Set([record.to]), last: record, times: 1 });
    else {
      group.to.add(record.to);
      group.last = record;
      group.times++;
    }
  }
  const weight = ({ refuses, who, to, times }: Repeat): number =>
    (refuses ? 1_000_000 : 0) + (clients.some((client) => client === who || to.includes(client)) ? 100_000 : 0) + times;
  return [...groups.values()]
    .filter(({ times }) => times >= min)
    .map(({ first, to, last, times }): Repeat => {
      const refuses =
        flags(first).some(([, value]) => value === false) ||
        (first.channel === "answer" && Object(first.message).kind === "fail");
      return { who: first.node, to: [...to].sort(), what: wordsOf(first), times, refuses, n: last.n, atUs: last.atUs };
    })
    .sort((a, b) => weight(b) - weight(a))
    .slice(0, max);
}

export function describeRepeat({ what, to, times }: Repeat): string {
  return `sent ${what} to ${to.join(", ")} ${count(times, "time")}`;
}

/** The boolean fields of a message, and its `reason`. */
function flags({ channel, message }: Send): [string, unknown][] {
  if (channel !== "message" || typeof message !== "object" || message === null) return [];
  // An app's "refused" has a flag of the same name.
  return fields(message).filter(
    ([name, value]) =>
      (typeof value === "boolean" && name !== messageName({ channel, message })) ||
      (name === "reason" && typeof value === "string"),
  );
}

function wordsOf(record: Send): string {
  const own = flags(record).map(([name, value]) => `${visible(name)}: ${formatData(value)}`);
  return `${messageName(record)}${own.length === 0 ? "" : ` {${own.join(", ")}}`}`;
}

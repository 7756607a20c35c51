/** Finds the stretches of a run in which nodes only repeat earlier exchanges, such as heartbeats. The diagram folds them. */

import type { TraceRecord } from "../../sim/model/trace.ts";
import { count } from "../words/text.ts";
import { recordOf } from "./causes.ts";
import { prominenceOf, type View } from "./view.ts";

/** All records from `fromUs` to `toUs`, both included. */
export interface FoldedStretch {
  readonly fromUs: number;
  readonly toUs: number;
  /** The number of distinct times at which something happens. */
  readonly moments: number;
  /** "42 repeated: Append, Ack" */
  readonly text: string;
}

/** A shorter stretch takes no more room than its fold. */
const minMoments = 8;
/** An event counts as a repetition from this occurrence on. */
const firstRepetition = 3;
/** How many causes of a notable event stay visible: a timer, and a round trip of two sends and two deliveries. */
const keptCauses = 5;

/**
 * `steps`: the records of the story's steps, which are never folded. `isOfService`: the clients repeat the same requests, so only a change
 * of its outcome is notable. The stretches are in order of time.
 */
export function foldsOf(view: View, steps: readonly number[], isOfService = false): FoldedStretch[] {
  const occurrences = new Map<string, number>();
  const factData = new Map<string | undefined, string>();
  const unfoldedUs = new Set<number>();
  const notable = [...steps];
  for (const record of view.records) {
    const isRequest = isOfService && (record.kind === "invoke" || record.kind === "return");
    const kind = isRequest ? `${record.kind} ${record.node}` : kindOf(record, view);
    // A fact with other data than the node's last one of that name is a change, even if it is a change back.
    const data = record.kind === "fact" ? JSON.stringify(record.data) : record.kind === "return" ? record.outcome : undefined;
    const isChange = data !== factData.get(kind);
    if (data !== undefined) factData.set(kind, data);
    const nth = kind === undefined || isChange ? 1 : (occurrences.get(kind) ?? 0) + 1;
    if (kind !== undefined) occurrences.set(kind, nth);
    if (nth >= firstRepetition) continue;
    unfoldedUs.add(record.atUs);
    if (prominenceOf(record, view) === 2) notable.push(record.n);
  }
  for (const n of notable)
    for (let [record, i] = [recordOf(view, n), 0]; record !== undefined && i <= keptCauses; i++) {
      unfoldedUs.add(record.atUs);
      // A periodic timer is caused by the one before it.
      record = record.kind === "timer" ? undefined : recordOf(view, record.cause);
    }

  const stretches: TraceRecord[][] = [[]];
  for (const record of view.records) {
    if (!unfoldedUs.has(record.atUs)) stretches.at(-1)!.push(record);
    else if (stretches.at(-1)!.length > 0) stretches.push([]);
  }
  return stretches.flatMap((records) => {
    const moments = new Set(records.map(({ atUs }) => atUs)).size;
    if (moments < minMoments) return [];
    return { fromUs: records[0]!.atUs, toUs: records.at(-1)!.atUs, moments, text: describeStretch(records, view) };
  });
}

/** The fold that contains this time. */
export function foldAt(folds: readonly FoldedStretch[], us: number): FoldedStretch | undefined {
  let [low, high] = [0, folds.length];
  while (low < high) {
    const middle = (low + high) >> 1;
    if (folds[middle]!.toUs < us) low = middle + 1;
    else high = middle;
  }
  return low < folds.length && folds[low]!.fromUs <= us ? folds[low] : undefined;
}

/** Equal for events that repeat each other, and undefined for those that never count as repetitions. Messages often differ in a counter. */
function kindOf(record: TraceRecord, { messageOf }: View): string | undefined {
  const { kind, node } = record;
  switch (kind) {
    case "send":
    case "deliver":
    case "drop": {
      const message = messageOf.get(record.n);
      return `${kind} ${message?.from} ${message?.to} ${message?.name} ${message?.look}`;
    }
    case "fact":
      return `${kind} ${node} ${record.name}`;
    case "timer":
    case "goal":
    case "write":
    case "append":
    case "truncate":
    case "sync":
    case "log":
    case "connect":
    case "disconnect":
      return `${kind} ${node}`;
    default:
      return undefined;
  }
}

function describeStretch(records: readonly TraceRecord[], { messageOf }: View): string {
  const requests = records.filter(({ kind }) => kind === "return").length;
  if (requests > 0) return `${count(requests, "more request")} like the last`;
  const names = records.flatMap(({ kind, n }) => (kind === "send" ? (messageOf.get(n)?.name ?? []) : []));
  return names.length === 0 ? `${records.length} repeated events` : `${names.length} repeated: ${[...new Set(names)].join(", ")}`;
}

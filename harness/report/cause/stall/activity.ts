/** An index of what each node did in a run that stalled. It uses only messages and log lines, so it serves protocols, programs and apps alike. */

import type { TracedRun } from "../../../run/run.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { RecordOf } from "../../words/events.ts";
import { isBookkeeping, messageName } from "../../words/messages.ts";
import { repeatsMessage } from "../repeated-logs.ts";
import { type FieldChange, fieldChanges } from "./fields.ts";

export type Send = RecordOf<"send">;
export type Delivery = RecordOf<"deliver">;

export interface Activity {
  readonly run: TracedRun;
  /** The records up to the violation, without the segments that TCP sends for itself and the log lines that repeat a message. */
  readonly records: readonly TraceRecord[];
  /** From this time until `endUs` no fault was active, so the system should have made progress. */
  readonly calmUs: number;
  readonly endUs: number;
  readonly clients: ReadonlySet<string>;
  readonly servers: readonly string[];
  /** The servers that are down at the end. */
  readonly down: ReadonlySet<string>;
  /** In the order of the run. Empty for programs and apps, which do not show their state. */
  readonly changes: readonly FieldChange[];
  /** The records that the handler of an event made. */
  effectsOf(n: number): readonly TraceRecord[];
  changesOf(n: number): readonly FieldChange[];
  /** The receiver's response to a message, whether it was sent at once or later. */
  responseTo(delivery: Delivery): Send | undefined;
  /** Whether the message is itself a response to a message of its receiver. */
  isResponse(delivery: Delivery): boolean;
}

/** `showsState`: whether the states of the run are those of the user's code, and not those of simulated machines. */
export function activityOf(run: TracedRun, showsState: boolean): Activity {
  const endUs = run.violation!.atUs;
  const records = run.trace.filter(
    (record) => record.atUs <= endUs && !("channel" in record && isBookkeeping(record)) && !repeatsMessage(run.trace, record),
  );
  const clients = new Set(run.history.map(({ client }) => client));
  const effects = Map.groupBy(records, ({ kind, cause }) =>
    kind === "deliver" || kind === "timer" || kind === "drop" ? 0 : cause,
  );
  const changes = showsState ? fieldChanges(run).filter(({ node, atUs }) => !clients.has(node) && atUs <= endUs) : [];
  const byEvent = Map.groupBy(changes, ({ n }) => n);
  const responses = matchResponses(records, run.trace, clients);
  const responseRecords = new Set([...responses.values()].map(({ n }) => n));
  const down = new Set<string>();
  const servers = new Set<string>();
  for (const record of records) {
    const { kind, node } = record;
    if (kind === "send" && !clients.has(record.to)) servers.add(record.to);
    if (clients.has(node) || node === "") continue;
    // A client without operations is not in the history. It starts, and does nothing else.
    if (kind !== "start") servers.add(node);
    if (kind === "crash") down.add(node);
    if (kind === "restart") down.delete(node);
  }
  return {
    run,
    records,
    calmUs: records.find(({ kind }) => kind === "heal")?.atUs ?? 0,
    endUs,
    clients,
    servers: [...servers].sort((a, b) => a.length - b.length || (a < b ? -1 : 1)),
    down,
    changes,
    effectsOf: (n) => effects.get(n) ?? [],
    changesOf: (n) => byEvent.get(n) ?? [],
    responseTo: ({ n }) => responses.get(n),
    isResponse: ({ cause }) => responseRecords.has(cause),
  };
}

/**
 * The first response to each delivery, by the number of its record. A message is a response if it names the request as Maelstrom's protocol
 * does, if the handler of the request sent it to the sender, or if it is the next message to a client or on a TCP connection.
 */
function matchResponses(
  records: readonly TraceRecord[],
  trace: readonly TraceRecord[],
  clients: ReadonlySet<string>,
): ReadonlyMap<number, Send> {
  const responses = new Map<number, Send>();
  const inferred = new Map<number, Send>();
  const byId = new Map<string, number>();
  const lastFrom = new Map<string, number>();
  for (const record of records) {
    if (record.kind !== "deliver" && record.kind !== "send") continue;
    const { msg_id: id, in_reply_to: repliesTo } = Object(record.message) as Record<string, unknown>;
    if (record.kind === "deliver") {
      if (id !== undefined) byId.set(`${record.node} ${record.from} ${id}`, record.n);
      // Any server may respond to a client, as the first may have forwarded the request.
      lastFrom.set(clients.has(record.from) ? record.from : `${record.node} ${record.from}`, record.n);
      continue;
    }
    const { node, to, cause, tcp } = record;
    // After an `await`, a handler continues in a later event.
    const began = (trace[cause - 1]?.task?.continues ?? []).map(({ n }) => trace[n - 1]!);
    const handled = began.find((one) => one.kind === "deliver" && one.from === to && !inferred.has(one.n)) ?? trace[cause - 1];
    const request =
      repliesTo !== undefined
        ? byId.get(`${node} ${to} ${repliesTo}`)
        : handled?.kind === "deliver" && handled.from === to
          ? handled.n
          : lastFrom.get(clients.has(to) ? to : tcp === undefined ? "" : `${node} ${to}`);
    const found = repliesTo === undefined ? inferred : responses;
    if (request !== undefined && !found.has(request)) found.set(request, record);
  }
  // If requests of some name get responses with `in_reply_to`, as those of clients must, no other message is a response to them.
  const nameOf = (n: number): string => messageName(trace[n - 1] as Delivery);
  const isFromClient = (n: number): boolean => clients.has((trace[n - 1] as Delivery).from);
  const named = new Set([...responses.keys(), ...[...byId.values()].filter(isFromClient)].map(nameOf));
  for (const [request, send] of inferred) if (!named.has(nameOf(request))) responses.set(request, send);
  return responses;
}

/** traces.json: each operation of a client as a trace in OTLP JSON, with the messages, statements and writes that it caused. */

import { exportedStartMs } from "../../alerts/monitoring/settings.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import type { ReportedRun } from "../reported-run.ts";
import type { Words } from "../reporter.ts";
import { isBookkeeping, messageName } from "../words/messages.ts";
import { causalityOf } from "./causality.ts";
import { hexId, traceIdsOf } from "./correlation.ts";
import { exportedSpans } from "./exported.ts";

const kinds = { internal: 1, server: 2, client: 3, producer: 4 } as const;
const errorStatus = 2;
/** Of a longer run, only the last operations are kept: those that begin among this many records. */
const maxRecords = 50_000;

interface Span {
  readonly name: string;
  readonly kind: number;
  readonly endUs?: number;
  readonly attributes?: Readonly<Record<string, string | undefined>>;
  readonly error?: string | undefined;
}

function attributesOf(values: Readonly<Record<string, string | undefined>>): readonly object[] {
  return Object.entries(values).flatMap(([key, text]) => (text === undefined ? [] : [{ key, value: { stringValue: text } }]));
}

export function tracesOf({ run, scenario }: ReportedRun, words: Words): object {
  const { digest, observed } = run;
  const { operations, parents } = causalityOf(run);
  const startUs = BigInt(exportedStartMs(scenario.observe)) * 1_000n;
  const nanos = (us: number): string => String((startUs + BigInt(Math.round(us))) * 1_000n);
  const traceIdOf = traceIdsOf(run);
  const { recent, kept, omitted, arrivals } = lastOperationsOf(run, operations);

  const spanOf = (record: TraceRecord): Span | undefined => {
    switch (record.kind) {
      case "invoke": {
        const { input, output, outcome, reason, returnedAtUs, infoAtUs = returnedAtUs } = kept.get(record.op)!;
        const described = words.describe(input, outcome === "ok" ? output : undefined);
        const attributes = { "seedquake.operation": record.op, "seedquake.description": described, "seedquake.outcome": outcome };
        const error = outcome === "ok" ? undefined : (reason ?? "no response");
        return { name: input.f, kind: kinds.client, endUs: Math.min(infoAtUs, run.virtualUs), attributes, error };
      }
      case "send": {
        if (isBookkeeping(record) && record.fate === "sent") return undefined;
        const arrival = arrivals.get(record.n);
        const fate = arrival?.kind === "drop" ? `dropped: ${arrival.why}` : record.fate;
        const error = arrival?.kind === "drop" || fate === "lost" || fate === "cut" ? fate : undefined;
        const attributes = { "messaging.destination.name": record.to, "seedquake.faults": record.by?.join(", ") };
        return {
          name: `${messageName(record)} to ${record.to}`,
          kind: kinds.producer,
          endUs: arrival?.atUs ?? record.atUs,
          attributes,
          error,
        };
      }
      case "statement":
        return { name: record.verb, kind: kinds.server, attributes: { "db.query.text": record.text }, error: record.error };
      case "write":
      case "append":
        return { name: `${record.kind} ${"log" in record ? record.log : record.record}`, kind: kinds.internal };
      case "sync":
        return { name: `sync ${record.of ?? ""}`.trim(), kind: kinds.internal };
      default:
        return undefined;
    }
  };

  const byNode = new Map<string, object[]>();
  /** By the number of a record: its span, or else the nearest one that led to it. */
  const spanIds = new Map<number, string | undefined>();
  for (const record of recent) {
    if (!kept.has(operations.get(record.n)?.op ?? "")) continue;
    const parentSpanId = spanIds.get(parents.get(record.n) ?? 0);
    const span = spanOf(record);
    const spanId = span && `${hexId(digest, 1)}${record.n.toString(16).padStart(8, "0")}`;
    spanIds.set(record.n, spanId ?? parentSpanId);
    if (span === undefined) continue;
    const { name, kind, endUs = record.atUs, attributes, error } = span;
    if (!byNode.has(record.node)) byNode.set(record.node, []);
    byNode.get(record.node)!.push({
      traceId: traceIdOf(record),
      spanId,
      parentSpanId,
      name,
      kind,
      startTimeUnixNano: nanos(record.atUs),
      endTimeUnixNano: nanos(endUs),
      attributes: attributesOf({ ...attributes, "seedquake.source": record.site }),
      ...(error !== undefined && { status: { code: errorStatus, message: error } }),
    });
  }
  const own = [...byNode].map(([node, spans]) => {
    const role = scenario.servers.find(({ id }) => id === node)?.role ?? "client";
    const attributes = attributesOf({
      "service.name": role,
      "service.instance.id": node,
      "seedquake.omitted_operations": omitted,
    });
    return { resource: { attributes }, scopeSpans: [{ scope: { name: "seedquake" }, spans }] };
  });
  return { resourceSpans: [...own, ...(observed?.exports ?? []).flatMap(exportedSpans)] };
}

/** The last records that operations have caused, the operations that begin among them, and the number of the others if any record is left out. */
function lastOperationsOf({ trace, history }: ReportedRun["run"], operations: ReturnType<typeof causalityOf>["operations"]) {
  const caused = trace.filter(({ n }) => operations.get(n) !== undefined);
  const recent = caused.slice(-maxRecords);
  const begun = new Set(recent.flatMap((record) => (record.kind === "invoke" ? record.op : [])));
  const kept = new Map(history.filter(({ id }) => begun.has(id)).map((operation) => [operation.id, operation]));
  const arrivals = arrivalsOf(trace.slice((recent[0]?.n ?? 1) - 1));
  return { recent, kept, arrivals, omitted: recent.length < caused.length ? String(history.length - kept.size) : undefined };
}

/** By the number of a send: its first delivery or drop. */
function arrivalsOf(records: readonly TraceRecord[]): Map<number, TraceRecord> {
  const arrivals = new Map<number, TraceRecord>();
  for (const record of records)
    if ((record.kind === "deliver" || record.kind === "drop") && !arrivals.has(record.cause)) arrivals.set(record.cause, record);
  return arrivals;
}

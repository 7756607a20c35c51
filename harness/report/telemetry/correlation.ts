/** Checks the correlation ids in an app's HTTP requests against the actual causality, and gives each operation its trace id. */

import type { TracedRun } from "../../run/run.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { shortSite } from "../words/events.ts";
import { count, visible } from "../words/text.ts";
import { causalityOf } from "./causality.ts";

interface Request {
  readonly record: TraceRecord & { readonly kind: "send" };
  readonly op: string;
  /** "POST /jobs" */
  readonly line: string;
  readonly id: string | undefined;
}

const traceparent = "traceparent";
const maxLines = 5;

/** The requests that operations caused, each once, however often TCP sent it. */
function requestsOf(run: TracedRun, header: string, monitor: string | undefined): readonly Request[] {
  const { operations } = causalityOf(run);
  const seen = new Set<string>();
  return run.trace
    .filter((record) => "tcp" in record)
    .flatMap((record) => {
      const op = operations.get(record.n)?.op;
      if (record.kind !== "send" || record.tcp !== "data" || op === undefined || record.to === monitor) return [];
      const { bytes, c, n } = record.message as { readonly bytes: string; readonly c: number; readonly n: number };
      const [, line, head] = /^([A-Z]+ [^\s?]+)\S* HTTP\/1\.[01]((?:\r\n[^\r]+)*)/.exec(bytes) ?? [];
      if (line === undefined || seen.has(`${c} ${n}`)) return [];
      seen.add(`${c} ${n}`);
      const field = head!.split("\r\n").find((one) => one.toLowerCase().startsWith(`${header}:`));
      const value = field?.slice(header.length + 1).trim();
      // A header that is set from a missing variable carries no id.
      const id =
        header === traceparent ? /^[\da-f]{2}-([\da-f]{32})-/.exec(value ?? "")?.[1] : value?.replace(/^(?:undefined|null)$/, "");
      return [{ record, op, line, id: id || undefined }];
    });
}

/** A request must carry the id of the request that caused it, or else that of the last one which its node sent for the operation. */
export function correlationLines(run: TracedRun, { observe }: Pick<Scenario, "observe">): readonly string[] {
  const header = observe?.header ?? traceparent;
  const requests = requestsOf(run, header, observe?.node);
  const { parents } = causalityOf(run);
  const byNumber = new Map(requests.map((request) => [request.record.n, request]));
  const owners = new Map<string, string>();
  const earlier = new Map<string, Request[]>();
  const breaks = new Map<string, { readonly example: string; readonly ops: Set<string> }>();
  for (const { id, op } of requests) if (id !== undefined && !owners.has(id)) owners.set(id, op);
  for (const request of requests) {
    const { record, op, line, id } = request;
    const siblings = earlier.get(`${op} ${record.node}`) ?? [];
    earlier.set(`${op} ${record.node}`, [...siblings, request]);
    let n = parents.get(record.n);
    while (n !== undefined && byNumber.get(n)?.record.to !== record.node) n = parents.get(n);
    const received = n === undefined ? undefined : byNumber.get(n);
    const first = siblings.find((other) => other.line === line && other.id !== undefined);
    // A client may well begin a new trace for each request of an operation.
    const expected = received?.id ?? (received !== undefined || id === undefined ? first?.id : undefined);
    // The id of another operation means that this one has only freed a lock or a connection for it.
    if (expected === undefined || id === expected || (id !== undefined && owners.get(id) !== op)) continue;
    const { line: site = record.site } = record.message as { readonly line?: string };
    const place = site === undefined ? `on ${record.node}` : `in ${shortSite(site)}`;
    const key = `the id is ${id === undefined ? "lost" : "replaced"} ${first?.id === expected ? "at the retry " : ""}${place}`;
    const example = `${record.node} sends ${line} to ${record.to} ${id === undefined ? "without" : "with another"} ${header}`;
    const { ops } = breaks.get(key) ?? breaks.set(key, { example, ops: new Set() }).get(key)!;
    ops.add(op);
  }
  if (observe?.header !== undefined && owners.size === 0) return [`no request carries the header ${header}`];
  const lines = [...breaks].map(([what, { example, ops }]) => `${what}: ${example} (${count(ops.size, "operation")})`);
  return lines.slice(0, maxLines).map(visible);
}

/** 8 hexadecimal digits for each part, never all 0. */
export function hexId(text: string, parts: number): string {
  return Array.from({ length: parts }, (_, part) => {
    let hash = 0x811c9dc5 + part;
    for (const character of `${text}/${part}.`) hash = Math.imul(hash ^ character.codePointAt(0)! ^ (hash >>> 15), 0x2c1b3c6d);
    return (hash >>> 0 || 1).toString(16).padStart(8, "0");
  }).join("");
}

/** The trace id of the operation that caused a record. It is the app's own where that sends one, so that its spans join ours. */
export function traceIdsOf(run: TracedRun): (record: TraceRecord) => string | undefined {
  const { digest } = run;
  const { operations } = causalityOf(run);
  const ids = new Map<string, string>();
  for (const { op, id } of requestsOf(run, traceparent, undefined)) if (id !== undefined && !ids.has(op)) ids.set(op, id);
  return ({ n }) => {
    const op = operations.get(n)?.op;
    if (op !== undefined && !ids.has(op)) ids.set(op, hexId(`${digest} ${op}`, 4));
    return op && ids.get(op);
  };
}

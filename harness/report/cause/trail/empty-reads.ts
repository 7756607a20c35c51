/**
 * Finds the reads that looked for a lost value and found nothing. They often decide the loss, although they never carry the value.
 *
 * A trace does not say what a message means, so an *empty read* is recognized by its shape. A node to which the value has been sent gets a
 * request, and responds without the value. Two things show that the request was about that value: it repeats the other fields of the message
 * that carried the value, and the response has a field in which the value travels elsewhere, but nothing in it.
 *
 * For example, a store is sent `add {ledger: 0, entry: 4, value: 17}`. Then it responds to `get {ledger: 0, entry: 4}` with `{value: null}`.
 *
 * The first response to that kind of request since the node got the value is shown too, even if it is not empty. A page of changes that
 * skips the value moves the reader's cursor past it, and the empty responses that follow are correct.
 *
 * If the value is in no response at all, its field is unknown. An empty list for the replica that lacks the value then counts as that field.
 */

import { isRecord } from "../../../text/data.ts";
import { messageName } from "../../words/messages.ts";
import { asJson, type Carrier } from "./carriers.ts";
import { tokenPattern, type Value } from "./match.ts";

export interface EmptyRead {
  readonly request: Carrier;
  /** For a statement, it is the request. */
  readonly response: Carrier;
}

/** A repeated field counts 1, and an empty one 2. A single repeated field, such as a term, is in most messages. */
const score = { emptyField: 2, min: 2 } as const;
const maxReads = 3;

/** The fields of a message other than its name. One without fields, such as a list, has the field "". */
function fieldsOf({ data, name }: Carrier): [string, unknown][] {
  return isRecord(data) ? Object.entries(data).filter(([, one]) => one !== name) : [["", data]];
}

const isEmpty = (data: unknown): boolean => ["null", "[]", "{}"].includes(asJson(data));

/** How many fields of `sent` the request repeats. Undefined if one differs, since the request is then about something else. */
function countRepeated(request: Carrier, sent: Carrier, valueFields: ReadonlySet<string>): number | undefined {
  const given = new Map(fieldsOf(sent));
  const common = fieldsOf(request).filter(([name, one]) => given.has(name) && !valueFields.has(name) && typeof one !== "object");
  return common.every(([name, one]) => one === given.get(name)) ? common.length : undefined;
}

/** Whether two requests have the same sender, receiver and type. The type of an HTTP request has no query. */
function isSameKindOfRequest(a: Carrier, b: Carrier): boolean {
  const typeOf = ({ record, name }: Carrier): string => (record.kind === "send" ? messageName(record) : name);
  return a.node === b.node && a.to === b.to && typeOf(a) === typeOf(b);
}

function findInMessages(carriers: readonly Carrier[], having: ReadonlySet<Carrier>, value: Value, reader?: string): EmptyRead[] {
  const pattern = tokenPattern(value);
  const sends = [...having].filter(({ kind }) => kind === "message");
  const valueFields = new Set(sends.flatMap(fieldsOf).flatMap(([name, one]) => (pattern.test(asJson(one)) ? name : [])));
  const others = carriers.filter((one) => one.kind === "message" && !one.isOpaque && !having.has(one));
  const byArrival = new Map(others.flatMap((one) => one.arrivals.map(({ n }) => [n, one] as const)));
  const scored = others.flatMap((response) => {
    const { record, node, to } = response;
    const request = byArrival.get(record.follows ?? record.cause);
    const sent = sends.find((one) => one.to === node && one.record.n < record.n);
    if (request === undefined || sent === undefined || request.node !== to || request.name === sent.name) return [];
    const repeated = countRepeated(request, sent, valueFields);
    const isOnlyHint = to === reader && !sends.some((one) => one.node === node);
    const hasEmptyField = fieldsOf(response).some(([name, one]) =>
      valueFields.has(name) ? isEmpty(one) : isOnlyHint && asJson(one) === "[]",
    );
    return repeated === undefined ? [] : [{ request, response, score: repeated + (hasEmptyField ? score.emptyField : 0) }];
  });
  const highest = scored.reduce<number>((best, one) => Math.max(best, one.score), score.min);
  const best = scored.filter((one) => one.score === highest);
  const reads = [...Map.groupBy(best, ({ response }) => response.node).values()].map(([first]) => first!);
  const earliest = reads.map((read) => scored.find(({ request }) => isSameKindOfRequest(request, read.request))!);
  return [...new Set([...reads, ...earliest])];
}

/** The first statement that finds no row in a table to which the value has been written. */
function findInStatements(carriers: readonly Carrier[], having: ReadonlySet<Carrier>): EmptyRead[] {
  const write = [...having].find(({ kind, record }) => kind === "write" && record.kind === "statement")?.record;
  if (write?.kind !== "statement") return [];
  const read = carriers.find(
    ({ kind, record }) =>
      kind === "statement" &&
      record.kind === "statement" &&
      record.n > write.n &&
      record.rowCount === 0 &&
      record.reads?.some((table) => write.writes!.includes(table)),
  );
  return read === undefined ? [] : [{ request: read, response: read }];
}

/** `having`: the carriers that have the value, in the order of the run. `reader`: the replica that lacks it. */
export function findEmptyReads(
  carriers: readonly Carrier[],
  having: ReadonlySet<Carrier>,
  value: Value,
  reader?: string,
): EmptyRead[] {
  return [...findInStatements(carriers, having), ...findInMessages(carriers, having, value, reader)].slice(0, maxReads);
}

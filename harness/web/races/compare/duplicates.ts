/** Generated values may differ from those of a serial execution, but two resources that each got their own there must not share one. Rule: duplicate-id. */

import { type Call, isRead, isSuccess } from "../call.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import { type Difference, type GeneratedValues, placeOf } from "./generated-values.ts";
import { rowsOf } from "./tables.ts";
import { type ComparedScalar, scalarsOf } from "./values.ts";

/** Undefined unless `found` repeats a value and `expected` is as long and repeats none. */
function duplicateIn(
  found: readonly ComparedScalar[],
  expected: readonly ComparedScalar[],
): { found: ComparedScalar; expected: ComparedScalar } | undefined {
  if (found.length !== expected.length || new Set(expected).size < expected.length) return undefined;
  const seen = new Set<ComparedScalar>();
  const at = found.findIndex((value) => value != null && seen.size === seen.add(value).size);
  return at < 0 ? undefined : { found: found[at], expected: expected.findLast((value) => value !== found[at]) };
}

/** In the columns whose values follow a sequence, such as an invoice number that is computed from the largest id. */
export function duplicatesInTables(found: Execution, expected: Execution, { rules }: GeneratedValues): Difference[] {
  const places = [...rules].filter(([, rule]) => rule.followsSequence === true).map(([place]) => place);
  return Object.entries(found.state?.tables ?? {}).flatMap(([source, table]) => {
    const other = expected.state?.tables[source];
    if (table === other || !places.some((place) => place.startsWith(`${source}: `))) return [];
    const serial = scalarsOf(rowsOf(other));
    return [...scalarsOf(rowsOf(table))].flatMap(([field, values]): Difference[] => {
      const duplicate = places.includes(placeOf({ source, field })) ? duplicateIn(values, serial.get(field) ?? []) : undefined;
      return duplicate === undefined ? [] : [{ source, store: table.kind, kind: "value", field, ...duplicate }];
    });
  });
}

/** In the keys with which overlapping requests of one operation respond after each has inserted a row. `calls`: by id. */
export function duplicatesInResponses(found: Execution, expected: Execution, calls: ReadonlyMap<string, Call>): Difference[] {
  const writes = [...calls].filter(
    ([id, call]) => call.group !== undefined && !isRead(call) && [found, expected].every((one) => isSuccess(responseTo(one, id))),
  );
  return writes.flatMap(([id, { f, group }], i): Difference[] => {
    const [earlier] = writes.slice(0, i).find(([, other]) => other.f === f && other.group === group) ?? [];
    if (earlier === undefined) return [];
    const inserted = (request: string): string[] =>
      found.activities.get(request)?.steps.flatMap((step) => (step.verb === "INSERT" ? step.writes : [])) ?? [];
    const valuesOf = (execution: Execution, field: string): ComparedScalar[] =>
      [earlier, id].flatMap((request) => scalarsOf(responseTo(execution, request)!.body).get(field) ?? []);
    // The outermost key is that of the resource itself. Another may belong to something that the request has only read.
    const fields = [...scalarsOf(responseTo(found, id)!.body).keys()].sort((a, b) => a.split(".").length - b.split(".").length);
    return inserted(id)
      .flatMap((source): Difference[] => {
        const [table, other] = [found, expected].map(({ state }) => state?.tables[source]);
        const field = fields.find((one) => one.split(".").at(-1) === table?.key);
        if (field === undefined || table?.rows.length !== other?.rows.length || !inserted(earlier).includes(source)) return [];
        const keys = scalarsOf(rowsOf(other)).get(table!.key!)?.map(String) ?? [];
        const serial = valuesOf(expected, field);
        const areKeys = serial.length === 2 && serial.every((value) => keys.includes(String(value)));
        const duplicate = areKeys ? duplicateIn(valuesOf(found, field), serial) : undefined;
        return duplicate === undefined ? [] : [{ id, source: f, kind: "value", field, ...duplicate }];
      })
      .slice(0, 1);
  });
}

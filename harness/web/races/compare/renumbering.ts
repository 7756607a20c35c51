/**
 * Ids from a counter in memory, in a file or in Redis. No repetition can shift those, so they are recognized by the responses to writes:
 * the values that a write got in two executions give a one-to-one mapping of ids. A count or a balance can have the same values as an id,
 * so the mapping applies to a place only if it fits all values there, and if something else shows that the place holds ids.
 */

import { type Call, isRead, isRecord, isSuccess, referencesIn } from "../call.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import type { Difference, GeneratedValues } from "./generated-values.ts";
import { rowsOf } from "./tables.ts";
import { type ComparedScalar, keysIn, type Leaf, leavesOf, scalarsOf } from "./values.ts";

/** One execution's ids, each with the id that the same request got in the other execution. */
interface IdMapping {
  readonly ids: ReadonlyMap<string, string>;
  /** Both executions gave out the same ids, in another order. Otherwise one of them has a gap. */
  readonly isPermutation: boolean;
  /** The fields of the responses that have the ids. */
  readonly fields: readonly string[];
  /** The requests that send an id which differs between the executions. */
  readonly senders: readonly Call[];
}

/** "likely": the mapping explains the place, but so would a wrong count. */
export type Certainty = "certain" | "likely";

const sorted = (values: readonly ComparedScalar[]): string => JSON.stringify(values.map(String).sort());
const areDistinct = (values: readonly ComparedScalar[]): boolean => new Set(values).size === values.length;
/** The separators are at the odd positions. */
const wordsOf = (value: ComparedScalar): string[] => (typeof value === "string" ? value.split(/(\W+)/) : [String(value)]);

/** A text may hold other numbers beside an id, so each of its words may also stay as it is. */
function corresponds(ids: IdMapping["ids"], own: ComparedScalar, other: ComparedScalar): boolean {
  const [words, others] = [wordsOf(own), wordsOf(other)];
  if (typeof own !== typeof other || words.length !== others.length) return false;
  if (words.length === 1 || ids.has(String(own))) return (ids.get(String(own)) ?? String(own)) === String(other);
  return words.every((word, i) => word === others[i] || ids.get(word) === others[i]);
}

/** Whether each value of the shorter list has its own counterpart in the other. */
function fitsAll(ids: IdMapping["ids"], own: readonly Leaf[], others: readonly Leaf[]): boolean {
  const left = [...others];
  for (const { value } of own) {
    const at = left.findIndex((other) => corresponds(ids, value, other.value));
    if (at >= 0) left.splice(at, 1);
  }
  return others.length - left.length === Math.min(own.length, others.length);
}

/** The ids among these values that the other execution has numbered differently. */
const movedIn = (ids: IdMapping["ids"], leaves: readonly Leaf[]): Set<string> =>
  new Set(leaves.flatMap(({ value }) => wordsOf(value)).filter((word) => (ids.get(word) ?? word) !== word));

const lastOf = (field: string): string => field.slice(field.lastIndexOf(".") + 1);

export class Renumbering {
  private readonly found: Execution;
  private readonly expected: Execution;
  private readonly calls: ReadonlyMap<string, Call>;
  private readonly mappings: readonly IdMapping[];
  private readonly leaves = new Map<string, readonly [found: Leaf[], expected: Leaf[]]>();
  private readonly fitting = new Map<string, (readonly [IdMapping, Certainty])[]>();

  /** `calls`: the requests by their ids, with their references. `mayHaveGaps`: a request was lost or refused, and may have used up an id. */
  constructor(
    [found, expected]: readonly [Execution, Execution],
    calls: ReadonlyMap<string, Call>,
    evidence: GeneratedValues,
    mayHaveGaps: boolean,
  ) {
    this.found = found;
    this.expected = expected;
    this.calls = calls;
    this.mappings = this.findMappings(evidence, mayHaveGaps);
  }

  /** Whether any write got another id in the two executions. */
  get hasMappings(): boolean {
    return this.mappings.length > 0;
  }

  /** Whether two values at a place are the same id, with at least this certainty. Rule: renumbered-id. */
  isSameId(source: string, field: string, own: ComparedScalar, other: ComparedScalar, certainty: Certainty): boolean {
    const place = `${source}\n${field}`;
    if (!this.fitting.has(place)) this.fitting.set(place, this.mappingsAt(source, field));
    return this.fitting
      .get(place)!
      .some(([{ ids }, level]) => (level === "certain" || certainty === "likely") && corresponds(ids, own, other));
  }

  /**
   * Whether the items of a list have the same distinct values as in the other execution, but each has that of another item. These may be ids
   * that no response shows. An item under a key that a client knows has its identity already. Rule: exchanged-values.
   */
  areExchanged(difference: Difference): boolean {
    if (difference.kind !== "value" || difference.store === "sql" || difference.isInMap === true) return false;
    const { store, source, field, item } = difference;
    if (store === "command" && isRecord(item) && [item["key"] ?? []].flat().some((key) => this.isSent(key as ComparedScalar)))
      return false;
    const [own = [], others = []] = [this.found, this.expected].map((execution) => {
      const document = store === undefined ? responseTo(execution, difference.id)?.body : rowsOf(execution.state?.tables[source]);
      return scalarsOf(document).get(field);
    });
    return own.length > 1 && areDistinct(own) && sorted(own) === sorted(others);
  }

  private isSent(value: ComparedScalar): boolean {
    return [...this.found.attempts.values()].some(({ input }) => {
      const { url, body, form } = input as Call;
      return wordsOf(JSON.stringify([url, body, form])).includes(String(value));
    });
  }

  /** The values of a table, or of all final reads of an operation, in both executions. */
  private leavesIn(source: string): readonly [Leaf[], Leaf[]] {
    const reads = [...this.calls].filter(([, { f, last }]) => f === source && last === true);
    const of = (execution: Execution): Leaf[] =>
      reads.length > 0
        ? reads.flatMap(([id]) => leavesOf(responseTo(execution, id)?.body))
        : leavesOf(rowsOf(execution.state?.tables[source]));
    if (!this.leaves.has(source)) this.leaves.set(source, [of(this.found), of(this.expected)]);
    return this.leaves.get(source)!;
  }

  private mappingsAt(source: string, field: string): (readonly [IdMapping, Certainty])[] {
    const table = this.found.state?.tables[source];
    const keyField = table && { sql: table.key, command: "key", call: "path" }[table.kind];
    if (field === keyField || field.endsWith(keysIn(""))) return this.mappings.map((mapping) => [mapping, "certain"]);
    const [own = [], others = []] = this.leavesIn(source).map((leaves) => leaves.filter((leaf) => leaf.field === field));
    // A Redis key without an id in its name holds one value, such as the counter itself.
    const isSingleKey = table?.kind === "command" && !source.includes("*") && own.length === 1;
    return this.mappings.flatMap((mapping): (readonly [IdMapping, Certainty])[] => {
      const { ids, isPermutation, fields, senders } = mapping;
      const moved = movedIn(ids, own);
      if (moved.size === 0 || !fitsAll(ids, own, others)) return [];
      // A lost update changes one number. It does not exchange two ids, or repeat the id that a read has asked for.
      if (moved.size > 1 || senders.some(({ f }) => f === source)) return [[mapping, "certain"]];
      if (isPermutation)
        return senders.some((call) => !isRead(call)) || this.mayReferToItem(source, ids, others) ? [[mapping, "likely"]] : [];
      // An item of a list has its id in the same field as the response that created it. Any other field may hold a count.
      const isOwnId = own.every(({ isInList }) => isInList) && fields.some((one) => lastOf(one) === lastOf(field));
      return isSingleKey ? [] : [[mapping, isOwnId ? "certain" : "likely"]];
    });
  }

  /** Whether the source also lists the exchanged ids, and the serial values of a place are not simply the length of that list. */
  private mayReferToItem(source: string, ids: IdMapping["ids"], serial: readonly Leaf[]): boolean {
    const all = this.leavesIn(source);
    return [...new Set(all[0].map(({ field }) => field))].some((field) => {
      const [own = [], others = []] = all.map((leaves) => leaves.filter((leaf) => leaf.field === field));
      return movedIn(ids, own).size > 1 && fitsAll(ids, own, others) && serial.every(({ value }) => value !== others.length);
    });
  }

  /** One for each field of an operation's responses, and one for all of them, since operations may share a counter. */
  private findMappings(evidence: GeneratedValues, mayHaveGaps: boolean): IdMapping[] {
    const { found, expected, calls } = this;
    const references = [...calls.values()].flatMap((call) =>
      referencesIn(call).map(([id, place]) => ({ call, id, field: place.replace(/\.\d+/g, "").slice(1) })),
    );
    const byPlace = new Map<string, { id: string; field: string; own: string; other: string; isCreated: boolean }[]>();
    for (const [id, call] of calls) {
      const [response, serial] = [responseTo(found, id), responseTo(expected, id)];
      if (isRead(call) || !isSuccess(response) || !isSuccess(serial)) continue;
      const others = scalarsOf(serial!.body);
      for (const [field, [value, ...more]] of scalarsOf(response!.body)) {
        if (more.length > 0 || others.get(field)?.length !== 1 || !evidence.isRepeatable(call.f, field)) continue;
        const pair = { id, field, own: String(value), other: String(others.get(field)![0]), isCreated: response!.status === 201 };
        const place = `${call.f} ${field}`;
        if (typeof value !== "boolean") byPlace.set(place, [...(byPlace.get(place) ?? []), pair]);
      }
    }
    const groups = [...byPlace.values()].filter((pairs) => pairs.some(({ own, other }) => own !== other));
    return [...groups, ...(groups.length > 1 ? [groups.flat()] : [])].flatMap((pairs): IdMapping[] => {
      const [own, others] = [pairs.map((pair) => pair.own), pairs.map((pair) => pair.other)];
      if (!areDistinct(own) || !areDistinct(others)) return [];
      const referencesTo = (some: typeof pairs): typeof references =>
        references.filter((reference) => some.some(({ id, field }) => id === reference.id && field === reference.field));
      const isPermutation = sorted(own) === sorted(others);
      const isAddress = referencesTo(pairs).some(({ call: { f, url } }) => referencesIn({ f, url }).length > 0);
      if (!isPermutation && !isAddress && !(mayHaveGaps && pairs.every(({ isCreated }) => isCreated))) return [];
      const senders = referencesTo(pairs.filter((pair) => pair.own !== pair.other)).map(({ call }) => call);
      return [
        {
          ids: new Map(pairs.map((pair) => [pair.own, pair.other])),
          isPermutation,
          fields: pairs.map(({ field }) => field),
          senders,
        },
      ];
    });
  }
}

/**
 * For replicas that start together, which send no responses, the mapping comes from the primary keys. An insert that a conflict skips
 * still uses up an id, so keys may differ, and with them the columns that refer to them. Rule: skipped-key.
 */
export function withoutSkippedKeys(differences: readonly Difference[], { state }: Execution): Difference[] {
  const pairOf = ({ kind, found, expected }: Difference): string => `${kind} ${found} ${expected}`;
  const keys = new Set(differences.filter(({ source, field }) => state?.tables[source]?.key === field).map(pairOf));
  return differences.filter((one) => !keys.has(pairOf(one)));
}

/** The requests that a test's request is raced against on its own route: other values, fields, rows or users, a fresh key, and one before a limit. */

import type { Snapshot } from "../../../check/checkers/instruments.ts";
import { looksVolatile } from "../../../text/volatile.ts";
import { type Call, isSuccess } from "../../races/call.ts";
import { amountOf } from "../../races/compare/row-changes.ts";
import { differencesOfTables } from "../../races/compare/tables.ts";
import { scalarsOf, strictEquality } from "../../races/compare/values.ts";
import { hasEffect } from "../../races/requests/trials.ts";
import { type Experiment, execute } from "../../races/runner/runner.ts";
import { type Execution, responseTo } from "../../races/runner/sequence.ts";
import { fieldsOf, withFields } from "./captured.ts";
import { type Input, mapValues, otherValue } from "./inputs.ts";
import { namedRowsOf, siblingsOf, swappedCallOf } from "./other-rows.ts";
import { serially, type Variation } from "./plans.ts";
import type { KnownRequest } from "./references.ts";
import { findKey, withFreshKey } from "./repetition-keys.ts";

/** A limit is found if the request is refused after at most this many successes. */
const maxRepetitions = 10;
/** How many other rows are tried until the app accepts one. */
const maxSiblings = 3;

export const limitVariation = "one before a limit";

/** The keys of all objects inside a column. An app may store a list of `{key, value}` pairs as one object. */
function keysIn(value: unknown): string[] {
  if (typeof value === "string" && value.startsWith("{")) return [...value.matchAll(/"([^"]+)"\s*:/g)].map(([, key]) => key!);
  if (typeof value !== "object" || value === null) return [];
  return [...(Array.isArray(value) ? [] : Object.keys(value)), ...Object.values(value).flatMap(keysIn)];
}

/** The values in the rows that differ between two snapshots, and the keys in their JSON, as texts. */
function writtenValues(before: Snapshot, after: Snapshot): Set<string> {
  const rows = Object.entries(after.tables).flatMap(([name, table]) => {
    const old = new Set(table === before.tables[name] ? table.rows : before.tables[name]?.rows);
    return table.rows.filter((row) => !old.has(row)).map((row): object => JSON.parse(row));
  });
  return new Set([...scalarsOf(rows).values(), rows.flatMap(Object.values).flatMap(keysIn)].flat().map(String));
}

/** The headers that may say who sends a request. */
function credentialsOf({ headers = {} }: Call, key: Input | undefined): Record<string, string> {
  const isKey = (name: string): boolean => key?.part === "header" && key.name === name;
  const isCredential = ([name, value]: [string, string]): boolean =>
    name === "authorization" || name === "cookie" || (name !== "content-type" && !isKey(name) && looksVolatile(value));
  return Object.fromEntries(Object.entries(headers).filter(isCredential));
}

/** A form refuses with a redirect or with status 200, and then writes nothing. */
const isAccepted = (execution: Execution, id: string): boolean =>
  isSuccess(responseTo(execution, id)) && hasEffect(execution.activities.get(id)!);

export class Variations {
  /** The input by which the app recognizes a repetition. Every variation has a fresh value there. */
  private key: Input | undefined;
  private readonly request: KnownRequest;
  private readonly before: Snapshot;
  private readonly after: Snapshot;
  private readonly written: Set<string>;

  /** `before` and `after`: the databases around one execution of the request. */
  constructor(request: KnownRequest, before: Snapshot, after: Snapshot, key?: Input) {
    this.key = key;
    this.request = request;
    this.before = before;
    this.after = after;
    this.written = writtenValues(before, after);
  }

  /** `twice`: the serial execution of the request and its copy. */
  *findKey(twice: Execution): Experiment<Input | undefined> {
    this.key = yield* findKey(this.request, twice, this.written);
    return this.key;
  }

  /**
   * Those that `isWanted` accepts by their kind or name, apart from the copy. `earlier`: the latest requests of this test and of its file, from which
   * another user's credentials are taken.
   */
  *all(earlier: readonly Call[], isWanted: (name: string) => boolean): Experiment<Variation[]> {
    const { call, activity } = this.request;
    const variations: Variation[] = [];
    const known = new Set<string>();
    const fresh = (other: Call): Call => withFreshKey(other, this.key);
    const add = (name: string, other: Call | undefined, isSymmetric = true, own = call): void => {
      const pair = other && ([own, other] as const);
      if (pair !== undefined && isWanted(name) && !known.has(JSON.stringify(pair))) variations.push({ name, pair, isSymmetric });
      known.add(JSON.stringify(pair));
    };
    // A key among the fields changes with them.
    const freshUnlessField = (other: Call | undefined): Call | undefined =>
      other && (this.key?.part === "field" ? other : fresh(other));
    const fields = Object.keys(fieldsOf(call) ?? {}).filter((name) => this.changed(1, [name]) !== undefined);
    const limit = isWanted(limitVariation) ? yield* this.beforeLimit(fields) : undefined;
    if (limit !== undefined) variations.push(limit);
    add("other values", freshUnlessField(this.changed(1, fields)));
    const own = JSON.stringify(credentialsOf(call, this.key));
    const credentials = earlier
      .map((one) => credentialsOf(one, this.key))
      .findLast((one) => !["{}", own].includes(JSON.stringify(one)));
    if (credentials !== undefined && own !== "{}")
      add("other user", freshUnlessField({ ...call, headers: { ...call.headers, ...credentials } }), false);
    if (fields.length > 1) {
      // One of the fields may take only a few fixed values.
      add("one other value", freshUnlessField(this.changed(1, fields.slice(0, 1))));
      const without = (left: readonly string[]): Call =>
        withFields(call, Object.fromEntries(Object.entries(fieldsOf(call)!).filter(([name]) => !left.includes(name))));
      if (activity.steps.some(({ verb }) => /UPDATE|MODIFY/i.test(verb)))
        add("other fields", freshUnlessField(without(fields.slice(0, 1))), false, without(fields.slice(1)));
    }
    if (this.key !== undefined) add("fresh key", fresh(call));
    const named = namedRowsOf(this.request, this.before, this.after);
    const swapped = swappedCallOf(call, named);
    add("swapped ids", swapped && fresh(swapped));
    const siblings = siblingsOf(call, named, this.before);
    // A later state is worth another try if its rows are related in another way.
    const kind = `sibling row ${siblings[0]?.likeness}`;
    const sibling = isWanted(kind) ? yield* this.firstAccepted(siblings.map((one) => fresh(one.call))) : undefined;
    if (sibling !== undefined) variations.push({ name: "sibling row", kind, pair: [call, sibling], isSymmetric: true });
    return variations;
  }

  /** The first of these requests that succeeds and writes, or else the last one that was tried, so that the try is counted. */
  private *firstAccepted(calls: readonly Call[]): Experiment<Call | undefined> {
    const tried = calls.slice(0, maxSiblings);
    for (const other of tried.slice(0, -1)) {
      const execution = yield* serially([other, this.request.call]);
      if (isAccepted(execution, "o1")) return other;
    }
    return tried.at(-1);
  }

  /** The request with the nth other value for whatever it has stored from these fields. Undefined if that changes nothing. */
  private changed(nth: number, names: readonly string[]): Call | undefined {
    const { call, references } = this.request;
    const fields = fieldsOf(call) ?? {};
    const isStored = (value: string | number, name: string): boolean =>
      this.written.has(String(value)) && !references.some(({ input }) => input.name === name && input.value === value);
    const change = (value: string | number, name: string): unknown => (isStored(value, name) ? otherValue(value, nth) : value);
    const changed = { ...fields, ...Object.fromEntries(names.map((name) => [name, mapValues(fields[name], change, name)])) };
    return JSON.stringify(changed) === JSON.stringify(fields) ? undefined : withFields(call, changed);
  }

  /** Whether the request adds to a table that it has read, or changes a count or an amount. Nothing else can reach a limit. */
  private mayHaveLimit(): boolean {
    const { steps } = this.request.activity;
    const isAmount = (value: unknown): boolean => !Number.isNaN(amountOf(value));
    return differencesOfTables(this.after, this.before, () => strictEquality).some((one) =>
      one.kind === "length"
        ? one.found > one.expected && steps.some(({ reads, writes }) => writes.length === 0 && reads.includes(one.source))
        : isAmount(one.found) && isAmount(one.expected) && !this.isSent(one.found),
    );
  }

  private isSent(value: unknown): boolean {
    return [...scalarsOf(fieldsOf(this.request.call)).values()].flat().some((one) => String(one) === String(value));
  }

  /** Repeats the request until it is refused: as it is, and then with other values, which a unique name needs. */
  private *beforeLimit(fields: readonly string[]): Experiment<Variation | undefined> {
    const { call } = this.request;
    const makers = [() => call, ...(fields.length > 0 ? [(nth: number) => this.changed(nth, fields.slice(0, 1)) ?? call] : [])];
    for (const make of this.mayHaveLimit() ? makers : []) {
      const actions = Array.from({ length: maxRepetitions + 1 }, (_, nth) => ({
        id: `o${nth + 1}`,
        call: withFreshKey(make(nth), this.key, nth),
      }));
      // The request has already been sent twice.
      const isCopy = actions[1]!.call === call;
      if (isCopy && !isAccepted(yield* serially([call, call]), "o2")) continue;
      const execution = yield* execute({ actions, last: [] }, { isTrial: true });
      const times = actions.findIndex(({ id }) => !isAccepted(execution, id));
      if (times < 0 || execution.stop !== undefined || responseTo(execution, actions[times]!.id)?.status === 429)
        return undefined;
      if (times < 2) continue;
      const calls = actions.map((action) => action.call);
      const pair = [calls[times - 1]!, calls[times]!] as const;
      return { name: limitVariation, setUp: calls.slice(0, times - 1), pair, isSymmetric: true };
    }
    return undefined;
  }
}

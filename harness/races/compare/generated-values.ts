/**
 * Learns which values the app generates, by comparing two executions of one ordering that had other clocks, sequences, latencies and
 * random numbers. No name of a field plays a part.
 */

import { type Call, isRead, isSuccess, outcomeClassOf } from "../call.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import { areEqualBy, type Rule, type Span } from "./rules.ts";
import { differencesOfTables, type TableDifference } from "./tables.ts";
import { differencesBetween, isScalar, type Scalar, strictEquality, type ValueDifference } from "./values.ts";

/** In the response to the request `id`, whose operation is `source`, or in the table `source`. */
export type Difference =
  | TableDifference
  | ((
      | ValueDifference
      | { readonly kind: "status"; readonly field: ""; readonly found: number | undefined; readonly expected: number | undefined }
    ) & {
      readonly source: string;
      readonly id: string;
      readonly store?: undefined;
    });

export const placeOf = ({ source, field }: Pick<Difference, "source" | "field">): string =>
  field === "" ? source : `${source}: ${field}`;

export function spanOf({ stateAfterReads, tookMs }: Execution): Span {
  const untilMs = stateAfterReads?.clockMs ?? 0;
  return { fromMs: untilMs - tookMs, untilMs };
}

/** All that differs between two executions of the same sequence. Of a write before the end only the status counts, unless `withWrites`. */
export function rawDifferences(one: Execution, other: Execution, withWrites = false): Difference[] {
  const responses = [...one.attempts].flatMap(([id, { input }]): Difference[] => {
    const found = responseTo(one, id);
    const expected = responseTo(other, id);
    const call = input as Call;
    const isFinal = call.last === true;
    if (found?.status === 429 || expected?.status === 429 || (isRead(call) && !isFinal && !withWrites)) return [];
    if (outcomeClassOf(found) !== outcomeClassOf(expected))
      return [{ id, source: call.f, kind: "status", field: "", found: found?.status, expected: expected?.status }];
    if (!isSuccess(found) || !(isFinal || withWrites)) return [];
    return differencesBetween(found!.body, expected!.body, strictEquality).map((difference) => ({
      ...difference,
      id,
      source: call.f,
    }));
  });
  return [...responses, ...(one.state && other.state ? differencesOfTables(one.state, other.state, () => strictEquality) : [])];
}

/** A number or a name may be generated. A status, a length, a boolean, or a word such as "declined" says what happened. */
export function mayBeGenerated({ kind, found, expected }: Difference): boolean {
  const isWord = (value: unknown): boolean =>
    typeof value === "string" && /^(?:[a-z_ -]*[aeiou][a-z_ -]*|[A-Z_]{7,})$/.test(value);
  const isData = (value: unknown): boolean => typeof value === "string" || typeof value === "number";
  return kind === "value" && isData(found) && isData(expected) && !(isWord(found) && isWord(expected));
}

/** By how much each number in the value has changed, if nothing else has. */
function shiftsOf({ found, expected }: Difference): number[] {
  const [own = [], other = []] = [found, expected].map((value) => String(value).split(/(\d+)/));
  if (own.length !== other.length || own.some((part, i) => i % 2 === 0 && part !== other[i])) return [];
  return own.flatMap((part, i) => (part === other[i] ? [] : [Number(other[i]) - Number(part)]));
}

/** A Redis key or a URL whose last segment is generated stands for all that differ only there: "redis link:abc" for "redis link:*". */
export const familyOf = (source: string): string => source.replace(/(?<=[:/])[^:/]+$/, "*");

const strictness: readonly Rule["kind"][] = ["time", "reference", "stamped", "numbered", "any", "ignored"];

export class GeneratedValues {
  /** By place. */
  readonly rules: Map<string, Rule>;

  constructor(rules: Iterable<readonly [string, Rule]> = []) {
    this.rules = new Map(rules);
  }

  /**
   * Returns what differs in the responses and is more than a generated value. Nothing is learned then: where the app takes another sequence,
   * its numbers differ for that reason. `isIgnored`: by the user's settings.
   */
  learn(base: Execution, varied: Execution, isIgnored: (difference: Difference) => boolean): Difference[] {
    // What a read changes by reading, such as whether it came from a cache, is left out whatever it is.
    for (const [id, first] of varied.firstReads ?? []) {
      const second = responseTo(varied, id);
      if (!isSuccess(first) || !isSuccess(second)) continue;
      const source = varied.attempts.get(id)!.input.f;
      for (const one of differencesBetween(first!.body, second!.body, strictEquality)) {
        const difference = { ...one, id, source };
        if (mayBeGenerated(difference)) this.relax(difference, [spanOf(varied), spanOf(varied)]);
        else if (one.kind === "value") this.rules.set(placeOf(difference), { kind: "ignored" });
      }
    }
    const differences = rawDifferences(base, varied).filter(
      (one) => !isIgnored(one) && this.rules.get(placeOf(one))?.kind !== "ignored",
    );
    const unsteady = differences.filter((one) => one.store === undefined && !mayBeGenerated(one));
    if (unsteady.length > 0) return unsteady;
    // Rows that only one execution has are paired by chance, so nothing else is learned about their table.
    const uneven = new Set(
      differences.filter(({ kind, field }) => kind === "length" && field === "").map(({ source }) => source),
    );
    const pairOf = ({ found, expected }: Difference): string => `${found} ${expected}`;
    const isKey = (one: Difference): boolean => one.store === "sql" && base.state!.tables[one.source]?.key === one.field;
    const tablesOfKeys = new Map(
      differences
        .filter(isKey)
        .reverse()
        .map((one) => [pairOf(one), one.source]),
    );
    const shifts = new Set(differences.filter(isKey).flatMap(shiftsOf));
    const isInBoth = (source: string): boolean => source in base.state!.tables && source in varied.state!.tables;
    for (const one of differences) {
      if (uneven.has(one.source)) this.rules.set(isInBoth(one.source) ? one.source : familyOf(one.source), { kind: "ignored" });
      else if (!mayBeGenerated(one)) this.rules.set(placeOf(one), { kind: "ignored" });
      else
        this.relax(
          one,
          [spanOf(base), spanOf(varied)],
          one.store === "sql" && !isKey(one) ? tablesOfKeys.get(pairOf(one)) : undefined,
        );
      const rule = this.rules.get(placeOf(one));
      if (rule !== undefined && rule.kind !== "time" && !isKey(one) && shiftsOf(one).some((by) => shifts.has(by)))
        this.rules.set(placeOf(one), { ...rule, followsSequence: true });
    }
    return [];
  }

  /** Gives the place the strictest rule under which both values are equal. `table`: the one whose key changed in the same way. */
  private relax(difference: Difference, spans: readonly [Span, Span], table?: string): void {
    const { found, expected } = difference;
    if (!isScalar(found) || !isScalar(expected)) return;
    const known = this.rules.get(placeOf(difference));
    const fits = (rule: Rule | undefined): boolean =>
      rule?.kind === "reference" ? rule.table === table : areEqualBy(rule, found as Scalar, expected as Scalar, spans);
    if (fits(known)) return;
    const looser = strictness.slice(known === undefined ? 0 : strictness.indexOf(known.kind) + 1);
    // A single word that varies may be generated at random as a whole, and then need not look the same next time.
    const isWord = /^[\w-]+$/.test(String(found));
    const rules = looser
      .filter((kind) => !isWord || (kind !== "stamped" && kind !== "numbered"))
      .map((kind): Rule => (kind === "reference" ? { kind, table: table ?? "" } : { kind }));
    this.rules.set(placeOf(difference), rules.find(fits)!);
  }

  /** A message for each kind of place that is not compared exactly. */
  notes(): string[] {
    const texts: Readonly<Record<Rule["kind"], string | undefined>> = {
      time: "compared by their distance from the current time",
      reference: undefined,
      stamped: "compared without their times and tokens",
      numbered: "compared without their numbers",
      any: "not compared, because the app generates them",
      ignored: "not compared, because they differ between executions of one ordering or change when they are read",
    };
    return strictness.flatMap((kind) => {
      const places = [...this.rules].filter(([, rule]) => rule.kind === kind).map(([place]) => place);
      return places.length === 0 || texts[kind] === undefined ? [] : [`${texts[kind]}: ${listPlaces(places)}`];
    });
  }
}

/** "users (id, token), GET /me (token)". */
export function listPlaces(places: Iterable<string>): string {
  const fields = new Map<string, string[]>();
  for (const place of [...places].sort()) {
    const [source = "", field] = place.split(/: (.*)/s);
    fields.set(source, [...(fields.get(source) ?? []), ...(field === undefined ? [] : [field])]);
  }
  return [...fields].map(([source, names]) => (names.length === 0 ? source : `${source} (${names.join(", ")})`)).join(", ");
}

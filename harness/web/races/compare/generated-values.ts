/**
 * Learns which values the app generates, by comparing two executions of one ordering that had other clocks, sequences, latencies and
 * random numbers. Neither the name of a field nor the form of a value decides that. Rule: generated-value.
 */

import type { Observation } from "../../../observations/observation.ts";
import { type Call, isRead, isSuccess, outcomeClassOf } from "../call.ts";
import type { Experiment } from "../runner/runner.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import { type NamePattern, namePatternsOf, withJoinedTables } from "./generated-names.ts";
import { areEqualBy, type Rule, type Span, sharedShapeOf, templateOf } from "./rules.ts";
import { differencesOfTables, type TableDifference } from "./tables.ts";
import {
  type ComparedScalar,
  differencesBetween,
  type Equality,
  isScalar,
  keysIn,
  scalarsOf,
  strictEquality,
  type ValueDifference,
} from "./values.ts";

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

/** Where each of two objects has keys that the other lacks, those may be generated. Returns the keys that they share. */
const sharedKeysOf: NonNullable<Equality["fixedKeysOf"]> = (_, found, expected) => {
  const shared = Object.keys(found).filter((key) => Object.hasOwn(expected, key));
  return [found, expected].every((record) => Object.keys(record).length > shared.length) ? shared : undefined;
};

/**
 * All that differs between two executions of the same sequence. Of a write before the end only the status counts, unless `withWrites`.
 * `evidence`: what is known about generated keys and names.
 */
export function rawDifferences(one: Execution, other: Execution, withWrites = false, evidence?: GeneratedValues): Difference[] {
  const equalityOf = (source: string): Equality => ({
    ...strictEquality,
    fixedKeysOf: (field, found, expected) => evidence?.fixedKeysAt(source, field) ?? sharedKeysOf(field, found, expected),
  });
  const responses = [...one.attempts].flatMap(([id, { input }]): Difference[] => {
    const found = responseTo(one, id);
    const expected = responseTo(other, id);
    const call = input as Call;
    const isFinal = call.last === true;
    if (found?.status === 429 || expected?.status === 429 || (isRead(call) && !isFinal && !withWrites)) return [];
    if (outcomeClassOf(found) !== outcomeClassOf(expected))
      return [{ id, source: call.f, kind: "status", field: "", found: found?.status, expected: expected?.status }];
    if (!isSuccess(found) || !(isFinal || withWrites)) return [];
    return differencesBetween(found!.body, expected!.body, equalityOf(call.f)).map((difference) => ({
      ...difference,
      id,
      source: call.f,
    }));
  });
  const [state, otherState] = [one, other].map((execution) => (evidence?.joined(execution) ?? execution).state);
  return [...responses, ...(state && otherState ? differencesOfTables(state, otherState, equalityOf) : [])];
}

/** A number or a text may be generated. A status, a length, a boolean or null says what happened. */
function isData({ kind, found, expected }: Difference): boolean {
  return kind === "value" && [found, expected].every((value) => typeof value === "string" || typeof value === "number");
}

/** Two executions cannot tell a token of letters from an outcome such as "declined". Further repetitions can. */
const areWords = ({ found, expected }: Difference): boolean =>
  [found, expected].every((value) => typeof value === "string" && /^[\p{L}_ -]*$/u.test(value));

/** Whether two executions are enough to take the value for a generated one. */
export const mayBeGenerated = (difference: Difference): boolean => isData(difference) && !areWords(difference);

/** Whether the place has new values in every repetition, whereas an outcome would recur. Each list compares one repetition with the base. */
function isAlwaysNew(place: string, repetitions: readonly (readonly Difference[])[]): boolean {
  const lists = repetitions.map((differences) => differences.filter((one) => placeOf(one) === place));
  const values = [lists.flat().map(({ found }) => found), ...lists.map((list) => list.map(({ expected }) => expected))];
  const all = values.flatMap((some) => [...new Set(some)]);
  return lists.length > 1 && lists.every((list) => list.length > 0 && list.every(isData)) && new Set(all).size === all.length;
}

/** The writes of each request, without their values. */
const writesOf = ({ activities }: Execution): string =>
  JSON.stringify(
    [...activities.values()]
      .map(({ steps }) =>
        steps.filter(({ writes }) => writes.length > 0).map(({ verb, kind, writes }) => [verb, kind === "sql" && writes]),
      )
      .filter(({ length }) => length > 0),
  );

/** By how much each number in the value has changed, if nothing else has. */
function shiftsOf({ found, expected }: Difference): number[] {
  const [own = [], other = []] = [found, expected].map((value) => String(value).split(/(\d+)/));
  if (own.length !== other.length || own.some((part, i) => i % 2 === 0 && part !== other[i])) return [];
  return own.flatMap((part, i) => (part === other[i] ? [] : [Number(other[i]) - Number(part)]));
}

/** A Redis key or a URL whose last segment is generated stands for all that differ only there: "redis link:abc" for "redis link:*". */
export const familyOf = (source: string): string => source.replace(/(?<=[:/])[^:/]+$/, "*");

const strictness: readonly Rule["kind"][] = ["time", "reference", "stamped", "numbered", "templated", "any", "ignored"];
/** Those that are made to tell a word from a token. */
const variations = [1, 2, 3, 4];
/** A place with more kinds of text is not compared. */
const maxTemplates = 50;
/** A longer text, such as a page, gets no shape, since each is kept whole. */
const maxShapeLength = 2_000;

const responsePlaceOf = (f: string): string => `the response to ${f}`;

export class GeneratedValues {
  /** By place. */
  readonly rules: Map<string, Rule>;

  constructor(rules: Iterable<readonly [string, Rule]> = []) {
    this.rules = new Map(rules);
  }

  /** If some keys of the objects at a place are generated: the keys that are not. Rule: generated-key. */
  fixedKeysAt(source: string, field: string): readonly string[] | undefined {
    return this.rules.get(placeOf({ source, field: keysIn(field) }))?.fixedKeys;
  }

  /** Whether a repetition has shown that a field in the response to a write keeps its value, as an id from the app's own counter does. */
  isRepeatable(f: string, field: string): boolean {
    const rule = this.rules.get(responsePlaceOf(f));
    return rule?.kind === "write-response" && !rule.changingFields.includes(field);
  }

  get namePatterns(): NamePattern[] {
    return [...this.rules.values()].flatMap((rule) =>
      rule.kind === "name-pattern" ? [[rule.pattern, rule.fixedNames] as const] : [],
    );
  }

  /** The execution with one table for all Redis keys or outgoing calls whose names differ only in a generated segment. Rule: generated-name. */
  joined(execution: Execution): Execution {
    const { namePatterns } = this;
    if (namePatterns.length === 0) return execution;
    const [state, stateAfterReads] = [execution.state, execution.stateAfterReads].map(
      (snapshot) => snapshot && withJoinedTables(snapshot, namePatterns),
    );
    return { ...execution, state, stateAfterReads };
  }

  /**
   * Repeats an execution with a variation, and with further ones if only those can tell a token from a word. Returns what `learn` does.
   * `repeat` executes the sequence of `base` again.
   */
  *learnByRepeating(
    base: Execution,
    repeat: (variation: number) => Experiment<Execution>,
    isIgnored: (difference: Difference) => boolean,
    variation = 1,
  ): Experiment<Difference[]> {
    const varied = yield* repeat(variation);
    if (base.stop !== undefined || varied.stop !== undefined) return [];
    this.learnNames(base, varied);
    const isOpen = (one: Difference): boolean => isData(one) && areWords(one) && !this.rules.has(placeOf(one)) && !isIgnored(one);
    const further: Execution[] = [];
    if (rawDifferences(base, varied, false, this).some(isOpen))
      for (const other of variations) if (other !== variation) further.push(yield* repeat(other));
    return this.learn(base, varied, isIgnored, further);
  }

  /**
   * Returns what differs in the responses and is more than a generated value. Nothing is learned then: where the app takes another sequence,
   * its numbers differ for that reason. `isIgnored`: by the user's settings. `further`: more repetitions, if there are any.
   */
  learn(
    base: Execution,
    varied: Execution,
    isIgnored: (difference: Difference) => boolean,
    further: readonly Execution[] = [],
  ): Difference[] {
    this.learnNames(base, varied);
    this.learnWriteResponses(base, varied);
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
    const repetitions = [varied, ...further].map((other) => rawDifferences(base, other, false, this));
    const differences = repetitions[0]!.filter((one) => !isIgnored(one) && this.rules.get(placeOf(one))?.kind !== "ignored");
    // Rule: recurring-word.
    const isGenerated = (one: Difference): boolean =>
      mayBeGenerated(one) || (isData(one) && (this.rules.has(placeOf(one)) || isAlwaysNew(placeOf(one), repetitions)));
    const unsteady = differences.filter((one) => one.store === undefined && !isGenerated(one));
    // A word is a mere choice, such as a colour, if no repetition has other statuses, lengths or writes.
    const isSteady =
      further.length > 0 &&
      repetitions.flat().every((one) => isData(one) || isIgnored(one)) &&
      [varied, ...further].every((other) => writesOf(other) === writesOf(base));
    if (unsteady.length > 0 && !isSteady) return unsteady;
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
    const isInBoth = (source: string): boolean => [base, varied].every((one) => source in this.joined(one).state!.tables);
    for (const one of differences) {
      const knownKeys = this.rules.get(placeOf(one))?.fixedKeys ?? [];
      if (uneven.has(one.source)) this.rules.set(isInBoth(one.source) ? one.source : familyOf(one.source), { kind: "ignored" });
      else if (unsteady.includes(one)) this.rules.set(placeOf(one), { kind: "any", isChoice: true });
      else if (!isGenerated(one)) this.rules.set(placeOf(one), { kind: "ignored" });
      else
        this.relax(
          one,
          [spanOf(base), spanOf(varied)],
          one.store === "sql" && !isKey(one) ? tablesOfKeys.get(pairOf(one)) : undefined,
        );
      this.learnShape(one);
      const rule = this.rules.get(placeOf(one));
      if (rule !== undefined && one.kind === "value" && one.fixedKeys !== undefined)
        this.rules.set(placeOf(one), { ...rule, fixedKeys: [...new Set([...knownKeys, ...one.fixedKeys])] });
      else if (rule !== undefined && rule.kind !== "time" && !isKey(one) && shiftsOf(one).some((by) => shifts.has(by)))
        this.rules.set(placeOf(one), { ...rule, followsSequence: true });
    }
    return [];
  }

  /** Learns which segments of Redis keys and URLs differ between two executions of one ordering. */
  learnNames({ state }: Execution, { state: varied }: Execution): void {
    for (const [pattern, fixedNames] of state && varied ? namePatternsOf(state, varied, this.namePatterns) : [])
      this.rules.set(`the names ${pattern}`, { kind: "name-pattern", pattern, fixedNames });
  }

  private learnWriteResponses(base: Execution, varied: Execution): void {
    for (const [id, { input }] of base.attempts) {
      const [response, repeated] = [responseTo(base, id), responseTo(varied, id)];
      if (isRead(input) || !isSuccess(response) || !isSuccess(repeated)) continue;
      const known = this.rules.get(responsePlaceOf(input.f));
      const changing = new Set(known?.kind === "write-response" ? known.changingFields : []);
      const others = scalarsOf(repeated!.body);
      for (const [field, values] of scalarsOf(response!.body))
        if (String(values) !== String(others.get(field))) changing.add(field);
      this.rules.set(responsePlaceOf(input.f), { kind: "write-response", changingFields: [...changing] });
    }
  }

  private learnShape(difference: Difference): void {
    const rule = this.rules.get(placeOf(difference));
    const [found, expected] = [String(difference.found), String(difference.expected)];
    if (rule === undefined || !["stamped", "numbered", "templated"].includes(rule.kind) || found.length > maxShapeLength) return;
    const shapes = new Set([...(rule.shapes ?? []), sharedShapeOf(found, expected) ?? []].flat());
    if (shapes.size > 0 && shapes.size <= maxTemplates) this.rules.set(placeOf(difference), { ...rule, shapes: [...shapes] });
  }

  /** Gives the place the strictest rule under which both values are equal. `table`: the one whose key changed in the same way. */
  private relax(difference: Difference, spans: readonly [Span, Span], table?: string): void {
    const { found, expected } = difference;
    if (!isScalar(found) || !isScalar(expected)) return;
    const known = this.rules.get(placeOf(difference));
    const fits = (rule: Rule | undefined): boolean =>
      rule?.kind === "reference"
        ? rule.table === table
        : areEqualBy(rule, found as ComparedScalar, expected as ComparedScalar, spans);
    if (fits(known)) return;
    // A single word that varies may be generated at random as a whole, and then need not look the same next time.
    const isText = typeof found === "string" && typeof expected === "string" && !/^[\w-]+$/.test(found);
    const template = isText ? templateOf(found, expected) : undefined;
    const templates = known?.kind === "templated" ? known.templates : [];
    const isNumbered = known?.kind === "numbered" || (known?.kind === "templated" && known.isNumbered === true);
    const candidates: readonly Rule[] = [
      { kind: "time" },
      { kind: "reference", table: table ?? "" },
      ...(isText ? ([{ kind: "stamped" }, { kind: "numbered" }] as const) : []),
      ...(template && templates.length < maxTemplates
        ? [{ kind: "templated", templates: [...templates, template], isNumbered } as const]
        : []),
      { kind: "any" },
    ];
    // A place keeps the kind "templated" when it gets another template.
    const from = known === undefined ? 0 : strictness.indexOf(known.kind) + Number(known.kind !== "templated");
    this.rules.set(placeOf(difference), candidates.find((rule) => strictness.indexOf(rule.kind) >= from && fits(rule))!);
  }

  /** A message for each kind of place that is not compared exactly. */
  notes(): string[] {
    const texts: Readonly<Partial<Record<Rule["kind"], string>>> = {
      time: "compared by their distance from the current time",
      stamped: "compared without their times and tokens",
      numbered: "compared without their numbers",
      templated: "compared without their generated words",
      any: "not compared, because the app generates them",
      ignored: "not compared, because they differ between executions of one ordering or change when they are read",
    };
    const placesWith = (test: (rule: Rule) => boolean): string[] =>
      [...this.rules].filter(([, rule]) => test(rule)).map(([place]) => place);
    return strictness.flatMap((kind) => {
      const places = placesWith((rule) => rule.kind === kind && rule.isChoice !== true);
      return places.length === 0 || texts[kind] === undefined ? [] : [`${texts[kind]}: ${listPlaces(places)}`];
    });
  }

  observations(): Observation[] {
    const choices = [...this.rules].filter(([, { isChoice }]) => isChoice === true).map(([place]) => place);
    const text = `a race that shows only in ${listPlaces(choices)}, which has a word that the app picks by chance`;
    return choices.length === 0 ? [] : [{ code: "uncompared-word", text, times: 0 }];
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

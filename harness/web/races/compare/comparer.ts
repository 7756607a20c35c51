/** Compares what an execution left behind with what a serial one left: the final responses, the databases and the outgoing calls. */

import type { Snapshot } from "../../../check/checkers/instruments.ts";
import { type Call, isRead, isRecord, isSuccess, outcomeClassOf } from "../call.ts";
import { type Execution, responseTo } from "../runner/sequence.ts";
import { isListed, isNamed, type Settings } from "../settings.ts";
import { isEnabled } from "../test-kinds.ts";
import { duplicatesInResponses, duplicatesInTables } from "./duplicates.ts";
import { type Difference, familyOf, type GeneratedValues, placeOf, spanOf } from "./generated-values.ts";
import { type Certainty, Renumbering } from "./renumbering.ts";
import { areEqualBy, timeOf } from "./rules.ts";
import { differencesOfTables, rowsOf } from "./tables.ts";
import { type ComparedScalar, differencesBetween, type Equality, isScalar, strictEquality } from "./values.ts";

export interface Comparison {
  readonly differences: Difference[];
  /** Differences that other ids would explain, although nothing shows that the values are ids. */
  readonly doubts: Difference[];
}

/** Whether two values at a place are one id, which two executions have numbered differently. */
type IdEquality = (source: string, field: string, found: ComparedScalar, expected: ComparedScalar) => boolean;

/** Why doubts allow no verdict, as a clause that follows "because". */
export const describeDoubts = (doubts: readonly Difference[]): string =>
  `${placeOf(doubts[0]!)} has its values in another order, which is harmless if they are ids from a counter, but not if they are counts or amounts`;

export class Comparer {
  /** The places in databases that the final reads have changed, such as a cache or the time of the last visit. They are not compared. */
  readonly writtenByReads = new Set<string>();
  private readonly settings: Settings;
  private readonly evidence: GeneratedValues;
  /** The executions whose final reads have been examined, each with the number of name patterns that were known then. */
  private readonly seen = new WeakMap<Execution, number>();

  constructor(settings: Settings, evidence: GeneratedValues) {
    this.settings = settings;
    this.evidence = evidence;
  }

  /** Whether the user has listed the field, a field around it, or its table under `ignore`. */
  isListedAsIgnored({ source, field }: Pick<Difference, "source" | "field">): boolean {
    const names = field === "" ? [] : field.split(".");
    const paths = [source, ...names.map((_, i) => [source, ...names.slice(0, i + 1)].join("."))];
    return paths.some((path) => isNamed(this.settings.ignore, path));
  }

  /** Whether a repetition has shown that a column holds the keys of this table. */
  isReferenced(table: string): boolean {
    return [...this.evidence.rules.values()].some((rule) => rule.kind === "reference" && rule.table === table);
  }

  /** Only the final reads. `calls`: by id. */
  differencesOfReads(
    found: Execution,
    expected: Execution,
    calls: ReadonlyMap<string, Call>,
    isSameId?: IdEquality,
  ): Difference[] {
    return [...calls].flatMap(([id, call]): Difference[] => {
      const own = responseTo(found, id);
      const other = responseTo(expected, id);
      if (call.last !== true || own === undefined || own.status === 429 || (!isRead(call) && own.status >= 500)) return [];
      // It names something that only a response of the other execution showed.
      if (isRead(call) && expected.stop === undefined && !expected.attempts.has(id)) return [];
      const source = call.f;
      if (outcomeClassOf(own) !== outcomeClassOf(other))
        return [{ id, source, kind: "status", field: "", found: own.status, expected: other?.status }];
      if (!isSuccess(own)) return [];
      return differencesBetween(own.body, other!.body, this.equalityOf(source, found, expected, isSameId)).map((one) => ({
        ...one,
        id,
        source,
      }));
    });
  }

  /** What `compare` finds, without its doubts. */
  differences(found: Execution, expected: Execution, calls: ReadonlyMap<string, Call>, mayHaveGaps: boolean): Difference[] {
    return this.compare(found, expected, calls, mayHaveGaps).differences;
  }

  /** Differences in responses come first. `mayHaveGaps`: a request was lost or refused, and may have used up an id. */
  compare(observed: Execution, serial: Execution, calls: ReadonlyMap<string, Call>, mayHaveGaps: boolean): Comparison {
    for (const execution of [observed, serial]) this.noteWritesOfReads(execution);
    const [found, expected] = [this.evidence.joined(observed), this.evidence.joined(serial)];
    let certain = this.differencesOfContents(found, expected, calls);
    let differences = certain;
    if (certain.length > 0) {
      const renumbering = new Renumbering([found, expected], calls, this.evidence, mayHaveGaps);
      const withMappings = (certainty: Certainty): Difference[] =>
        this.differencesOfContents(found, expected, calls, (...values) => renumbering.isSameId(...values, certainty));
      if (renumbering.hasMappings) certain = withMappings("certain");
      differences = renumbering.hasMappings && certain.length > 0 ? withMappings("likely") : certain;
      differences = differences.filter((one) => !renumbering.areExchanged(one));
    }
    const places = new Set(differences.map(placeOf));
    const doubts = certain.filter((one) => !places.has(placeOf(one)));
    if (differences.length > 0) return { differences, doubts };
    const duplicates = [...duplicatesInTables(found, expected, this.evidence), ...duplicatesInResponses(found, expected, calls)];
    return {
      differences: duplicates.filter(({ source, field }) => !this.isIgnored(source, field) && !this.isIgnored(source, "")),
      doubts,
    };
  }

  /** Adds what the final reads of this execution have changed to `writtenByReads`. Rule: written-by-reads. */
  noteWritesOfReads(execution: Execution): void {
    const patternCount = this.evidence.namePatterns.length;
    if (this.seen.get(execution) === patternCount) return;
    this.seen.set(execution, patternCount);
    const { state, stateAfterReads } = this.evidence.joined(execution);
    if (state === undefined || stateAfterReads === undefined) return;
    for (const one of differencesOfTables(stateAfterReads, state, () => strictEquality)) this.writtenByReads.add(placeOf(one));
  }

  private differencesOfContents(
    found: Execution,
    expected: Execution,
    calls: ReadonlyMap<string, Call>,
    isSameId?: IdEquality,
  ): Difference[] {
    const inTables =
      found.state && expected.state
        ? differencesOfTables(found.state, expected.state, (table) => this.equalityOf(table, found, expected, isSameId))
        : [];
    // A reference differs as soon as the row that it leads to does, so it explains least.
    const isReference = (one: Difference): number => Number(this.evidence.rules.get(placeOf(one))?.kind === "reference");
    return [
      ...this.differencesOfReads(found, expected, calls, isSameId),
      ...inTables.sort((a, b) => isReference(a) - isReference(b)),
    ];
  }

  private isIgnored(source: string, field: string): boolean {
    const place = placeOf({ source, field });
    return (
      this.writtenByReads.has(place) ||
      [place, familyOf(source)].some((one) => this.evidence.rules.get(one)?.kind === "ignored") ||
      this.isListedAsIgnored({ source, field })
    );
  }

  private equalityOf(source: string, found: Execution, expected: Execution, isSameId?: IdEquality): Equality {
    const { ordered } = this.settings;
    // Where clocks cannot be set ahead, no variation shows which values follow them. Rule: real-clock.
    const mayBeTime = found.state?.can.controlTime === false;
    const spans = Number.isFinite(found.firstFaultUs) ? undefined : ([spanOf(found), spanOf(expected)] as const);
    return {
      isIgnored: (field) => this.isIgnored(source, field),
      isOrdered: (field) =>
        !Object.hasOwn(found.state?.tables ?? {}, source) &&
        (isNamed(ordered, field) || (field === "" && isListed(ordered, source))),
      fixedKeysOf: (field) => this.evidence.fixedKeysAt(source, field),
      areEqual: (field, own, other) => {
        if (own !== other && isSameId?.(source, field, own, other) === true) return true;
        const rule = this.evidence.rules.get(placeOf({ source, field }));
        if (rule === undefined && isEnabled(this.settings, "background") && areTimesOfStart(own, other)) return true;
        if (nameReplicas(found.state?.hostNames ?? [], own, other)) return true;
        if (rule === undefined && mayBeTime && typeof own === "string" && Number.isNaN(Number(own)))
          return areEqualBy({ kind: "time" }, own, other, spans);
        if (rule?.kind !== "reference" || own == null || other == null) return areEqualBy(rule, own, other, spans);
        return this.contentsOf(found.state!, rule.table, own) === this.contentsOf(expected.state!, rule.table, other);
      },
    };
  }

  /** The columns of the row with this key that are compared exactly; undefined if there is no such row. */
  private contentsOf({ tables }: Snapshot, name: string, key: ComparedScalar): string | undefined {
    const table = tables[name];
    if (table === undefined || this.isIgnored(name, "")) return "";
    let index = indexes.get(table);
    if (index === undefined) {
      index = new Map(
        rowsOf(table)
          .filter(isRecord)
          .map((row) => [String(row[table.key!]), row]),
      );
      indexes.set(table, index);
    }
    const row = index.get(String(key));
    const isExact = ([field, value]: [string, unknown]): boolean =>
      isScalar(value) &&
      !/^[[{]/.test(String(value)) &&
      !this.isIgnored(name, field) &&
      !this.evidence.rules.has(placeOf({ source: name, field }));
    return (
      row &&
      JSON.stringify(
        Object.entries(row)
          .filter(isExact)
          .map(([, value]) => (typeof value === "number" ? value.toPrecision(11) : value)),
      )
    );
  }
}

/** A queue library stamps rows while it starts. No variation shows that, since a rewind restores them, but two starts differ by a moment. Rule: time-of-start. */
function areTimesOfStart(own: ComparedScalar, other: ComparedScalar): boolean {
  const [first, second] = [own, other].map((value) => (/:\d\d\.\d/.test(String(value)) ? timeOf(value) : undefined));
  return first !== undefined && second !== undefined && Math.abs(first - second) < 5_000;
}

/** Whether two values name replicas of one role, as a column does that records which worker took a job. They may include a process id. Rule: replica-name. */
function nameReplicas(hostNames: readonly string[], own: ComparedScalar, other: ComparedScalar): boolean {
  if (typeof own !== "string" || typeof other !== "string") return false;
  const [first, second] = [own, other].map((text) => hostNames.find((name) => text.includes(name)));
  return first !== undefined && second !== undefined && first !== second && own.replace(/\d+/g, "") === other.replace(/\d+/g, "");
}

/** The rows of a table by their keys. */
const indexes = new WeakMap<object, Map<string, Readonly<Record<string, unknown>>>>();

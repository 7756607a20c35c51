/** Measures runs in virtual time, and checks the results against a scenario's limits. */

import { type Checker, valid } from "../../check/checkers/checker.ts";
import { type Disruption, judgedFailures, type Sample, type WriteCounts } from "../../check/servers/disruptions.ts";
import { isBound, isCount, limitName } from "../../scenario/index.ts";
import { countOf } from "../../text/count.ts";
import { formatUs } from "../../text/units.ts";
import type { FigureName, Limit } from "../../worlds/scenario.ts";
import { Histogram, type HistogramData } from "./histogram.ts";

/** One run's values of each figure, in microseconds (messages: a number). A figure may have none, one or many. */
export type Figures = Readonly<Record<"failover" | "unavailable" | "latency" | "messages", readonly number[]>> & {
  /** Only where the check bounded-staleness measured it. */
  readonly staleness?: readonly number[];
  /** Only for a simulated app with `old`. */
  readonly blocked?: readonly number[];
};

/** What is known of an operation for this. */
export interface TimedOperation {
  readonly outcome: "open" | "ok" | "fail" | "info";
  readonly invokedAtUs: number;
  /** When it returned, or the client gave up; Infinity when neither happened. */
  readonly returnedAtUs: number;
  /** When the client gave up, in a recorded history. */
  readonly infoAtUs?: number;
}

/**
 * `operations` with the final requests; `effectsAtUs`: when each fault first had an effect, without those that are no more than the network.
 *
 * failover: from there to the next response (ok or fail), for each fault. unavailable: the longest time, of a run, in which operations were
 * open and none got a response; a client that gives up does not end it, its next operation goes on with it. latency: from
 * invocation to ok. messages: all of the run for each completed operation.
 */
export function figuresOf(
  operations: readonly TimedOperation[],
  messages: number,
  effectsAtUs: Iterable<number>,
  endUs: number,
): Figures {
  const responseTimes = operations.filter(hasResponse).map(({ returnedAtUs }) => returnedAtUs);
  responseTimes.sort((a, b) => a - b);
  const failover = [...effectsAtUs].flatMap((atUs) => {
    const next = responseTimes.find((response) => response >= atUs);
    return next === undefined ? [] : [next - atUs];
  });
  return {
    failover,
    unavailable: [unavailable(operations, endUs)],
    latency: operations
      .filter(({ outcome }) => outcome === "ok")
      .map(({ invokedAtUs, returnedAtUs }) => returnedAtUs - invokedAtUs),
    messages: responseTimes.length === 0 ? [] : [messages / responseTimes.length],
  };
}

function hasResponse({ outcome }: TimedOperation): boolean {
  return outcome === "ok" || outcome === "fail";
}

/** Counts only while something is open, from one response to the next. */
function unavailable(operations: readonly TimedOperation[], endUs: number): number {
  // Time and kind are one number, as numbers are sorted many times faster than pairs.
  const [response, over, opening] = [0, 1, 2];
  const changes = new Float64Array(2 * operations.length);
  for (const [i, operation] of operations.entries()) {
    changes[2 * i] = 4 * operation.invokedAtUs + opening;
    changes[2 * i + 1] =
      4 * Math.min(operation.infoAtUs ?? operation.returnedAtUs, endUs) + (hasResponse(operation) ? response : over);
  }
  let [open, since, sum, longest] = [0, 0, 0, 0];
  for (const change of changes.sort()) {
    const atUs = Math.floor(change / 4);
    const what = change - 4 * atUs;
    if (open > 0) sum += atUs - since;
    since = atUs;
    open += what === opening ? 1 : -1;
    longest = Math.max(longest, sum);
    if (what === response) sum = 0;
  }
  return longest;
}

/** The value of `writes-resume` if writes never resumed. It exceeds every limit, and unlike Infinity it survives JSON. */
export const neverUs = Number.MAX_SAFE_INTEGER;

type RunWrites = Pick<WriteCounts, "lost" | "repeated">;

/** One value of a figure. `row`: the label of the standard disruption that has it. */
interface Measurement {
  readonly figure: FigureName;
  readonly value: number;
  readonly row?: string;
  /** The name of that row, for a figure whose limit applies only to some. */
  readonly name?: string;
  /** Set if the value counts from the fault's end, and so is less than the table shows. */
  readonly isAfterFault?: true;
}

/**
 * One run's values for the limits on its table. A row that was not tested has none, and losses count only if there was something to
 * lose. `inRun`: all writes that the run has lost or repeated. Those that belong to no row are a value of their own.
 */
export function disruptionFigures(rows: readonly Disruption[], inRun?: RunWrites): Measurement[] {
  const measurements: Measurement[] = [];
  let elsewhere = inRun?.lost ?? 0;
  let repeatedElsewhere = inRun?.repeated ?? 0;
  for (const disruption of rows) {
    const { label: row, resumption, writes, requests, afterFaultUs } = disruption;
    if (resumption.kind === "untested") continue;
    const isAfterFault = afterFaultUs !== undefined && resumption.kind !== "never";
    const figure = requests === undefined ? "writes-resume" : "requests-resume";
    measurements.push({ figure, value: downtimeUs(disruption), row, ...(isAfterFault && { isAfterFault }) });
    if (requests !== undefined) {
      const value = judgedFailures(disruption)!;
      const isPart = (requests.failedAfterFault ?? requests.failed) < requests.failed;
      measurements.push({ figure: "failed-requests", value, row, ...(isPart && { isAfterFault: true }) });
      measurements.push({ figure: "no-failures-in", value: requests.failed, row, name: disruption.name });
    }
    if (writes === undefined || writes.acknowledged === 0) continue;
    measurements.push({ figure: "lost-writes", value: writes.lost, row });
    elsewhere -= writes.lost;
    if (writes.repeated === undefined) continue;
    measurements.push({ figure: "repeated-writes", value: writes.repeated, row });
    repeatedElsewhere -= writes.repeated;
  }
  if (elsewhere > 0) measurements.push({ figure: "lost-writes", value: elsewhere });
  if (repeatedElsewhere > 0) measurements.push({ figure: "repeated-writes", value: repeatedElsewhere });
  return measurements;
}

/** Returns whether the limit judges the row of this name. */
export function appliesTo({ rows }: Pick<Limit, "rows">, name = ""): boolean {
  return rows?.some((entry) => name === entry || name.slice(0, name.lastIndexOf(":")) === entry) ?? true;
}

/** Returns whether the limit `no-failures-in` lists the row. */
export function allowsNoFailure({ name }: { readonly name: string }, limits: readonly Limit[]): boolean {
  return limits.some((limit) => limit.figure === "no-failures-in" && appliesTo(limit, name));
}

/** Returns whether these rows exceed a limit, whatever other runs measure. See `disruptionFigures`. */
export function exceedsLimit(limits: readonly Limit[], rows: readonly Disruption[], inRun?: RunWrites): boolean {
  return disruptionFigures(rows, inRun).some(({ figure, value, name }) =>
    limits.some((limit) => limit.figure === figure && limit.quantile === "max" && appliesTo(limit, name) && value > limit.most),
  );
}

/** The time of a row that `writes-resume` or `requests-resume` judges, in µs. */
export function downtimeUs({ resumption, afterFaultUs }: Sample): number {
  if (resumption.kind === "uninterrupted" || resumption.kind === "untested") return 0;
  return resumption.kind === "never" ? neverUs : (afterFaultUs ?? resumption.afterUs);
}

/** How many distinct values of a figure are kept exactly. With more, quantiles are accurate to one part in 128. */
const maxExact = 20_000;
/** Messages for each response have fractions. */
const scale = 1_000;

/** How often each value came: exactly, until there are too many different ones. */
class Values {
  count = 0;
  private exact: Map<number, number> | undefined = new Map();
  private readonly rough = new Histogram();

  add(value: number, times = 1): void {
    this.count += times;
    if (this.exact === undefined) {
      this.rough.add(Math.ceil(value * scale), times);
      return;
    }
    this.exact.set(value, (this.exact.get(value) ?? 0) + times);
    if (this.exact.size <= maxExact) return;
    const { exact } = this;
    this.exact = undefined;
    this.count -= [...exact.values()].reduce((sum, each) => sum + each, 0);
    for (const [each, often] of exact) this.add(each, often);
  }

  /** The least value that this share of all values does not exceed. */
  at(percent: number): number | undefined {
    if (this.count === 0) return undefined;
    if (this.exact === undefined) return this.rough.at(percent) / scale;
    let left = Math.ceil((this.count * percent) / 100);
    for (const [value, times] of [...this.exact].sort(([a], [b]) => a - b)) {
      left -= times;
      if (left <= 0) return value;
    }
    return undefined;
  }

  merge({ exact, rough }: ValuesData): void {
    for (const [value, times] of exact ?? []) this.add(value, times);
    if (rough === undefined) return;
    const before = this.exact ?? [];
    this.exact = undefined;
    for (const [value, times] of before) this.rough.add(Math.ceil(value * scale), times);
    this.rough.merge(rough);
    this.count += rough.buckets.reduce((sum, [, times]) => sum + times, 0);
  }

  data(): ValuesData {
    return this.exact === undefined ? { rough: this.rough.data() } : { exact: [...this.exact].sort(([a], [b]) => a - b) };
  }
}

interface ValuesData {
  readonly exact?: readonly (readonly [number, number])[];
  readonly rough?: HistogramData;
}

interface Worst extends Omit<Measurement, "figure"> {
  readonly seed: number;
}

/** The limited figures of some runs as plain data. */
export interface FiguresData {
  readonly values: readonly (readonly [FigureName, ValuesData])[];
  readonly worst: readonly (readonly [FigureName, Worst])[];
  /** How many values were above each limit. */
  readonly above: readonly number[];
}

/** The limited figures of a campaign. Its room does not grow with the runs, and whether a limit is exceeded stays exact. */
export class FigureTotals {
  private readonly limits: readonly Limit[];
  private readonly values = new Map<FigureName, Values>();
  private readonly worst = new Map<FigureName, Worst>();
  private readonly above: number[];

  constructor(limits: readonly Limit[]) {
    this.limits = limits;
    this.above = limits.map(() => 0);
    for (const { figure } of limits) this.values.set(figure, new Values());
  }

  add(seed: number, figures: Partial<Record<FigureName, readonly number[]>>): void {
    for (const [figure, all] of this.values) {
      for (const value of figures[figure] ?? []) {
        all.add(value);
        this.consider(figure, { value, seed });
      }
    }
    for (const value of figures.staleness ?? []) this.consider("staleness", { value, seed });
    for (const value of figures.blocked ?? []) this.consider("blocked", { value, seed });
    for (const [i, { figure, most }] of this.limits.entries())
      for (const value of figures[figure] ?? []) if (value > most) this.above[i]!++;
  }

  /** See `disruptionFigures`. */
  addDisruptions(seed: number, rows: readonly Disruption[], inRun?: RunWrites): void {
    for (const { figure, name, ...measured } of disruptionFigures(rows, inRun)) {
      if (!this.limits.some((limit) => limit.figure === figure && appliesTo(limit, name))) continue;
      // Of equal values the first is kept, so the worst has its row.
      this.consider(figure, { ...measured, seed });
      this.add(seed, { [figure]: [measured.value] });
    }
  }

  merge({ values, worst, above }: FiguresData): void {
    for (const [figure, all] of values) this.values.get(figure)!.merge(all);
    for (const [figure, one] of worst) this.consider(figure, one);
    for (const [i, times] of above.entries()) this.above[i]! += times;
  }

  data(): FiguresData {
    return {
      values: [...this.values].map(([figure, all]) => [figure, all.data()] as const),
      worst: [...this.worst],
      above: [...this.above],
    };
  }

  /** Of several that are equally bad, the lowest seed's. */
  private consider(figure: FigureName, one: Worst): void {
    const { value, seed } = one;
    const worst = this.worst.get(figure);
    if (worst === undefined || value > worst.value || (value === worst.value && seed < worst.seed)) this.worst.set(figure, one);
  }

  /** By the limit's name: what it came to. A figure without any value has none. Staleness needs no limit, as it is asked for by its check. */
  figures(): Readonly<Record<string, number>> {
    const reached = this.limits.map((limit) => [limitName(limit), this.value(limit)] as const);
    reached.push(["staleness", this.worst.get("staleness")?.value], ["blocked", this.worst.get("blocked")?.value]);
    return Object.fromEntries(reached.filter((entry): entry is [string, number] => entry[1] !== undefined));
  }

  /** A sentence about the first limit that was exceeded. */
  exceeded(): string | undefined {
    return this.excesses()[0];
  }

  /** A sentence for each limit that was exceeded. */
  excesses(): string[] {
    return this.limits.flatMap((limit, i) => {
      if (isBound(limit)) return [];
      const { figure, quantile, most } = limit;
      const { count } = this.values.get(figure)!;
      const within = quantile === "max" ? count : Math.ceil((count * Number(quantile.slice(1))) / 100);
      if (count - this.above[i]! >= within) return [];
      const { value, seed, row, isAfterFault } = this.worst.get(figure)!;
      if (limit.rows !== undefined)
        return `${countOf(value, "request")} failed in the row "${row}" (seed ${seed}), which is listed under ${figure}`;
      const peak = quantile === "max" ? `at seed ${seed}` : `the worst was ${amount(figure, value)}, at seed ${seed}`;
      let where =
        figure === "lost-writes" || figure === "repeated-writes" ? `in the run of seed ${seed}` : `(of ${count} values; ${peak})`;
      if (row !== undefined) where = `${isAfterFault ? "from the fault's end " : ""}in the row "${row}" (seed ${seed})`;
      return `${limitName(limit)} was ${amount(figure, this.value(limit)!)} ${where}, and the limit is ${amount(figure, most)}`;
    });
  }

  private value({ figure, quantile }: Limit): number | undefined {
    if (quantile === "max") return this.worst.get(figure)?.value;
    return this.values.get(figure)!.at(Number(quantile.slice(1)));
  }
}

/** A limit bounds a quantile over all runs, so this checker judges the figures of a campaign instead of one recording. */
export const limits: Checker<FigureTotals> = {
  name: "limits",
  demands: "Each figure that the scenario limits stays within its limit, over all runs.",
  judge(totals) {
    const exceeded = totals.exceeded();
    if (exceeded === undefined) return valid;
    const sentence = `a limit is exceeded: ${exceeded}`;
    return { verdict: "invalid", violation: { family: "checker", check: "limits", sentence, code: "limit-exceeded", atUs: 0 } };
  },
};

/** "1.2s", "never", or a count. */
export function amount(figure: FigureName, value: number): string {
  if (isCount(figure)) return String(Math.round(value * 10) / 10);
  return value === neverUs ? "never" : formatUs(value);
}

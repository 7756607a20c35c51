/** The totals of some runs of a campaign, in memory that does not grow with their number. Totals of parts add up to those of the whole, in any order. */

import { addScores, type Scores } from "../alerts/monitoring/scores.ts";
import { type Coverage, findingOf } from "../check/coverage.ts";
import type { ServerRequests } from "../check/servers/recording.ts";
import type { Code } from "../codes.ts";
import { itemOf } from "../planner/common/groups.ts";
import { shapeKey } from "../run/failure/violation-shape.ts";
import { type FiguresData, FigureTotals } from "../run/metrics/figures.ts";
import { type MetricsData, MetricsTotals } from "../run/metrics/metrics.ts";
import { type KindCounts, sumKinds } from "../run/metrics/operation-kinds.ts";
import { RemarkTotals } from "../run/metrics/remarks.ts";
import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import { finish, mix, type SilentCheck } from "../sim/index.ts";
import type { CountedRemark } from "../sim/model/remarks.ts";
import type { Limit } from "../worlds/scenario.ts";
import type { Campaign, Failure } from "./campaign.ts";
import { FirstSeeds, type FirstSeedsData } from "./discoveries.ts";
import { DistinctCount, type DistinctData } from "./distinct.ts";
import type { SavedRun } from "./findings/saved-runs.ts";
import { behaviourOf } from "./forecast.ts";
import { addRequests } from "./servers/requests.ts";

/** So many seeds of each kind of violation are kept; the rest is counted. */
export const maxSeeds = 1_000;

/** Failing runs of one shape: see `violationShape`. */
export interface FailureGroup {
  /** The run of the lowest seed. */
  readonly first: Run;
  /** The lowest other seeds, ascending, at most `maxSeeds`. */
  readonly others: readonly number[];
  /** How many there are in all. */
  readonly count: number;
  /** In a journal, once `first` has been shrunk. */
  readonly shrunk?: ShrunkRun | undefined;
}

/** What shrinking has left of a failing run. */
export type ShrunkRun = SavedRun & Pick<Failure, "before" | "shrinkRuns" | "minimal"> & { readonly cutShort: boolean };

/** Runs with the same `resembles`. */
export interface UnconfirmedRuns {
  readonly runs: number;
  /** The lowest, ascending, at most `maxSeeds`. */
  readonly seeds: readonly number[];
}

interface Unjudged {
  /** See `Run.brokenSetUp`. */
  readonly isBrokenSetUp?: true;
  readonly seed: number;
  readonly sentence: string;
  /** Absent in journals of the first release. */
  readonly code?: Code | undefined;
}

/** Runs in which more durable state was destroyed than the protocol tolerates: how many, and what was in the first. */
export type Exceeded = Unjudged & { readonly runs: number };

type Effects = { planned: number; effective: number; effects: number };
type Operations = { asked: number; ok: number; fail: number; info: number };
type ResponseCounts = { runs: number; asked: number; answered: number };

/** Totals as plain data, for the journal. */
export interface TotalsData {
  readonly runs: number;
  readonly counts: { readonly valid: number; readonly invalid: number; readonly unknown: number };
  readonly events: number;
  readonly virtualUs: number;
  readonly operations: Readonly<Operations>;
  readonly effects: readonly (readonly [string, Readonly<Effects>])[];
  readonly goals: readonly (readonly [string, number])[];
  readonly figures: FiguresData;
  readonly metrics: MetricsData;
  readonly distinct: DistinctData;
  readonly digest: string;
  readonly kinds: readonly (readonly [string, FailureGroup])[];
  readonly unjudged?: Unjudged;
  readonly exceeded?: Exceeded;
  /** Absent in journals of the first release. */
  readonly silent?: readonly (readonly [string, SilentRuns])[];
  readonly facts?: readonly string[];
  readonly mixtures?: readonly string[];
  readonly notes?: readonly string[];
  readonly remarks?: readonly CountedRemark[];
  readonly coverage?: Coverage;
  /** Absent in journals of the first release. */
  readonly behaviours?: DistinctData;
  readonly withoutExtras?: Readonly<ResponseCounts>;
  readonly withoutAddedFaults?: Readonly<ResponseCounts>;
  /** Absent if 0. */
  readonly withoutWorkload?: number;
  readonly alerts?: Scores;
  readonly operationKinds?: KindCounts;
  readonly serverRequests?: ServerRequests;
  /** Absent in journals of earlier releases. */
  readonly firstSeeds?: FirstSeedsData;
  readonly unconfirmed?: readonly (readonly [string, UnconfirmedRuns])[];
  readonly refutesShortWait?: true;
}

/** In how many runs a monitor observed nothing, and for which facts and messages it waited. */
interface SilentRuns {
  readonly runs: number;
  readonly waitsFor: readonly string[];
}

export class CampaignTotals {
  runs = 0;
  readonly counts = { valid: 0, invalid: 0, unknown: 0 };
  events = 0;
  virtualUs = 0;
  readonly operations: Operations = { asked: 0, ok: 0, fail: 0, info: 0 };
  /** Of the runs without `hasAddedFaults`. */
  readonly withoutAddedFaults: ResponseCounts = { runs: 0, asked: 0, answered: 0 };
  /** Of the runs without `hasExtras`. Those with `hasAddedFaults` count as runs, but their operations do not. */
  readonly withoutExtras: ResponseCounts = { runs: 0, asked: 0, answered: 0 };
  /** The number of runs with `skipsWorkload`. */
  withoutWorkload = 0;
  readonly effects = new Map<string, Effects>();
  readonly goals = new Map<string, number>();
  readonly figures: FigureTotals;
  readonly metrics = new MetricsTotals();
  readonly distinct = new DistinctCount();
  /** See `behaviourOf`. Undefined once a part without them was merged. */
  behaviours: DistinctCount | undefined = new DistinctCount();
  /** By the shape's key. */
  readonly kinds = new Map<string, FailureGroup>();
  /** By the key of the group that they resemble. They count as unknown. */
  readonly unconfirmed = new Map<string, UnconfirmedRuns>();
  /** Whether any run has that field. */
  refutesShortWait = false;
  /** Undefined once a part without them was merged. */
  firstSeeds: FirstSeeds | undefined = new FirstSeeds();
  /** The lowest other seed that could not be judged. */
  unjudged: Unjudged | undefined;
  exceeded: Exceeded | undefined;
  alerts: Scores | undefined;
  operationKinds: KindCounts = [];
  serverRequests: ServerRequests | undefined;
  coverage: Coverage | undefined;
  /** By the invariant's name. */
  private readonly silentRuns = new Map<string, SilentRuns>();
  /** Names of facts that were stated in runs with a silent monitor. */
  readonly facts = new Set<string>();
  /** Names of the mixtures of versions that ran. */
  readonly mixtures = new Set<string>();
  readonly notes = new Set<string>();
  readonly remarks = new RemarkTotals();
  private high = 0;
  private low = 0;

  /** `items`: the ids of the fault items; `goals`: those of the protocol. All are listed, also those with 0. */
  constructor(limits: readonly Limit[], items: readonly string[], goals: readonly string[]) {
    this.figures = new FigureTotals(limits);
    for (const id of items) this.effects.set(id, { planned: 0, effective: 0, effects: 0 });
    for (const goal of goals) this.goals.set(goal, 0);
  }

  add(run: Run): void {
    this.runs++;
    this.counts[run.verdict]++;
    this.events += run.events;
    this.virtualUs += run.virtualUs;
    for (const key of ["asked", "ok", "fail", "info"] as const) this.operations[key] += run.operations[key];
    const { asked, ok, fail } = run.operations;
    const responses = run.hasAddedFaults === true ? { runs: 1, asked: 0, answered: 0 } : { runs: 1, asked, answered: ok + fail };
    if (run.hasAddedFaults !== true) addResponses(this.withoutAddedFaults, responses);
    if (run.hasExtras !== true) addResponses(this.withoutExtras, responses);
    for (const id in run.effects) {
      const effects = run.effects[id]!;
      const sum = this.effects.get(id) ?? this.effects.get(itemOf(id));
      if (sum === undefined) continue;
      sum.planned++;
      sum.effects += effects;
      if (effects > 0) sum.effective++;
    }
    for (const goal of Object.keys(run.activity?.assertions ?? {})) if (!this.goals.has(goal)) this.goals.set(goal, 0);
    for (const goal of run.goals) this.goals.set(goal, (this.goals.get(goal) ?? 0) + 1);
    this.figures.add(run.seed, run.figures);
    this.figures.addDisruptions(run.seed, run.search?.disruptions ?? [], run.writes?.lost);
    this.metrics.add(run);
    this.alerts = addScores(this.alerts, run.alerts);
    this.serverRequests = addRequests(this.serverRequests, run.serverRequests);
    this.operationKinds = sumKinds(this.operationKinds.concat(run.operationKinds ?? []));
    this.distinct.add(run.digest);
    if (run.skipsWorkload === true) this.withoutWorkload++;
    else this.behaviours?.add(behaviourOf(run));
    this.addDigest(digestAt(run.seed, run.digest));
    if (run.search?.makeUpRuns === undefined) this.firstSeeds?.add(run);
    this.refutesShortWait ||= run.refutesShortWait === true;
    if (run.resembles !== undefined) this.addUnconfirmed(run.resembles, { runs: 1, seeds: [run.seed] });
    else if (run.verdict === "unknown") {
      const sentence = [run.unknown, ...(run.setUpEvidence ?? [])].join("\n");
      this.noteUnjudged({ seed: run.seed, sentence, code: run.unknownCode, ...(run.brokenSetUp && { isBrokenSetUp: true }) });
    }
    if (run.exceeded !== undefined) this.addExceeded({ runs: 1, seed: run.seed, sentence: run.exceeded });
    for (const { check, waitsFor } of run.silent ?? []) this.addSilent(check, { runs: 1, waitsFor });
    for (const fact of run.facts ?? []) this.facts.add(fact);
    for (const mixture of run.mixtures ?? []) this.mixtures.add(mixture);
    for (const note of run.notes ?? []) this.notes.add(note);
    if (run.remarks !== undefined) this.remarks.add(run.seed, run.remarks);
    this.coverage ??= run.coverage;
    const key = groupKeyOf(run);
    if (key !== undefined) this.addFailures(key, { first: run, others: [], count: 1 });
  }

  merge(part: TotalsData): void {
    this.runs += part.runs;
    for (const key of ["valid", "invalid", "unknown"] as const) this.counts[key] += part.counts[key];
    this.events += part.events;
    this.virtualUs += part.virtualUs;
    for (const key of ["asked", "ok", "fail", "info"] as const) this.operations[key] += part.operations[key];
    this.withoutWorkload += part.withoutWorkload ?? 0;
    if (part.withoutExtras !== undefined) addResponses(this.withoutExtras, part.withoutExtras);
    if (part.withoutAddedFaults !== undefined) addResponses(this.withoutAddedFaults, part.withoutAddedFaults);
    for (const [id, { planned, effective, effects }] of part.effects) {
      const sum = this.effects.get(id);
      if (sum === undefined) this.effects.set(id, { planned, effective, effects });
      else {
        sum.planned += planned;
        sum.effective += effective;
        sum.effects += effects;
      }
    }
    for (const [goal, times] of part.goals) this.goals.set(goal, (this.goals.get(goal) ?? 0) + times);
    this.figures.merge(part.figures);
    this.metrics.merge(part.metrics);
    this.alerts = addScores(this.alerts, part.alerts);
    this.serverRequests = addRequests(this.serverRequests, part.serverRequests);
    this.operationKinds = sumKinds(this.operationKinds.concat(part.operationKinds ?? []));
    this.distinct.merge(part.distinct);
    if (part.behaviours === undefined) this.behaviours = undefined;
    else this.behaviours?.merge(part.behaviours);
    this.addDigest([Number.parseInt(part.digest.slice(0, 8), 16), Number.parseInt(part.digest.slice(8), 16)]);
    if (part.unjudged !== undefined) this.noteUnjudged(part.unjudged);
    if (part.exceeded !== undefined) this.addExceeded(part.exceeded);
    for (const [check, silent] of part.silent ?? []) this.addSilent(check, silent);
    for (const fact of part.facts ?? []) this.facts.add(fact);
    for (const mixture of part.mixtures ?? []) this.mixtures.add(mixture);
    for (const note of part.notes ?? []) this.notes.add(note);
    this.remarks.merge(part.remarks ?? []);
    this.coverage ??= part.coverage;
    if (part.firstSeeds === undefined) this.firstSeeds = undefined;
    else this.firstSeeds?.merge(part.firstSeeds);
    this.refutesShortWait ||= part.refutesShortWait === true;
    for (const [key, runs] of part.unconfirmed ?? []) this.addUnconfirmed(key, runs);
    for (const [name, kind] of part.kinds) this.addFailures(name, kind);
  }

  data(): TotalsData {
    const { runs, counts, events, virtualUs, operations, figures, metrics, distinct, unjudged, exceeded } = this;
    const remarks = this.remarks.data();
    return {
      runs,
      counts: { ...counts },
      events,
      virtualUs,
      operations: { ...operations },
      withoutExtras: { ...this.withoutExtras },
      withoutAddedFaults: { ...this.withoutAddedFaults },
      ...(this.withoutWorkload > 0 && { withoutWorkload: this.withoutWorkload }),
      effects: [...this.effects],
      goals: [...this.goals],
      figures: figures.data(),
      metrics: metrics.data(),
      distinct: distinct.data(),
      ...(this.behaviours && { behaviours: this.behaviours.data() }),
      digest: this.digest,
      kinds: [...this.kinds],
      ...(this.firstSeeds && { firstSeeds: this.firstSeeds.data() }),
      ...(this.unconfirmed.size > 0 && { unconfirmed: [...this.unconfirmed] }),
      ...(this.refutesShortWait && { refutesShortWait: true }),
      ...(this.notes.size > 0 && { notes: [...this.notes] }),
      ...(remarks.length > 0 && { remarks }),
      ...(this.mixtures.size > 0 && { mixtures: [...this.mixtures] }),
      ...(this.coverage && { coverage: this.coverage }),
      ...(this.alerts && { alerts: this.alerts }),
      ...(this.operationKinds.length > 0 && { operationKinds: this.operationKinds }),
      ...(this.serverRequests && { serverRequests: this.serverRequests }),
      ...(unjudged === undefined ? {} : { unjudged }),
      ...(exceeded === undefined ? {} : { exceeded }),
      ...(this.silentRuns.size === 0 ? {} : { silent: [...this.silentRuns], facts: [...this.facts] }),
    };
  }

  /** Invariants whose monitors observed nothing in any run. */
  get silent(): readonly SilentCheck[] {
    return [...this.silentRuns]
      .filter(([, { runs }]) => runs === this.runs)
      .map(([check, { waitsFor }]) => ({ check, waitsFor }));
  }

  /** In how many runs a check observed nothing. */
  silentRunsOf(check: string): number {
    return this.silentRuns.get(check)?.runs ?? 0;
  }

  /** 16 hexadecimal digits: a sum over all runs, each with its seed, so that it does not depend on how they are divided. */
  get digest(): string {
    return [this.high, this.low].map((lane) => lane.toString(16).padStart(8, "0")).join("");
  }

  /** The part of a campaign's result that is added up from its runs. */
  results(): Pick<
    Campaign,
    | "runs"
    | "valid"
    | "invalid"
    | "unknown"
    | "events"
    | "virtualUs"
    | "operations"
    | "effects"
    | "goals"
    | "figures"
    | "metrics"
    | "distinct"
    | "digest"
    | "exceeded"
    | "silent"
    | "notes"
    | "remarks"
    | "coverage"
    | "alerts"
  > {
    const silent = this.silent.map(({ check }) => check);
    const remarks = this.remarks.data();
    return {
      runs: this.runs,
      ...this.counts,
      events: this.events,
      virtualUs: this.virtualUs,
      operations: { ...this.operations },
      effects: Object.fromEntries(this.effects),
      goals: Object.fromEntries(this.goals),
      figures: this.figures.figures(),
      metrics: this.metrics.metrics(),
      distinct: this.distinct.result(),
      digest: this.digest,
      ...(this.exceeded === undefined ? {} : { exceeded: this.exceeded }),
      ...(silent.length === 0 ? {} : { silent }),
      ...(this.notes.size > 0 && { notes: [...this.notes].sort() }),
      ...(remarks.length > 0 && { remarks }),
      ...(this.coverage && { coverage: this.coverage }),
      ...(this.alerts && { alerts: this.alerts }),
    };
  }

  private addDigest([high, low]: readonly [number, number]): void {
    this.high = (this.high + high) >>> 0;
    this.low = (this.low + low) >>> 0;
  }

  private addSilent(check: string, { runs, waitsFor }: SilentRuns): void {
    this.silentRuns.set(check, { runs: (this.silentRuns.get(check)?.runs ?? 0) + runs, waitsFor });
  }

  private noteUnjudged(one: Unjudged): void {
    if (this.unjudged === undefined || one.seed < this.unjudged.seed) this.unjudged = one;
  }

  private addExceeded(one: Exceeded): void {
    const { exceeded } = this;
    if (exceeded === undefined) this.exceeded = one;
    else this.exceeded = { ...(one.seed < exceeded.seed ? one : exceeded), runs: exceeded.runs + one.runs };
  }

  private addUnconfirmed(key: string, more: UnconfirmedRuns): void {
    const { runs = 0, seeds = [] } = this.unconfirmed.get(key) ?? {};
    this.unconfirmed.set(key, { runs: runs + more.runs, seeds: lowestSeeds([...seeds, ...more.seeds]) });
  }

  private addFailures(name: string, more: FailureGroup): void {
    const kind = this.kinds.get(name);
    if (kind === undefined) {
      this.kinds.set(name, more);
      return;
    }
    const [earlier, later] = kind.first.seed < more.first.seed ? [kind, more] : [more, kind];
    const count = kind.count + more.count;
    // Runs usually come in the order of their seeds: when the list is full, later seeds are only counted.
    if (kind.others.length >= maxSeeds && more.first.seed > kind.others.at(-1)!) {
      this.kinds.set(name, { ...kind, count });
      return;
    }
    this.kinds.set(name, { ...earlier, others: lowestSeeds([...kind.others, ...more.others, later.first.seed]), count });
  }
}

export function lowestSeeds(seeds: readonly number[]): number[] {
  return seeds.toSorted((a, b) => a - b).slice(0, maxSeeds);
}

/** The key of the group in which a failing run is counted; undefined for other runs. */
export function groupKeyOf(run: Run): string | undefined {
  if (run.violation === undefined) return undefined;
  // The findings of a search are distinct, even if they went wrong in the same way.
  const finding = findingOf(run);
  if (finding !== undefined) return `finding ${finding}`;
  // Only the first run of a group is reported, so a failure at the first start must not stand for others.
  return `${shapeKey(run.violation)}${run.cutsFirstStart ? " at the first start" : ""}`;
}

/** The totals of no runs. */
export function emptyTotals({ scenario, protocol }: Prepared): CampaignTotals {
  const items = [...scenario.faults, ...(scenario.explicit?.plan.faults ?? [])].map(({ id }) => id);
  return new CampaignTotals(scenario.limits, items, [...(protocol.goals ?? []), ...scenario.reach]);
}

/** A run's digest with its place: the same digest under another seed adds something else. */
function digestAt(seed: number, digest: string): readonly [number, number] {
  const high = Number.parseInt(digest.slice(0, 8), 16);
  const low = Number.parseInt(digest.slice(8, 16), 16);
  const place = mix(mix(0x6b79d38b, seed >>> 0), Math.floor(seed / 2 ** 32));
  return [finish(mix(mix(place, high), low)) >>> 0, finish(mix(mix(high, low), place)) >>> 0];
}

function addResponses(sum: ResponseCounts, more: Readonly<ResponseCounts>): void {
  for (const key of ["runs", "asked", "answered"] as const) sum[key] += more[key];
}

/**
 * The totals of a set of runs, in bounded memory. Merging the totals of a campaign's parts, in any order, gives the campaign's
 * totals.
 */

import { addScores, type Scores } from "../alerts/monitoring/scores.ts";
import type { Coverage } from "../check/coverage.ts";
import type { Code } from "../codes.ts";
import type { CountedObservation } from "../observations/observation.ts";
import { itemOf } from "../planner/common/groups.ts";
import { type FiguresData, FigureTotals } from "../run/metrics/figures.ts";
import { ObservationTotals } from "../run/metrics/observations.ts";
import { type KindCounts, sumKinds } from "../run/metrics/operation-kinds.ts";
import { type MetricsData, MetricsTotals } from "../run/metrics/totals.ts";
import type { Prepared } from "../run/prepared.ts";
import type { Run } from "../run/run.ts";
import { finish, mix, type SilentCheck } from "../sim/index.ts";
import { addCounts, definedFields, unlessEmpty } from "../text/fields.ts";
import type { Limit } from "../worlds/scenario.ts";
import type { Campaign } from "./campaign.ts";
import { FirstSeeds, type FirstSeedsData } from "./discoveries.ts";
import { DistinctCount, type DistinctData } from "./distinct.ts";
import { type FailureGroup, groupKeyOf, lowestSeeds, mergeGroups } from "./failure-groups.ts";
import { behaviourOf } from "./forecast.ts";
import { addRequests } from "./requests.ts";

/** Runs that resemble the same failure, and were not confirmed. */
interface UnconfirmedRuns {
  readonly runs: number;
  /** The lowest seeds, ascending, at most `maxSeeds`. */
  readonly seeds: readonly number[];
}

/** A run without a verdict, and the reason. */
interface Unjudged {
  /** See `Run.brokenSetUp`. */
  readonly isBrokenSetUp?: true;
  readonly seed: number;
  readonly sentence: string;
  readonly code?: Code | undefined;
}

/** In how many runs a monitor observed nothing, and for which facts and messages it waited. */
interface SilentRuns {
  readonly runs: number;
  readonly waitsFor: readonly string[];
}

type Exceeded = NonNullable<Campaign["exceeded"]>;
type Effects = { planned: number; effective: number; effects: number };
type ResponseCounts = { runs: number; asked: number; answered: number };
type Entries<Value> = readonly (readonly [string, Value])[];

/** The fields of a campaign's result that are added up from its runs. */
type Results = Pick<Campaign, "runs" | "valid" | "invalid" | "unknown" | "events" | "virtualUs" | "operations" | "effects"> &
  Pick<Campaign, "goals" | "figures" | "metrics" | "distinct" | "digest" | "exceeded" | "silent" | "notes"> &
  Pick<Campaign, "coverage" | "alerts">;

/** The fields that have the same form for one run and for many. */
type Summable = Pick<Run, "events" | "virtualUs" | "operations" | "operationKinds" | "serverRequests" | "alerts"> &
  Pick<Run, "facts" | "mixtures" | "notes" | "coverage" | "refutesShortWait" | "hasRestart">;

/**
 * The form in which a journal stores totals. An optional field is absent if it is empty, or if an earlier release wrote the
 * journal.
 */
export interface TotalsData extends Summable {
  readonly runs: number;
  readonly counts: Readonly<Record<Run["verdict"], number>>;
  readonly effects: Entries<Readonly<Effects>>;
  readonly goals: Entries<number>;
  readonly figures: FiguresData;
  readonly metrics: MetricsData;
  readonly distinct: DistinctData;
  readonly digest: string;
  /** The groups of failures. */
  readonly kinds: Entries<FailureGroup>;
  readonly unjudged?: Unjudged;
  readonly exceeded?: Exceeded;
  readonly silent?: Entries<SilentRuns>;
  readonly observations?: readonly CountedObservation[];
  readonly behaviours?: DistinctData;
  readonly withoutExtras?: Readonly<ResponseCounts>;
  readonly withoutAddedFaults?: Readonly<ResponseCounts>;
  readonly withoutWorkload?: number;
  readonly firstSeeds?: FirstSeedsData;
  readonly unconfirmed?: Entries<UnconfirmedRuns>;
}

export class CampaignTotals {
  runs = 0;
  readonly counts = { valid: 0, invalid: 0, unknown: 0 };
  events = 0;
  virtualUs = 0;
  readonly operations = { asked: 0, ok: 0, fail: 0, info: 0 };
  /** The responses in the runs without `hasAddedFaults`. */
  readonly withoutAddedFaults: ResponseCounts = { runs: 0, asked: 0, answered: 0 };
  /** The responses in the runs without `hasExtras`. Runs with `hasAddedFaults` are counted, but their operations are not. */
  readonly withoutExtras: ResponseCounts = { runs: 0, asked: 0, answered: 0 };
  /** The number of runs with `skipsWorkload`. */
  withoutWorkload = 0;
  readonly effects = new Map<string, Effects>();
  readonly goals = new Map<string, number>();
  readonly figures: FigureTotals;
  readonly metrics = new MetricsTotals();
  readonly distinct = new DistinctCount();
  /**
   * The distinct results of `behaviourOf`. This field and `firstSeeds` become undefined when a part that lacks them is merged.
   */
  behaviours: DistinctCount | undefined = new DistinctCount();
  firstSeeds: FirstSeeds | undefined = new FirstSeeds();
  /** The failing runs, by `groupKeyOf`. */
  readonly failureGroups = new Map<string, FailureGroup>();
  /** The unconfirmed runs, by the key of the group that they resemble. They count as unknown. */
  readonly unconfirmed = new Map<string, UnconfirmedRuns>();
  /** Whether a run looked like a known stall, but had a different result after the full wait. */
  hasMistakenStall = false;
  hasRestart = false;
  /** The lowest seed that could not be judged, apart from the seeds of unconfirmed runs. */
  unjudged: Unjudged | undefined;
  exceeded: Exceeded | undefined;
  alerts: Scores | undefined;
  operationKinds: KindCounts = [];
  serverRequests: Run["serverRequests"];
  coverage: Coverage | undefined;
  /** The names of the facts that were recorded in runs with a silent monitor. */
  readonly facts = new Set<string>();
  /** The names of the mixtures of versions that ran. */
  readonly mixtures = new Set<string>();
  readonly notes = new Set<string>();
  readonly observations = new ObservationTotals();
  private readonly silentByCheck = new Map<string, SilentRuns>();
  private digestLanes: Lanes = [0, 0];

  /** `items` has the ids of the fault items. The items and the goals are listed even if they occur in no run. */
  constructor(limits: readonly Limit[], items: readonly string[], goals: readonly string[]) {
    this.figures = new FigureTotals(limits);
    for (const id of items) this.effects.set(id, { planned: 0, effective: 0, effects: 0 });
    for (const goal of goals) this.goals.set(goal, 0);
  }

  add(run: Run): void {
    this.runs++;
    this.counts[run.verdict]++;
    this.addSummable(run);
    this.addOutcome(run);
    this.addResponses(run);
    this.addEffectsAndGoals(run);
    this.figures.add(run.seed, run.figures);
    this.figures.addDisruptions(run.seed, run.search?.disruptions ?? [], run.writes);
    this.metrics.add(run);
    this.distinct.add(run.digest);
    this.addDigest(digestAt(run.seed, run.digest));
    if (run.skipsWorkload === true) this.withoutWorkload++;
    else this.behaviours?.add(behaviourOf(run));
    if (run.search?.makeUpRuns === undefined) this.firstSeeds?.add(run);
    for (const { check, waitsFor } of run.silent ?? []) this.addSilent(check, { runs: 1, waitsFor });
    if (run.observations !== undefined) this.observations.add(run.seed, run.observations);
  }

  merge(part: TotalsData): void {
    this.runs += part.runs;
    addCounts(this.counts, part.counts);
    this.addSummable(part);
    this.mergeOutcomes(part);
    addCounts(this.withoutExtras, part.withoutExtras);
    addCounts(this.withoutAddedFaults, part.withoutAddedFaults);
    for (const [id, effects] of part.effects) this.effects.set(id, addCounts({ ...effects }, this.effects.get(id)));
    for (const [goal, runs] of part.goals) this.addGoal(goal, runs);
    this.figures.merge(part.figures);
    this.metrics.merge(part.metrics);
    this.distinct.merge(part.distinct);
    this.addDigest(lanesOf(part.digest));
    this.withoutWorkload += part.withoutWorkload ?? 0;
    if (part.behaviours === undefined) this.behaviours = undefined;
    else this.behaviours?.merge(part.behaviours);
    if (part.firstSeeds === undefined) this.firstSeeds = undefined;
    else this.firstSeeds?.merge(part.firstSeeds);
    for (const [check, silent] of part.silent ?? []) this.addSilent(check, silent);
    this.observations.merge(part.observations ?? []);
  }

  data(): TotalsData {
    return definedFields({
      runs: this.runs,
      counts: { ...this.counts },
      events: this.events,
      virtualUs: this.virtualUs,
      operations: { ...this.operations },
      withoutExtras: { ...this.withoutExtras },
      withoutAddedFaults: { ...this.withoutAddedFaults },
      withoutWorkload: this.withoutWorkload || undefined,
      effects: [...this.effects],
      goals: [...this.goals],
      figures: this.figures.data(),
      metrics: this.metrics.data(),
      distinct: this.distinct.data(),
      behaviours: this.behaviours?.data(),
      digest: this.digest,
      kinds: [...this.failureGroups],
      firstSeeds: this.firstSeeds?.data(),
      unconfirmed: unlessEmpty([...this.unconfirmed]),
      hasRestart: this.hasRestart || undefined,
      refutesShortWait: this.hasMistakenStall || undefined,
      notes: unlessEmpty([...this.notes]),
      observations: unlessEmpty(this.observations.data()),
      mixtures: unlessEmpty([...this.mixtures]),
      coverage: this.coverage,
      alerts: this.alerts,
      operationKinds: unlessEmpty(this.operationKinds),
      serverRequests: this.serverRequests,
      unjudged: this.unjudged,
      exceeded: this.exceeded,
      silent: unlessEmpty([...this.silentByCheck]),
      facts: this.silentByCheck.size === 0 ? undefined : [...this.facts],
    });
  }

  results(): Results {
    return definedFields({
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
      exceeded: this.exceeded,
      silent: unlessEmpty(this.silent.map(({ check }) => check)),
      notes: unlessEmpty([...this.notes].sort()),
      coverage: this.coverage,
      alerts: this.alerts,
    });
  }

  /** The invariants whose monitors observed nothing in any run. */
  get silent(): readonly SilentCheck[] {
    return [...this.silentByCheck]
      .filter(([, { runs }]) => runs === this.runs)
      .map(([check, { waitsFor }]) => ({ check, waitsFor }));
  }

  /** In how many runs a check observed nothing. */
  silentRunsOf(check: string): number {
    return this.silentByCheck.get(check)?.runs ?? 0;
  }

  /** The sum of all runs' digests with their seeds, as 16 hexadecimal digits. It does not depend on how the runs are divided. */
  get digest(): string {
    return this.digestLanes.map((lane) => lane.toString(16).padStart(8, "0")).join("");
  }

  private addSummable(more: Summable): void {
    this.events += more.events;
    this.virtualUs += more.virtualUs;
    addCounts(this.operations, more.operations);
    this.operationKinds = sumKinds(this.operationKinds.concat(more.operationKinds ?? []));
    this.serverRequests = addRequests(this.serverRequests, more.serverRequests);
    this.alerts = addScores(this.alerts, more.alerts);
    for (const key of ["facts", "mixtures", "notes"] as const) for (const name of more[key] ?? []) this[key].add(name);
    this.coverage ??= more.coverage;
    this.hasRestart ||= more.hasRestart === true;
    this.hasMistakenStall ||= more.refutesShortWait === true;
  }

  /** Records a run that has failed, has no verdict, or has exceeded what the protocol tolerates. */
  private addOutcome(run: Run): void {
    const { seed, resembles, exceeded } = run;
    const key = groupKeyOf(run);
    if (key !== undefined) this.addFailures(key, { first: run, others: [], count: 1 });
    if (resembles !== undefined) this.addUnconfirmed(resembles, { runs: 1, seeds: [seed] });
    else if (run.verdict === "unknown") {
      const sentence = [run.unknown, ...(run.setUpEvidence ?? [])].join("\n");
      this.addUnjudged({ seed, sentence, code: run.unknownCode, ...(run.brokenSetUp && { isBrokenSetUp: true }) });
    }
    if (exceeded !== undefined) this.addExceeded({ runs: 1, seed, sentence: exceeded });
  }

  private mergeOutcomes({ kinds: groups, unconfirmed = [], unjudged, exceeded }: TotalsData): void {
    for (const [key, group] of groups) this.addFailures(key, group);
    for (const [key, runs] of unconfirmed) this.addUnconfirmed(key, runs);
    if (unjudged !== undefined) this.addUnjudged(unjudged);
    if (exceeded !== undefined) this.addExceeded(exceeded);
  }

  private addResponses({ operations: { asked, ok, fail }, hasAddedFaults, hasExtras }: Run): void {
    const responses = hasAddedFaults ? { runs: 1, asked: 0, answered: 0 } : { runs: 1, asked, answered: ok + fail };
    if (!hasAddedFaults) addCounts(this.withoutAddedFaults, responses);
    if (!hasExtras) addCounts(this.withoutExtras, responses);
  }

  private addEffectsAndGoals(run: Run): void {
    for (const [id, effects] of Object.entries(run.effects)) {
      const sum = this.effects.get(id) ?? this.effects.get(itemOf(id));
      if (sum !== undefined) addCounts(sum, { planned: 1, effective: Number(effects > 0), effects });
    }
    // The assertions of a program are goals that it declares while it runs.
    for (const goal of Object.keys(run.activity?.assertions ?? {})) this.addGoal(goal, 0);
    for (const goal of run.goals) this.addGoal(goal, 1);
  }

  private addGoal(goal: string, runs: number): void {
    this.goals.set(goal, (this.goals.get(goal) ?? 0) + runs);
  }

  private addDigest([high, low]: Lanes): void {
    this.digestLanes = [(this.digestLanes[0] + high) >>> 0, (this.digestLanes[1] + low) >>> 0];
  }

  private addSilent(check: string, { runs, waitsFor }: SilentRuns): void {
    this.silentByCheck.set(check, { runs: this.silentRunsOf(check) + runs, waitsFor });
  }

  private addUnjudged(one: Unjudged): void {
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

  private addFailures(key: string, more: FailureGroup): void {
    this.failureGroups.set(key, mergeGroups(this.failureGroups.get(key), more));
  }
}

/** Returns the totals of a campaign that has no runs yet. */
export function emptyTotals({ scenario, protocol }: Prepared): CampaignTotals {
  const items = [...scenario.faults, ...(scenario.explicit?.plan.faults ?? [])].map(({ id }) => id);
  return new CampaignTotals(scenario.limits, items, [...(protocol.goals ?? []), ...scenario.reach]);
}

/** The high and the low 32 bits of a digest. */
type Lanes = readonly [high: number, low: number];

const lanesOf = (digest: string): Lanes => [Number.parseInt(digest.slice(0, 8), 16), Number.parseInt(digest.slice(8, 16), 16)];

/** Mixes a run's digest with its seed, so that the same digest under another seed adds a different value to the sum. */
function digestAt(seed: number, digest: string): Lanes {
  const [high, low] = lanesOf(digest);
  const place = mix(mix(0x6b79d38b, seed >>> 0), Math.floor(seed / 2 ** 32));
  return [finish(mix(mix(place, high), low)) >>> 0, finish(mix(mix(high, low), place)) >>> 0];
}

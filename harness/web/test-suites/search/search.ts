/** The search over a whole test suite: chooses the states in which a code path is raced, and hands their pairs to the race finder. */

import type { Activity, Snapshot } from "../../../check/checkers/instruments.ts";
import type { Violation } from "../../../check/checkers/violation.ts";
import type { PairCoverage } from "../../../check/coverage.ts";
import type { Call } from "../../races/call.ts";
import { type TableRoles, tableRolesOf } from "../../races/checks/table-roles.ts";
import { GeneratedValues } from "../../races/compare/generated-values.ts";
import { searchLockOrder } from "../../races/hazards/lock-order.ts";
import { type AppRunner, type Experiment, execute } from "../../races/runner/runner.ts";
import { type Execution, preemptionsOf } from "../../races/runner/sequence.ts";
import type { RacePlan } from "../../races/search/candidates.ts";
import { Findings, type RaceFinding } from "../../races/search/findings.ts";
import { type OperationPair, type Races, scheduled, searchRaces } from "../../races/search/races.ts";
import { databasesOfRaces } from "../../races/search/real-processes.ts";
import { conflictingPoints } from "../../races/search/schedules.ts";
import { keyOfPair } from "../findings.ts";
import { addPair } from "../joined-runs.ts";
import type { Order } from "../order.ts";
import type { Test } from "../protocol.ts";
import type { SavedRace, TimedStatement } from "../result.ts";
import { isSameTest } from "../unsealed-run.ts";
import type { CapturedRequest } from "./captured.ts";
import { type CodePath, CodePaths, outcomeIn, outcomeOf, shapeOf } from "./code-paths.ts";
import { checkAlone, oppositeOrderOf } from "./hazards.ts";
import { isMainHold } from "./main-holds.ts";
import { noCommonRow, Partners } from "./partners.ts";
import { keyOfPlan, planOf, serially, type Variation, whyNotRepeated } from "./plans.ts";
import { burstVariation, sendBursts, untestedPool } from "./pools.ts";
import { Reads } from "./reads.ts";
import { type KnownRequest, referencesOf } from "./references.ts";
import { Refusals, writesOf } from "./refusals.ts";
import { withFreshKey } from "./repetition-keys.ts";
import { isReset, resetReason } from "./resets.ts";
import { mayShareRow } from "./used-rows.ts";
import { limitVariation, Variations } from "./variations.ts";

export interface ConfirmedRace {
  readonly finding: RaceFinding;
  readonly violation: Violation;
  readonly execution: Execution;
  readonly race: Omit<SavedRace, "logTables">;
}

interface SuiteRunner extends AppRunner {
  /** Those of each execution with a `bootSeed`. */
  readonly statements: WeakMap<Execution, readonly TimedStatement[]>;
}

type SearchOptions = Pick<Order, "saved" | "isReplay" | "isFirstPass">;
type Source = Pick<SavedRace, "partner" | "variation">;

/** A request of a test, without the state before it. */
export type TestRequest = Omit<CapturedRequest, "before">;

/** The variations of a request against its own copies, or against one partner. */
interface Group {
  readonly variations: readonly Variation[];
  readonly partner?: SavedRace["partner"];
  /** The two requests touch no common row, so a pass says nothing about their routes. */
  readonly isUnrelated?: boolean;
}

/** Executions for one state. */
const budgetPerState = 60;
const maxRecentCalls = 20;
const limits = { budget: budgetPerState, maxMembers: 2, goesDeeper: false };
const refusedVariation = "a refused request is sent twice";
const causeVariation = "the request that caused its refusal";

export class SuiteSearch {
  readonly findings: Findings;
  readonly generatedValues = new GeneratedValues();
  /** By the two routes. */
  readonly pairs = new Map<string, PairCoverage>();
  /** For each route: the databases in which it matters whether another request can come between two of its statements. */
  readonly needOverlap = new Map<string, readonly string[]>();
  /** The routes whose search ended with its budget. */
  readonly cutShort = new Set<string>();
  /** By route: the requests that may exhaust their pool, which only a replay tries. */
  readonly bursts = new Map<string, SavedRace>();
  readonly reads = new Reads();
  readonly paths: CodePaths;
  hasSentBursts = false;
  private readonly runner: SuiteRunner;
  private readonly options: SearchOptions;
  private readonly partners = new Partners();
  private readonly refusals = new Refusals();
  /** The routes with all their statements, for `activities`. */
  private readonly shapes = new Set<string>();
  /** What the refused requests that were raced have written. A middleware may write the same for every route. */
  private readonly refusedWrites = new Set<string>();
  private readonly triedInputs = new Map<string, string | undefined>();
  private activities: (readonly [route: string, Activity])[] = [];
  private recent: { readonly call: Call; readonly test: Test }[] = [];
  /** The state that is being searched. `sources`: where each of its plans came from, by their last request. */
  private current: { readonly request: Pick<KnownRequest, "call" | "test">; readonly sources: Map<unknown, Source> } | undefined;

  constructor(runner: SuiteRunner, options: SearchOptions, onRace: (race: ConfirmedRace) => void) {
    this.runner = runner;
    this.options = options;
    this.paths = new CodePaths(options.isFirstPass);
    const self = this;
    this.findings = new Findings(runner, this.generatedValues, {
      get tableRoles() {
        return self.tableRoles();
      },
      // A saved race without `dataTables` is from release 0.5.0 or earlier, and must fail for the extra row that it failed for then.
      get seesFewWrites() {
        const { call, test } = self.current!.request;
        return self.savedFor(call.f, test).every(({ dataTables }) => dataTables !== undefined);
      },
      judgesByEffect: true,
      findsEachEffect: !options.isReplay,
      confirmed: (finding, violation, execution) => onRace({ finding, violation, execution, race: this.raceOf(finding.plan) }),
    });
  }

  /** Whether only the saved races, and in a first pass the most productive attempts, are tried. */
  private get isNarrow(): boolean {
    return this.options.isReplay || this.options.isFirstPass === true;
  }

  /** As far as the writes so far and the saved races show them. A replay has too few writes to show a log. */
  tableRoles(): TableRoles {
    const saved = this.options.saved.flatMap(({ logTables, dataTables = [] }) => [
      ...(this.options.isReplay ? logTables : []).map((table) => [table, "log"] as const),
      ...dataTables.map((table) => [table, "data"] as const),
    ]);
    return { ...tableRolesOf(this.activities), ...Object.fromEntries(saved) };
  }

  /** What the budgets have left out. `isRaced`: whether a route counts as raced. */
  notes(isRaced: (route: string) => boolean): string[] {
    if (this.options.isReplay) return [];
    return [...this.paths.notes(isRaced), ...this.partners.notes(), ...this.refusals.notes(), ...this.reads.notes()];
  }

  /** Whether a request to this route may be raced, before its statements are known. `route`: undefined if it is not known yet. */
  mayWant(route: string | undefined, test: Test, isRead: boolean): boolean {
    if (route !== undefined && this.savedFor(route, test).length > 0) return true;
    if (this.options.isReplay) return route === undefined;
    return !isRead || this.reads.mayWant(route);
  }

  /** Records a request that has written, and returns whether it should be raced. */
  wants(request: TestRequest): boolean {
    const { call, test, activity } = request;
    const shape = `${call.f}\n${shapeOf(activity)}`;
    if (!this.shapes.has(shape)) this.activities.push([call.f, activity]);
    this.shapes.add(shape);
    this.recent = [...this.recent.filter((one) => one.test.file === test.file), { call, test }].slice(-maxRecentCalls);
    return this.savedFor(call.f, test).length > 0 || (!this.options.isReplay && this.paths.admit(request));
  }

  /** A route that --skip excludes still shows which tables hold data. It may be a reset, so only its updates count. */
  skipped({ call, activity }: TestRequest): void {
    const steps = activity.steps.filter(({ verb }) => verb === "UPDATE");
    if (steps.length > 0) this.activities.push([call.f, { ...activity, steps }]);
  }

  /** Those of the `earlier` writes that may be why the app has refused this request, or has changed nothing for it. */
  causesOf<Write extends TestRequest>(refused: TestRequest, status: number, earlier: readonly Write[]): Write[] {
    const saved = this.savedFor(refused.call.f, refused.test).filter(({ variation }) => variation === causeVariation);
    const isSaved = ({ call }: Write): boolean => saved.some(({ partner }) => partner?.route === call.f);
    const isOpen = (write: Write): boolean => {
      const { isRaced, repetitions } = this.paths.of(write);
      const isCopy = JSON.stringify(write.call) === JSON.stringify(refused.call);
      const isKnown = isCopy && repetitions.has(outcomeOf(status, refused.activity));
      return !this.isNarrow && isRaced && !isKnown && this.refusals.isOpen(write, refused, status);
    };
    return this.refusals.candidatesFor(refused, earlier).filter((write) => isSaved(write) || isOpen(write));
  }

  /** From the state before `earlier`: races the two if the refused request succeeds there, and does not after `earlier`. */
  *raceCause(refused: TestRequest, status: number, earlier: TestRequest): Experiment<undefined> {
    const first = yield* serially([refused.call, earlier.call]);
    const second = whyNotRepeated(first) === undefined ? yield* serially([earlier.call, refused.call]) : undefined;
    const isCause = second?.attempts.has("o2") === true && outcomeIn(second, "o2") !== outcomeIn(first, "o1");
    this.refusals.tried(earlier, refused, status, isCause);
    if (!isCause) return;
    const variations = [{ name: causeVariation, pair: [refused.call, earlier.call] } as const];
    yield* this.search(refused, [{ variations, partner: { test: earlier.test, route: earlier.call.f } }]);
  }

  /** Whether a request that the app has refused should be raced, as a failed log-in that is counted should. */
  wantsRefused({ call, test, activity }: TestRequest): boolean {
    if (this.isRefusalSaved(call.f, test)) return true;
    if (this.isNarrow || conflictingPoints(activity, activity).length === 0) return false;
    return !this.refusedWrites.has(writesOf(activity));
  }

  /** Races a refused request against a copy, and returns why that gave no verdict, if it did not. It does not count as a test of its route. */
  *raceRefused(request: CapturedRequest): Experiment<string | undefined> {
    const call: Call = { ...request.call, expectsRefusal: true };
    const plan = planOf({ pair: [call, call] });
    this.refusedWrites.add(writesOf(request.activity));
    this.current = { request, sources: new Map([[keyOfPlan(plan), { variation: refusedVariation }]]) };
    const { pairs } = yield* searchRaces(this.runner, [pairOf(call.f, call.f, [plan])], this.findings, limits);
    if (this.options.isReplay) addPair(this.pairs, pairs[0]!);
    return pairs[0]!.reason;
  }

  /**
   * Races the request in the runner's current state. Returns why that was not possible, if it was not. If its code path has been raced
   * already, the request is first sent twice: only a state in which the app treats the copy in a new way gets all variations again.
   */
  *race(captured: CapturedRequest): Experiment<string | undefined> {
    const { call, test, before } = captured;
    const path = this.paths.of(captured);
    const saved = this.savedFor(call.f, test);
    const isTrial = path.isRaced && saved.length === 0;
    const sendAlone = (): Experiment<Execution> => execute({ actions: [{ id: "o1", call }], last: [] });
    const first = yield* isTrial ? serially([call, call]) : sendAlone();
    const reason = whyNotRepeated(first);
    if (reason !== undefined) {
      path.failures.push(reason);
      if (isTrial) path.leftOut++;
      return reason;
    }
    const activity = first.activities.get("o1")!;
    const request: KnownRequest = { call, test, activity, references: yield* referencesOf(captured, this.triedInputs) };
    if (!this.options.isReplay && activity.nestsConnections === true) this.planBurst(captured);
    if (isTrial && path.repetitions.has(outcomeIn(first, "o2")))
      return yield* this.addToPath(request, path, before, first.state!);
    const alone = isTrial ? yield* sendAlone() : first;
    if (alone.stop !== undefined) return alone.stop.sentence;
    path.isReset = saved.length === 0 && isReset(request, alone.state!, this.partners.tables);
    if (path.isReset) {
      // It empties logs too, so it says nothing about the role of a table.
      this.activities = this.activities.filter(([route]) => route !== call.f);
      return resetReason;
    }
    if (this.options.isReplay && saved.some(({ variation }) => variation === burstVariation))
      return yield* this.burst(request, alone);
    yield* this.tryOppositeOrder(request, path);
    const isOnlyPartner = this.options.isReplay && saved.every(({ partner }) => partner !== undefined);
    const own = isOnlyPartner ? [] : [{ variations: yield* this.variationsOf(request, path, before, alone.state!) }];
    const isNewPath = !path.isRaced;
    const { pairs } = yield* this.search(request, [...own, ...(yield* this.partnerGroups(request, path, before, true))], path);
    path.isRaced ||= !isOnlyPartner && ["held", "failed"].includes(pairs[0]!.status);
    if (!path.isRaced) path.failures.push(pairs[0]?.reason ?? "it gave no verdict");
    if (isNewPath && !this.isNarrow) yield* checkAlone(this.runner, this.findings, call, alone.state!);
    return undefined;
  }

  /** Tries only what the earlier states of this path did not allow, such as a sibling row that they lacked. */
  private *addToPath(request: KnownRequest, path: CodePath, before: Snapshot, after: Snapshot): Experiment<undefined> {
    const maker = new Variations(request, before, after, path.key);
    const variations = canConflict(request) ? yield* maker.all(this.recentCalls(), (kind) => path.lacks(kind)) : [];
    path.tried(limitVariation, false);
    path.leftOut += Number(canConflict(request));
    yield* this.tryOppositeOrder(request, path);
    const own = variations.length === 0 ? [] : [{ variations }];
    yield* this.search(request, [...own, ...(yield* this.partnerGroups(request, path, before, false))], path);
  }

  private *tryOppositeOrder(request: KnownRequest, path: CodePath): Experiment<void> {
    const opposite = oppositeOrderOf(request.call, request.activity);
    if (opposite === undefined || !(path.lacks(opposite.name) || this.savedFor(path.route, request.test).length > 0)) return;
    path.tried(opposite.name, false);
    this.current = { request, sources: new Map([[keyOfPlan(planOf(opposite)), { variation: opposite.name }]]) };
    yield* searchLockOrder(this.findings, planOf(opposite));
  }

  /** The copy, and where the request's statements conflict with those of a copy, all others. */
  private *variationsOf(request: KnownRequest, path: CodePath, before: Snapshot, after: Snapshot): Experiment<Variation[]> {
    const { call, activity } = request;
    const copy: Variation = { name: "copy", pair: [call, call] };
    const twice = yield* serially(copy.pair);
    path.repetitions.add(outcomeIn(twice, "o2"));
    if (!canConflict(request)) return [copy];
    this.needOverlap.set(call.f, [...databasesOfRaces({ activity }, { activity })]);
    const maker = new Variations(request, before, after);
    path.key = yield* maker.findKey(twice);
    const saved = this.savedFor(call.f, request.test);
    const isWanted = (kind: string): boolean =>
      !this.isNarrow ||
      (this.options.isFirstPass === true && kind === "other values") ||
      saved.some(({ variation }) => kind.startsWith(variation));
    return [copy, ...(yield* maker.all(this.recentCalls(), isWanted))];
  }

  private recentCalls(): Call[] {
    return this.recent.map(({ call }) => call);
  }

  /** The partners of saved races, and then those that the budget allows. From now on the request can be a partner too. */
  private *partnerGroups(request: KnownRequest, { key }: CodePath, state: Snapshot, isNewState: boolean): Experiment<Group[]> {
    const { call, test } = request;
    const savedPairs = this.savedFor(call.f, test).flatMap(({ route, partner, variation }) =>
      partner === undefined || variation === causeVariation ? [] : [keyOfPair(route, partner.route)],
    );
    const isSaved = (route: string): boolean => savedPairs.includes(keyOfPair(call.f, route));
    const chosen = [
      ...(savedPairs.length === 0 ? [] : this.partners.among(request, state, isSaved)),
      ...(this.isNarrow ? [] : this.partners.choose(request, state, isNewState).filter((one) => !isSaved(one.call.f))),
    ];
    this.partners.add(request);
    const groups: Group[] = [];
    for (const { from, call: other } of chosen) {
      const pair = [call, withFreshKey(other, key)] as const;
      const isUnrelated = !this.options.isReplay && (yield* areUnrelated(pair, state));
      groups.push({ variations: [{ name: "other request", pair }], partner: { test: from.test, route: other.f }, isUnrelated });
    }
    return groups;
  }

  /** Tries the schedules of saved races, and then searches all groups in turn. */
  private *search(request: TestRequest, groups: readonly Group[], path?: CodePath): Experiment<Races> {
    const { f: route } = request.call;
    const saved = this.savedFor(route, request.test).filter((one) => one.route === route);
    const sources = new Map<unknown, Source>();
    this.current = { request, sources };
    const planned = new Map<RacePlan, Variation>();
    const pairs: OperationPair[] = [];
    const reproduced: PairCoverage[] = [];
    for (const { variations, partner } of groups) {
      const plans = variations.map(planOf);
      let isReproduced = false;
      for (const [i, plan] of plans.entries()) {
        const { name } = variations[i]!;
        planned.set(plan, variations[i]!);
        if (!sources.has(keyOfPlan(plan))) sources.set(keyOfPlan(plan), { partner, variation: name });
        for (const { variation, partner: other, schedule } of saved)
          if (variation === name && other?.route === partner?.route) {
            const { status } = yield* this.findings.attempt(scheduled(plan, schedule), this.findings.newChecker());
            isReproduced ||= status === "failed";
          }
      }
      // A replay tries other schedules only if the saved one passes, since an edit may have moved the statements.
      if (this.options.isReplay && isReproduced) {
        reproduced.push({ first: route, second: partner?.route ?? route, status: "failed", interleavings: 1 });
        continue;
      }
      pairs.push({
        ...pairOf(route, partner?.route ?? route, plans),
        isWanted: (plan, hold, activities) =>
          (planned.get(plan)!.name === "copy" && this.options.isFirstPass !== true) || isMainHold(hold, activities),
        // A variation of the request needs no earlier request to succeed, so one ordering shows what both do. The checker adds the other on demand.
        knownActivity: (plan) => {
          const { pair, setUp } = planned.get(plan)!;
          return partner === undefined && setUp === undefined && pair[0] === request.call ? request.activity : undefined;
        },
        needsFirst: true,
        isSymmetric: (plan, [one, other]) => planned.get(plan)!.isSymmetric === true && shapeOf(one!) === shapeOf(other!),
      });
    }
    const searched = yield* searchRaces(this.runner, pairs, this.findings, limits);
    const races = { ...searched, pairs: [...reproduced, ...searched.pairs] };
    for (const [plan, { name, kind = name }] of planned) path?.tried(kind, races.plans.flat().includes(plan));
    for (const pair of races.pairs) {
      const isUnrelated = groups
        .filter(({ partner }) => (partner?.route ?? route) === pair.second)
        .every((one) => one.isUnrelated);
      if (isUnrelated && pair.status === "held") this.partners.missed(route, pair.second);
      addPair(this.pairs, isUnrelated && pair.status === "held" ? { ...pair, status: "not-tried", reason: noCommonRow } : pair);
    }
    if (races.cutShortBy === "budget") for (const { first, second } of pairs) this.cutShort.add(first).add(second);
    return races;
  }

  private planBurst({ call: { f: route }, test, isForked }: CapturedRequest): void {
    if (isForked === true) this.findings.notes.add(untestedPool(route, "under Python each request has a pool of its own"));
    else if (!this.bursts.has(route))
      this.bursts.set(route, { test, route, variation: burstVariation, schedule: [], logTables: [], dataTables: [] });
  }

  private *burst(request: KnownRequest, alone: Execution): Experiment<string | undefined> {
    const { call, activity } = request;
    const pair = { first: call.f, second: call.f, interleavings: 1 };
    // The bug has been fixed, or a later request of this test takes the branch that has it.
    if (activity.nestsConnections !== true) return void addPair(this.pairs, { ...pair, status: "held" });
    const sources = new Map<unknown, Source>();
    const burstOf = (copies: number): RacePlan => {
      const plan = [{ id: "o1", client: "c1", atUs: 0, op: { ...call, copies, group: 1, preempt: [] } }];
      sources.set(keyOfPlan(plan), { variation: burstVariation });
      return plan;
    };
    this.current = { request, sources };
    this.hasSentBursts = true;
    const result = yield* sendBursts(this.findings, burstOf, alone, (execution) => this.runner.statements.get(execution) ?? []);
    this.pairs.set(keyOfPair(call.f, call.f), { ...pair, ...result });
    return result.reason;
  }

  private isRefusalSaved(route: string, test: Test): boolean {
    return this.savedFor(route, test).some(({ variation }) => variation === refusedVariation);
  }

  private savedFor(route: string, test: Test): SavedRace[] {
    return this.options.saved.filter((saved) =>
      [saved, saved.partner].some((one) => one && one.route.split("#")[0] === route.split("#")[0] && isSameTest(one.test, test)),
    );
  }

  private raceOf(plan: RacePlan): ConfirmedRace["race"] {
    const { request, sources } = this.current!;
    const members = plan.filter((one) => preemptionsOf(one) !== undefined);
    const schedule = members.map((one) => [one.client === "c1" ? 0 : 1, preemptionsOf(one)!] as const);
    return { test: request.test, route: request.call.f, ...sources.get(keyOfPlan(plan))!, schedule };
  }
}

/** A 5xx without an overlap may come from a mock that is used up, so it is no finding here. */
function pairOf(first: string, second: string, plans: readonly RacePlan[]): OperationPair {
  return { first, second, plans: () => plans.values(), isGuessed: () => true };
}

const canConflict = ({ activity }: TestRequest): boolean => conflictingPoints(activity, activity).length > 0;

/** The search of the pair needs both of these executions too, and gets them from the runner's cache. */
function* areUnrelated([one, other]: Variation["pair"], before: Snapshot): Experiment<boolean> {
  const [first, second] = [yield* serially([one, other]), yield* serially([other, one])];
  if (first.state === undefined || second.state === undefined) return false;
  if (outcomeIn(first, "o1") !== outcomeIn(second, "o2") || outcomeIn(first, "o2") !== outcomeIn(second, "o1")) return false;
  return !mayShareRow(first.activities.get("o1")!, second.activities.get("o1")!, [before, first.state, second.state]);
}

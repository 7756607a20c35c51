/**
 * The state of shrinking: it keeps the best candidate, tests new ones, and enforces the budgets. passes.ts proposes the candidates.
 *
 * ## The problem
 *
 * A seed fails with hundreds of operations and dozens of faults, of which a few matter. The user needs the smallest run that shows *the same
 * bug*. Nothing says which parts matter, so the shrinker removes some, runs the rest, and looks. Two things make that hard. A removal can change
 * the timing of everything after it, and so lose the failure by chance. And a smaller run may fail for another reason, which is then
 * reported in the place of the bug that was found.
 *
 * ## Terms
 *
 * - A *candidate* is the whole input of a run: the cluster and the network conditions, the plan, and the seed of the network.
 * - A *part* is an operation or a fault of its plan. The *best* candidate is the last one that was accepted.
 * - A *pass* makes candidates from the best one, and offers each to `accepts`. Passes remove parts, servers, clients and network noise, or
 *   make a part simpler or earlier.
 * - To *pin* is to write into the plan what the failing run has decided, such as the time at which a fault struck. Each part then has an id
 *   and an absolute time. Randomness is keyed by name and time, so removing one part leaves nearly all other messages as they were.
 * - The *requests* of a candidate are its operations, and the final requests that were sent before its violation. See final-requests.ts.
 * - A *local minimum* is a candidate that no pass can reduce. A *detour* tries to leave it through a larger candidate or another seed.
 * - The *budget* is counted in runs and in their events, or for Linux servers in their counted work.
 *
 * ## Invariants
 *
 * 1. The best candidate has been run, and has failed like the original. So shrinking can stop at any time with a true counterexample.
 * 2. Only `accepts` decides what "like the original" means, so a pass may propose anything. The violation must be of the same kind
 *    and have the same code (`sameFailure`). The candidate must not have gained another reason to fail: more lost servers or data than the
 *    protocol tolerates, less time to recover, a cluster too small to work, or another error. If the bug was planted, the candidate must not
 *    fail so without it.
 * 3. No candidate is run twice within a phase, so passes that undo each other cannot cycle.
 * 4. `accepts` does not compare sizes. A pass that may enlarge the candidate runs inside `detour`, which goes back unless the result is smaller.
 * 5. Unless a time limit or an interrupt ends it, the result depends only on the failing run, and not on the machine.
 * 6. If the result is called minimal, removing any single part loses the failure. A share of the budget is reserved to check that last.
 *    After `countingFinalRequests`, the removal may also leave a failure with more requests or another signature.
 *
 * Invariant 2 has a limit: two bugs that violate one check with one code look alike, and shrinking can slide from one to the other. A caller that knows the
 * other bug's symptoms prevents that by listing them in the scenario's `knownFindings`, so that those no longer fail a run,
 * and with `needsLoss`.
 *
 * ## An example
 *
 * A store acknowledges a write before it syncs. Its failing run has 5 servers, 60 operations, a partition, a pause and two crashes.
 *
 * 1. The times of the faults are pinned, and that candidate is run to see that it still fails.
 * 2. Without the partition and the pause it fails too, so that candidate becomes the best. Without the crashes it passes, and is refused.
 * 3. The operations are removed in ever smaller chunks, until a write and a later read of its key are left.
 * 4. With 3 servers, one crash is enough. That removal had been refused before, so the passes repeat until none has an effect.
 * 5. Idle time is cut, the network is made calm, and times are rounded. At last each of the three parts is removed in turn, and each run passes.
 *
 * The story is "write, crash, read". If a second bug had returned stale reads without any crash, step 2 could have ended at that one.
 */

import { alertsCheck } from "../../../alerts/monitoring/settings.ts";
import type { PlannedFault } from "../../../faults/fault.ts";
import { type Catalogue, survivesWithout } from "../../../scenario/catalogue.ts";
import { defaultBudgets } from "../../../sim/index.ts";
import { upgradeCheck } from "../../../sim/model/rollout.ts";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import type { PlannedOperation } from "../../../workloads/workload.ts";
import type { Plan, Scenario } from "../../../worlds/scenario.ts";
import { type Prepared, withoutPlantedBug } from "../../prepared.ts";
import type { Run, Violation } from "../../run.ts";
import { type Heartbeat, type RunOptions, record, runOnce, tracedOf } from "../../simulate.ts";
import { exitCause } from "../identity.ts";
import { signature } from "../signature.ts";

/** The input of one run, which shrinking tries to reduce. */
export interface Candidate {
  readonly scenario: Scenario;
  readonly plan: Plan;
  /** Seeds network delays and losses, the nodes' random numbers, and the loss of unsynced writes. */
  readonly networkSeed: number;
}

/** Callbacks to observe or interrupt a search. */
export interface Watch {
  /** Called before each event of each run. */
  readonly beat?: Heartbeat;
  /** Asked before each run; true ends the search with the best so far. */
  readonly interrupted?: () => boolean;
  /** Called with the run of each candidate. */
  readonly judged?: (run: Run) => void;
  /** Called after each run with the number of runs and the size of the smallest plan so far. */
  readonly progress?: (runs: number, operations: number, faults: number) => void;
}

/** The event budget is the run budget times this number. It bounds searches whose runs are long. */
const eventsPerRun = 1_000;
/** A candidate's run is aborted when it exceeds the best run's event count multiplied by `times`, plus `events`. */
const longer = { times: 1.25, events: 1_500 } as const;

/** How often a candidate is run in a world whose runs do not repeat. */
const tries = 3;

/** The steps of shrinking need neither source lines nor states. */
const bareTrace = { trace: true, sites: false, states: false, reuses: "run" } as const;

/** Two violations of the same kind: the same family, check, cause of an exit and place of a hang. Of alerts, also the same error of the same alert. */
export function sameKind(a: Violation | undefined, b: Violation | undefined): boolean {
  if (a === undefined || b === undefined || a.family !== b.family || a.check !== b.check) return false;
  if (exitCause(a) !== exitCause(b) || (a.waitsIn ?? b.waitsIn) !== (b.waitsIn ?? a.waitsIn)) return false;
  if (a.check === upgradeCheck) return a.code === b.code && a.data?.["field"] === b.data?.["field"];
  return a.check !== alertsCheck || (a.code === b.code && a.data?.["alert"] === b.data?.["alert"]);
}

/**
 * Like `sameKind`, and with the same code: what went wrong within the check, such as `lost` or `unexpected`. Another code often has another
 * cause, such as the removal of a replica that had a job of its own.
 */
export function sameFailure(a: Violation | undefined, b: Violation | undefined): boolean {
  return sameKind(a, b) && a?.code === b?.code;
}

/** The candidate as a scenario that is ready to run. */
export function preparedFor(prepared: Prepared, { scenario, plan, networkSeed }: Candidate): Prepared {
  return { ...prepared, scenario: { ...scenario, explicit: { seed: networkSeed, plan } }, plan: () => plan };
}

/** A checkpoint of the search: a candidate and its failing run. */
export interface ShrinkCheckpoint {
  readonly candidate: Candidate;
  readonly found: Run;
}

/** The best plan of a search, from which further candidates are made. */
export interface Best {
  readonly prepared: Prepared;
  readonly best: Candidate;
  readonly run: Run;
}

export class Search implements Best {
  readonly prepared: Prepared;
  readonly catalogue: Catalogue;
  /** The candidate from which the search began. */
  readonly original: Candidate;
  runs = 0;
  /** What the runs have cost: their events, or for Linux servers their `workUs`. */
  work = 0;
  private candidate: Candidate;
  private found: Run | undefined;
  /** The run that failed. */
  private readonly first: Run;
  private budget: number;
  private maxWork: number;
  private readonly countsTime: boolean;
  private readonly watch: Watch;
  private readonly tried = new Set<string>();
  /** Changes rejected since the last `forgetRejected`, keyed by the change and not by the resulting candidate. */
  private readonly rejected = new Set<string>();
  /** The last trace of Linux servers, whose runs are too slow to repeat for each step that reads it. */
  private traced: { readonly candidate: Candidate; readonly trace: readonly TraceRecord[] } | undefined;
  private patient = false;
  /** Set while final requests count: see `countingFinalRequests`. */
  private keptSignature: string | undefined;
  /** See `whileProgressing`. */
  private patience: { readonly runs: number; sinceRun: number; parts: number } | undefined;
  private smallest = { operations: Number.POSITIVE_INFINITY, faults: Number.POSITIVE_INFINITY };
  /** Whether a phase under `reserveBudget` ran out of budget. A larger budget may find a smaller result. */
  cutShort = false;
  /** Whether candidates skip the wait at their end, which may be most of their work. The result must then be run once in full. */
  skipsWatch: boolean;
  /** Whether candidates end as soon as their replicas agree. That is so if the original run fails before then, until the last check. */
  endsAtAgreement: boolean;
  /** How long the replicas of a candidate must at least show one wrong state before it ends, in µs: see early-ends.ts. */
  stuckUs = 0;
  /** The candidates that have been the best one, in order. */
  readonly accepted: Candidate[] = [];
  /** Whether a candidate must pass if its crashes lose no write. That keeps the search from ending at another bug, beside an idle loss. */
  needsLoss = false;
  /**
   * The protocol without its planted bug. Undefined if none was planted, or if the original run is not valid without it either.
   */
  private right: Prepared | undefined;

  /** `maxWorkUs`: for Linux servers, the budget that replaces that of events. */
  constructor(
    prepared: Prepared,
    catalogue: Catalogue,
    first: Candidate,
    failed: Run,
    budget: number,
    watch: Watch,
    maxWorkUs?: number,
  ) {
    this.prepared = prepared;
    this.catalogue = catalogue;
    this.original = first;
    this.candidate = first;
    this.first = failed;
    this.budget = budget;
    this.maxWork = maxWorkUs ?? budget * eventsPerRun;
    this.countsTime = maxWorkUs !== undefined;
    this.watch = watch;
    this.skipsWatch = precedesWatch(failed) || isOutageOfService(prepared, failed) || followsSettle(prepared, failed);
    this.endsAtAgreement = followsSettle(prepared, failed) && prepared.workload.isLocal === true && prepared.world.repeats;
    const planted = prepared.mutant !== undefined || prepared.mutation !== undefined;
    this.right = planted ? withoutPlantedBug(prepared) : undefined;
  }

  get best(): Candidate {
    return this.candidate;
  }

  /** Whether the reactive search has played the plan: see chain-cuts.ts. */
  get isChain(): boolean {
    return this.first.playedPlan !== undefined;
  }

  /** The run of the best candidate. */
  get run(): Run {
    return this.found!;
  }

  /**
   * Whether the budget is used up or the search was interrupted. False until the failure is reproduced, so there is always a
   * result.
   */
  get over(): boolean {
    if (this.found === undefined) return false;
    if (this.patience !== undefined && this.runs - this.patience.sinceRun >= this.patience.runs) return true;
    return this.runs >= this.budget || this.work >= this.maxWork || this.watch.interrupted?.() === true;
  }

  /** Whether the candidate still fails in the same way, with no more events than `max`; then it becomes the best. */
  accepts(candidate: Candidate, max = Number.POSITIVE_INFINITY): boolean {
    // The first run is needed in any case: without it there is nothing to keep.
    if (this.found !== undefined && this.over) return false;
    const { plan } = candidate;
    // The last operation must not move further past the heal: final checks need as much settle time as in the original run.
    if (this.found !== undefined && lateBy(plan) > Math.max(0, lateBy(this.candidate.plan))) return false;
    // With fewer servers the same loss may be more than any protocol survives, and the story would show no bug.
    if (removesTooMany(this.prepared, candidate) && !removesTooMany(this.prepared, this.candidate)) return false;
    const name = nameOf(candidate);
    // Skip every candidate that was tried before, accepted or not, so that the search cannot cycle.
    if (this.tried.has(name)) return false;
    this.tried.add(name);
    const run = this.attempt(candidate, max);
    this.reportProgress();
    if (!sameKind(run.violation, this.first.violation) || run.events > max) return false;
    // New code without its migration nearly always fails, which is another bug.
    if (run.precedesMigration && !this.first.precedesMigration) return false;
    // The loss of a file from the first start is another bug, too.
    if (run.cutsFirstStart && !this.first.cutsFirstStart) return false;
    // A failure within the protocol's fault tolerance must stay within it.
    if (run.exceeded !== undefined && this.first.exceeded === undefined) return false;
    if (this.found !== undefined && losesMoreReplicas({ candidate, found: run }, this.place)) return false;
    if (this.found !== undefined && this.hasAnotherCause(candidate, run.violation!)) return false;
    if (this.keptSignature !== undefined) {
      if (requestsOf({ candidate, found: run }) > requestsOf(this.place)) return false;
      if (this.signatureOf({ candidate, found: run }) !== this.keptSignature) return false;
    }
    // A failure caused by a planted bug must still depend on that bug.
    const without = this.withoutBug(candidate);
    if (this.found !== undefined) {
      if (sameKind(without?.violation, run.violation)) return false;
    } else if (without?.verdict !== "valid") this.right = undefined;
    this.candidate = candidate;
    this.found = run;
    this.accepted.push(candidate);
    const { patience } = this;
    if (patience !== undefined && partsOf(candidate) < patience.parts) {
      patience.parts = partsOf(candidate);
      patience.sinceRun = this.runs;
    }
    return true;
  }

  /** The search may go back to a larger candidate. The reported number of parts never grows. */
  private reportProgress(): void {
    const { plan } = this.candidate;
    const [operations, faults] = [plan.operations.length, plan.faults.filter(({ fault }) => fault !== "bias").length];
    if (operations + faults < this.smallest.operations + this.smallest.faults) this.smallest = { operations, faults };
    this.watch.progress?.(this.runs, this.smallest.operations, this.smallest.faults);
  }

  /**
   * Whether the candidate fails for a reason that the original did not have: it breaks its check in another way, or its smaller cluster
   * does not work at all. That shows when it fails without the faults that the larger one needs. A wrong response of a cluster that still has
   * peers is not suspected, as timing alone may take the place of a fault there.
   */
  private hasAnotherCause(candidate: Candidate, violation: Violation): boolean {
    if (this.needsLoss && this.failsWithoutLoss(candidate)) return true;
    if (!sameFailure(violation, this.first.violation)) return true;
    const isContractViolation = violation.family === "contract";
    if (isContractViolation && contractViolationKey(violation) !== contractViolationKey(this.first.violation!)) return true;
    const [before, after] = [this.candidate.scenario.servers, candidate.scenario.servers];
    // A replica that misses a single item no longer shows that it gets nothing at all. That is worth an operation, but not a server.
    if (after.length >= before.length)
      return this.run.violation!.data?.["isIsolated"] === true && !violation.data?.["isIsolated"];
    const isAlone = after.some(({ role }) => countIn(after, role) === 1 && countIn(before, role) > 1);
    if (!isContractViolation && violation.family !== "liveness" && !isAlone) return false;
    return this.failsWithoutFaults(candidate) && !this.failsWithoutFaults(this.candidate);
  }

  private failsWithoutLoss(candidate: Candidate): boolean {
    const { scenario, plan } = withKeptWrites(candidate.scenario, candidate.plan);
    const { violation } = runOnce(preparedFor(this.prepared, { ...candidate, scenario, plan }), candidate.networkSeed, { plan });
    return sameKind(violation, this.first.violation);
  }

  /** Not charged to the budget: it happens only when servers go. */
  private failsWithoutFaults(candidate: Candidate): boolean {
    if (candidate.plan.faults.length === 0) return true;
    const plan = { ...candidate.plan, faults: [] };
    const { violation } = runOnce(preparedFor(this.prepared, { ...candidate, plan }), candidate.networkSeed, {
      plan,
      reuses: "run",
    });
    return sameKind(violation, this.first.violation);
  }

  /** Runs a candidate. Where runs do not repeat, one that passes proves little, so it gets several tries. */
  private attempt(candidate: Candidate, max: number): Run {
    const { repeats } = this.prepared.world;
    if (!repeats && this.found === undefined) return this.first;
    let options: RunOptions = { plan: candidate.plan, budgets: this.budgets(max), reuses: "run", ...this.ending };
    if (this.countsTime && this.found === undefined)
      options = { ...options, ...bareTrace, onRecording: ({ trace }) => this.keepTrace(candidate, trace) };
    for (let left = repeats ? 1 : tries; ;) {
      const run = runOnce(preparedFor(this.prepared, candidate), candidate.networkSeed, options);
      this.runs++;
      this.work += (this.countsTime ? run.activity?.workUs : undefined) ?? run.events + (run.excessWork ?? 0);
      this.watch.judged?.(run);
      if (--left === 0 || this.over || sameFailure(run.violation, this.first.violation)) return run;
    }
  }

  /** How early the run of a candidate may end. */
  get ending(): Pick<RunOptions, "skipsWatch" | "endsAtAgreement" | "stuckUs"> {
    return { skipsWatch: this.skipsWatch, endsAtAgreement: this.endsAtAgreement, stuckUs: this.stuckUs };
  }

  /** Goes back to an earlier candidate, from which all phases may be run again. */
  restartFrom(place: ShrinkCheckpoint): void {
    this.place = place;
    this.patient = false;
    this.smallest = { operations: Number.POSITIVE_INFINITY, faults: Number.POSITIVE_INFINITY };
    this.tried.clear();
    this.forgetRejected();
  }

  /** Runs the original candidate, and returns whether it fails again. */
  begin(): boolean {
    if (this.accepts(this.original)) return true;
    if (!this.endsAtAgreement) return false;
    this.endsAtAgreement = false;
    this.tried.clear();
    return this.accepts(this.original);
  }

  hasTried(candidate: Candidate): boolean {
    return this.tried.has(nameOf(candidate));
  }

  /** Runs the candidate without the planted bug, if there is one. Not charged to the budget: it happens once per shrink step. */
  private withoutBug(candidate: Candidate): Run | undefined {
    const { right } = this;
    if (right === undefined) return undefined;
    const { plan, networkSeed } = candidate;
    return runOnce(preparedFor(right, candidate), networkSeed, { plan });
  }

  /** Multiplies the event budget. The budgets of runs and of work do not change. */
  allowEvents(times: number): void {
    if (!this.countsTime) this.maxWork *= times;
  }

  /** Stops aborting long runs early, and allows earlier candidates to be tried again. */
  allowLongRuns(): void {
    this.patient = true;
    this.endsAtAgreement = false;
    this.tried.clear();
  }

  /**
   * Like `accepts`, but skips a change that was rejected before: a needed part usually stays needed after another is removed.
   * `forgetRejected` resets this.
   */
  once(act: string, candidate: Candidate): boolean {
    if (this.rejected.has(act)) return false;
    if (this.accepts(candidate)) return true;
    this.rejected.add(act);
    return false;
  }

  /** True on the first call for this change since the last `forgetRejected`. */
  firstTime(act: string): boolean {
    const known = this.rejected.has(act);
    this.rejected.add(act);
    return !known;
  }

  /** Allows rejected changes to be tried again. */
  forgetRejected(): void {
    this.rejected.clear();
  }

  /** Runs steps that may enlarge the candidate, optionally from an earlier checkpoint. Keeps the result only if it is smaller. */
  detour(way: () => void, from: ShrinkCheckpoint = this.place): void {
    const { place } = this;
    const countsFinalRequests = this.keptSignature !== undefined;
    this.place = from;
    way();
    if (size(this.place, countsFinalRequests) >= size(place, countsFinalRequests)) this.place = place;
  }

  /**
   * A detour in which final requests count like operations, so that no step may add to their sum. If its result is kept, that holds for
   * all later steps. It also keeps the signature, because baselines have that of the run before it. Returns whether the result is kept.
   */
  countingFinalRequests(way: () => void): boolean {
    const { place, keptSignature } = this;
    this.keptSignature ??= this.signatureOf(place);
    way();
    if (requestsOf(this.place) < requestsOf(place) && size(this.place, true) < size(place, true)) return true;
    this.place = place;
    this.keptSignature = keptSignature;
    return false;
  }

  /** Not charged to the budget: it happens once per shrink step. */
  private signatureOf({ candidate, found }: ShrinkCheckpoint): string {
    const { scenario, plan, networkSeed } = candidate;
    const { trace } = record(preparedFor(this.prepared, candidate), networkSeed, { ...bareTrace, plan });
    return signature(scenario, { ...found, trace });
  }

  get place(): ShrinkCheckpoint {
    return { candidate: this.candidate, found: this.run };
  }
  set place({ candidate, found }: ShrinkCheckpoint) {
    this.candidate = candidate;
    this.found = found;
  }

  /** Runs `way` with at most this share of the budget. */
  within<T>(share: number, way: () => T): T {
    return this.withLimit((whole, used) => Math.min(whole, used + Math.ceil(whole * share)), way);
  }

  /** Runs `way` until so many runs in a row have found no plan with fewer parts. */
  whileProgressing(runs: number, way: () => void): void {
    this.patience = { runs, sinceRun: this.runs, parts: partsOf(this.best) };
    way();
    this.patience = undefined;
  }

  /** Runs `way` with the remaining budget, but reserves this share of the total for later phases. */
  reserveBudget(share: number, way: () => void): void {
    this.withLimit(
      (whole) => Math.floor(whole * (1 - share)),
      () => {
        way();
        if (this.over) this.cutShort = true;
      },
    );
  }

  private withLimit<T>(limit: (whole: number, used: number) => number, way: () => T): T {
    const { budget, maxWork } = this;
    this.budget = limit(budget, this.runs);
    this.maxWork = limit(maxWork, this.work);
    const result = way();
    this.budget = budget;
    this.maxWork = maxWork;
    return result;
  }

  /** The trace of the best candidate's run. Empty if the budget is used up. */
  trace(): readonly TraceRecord[] {
    if (this.over) return [];
    if (!this.prepared.world.repeats) return tracedOf(this.prepared, this.run).trace;
    if (this.traced?.candidate === this.best) return this.traced.trace;
    this.runs++;
    this.work += (this.countsTime ? this.run.activity?.workUs : this.run.excessWork) ?? 0;
    const { best } = this;
    const options = { ...bareTrace, plan: best.plan, ...this.ending };
    const { trace } = record(preparedFor(this.prepared, best), best.networkSeed, options);
    if (this.countsTime) this.keepTrace(best, trace);
    return trace;
  }

  private keepTrace(candidate: Candidate, trace: readonly TraceRecord[]): void {
    this.traced = { candidate, trace };
  }

  with(plan: Partial<Plan>, scenario: Partial<Scenario> = {}): Candidate {
    return { ...this.best, scenario: { ...this.best.scenario, ...scenario }, plan: { ...this.best.plan, ...plan } };
  }

  fault(id: string): PlannedFault | undefined {
    return this.best.plan.faults.find((fault) => fault.id === id);
  }

  operation(id: string): PlannedOperation | undefined {
    return this.best.plan.operations.find((operation) => operation.id === id);
  }

  withFault(fault: PlannedFault): Candidate {
    return this.with({ faults: this.best.plan.faults.map((other) => (other.id === fault.id ? fault : other)) });
  }

  withOperation(operation: PlannedOperation): Candidate {
    const operations = this.best.plan.operations.map((other) => (other.id === operation.id ? operation : other));
    return this.with({ operations: operations.sort((a, b) => a.atUs - b.atUs) });
  }

  private budgets(max: number): typeof defaultBudgets {
    if (this.found === undefined) return defaultBudgets;
    const patience = this.patient ? defaultBudgets.events : this.found.events * longer.times + longer.events;
    return { ...defaultBudgets, events: Math.min(defaultBudgets.events, patience, max) };
  }
}

/** Whether Linux servers were watched at the end of a run whose violation had happened before. */
function precedesWatch({ violation, activity, virtualUs }: Run): boolean {
  const watchedUs = activity?.watchedUs ?? 0;
  return watchedUs > 0 && violation !== undefined && violation.atUs <= virtualUs - watchedUs;
}

/** Candidates that end early also skip the control run which confirms such an outage. */
function isOutageOfService({ scenario }: Prepared, { violation, activity }: Run): boolean {
  return scenario.services !== undefined && violation?.check === "liveness" && activity?.watchedUs === undefined;
}

/** A workload with its own driver waits through the whole settle time before its checker reports anything. */
function followsSettle({ workload }: Prepared, { violation }: Run): boolean {
  return workload.driver !== undefined && violation?.family === "checker";
}

export function partsOf({ plan }: Candidate): number {
  return plan.operations.length + plan.faults.length;
}

/** The operations, and the final requests that were sent before the violation. */
export function requestsOf({ candidate, found }: ShrinkCheckpoint): number {
  return candidate.plan.operations.length + (found.finalRequests ?? 0);
}

/** The same run, except that no crash loses a write. It fails with any symptom, also with one that shrinking avoids. */
export function withKeptWrites(scenario: Scenario, plan: Plan): Pick<Candidate, "scenario" | "plan"> {
  const knownFindings = (scenario.knownFindings ?? []).filter(({ symptom }) => symptom === undefined);
  // Only the faults that crash a node read this parameter.
  const faults = plan.faults.map((fault) => ({ ...fault, params: { ...fault.params, keepsUnsynced: true } }));
  return { scenario: { ...scenario, knownFindings }, plan: { ...plan, faults } };
}

function countIn(servers: Scenario["servers"], role: string): number {
  return servers.filter((server) => server.role === role).length;
}

/** How the contract was broken. The values in an error's message change with the plan, so only its class and its line count. */
function contractViolationKey({ code, data, site }: Violation): string {
  const name = /^\w*Error\b/.exec(String(data?.["error"]));
  return `${code} ${name} ${data?.["code"]} ${site}`;
}

function nameOf({ scenario, plan, networkSeed }: Candidate): string {
  return JSON.stringify([networkSeed, scenario.servers, scenario.clients, scenario.weather, plan]);
}

/** Whether more servers stay away for good than the protocol claims to survive without. */
function removesTooMany({ faults, protocol, world, scenario: original }: Prepared, { scenario, plan }: Candidate): boolean {
  const removals = plan.faults.filter(({ fault }) => faults.get(fault)?.traits?.removesNodes);
  // Without a claim there is no telling how small the cluster may be, so it keeps its size.
  if (removals.some(({ params }) => world.policy.hasConnections || params["beyond"] === true))
    return scenario.servers.length < original.servers.length;
  const targets = removals.map(({ params }) => params["nodes"]);
  const named = new Set(targets.flat());
  // A selector may choose a server of any role.
  const selected = targets.filter((nodes) => nodes === undefined).length;
  const max = survivesWithout(protocol, scenario);
  return scenario.servers.some(({ role }) => {
    const away = scenario.servers.filter((server) => server.role === role && named.has(server.id));
    return away.length + selected > (max[role] ?? 0);
  });
}

/**
 * Whether a role has lost the durable state of half of its servers, or of all, where it had lost less before. A declared tolerance may be a
 * constant that is meant for the usual size of the cluster, and no protocol recovers data of which every copy is gone.
 */
function losesMoreReplicas(after: ShrinkCheckpoint, before: ShrinkCheckpoint): boolean {
  const severity = ({ candidate, found: { destroyed = [] } }: ShrinkCheckpoint, role: string): number => {
    const members = candidate.scenario.servers.filter((server) => server.role === role && server.spare === undefined);
    const lost = members.filter(({ id }) => destroyed.includes(id)).length;
    return lost === 0 || lost * 2 < members.length ? 0 : lost < members.length ? 1 : 2;
  };
  return after.candidate.scenario.servers.some(({ role }) => severity(after, role) > severity(before, role));
}

/** By how much the last operation comes after everything has healed. */
function lateBy({ operations, healAtUs }: Plan): number {
  return (operations.at(-1)?.atUs ?? 0) - healAtUs;
}

/** Network noise weighs most, because it hides which messages mattered. */
const weight = { planned: 2, node: 1, noise: 3 } as const;

/** The size of a candidate: its weighted parts, with the number of events as a tie-breaker. */
function size(place: ShrinkCheckpoint, countsFinalRequests: boolean): number {
  const { scenario, plan } = place.candidate;
  const requests = countsFinalRequests ? requestsOf(place) : plan.operations.length;
  const { weather: conditions } = scenario;
  const noise = [conditions.latency.kind !== "constant", conditions.lossPpm > 0, conditions.duplicatePpm > 0].filter(
    Boolean,
  ).length;
  const nodes = scenario.servers.length + scenario.clients.length;
  const parts = weight.planned * (plan.faults.length + requests) + weight.node * nodes + weight.noise * noise;
  return parts * 1_000_000 + Math.min(place.found.events, 999_999);
}

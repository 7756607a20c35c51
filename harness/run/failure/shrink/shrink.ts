/**
 * Shrinks a failing run: simplifies its plan, cluster and network conditions while the same kind of violation remains. The result
 * is 1-minimal (no single operation or fault can be removed) unless the budget runs out. The budget is counted in runs, and part
 * of it is reserved for the final minimality check.
 *
 * search.ts explains the method. Numbers shrink along fast-check's shrink streams. The result is an ordinary explicit scenario, so
 * shrinking it again continues a search that was cut short.
 */

import { alertsCheck } from "../../../alerts/monitoring/settings.ts";
import { asExplicit, type Catalogue } from "../../../scenario/index.ts";
import { withChoices } from "../../../worlds/run-choices.ts";
import type { Plan, Scenario } from "../../../worlds/scenario.ts";
import { withStartOf } from "../../../worlds/servers/first-start.ts";
import { postponed } from "../../../worlds/servers/postponed.ts";
import { prepare } from "../../prepare.ts";
import { asCounterexample, type Prepared } from "../../prepared.ts";
import type { Run } from "../../run.ts";
import { rootSeed, scenarioOfSeed } from "../../seeds.ts";
import { runOnce, watchingRuns } from "../../simulate.ts";
import { minimiseAlert } from "./alerts.ts";
import { waitLonger } from "./early-ends.ts";
import { minimise } from "./passes.ts";
import { type Candidate, preparedFor, Search, type ShrinkCheckpoint, sameFailure, sameKind, type Watch } from "./search.ts";
import { minimiseStaged, stagedBudget } from "./staged.ts";

export { sameKind } from "./search.ts";

/** What a story counts before and after shrinking. */
export interface Sizes {
  readonly nodes: number;
  readonly clients: number;
  readonly operations: number;
  /** The number of final requests that were sent before the violation. Absent if there are none. */
  readonly finalRequests?: number;
  readonly faults: number;
  readonly events: number;
}

export interface Shrunk {
  /** The explicit scenario that remains after shrinking. */
  readonly scenario: Scenario;
  readonly run: Run;
  readonly runs: number;
  /** False if the budget ran out or the search was interrupted. */
  readonly minimal: boolean;
  /** Whether any phase ran out of budget. Shrinking the result again may then make it smaller. */
  readonly cutShort: boolean;
  readonly before: Sizes;
  readonly after: Sizes;
}

/** The maximum number of runs for shrinking one violation. An expected violation gets fewer, because it is already known. */
export function shrinkBudget(expected: boolean): number {
  return expected ? 1_500 : 4_000;
}

/** A scripted plan is short, and judging one of its runs takes many others. Each candidate is charged for this many. */
const runsPerJudgement = 40;

/** A bias does not count, since it only picks among the delays that the network has anyway. */
export const faultCount = (plan: Plan): number => plan.faults.filter(({ fault }) => fault !== "bias").length;

export function sizes(scenario: Scenario, plan: Plan, run: Run): Sizes {
  return {
    nodes: scenario.servers.length,
    clients: scenario.clients.length,
    operations: plan.operations.length,
    ...(run.finalRequests !== undefined && { finalRequests: run.finalRequests }),
    faults: faultCount(plan),
    events: run.events,
  };
}

/** How Linux servers are shrunk: see campaign/servers/cut-down.ts. */
export interface ServerShrinking {
  /** The result of the large cuts, and how many runs they took. */
  readonly from?: { readonly best: ShrinkCheckpoint; readonly runs: number } | undefined;
  /** The budget, as a sum of `workUs` of the runs. */
  readonly maxWorkUs?: number | undefined;
  /** Every candidate is run to its end: see `Search.skipsWatch`. */
  readonly runsInFull?: boolean;
  /** For any system: see `Search.needsLoss`. */
  readonly needsLoss?: boolean | undefined;
}

/** The candidate that repeats the run `first` of this seed and plan. */
export function candidateOf(prepared: Prepared, seed: number, first: Run, plan: Plan): Candidate {
  const networkSeed = rootSeed(prepared.scenario, seed);
  const scenario = withStartOf({ ...prepared, scenario: scenarioOfSeed(prepared.scenario, seed) }, networkSeed);
  // With the times at which things really happened, which the steps of shrinking read from the trace.
  return { scenario, plan: withChoices(prepared, postponed(plan, first.postponedUs ?? 0), networkSeed), networkSeed };
}

/**
 * A search that has the failure of `seed` as its best plan. `first` is the run that failed.
 * @throws when the run does not fail again: then it is not repeatable, and shrinking would mean nothing.
 */
export function openSearch(
  prepared: Prepared,
  catalogue: Catalogue,
  seed: number,
  first: Run,
  budget: number,
  watch: Watch,
  { from, maxWorkUs = prepared.world.policy.shrinkWorkUs, runsInFull, needsLoss }: ServerShrinking,
): Search {
  const original = candidateOf(prepared, seed, first, first.playedPlan ?? prepared.plan(seed));
  const search = new Search(prepared, catalogue, original, first, budget, watch, maxWorkUs);
  if (runsInFull === true) search.skipsWatch = false;
  if (runsInFull === true || from !== undefined) search.endsAtAgreement = false;
  search.needsLoss = needsLoss === true;
  if (from !== undefined) {
    search.place = from.best;
    search.runs = from.runs;
  } else if (!watchingRuns({ beat: watch.beat }, () => search.begin()))
    throw new Error(`seed ${seed} did not fail in the same way when it was run again`);
  return search;
}

/** Shrinks the violation of `seed`. `first` is the run that failed. @throws as `openSearch` does */
export function shrink(
  prepared: Prepared,
  catalogue: Catalogue,
  seed: number,
  first: Run,
  budget: number = shrinkBudget(false),
  watch: Watch = {},
  server: ServerShrinking = {},
): Shrunk {
  const max = prepared.workload.script === undefined ? budget : Math.ceil(budget / runsPerJudgement);
  const isStaged = prepared.workload.script !== undefined && prepared.scenario.old !== undefined;
  const search = openSearch(prepared, catalogue, seed, first, isStaged ? Math.min(max, stagedBudget) : max, watch, server);
  const isResumed = server.from !== undefined;
  const before = sizes(search.original.scenario, search.original.plan, isResumed ? first : search.run);
  const { endsAtAgreement } = search;
  const reduce = (): Run => {
    if (first.violation?.check === alertsCheck) minimiseAlert(search);
    else if (isStaged) minimiseStaged(search);
    else minimise(search, isResumed);
    if (!search.skipsWatch) return search.run;
    const full = runOnce(preparedFor(prepared, search.best), search.best.networkSeed, { reuses: "run" });
    search.endsAtAgreement = endsAtAgreement;
    return sameFailure(full.violation, search.run.violation) || !waitLonger(search, full) ? full : reduce();
  };
  const run = watchingRuns({ beat: watch.beat }, reduce);
  const { best } = search;
  // Something else has happened while its servers were watched, and would become the story.
  if (!sameFailure(run.violation, search.run.violation))
    return shrink(prepared, catalogue, seed, first, budget, watch, { ...server, from: undefined, runsInFull: true });
  const explicit = asCounterexample(prepared, asExplicit(best.scenario, best.networkSeed, best.plan, catalogue), run.violation);
  return {
    scenario: withNeededLemmas(prepared, catalogue, explicit, run),
    run,
    runs: search.runs,
    // A part that chance has kept from failing may not be needed.
    minimal: !search.over && prepared.world.repeats,
    cutShort: search.cutShort || search.over,
    before,
    after: sizes(best.scenario, best.plan, run),
  };
}

/**
 * A counterexample that expects a violation leaves lemmas out. But a lemma such as "caught up" keeps the run going after its last response, and
 * another check may fail only in that time. Such a counterexample must name the lemmas.
 */
function withNeededLemmas({ invariants }: Prepared, catalogue: Catalogue, explicit: Scenario, { violation }: Run): Scenario {
  const lemmas = invariants.filter(({ name, lemma }) => lemma === true && !explicit.check.includes(name));
  if (lemmas.length === 0) return explicit;
  if (sameKind(runOnce(prepare(explicit, catalogue), explicit.explicit!.seed).violation, violation)) return explicit;
  return { ...explicit, check: [...explicit.check, ...lemmas.map(({ name }) => name)] };
}

/** Builds the failure of a run that hangs, by repeating it and halting before the handler that did not return. */

import { asExplicit, type Catalogue } from "../../scenario/index.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";
import type { Prepared } from "../prepared.ts";
import type { Run, TracedRun, Violation } from "../run.ts";
import { rootSeed } from "../seeds.ts";
import { type RunWatcher, runOnce, runTraced, watchingRuns } from "../simulate.ts";
import { asFound, type FoundFailure } from "./failure.ts";

export interface UnfinishedTask {
  readonly kind: "unfinished";
  readonly scenario: Scenario;
  /** The data of its violation has `event`, and `runSeed` if a run had begun: the seed's own, or that of a dry run that plans it. */
  readonly run: Run;
}

/** Each is the check and the code of its violation. */
const checks: readonly string[] = ["endless", "out-of-memory", "code-threw"];

export function isUnfinished({ violation, unknownCode }: Run): boolean {
  return unknownCode === "out-of-memory" || (violation?.family === "contract" && checks.includes(violation.check));
}

interface Begun {
  readonly prepared: Prepared;
  readonly seed: number;
  readonly plan: Plan;
}

/** `prepared` must be new, so that it makes its dry runs. */
export function unfinishedFailure(prepared: Prepared, catalogue: Catalogue, { scenario, run }: UnfinishedTask): FoundFailure {
  const { check, sentence, code, data, atUs } = run.violation!;
  const event = Number(data?.["event"]);
  const begun = data?.["runSeed"] === undefined ? undefined : findRun(prepared, run.seed, Number(data["runSeed"]), event, atUs);
  if (begun === undefined) return untracedFailure(scenario, catalogue, run);
  const { seed, plan } = begun;
  // Some dry runs are made without the planted bug.
  const { mutant: _mutant, mutation: _mutation, ...right } = scenario;
  const own = (begun.prepared.mutant ?? begun.prepared.mutation) === undefined ? right : scenario;
  const explicit = asExplicit(own, rootSeed(scenario, seed), plan, catalogue);
  if (event === 0) return asFound(run, explicit, withoutTrace(run, plan));
  const traced = { ...runTraced(begun.prepared, seed, { plan, halt: { event, check, sentence, code, data } }), seed: run.seed };
  const played = plan.reactive && asExplicit(own, rootSeed(scenario, seed), traced.plan, catalogue);
  return asFound({ ...traced, violation: run.violation! }, played ?? explicit, traced);
}

/** The failure of a run that cannot be made again. */
export function untracedFailure(
  scenario: Scenario,
  catalogue: Catalogue,
  run: Run,
  plan: Plan = scenario.explicit?.plan ?? { operations: [], faults: [], healAtUs: 0 },
): FoundFailure {
  return asFound(run, asExplicit(scenario, rootSeed(scenario, run.seed), plan, catalogue), withoutTrace(run, plan));
}

/** A failing run of which only the violation is known. */
export function emptyRun(seed: number, violation: Violation): Run {
  return {
    seed,
    digest: "0".repeat(16),
    verdict: "invalid",
    violation,
    events: 0,
    messages: 0,
    post: { sent: 0, delivered: 0, lost: 0, cut: 0 },
    virtualUs: violation.atUs,
    operations: { asked: 0, ok: 0, fail: 0, info: 0 },
    effects: {},
    goals: [],
    figures: { failover: [], unavailable: [], latency: [], messages: [] },
  };
}

export function withoutTrace({ slow: _slow, corrections: _corrections, ...run }: Run, plan: Plan): TracedRun {
  return { ...run, plan, history: [], trace: [], samples: [], states: [] };
}

/** Of the runs that a seed takes, the one with this seed and this event at this time. Event 0 is its beginning. */
function findRun(prepared: Prepared, seed: number, runSeed: number, event: number, atUs: number): Begun | undefined {
  let current: Begun | undefined;
  const watcher: RunWatcher = {
    begins(prepared, seed, plan) {
      current = { prepared, seed, plan };
      if (seed === runSeed && event === 0) throw current;
    },
    beat(now, _node, nowUs) {
      if (now === event && nowUs === atUs && current?.seed === runSeed) throw current;
    },
  };
  try {
    watchingRuns(watcher, () => runOnce(prepared, seed));
    return undefined;
  } catch (error) {
    if (error === current) return current;
    throw error;
  }
}

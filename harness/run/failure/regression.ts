/** Makes a regression of a failing run: what is saved so that it still fails after edits that leave the bug. */

import { isOutage, type PlannedFault } from "../../faults/fault.ts";
import { itemOf } from "../../planner/common/groups.ts";
import { usualLimitUs } from "../../planner/variations.ts";
import { type Catalogue, faultOf } from "../../scenario/catalogue.ts";
import { type FailureRecord, savedRunOf } from "../../scenario/saved-runs.ts";
import { withViolatedCheck } from "../../scenario/stored/edition.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { fullName, type Scenario } from "../../worlds/scenario.ts";
import { prepare } from "../prepare.ts";
import type { Violation } from "../run.ts";

/** The type of the message or the name of the fact that a fault waits for, if it does. */
export function awaitedName({ moment }: Pick<PlannedFault, "moment">): string | undefined {
  const isNamed = moment !== undefined && ["send", "receive", "fact"].includes(moment.what) && moment.name !== "request";
  return isNamed ? moment.name : undefined;
}

/** The explicit scenario with a plan whose crash points count actions, which no new log line moves. `trace` is that of its run. */
export function withStableCrashPoints(scenario: Scenario, trace: readonly TraceRecord[], catalogue: Catalogue): Scenario {
  const { seed, plan } = scenario.explicit!;
  const crashes = trace.filter((record) => record.kind === "crash");
  const faults = plan.faults.map((planned): PlannedFault => {
    const [point, ...others] = crashes.filter(({ by }) => by === planned.id).map((crash) => crash.point);
    const { pin } = faultOf(planned.fault, catalogue);
    // A fault has one point for all its nodes.
    const isShared = others.every((other) => JSON.stringify(other) === JSON.stringify(point));
    if (point === undefined || pin === undefined || !isShared) return planned;
    return { ...planned, params: pin(planned.params, point) };
  });
  return { ...scenario, explicit: { seed, plan: { ...plan, faults } } };
}

/** The violated check, if a scenario can rename it or leave it out. Others, such as liveness, judge every run. */
export function chosenCheck(counterexample: Scenario, { check }: Violation, catalogue: Catalogue): string | undefined {
  const { invariants, checkers } = prepare({ ...counterexample, expect: { kind: "valid" } }, catalogue);
  return [...invariants, ...checkers].some(({ name }) => name === check) ? check : undefined;
}

/**
 * The record of a counterexample that the campaign of `origin` has found. It is undefined if no scenario could be combined with it, because
 * `origin` is a single run or has a planted bug, or if the run is too large for a file.
 */
export function recordOf(
  origin: Scenario,
  counterexample: Scenario,
  violation: Violation,
  catalogue: Catalogue,
): FailureRecord | undefined {
  const { recorded } = origin;
  const isOwn = origin.explicit === undefined && origin.regression !== true && origin.testCommand === undefined;
  if ((!isOwn && recorded?.isLastFailed !== true) || (origin.mutant ?? origin.mutation) !== undefined) return undefined;
  const saved = savedRunOf(withViolatedCheck(counterexample, violation.check), origin, catalogue);
  if (saved.run["plan"] === undefined) return undefined;
  const check = chosenCheck(counterexample, violation, catalogue);
  if (isOwn) {
    const longestUs = longestDurations(origin, counterexample, catalogue);
    return { scenario: fullName(origin), file: origin.file, case: origin.case, check, longestUs, ...saved };
  }
  const { isLastFailed: _isLastFailed, search: _search, replaced: _replaced, longestUs = {}, ...earlier } = recorded!;
  const names = counterexample.faults.map(({ id }) => itemOf(id));
  const remaining = Object.fromEntries(Object.entries(longestUs).filter(([name]) => names.includes(name)));
  return { ...(earlier as FailureRecord), check, longestUs: remaining, run: saved.run };
}

/** How long the scenario `origin` lets each fault of its counterexample last, in µs. */
export function longestDurations(origin: Scenario, counterexample: Scenario, catalogue: Catalogue): Record<string, number> {
  // The durations of a shrunk run say nothing about what the system must survive.
  if (origin.explicit !== undefined) return {};
  const { faults } = counterexample.explicit!.plan;
  const entries = origin.faults.flatMap((item) => {
    const saved = faults.filter(({ id }) => id === item.id || itemOf(id) === item.id);
    const { traits } = faultOf(item.fault, catalogue);
    const range = item.for;
    if (saved.length === 0 || range === undefined) return [];
    const limitsUs = [range.maxUs];
    if ("every" in item.when && isOutage(traits)) limitsUs.push(origin.longestOutageUs ?? 0);
    // The durations of `tolerated` are no assumption of the system.
    if (item.isOptional === true && origin.longestOutageUs === undefined)
      limitsUs.push(...saved.map(({ forUs = 0 }) => usualLimitUs(forUs)));
    return [[item.id, Math.max(...limitsUs)] as const];
  });
  return Object.fromEntries(entries);
}

/**
 * Chooses the first cuts of a failure of Linux servers from its explanation: the operations that the checker names, and the faults between
 * them. One such cut often does what dozens of blind ones would.
 */

import type { PlannedFault } from "../../../faults/fault.ts";
import type { PlannedOperation, Workload } from "../../../workloads/workload.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import { beginningOf, plannedUs, postponed } from "../../../worlds/servers/postponed.ts";
import { type Candidate, partsOf } from "../../failure/shrink/search.ts";
import type { Prepared } from "../../prepared.ts";
import type { TracedRun } from "../../run.ts";
import { isLostBy } from "../failed-disruption.ts";

/** What a failing run shows of itself. */
export type Explained = Pick<
  TracedRun,
  "plan" | "history" | "trace" | "judgements" | "violation" | "effects" | "periods" | "disruption"
>;

/** Many timers of servers have a period that divides this, so a plan that moves by a multiple of it meets them in the same phase. */
const secondUs = 1_000_000;
/** A named write may be at risk only because of those just before it, as when they have begun a sync. */
const neighbours = 2;
const millisecondUs = 1_000;

/** A fault that had an effect, with the times at which it did. */
interface Outage {
  readonly fault: PlannedFault;
  readonly fromUs: number;
  readonly toUs: number;
}

/** The candidates to try, the smallest first. Empty unless the violation names operations. `whole`: the candidate that repeats `run`. */
export function explainedCuts(prepared: Pick<Prepared, "workload">, whole: Candidate, run: Explained): Candidate[] {
  // Every later run would pay for a long watch of the servers.
  const shortWatch = (whole.plan.watch ?? "short") !== "short" && ({ watch: "short" } as const);
  const cuts = smallPlans(whole.plan, run, prepared.workload.findLostWrites).flatMap((choices) =>
    // What a crash loses is random, by its millisecond. So each moved plan has another, and one that stays in place has the original.
    choices.flatMap((plan, i) => [
      { ...whole, plan: { ...movedToBeginning(whole.plan, plan, i * millisecondUs), ...shortWatch } },
      ...(i === 0 ? [] : [{ ...whole, plan }]),
    ]),
  );
  const distinct = new Map(cuts.map((one) => [JSON.stringify([one.networkSeed, one.plan]), one]));
  return [...distinct.values()].filter((one) => partsOf(one) < partsOf(whole));
}

/**
 * The failed disruption with all its operations, and without the other disruptions of its run. It
 * keeps a fault that still lasts, such as a server that stays down. Undefined if it is alone already.
 */
export function disruptionAlone(whole: Candidate, run: Explained): Candidate | undefined {
  const period = run.disruption ?? periodOfViolation(run);
  if (period === undefined) return undefined;
  const { plan } = whole;
  const { fromUs, toUs } = period;
  const all = outagesOf(plan, run);
  const outages = all.filter((outage) => outage.toUs > fromUs && outage.fromUs <= toUs);
  const operations = plan.operations.filter(({ atUs }) => atUs >= fromUs && atUs <= toUs);
  if (operations.length === 0 || outages.length === 0 || outages.length === all.length) return undefined;
  return { ...whole, plan: movedToBeginning(plan, planWith(plan, operations, outages, toUs), 0) };
}

/** The disruption that was being played at the violation. One that has ended the run has no period yet. */
function periodOfViolation({ periods, violation, plan }: Explained): { fromUs: number; toUs: number } | undefined {
  const atUs = violation!.atUs;
  if (periods === undefined || atUs > plan.healAtUs) return undefined;
  const played = Object.values(periods);
  const unfinished = { fromUs: Math.max(...played.map(({ toUs }) => toUs)), toUs: plan.healAtUs };
  return [...played, unfinished].find(({ fromUs, toUs }) => fromUs <= atUs && atUs <= toUs);
}

/** For the likeliest faults, and then for all between the named operations: the plans with ever more operations. */
function smallPlans(plan: Plan, run: Explained, findLostWrites: Workload["findLostWrites"]): Plan[][] {
  const { evidence } =
    run.judgements?.find(({ check, verdict }) => check === run.violation?.check && verdict === "invalid") ?? {};
  const indexes = new Set([...(evidence?.core ?? []), evidence?.culprit]);
  const named = run.history.filter((_, index) => indexes.has(index));
  const invoked = new Map(run.history.map(({ id, invokedAtUs }) => [id, invokedAtUs]));
  const operations = plan.operations
    .flatMap((one) => (invoked.has(one.id) ? { ...one, atUs: invoked.get(one.id)! } : []))
    .sort((a, b) => a.atUs - b.atUs);
  // The final requests are made in any case.
  const own = operations.filter(({ id }) => named.some((one) => one.id === id));
  if (own.length === 0) return [];
  const [fromUs, toUs] = [own[0]!.atUs, run.violation!.atUs];
  const between = outagesOf(plan, run).filter((outage) => outage.toUs >= fromUs && outage.fromUs <= toUs);
  const suspects = ofDisruption(between, run, own[0]!.id, findLostWrites) ?? firstLossy(between, run);
  const returnedUs = named.flatMap(({ id, returnedAtUs }) => (own.some((one) => one.id === id) ? returnedAtUs : []));
  return [suspects ?? between, between].map((outages) => {
    const endUs = Math.max(own.at(-1)!.atUs, ...returnedUs.filter(Number.isFinite), ...outages.map((outage) => outage.toUs));
    const beginUs = Math.min(fromUs, ...outages.map((outage) => outage.fromUs));
    return operationsAround(operations, own, beginUs, endUs).map((kept) => planWith(plan, kept, outages, endUs));
  });
}

function outagesOf({ faults, healAtUs }: Plan, { trace, effects }: Explained): Outage[] {
  const begun = new Map(
    trace.flatMap((one) => (one.kind === "fault" && one.phase === "begin" ? [[one.id, one.atUs] as const] : [])),
  );
  return faults.flatMap((planned) => {
    if ((effects[planned.id] ?? 0) === 0) return [];
    const fromUs = begun.get(planned.id) ?? planned.atUs;
    // A count of moments since the start of the run means nothing in another plan.
    const { moment: _, ...timed } = planned;
    const fault = plannedUs(planned) === undefined ? { ...timed, atUs: fromUs } : planned;
    return { fault, fromUs, toUs: Math.min(healAtUs, fromUs + (planned.forUs ?? Number.POSITIVE_INFINITY)) };
  });
}

/** In a run of the standard disruptions: the faults of the first one at whose end the write was missing, or else of the one that it belongs to. */
function ofDisruption(
  outages: readonly Outage[],
  { periods: played = {}, history }: Explained,
  write: string,
  findLostWrites: Workload["findLostWrites"],
): Outage[] | undefined {
  const { invokedAtUs } = history.find(({ id }) => id === write)!;
  const periods = Object.values(played).filter(({ toUs }) => toUs >= invokedAtUs);
  const period = periods.find(({ toUs }) => isLostBy(toUs, write, history, findLostWrites)) ?? periods[0];
  return period && outages.filter(({ fromUs }) => fromUs >= period.fromUs && fromUs <= period.toUs);
}

function firstLossy(outages: readonly Outage[], { trace }: Explained): Outage[] | undefined {
  const lossy = trace.flatMap((record) => (record.kind === "crash" && record.lost + record.torn > 0 ? record.by : []));
  const first = lossy.flatMap((id) => outages.filter(({ fault }) => fault.id === id))[0];
  return first && [first];
}

/** The named operations alone, then with their predecessors, then with all from a second before them. */
function operationsAround(
  all: readonly PlannedOperation[],
  named: readonly PlannedOperation[],
  fromUs: number,
  toUs: number,
): (readonly PlannedOperation[])[] {
  const first = all.indexOf(named[0]!);
  const near = [...all.slice(Math.max(0, first - neighbours), first), ...named];
  return [named, near, all.filter((one) => near.includes(one) || (one.atUs > fromUs - secondUs && one.atUs <= toUs))];
}

function planWith(whole: Plan, operations: readonly PlannedOperation[], outages: readonly Outage[], endUs: number): Plan {
  return {
    ...whole,
    operations,
    faults: outages.map(({ fault }) => fault),
    healAtUs: Math.min(whole.healAtUs, endUs + millisecondUs),
  };
}

function movedToBeginning(whole: Plan, part: Plan, offsetUs: number): Plan {
  const firstUs = Math.min(part.operations[0]!.atUs, ...part.faults.map((fault) => plannedUs(fault)!));
  const seconds = Math.floor((firstUs - beginningOf(whole)) / secondUs);
  return seconds > 0 ? postponed(part, offsetUs - seconds * secondUs) : part;
}

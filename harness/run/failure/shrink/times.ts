/** Shrinks times: removes idle time, pins crashes to their exact place, and rounds numbers. */

import type { PlannedFault } from "../../../faults/fault.ts";
import type { Plan } from "../../../worlds/scenario.ts";
import { retimed } from "../../../worlds/servers/postponed.ts";
import { round, shrinkNumber } from "./numbers.ts";
import type { Candidate, Search } from "./search.ts";

/** Writes the randomly chosen place of each crash between two effects into the plan. */
export function pinCrashes(search: Search): void {
  // One that waits for a named moment is exact already.
  pinMatchingCrashes(search, ({ moment }) => moment === undefined);
}

/** Pins crashes at a node's nth effect to their place in a handler. Otherwise removing any earlier effect would move them. */
export function pinNumberedCrashes(search: Search): void {
  pinMatchingCrashes(search, ({ moment }) => moment?.what === "effect");
}

function pinMatchingCrashes(search: Search, meant: (fault: PlannedFault) => boolean): void {
  const pinOf = ({ fault }: PlannedFault) => search.prepared.faults.get(fault)!.pin;
  if (!search.best.plan.faults.some((fault) => meant(fault) && pinOf(fault) !== undefined)) return;
  for (const record of search.trace()) {
    if (record.kind !== "crash" || record.cut === undefined) continue;
    const planned = search.fault(record.by);
    const pin = planned === undefined ? undefined : pinOf(planned);
    if (planned === undefined || !meant(planned) || pin === undefined) continue;
    const { moment: _, ...rest } = planned;
    const placed = { ...rest, params: pin(planned.params, record.cut) };
    if (!search.accepts(search.withFault({ ...placed, atUs: record.atUs }))) search.accepts(search.withFault(placed));
  }
}

/** Writes into the plan the step on disk at which each fault began. Otherwise the removal of one would move all later ones. */
export function pinSteps(search: Search): void {
  if (!search.best.plan.faults.some(({ moment }) => moment?.what === "step")) return;
  const begun = search.trace().filter((record) => record.kind === "fault");
  const faults = search.best.plan.faults.flatMap((planned) => {
    if (planned.moment?.what !== "step") return planned;
    const step = begun.find(({ id }) => id === planned.id)?.step;
    return step === undefined ? [] : { ...planned, moment: { ...planned.moment, ...step } };
  });
  search.accepts(search.with({ faults }));
}

/** Writes into the plan the source lines at which each fault has delayed something, or the threads. Otherwise they would change with the run. */
export function pinDelayedLines(search: Search): void {
  const pinOf = ({ fault }: PlannedFault) => search.prepared.faults.get(fault)!.pinLines;
  if (!search.best.plan.faults.some((fault) => pinOf(fault) !== undefined)) return;
  const delays = search.trace().filter((record) => record.kind === "delay");
  const faults = search.best.plan.faults.map((planned) => {
    const lines = [...new Set(delays.flatMap(({ by, line }) => (by === planned.id ? line : [])))];
    const threads = [...new Set(delays.flatMap(({ by, thread }) => (by === planned.id ? (thread ?? []) : [])))];
    return lines.length === 0 ? planned : { ...planned, params: pinOf(planned)!(planned.params, lines, threads) };
  });
  search.accepts(search.with({ faults }));
}

/**
 * Writes into the plan when things happened. An operation waits for the one before it, and a fault for the nth occurrence of its moment. So each
 * earlier part seems needed, only because the later ones would move without it. Linux servers cannot spare runs for each fault, so theirs
 * are pinned together.
 */
export function pinTimes(
  search: Search,
  faults: "singly" | "together" = search.prepared.world.policy.shrinkWorkUs === undefined ? "singly" : "together",
): void {
  const began = new Map<string, number>();
  for (const record of search.trace()) {
    if (record.kind === "invoke") began.set(record.op, record.atUs);
    else if (record.kind === "fault" && record.phase === "begin") began.set(record.id, record.atUs);
  }
  const operations = search.best.plan.operations.flatMap((one) =>
    began.has(one.id) ? [{ ...one, atUs: began.get(one.id)! }] : [],
  );
  search.accepts(search.with({ operations: operations.sort((a, b) => a.atUs - b.atUs) }));
  const waiting = search.best.plan.faults.filter(
    ({ id, moment }) =>
      moment !== undefined && moment.what !== "step" && (moment.nth > 1 || moment.delayUs !== undefined) && began.has(id),
  );
  const groups = faults === "together" && waiting.length > 0 ? [waiting] : waiting.map((fault) => [fault]);
  for (const group of groups) {
    const pinned = (laterUs: number): PlannedFault[] =>
      search.best.plan.faults.map((planned) => {
        const { moment: _, ...fault } = planned;
        return group.includes(planned) ? { ...fault, atUs: began.get(fault.id)! + laterUs } : planned;
      });
    // Before the handler of that moment, or just behind it.
    [1, 0].some((laterUs) => search.accepts(search.with({ faults: pinned(laterUs) })));
  }
}

/** Shortens gaps in the plan by moving later parts earlier, if that reduces the number of events. */
export function removeIdleTime(search: Search): void {
  for (let i = momentsOf(search.best.plan).length - 1; i >= 0; i--) {
    for (const share of [1, 2, 4]) {
      const moments = momentsOf(search.best.plan);
      if (i >= moments.length) break;
      const gap = Math.floor((moments[i]! - (moments[i - 1] ?? 0)) / share / 1_000) * 1_000;
      if (gap <= 0) break;
      const { events } = search.run;
      if (search.accepts(search.with(shiftPlan(search.best.plan, moments[i]!, gap)), events - 1)) break;
    }
  }
}

/** How many consecutive milliseconds to try for a crash. The writes that it loses are generated per millisecond. */
const randoms = 4;

/** Moves each fault to the time of an earlier event, by binary search, if that reduces the number of events. */
export function moveFaultsEarlier(search: Search): void {
  for (const { id, fault, moment } of search.best.plan.faults) {
    if (moment !== undefined) continue;
    const count = search.prepared.faults.get(fault)!.pin === undefined ? 1 : randoms;
    const untilUs = search.fault(id)!.atUs;
    const moments = [...new Set(search.trace().map(({ atUs }) => atUs))].filter((us) => us > 0 && us < untilUs);
    let [low, high] = [0, moments.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      const { events } = search.run;
      // Start just after the event, so that all events with the same time come first.
      const near = Array.from({ length: count }, (_, i) => ({ ...search.fault(id)!, atUs: moments[middle]! + 1 + i * 1_000 }));
      if (near.some((fault) => search.accepts(search.withFault(fault), events - 1))) high = middle;
      else low = middle + 1;
    }
  }
}

/** Moves the heal past the violation, so that the run ends before the requests that follow a heal. */
function postponeHeal(search: Search): void {
  const { events, violation } = search.run;
  const healAtUs = violation!.atUs + 1_000;
  if (healAtUs > search.best.plan.healAtUs) search.accepts(search.with({ healAtUs }), events - 1);
}

function momentsOf({ operations, faults, healAtUs }: Plan): number[] {
  const begins = faults.filter(({ moment }) => moment === undefined).map(({ atUs }) => atUs);
  return [...new Set([...operations.map(({ atUs }) => atUs), ...begins, healAtUs])].sort((a, b) => a - b);
}

/** Moves everything at or after `fromUs` earlier by `byUs`. A fault that spans `fromUs` is shortened by the same amount. */
function shiftPlan({ operations, faults, healAtUs }: Plan, fromUs: number, byUs: number): Plan {
  const moved = (us: number): number => (us >= fromUs ? us - byUs : us);
  return {
    operations: operations.map((operation) => ({ ...operation, atUs: moved(operation.atUs) })),
    faults: faults.map((fault) => {
      if (fault.moment !== undefined) return retimed(fault, moved);
      const { atUs, forUs } = fault;
      if (forUs === undefined || atUs >= fromUs || atUs + forUs < fromUs) return { ...fault, atUs: moved(atUs) };
      return { ...fault, forUs: Math.max(1_000, forUs - byUs) };
    }),
    healAtUs: moved(healAtUs),
  };
}

/** Minimises the heal time and the occurrence numbers of moments, and rounds all times. */
export function tidyTimes(search: Search): void {
  const { events } = search.run;
  const healed = (healAtUs: number): Candidate => search.with({ healAtUs });
  for (const step of [1_000_000, 10_000]) shrinkNumber(search, search.best.plan.healAtUs, step, healed, step, events);
  for (const { id } of search.best.plan.faults) {
    const { moment, atUs, forUs } = search.fault(id)!;
    if (moment === undefined) round(search, atUs, (us) => search.withFault({ ...search.fault(id)!, atUs: us }));
    else shrinkNumber(search, moment.nth, 1, (nth) => search.withFault({ ...search.fault(id)!, moment: { ...moment, nth } }), 1);
    if (forUs !== undefined) round(search, forUs, (us) => search.withFault({ ...search.fault(id)!, forUs: us }));
  }
  for (const { id } of search.best.plan.operations)
    round(search, search.operation(id)!.atUs, (atUs) => search.withOperation({ ...search.operation(id)!, atUs }));
  postponeHeal(search);
  round(search, search.best.plan.healAtUs, (healAtUs) => search.with({ healAtUs }));
}

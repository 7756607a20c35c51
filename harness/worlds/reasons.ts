/**
 * States why each simulation is made, and adds up what the simulations of each reason cost.
 * A reason only labels a run. What the run does is decided by its purpose and its options.
 */

import { type Reason, reasons } from "../text/run-reasons.ts";

/** What the simulations of one reason have taken, including those that were given up. */
interface SimulationCost {
  count: number;
  virtualUs: number;
  events: number;
  /** The exchanges with the real processes of executables. Absent if there were none. */
  roundTrips?: number;
  /** Of the worker threads and their processes. Absent where the platform does not tell. */
  cpuMs?: number;
}

export type SimulationCosts = Partial<Record<Reason, SimulationCost>>;

/** Returns the CPU time so far in ms, or undefined if it is unknown. */
export type CpuClock = () => number | undefined;

interface Meter {
  readonly costs: SimulationCosts;
  readonly clock: CpuClock;
  reason: Reason;
  cpuMs: number | undefined;
}

let meter: Meter | undefined;

function costOf(costs: SimulationCosts, reason: Reason): SimulationCost {
  costs[reason] ??= { count: 0, virtualUs: 0, events: 0 };
  return costs[reason];
}

/** Charges the CPU time since the last change to the reason that ends. */
function changeReason(own: Meter, next: Reason): void {
  const cpuMs = own.clock();
  if (cpuMs !== undefined && own.cpuMs !== undefined) {
    const cost = costOf(own.costs, own.reason);
    cost.cpuMs = (cost.cpuMs ?? 0) + cpuMs - own.cpuMs;
  }
  own.cpuMs = cpuMs;
  own.reason = next;
}

/** Adds to `costs` what the synchronous `work` takes, also if it throws. */
export function metering<T>(costs: SimulationCosts, clock: CpuClock, reason: Reason, work: () => T): T {
  const outer = meter;
  const own = { costs, clock, reason, cpuMs: clock() };
  meter = own;
  try {
    return work();
  } finally {
    changeReason(own, reason);
    meter = outer;
  }
}

/** Gives the simulations of the synchronous `work` this reason. The innermost call counts. */
export function forReason<T>(reason: Reason, work: () => T): T {
  const own = meter;
  // The check of determinism reports every real file that is read, and the clock reads some.
  if (own === undefined || own.reason === reason || own.reason === "determinism") return work();
  const outer = own.reason;
  changeReason(own, reason);
  try {
    return work();
  } finally {
    changeReason(own, outer);
  }
}

/** Charges the CPU time of the synchronous `work` to the starts. Its events and virtual time count for the run that it begins. */
export function asStart<T>(work: () => T): T {
  if (meter !== undefined && meter.reason !== "determinism") costOf(meter.costs, "start").count++;
  return forReason("start", work);
}

/** Counts the simulation of a cluster that has just ended. */
export function countSimulation(cluster: { readonly nowUs: number; readonly events: number }): void {
  if (meter === undefined) return;
  const cost = costOf(meter.costs, meter.reason);
  cost.count++;
  cost.virtualUs += cluster.nowUs;
  cost.events += cluster.events;
}

/** Adds to the `roundTrips` of the current reason. */
export function countRoundTrips(count: number): void {
  if (meter === undefined || count === 0) return;
  const cost = costOf(meter.costs, meter.reason);
  cost.roundTrips = (cost.roundTrips ?? 0) + count;
}

/** Returns the sum for each reason, in the order of `reasons`. */
export function sumOfCosts(...parts: readonly SimulationCosts[]): SimulationCosts {
  const sum: SimulationCosts = {};
  for (const reason of Object.keys(reasons) as Reason[]) {
    for (const part of parts.flatMap((costs) => costs[reason] ?? [])) {
      const cost = costOf(sum, reason);
      cost.count += part.count;
      cost.virtualUs += part.virtualUs;
      cost.events += part.events;
      if (part.roundTrips !== undefined) cost.roundTrips = (cost.roundTrips ?? 0) + part.roundTrips;
      if (part.cpuMs !== undefined) cost.cpuMs = (cost.cpuMs ?? 0) + part.cpuMs;
    }
  }
  return sum;
}

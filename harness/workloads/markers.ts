/**
 * A marker is a write to a key that nothing else writes. The standard disruptions add markers to
 * the workload key-value, in which later writes hide a loss, and count those that are lost.
 */

import type { Op, RunSoFar, Workload } from "./workload.ts";

const prefix = "marker";
/** The values lie above those of any plan, and below those of the final requests. */
const baseValue = 500_000;

/** Returns the marker with this number, from 1. */
export function markerWrite(number: number): Op {
  return { f: "write", key: `${prefix}${number}`, value: baseValue + number };
}

/** Returns whether the operation writes or reads the key of a marker. */
export function isOfMarker(op: Op): boolean {
  return String(op["key"]).startsWith(prefix);
}

/** Returns one client's share of the reads of all markers. `nth` counts the clients from 0. */
export function markerReads(nth: number, run?: RunSoFar): Op[] {
  if (run === undefined) return [];
  const markers = run.operations.filter((op) => op.f === "write" && isOfMarker(op));
  const own = markers.filter((_, i) => i % run.clients === nth);
  return own.map((op) => ({ f: "read", key: op["key"] }));
}

/** Returns whether the standard disruptions can count lost writes under this workload. */
export function countsLosses(workload: Workload, hasBuiltInClient: boolean): boolean {
  if (workload.markerWrite !== undefined) return hasBuiltInClient;
  return workload.findLostWrites !== undefined;
}

/** Where a scenario has a limit on a figure, that limit decides, and the same event is no observed failure. */

import type { Limit } from "../scenario.ts";

export function limitsRepeats(limits: readonly Limit[]): boolean {
  return limits.some(({ figure }) => figure === "repeated-writes");
}

/** Whether a limit judges the requests that fail in the rolling restart of this service. */
export function limitsDrops(limits: readonly Limit[], service: string): boolean {
  return limits.some(
    ({ figure, rows = [] }) => figure === "failed-requests" || rows.includes(service) || rows.includes(`${service}:restart`),
  );
}

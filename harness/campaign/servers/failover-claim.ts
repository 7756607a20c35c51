/** What a pass leaves open about the loss of a server. */

import type { SearchFigures } from "../../run/metrics/search.ts";
import type { Scenario } from "../../worlds/scenario.ts";

/** Each text continues "not tested: ". */
export function untestedLoss(
  { faults, servers, toleratesFailover, workload }: Scenario,
  { failovers = 0, losses = 0 }: SearchFigures,
): string[] {
  if (servers.length < 2 || losses > 0) return [];
  const needs =
    "that needs a few runs under `faults: [tolerated]`, replicas that take part in each write, and clients that can use another server";
  const advice = workload.name === "commands" ? "with test commands, list the fault `gone` for a server that may be lost" : needs;
  if (toleratesFailover === true) return [`a server that stays down (${advice})`];
  if (!faults.some(({ isOptional }) => isOptional === true)) return [];
  const seen = failovers > 0 ? "another server has been seen to take over, so add " : "";
  return [`a server that stays down (${seen}\`supports: [failover]\`)`];
}

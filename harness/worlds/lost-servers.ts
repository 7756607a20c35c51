/**
 * Finds the servers of a protocol that have stopped serving for good. Clients then use the others, so no check fails.
 * The servers of an app are each asked by the final requests instead.
 */

import type { Op } from "../check/checkers/recording.ts";
import type { Observation } from "../observations/observation.ts";
import type { NodeId } from "../protocol.ts";
import type { ClientOperation, Cluster } from "../sim/index.ts";
import { firstEffects } from "./outages.ts";
import type { Plan } from "./scenario.ts";
import type { Setup } from "./world.ts";

/** With fewer failures, or within a shorter time in µs, the server may still be recovering. */
const minFailures = 4;
const minSpanUs = 1_000_000;

/** A failover and its return change the server that responds twice. */
const minAlternations = 3;

const kindOf = ({ op }: ClientOperation): string => (op as Op).f;

/** A warning for each server that has failed every operation of some kind since the faults ended. */
export function lostServers(setup: Setup, plan: Plan, cluster: Cluster): Observation[] {
  const calmUs = endOfFaults(setup, plan, cluster);
  const late = cluster.operations.filter(({ receiver, invokedAtUs }) => invokedAtUs >= calmUs && typeof receiver === "string");
  if (late.filter(({ outcome }) => outcome !== "ok").length < minFailures) return [];
  const onsetsUs = firstEffects(setup, plan, cluster.firstEffectsUs);
  const observations: Observation[] = [];
  for (const kind of new Set(late.map(kindOf))) {
    const successes = cluster.operations.filter((one) => one.outcome === "ok" && kindOf(one) === kind);
    for (const { id } of setup.scenario.servers) {
      const own = late.filter((one) => one.receiver === id && kindOf(one) === kind);
      if (own.length < minFailures || own.some(({ outcome }) => outcome === "ok")) continue;
      const [first, last] = [own[0]!, own.at(-1)!];
      if (last.invokedAtUs - first.invokedAtUs < minSpanUs) continue;
      const othersServe = successes.some(({ invoked }) => first.invoked < invoked && invoked < last.invoked);
      if (!othersServe || !hasSharedWork(id, successes, onsetsUs)) continue;
      const text = `after the faults had ended, ${id} never served "${kind}" again, although other servers did`;
      observations.push({ code: "warning", text, ...(last.reason !== undefined && { example: last.reason }) });
    }
  }
  return observations;
}

/** In µs. Infinity if no fault had an effect, or if one may keep a server from ever serving again. */
function endOfFaults({ faults }: Setup, plan: Plan, { firstEffectsUs, destroyed }: Cluster): number {
  let endUs: number | undefined;
  for (const { id, fault, forUs } of plan.faults) {
    const fromUs = firstEffectsUs.get(id);
    const { lasts, ordinary, traits } = faults.get(fault)!;
    if (traits?.removesNodes || traits?.changesMembers) return Number.POSITIVE_INFINITY;
    if (fromUs === undefined || ordinary === true) continue;
    const untilUs = lasts === "moment" ? fromUs : fromUs + (forUs ?? plan.healAtUs);
    endUs = Math.max(endUs ?? 0, Math.min(untilUs, plan.healAtUs));
  }
  return endUs === undefined || destroyed.length > 0 ? Number.POSITIVE_INFINITY : endUs;
}

/** Whether the server has taken turns with others between two faults. A former primary has not, and may refuse for good. */
function hasSharedWork(server: NodeId, successes: readonly ClientOperation[], onsetsUs: readonly number[]): boolean {
  let alternations = 0;
  let previous: ClientOperation | undefined;
  for (const operation of successes) {
    if (typeof operation.receiver !== "string") continue;
    const { invokedAtUs: sinceUs, receiver } = previous ?? operation;
    if (onsetsUs.some((us) => sinceUs < us && us <= operation.invokedAtUs)) alternations = 0;
    else if ((receiver === server) !== (operation.receiver === server)) alternations++;
    if (alternations >= minAlternations) return true;
    previous = operation;
  }
  return false;
}

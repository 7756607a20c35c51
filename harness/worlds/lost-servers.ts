/**
 * Finds the servers of a protocol that have stopped serving for good. Clients then use the others, so no check fails.
 * A server may also just recover slowly, so the run goes on until it has had the scenario's `settle`.
 * The servers of an app are each asked by the final requests instead.
 */

import type { Op } from "../check/checkers/recording.ts";
import { isFinalRequest } from "../check/final-requests.ts";
import type { Observation } from "../observations/observation.ts";
import type { NodeId } from "../protocol.ts";
import type { ClientOperation, Cluster } from "../sim/index.ts";
import { FinalRequests } from "./final-requests.ts";
import { firstEffects } from "./outages.ts";
import type { Plan } from "./scenario.ts";
import type { Setup } from "./world.ts";

/** With fewer failures, or within a shorter time in µs, the server may still be recovering. */
const minFailures = 4;
const minSpanUs = 1_000_000;

/** A failover and its return change the server that responds twice. */
const minAlternations = 3;

const kindOf = ({ op }: ClientOperation): string => (op as Op).f;

/** While a server seems lost, the clients send about so many more rounds of final requests in each `settle`. */
const roundsPerSettle = 10;

interface LostServer {
  readonly id: NodeId;
  readonly kind: string;
  readonly last: ClientOperation;
  /** Whether it has still failed when its time to recover was over. */
  readonly isOverdue: boolean;
}

/** Repeats the final requests until no server is in doubt, or twice `settle` has passed since the heal. */
export function askLostServers(setup: Setup, plan: Plan, cluster: Cluster): void {
  const { settleUs } = setup.scenario;
  const isInDoubt = (): boolean => findLost(setup, plan, cluster).some(({ isOverdue }) => !isOverdue);
  while (cluster.stop === undefined && cluster.nowUs < plan.healAtUs + 2 * settleUs && isInDoubt()) {
    cluster.linger(Math.ceil(settleUs / roundsPerSettle));
    // Every round so far has sent at least one request.
    const firstRound = cluster.operations.filter(isFinalRequest).length + 1;
    const requests = new FinalRequests(setup, cluster, { isHosted: false, firstRound, plannedRounds: plan.finalRound });
    if (requests.send({ endUs: cluster.nowUs + settleUs, only: "requests" }).waitingClients.length > 0) return;
  }
}

export function lostServers(setup: Setup, plan: Plan, cluster: Cluster): Observation[] {
  return findLost(setup, plan, cluster).map(({ id, kind, last, isOverdue }): Observation => {
    const example = last.reason !== undefined && { example: last.reason };
    if (!isOverdue)
      return {
        code: "unconfirmed-recovery",
        text: `whether ${id} serves "${kind}" again, which it failed at the end`,
        ...example,
      };
    const text = `after the faults had ended, ${id} never served "${kind}" again, although other servers did`;
    return { code: "server-stopped-serving", text, place: kind, data: { node: id, operation: last.id }, ...example };
  });
}

/** The servers that have failed every operation of some kind since the faults ended. */
function findLost(setup: Setup, plan: Plan, cluster: Cluster): LostServer[] {
  const calmUs = endOfFaults(setup, plan, cluster);
  const late = cluster.operations.filter(({ receiver, invokedAtUs }) => invokedAtUs >= calmUs && typeof receiver === "string");
  if (late.filter(({ outcome }) => outcome !== "ok").length < minFailures) return [];
  const onsetsUs = firstEffects(setup, plan, cluster.firstEffectsUs);
  const lost: LostServer[] = [];
  for (const kind of new Set(late.map(kindOf))) {
    const successes = cluster.operations.filter((one) => one.outcome === "ok" && kindOf(one) === kind);
    for (const { id } of setup.scenario.servers) {
      const own = late.filter((one) => one.receiver === id && kindOf(one) === kind);
      if (own.length < minFailures || own.some(({ outcome }) => outcome === "ok")) continue;
      const [first, last] = [own[0]!, own.at(-1)!];
      if (last.invokedAtUs - first.invokedAtUs < minSpanUs) continue;
      const othersServe = successes.some(({ invoked }) => first.invoked < invoked && invoked < last.invoked);
      if (!othersServe || !hasSharedWork(id, successes, onsetsUs)) continue;
      lost.push({ id, kind, last, isOverdue: last.invokedAtUs >= plan.healAtUs + setup.scenario.settleUs });
    }
  }
  return lost;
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

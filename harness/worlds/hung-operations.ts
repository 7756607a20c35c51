/**
 * Finds the kinds of operation to which the servers of a protocol never respond, although the run has no fault. The final requests have other
 * kinds, so no check fails. An app's client hangs up at its timeout, so there a hang cannot be told from a slow response in this way.
 */

import type { Op } from "../check/checkers/recording.ts";
import type { Observation } from "../observations/observation.ts";
import type { ClientOperation, Cluster } from "../sim/index.ts";
import { firstEffects } from "./outages.ts";
import type { Plan } from "./scenario.ts";
import type { Setup } from "./world.ts";

/** With fewer of either, the operations may have gone to a server that ignores all kinds, as a follower may. */
const minHung = 3;
const minServed = 5;

const kindOf = ({ op }: ClientOperation): string => (op as Op).f;

const isIgnored = ({ timedOut, receiver, heardFrom, hasLateResponse }: ClientOperation): boolean =>
  timedOut && receiver !== undefined && heardFrom === undefined && hasLateResponse !== true;

/** For each such kind, its operations since the system first served one. */
function findHung(setup: Setup, plan: Plan, cluster: Cluster): ClientOperation[][] {
  const { operations, fates, firstEffectsUs } = cluster;
  // A protocol's own client has messages of its own, in which a late response cannot be recognized.
  if (setup.protocol.createClient !== undefined || fates.lost > 0 || !operations.some(isIgnored)) return [];
  if (firstEffects(setup, plan, firstEffectsUs).length > 0) return [];
  const servedKinds = new Set(operations.filter((one) => !isIgnored(one)).map(kindOf));
  const servesFromUs = operations.find(({ outcome }) => outcome === "ok")?.returnedAtUs ?? Number.POSITIVE_INFINITY;
  const later = operations.filter(({ invokedAtUs }) => invokedAtUs >= servesFromUs);
  const served = later.filter((one) => servedKinds.has(kindOf(one)));
  if (served.length < minServed || served.some(({ timedOut }) => timedOut)) return [];
  return [...new Set(later.map(kindOf))]
    .filter((kind) => !servedKinds.has(kind))
    .map((kind) => later.filter((one) => kindOf(one) === kind))
    .filter(({ length }) => length >= minHung);
}

/** If operations seem to hang, the run goes on for `settle`, in which a slow response may still arrive. */
export function awaitHungOperations(setup: Setup, plan: Plan, cluster: Cluster): void {
  if (cluster.stop === undefined && findHung(setup, plan, cluster).length > 0) cluster.linger(setup.scenario.settleUs);
}

export function hungOperations(setup: Setup, plan: Plan, cluster: Cluster): Observation[] {
  return findHung(setup, plan, cluster).flatMap((hung) => {
    const first = hung[0]!;
    if (cluster.nowUs - first.returnedAtUs < setup.scenario.settleUs) return [];
    return {
      code: "hung-operation",
      text: `no operation "${kindOf(first)}" ever got a response, although there was no fault and all other operations got one`,
      place: kindOf(first),
      example: `${hung.length} were sent`,
      data: { operation: first.id },
    };
  });
}

/**
 * Finds the kinds of operation to which the servers never respond, although the run has no fault. The final requests have other kinds, so no
 * check fails. A hang must be told from a slow response. The run of a protocol goes on for that. An app's client hangs up at its timeout, so
 * hosts/apps/stalls.ts repeats the run with a longer one.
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

interface Attempt {
  readonly id: string;
  readonly outcome: string;
  readonly invokedAtUs: number;
  readonly returnedAtUs: number;
  readonly timedOut?: boolean;
}

/** For each kind of which all operations were ignored while all others got a response: its operations since the system first served one. */
export function ignoredKinds<One extends Attempt>(
  operations: readonly One[],
  kindOf: (one: One) => string,
  isIgnored: (one: One) => boolean,
): One[][] {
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

/** `hung`: the operations of that kind. */
export function hungOperation(kind: string, hung: readonly Attempt[]): Observation {
  return {
    code: "hung-operation",
    text: `no operation "${kind}" ever got a response, although there was no fault and all other operations got one`,
    place: kind,
    example: `${hung.length} were sent`,
    data: { operation: hung[0]!.id },
  };
}

const nameOf = ({ op }: ClientOperation): string => (op as Op).f;

const isUnanswered = ({ timedOut, receiver, heardFrom, hasLateResponse }: ClientOperation): boolean =>
  timedOut && receiver !== undefined && heardFrom === undefined && hasLateResponse !== true;

function findHung(setup: Setup, plan: Plan, { operations, fates, firstEffectsUs }: Cluster): ClientOperation[][] {
  // A protocol's own client has messages of its own, in which a late response cannot be recognized.
  if (setup.protocol.createClient !== undefined || fates.lost > 0 || !operations.some(isUnanswered)) return [];
  return firstEffects(setup, plan, firstEffectsUs).length > 0 ? [] : ignoredKinds(operations, nameOf, isUnanswered);
}

/** If operations seem to hang, the run goes on for `settle`, in which a slow response may still arrive. */
export function awaitHungOperations(setup: Setup, plan: Plan, cluster: Cluster): void {
  if (cluster.stop === undefined && findHung(setup, plan, cluster).length > 0) cluster.linger(setup.scenario.settleUs);
}

export function hungOperations(setup: Setup, plan: Plan, cluster: Cluster): Observation[] {
  return findHung(setup, plan, cluster)
    .filter((hung) => cluster.nowUs - hung[0]!.returnedAtUs >= setup.scenario.settleUs)
    .map((hung) => hungOperation(nameOf(hung[0]!), hung));
}

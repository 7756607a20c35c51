/**
 * Finds the kinds of operation to which the servers never respond, although the run has no fault. The final requests have other kinds, so no
 * check fails. A hang must be told from a slow response. The run of a protocol goes on for that. An app's client hangs up at its timeout, so
 * hosts/apps/stalls.ts repeats the run with a longer one.
 *
 * A protocol may also ignore only some operations of a kind, such as a `cas` that finds another value. A follower or a server in an election
 * may ignore requests too, so these count only if the same server has responded to that kind before and after, in several separate episodes.
 * Nor does an operation count that competed with another one: a proposer that loses a ballot does not know the outcome, and must stay silent.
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
export function hungOperation(kind: string, hung: readonly Attempt[], isPartial = false): Observation {
  const what = isPartial ? `some operations "${kind}" never` : `no operation "${kind}" ever`;
  return {
    code: "hung-operation",
    text: `${what} got a response, although there was no fault and all other operations got one`,
    place: kind,
    example: isPartial ? `at least ${hung.length}` : `${hung.length} were sent`,
    data: { operation: hung[0]!.id },
  };
}

const nameOf = ({ op }: ClientOperation): string => (op as Op).f;

const isUnanswered = ({ timedOut, receiver, heardFrom, hasLateResponse }: ClientOperation): boolean =>
  timedOut && receiver !== undefined && heardFrom === undefined && hasLateResponse !== true;

/** Returns a test for whether no other operation was in progress meanwhile. One without a response takes as long as the slowest with one. */
function aloneAmong(operations: readonly ClientOperation[]): (one: ClientOperation) => boolean {
  const served = operations.filter(({ outcome }) => outcome === "ok");
  const longestUs = served.reduce((longest, one) => Math.max(longest, one.returnedAtUs - one.invokedAtUs), 0);
  const endUs = (one: ClientOperation): number => Math.min(one.returnedAtUs, one.invokedAtUs + longestUs);
  return (one) => operations.every((other) => other === one || other.invokedAtUs > endUs(one) || endUs(other) < one.invokedAtUs);
}

/** The first ignored operation of each episode, if only one kind has timeouts. */
function ignoredInEpisodes(operations: readonly ClientOperation[]): ClientOperation[][] {
  const kinds = new Set(operations.filter(({ timedOut }) => timedOut).map(nameOf));
  const ofKind = operations.filter((one) => kinds.has(nameOf(one)) && one.receiver != null);
  if (kinds.size !== 1 || operations.length - ofKind.length < minServed) return [];
  const isAlone = aloneAmong(operations);
  const firsts = [...Map.groupBy(ofKind, ({ receiver }) => receiver!).values()].flatMap((own) => {
    const lastServed = own.findLastIndex(({ outcome }) => outcome === "ok");
    const episodes = own.filter((one, i) => i < lastServed && isUnanswered(one) && own[i - 1]?.outcome === "ok" && isAlone(one));
    return episodes.length >= minHung ? episodes : [];
  });
  return firsts.length > 0 ? [firsts] : [];
}

function findHung(setup: Setup, plan: Plan, { operations, fates, firstEffectsUs }: Cluster): ClientOperation[][] {
  // A protocol's own client has messages of its own, in which a late response cannot be recognized.
  if (setup.protocol.createClient !== undefined || fates.lost > 0 || !operations.some(isUnanswered)) return [];
  if (firstEffects(setup, plan, firstEffectsUs).length > 0) return [];
  return [...ignoredKinds(operations, nameOf, isUnanswered), ...ignoredInEpisodes(operations)];
}

/** If operations seem to hang, the run goes on for `settle`, in which a slow response may still arrive. */
export function awaitHungOperations(setup: Setup, plan: Plan, cluster: Cluster): void {
  if (cluster.stop === undefined && findHung(setup, plan, cluster).length > 0) cluster.linger(setup.scenario.settleUs);
}

export function hungOperations(setup: Setup, plan: Plan, cluster: Cluster): Observation[] {
  const isPartial = ([first]: readonly ClientOperation[]): boolean =>
    cluster.operations.some((one) => nameOf(one) === nameOf(first!) && one.outcome === "ok");
  return findHung(setup, plan, cluster)
    .filter((hung) => cluster.nowUs - hung[isPartial(hung) ? hung.length - 1 : 0]!.returnedAtUs >= setup.scenario.settleUs)
    .map((hung) => hungOperation(nameOf(hung[0]!), hung, isPartial(hung)));
}

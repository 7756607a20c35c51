/**
 * The standard disruption in which a killed primary returns as its failover begins. Clients and
 * proxies have yet to learn of its successor, so it may acknowledge writes that are then lost.
 */

import type { NodeId } from "../../../protocol.ts";
import { restart } from "./restarts.ts";
import type { Site } from "./site.ts";
import { whyIndispensable } from "./staying-down.ts";
import { inapplicable, isExcluded, noLeader, type Strike, takeoverOf, type Untested } from "./strikes.ts";

/** The roles are looked at so often, in µs. */
const pollUs = 50_000;
/** This part of `longest-outage` is left for the restart itself, in µs. */
const restartMarginUs = 200_000;
/**
 * The second restart is requested this long before the promotion would be seen, in µs. That allows
 * for the delays of the restart and of the polling, and for a client to connect.
 */
const leadUs = 450_000;
/** Clients that have not used the returned primary after this long know its successor, in µs. */
const noticeUs = 3_000_000;

/**
 * Nothing shows a failover before its promotion, and clients may learn of that within milliseconds.
 * So the first kill ends at the promotion. If that was too late, a second one ends slightly earlier.
 */
export function returnInFailover(site: Site): Strike | Untested {
  const { leader, list, load, stage } = site;
  if (leader === undefined) return noLeader;
  const obstacle = whySpared(site, leader);
  if (obstacle !== undefined) return obstacle;
  const servers = [leader];
  const promotionUs = killUntilPromotion(site, leader, list.takeoverUs);
  const returnedUs = stage.nowUs;
  if (promotionUs === undefined) return { servers, outageEndUs: returnedUs, isUnreplaced: true };

  load.writeUntil(() => stage.isReady(leader), returnedUs + promotionUs, pollUs);
  const startUs = stage.nowUs - returnedUs;
  const downUs = promotionUs - startUs - leadUs;
  if (downUs <= 0 || getsWritesAsPrimary(site, leader, returnedUs)) return { servers };
  if (!site.awaitRecovery()) return { servers, isStuck: true };

  const next = site.leader;
  if (next === undefined || whySpared(site, next) !== undefined) return { servers };
  const hasTakenOver = takeoverOf(site, next);
  killUntilPromotion(site, next, downUs);
  // The cluster looks whole until the failover that is under way shows.
  load.writeUntil(hasTakenOver, stage.nowUs + startUs + noticeUs);
  return { servers: [...new Set([leader, next])] };
}

function whySpared(site: Site, leader: NodeId): Untested | undefined {
  if (!site.allows("kill", leader)) return isExcluded(leader);
  const obstacle = whyIndispensable(site, leader);
  if (obstacle !== undefined) return inapplicable(obstacle.reason);
  if (site.list.needsLeader === true) return inapplicable("no other server was seen to take over");
  return undefined;
}

/** Restarts the leader after `maxUs` at the latest. Returns the time until a promotion in µs, if there was one. */
function killUntilPromotion(site: Site, leader: NodeId, maxUs: number): number | undefined {
  const { load, stage } = site;
  const killedUs = stage.nowUs;
  const untilUs = site.endOfOutage(maxUs + restartMarginUs) - restartMarginUs;
  const hasTakenOver = takeoverOf(site, leader);
  let promotionUs: number | undefined;
  restart(site, "kill", leader, () => {
    if (load.writeUntil(hasTakenOver, untilUs, pollUs)) promotionUs = stage.nowUs - killedUs;
  });
  return promotionUs;
}

function getsWritesAsPrimary(site: Site, node: NodeId, sinceUs: number): boolean {
  const { load, requests, stage } = site;
  const hasWrite = (): boolean => {
    const { write } = requests.successes;
    const known = stage.roles?.of(node);
    const isPrimary = known?.role === "primary" && known.askedUs >= sinceUs;
    return isPrimary && write?.server === node && write.sentUs >= sinceUs;
  };
  return load.writeUntil(hasWrite, stage.nowUs + noticeUs);
}

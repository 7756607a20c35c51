/**
 * The standard disruption in which a killed primary returns as its failover begins. Clients and
 * proxies have yet to learn of its successor, so it may acknowledge writes that are then lost.
 */

import type { NodeId } from "../../../../protocol.ts";
import { type Action, inapplicable, isExcluded, noLeader, takeoverOf, type Untested } from "./actions.ts";
import type { DisruptionRun } from "./disruption-run.ts";
import { restart } from "./restarts.ts";
import { whyIndispensable } from "./staying-down.ts";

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
export function returnInFailover(run: DisruptionRun): Action | Untested {
  const { leader, list, load, stage } = run;
  if (leader === undefined) return noLeader;
  const obstacle = whySpared(run, leader);
  if (obstacle !== undefined) return obstacle;
  const servers = [leader];
  const promotionUs = killUntilPromotion(run, leader, list.takeoverUs);
  const returnedUs = stage.nowUs;
  if (promotionUs === undefined) return { servers, outageEndUs: returnedUs, isUnreplaced: true };

  // The kubelet delays a container that was killed before. That is no part of the server's start.
  const hasBegun = (): boolean => stage.orchestrator?.awaitsContainer?.(leader) !== true;
  load.writeUntil(hasBegun, returnedUs + list.recoveryUs, pollUs);
  const begunUs = stage.nowUs;
  load.writeUntil(() => stage.isReady(leader), begunUs + promotionUs, pollUs);
  const startUs = stage.nowUs - begunUs;
  const downUs = promotionUs - startUs - leadUs;
  if (downUs <= 0 || getsWritesAsPrimary(run, leader, returnedUs)) return { servers };
  if (!run.awaitRecovery()) return { servers, isStuck: true };

  const next = run.leader;
  if (next === undefined || whySpared(run, next) !== undefined) return { servers };
  const hasTakenOver = takeoverOf(run, next);
  killUntilPromotion(run, next, downUs);
  // The cluster looks whole until the failover that is under way shows.
  load.writeUntil(hasTakenOver, stage.nowUs + startUs + noticeUs);
  return { servers: [...new Set([leader, next])] };
}

function whySpared(run: DisruptionRun, leader: NodeId): Untested | undefined {
  if (!run.allows("kill", leader)) return isExcluded(leader);
  const obstacle = whyIndispensable(run, leader);
  if (obstacle !== undefined) return inapplicable(obstacle.reason);
  if (run.list.needsLeader === true) return inapplicable("no other server was seen to take over");
  return undefined;
}

/** Restarts the leader after `maxUs` at the latest. Returns the time until a promotion in µs, if there was one. */
function killUntilPromotion(run: DisruptionRun, leader: NodeId, maxUs: number): number | undefined {
  const { load, stage } = run;
  const killedUs = stage.nowUs;
  const untilUs = run.endOfOutage(maxUs + restartMarginUs) - restartMarginUs;
  const hasTakenOver = takeoverOf(run, leader);
  let promotionUs: number | undefined;
  restart(run, "kill", leader, () => {
    if (load.writeUntil(hasTakenOver, untilUs, pollUs)) promotionUs = stage.nowUs - killedUs;
  });
  return promotionUs;
}

function getsWritesAsPrimary(run: DisruptionRun, node: NodeId, sinceUs: number): boolean {
  const { load, requests, stage } = run;
  const hasWrite = (): boolean => {
    const { write } = requests.successes;
    const known = stage.roles?.of(node);
    const isPrimary = known?.role === "primary" && known.askedUs >= sinceUs;
    return isPrimary && write?.server === node && write.sentUs >= sinceUs;
  };
  return load.writeUntil(hasWrite, stage.nowUs + noticeUs);
}

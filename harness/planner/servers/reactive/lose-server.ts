/** The last move of some runs under `supports: [failover]`: a server stays away for good, preferably the leader. */

import type { NodeId } from "../../../protocol.ts";
import { linksBetween } from "./outages.ts";
import type { Scene } from "./scene.ts";

/** A standby that has just restarted may refuse to take over until it has caught up. */
const minCatchUpUs = 10_000_000;
const lastRequests = 4;

/** Only one goes, since traffic does not show which servers vote, or which have the copies of one shard. */
export function loseServer(scene: Scene, candidates: readonly NodeId[]): void {
  const { chance, requests, stage } = scene;
  scene.endOutage();
  // The cluster is whole again first, and shows who leads it.
  scene.awaitStart(scene.members);
  scene.wait(Math.max(minCatchUpUs, 2 * scene.failoverUs));
  // A cluster that is still recovering may need every server for that. Without a write to ask with, the wait itself has to do.
  const canAsk = requests.has("write");
  if (scene.awaitService() === undefined && canAsk) return;
  const members = candidates.filter((node) => stage.standingOf(node) === "member");
  if (members.length === 0) return;
  const lost = members.find((node) => node === requests.leader && chance.odds(75)) ?? chance.pick(members);
  const hasLed = lost === requests.leader;
  if (scene.allows("partition") && chance.odds(60)) leaveBehind(scene, lost);
  stage.begin({ id: "failover-gone", fault: "gone", params: { nodes: [lost], how: chance.pick(["down", "cut-off"]) } });
  if (hasLed && stage.standingOf(lost) === "removed") stage.findings.hasLostLeader = true;
}

/** The servers that hear most from this one are its likely successors. They miss its last work, which the others may see. */
function leaveBehind(scene: Scene, server: NodeId): void {
  const { chance, requests } = scene;
  const sent = (to: NodeId): number => requests.traffic.sendsOnLinks.get(`${server} ${to}`) ?? 0;
  const peers = scene.members.filter((node) => node !== server).sort((a, b) => sent(b) - sent(a));
  const closest = peers.slice(0, chance.between(1, 2));
  const forUs = Math.min(scene.failoverUs, scene.plan.longestOutageUs ?? scene.failoverUs);
  scene.begin("partition", { links: linksBetween([server], closest, "out") }, forUs);
  for (let left = lastRequests; left > 0; left--)
    scene.askAndWait(server, left > 1 && requests.has("maintenance") ? "maintenance" : "write");
}

/** The standard disruptions that need a built-in client's maintenance operations: a switchover, and an outage that outlasts the log. */

import type { NodeId } from "../../../protocol.ts";
import { type CopyEvidence, directedOperation, directedTimeoutMs } from "../../../workloads/servers/maintenance.ts";
import type { Op } from "../../../workloads/workload.ts";
import type { Response } from "../requests.ts";
import { stopWordOf } from "../stops.ts";
import { restart } from "./restarts.ts";
import type { Site } from "./site.ts";
import { isExcluded, noLeader, noReplica, replicaOf, type Strike, takeoverOf, type Untested } from "./strikes.ts";

/** A cluster that has just recovered may refuse a switchover for a while. */
const switchoverAttempts = { count: 5, pauseUs: 3_000_000 } as const;
const pollUs = 100_000;

const noResponse: Response = { outcome: "info", output: undefined, reason: "no response came in time" };

/** One client performs the operation, while the others go on writing. */
function administer(site: Site, op: Op, untilUs = Number.POSITIVE_INFINITY): Response {
  const { load, requests, stage, list } = site;
  const endUs = Math.min(untilUs, stage.nowUs + 1_000 * directedTimeoutMs + 2 * list.timeoutUs);
  stage.wait(Math.min(list.timeoutUs + pollUs, endUs - stage.nowUs), () => requests.hasIdleClient);
  const id = requests.perform(load.serverOf, op);
  load.writeUntil(() => id === undefined || requests.responses.has(id), endUs, pollUs);
  return requests.responses.get(id ?? "") ?? noResponse;
}

/** Returns whether the cluster is whole afterwards. */
export function performRoutine(site: Site): boolean {
  const { routine = [] } = site.list;
  for (const name of routine) administer(site, directedOperation(name));
  return routine.length === 0 || site.awaitRecovery();
}

export function switchOver(site: Site): Strike | Untested {
  const { leader, list, load, stage } = site;
  if (leader === undefined) return noLeader;
  const hasTakenOver = takeoverOf(site, leader);
  let response = administer(site, directedOperation("switchover"));
  for (let left = switchoverAttempts.count - 1; left > 0 && response.outcome === "fail"; left--) {
    load.writeUntil(() => false, stage.nowUs + switchoverAttempts.pauseUs);
    response = administer(site, directedOperation("switchover"));
  }
  if (response.outcome === "fail") return { reason: response.reason ?? "the servers refused it" };
  if (list.leaders !== "asked" && response.outcome !== "ok") return { reason: response.reason ?? noResponse.reason! };
  if (load.writeUntil(hasTakenOver, stage.nowUs + list.takeoverUs)) return { servers: [leader] };
  // A switchover that has left no primary is a result.
  if (!load.worksSince(0)) return { servers: [leader] };
  return { reason: response.reason ?? "no other server took over" };
}

export function leaveBehind(site: Site): Strike | Untested {
  const replica = replicaOf(site);
  if (replica === undefined) return noReplica;
  const word = stopWordOf(site.plan, replica);
  if (!site.allows(word, replica)) return isExcluded(replica);
  const untilUs = site.endOfOutage(Number.POSITIVE_INFINITY);
  let recycled = noResponse;
  restart(site, word, replica, () => {
    recycled = administer(site, directedOperation("recycle-log", { server: replica }), untilUs - 2 * pollUs);
  });
  const strike = { servers: [replica], outageEndUs: site.stage.nowUs };
  if (recycled.outcome !== "ok") return { ...strike, shortfall: recycled.reason ?? noResponse.reason! };
  return { ...strike, findCopy: () => findCopy(site, replica, recycled.output) };
}

function findCopy(site: Site, replica: NodeId, before: unknown): CopyEvidence {
  // Without its own word, a server that listens may still be stuck.
  if (!["primary", "replica"].includes(site.stage.roles?.of(replica)?.role ?? ""))
    return { isSeen: false, reason: `${replica} does not report whether it follows` };
  const { outcome, output, reason } = administer(site, directedOperation("check-copy", { server: replica, before }));
  return outcome === "ok" ? (output as CopyEvidence) : { isSeen: false, reason: reason ?? noResponse.reason! };
}

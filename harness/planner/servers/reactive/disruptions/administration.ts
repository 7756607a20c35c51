/** The standard disruptions that need a built-in client's maintenance operations: a switchover, and an outage that outlasts the log. */

import type { NodeId } from "../../../../protocol.ts";
import { type CopyEvidence, directedOperation, directedTimeoutMs } from "../../../../workloads/servers/maintenance.ts";
import type { Op } from "../../../../workloads/workload.ts";
import type { Response } from "../requests.ts";
import { stopWordOf } from "../stops.ts";
import { type Action, isExcluded, noLeader, noReplica, replicaOf, takeoverOf, type Untested } from "./actions.ts";
import type { DisruptionRun } from "./disruption-run.ts";
import { restart } from "./restarts.ts";

/** A cluster that has just recovered may refuse a switchover for a while. */
const switchoverAttempts = { count: 5, pauseUs: 3_000_000 } as const;
const pollUs = 100_000;

const noResponse: Response = { outcome: "info", output: undefined, reason: "no response came in time" };

/** One client performs the operation, while the others go on writing. */
function administer(run: DisruptionRun, op: Op, untilUs = Number.POSITIVE_INFINITY): Response {
  const { load, requests, stage, list } = run;
  const endUs = Math.min(untilUs, stage.nowUs + 1_000 * directedTimeoutMs + 2 * list.timeoutUs);
  stage.wait(Math.min(list.timeoutUs + pollUs, endUs - stage.nowUs), () => requests.hasIdleClient);
  const id = requests.perform(load.serverOf, op);
  load.writeUntil(() => id === undefined || requests.responses.has(id), endUs, pollUs);
  return requests.responses.get(id ?? "") ?? noResponse;
}

/** Returns whether the cluster is whole afterwards. */
export function performRoutine(run: DisruptionRun): boolean {
  const { routine = [] } = run.list;
  for (const name of routine) administer(run, directedOperation(name));
  return routine.length === 0 || run.awaitRecovery();
}

export function switchOver(run: DisruptionRun): Action | Untested {
  const { leader, list, load, stage } = run;
  if (leader === undefined) return noLeader;
  const hasTakenOver = takeoverOf(run, leader);
  let response = administer(run, directedOperation("switchover"));
  for (let left = switchoverAttempts.count - 1; left > 0 && response.outcome === "fail"; left--) {
    load.writeUntil(() => false, stage.nowUs + switchoverAttempts.pauseUs);
    response = administer(run, directedOperation("switchover"));
  }
  if (response.outcome === "fail") return { reason: response.reason ?? "the servers refused it" };
  if (list.leaders !== "asked" && response.outcome !== "ok") return { reason: response.reason ?? noResponse.reason! };
  if (load.writeUntil(hasTakenOver, stage.nowUs + list.takeoverUs)) return { servers: [leader] };
  // A switchover that has left no primary is a result.
  if (!load.worksSince(0)) return { servers: [leader] };
  return { reason: response.reason ?? "no other server took over" };
}

export function leaveBehind(run: DisruptionRun): Action | Untested {
  const replica = replicaOf(run);
  if (replica === undefined) return noReplica;
  const word = stopWordOf(run.plan, replica);
  if (!run.allows(word, replica)) return isExcluded(replica);
  const untilUs = run.endOfOutage(Number.POSITIVE_INFINITY);
  let recycled = noResponse;
  restart(run, word, replica, () => {
    recycled = administer(run, directedOperation("recycle-log", { server: replica }), untilUs - 2 * pollUs);
  });
  const action = { servers: [replica], outageEndUs: run.stage.nowUs };
  if (recycled.outcome !== "ok") return { ...action, shortfall: recycled.reason ?? noResponse.reason! };
  return { ...action, findCopy: () => findCopy(run, replica, recycled.output) };
}

function findCopy(run: DisruptionRun, replica: NodeId, before: unknown): CopyEvidence {
  // Without its own word, a server that listens may still be stuck.
  if (!["primary", "replica"].includes(run.stage.roles?.of(replica)?.role ?? ""))
    return { isSeen: false, reason: `${replica} does not report whether it follows` };
  const { outcome, output, reason } = administer(run, directedOperation("check-copy", { server: replica, before }));
  return outcome === "ok" ? (output as CopyEvidence) : { isSeen: false, reason: reason ?? noResponse.reason! };
}

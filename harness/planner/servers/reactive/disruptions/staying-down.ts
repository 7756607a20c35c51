/** The standard disruptions in which a server stays down. */

import type { NodeId } from "../../../../protocol.ts";
import { stopWordOf } from "../stops.ts";
import { type Action, inapplicable, isExcluded, noLeader, replicaOf, type Untested } from "./actions.ts";
import type { DisruptionRun } from "./disruption-run.ts";
import { restart } from "./restarts.ts";

const alreadyGone = inapplicable("another server is already gone");

/** Returns why a correct system need not survive the loss of this leader, if it need not. */
export function whyIndispensable(run: DisruptionRun, leader: NodeId): Untested | undefined {
  const { list, plan } = run;
  const hasReplica = run.replicasOf(leader).length > 0;
  const problem = list.indispensable[leader];
  if (problem !== undefined) {
    const reason = `${leader} cannot be lost, because ${problem}`;
    const { unnamed = [] } = list;
    return unnamed.length > 0 && hasReplica ? { reason, unnamed } : inapplicable(reason);
  }
  if (list.leaders === "asked") return hasReplica ? undefined : inapplicable(`${leader} has no replica`);
  const peers = plan.groups.filter((group) => group.includes(leader)).flat();
  if (peers.some((node) => plan.losses?.includes(node))) return undefined;
  return { reason: `nothing shows that another server has a copy of the data of ${leader}` };
}

function isAnyGone({ plan, stage }: DisruptionRun): boolean {
  return [...plan.servers, ...plan.proxies].some((node) => stage.standingOf(node) === "removed");
}

function keepDown(run: DisruptionRun, node: NodeId): Action | Untested {
  const params = { nodes: [node], how: "down" };
  if (!run.permits("gone", params)) return isExcluded(node);
  run.load.avoid(node);
  run.begin("gone", params);
  run.requests.traffic.ignored = [node];
  run.keptDown = node;
  return { servers: [node] };
}

export function loseLeader(run: DisruptionRun): Action | Untested {
  const { leader } = run;
  if (leader === undefined) return noLeader;
  if (isAnyGone(run)) return alreadyGone;
  const result = whyIndispensable(run, leader) ?? keepDown(run, leader);
  if ("servers" in result) run.stage.findings.hasLostLeader = true;
  return result;
}

/** It takes only a replica that the dry run has found dispensable, since writes may need the others. */
export function loseReplica(run: DisruptionRun): Action | Untested {
  const { leader, list, members, plan } = run;
  if (isAnyGone(run)) return alreadyGone;
  const dispensable = members.filter(
    (node) => node !== leader && plan.losses?.includes(node) && list.indispensable[node] === undefined,
  );
  const replica = replicaOf(run, dispensable);
  if (replica === undefined) return inapplicable("nothing shows that the system can do without a replica");
  return keepDown(run, replica);
}

/** Restarts a replica while the leader stays down, or the leader while a replica does. */
export function restartAnother(run: DisruptionRun): Action | Untested {
  if (run.keptDown === undefined) return inapplicable("no server stayed down");
  const hasLostLeader = run.stage.findings.hasLostLeader === true;
  const node = hasLostLeader ? (replicaOf(run) ?? run.leader) : run.leader;
  if (node === undefined) return noLeader;
  const word = stopWordOf(run.plan, node);
  if (!run.allows(word, node)) return isExcluded(node);
  restart(run, word, node);
  const isPrimary = !hasLostLeader && run.list.leaders === "asked";
  return { servers: [node], ...(isPrimary && { subject: "primary" }) };
}

/** The standard disruptions in which a server stays down. */

import type { NodeId } from "../../../protocol.ts";
import { stopWordOf } from "../stops.ts";
import { restart } from "./restarts.ts";
import type { Site } from "./site.ts";
import { inapplicable, isExcluded, noLeader, replicaOf, type Strike, type Untested } from "./strikes.ts";

const alreadyGone = inapplicable("another server is already gone");

/** Returns why a correct system need not survive the loss of this leader, if it need not. */
export function whyIndispensable(site: Site, leader: NodeId): Untested | undefined {
  const { list, plan } = site;
  const hasReplica = site.replicasOf(leader).length > 0;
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

function isAnyGone({ plan, stage }: Site): boolean {
  return [...plan.servers, ...plan.proxies].some((node) => stage.standingOf(node) === "removed");
}

function keepDown(site: Site, node: NodeId): Strike | Untested {
  const params = { nodes: [node], how: "down" };
  if (!site.permits("gone", params)) return isExcluded(node);
  site.load.avoid(node);
  site.begin("gone", params);
  site.requests.traffic.ignored = [node];
  site.keptDown = node;
  return { servers: [node] };
}

export function loseLeader(site: Site): Strike | Untested {
  const { leader } = site;
  if (leader === undefined) return noLeader;
  if (isAnyGone(site)) return alreadyGone;
  const result = whyIndispensable(site, leader) ?? keepDown(site, leader);
  if ("servers" in result) site.stage.findings.hasLostLeader = true;
  return result;
}

/** It takes only a replica that the dry run has found dispensable, since writes may need the others. */
export function loseReplica(site: Site): Strike | Untested {
  const { leader, list, members, plan } = site;
  if (isAnyGone(site)) return alreadyGone;
  const dispensable = members.filter(
    (node) => node !== leader && plan.losses?.includes(node) && list.indispensable[node] === undefined,
  );
  const replica = replicaOf(site, dispensable);
  if (replica === undefined) return inapplicable("nothing shows that the system can do without a replica");
  return keepDown(site, replica);
}

/** Restarts a replica while the leader stays down, or the leader while a replica does. */
export function restartAnother(site: Site): Strike | Untested {
  if (site.keptDown === undefined) return inapplicable("no server stayed down");
  const hasLostLeader = site.stage.findings.hasLostLeader === true;
  const node = hasLostLeader ? (replicaOf(site) ?? site.leader) : site.leader;
  if (node === undefined) return noLeader;
  const word = stopWordOf(site.plan, node);
  if (!site.allows(word, node)) return isExcluded(node);
  restart(site, word, node);
  const isPrimary = !hasLostLeader && site.list.leaders === "asked";
  return { servers: [node], ...(isPrimary && { subject: "primary" }) };
}

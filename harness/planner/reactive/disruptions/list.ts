/** The standard disruptions: what each needs, and how it is played. */

import type { DisruptionName } from "../../../check/disruptions.ts";
import type { Params } from "../../../faults/fault.ts";
import type { NodeId } from "../../../protocol.ts";
import { linksBetween } from "../outages.ts";
import { isPod, podAloneUs } from "../stops.ts";
import { leaveBehind, switchOver } from "./administration.ts";
import { awaitReady, restart, restartInTurn, stopAll } from "./restarts.ts";
import { returnInFailover } from "./returning-primary.ts";
import type { Site } from "./site.ts";
import { loseLeader, loseReplica, restartAnother } from "./staying-down.ts";
import { inapplicable, isExcluded, noLeader, noReplica, replicaOf, type Strike, takeoverOf, type Untested } from "./strikes.ts";

export interface StandardDisruption {
  /** Which of the five runs has it, from 0. */
  readonly run: number;
  /** It is listed only if the scenario tolerates all of these faults. "gone" stands for `supports: [failover]`, and "stop" for any orderly restart. */
  readonly needs: readonly string[];
  /** The maintenance operation that a built-in client must perform for it. */
  readonly operation?: string;
  /**
   * The cluster must have "several" servers, "copies" of the data, copies whose servers report
   * their "roles", or copies and a "fixed-leader" that it cannot lose.
   */
  readonly cluster?: "several" | "copies" | "roles" | "fixed-leader";
  /** The label is the subject and the predicate. */
  readonly subject: "leader" | "replica" | "another" | "all" | "none";
  readonly predicate: string;
  /** For a system with one server. */
  readonly singular?: string;
  /** Set if it strikes during the disruption before it. No run can begin with it, and the remaining servers may be too few to serve. */
  readonly overlapsPrevious?: true;
  /** Returns why it cannot be played, before it has begun any fault. */
  play(site: Site): Strike | Untested;
}

/** A server that restarts while it is cut off stays so for this long, in µs. */
const aloneUs = 5_000_000;
/** A recreated replica gets so many pairs of a write and a read of its own, while it is cut off and again afterwards. */
const ownRequests = { count: 5, everyUs: 1_000_000 } as const;
/** Clients go on using the old primary for this long after another has taken over, in µs. */
const overlapUs = 1_000_000;

const cannotCut = inapplicable("an exclusion keeps a server from being cut off");

export const standardDisruptions: Readonly<Record<DisruptionName, StandardDisruption>> = {
  "cut-off": { run: 0, needs: ["partition"], cluster: "several", subject: "leader", predicate: "is cut off", play: cutOffLeader },
  pause: { run: 0, needs: ["pause"], cluster: "several", subject: "leader", predicate: "is paused", play: pauseLeader },
  kill: {
    run: 0,
    needs: ["kill"],
    subject: "leader",
    predicate: "is killed and restarts",
    play: (site) => restartLeader(site, "kill"),
  },
  "returns-in-failover": {
    run: 0,
    needs: ["gone", "kill"],
    cluster: "roles",
    subject: "leader",
    predicate: "returns during failover",
    play: returnInFailover,
  },
  "replica-restart": {
    run: 1,
    needs: ["partition", "kill"],
    cluster: "copies",
    subject: "replica",
    predicate: "restarts while cut off",
    play: restartReplica,
  },
  "rolling-restart": {
    run: 1,
    needs: ["stop"],
    cluster: "several",
    subject: "none",
    predicate: "rolling restart",
    play: restartInTurn,
  },
  "stop-all": {
    run: 1,
    needs: ["terminate"],
    subject: "all",
    predicate: "stop and start",
    singular: "stops and starts",
    play: (site) => stopAll(site, "terminate"),
  },
  "power-cut": {
    run: 1,
    needs: ["power-cut"],
    subject: "all",
    predicate: "lose power",
    singular: "loses power",
    play: (site) => stopAll(site, "power-cut"),
  },
  recreate: {
    run: 2,
    needs: ["recreate"],
    cluster: "several",
    subject: "leader",
    predicate: "is recreated",
    play: (site) => restartLeader(site, "recreate"),
  },
  "replica-recreate": {
    run: 2,
    needs: ["partition", "recreate"],
    cluster: "copies",
    subject: "replica",
    predicate: "is recreated while cut off",
    play: recreateReplica,
  },
  "recreate-all": {
    run: 2,
    needs: ["recreate"],
    subject: "all",
    predicate: "are recreated",
    singular: "is recreated",
    play: (site) => stopAll(site, "recreate"),
  },
  "stays-down": { run: 3, needs: ["gone"], subject: "leader", predicate: "stays down", play: loseLeader },
  "replica-stays-down": {
    run: 3,
    needs: ["gone"],
    cluster: "fixed-leader",
    subject: "replica",
    predicate: "stays down",
    play: loseReplica,
  },
  "second-restart": {
    run: 3,
    needs: ["gone", "stop"],
    cluster: "copies",
    subject: "another",
    predicate: "restarts meanwhile",
    overlapsPrevious: true,
    play: restartAnother,
  },
  switchover: {
    run: 4,
    needs: [],
    operation: "switchover",
    cluster: "copies",
    subject: "none",
    predicate: "planned switchover",
    play: switchOver,
  },
  "falls-behind": {
    run: 4,
    needs: ["stop"],
    operation: "recycle-log",
    cluster: "copies",
    subject: "replica",
    predicate: "falls far behind",
    play: leaveBehind,
  },
};

/** Why this server may not get this fault, if it may not. */
function whySpared(site: Site, word: string, node: NodeId): Untested | undefined {
  if (site.allows(word, node)) return undefined;
  const isListed = site.plan.items[word]?.nodes.includes(node) === true;
  return word === "recreate" && !isListed && site.plan.containers?.[node]?.hasVolume !== true
    ? inapplicable(`${node} has no volume`)
    : isExcluded(node);
}

/** Clients and proxies still reach it, so that it can acknowledge writes which the others never get. */
function linksOf({ members, plan }: Site, node: NodeId): Params {
  const others = members.filter((other) => other !== node);
  const peers = others.filter((other) => !plan.proxies.includes(other));
  return { links: linksBetween([node], peers.length > 0 ? peers : others) };
}

/** An unharmed server keeps all its links. */
function mayCut(site: Site, links: Params): boolean {
  return site.stores.every((node) => site.members.includes(node)) && site.permits("partition", links);
}

function cutOffLeader(site: Site): Strike | Untested {
  const { leader } = site;
  if (leader === undefined) return noLeader;
  const links = linksOf(site, leader);
  if (!mayCut(site, links)) return cannotCut;
  return takeOut(site, leader, "partition", links);
}

function pauseLeader(site: Site): Strike | Untested {
  const { leader } = site;
  if (leader === undefined) return noLeader;
  if (!site.allows("pause", leader)) return isExcluded(leader);
  return takeOut(site, leader, "pause", { nodes: [leader] });
}

/** Keeps the leader out until another server has taken over, or for as long as that may take. */
function takeOut(site: Site, leader: NodeId, word: string, params: Params): Strike {
  const { load, stage, requests, list } = site;
  const [fromUs, untilUs] = [stage.nowUs, site.endOfOutage(list.takeoverUs)];
  const hasTakenOver = takeoverOf(site, leader);
  const stopAvoiding = load.avoid(leader, word !== "partition");
  const end = site.begin(word, params);
  requests.traffic.ignored = [leader];
  const isReplaced = load.writeUntil(hasTakenOver, untilUs);
  const replacedUs = stage.nowUs;
  if (isReplaced) load.writeUntil(() => stage.nowUs >= replacedUs + overlapUs && load.worksSince(fromUs), untilUs);
  const lastFailureUs = load.writesSince(fromUs).findLast(({ isOk }) => !isOk)?.sentUs ?? 0;
  const servedAfterUs = isReplaced ? Math.max(replacedUs, lastFailureUs) - fromUs : undefined;
  requests.traffic.ignored = [];
  end();
  stopAvoiding();
  return { servers: [leader], outageEndUs: stage.nowUs, servedAfterUs, isUnreplaced: !isReplaced && list.leaders === "asked" };
}

function restartLeader(site: Site, word: string): Strike | Untested {
  const { leader } = site;
  if (leader === undefined) return noLeader;
  const reason = whySpared(site, word, leader);
  if (reason !== undefined) return reason;
  restart(site, word, leader);
  return { servers: [leader] };
}

function restartReplica(site: Site): Strike | Untested {
  const replica = replicaOf(site);
  if (replica === undefined) return noReplica;
  const links = linksOf(site, replica);
  if (!site.allows("kill", replica)) return isExcluded(replica);
  if (!mayCut(site, links)) return cannotCut;
  const untilUs = site.endOfOutage(Number.POSITIVE_INFINITY);
  const stopAvoiding = site.load.avoid(replica);
  const end = site.begin("partition", links);
  restart(site, "kill", replica);
  awaitStartAlone(site, replica, untilUs);
  site.load.writeUntil(() => false, Math.min(untilUs, site.stage.nowUs + aloneUs));
  end();
  stopAvoiding();
  return { servers: [replica], outageEndUs: site.stage.nowUs };
}

function awaitStartAlone({ load, stage, plan }: Site, node: NodeId, untilUs: number): void {
  const startUs = Math.min(aloneUs + plan.startUs, isPod(plan, node) ? podAloneUs : Number.POSITIVE_INFINITY);
  load.writeUntil(() => stage.isReady(node), Math.min(untilUs, stage.nowUs + startUs));
}

/** Start scripts and init containers choose a role while they reach no other server. The old container still shuts down as usual. */
function recreateReplica(site: Site): Strike | Untested {
  const { load, stage, members } = site;
  const replica =
    replicaOf(
      site,
      members.filter((node) => site.allows("recreate", node)),
    ) ?? replicaOf(site);
  if (replica === undefined) return noReplica;
  const links = linksOf(site, replica);
  const reason = whySpared(site, "recreate", replica) ?? (mayCut(site, links) ? undefined : cannotCut);
  if (reason !== undefined) return reason;
  const stopAvoiding = load.avoid(replica);
  let cut = { untilUs: 0, end: (): void => {} };
  restart(site, "recreate", replica, () => {
    cut = { untilUs: site.endOfOutage(Number.POSITIVE_INFINITY), end: site.begin("partition", links) };
  });
  awaitStartAlone(site, replica, cut.untilUs);
  useDirectly(site, replica, cut.untilUs);
  cut.end();
  const outageEndUs = stage.nowUs;
  const isReady = awaitReady(site, replica);
  if (isReady) useDirectly(site, replica, Number.POSITIVE_INFINITY);
  stopAvoiding();
  return { servers: [replica], outageEndUs, isStuck: !isReady };
}

/** A second primary acknowledges these writes, and its reads lack the others. A replica may refuse them, so the row's figures leave them out. */
function useDirectly({ load, stage, requests }: Site, node: NodeId, untilUs: number): void {
  for (let left = ownRequests.count; left > 0 && stage.nowUs < untilUs; left--)
    for (const kind of ["write", "read"] as const) {
      if (stage.isReady(node) && requests.openAt(node) === 0) requests.send(node, kind);
      load.writeUntil(() => false, Math.min(untilUs, stage.nowUs + ownRequests.everyUs / 2));
    }
}

/** The standard disruptions: what each needs, and how it is played. */

import type { DisruptionName } from "../../../../check/servers/disruptions.ts";
import type { Params } from "../../../../faults/fault.ts";
import type { NodeId } from "../../../../protocol.ts";
import { linksBetween } from "../outages.ts";
import { isPod, podAloneUs } from "../stops.ts";
import { type Action, inapplicable, isExcluded, noLeader, noReplica, replicaOf, takeoverOf, type Untested } from "./actions.ts";
import { leaveBehind, switchOver } from "./administration.ts";
import type { DisruptionRun } from "./disruption-run.ts";
import { awaitReady, restart, restartInTurn, stopAll } from "./restarts.ts";
import { returnInFailover } from "./returning-primary.ts";
import { loseLeader, loseReplica, restartAnother } from "./staying-down.ts";

export interface StandardDisruption {
  /** This is the index of its run, from 0 to 4. */
  readonly run: number;
  /** It is listed only if the scenario tolerates all of these faults. "gone" stands for `supports: [failover]`, and "stop" for any orderly restart. */
  readonly needs: readonly string[];
  /** A built-in client must perform this maintenance operation for it. */
  readonly operation?: string;
  /**
   * The cluster must have "several" servers, "copies" of the data, copies whose servers report
   * their "roles", or copies and a "fixed-leader" that it cannot lose.
   */
  readonly cluster?: "several" | "copies" | "roles" | "fixed-leader";
  /** The label is the subject and the predicate. */
  readonly subject: "leader" | "replica" | "another" | "all" | "none";
  readonly predicate: string;
  /** This replaces the predicate in a system with one server. */
  readonly singular?: string;
  /** It is set if the disruption happens during the one before it. No run can begin with it, and the remaining servers may be too few to serve. */
  readonly overlapsPrevious?: true;
  /** Returns why it cannot be played, before it has begun any fault. */
  play(run: DisruptionRun): Action | Untested;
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
    play: (run) => restartLeader(run, "kill"),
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
    play: (run) => stopAll(run, "terminate"),
  },
  "power-cut": {
    run: 1,
    needs: ["power-cut"],
    subject: "all",
    predicate: "lose power",
    singular: "loses power",
    play: (run) => stopAll(run, "power-cut"),
  },
  recreate: {
    run: 2,
    needs: ["recreate"],
    cluster: "several",
    subject: "leader",
    predicate: "is recreated",
    play: (run) => restartLeader(run, "recreate"),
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
    play: (run) => stopAll(run, "recreate"),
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

/** Returns why this server may not get this fault, if it may not. */
function whySpared(run: DisruptionRun, word: string, node: NodeId): Untested | undefined {
  if (run.allows(word, node)) return undefined;
  const isListed = run.plan.items[word]?.nodes.includes(node) === true;
  return word === "recreate" && !isListed && run.plan.containers?.[node]?.hasVolume !== true
    ? inapplicable(`${node} has no volume`)
    : isExcluded(node);
}

/** Clients and proxies still reach it, so that it can acknowledge writes which the others never get. */
function linksOf({ members, plan }: DisruptionRun, node: NodeId): Params {
  const others = members.filter((other) => other !== node);
  const peers = others.filter((other) => !plan.proxies.includes(other));
  return { links: linksBetween([node], peers.length > 0 ? peers : others) };
}

/** An unharmed server keeps all its links. */
function mayCut(run: DisruptionRun, links: Params): boolean {
  return run.stores.every((node) => run.members.includes(node)) && run.permits("partition", links);
}

function cutOffLeader(run: DisruptionRun): Action | Untested {
  const { leader } = run;
  if (leader === undefined) return noLeader;
  const links = linksOf(run, leader);
  if (!mayCut(run, links)) return cannotCut;
  return takeOut(run, leader, "partition", links);
}

function pauseLeader(run: DisruptionRun): Action | Untested {
  const { leader } = run;
  if (leader === undefined) return noLeader;
  if (!run.allows("pause", leader)) return isExcluded(leader);
  return takeOut(run, leader, "pause", { nodes: [leader] });
}

/** Keeps the leader out until another server has taken over, or for as long as that may take. */
function takeOut(run: DisruptionRun, leader: NodeId, word: string, params: Params): Action {
  const { load, stage, requests, list } = run;
  const [fromUs, untilUs] = [stage.nowUs, run.endOfOutage(list.takeoverUs)];
  const hasTakenOver = takeoverOf(run, leader);
  const stopAvoiding = load.avoid(leader, word !== "partition");
  const end = run.begin(word, params);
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

function restartLeader(run: DisruptionRun, word: string): Action | Untested {
  const { leader } = run;
  if (leader === undefined) return noLeader;
  const reason = whySpared(run, word, leader);
  if (reason !== undefined) return reason;
  restart(run, word, leader);
  return { servers: [leader] };
}

function restartReplica(run: DisruptionRun): Action | Untested {
  const replica = replicaOf(run);
  if (replica === undefined) return noReplica;
  const links = linksOf(run, replica);
  if (!run.allows("kill", replica)) return isExcluded(replica);
  if (!mayCut(run, links)) return cannotCut;
  const untilUs = run.endOfOutage(Number.POSITIVE_INFINITY);
  const stopAvoiding = run.load.avoid(replica);
  const end = run.begin("partition", links);
  restart(run, "kill", replica);
  awaitStartAlone(run, replica, untilUs);
  run.load.writeUntil(() => false, Math.min(untilUs, run.stage.nowUs + aloneUs));
  end();
  stopAvoiding();
  return { servers: [replica], outageEndUs: run.stage.nowUs };
}

function awaitStartAlone({ load, stage, plan }: DisruptionRun, node: NodeId, untilUs: number): void {
  const startUs = Math.min(aloneUs + plan.startUs, isPod(plan, node) ? podAloneUs : Number.POSITIVE_INFINITY);
  load.writeUntil(() => stage.isReady(node), Math.min(untilUs, stage.nowUs + startUs));
}

/** Start scripts and init containers choose a role while they reach no other server. The old container still shuts down as usual. */
function recreateReplica(run: DisruptionRun): Action | Untested {
  const { load, stage, members } = run;
  const replica =
    replicaOf(
      run,
      members.filter((node) => run.allows("recreate", node)),
    ) ?? replicaOf(run);
  if (replica === undefined) return noReplica;
  const links = linksOf(run, replica);
  const reason = whySpared(run, "recreate", replica) ?? (mayCut(run, links) ? undefined : cannotCut);
  if (reason !== undefined) return reason;
  const stopAvoiding = load.avoid(replica);
  let cut = { untilUs: 0, end: (): void => {} };
  restart(run, "recreate", replica, () => {
    cut = { untilUs: run.endOfOutage(Number.POSITIVE_INFINITY), end: run.begin("partition", links) };
  });
  awaitStartAlone(run, replica, cut.untilUs);
  useDirectly(run, replica, cut.untilUs);
  cut.end();
  const outageEndUs = stage.nowUs;
  const isReady = awaitReady(run, replica);
  if (isReady) useDirectly(run, replica, Number.POSITIVE_INFINITY);
  stopAvoiding();
  return { servers: [replica], outageEndUs, isStuck: !isReady };
}

/** A second primary acknowledges these writes, and its reads lack the others. A replica may refuse them, so the row's figures leave them out. */
function useDirectly({ load, stage, requests }: DisruptionRun, node: NodeId, untilUs: number): void {
  for (let left = ownRequests.count; left > 0 && stage.nowUs < untilUs; left--)
    for (const kind of ["write", "read"] as const) {
      if (stage.isReady(node) && requests.openAt(node) === 0) requests.send(node, kind);
      load.writeUntil(() => false, Math.min(untilUs, stage.nowUs + ownRequests.everyUs / 2));
    }
}

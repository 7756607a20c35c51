/** Waits after the heal until every server leads or follows again, and blames one that does not. */

import { failoversIn } from "../../../check/servers/failovers.ts";
import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import {
  hasUnconfirmedReplica,
  isReplicating,
  type ReplicationProblem,
  replicationProblems,
  type ServerRole,
} from "../../../sim/servers/roles.ts";
import { countOf } from "../../../text/count.ts";
import { formatUs } from "../../../text/units.ts";
import { noteExpiry, waitLimitUs } from "../../../worlds/servers/short-wait.ts";
import type { Setup } from "../../../worlds/world.ts";
import { recordObservation } from "../../machine/observed.ts";
import { cannotRecover, recoveryFailure } from "../../machine/restart-invariant.ts";
import { mayBlame } from "../lifetime/blame.ts";
import { staysAway } from "../lifetime/servers.ts";
import type { RolePoller } from "./poller.ts";

type Polled = Pick<RolePoller, "healthy" | "initial" | "polled" | "log" | "of" | "hurry">;

/** The extra time for the second report of a replica that has attached just before the deadline, in µs. */
const confirmationUs = 5_000_000;

/** Returns whether replication has recovered. */
export function awaitReplication(setup: Setup, cluster: Cluster, roles: Polled): boolean {
  const fromUs = cluster.nowUs;
  const limitUs = waitLimitUs(setup, setup.scenario.settleUs, cluster.earlierWaitUs);
  const servers = roles.polled.filter((node) => !staysAway(cluster, node));
  roles.hurry();
  cluster.runWhile(fromUs + limitUs, () => !isReplicating(roles, servers, fromUs));
  if (cluster.nowUs >= fromUs + limitUs) {
    noteExpiry(setup);
    const isUndecided = (): boolean =>
      replicationProblems(roles, servers, fromUs).length === 0 && hasUnconfirmedReplica(roles, servers);
    cluster.runWhile(cluster.nowUs + confirmationUs, isUndecided);
  }
  const problems = replicationProblems(roles, servers, fromUs);
  if (cluster.stop !== undefined) return false;
  const away = roles.polled.filter((node) => !servers.includes(node));
  const problem = problems.find((one) => !isExcused(one, roles, away));
  if (problem === undefined) {
    if (problems.length > 0)
      recordObservation("needs-absent-peer", "a replica did not recover, because it follows a server that stays away");
    return problems.length === 0;
  }
  if (mayBlame(setup, cluster.role(describe(problem, roles).node)))
    blame(cluster, roles, problem, limitUs + (cluster.earlierWaitUs ?? 0));
  return false;
}

/** Nothing claims that the replica of a replica finds another source, or that a replica is promoted. */
function isExcused(problem: ReplicationProblem, { log }: Polled, away: readonly NodeId[]): boolean {
  if (problem.kind !== "unattached" || problem.known?.role === undefined) return false;
  // A detached server may no longer name its source, and some never do.
  const source = log.changes.findLast(({ node, follows }) => node === problem.node && follows !== undefined)?.follows;
  const hasBeen = (server: NodeId, role: ServerRole): boolean =>
    log.changes.some((one) => one.node === server && one.role === role);
  return away.some((server) => {
    if (source !== undefined && server !== source) return false;
    if (hasBeen(server, "primary")) return failoversIn(log).length === 0;
    return hasBeen(server, "replica");
  });
}

function blame(cluster: Cluster, roles: Polled, problem: ReplicationProblem, waitedUs: number): void {
  const { node, error, details } = describe(problem, roles);
  const sentence = `has not rejoined the cluster: ${formatUs(waitedUs)} after the faults have ended, it still ${error}; ${details}`;
  const responds = problem.kind === "primaries" || problem.known?.role !== undefined;
  cluster.stateFact(node, cannotRecover, recoveryFailure(error, { sentence, cause: `${cluster.role(node)} ${error}`, responds }));
}

/** `error` continues "it still", and is part of a baseline's signature. */
function describe(problem: ReplicationProblem, { log }: Polled): { node: NodeId; error: string; details: string } {
  if (problem.kind === "primaries") {
    const { primaries, usual } = problem;
    const details = `${primaries.join(" and ")} report that role, although without faults only ${countOf(usual, "server")} ${usual === 1 ? "does" : "do"}`;
    return { node: primaries.at(-1)!, error: "acts as an additional primary", details };
  }
  const { node, known } = problem;
  const before = `before the faults, its role was ${log.initial[node]?.role ?? "replica"}`;
  if (known?.role === undefined) return { node, error: "does not report its role", details: before };
  const attempt = known.follows === undefined ? "" : `it is set to follow ${known.follows}, but is not replicating; `;
  return { node, error: "neither leads nor follows", details: `${attempt}${before}` };
}

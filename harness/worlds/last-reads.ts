/** The last reads of a run: every client reads every server, for the checkers that verify the final state. */

import type { Settled } from "../check/checkers/recording.ts";
import { finalRequestId, isFinalRequest } from "../check/final-requests.ts";
import type { NodeId } from "../protocol.ts";
import type { Cluster } from "../sim/index.ts";
import type { Op } from "../workloads/workload.ts";
import { latePauseUs } from "./final-requests.ts";
import { askedRole } from "./scenario.ts";
import { type Failures, retryPauseUs } from "./servers/retry-pauses.ts";
import { noteExpiry } from "./servers/short-wait.ts";
import { askedServers, type Setup } from "./world.ts";

/** A protocol may serve reads on some servers only. After this many failures, a client of a protocol chooses the server itself. */
const maxDirectedTries = 3;

interface LastReadOptions {
  readonly isHosted: boolean;
  readonly endUs: number;
  /** The servers that are not read. */
  readonly standbys: readonly NodeId[];
  /** How long clients go on if the time is up, in µs. */
  readonly extraTimeUs: () => number;
}

interface Progress {
  readonly ops: readonly Op[];
  round: number;
  at: number;
  failures?: Failures | undefined;
}

/**
 * Each client sends `reads` to each server, with the server's name in the field `replica`, and retries those that fail. Returns the clients
 * that are not done at `endUs`. The time is extended for as long as responses arrive, as there may be many reads.
 */
export function makeLastReads(
  setup: Setup,
  cluster: Cluster,
  reads: readonly Op[],
  options: LastReadOptions,
): Settled["waitingClients"] {
  const { scenario, workload } = setup;
  const { isHosted, endUs, extraTimeUs } = options;
  const waiting = new Map<NodeId, Progress>();
  /** The servers that have refused a client's reads. */
  const refusing = new Set<unknown>();
  let isLate = false;
  let deadlineUs = endUs;
  const backsOff = setup.protocol.world?.hasCompleteServers === true;
  const pauseUs = (failures: Failures, invokedAtUs: number): number => {
    if (isLate) return latePauseUs;
    return backsOff ? retryPauseUs("last read", failures, { invokedAtUs, nowUs: cluster.nowUs, deadlineUs }) : 0;
  };
  const send = (client: NodeId, afterUs = 0): void => {
    const { round, at, ops } = waiting.get(client)!;
    const op = refusing.has(ops[at]!["replica"]) ? { ...ops[at]!, replica: client } : ops[at]!;
    cluster.offer(cluster.nowUs + afterUs, client, finalRequestId(client, "last", round, at), op);
  };
  cluster.handleReturns(({ client: { id: client }, id, outcome, invokedAtUs }) => {
    const state = waiting.get(client);
    if (state === undefined || !isFinalRequest({ id })) return;
    if (outcome === "ok") {
      state.at++;
      state.failures = undefined;
      deadlineUs = Math.max(deadlineUs, cluster.nowUs + scenario.settleUs);
    } else {
      state.round++;
      state.failures ??= { count: 0, sinceUs: cluster.nowUs };
      const isLastTry = ++state.failures.count === maxDirectedTries || deadlineUs - cluster.nowUs < scenario.settleUs / 2;
      if (isLastTry && !isHosted) refusing.add(state.ops[state.at]!["replica"]);
    }
    if (state.at < state.ops.length) send(client, state.failures && pauseUs(state.failures, invokedAtUs));
    else waiting.delete(client);
    if (waiting.size === 0) cluster.finish();
  });
  const ops = replicasOf(setup, cluster, options).flatMap((replica) => reads.map((op) => ({ ...op, replica })));
  for (const client of ops.length === 0 ? [] : scenario.clients) {
    waiting.set(client, { round: 0, at: 0, ops });
    send(client);
  }
  for (let untilUs = -1; waiting.size > 0 && cluster.stop === undefined && untilUs < deadlineUs;) {
    untilUs = deadlineUs;
    cluster.runUntil(untilUs);
    if (isLate || waiting.size === 0 || untilUs < deadlineUs) continue;
    isLate = true;
    deadlineUs += extraTimeUs();
  }
  if (isLate && waiting.size > 0) noteExpiry(setup);
  return [...waiting].map(([client, { at, ops }]) => ({
    client,
    asking: workload.describe(ops[at]!, undefined),
    sinceUs: cluster.operations.find(({ id }) => id === finalRequestId(client, "last", 0, 0))?.invokedAtUs,
  }));
}

/** The servers that the clients read. */
function replicasOf({ scenario }: Setup, cluster: Cluster, { standbys }: LastReadOptions): readonly NodeId[] {
  const role = askedRole(scenario);
  const initial = askedServers(scenario);
  const servers = (role === scenario.membership ? cluster.operator?.members : undefined) ?? initial;
  return servers.filter((id) => !cluster.isGone(id) && !cluster.damagedServers.has(id) && !standbys.includes(id));
}

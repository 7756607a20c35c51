/** The end of a run: after the heal every client must get answers again, within the time that the scenario gives. */

import type { Settled } from "../check/checkers/recording.ts";
import type { NodeId } from "../protocol.ts";
import type { Cluster } from "../sim/index.ts";
import type { Op } from "../workloads/workload.ts";
import type { Setup } from "./world.ts";

/**
 * Each client sends its probes one after the other, and sends one that failed again as a new operation, until all are answered or the
 * time is up. If a monitor judges the end of the run, the run always lasts that long, so that what must have happened by the end has as
 * much time as the clients have. `digest` is that at the last client's answer: what monitors wait for after it does not count.
 *
 * If a checker wants last reads, replicas get all of that time to agree. Then each client makes these reads, and has as long again.
 */
export function settle(
  { scenario, workload }: Setup,
  cluster: Cluster,
  finalReads: boolean,
): Settled & { readonly digest?: string } {
  const healUs = cluster.nowUs;
  const { settings } = scenario.workload;
  const waiting = new Map<NodeId, { round: number; at: number; ops: readonly Op[] }>();
  const readsFirst = (settings as { readonly "final-reads"?: boolean } | undefined)?.["final-reads"] ?? finalReads;
  const onlyReads = (op: Op): boolean => workload.model?.readOnly?.(op) === true;
  const probesOf = (client: NodeId, round: number): readonly Op[] => {
    const probes = workload.probes(settings, client, round);
    if (!readsFirst) return probes;
    // A write would hide what was lost, or at least lengthen its story.
    const reads = probes.slice(0, 1).every(onlyReads) ? [] : probes.filter(onlyReads);
    return [...(workload.finalReads?.(settings, scenario.clients.indexOf(client)) ?? reads), ...probes];
  };
  const lastReads = (workload.checkers ?? []).flatMap((checker) =>
    scenario.check.includes(checker.name) ? (checker.lastReads?.(settings) ?? []) : [],
  );
  let isLast = false;
  let tookUs = 0;
  /** By client: how long its reads before the first write took. They are there for the story, so they do not count against the time to settle. */
  const creditsUs = new Map<NodeId, number>();
  const isAdded = (ops: readonly Op[], at: number): boolean =>
    readsFirst && !isLast && workload.finalReads === undefined && at < ops.findIndex((op) => !onlyReads(op));
  const sendProbe = (client: NodeId): void => {
    const state = waiting.get(client)!;
    cluster.offer(
      cluster.nowUs,
      client,
      `probe-${client}-${isLast ? "last-" : ""}${state.round}-${state.at}`,
      state.ops[state.at],
    );
  };
  for (const client of scenario.clients) {
    const ops = probesOf(client, 0);
    if (ops.length === 0) continue;
    waiting.set(client, { round: 0, at: 0, ops });
  }
  cluster.onReturn = (operation) => {
    const client = operation.client.id;
    const state = waiting.get(client);
    if (state === undefined || !operation.id.startsWith("probe-")) return;
    if (operation.outcome === "ok") {
      if (isAdded(state.ops, state.at))
        creditsUs.set(client, (creditsUs.get(client) ?? 0) + cluster.nowUs - operation.invokedAtUs);
      state.at++;
      if (state.at === state.ops.length) {
        waiting.delete(client);
        if (!isLast) tookUs = cluster.nowUs - healUs;
        if (waiting.size === 0 && !cluster.judgesEnd && (isLast || lastReads.length === 0)) cluster.finish();
        return;
      }
    } else {
      state.round++;
      if (!isLast) state.ops = probesOf(client, state.round);
    }
    sendProbe(client);
  };
  for (const client of waiting.keys()) sendProbe(client);
  const endUs = cluster.graceEndsUs + scenario.settleUs;
  if (waiting.size > 0 || cluster.judgesEnd || lastReads.length > 0) cluster.runUntil(endUs);
  const creditUs = Math.max(0, ...[...waiting.keys()].map((client) => creditsUs.get(client) ?? 0));
  if (creditUs > 0 && cluster.stop === undefined) cluster.runUntil(endUs + creditUs);
  if (waiting.size === 0 && lastReads.length > 0 && cluster.stop === undefined) {
    isLast = true;
    const role = scenario.policy.role ?? scenario.servers[0]?.role;
    const servers = scenario.servers.filter((server) => server.role === role && server.spare !== true).map(({ id }) => id);
    for (const client of scenario.clients) {
      // Only the client of an app can be sent to a server. That of a protocol finds its own, and so stands for a replica itself.
      const ops = (finalReads ? servers : [client]).flatMap((replica) => lastReads.map((op) => ({ ...op, replica })));
      waiting.set(client, { round: 0, at: 0, ops });
      sendProbe(client);
    }
    cluster.runUntil(endUs + scenario.settleUs);
  }
  if (waiting.size === 0) {
    const digest = cluster.digestText();
    cluster.runWhileAwaited(endUs);
    return { tookUs, digest, unanswered: [] };
  }
  const since = (client: NodeId): number | undefined =>
    cluster.operations.find(({ id }) => id === `probe-${client}-0-0`)?.invokedAtUs;
  return {
    unanswered: [...waiting].map(([client, { at, ops }]) => ({
      client,
      asking: workload.describe(ops[at]!, undefined),
      sinceUs: since(client),
    })),
  };
}

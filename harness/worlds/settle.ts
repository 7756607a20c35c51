/** The end of a run: after the heal every client must get responses again, within the time that the scenario gives. */

import type { Settled } from "../check/checkers/recording.ts";
import { legacyOf } from "../compat/formats.ts";
import type { NodeId } from "../protocol.ts";
import type { Cluster } from "../sim/index.ts";
import type { Op } from "../workloads/workload.ts";
import { makeLastReads } from "./last-reads.ts";
import type { Setup } from "./world.ts";

export interface SettleOptions {
  /** Whether the system is an app or a program. Its clients read before their probes in every format. */
  readonly isHosted: boolean;
  /** The seed of the run's randomness, which a counterexample keeps. */
  readonly seed: number;
  /** Whether the faults have exceeded what the system tolerates, so that monitors may wait in vain. */
  readonly isExcused: boolean;
}

/** One seed in so many sends its probes right after the heal. */
const probesFirstEvery = 4;

/** How long a client waits before it retries a final read that got a response. */
const retryPauseUs = 50_000;
/** A damaged server may never catch up, so with one a final read is given up after this many retries. */
const maxRetriesWithDamage = 50;

/**
 * Probes are writes, and can repair or overwrite what the faults have left behind. So checks of the final state come first: the system gets
 * the settle time without any request, then clients make the last reads, monitors judge the end, and only then the probes are sent.
 *
 * That order gives the system longer to respond to probes, and never tests writes during its recovery. So some seeds, and all of formats 1 and 2,
 * send the probes first. `digest` is that at the last client's response: what monitors wait for after it does not count.
 */
export function settle(setup: Setup, cluster: Cluster, options: SettleOptions): Settled & { readonly digest?: string } {
  const { scenario, workload, format = 1 } = setup;
  const lastReads = (workload.checkers ?? []).flatMap((checker) =>
    scenario.check.includes(checker.name) ? (checker.lastReads?.(scenario.workload.settings) ?? []) : [],
  );
  const needsWholeTime = cluster.judgesEnd || lastReads.length > 0;
  const isQuietFirst = !legacyOf(format).probesFirst && options.seed % probesFirstEvery !== 0;
  const read = (endUs: number): Settled["unanswered"] =>
    lastReads.length === 0 || cluster.stop !== undefined ? [] : makeLastReads(setup, cluster, lastReads, options.isHosted, endUs);

  // A delayed message can outlast its fault. The system gets at least half of the settle time after the last one.
  const deadlineUs = (): number =>
    Math.max(cluster.graceEndsUs + scenario.settleUs, cluster.slowLanesEmptyUs + Math.floor(scenario.settleUs / 2));

  if (isQuietFirst) {
    const quietEndUs = deadlineUs();
    if (needsWholeTime) cluster.runUntil(quietEndUs);
    else cluster.runWhileAwaited(quietEndUs);
    const unanswered = read(quietEndUs + scenario.settleUs);
    if (unanswered.length > 0) return { unanswered, fromUs: quietEndUs };
    cluster.end(options.isExcused);
    if (cluster.stop !== undefined) return { unanswered: [] };
    cluster.goOn();
  }
  const fromUs = cluster.nowUs;
  const endUs = deadlineUs();
  const probed = sendProbes(setup, cluster, options.isHosted, { endUs, lastsUntilEnd: needsWholeTime && !isQuietFirst });
  if (probed.unanswered.length > 0) return { ...probed, fromUs };
  const unanswered = isQuietFirst ? [] : read(endUs + scenario.settleUs);
  if (unanswered.length > 0) return { unanswered, fromUs: endUs };
  const digest = cluster.digestText();
  cluster.runWhileAwaited(endUs);
  return { ...probed, digest };
}

/**
 * Each client sends its probes one after the other, and sends one that failed again as a new operation, until all get a response or the time is
 * up at `endUs`.
 */
function sendProbes(
  { scenario, workload, format = 1 }: Setup,
  cluster: Cluster,
  isHosted: boolean,
  { endUs, lastsUntilEnd }: { readonly endUs: number; readonly lastsUntilEnd: boolean },
): Settled {
  const startUs = cluster.nowUs;
  const { settings } = scenario.workload;
  const waiting = new Map<NodeId, { round: number; at: number; ops: readonly Op[] }>();
  const readsFirst =
    (settings as { readonly "final-reads"?: boolean } | undefined)?.["final-reads"] ??
    (isHosted || !legacyOf(format).probesFirst);
  const onlyReads = (op: Op): boolean => workload.model?.readOnly?.(op) === true;
  const run = { clients: scenario.clients.length, operations: cluster.operations.map(({ op }) => op as Op) };
  const finalReadsOf = (client: NodeId): readonly Op[] | undefined =>
    readsFirst ? workload.finalReads?.(settings, scenario.clients.indexOf(client), run) : undefined;
  const probesOf = (client: NodeId, round: number): readonly Op[] => {
    const probes = workload.probes(settings, client, round);
    if (!readsFirst) return probes;
    // A write would hide what was lost, or at least lengthen its story.
    const reads = probes.slice(0, 1).every(onlyReads) ? [] : probes.filter(onlyReads);
    return [...(finalReadsOf(client) ?? reads), ...probes];
  };
  let tookUs = 0;
  /** By client: how long its reads before the first write took. They are there for the story, so they do not count against the time to settle. */
  const creditsUs = new Map<NodeId, number>();
  const isAdded = (ops: readonly Op[], at: number): boolean =>
    readsFirst && (workload.finalReads === undefined || !isHosted) && at < ops.findIndex((op) => !onlyReads(op));
  const sendProbe = (client: NodeId, afterUs = 0): void => {
    const { round, at, ops } = waiting.get(client)!;
    cluster.offer(cluster.nowUs + afterUs, client, `probe-${client}-${round}-${at}`, ops[at]);
  };
  for (const client of scenario.clients) {
    const ops = probesOf(client, 0);
    if (ops.length > 0) waiting.set(client, { round: 0, at: 0, ops });
  }
  cluster.onReturn = (operation) => {
    const client = operation.client.id;
    const state = waiting.get(client);
    if (state === undefined || !operation.id.startsWith("probe-")) return;
    // A damaged server may refuse, but what it does return is judged. So it is asked until the first failure.
    if (operation.outcome !== "ok") cluster.avoidDamagedServers();
    const isRetried =
      operation.outcome === "ok" &&
      (cluster.damagedServers.size === 0 || state.round < maxRetriesWithDamage) &&
      workload.retriesFinalRead?.(operation.op as Op, operation.output) === true &&
      state.at < (finalReadsOf(client)?.length ?? 0);
    if (isRetried) {
      state.round++;
      sendProbe(client, retryPauseUs);
      return;
    }
    if (operation.outcome === "ok") {
      // The first response also waits for the recovery, which does count.
      if (isAdded(state.ops, state.at) && (state.at > 0 || workload.finalReads === undefined))
        creditsUs.set(client, (creditsUs.get(client) ?? 0) + cluster.nowUs - operation.invokedAtUs);
      state.at++;
      if (state.at === state.ops.length) {
        waiting.delete(client);
        tookUs = cluster.nowUs - startUs;
        if (waiting.size === 0 && !lastsUntilEnd) cluster.finish();
        return;
      }
    } else {
      state.round++;
      state.ops = probesOf(client, state.round);
    }
    sendProbe(client);
  };
  for (const client of waiting.keys()) sendProbe(client);
  if (waiting.size > 0 || lastsUntilEnd) cluster.runUntil(endUs);
  const creditUs = Math.max(0, ...[...waiting.keys()].map((client) => creditsUs.get(client) ?? 0));
  if (creditUs > 0 && cluster.stop === undefined) cluster.runUntil(endUs + creditUs);
  if (waiting.size === 0) return { tookUs, unanswered: [] };
  return {
    unanswered: [...waiting].map(([client, { at, ops }]) => ({
      client,
      asking: workload.describe(ops[at]!, undefined),
      sinceUs: cluster.operations.find(({ id }) => id === `probe-${client}-0-0`)?.invokedAtUs,
    })),
  };
}

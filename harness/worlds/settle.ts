/** The end of a run: after the heal every client must get responses again, within the time that the scenario gives. */

import type { Settled } from "../check/checkers/recording.ts";
import { legacyOf } from "../compat/formats.ts";
import type { Cluster } from "../sim/index.ts";
import type { Remark } from "../sim/model/remarks.ts";
import type { Op } from "../workloads/workload.ts";
import { type FinalRequestOptions, FinalRequests } from "./final-requests.ts";
import { makeLastReads } from "./last-reads.ts";
import { finalRequestRulesOf } from "./servers/final-request-rules.ts";
import { isOneIn } from "./servers/first-start.ts";
import type { Setup } from "./world.ts";

export interface SettleOptions extends FinalRequestOptions {
  /** The seed of the run's randomness, which a counterexample keeps. */
  readonly seed: number;
  /** Whether the faults have exceeded what the system tolerates, so that monitors may wait in vain. */
  readonly isExcused: boolean;
  /** The last reads begin this much earlier than usual, and keep their deadline. In µs. */
  readonly skippedQuietUs?: number;
}

/** `digest`: see `settle`. */
export type Settlement = Settled & { readonly digest?: string };

/** One seed in so many sends its final requests right after the heal. */
const finalRequestsFirstEvery = 4;

const lateRecovery = { kind: "warning", text: "clients waited longer than `settle` for a response" } as const;

function lastReadsOf({ scenario, workload }: Setup): Op[] {
  return (workload.checkers ?? []).flatMap((checker) =>
    scenario.check.includes(checker.name) ? (checker.lastReads?.(scenario.workload.settings) ?? []) : [],
  );
}

function waitsBeforeFinalRequests(setup: Setup, seed: number): boolean {
  return !legacyOf(setup.format ?? 1).finalRequestsFirst && !isOneIn(finalRequestsFirstEvery, setup, seed);
}

/** Whether the run has last reads, which follow the whole settle time. */
export function hasLastReads(setup: Setup): boolean {
  return lastReadsOf(setup).length > 0;
}

/** Whether this run judges the final state after its final requests, so that further writes would disturb that. */
export function isEndStillJudged(setup: Setup, cluster: Cluster, seed: number): boolean {
  return (cluster.judgesEnd || hasLastReads(setup)) && !waitsBeforeFinalRequests(setup, seed);
}

/**
 * Final requests are writes, and can repair or overwrite what the faults have left behind. So checks of the final state come first: the system gets
 * the settle time without any request, then clients make the last reads, monitors judge the end, and only then the final requests are sent.
 *
 * That order gives the system longer to respond to final requests, and never tests writes during its recovery. So some seeds, and all of formats 1 and 2,
 * send the final requests first. Up to format 6, `digest` is that at the last client's response.
 */
export function settle(setup: Setup, cluster: Cluster, options: SettleOptions): Settlement {
  const { scenario, format = 1 } = setup;
  const { skippedQuietUs = 0 } = options;
  const lastReads = lastReadsOf(setup);
  const needsWholeTime = cluster.judgesEnd || lastReads.length > 0;
  const isQuietFirst = waitsBeforeFinalRequests(setup, options.seed);
  const remarks: Remark[] = [];
  const read = (endUs: number): Settled["unanswered"] => {
    if (lastReads.length === 0 || cluster.stop !== undefined) return [];
    const leftUs = endUs - cluster.nowUs;
    const finalRequests = new FinalRequests(setup, cluster, options);
    const beganUs = cluster.nowUs;
    const standbys = finalRequests.findStandbys(lastReads);
    const waitedUs = legacyOf(format).repeatedWaits ? 0 : cluster.nowUs - beganUs;
    for (const server of standbys)
      remarks.push({ kind: "warning", text: `${server} failed the last reads as a standby would, so its data was not checked` });
    const extraTimeUs = (): number =>
      finalRequestRulesOf(format).extendsLastReads ? Math.max(0, finalRequests.extraTimeUs() - waitedUs) : 0;
    const { isHosted } = options;
    return makeLastReads(setup, cluster, lastReads, { isHosted, endUs: cluster.nowUs + leftUs, standbys, extraTimeUs });
  };

  // A delayed message can outlast its fault. The system gets at least half of the settle time after the last one.
  const deadlineUs = (): number =>
    Math.max(cluster.graceEndsUs + scenario.settleUs, cluster.slowLanesEmptyUs + Math.floor(scenario.settleUs / 2));

  if (isQuietFirst) {
    const quietEndUs = deadlineUs();
    if (needsWholeTime) cluster.runUntil(quietEndUs - skippedQuietUs);
    else cluster.runWhileAwaited(quietEndUs);
    const unanswered = read(quietEndUs + scenario.settleUs);
    if (unanswered.length > 0) return { unanswered, fromUs: quietEndUs };
    cluster.end(options.isExcused);
    if (cluster.stop !== undefined) return { unanswered: [] };
    cluster.goOn();
  }
  const fromUs = cluster.nowUs;
  const endUs = deadlineUs();
  const lastsUntilEnd = needsWholeTime && !isQuietFirst;
  const finalRequests = new FinalRequests(setup, cluster, options);
  const sent =
    isQuietFirst && finalRequests.canAskEachServer
      ? finalRequests.sendAfterReadingEachServer(endUs)
      : finalRequests.send({ endUs, lastsUntilEnd: lastsUntilEnd && skippedQuietUs === 0 });
  if (sent.unanswered.length > 0) return { fromUs, ...sent };
  if (lastsUntilEnd && skippedQuietUs > 0) cluster.linger(Math.max(0, endUs - skippedQuietUs - cluster.nowUs));
  const unanswered = isQuietFirst ? [] : read(endUs + scenario.settleUs);
  if (unanswered.length > 0) return { unanswered, fromUs: endUs };
  // Further writes would disturb a final state that has yet to be judged.
  const asksEachServer = finalRequests.canAskEachServer && !lastsUntilEnd && !options.isExcused;
  const ofEachServer = asksEachServer ? finalRequests.sendToEachServer() : undefined;
  if (ofEachServer !== undefined && ofEachServer.unanswered.length > 0) return ofEachServer;
  const early = legacyOf(format).earlyDigest && { digest: cluster.digestText() };
  cluster.runWhileAwaited(asksEachServer ? deadlineUs() : endUs);
  remarks.push(...(ofEachServer?.remarks ?? []));
  if (finalRequests.isLate) remarks.push(lateRecovery);
  return { ...sent, ...ofEachServer, ...(remarks.length > 0 && { remarks }), ...early };
}

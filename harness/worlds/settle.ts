/**
 * The end of a run. After the heal, every client must get responses again within the scenario's `settle` time, and the final state must be correct.
 *
 * The end consists of these steps:
 * - The *quiet time*: the system runs without any request, so that it can recover.
 * - The *last reads*: every client reads from every server, for the checkers that verify the final state.
 * - The *final requests*: every client writes and reads, which shows that the system works again. Then each server is asked by itself.
 *
 * Final requests are writes, so they can repair or overwrite what the faults have left behind. Most runs therefore check the final state before
 * them. But that order gives the system longer to recover, and never tests writes during the recovery. So the plan chooses one of two orders:
 *
 *     quiet-first:     quiet time, last reads, monitors judge the end, final requests
 *     requests-first:  final requests, the rest of the settle time, last reads (and the monitors judge the end afterwards)
 */

import type { Settled } from "../check/checkers/recording.ts";
import type { Observation } from "../observations/observation.ts";
import type { Cluster } from "../sim/index.ts";
import type { Op } from "../workloads/workload.ts";
import { type FinalRequestOptions, FinalRequests } from "./final-requests.ts";
import { makeLastReads } from "./last-reads.ts";
import type { RunChoices } from "./scenario.ts";
import type { Setup } from "./world.ts";

export interface SettleOptions extends FinalRequestOptions, Pick<RunChoices, "ending"> {
  /** Whether the faults have exceeded what the system tolerates, so that what monitors wait for may never happen. */
  readonly isExcused: boolean;
  /** The last reads begin this much earlier than usual, and keep their deadline. In µs. */
  readonly skippedQuietUs?: number;
}

export const lateRecovery: Observation = { code: "slow-recovery", text: "clients waited longer than `settle` for a response" };

/** Runs the end in the order that the options name. The result lists the clients that got no response. */
export function settle(setup: Setup, cluster: Cluster, options: SettleOptions): Settled {
  const steps = new EndSteps(setup, cluster, options);
  return options.ending === "quiet-first" ? endQuietFirst(steps) : endRequestsFirst(steps);
}

function endQuietFirst(steps: EndSteps): Settled {
  const quietEndUs = steps.deadlineUs();
  steps.waitQuietly(quietEndUs);

  const read = steps.makeLastReads(quietEndUs);
  if (lacksResponse(read)) return read;
  if (!steps.letMonitorsJudge()) return { waitingClients: [] };

  const endUs = steps.deadlineUs();
  const sent = steps.sendAfterQuietTime(endUs);
  if (lacksResponse(sent)) return sent;

  return steps.finish(sent, endUs, { mayWrite: true });
}

function endRequestsFirst(steps: EndSteps): Settled {
  const endUs = steps.deadlineUs();
  const sent = steps.sendDuringRecovery(endUs);
  if (lacksResponse(sent)) return sent;

  const read = steps.makeLastReads(endUs);
  if (lacksResponse(read)) return read;

  // Further writes would disturb a final state that has yet to be judged.
  return steps.finish(sent, endUs, { mayWrite: !steps.checksFinalState });
}

const lacksResponse = ({ waitingClients }: Settled): boolean => waitingClients.length > 0;

function lastReadsOf({ scenario, workload }: Setup): Op[] {
  return (workload.checkers ?? []).flatMap((checker) =>
    scenario.check.includes(checker.name) ? (checker.lastReads?.(scenario.workload.settings) ?? []) : [],
  );
}

/** Whether the run has last reads, which follow the whole settle time. */
export function hasLastReads(setup: Setup): boolean {
  return lastReadsOf(setup).length > 0;
}

/** Whether this run judges the final state after its final requests, so that further writes would disturb that. */
export function isEndStillJudged(setup: Setup, cluster: Cluster, { ending }: RunChoices): boolean {
  return ending === "requests-first" && (cluster.judgesEnd || hasLastReads(setup));
}

/** The steps that both orders are made of. All times are in µs. */
class EndSteps {
  /** Whether a monitor or a checker judges the final state. The system then gets the whole settle time to reach it. */
  readonly checksFinalState: boolean;
  private readonly setup: Setup;
  private readonly cluster: Cluster;
  private readonly options: SettleOptions;
  private readonly skippedQuietUs: number;
  private readonly observations: Observation[] = [];
  private knownRequests: FinalRequests | undefined;

  constructor(setup: Setup, cluster: Cluster, options: SettleOptions) {
    this.setup = setup;
    this.cluster = cluster;
    this.options = options;
    this.skippedQuietUs = options.skippedQuietUs ?? 0;
    this.checksFinalState = cluster.judgesEnd || hasLastReads(setup);
  }

  /** They are created when they are first sent, because their reads depend on the operations before them. */
  private get requests(): FinalRequests {
    this.knownRequests ??= new FinalRequests(this.setup, this.cluster, this.options);
    return this.knownRequests;
  }

  /** The end of the settle time that begins now. A delayed message or a browser's retry can outlast its fault, so at least half of that time follows the last one. */
  deadlineUs(): number {
    const { graceEndsUs, slowLanesEmptyUs, browsers } = this.cluster;
    const { settleUs } = this.setup.scenario;
    return Math.max(graceEndsUs + settleUs, Math.max(slowLanesEmptyUs, browsers?.retriesUntilUs ?? 0) + Math.floor(settleUs / 2));
  }

  /** If nothing judges the final state, the quiet time lasts only while a monitor waits for something. */
  waitQuietly(untilUs: number): void {
    if (this.checksFinalState) this.cluster.runUntil(untilUs - this.skippedQuietUs);
    else this.cluster.runWhileAwaited(untilUs);
  }

  /** The reads have a settle time of their own, which counts from `fromUs`. */
  makeLastReads(fromUs: number): Settled {
    const { setup, cluster, options } = this;
    const reads = lastReadsOf(setup);
    if (reads.length === 0 || cluster.stop !== undefined) return { waitingClients: [] };

    const requests = new FinalRequests(setup, cluster, options);
    const beganUs = cluster.nowUs;
    const standbys = requests.findStandbys(reads);
    for (const server of standbys)
      this.observations.push({
        code: "unchecked-replica",
        place: server,
        text: `${server} failed the last reads as a standby would, so its data was not checked`,
      });

    // The search for standbys does not shorten the settle time. It does count towards the extra time for a slow recovery.
    const searchUs = cluster.nowUs - beganUs;
    const endUs = fromUs + setup.scenario.settleUs + searchUs;
    const extraTimeUs = (): number => Math.max(0, requests.extraTimeUs() - searchUs);
    return {
      waitingClients: makeLastReads(setup, cluster, reads, { isHosted: options.isHosted, endUs, standbys, extraTimeUs }),
      fromUs,
    };
  }

  /** Lets the monitors judge the final state. Returns whether the run goes on. */
  letMonitorsJudge(): boolean {
    this.cluster.end(this.options.isExcused);
    if (this.cluster.stop !== undefined) return false;
    this.cluster.goOn();
    return true;
  }

  /** Sends the final requests to a system that has had time to recover, so its servers should agree before the first write. */
  sendAfterQuietTime(endUs: number): Settled {
    const { requests } = this;
    const fromUs = this.cluster.nowUs;
    const sent = requests.canAskEachServer ? requests.sendAfterReadingEachServer(endUs) : requests.send({ endUs });
    return lacksResponse(sent) ? { fromUs, ...sent } : sent;
  }

  /** Sends the final requests right after the heal. If the final state is judged, the rest of the settle time then passes. */
  sendDuringRecovery(endUs: number): Settled {
    const { cluster, checksFinalState, skippedQuietUs } = this;
    const fromUs = cluster.nowUs;
    const sent = this.requests.send({ endUs, lastsUntilEnd: checksFinalState && skippedQuietUs === 0 });
    if (lacksResponse(sent)) return { fromUs, ...sent };
    if (checksFinalState && skippedQuietUs > 0) cluster.linger(Math.max(0, endUs - skippedQuietUs - cluster.nowUs));
    return sent;
  }

  /** Asks each server by itself if writes are allowed, and runs while a monitor waits for something. `sent`: the result of the final requests. */
  finish(sent: Settled, endUs: number, { mayWrite }: { readonly mayWrite: boolean }): Settled {
    const { requests } = this;
    const asksEachServer = mayWrite && requests.canAskEachServer && !this.options.isExcused;
    const ofEachServer = asksEachServer ? requests.sendToEachServer() : undefined;
    if (ofEachServer !== undefined && lacksResponse(ofEachServer)) return ofEachServer;

    this.cluster.runWhileAwaited(asksEachServer ? this.deadlineUs() : endUs);
    const observations = [
      ...this.observations,
      ...(ofEachServer?.observations ?? []),
      ...(requests.isLate ? [lateRecovery] : []),
    ];
    return { ...sent, ...ofEachServer, ...(observations.length > 0 && { observations }) };
  }
}

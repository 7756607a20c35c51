/** The final requests to a service. Many must succeed in a row, since a proxy hides which replica responds. */

import type { Settled } from "../../../check/checkers/recording.ts";
import type { ClientOperation, Cluster } from "../../../sim/index.ts";
import type { Op } from "../../../workloads/workload.ts";
import type { Setup } from "../../world.ts";
import { successStreakOf } from "../services.ts";
import { noteExpiry } from "../short-wait.ts";
import { hasFailed, paceUs, Sender } from "./sender.ts";

/**
 * Even a single replica may have several workers. Each attempt is another chance to miss the one
 * that fails, so the streak grows by a multiple of the longest one that has broken.
 */
const streak = { min: 32, factor: 4, maxGrowth: 200 } as const;
/** A pool fails once for each dead connection. The pace holds for so many equal errors, or requests. */
const draining = { failures: 110, requests: 500, minUs: 150 * paceUs } as const;
/** After that, each failure is followed by a pause: a share of the wait so far, up to a limit. */
const pause = { share: 1 / 4, maxUs: 5_000_000 } as const;
/** A probe may have to stop a container, which then waits in a back-off. */
const maxExtensions = 2;
/** A proxy may avoid a broken replica for half a minute after each failure. Fewer relapses may be chance. */
const relapse = { watchUs: 35_000_000, paceUs: 1_000_000, minCount: 3 } as const;

/** All times are virtual, in µs. */
export interface StreakOptions {
  /** The time to settle ends then. */
  readonly endUs: number;
  /** A slow recovery gets this much longer. */
  readonly extraUs: number;
  /** Returns when the platform's restarts should have had their effect, for a wait since `fromUs`. */
  readonly restartedByUs?: ((fromUs: number) => number) | undefined;
  /** Whether slower requests must go on succeeding after the streak. */
  readonly seeksRelapse?: boolean;
}

export class Streak {
  /** Whether a request that was sent after the time to settle has failed. */
  isLate = false;
  private readonly setup: Setup;
  private readonly cluster: Cluster;
  private readonly options: StreakOptions;
  private readonly sender: Sender;
  private readonly fromUs: number;
  private readonly shortest: number;
  private deadlineUs: number;
  private extensions = 0;
  /** After a relapse, the streak restarts with the request of this index, and has at least until `graceEndUs`. */
  private streakFrom = 0;
  private graceEndUs = 0;

  constructor(setup: Setup, cluster: Cluster, options: StreakOptions) {
    this.setup = setup;
    this.cluster = cluster;
    this.options = options;
    this.sender = new Sender(setup, cluster);
    this.fromUs = cluster.nowUs;
    this.shortest = Math.max(streak.min, successStreakOf(setup.scenario.services!));
    this.deadlineUs = options.endUs + options.extraUs;
  }

  /** Runs until the requests succeed for good, or keep failing after the deadline. */
  run(): Settled {
    const { sender, options } = this;
    for (let relapses = 1; ; relapses++) {
      const settled = this.runStreak();
      const failure = options.seeksRelapse && settled.failing === undefined ? this.findRelapse() : undefined;
      if (failure === undefined) return settled;
      if (failure.invokedAtUs >= this.deadlineUs) this.extendDeadline();
      if (failure.invokedAtUs >= this.deadlineUs && relapses >= relapse.minCount) return this.giveUp(sender.sent.length);
      this.streakFrom = sender.sent.length;
      this.graceEndUs = this.cluster.nowUs + relapse.watchUs;
    }
  }

  private findRelapse(): ClientOperation | undefined {
    const { cluster, sender } = this;
    const first = sender.sent.length;
    const untilUs = cluster.nowUs + relapse.watchUs;
    const findFailure = (): ClientOperation | undefined => sender.sent.slice(first).find(hasFailed);
    while (cluster.stop === undefined && cluster.nowUs < untilUs && findFailure() === undefined) {
      sender.sendNext();
      cluster.linger(relapse.paceUs - paceUs);
    }
    sender.awaitResponses();
    return findFailure();
  }

  /** Runs until the streak is complete, or a request fails that was sent after the deadline. */
  private runStreak(): Settled {
    const { cluster, sender, fromUs } = this;
    let handled: ClientOperation | undefined;
    while (cluster.stop === undefined) {
      if (this.missing() <= 0) sender.awaitResponses();
      if (this.missing() <= 0) {
        const first = sender.sent[sender.sent.findLastIndex(hasFailed) + 1]!;
        return { waitingClients: [], tookUs: Math.min(first.returnedAtUs, cluster.nowUs) - fromUs };
      }
      const failure = sender.sent.findLast(hasFailed);
      if (failure !== handled && !this.goOnAfter(failure!)) return this.giveUp();
      handled = failure;
      sender.sendNext();
    }
    return { waitingClients: [] };
  }

  /** Returns how many more requests must succeed, if the open ones do. */
  private missing(): number {
    let length = 0;
    let longestBroken = 0;
    for (const request of this.sender.sent.slice(this.streakFrom)) {
      if (hasFailed(request)) longestBroken = Math.max(longestBroken, length);
      length = hasFailed(request) ? 0 : length + 1;
    }
    return this.shortest + Math.min(streak.maxGrowth, streak.factor * longestBroken) - length;
  }

  /** Waits until the next attempt is due. Returns false if the time is up. */
  private goOnAfter(failure: ClientOperation): boolean {
    const { cluster, options } = this;
    const { invokedAtUs } = failure;
    cluster.avoidDamagedServers();
    this.isLate ||= invokedAtUs >= options.endUs;
    if (invokedAtUs >= this.deadlineUs) this.extendDeadline();
    if (invokedAtUs < this.graceEndUs) return true;
    // Dead connections that fail by a timeout may take until after the deadline.
    if (this.mayBeDraining(failure)) return invokedAtUs < this.deadlineUs + Math.max(options.extraUs, draining.minUs);
    if (invokedAtUs >= this.deadlineUs) return false;
    const pauseUs = Math.min(pause.maxUs, Math.floor(pause.share * (invokedAtUs - this.fromUs)));
    cluster.linger(Math.max(0, invokedAtUs + pauseUs - cluster.nowUs));
    return true;
  }

  private extendDeadline(): void {
    noteExpiry(this.setup);
    const restartedByUs = this.options.restartedByUs?.(this.fromUs) ?? 0;
    if (restartedByUs <= this.deadlineUs || this.extensions === maxExtensions) return;
    this.extensions++;
    this.deadlineUs = restartedByUs;
  }

  /** Each kind of error counts by itself, since a proxy may have kept the requests from the pool. */
  private mayBeDraining(failure: ClientOperation): boolean {
    const { sent } = this.sender;
    if (sent.length >= draining.requests) return false;
    const kind = kindOfError(failure);
    return sent.filter((one) => hasFailed(one) && kindOfError(one) === kind).length < draining.failures;
  }

  /** The result counts the failures among so many last requests. */
  private giveUp(count = this.shortest): Settled {
    const { sender, fromUs, cluster } = this;
    sender.awaitResponses();
    const last = sender.sent.slice(-count);
    const { id, client, op } = sender.sent.findLast(hasFailed)!;
    const asking = this.setup.workload.describe(op as Op, undefined);
    const failed = last.filter(hasFailed).length;
    return {
      fromUs,
      waitingClients: [{ client: client.id, asking, sinceUs: fromUs }],
      failing: { id, failed, of: last.length, needsNoFault: cluster.firstEffectsUs.size === 0 },
    };
  }
}

/** It leaves out times, ids and addresses. The first number of three digits may be a status. */
function kindOfError({ reason = "" }: ClientOperation): string {
  return `${/ \d{3}\b/.exec(reason)} ${reason.replace(/\S*\d\S*/g, "")}`;
}

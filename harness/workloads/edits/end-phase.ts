/**
 * The end of a run of the workload `edits`. All replicas are read again and again, until they have agreed for a while and hold every saved
 * edit, or the settle time is over. Nothing is edited meanwhile, since an edit could repair what the faults have left behind.
 *
 * Two further steps follow an agreement, in the order that the plan decides. After each of them, the replicas must agree again.
 * - The *final edits*, one on each replica. A replica that no longer receives anything would otherwise pass if it is up to date.
 * - The *reopening* of all replicas, where the world can do that. It tests their storage.
 */

import type { Settled } from "../../check/checkers/recording.ts";
import { compareReplicas, type Problem } from "../../check/edits/compare.ts";
import type { Comparison, EditsRecording } from "../../check/edits/recording.ts";
import { finalRequestId } from "../../check/final-requests.ts";
import { maxChoice } from "../../protocol/edits.ts";
import type { NodeId } from "../../protocol.ts";
import { type Cluster, stream } from "../../sim/index.ts";
import type { DriverContext } from "../run-driver.ts";
import type { Op } from "../workload.ts";
import { finalItemOf, plannedChoices } from "./items.ts";

/** A late retry may still undo an agreement, so it must last this long. */
const agreementUs = 10_000_000;
/** No fault has met the final edits, so there is no retry to wait for. */
const finalAgreementUs = 2_000_000;
/** The pause between comparisons doubles within this range, from the heal and from the beginning of an agreement. */
const pauseUs = { min: 1_000_000, max: 16_000_000 } as const;
/** The settle time begins again at a browser's retry of a background sync, unless an app keeps those coming for this long. */
const maxRetryWaitUs = 1_800_000_000;

interface Result {
  readonly comparison: Comparison;
  readonly problem: Problem | undefined;
}

interface Dependencies {
  readonly recording: () => EditsRecording;
  /** Replicas that agree may be as busy as they like, until this time in µs. */
  readonly mayBeBusyUntil: (atUs: number) => void;
  /** The least time between edits in different tabs of one profile, in µs. */
  readonly apartUs: number;
}

/** It gets the last comparison, which has succeeded. It returns undefined if the run has ended during it. */
type Step = (agreed: Comparison) => Result | undefined;

export class EndPhase {
  private readonly cluster: Cluster;
  private readonly context: DriverContext;
  private readonly recording: () => EditsRecording;
  private readonly mayBeBusyUntil: (atUs: number) => void;
  private readonly apartUs: number;
  private rounds = 0;
  /** Since when all comparisons have succeeded. */
  private agreedSinceUs: number | undefined;
  /** What the last reads have shown, and since when. */
  private shown = { text: "", sinceUs: 0 };

  constructor(cluster: Cluster, context: DriverContext, { recording, mayBeBusyUntil, apartUs }: Dependencies) {
    this.cluster = cluster;
    this.context = context;
    this.recording = recording;
    this.mayBeBusyUntil = mayBeBusyUntil;
    this.apartUs = apartUs;
  }

  /** There is no comparison if the run has ended early. If `isExcused`, a monitor that still waits at the end reports no violation. */
  run(isExcused: boolean): { readonly comparison?: Comparison; readonly settled: Settled } {
    const { cluster, savingUs } = this;
    const { settleUs, endsAtAgreement = false } = this.context;
    const fromUs = cluster.nowUs;
    // A delayed message can outlast its fault.
    const deadlineUs = savingUs + Math.max(cluster.graceEndsUs + settleUs, cluster.slowLanesEmptyUs + Math.floor(settleUs / 2));
    let result = this.awaitAgreement(deadlineUs, Math.max(endsAtAgreement ? 0 : agreementUs, savingUs), {
      isAfterReopening: false,
    });
    const tookUs = (this.agreedSinceUs ?? cluster.nowUs) - fromUs;
    if (result !== undefined && result.problem === undefined && !endsAtAgreement) {
      if (!this.recording().hasCustomEdits && cluster.firstEffectsUs.size === 0)
        this.performAll([{ f: "list-custom-edits", replica: this.replicas[0]! }]);
      // Monitors judge the system as the faults have left it.
      if (cluster.judgesEnd) cluster.linger(Math.max(0, deadlineUs - cluster.nowUs));
      else cluster.runWhileAwaited(deadlineUs);
      cluster.end(isExcused);
      for (const step of this.furtherSteps(isExcused))
        if (result !== undefined && result.problem === undefined && cluster.stop === undefined) result = step(result.comparison);
    }
    if (result === undefined) return { settled: { waitingClients: [] } };
    const { comparison, problem } = result;
    // Glue that has never responded says nothing about the library's liveness. The checker explains that instead.
    const hasResponded = this.context.history().some(({ outcome }) => outcome === "ok");
    if (problem?.name !== "unresponsive" || !hasResponded) return { comparison, settled: { tookUs, waitingClients: [] } };
    const waitingClients = problem.replicas.map((server) => {
      const client = this.clientOf(Object.keys(comparison.reads).indexOf(server));
      return { client, server, asking: "read", sinceUs: comparison.sinceUs };
    });
    return { comparison, settled: { fromUs, waitingClients } };
  }

  /** How long an edit may take until it counts as saved, in µs. */
  private get savingUs(): number {
    const { saved } = this.recording();
    return saved.kind === "after" ? saved.us : 0;
  }

  /** A system whose faults have exceeded its tolerance need not take further edits. */
  private furtherSteps(isExcused: boolean): Step[] {
    const { cluster } = this;
    const { finalEdits, skipsReopening, settleUs } = this.context;
    const { reopen } = cluster.lives!;
    const reopenAll: Step = () => {
      reopen!();
      return this.awaitAgreement(cluster.graceEndsUs + settleUs, agreementUs, { isAfterReopening: true });
    };
    const reopening = reopen === undefined || skipsReopening === true ? [] : [reopenAll];
    if (finalEdits === undefined || isExcused) return reopening;
    const { afterUs, precedeReopening } = finalEdits;
    // Before a reopening, the final edits get as much time to reach the storage as the others had.
    const forUs = precedeReopening && reopening.length > 0 ? agreementUs : finalAgreementUs;
    const editAll: Step = ({ atUs }) => this.makeFinalEdits(atUs, afterUs, forUs);
    return precedeReopening ? [editAll, ...reopening] : [...reopening, editAll];
  }

  /** The replicas edit one after another, as one person would. */
  private makeFinalEdits(agreedAtUs: number, afterUs: number, forUs: number): Result | undefined {
    const { cluster, savingUs } = this;
    const ids: string[] = [];
    for (const [place, replica] of this.replicas.entries()) {
      const waitUs = place === 0 ? afterUs : this.apartUs;
      this.mayBeBusyUntil(cluster.nowUs + waitUs);
      cluster.linger(waitUs);
      if (cluster.stop !== undefined) return undefined;
      ids.push(...this.performAll([this.finalEditOf(replica, place)], "edit"));
    }
    // A replica that polls less often while nothing changes may wait as long again as it has been idle.
    const deadlineUs = cluster.nowUs + savingUs + this.context.settleUs + afterUs;
    return this.awaitAgreement(deadlineUs, Math.max(forUs, savingUs), {
      isAfterReopening: false,
      finalEdits: { agreedAtUs, ids },
    });
  }

  /** An addition shows best who has received it. The choices of a custom edit are the same in every run. */
  private finalEditOf(replica: NodeId, place: number): Op {
    if (this.recording().hasItems) return { f: "add", replica, item: finalItemOf(place) };
    const next = stream("final edit", place);
    const choices = Array.from({ length: 1 + plannedChoices }, () => next() % (maxChoice + 1));
    return { f: "custom-edit", replica, choices, word: finalItemOf(place) };
  }

  /** Returns the last comparison, or undefined if the run has ended before that. */
  private awaitAgreement(
    usualDeadlineUs: number,
    forUs: number,
    occasion: Pick<Comparison, "isAfterReopening" | "finalEdits">,
  ): Result | undefined {
    const { cluster } = this;
    const sinceUs = cluster.nowUs;
    this.agreedSinceUs = undefined;
    for (;;) {
      const agreedSinceUs: number | undefined = this.agreedSinceUs;
      const retryUs = Math.min(cluster.browsers?.retriesUntilUs ?? 0, sinceUs + maxRetryWaitUs);
      const deadlineUs = Math.max(usualDeadlineUs, retryUs > sinceUs ? retryUs + this.context.settleUs : 0);
      const endUs = Math.min(deadlineUs, (agreedSinceUs ?? deadlineUs) + forUs);
      const waitUs = Math.min(pauseUs.max, Math.max(pauseUs.min, cluster.nowUs - (agreedSinceUs ?? sinceUs)));
      cluster.linger(Math.max(0, Math.min(waitUs, endUs - cluster.nowUs)));
      if (cluster.stop !== undefined) return undefined;
      const comparison = { ...this.readAll(), sinceUs, ...occasion };
      if (cluster.stop !== undefined) return undefined;
      const problem = compareReplicas(this.context.history(), this.recording(), comparison);
      this.agreedSinceUs = problem === undefined ? (agreedSinceUs ?? comparison.atUs) : undefined;
      if (problem === undefined) this.mayBeBusyUntil(cluster.nowUs);
      if (comparison.atUs >= (problem === undefined ? endUs : deadlineUs)) return { comparison, problem };
      const mayEnd = this.context.mayEndEarly === true && (retryUs <= sinceUs || comparison.atUs > retryUs + agreementUs);
      if (mayEnd && this.isStuck({ comparison, problem })) return { comparison, problem };
    }
  }

  /** Whether the replicas have shown the same wrong state for at least as long as an agreement must last. Call it after each comparison. */
  private isStuck({ comparison, problem }: Result): boolean {
    const ids = Object.values(comparison.reads);
    const outputs = this.context.history().flatMap(({ id, output }) => (ids.includes(id) ? [output] : []));
    const text = JSON.stringify([problem?.name, outputs]);
    if (text !== this.shown.text) this.shown = { text, sinceUs: comparison.atUs };
    const stuckUs = Math.max(agreementUs, this.context.stuckUs ?? 0);
    return problem !== undefined && problem.name !== "unresponsive" && comparison.atUs - this.shown.sinceUs >= stuckUs;
  }

  /** Those that are meant to run after the heal. */
  private get replicas(): readonly NodeId[] {
    const { cluster } = this;
    const all = this.context.servers();
    const running = all.filter((id) => !cluster.isGone(id) && !cluster.lives!.staysClosed(id) && !cluster.damagedServers.has(id));
    return running.length > 0 ? running : all;
  }

  private readAll(): Pick<Comparison, "atUs" | "reads" | "unavailable"> {
    const { replicas, cluster } = this;
    const atUs = cluster.nowUs;
    const unavailable = replicas.filter((replica) => !cluster.isReady(replica));
    const ids = this.performAll(replicas.map((replica) => ({ f: "read", replica })));
    return { atUs, unavailable, reads: Object.fromEntries(replicas.map((replica, i) => [replica, ids[i]!])) };
  }

  /** Runs until all of these operations have ended, and returns their ids. */
  private performAll(operations: readonly Op[], purpose = "compare"): string[] {
    const { cluster } = this;
    const round = this.rounds++;
    let open = operations.length;
    const ids = operations.map((op, i) => {
      const id = finalRequestId(purpose, round, i);
      cluster.perform(this.clientOf(i), id, op, () => {
        if (--open === 0 && this.rounds === round + 1) cluster.finish();
      });
      return id;
    });
    // One client may have all of them, after an edit that is still open.
    cluster.linger((operations.length + 2) * this.context.timeoutUs);
    cluster.goOn();
    return ids;
  }

  private clientOf(place: number): NodeId {
    const { clients } = this.context;
    return clients[place % clients.length]!;
  }
}

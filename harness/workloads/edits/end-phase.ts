/**
 * The end of a run of the workload `edits`. All replicas are read again and again, until they have agreed for a while and hold every saved
 * edit, or the settle time is over. Nothing is edited any more, since a further edit could repair what the faults have left behind.
 * Where the world can close and reopen the replicas, they are then compared once more, which tests their storage.
 */

import type { Settled } from "../../check/checkers/recording.ts";
import { compareReplicas, type Problem } from "../../check/edits/compare.ts";
import type { Comparison, EditsRecording } from "../../check/edits/recording.ts";
import { finalRequestId } from "../../check/final-requests.ts";
import type { NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import type { DriverContext } from "../run-driver.ts";
import type { Op } from "../workload.ts";

/** A late retry may still undo an agreement, so it must last this long. */
const agreementUs = 10_000_000;
/** The pause between comparisons doubles within this range, from the heal and from the beginning of an agreement. */
const pauseUs = { min: 1_000_000, max: 16_000_000 } as const;

interface Result {
  readonly comparison: Comparison;
  readonly problem: Problem | undefined;
}

export class EndPhase {
  private readonly cluster: Cluster;
  private readonly context: DriverContext;
  private readonly recording: () => EditsRecording;
  private readonly onAgreement: () => void;
  private rounds = 0;
  /** Since when all comparisons have succeeded. */
  private agreedSinceUs: number | undefined;
  /** What the last reads have shown, and since when. */
  private shown = { text: "", sinceUs: 0 };

  constructor(cluster: Cluster, context: DriverContext, recording: () => EditsRecording, onAgreement: () => void) {
    this.cluster = cluster;
    this.context = context;
    this.recording = recording;
    this.onAgreement = onAgreement;
  }

  /** There is no comparison if the run has ended early. If `isExcused`, a monitor that still waits at the end reports no violation. */
  run(isExcused: boolean): { readonly comparison?: Comparison; readonly settled: Settled } {
    const { cluster } = this;
    const { saved, hasCustomEdits } = this.recording();
    const { settleUs } = this.context;
    const fromUs = cluster.nowUs;
    const savingUs = saved.kind === "after" ? saved.us : 0;
    // A delayed message can outlast its fault.
    const deadlineUs = savingUs + Math.max(cluster.graceEndsUs + settleUs, cluster.slowLanesEmptyUs + Math.floor(settleUs / 2));
    let result = this.awaitAgreement(deadlineUs, Math.max(agreementUs, savingUs), false);
    const tookUs = (this.agreedSinceUs ?? cluster.nowUs) - fromUs;
    if (result !== undefined && result.problem === undefined) {
      if (!hasCustomEdits && cluster.firstEffectsUs.size === 0)
        this.performAll([{ f: "list-custom-edits", replica: this.replicas[0]! }]);
      // Monitors judge the system as the faults have left it.
      if (cluster.judgesEnd) cluster.linger(Math.max(0, deadlineUs - cluster.nowUs));
      else cluster.runWhileAwaited(deadlineUs);
      cluster.end(isExcused);
      const { reopen } = cluster.lives!;
      if (reopen !== undefined && cluster.stop === undefined && this.context.skipsReopening !== true) {
        reopen();
        result = this.awaitAgreement(cluster.graceEndsUs + settleUs, agreementUs, true);
      }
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

  /** Returns the last comparison, or undefined if the run has ended before that. */
  private awaitAgreement(deadlineUs: number, forUs: number, isAfterReopening: boolean): Result | undefined {
    const { cluster } = this;
    const sinceUs = cluster.nowUs;
    this.agreedSinceUs = undefined;
    for (;;) {
      const agreedSinceUs: number | undefined = this.agreedSinceUs;
      const endUs = Math.min(deadlineUs, (agreedSinceUs ?? deadlineUs) + forUs);
      const waitUs = Math.min(pauseUs.max, Math.max(pauseUs.min, cluster.nowUs - (agreedSinceUs ?? sinceUs)));
      cluster.linger(Math.max(0, Math.min(waitUs, endUs - cluster.nowUs)));
      if (cluster.stop !== undefined) return undefined;
      const comparison = { ...this.readAll(), sinceUs, isAfterReopening };
      if (cluster.stop !== undefined) return undefined;
      const problem = compareReplicas(this.context.history(), this.recording(), comparison);
      this.agreedSinceUs = problem === undefined ? (agreedSinceUs ?? comparison.atUs) : undefined;
      if (problem === undefined) this.onAgreement();
      if (comparison.atUs >= (problem === undefined ? endUs : deadlineUs)) return { comparison, problem };
      if (this.context.mayEndEarly === true && this.isStuck({ comparison, problem })) return { comparison, problem };
    }
  }

  /** Whether the replicas have shown the same wrong state for as long as an agreement must last. Call it after each comparison. */
  private isStuck({ comparison, problem }: Result): boolean {
    const ids = Object.values(comparison.reads);
    const outputs = this.context.history().flatMap(({ id, output }) => (ids.includes(id) ? [output] : []));
    const text = JSON.stringify([problem?.name, outputs]);
    if (text !== this.shown.text) this.shown = { text, sinceUs: comparison.atUs };
    return problem !== undefined && problem.name !== "unresponsive" && comparison.atUs - this.shown.sinceUs >= agreementUs;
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
  private performAll(operations: readonly Op[]): string[] {
    const { cluster } = this;
    const round = this.rounds++;
    let open = operations.length;
    const ids = operations.map((op, i) => {
      const id = finalRequestId("compare", round, i);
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

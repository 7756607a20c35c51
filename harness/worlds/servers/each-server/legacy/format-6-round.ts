/** The final requests of each server in format 6, which judges a server by what the run itself has shown. */

import type { Settled } from "../../../../check/checkers/recording.ts";
import { finalRequestId } from "../../../../check/final-requests.ts";
import type { NodeId } from "../../../../protocol.ts";
import type { ClientOperation, Cluster } from "../../../../sim/index.ts";
import type { Remark } from "../../../../sim/model/remarks.ts";
import { isMaintenance } from "../../../../workloads/servers/maintenance.ts";
import type { Op } from "../../../../workloads/workload.ts";
import type { Setup } from "../../../world.ts";
import { performAt, type Round, type RoundOptions, retryPauseUs } from "../directed.ts";
import { type Attempt, judgeFailure } from "./expectations.ts";

/** How long a server is retried that can get no more than a warning. */
const suspectForUs = 3_000_000;
/** The first attempt may fail on a connection that a fault has broken. */
const minAttempts = 2;

export interface Format6RoundOptions extends RoundOptions {
  /** What the servers did before this time shows how they behave without faults. */
  readonly firstEffectUs: number;
}

interface Progress {
  readonly server: NodeId;
  /** How many of the operations have succeeded, and how often the next has failed. */
  done: number;
  failures: number;
  firstFailure?: ClientOperation;
  lastFailure?: ClientOperation;
}

export class Format6Round implements Round {
  private readonly setup: Setup;
  private readonly cluster: Cluster;
  private readonly options: Format6RoundOptions;
  private readonly client: NodeId;
  private readonly servers: readonly NodeId[];
  private readonly attempts: Attempt[];
  private readonly unfinished: Set<Progress>;
  private sent = 0;

  constructor(setup: Setup, cluster: Cluster, options: Format6RoundOptions) {
    this.setup = setup;
    this.cluster = cluster;
    this.options = options;
    this.client = setup.scenario.clients[0]!;
    this.servers = cluster.routes.servers;
    this.attempts = attemptsSoFar(cluster, options.firstEffectUs);
    this.unfinished = new Set(this.servers.map((server) => ({ server, done: 0, failures: 0 })));
  }

  get failingServers(): readonly NodeId[] {
    return [...this.unfinished].map(({ server }) => server);
  }

  run(): void {
    const { cluster } = this;
    let due = [...this.unfinished];
    for (let pauseUs: number = retryPauseUs.min; ; pauseUs = Math.min(2 * pauseUs, retryPauseUs.max)) {
      for (const progress of due) if (cluster.stop === undefined) this.advance(progress);
      if (cluster.stop !== undefined) return;
      due = [...this.unfinished].filter((progress) => this.isRetried(progress));
      if (due.length === 0) return;
      cluster.linger(pauseUs);
    }
  }

  result(): Settled {
    const remarks: Remark[] = [];
    if (this.cluster.stop !== undefined) return { unanswered: [] };
    for (const progress of this.unfinished) {
      const verdict = this.judge(progress);
      if (verdict === "wrong") return this.blame(progress);
      if (verdict === "normal") continue;
      const what = progress.lastFailure!.timedOut
        ? "did not respond to its final requests"
        : "responded to its final requests with errors";
      const text = `${progress.server} ${what} at the end of the run; that is correct only for a follower or a standby`;
      remarks.push({ kind: "warning", text });
    }
    return { unanswered: [], ...(remarks.length > 0 && { remarks }) };
  }

  private blame({ server, firstFailure, lastFailure }: Progress): Settled {
    const { id, op } = lastFailure!;
    const asking = this.setup.workload.describe(op as Op, undefined);
    return {
      unanswered: [{ client: this.client, asking, server, sinceUs: firstFailure!.invokedAtUs }],
      failedRequest: { id, forUs: this.options.patienceUs },
    };
  }

  private advance(progress: Progress): void {
    for (const op of this.options.nextOperations(progress.server).slice(progress.done)) {
      const id = finalRequestId(this.client, this.options.name, this.sent++);
      const operation = performAt(this.cluster, progress.server, this.client, id, op);
      if (operation === undefined) return;
      this.attempts.push(attemptOf(operation, progress.server, "final"));
      if (operation.outcome !== "ok") {
        if (progress.failures++ === 0) progress.firstFailure = operation;
        progress.lastFailure = operation;
        return;
      }
      progress.done++;
      progress.failures = 0;
    }
    this.unfinished.delete(progress);
  }

  private isRetried(progress: Progress): boolean {
    if (progress.failures < minAttempts) return true;
    const waitedUs = progress.lastFailure!.invokedAtUs - progress.firstFailure!.invokedAtUs;
    const limitsUs = { wrong: this.options.patienceUs, suspect: suspectForUs, normal: 0 };
    return waitedUs < limitsUs[this.judge(progress)];
  }

  /** A server with damaged files may refuse to work, but what it does return is checked. */
  private judge({ server, lastFailure }: Progress): ReturnType<typeof judgeFailure> {
    if (this.cluster.damagedServers.has(server)) return "normal";
    return judgeFailure(attemptOf(lastFailure!, server, "final"), this.attempts, this.servers);
  }
}

function attemptOf({ op, outcome, timedOut }: ClientOperation, server: NodeId, phase: Attempt["phase"]): Attempt {
  const failure = timedOut ? "timeout" : "error";
  return { server, op: op as Op, result: outcome === "ok" ? "ok" : failure, phase };
}

function attemptsSoFar({ operations, routes }: Cluster, firstEffectUs: number): Attempt[] {
  // A maintenance operation may move the leadership.
  const maintenanceUs = operations.find(({ op }) => isMaintenance(op))?.invokedAtUs ?? Number.POSITIVE_INFINITY;
  const calmUntilUs = Math.min(maintenanceUs, firstEffectUs);
  return operations.flatMap((operation) => {
    const route = routes.of(operation);
    if (route?.isUsed !== true || operation.outcome === "open" || isMaintenance(operation.op)) return [];
    return attemptOf(operation, route.server, operation.returnedAtUs < calmUntilUs ? "calm" : "disturbed");
  });
}

/** Runs the hooks and Jobs of one upgrade. As without `--wait`, Helm's later hooks do not wait for the rollout. */

import type { Cluster } from "../../sim/index.ts";
import type { FaultId } from "../../sim/model/fault-target.ts";
import type { UpgradeJob } from "../../sim/model/rollout.ts";
import type { JobState } from "../../sim/servers/orchestrator.ts";

const pollUs = 100_000;
/** Helm waits this long for a hook, unless it has `--timeout`. */
const timeoutS = 300;

export class JobRun {
  /** Whether it has neither completed all Jobs nor given up. */
  isBusy = true;
  /** Until when it has been busy, in µs. */
  busyUntilUs = 0;
  private readonly cluster: Cluster;
  private readonly id: FaultId;
  private readonly onFailure: (job: UpgradeJob, sentence: string) => void;
  private readonly started = new Map<UpgradeJob, { readonly atUs: number; state(): JobState }>();
  private unfinished: readonly UpgradeJob[];

  /** It begins at once, and starts no further Job after it has called `onFailure`. */
  constructor(cluster: Cluster, id: FaultId, jobs: readonly UpgradeJob[], onFailure: JobRun["onFailure"]) {
    this.cluster = cluster;
    this.id = id;
    this.unfinished = jobs;
    this.onFailure = onFailure;
    this.poll();
  }

  /** Whether no server may change yet. */
  get holdsServers(): boolean {
    return this.unfinished.some(({ isPreHook }) => isPreHook);
  }

  private poll(): void {
    const { cluster, started } = this;
    this.busyUntilUs = cluster.nowUs;
    this.unfinished = this.unfinished.filter((job) => started.get(job)?.state().phase !== "completed");
    const failed = this.unfinished.find((job) => this.failureOf(job) !== undefined);
    this.isBusy = failed === undefined && this.unfinished.length > 0;
    if (failed !== undefined) this.onFailure(failed, `the Job ${failed.name} of the upgrade ${this.failureOf(failed)}`);
    if (!this.isBusy) return;
    for (const job of this.unfinished) {
      if (started.has(job) || this.unfinished.some(({ node }) => job.after.includes(node))) continue;
      started.set(job, { atUs: cluster.nowUs, state: cluster.orchestrator!.renewJob!(job.node) });
      cluster.operate(this.id, job.node, "deploy");
    }
    cluster.later(pollUs, () => this.poll());
  }

  private failureOf(job: UpgradeJob): string | undefined {
    const start = this.started.get(job);
    if (start === undefined) return undefined;
    const { phase, lastFailure } = start.state();
    const cause = lastFailure === undefined ? "" : `: ${lastFailure}`;
    if (phase === "failed") return `has reached its backoffLimit${cause}`;
    return this.cluster.nowUs < start.atUs + timeoutS * 1_000_000 ? undefined : `has not completed after ${timeoutS} s${cause}`;
  }
}

/** The version of each node in a run with `old`, and the rollouts that change it. One rollout runs at a time. */

import type { NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import type { FaultId, Versions } from "../../sim/model/fault-target.ts";
import { type Rollout, type UpgradeJob, upgradeCheck, type Version } from "../../sim/model/rollout.ts";
import type { Controllers } from "../../sim/servers/orchestrator.ts";
import type { OldVersion } from "../scenario.ts";
import { JobRun } from "../servers/job-run.ts";

/** `isCertain`: no other fault can have caused the error. */
export type MigrationOutcome = "done" | { readonly error: string; readonly isCertain: boolean };

/** What a world with processes does for a rollout. */
export interface Deployment {
  /** Starts the migration of a database. The returned function gives its outcome, once it has one. */
  migrate?(id: FaultId, database: NodeId): () => MigrationOutcome | undefined;
}

export interface VersionChange {
  readonly node: NodeId;
  readonly to: Version;
  readonly atUs: number;
  /** The length of the trace at that time. */
  readonly n: number;
  readonly stage: number;
}

/** What a rollout must know of the containers of a run. */
export interface RolloutRules {
  /** The servers whose start includes the delays of probes. They may take twice as long as the whole system did, beyond the usual time. */
  readonly slowStarters?: readonly NodeId[];
  /** How long a controller may wait for a pod to stop, and for `minReadySeconds`, in µs. */
  readonly longestWaitUs?: number;
}

interface Step extends Rollout {
  readonly id: FaultId;
}

const pollUs = 5_000;
const timeoutsS = { start: 30, migration: 120 } as const;

export class Rollouts implements Versions {
  readonly changes: VersionChange[] = [];
  /** Twice the number of finished steps, plus one while a step is in progress. */
  stage = 0;
  /** No step begins from this stage on. A script raises it when it has sent the requests of a stage. */
  maxStage = Number.POSITIVE_INFINITY;
  /** How long the system took until it was ready, in µs. */
  startUpUs = 0;
  private readonly rules: RolloutRules;
  private readonly cluster: Cluster;
  private readonly old: OldVersion;
  private readonly deployment: Deployment | undefined;
  private readonly hasOtherFaults: () => boolean;
  private readonly upgraded = new Set<NodeId>();
  /** The version of the template of each pod that a controller has been given. */
  private readonly templates = new Map<NodeId, Version>();
  /** The Jobs of the latest upgrade, until a rollback begins. */
  private jobs: JobRun | undefined;
  private queue: Step[] = [];
  private state: "idle" | "busy" | "abandoned" = "idle";

  /** Without a `deployment`, nodes stop as in a crash. `hasOtherFaults`: whether another fault has had an effect so far. */
  constructor(
    cluster: Cluster,
    old: OldVersion,
    deployment: Deployment | undefined,
    hasOtherFaults: () => boolean,
    rules: RolloutRules = {},
  ) {
    this.rules = rules;
    this.cluster = cluster;
    this.old = old;
    this.deployment = deployment;
    this.hasOtherFaults = hasOtherFaults;
  }

  get isBusy(): boolean {
    return this.state === "busy";
  }

  of(node: NodeId): Version {
    return this.old.only ?? this.plannedFor(node);
  }

  select(version: string): NodeId | undefined {
    const { cluster, old } = this;
    return cluster.servers.find(
      (node) =>
        this.plannedFor(node) === version &&
        cluster.isUp(node) &&
        !old.services.includes(cluster.role(node)) &&
        !old.unchanged?.includes(node) &&
        cluster.role(node) !== "",
    );
  }

  isService(node: NodeId): boolean {
    return this.old.services.includes(node) || this.old.unchanged?.includes(node) === true;
  }

  rollOut(id: FaultId, rollout: Rollout): void {
    if (this.state === "abandoned") return;
    this.queue.push({ ...rollout, id });
    if (this.state === "busy") return;
    this.state = "busy";
    // The fault may begin in the middle of a handler.
    this.cluster.later(0, () => this.next());
  }

  private plannedFor(node: NodeId): Version {
    return this.upgraded.has(node) ? "new" : "old";
  }

  private next(): void {
    const { cluster, old } = this;
    const [rollout] = this.queue;
    if (rollout === undefined) {
      this.state = "idle";
      return;
    }
    const { to, batch = 1 } = rollout;
    if (this.awaitsHooks(rollout)) return;
    this.applyObjects(rollout);
    const left = rollout.nodes.filter(
      (node) => this.plannedFor(node) !== to && !cluster.isGone(node) && (to === "new" || !this.isService(node)),
    );
    const [first] = left;
    // A script that paces the rollout needs single steps.
    const isControlled = rollout.isControlled === true && this.maxStage === Number.POSITIVE_INFINITY;
    const controllers = isControlled ? cluster.orchestrator?.controllers : undefined;
    const pods = rollout.nodes.filter((node) => controllers?.manages(node));
    if (pods.length > 0 && (first === undefined || pods.includes(first))) {
      this.queue[0] = { ...rollout, nodes: rollout.nodes.filter((node) => !pods.includes(node)) };
      for (const node of pods) this.templates.set(node, to);
      this.delegate(controllers!, { ...rollout, nodes: left.filter((node) => pods.includes(node)) });
    } else if (first === undefined && this.jobs?.isBusy === true) cluster.later(10 * pollUs, () => this.next());
    else if (first === undefined) {
      this.queue.shift();
      this.next();
    } else if (this.isService(first) && !old.migrated.includes(first)) {
      cluster.effect(rollout.id);
      this.upgraded.add(first);
      this.announce({ ...rollout, nodes: [first] });
      this.next();
    } else if (this.stage >= this.maxStage) cluster.later(pollUs, () => this.next());
    else {
      this.stage++;
      if (this.isService(first)) this.migrate({ ...rollout, nodes: [first] });
      else this.restart({ ...rollout, nodes: left.slice(0, batch).filter((node) => !this.isService(node)) });
    }
  }

  /** Begins the Jobs of an upgrade. Returns whether the step has to wait for one, or is abandoned. */
  private awaitsHooks({ id, to }: Step): boolean {
    const { cluster, old } = this;
    if (to === "old") this.jobs = undefined;
    else if (old.jobs !== undefined && old.only === undefined)
      this.jobs ??= new JobRun(cluster, id, old.jobs, (job, sentence) => this.failJob(job, sentence));
    if (this.jobs?.holdsServers !== true) return false;
    if (this.jobs.isBusy) cluster.later(10 * pollUs, () => this.next());
    return true;
  }

  /** As in an installation, there is no verdict, since a Job may need something that is not simulated. */
  private failJob({ node, name, isPreHook }: UpgradeJob, sentence: string): void {
    const remedy = `if the test does not need it, list Job/${name} under \`ignore\``;
    if (!this.hasOtherFaults()) this.cluster.halt({ check: "cannot-host", sentence: `${sentence}; ${remedy}` }, "budget");
    else if (isPreHook) this.fail(node, "migration-failed", sentence, false);
  }

  /** A new server may wait for a Job, so its time counts only from the end of the last. */
  private afterJobs(atUs: number): number {
    return Math.max(atUs, this.jobs?.busyUntilUs ?? 0);
  }

  /** A pod with an unchanged template runs on. If a fault replaces it, the next one gets the present ConfigMaps and Secrets. */
  private applyObjects(step: Step): void {
    const { cluster, old, upgraded } = this;
    const nodes = cluster.servers.filter((node) => old.unchanged?.includes(node) && this.plannedFor(node) !== step.to);
    for (const node of nodes) {
      if (step.to === "new") upgraded.add(node);
      else upgraded.delete(node);
    }
    if (nodes.length > 0 || step.nodes.some((node) => old.unchanged?.includes(node))) cluster.effect(step.id);
    this.announce({ ...step, nodes });
  }

  private migrate(step: Step): void {
    const database = step.nodes[0]!;
    this.change(step, database);
    const outcome = this.old.only === undefined ? this.deployment!.migrate!(step.id, database) : () => "done" as const;
    const isOver = (): boolean => outcome() !== undefined;
    this.waitFor(isOver, timeoutsS.migration, () => {
      const result = outcome() ?? { error: `it did not finish within ${timeoutsS.migration} s`, isCertain: false };
      if (result === "done") this.finish(step);
      else this.fail(database, "migration-failed", `the migration of ${database} failed: ${result.error}`, result.isCertain);
    });
  }

  /** The controllers replace the pods. A stage ends whenever one of the new pods is ready. */
  private delegate(controllers: Controllers, step: Step): void {
    const { cluster } = this;
    const timeoutS = this.startTimeoutOf(step.nodes);
    const longestStepUs = timeoutS * 1_000_000 + (this.rules.longestWaitUs ?? 0);
    const isReady = (node: NodeId): boolean => cluster.isGone(node) || cluster.orchestrator!.isReady(node);
    let starting: NodeId[] = [];
    const onReplace = (node: NodeId): void => {
      // A pod that its controller keeps may be deleted only after a rollback.
      const to = controllers.keeps(node) ? this.templates.get(node)! : step.to;
      if (this.plannedFor(node) === to) return;
      this.change({ ...step, to }, node);
      starting.push(node);
    };
    this.stage++;
    const stop = controllers.rollOut({ ...step, onReplace });
    const poll = (): void => {
      const { progressUs } = controllers;
      const ready = starting.filter(isReady);
      starting = starting.filter((node) => !ready.includes(node));
      if (ready.length > 0) this.stage += 2;
      this.announce({ ...step, nodes: ready });
      if (progressUs === undefined) this.finish({ ...step, nodes: [] });
      else if (cluster.nowUs < this.afterJobs(progressUs) + longestStepUs) cluster.later(10 * pollUs, poll);
      else {
        stop();
        const node = cluster.servers.find((one) => !isReady(one)) ?? step.nodes[0]!;
        if (starting.length > 0) this.failStart(starting[0]!, timeoutS);
        else this.fail(node, "starts", `the rollout stood still for ${timeoutS} s, because ${node} did not stay ready`, false);
      }
    };
    poll();
  }

  /** In seconds. */
  private startTimeoutOf(nodes: readonly NodeId[]): number {
    const isSlow = nodes.some((node) => this.rules.slowStarters?.includes(node));
    return timeoutsS.start + (isSlow ? Math.ceil((2 * this.startUpUs) / 1_000_000) : 0);
  }

  private failStart(node: NodeId, timeoutS: number): void {
    const sentence = `${node} was not ready ${timeoutS} s after it started with the ${this.plannedFor(node)} version`;
    this.fail(node, "starts", sentence, false);
  }

  private restart(step: Step): void {
    const { cluster } = this;
    const { id, nodes, downUs } = step;
    const timeoutS = this.startTimeoutOf(nodes);
    const stopped = new Map<NodeId, boolean>();
    const unready = (): NodeId | undefined => nodes.find((node) => !cluster.isGone(node) && !cluster.isReady(node));
    const conclude = (): void => {
      const node = unready();
      if (node === undefined) this.finish(step);
      else this.failStart(node, timeoutS);
    };
    const start = (): void => {
      for (const [node, isOwn] of stopped) {
        if (isOwn) cluster.restart(id, node, this.deployment && "process");
        // A job that has finished runs again.
        else if (this.deployment !== undefined) cluster.operate(id, node, "deploy");
      }
      cluster.later(1, () => this.waitFor(() => unready() === undefined, timeoutS, conclude));
    };
    for (const node of nodes)
      this.stop(step, node, (isOwn) => {
        this.change(step, node);
        if (stopped.set(node, isOwn).size === nodes.length) cluster.later(downUs, start);
      });
  }

  /** Calls `then` when the node is down. If another fault has stopped it, that fault restarts it. */
  private stop(step: Step, node: NodeId, then: (isOwn: boolean) => void): void {
    const { cluster } = this;
    if (this.deployment === undefined) then(cluster.crash(step.id, node));
    else if (cluster.isTerminating(node)) cluster.later(pollUs, () => this.stop(step, node, then));
    else if (!cluster.terminate(step.id, node, step.graceUs, then)) then(false);
  }

  private change({ id, to }: Step, node: NodeId): void {
    const { cluster } = this;
    if (to === "new") this.upgraded.add(node);
    else this.upgraded.delete(node);
    cluster.effect(id);
    this.changes.push({ node, to, atUs: cluster.nowUs, n: cluster.trace.length, stage: this.stage });
  }

  private finish(step: Step): void {
    this.stage++;
    this.announce(step);
    this.cluster.later(step.paceUs, () => this.next());
  }

  /** A rollout that waits for the fact follows the current one, ahead of those that are already waiting. */
  private announce({ nodes, to }: Step): void {
    const waiting = this.queue.splice(1);
    for (const node of nodes) this.cluster.stateFact(node, to === "new" ? "upgraded" : "downgraded");
    this.queue.push(...waiting);
  }

  /** If another fault may be the cause, the deployment just stops, and the system must work as it is. */
  private fail(node: NodeId, code: string, sentence: string, isCertain: boolean): void {
    this.state = "abandoned";
    if (isCertain || !this.hasOtherFaults())
      this.cluster.halt({ check: upgradeCheck, sentence, code, data: { node } }, "invariant");
    else this.cluster.stateFact(node, "stops the rollout");
  }

  private waitFor(condition: () => boolean, timeoutS: number, then: () => void): void {
    const { cluster } = this;
    const fromUs = cluster.nowUs;
    const isLate = (): boolean => cluster.nowUs >= this.afterJobs(fromUs) + timeoutS * 1_000_000;
    const poll = (): void => (condition() || isLate() ? then() : cluster.later(pollUs, poll));
    poll();
  }
}

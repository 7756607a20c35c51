/** A pod as the process of its machine. It starts and stops its containers in order, as the kubelet's `SyncPod` does, and reports its readiness. */

import type { CallStack } from "../../../../sim/servers/activity.ts";
import type { ContainerKill, StopOrder } from "../../../../sim/servers/machine.ts";
import type { ExecutableProcess } from "../../../executables/process.ts";
import { EventLoop } from "../../../machine/loop.ts";
import type { ContainerGroup, Exit, Process, ProcessHost, Program } from "../../../machine/process.ts";
import { TlsEngine } from "../../../machine/tls/engine.ts";
import type { PodContainer, PodSpec } from "../manifests/model.ts";
import { type PodContext, RunningContainer } from "./container.ts";

/** The range of the kubelet's reaction time, in ms. It lists its containers once a second. */
const reactionMs = { min: 200, max: 1_000 } as const;
/** How often a pod that waits for its controller looks again, in ms. */
const pendingPollMs = 250;

/** What a pod needs of the cluster. */
export interface PodSite {
  readonly spec: PodSpec;
  /** The container that a fault kills unless it names one, and in which a user's command runs. */
  readonly mainContainer: string;
  nowUs(): number;
  /** Why its controller does not create it yet. */
  obstacle(): string | undefined;
  /** Gives it its address and its volumes, and returns what creates the process of a container. */
  create(): PodContext["createProcess"];
  publish(state: { readonly isServing: boolean; readonly isTerminating: boolean }): void;
  /** A container has ended by itself with a code other than 0. */
  onFailure(container: PodContainer, exit: Exit): void;
  onCompleted(): void;
  /** The pod that it replaces, if that still runs on the same machine. */
  readonly predecessor?: { readonly pod: Pod; onEnded(): void } | undefined;
}

export class Pod implements Process, ContainerGroup, PodContext {
  readonly env = {};
  readonly containers = this;
  readonly host: ProcessHost;
  readonly loop: EventLoop;
  readonly spec: PodSpec;
  startedMs = 0;
  isDead = false;
  isReady = false;
  present = { isDead: false };
  createProcess!: PodContext["createProcess"];
  private readonly site: PodSite;
  private readonly all: readonly RunningContainer[];
  private predecessor: Pod | undefined;
  private obstacle: string | undefined;
  private isCreated = false;
  private engine: TlsEngine | undefined;
  /** Set once it is deleted. */
  private deletion: { readonly onStopped: () => void } | undefined;
  /** Of the containers that have ended: whether one has listened, and how often their programs have changed. */
  private readonly past = { hasListened: false, programChanges: 0 };
  private readonly known = new Set<ExecutableProcess>();
  /** The container that runs now, or that did last. */
  private latest: ExecutableProcess | undefined;

  constructor(host: ProcessHost, site: PodSite) {
    this.host = host;
    this.site = site;
    this.spec = site.spec;
    this.predecessor = site.predecessor?.pod;
    this.loop = new EventLoop(() => host.elapsed());
    this.all = site.spec.containers.map((container) => new RunningContainer(container, this));
  }

  // As a process

  get hasListened(): boolean {
    return this.past.hasListened || this.all.some(({ instance }) => instance?.process.hasListened === true);
  }

  get programChanges(): number {
    let changes = this.past.programChanges;
    for (const { instance } of this.all) changes += instance?.process.programChanges ?? 0;
    return changes;
  }

  get nextMs(): number | undefined {
    let next = this.loop.next ?? Number.POSITIVE_INFINITY;
    for (const { instance } of this.all) if (instance?.isPaused === false) next = Math.min(next, instance.process.nextMs ?? next);
    next = Math.min(next, this.predecessor?.nextMs ?? next);
    return Number.isFinite(next) ? next : undefined;
  }

  start(): void {
    this.loop.after(this.reactionMs(), () => this.awaitController());
  }

  deliver(work: () => void): void {
    work();
  }

  runDue(): boolean {
    const task = this.loop.takeDue();
    task?.run?.();
    if (task !== undefined || this.predecessor?.runDue() === true) return true;
    return this.all.some(({ instance }) => {
      if (instance?.isPaused !== false) return false;
      const before = this.latest;
      this.latest = instance.process;
      const hasRun = instance.process.runDue();
      if (!hasRun) this.latest = before;
      return hasRun;
    });
  }

  /** A pod is stopped through `delete`. */
  terminate(): boolean {
    return false;
  }

  /** Init containers are no part of what a server does for good. */
  programs(): Program[] {
    return this.all.flatMap(({ spec, instance }) => (spec.kind === "init" ? [] : (instance?.process.programs() ?? [])));
  }

  kill(): void {
    this.killPredecessor();
    this.isDead = true;
    this.isReady = false;
    this.present.isDead = true;
    this.loop.clear();
    for (const process of this.processes) process.kill();
  }

  callStack(which: "current" | "waiting"): CallStack | undefined {
    const candidates = which === "current" ? [this.latest] : this.processes;
    return candidates.map((process) => (process?.isDead === false ? process.callStack(which) : undefined)).find(Boolean);
  }

  // As a group of containers

  get problem(): string | undefined {
    if (this.isReady) return undefined;
    if (!this.isCreated) return `pending${this.obstacle === undefined ? "" : `: ${this.obstacle}`}`;
    if (this.deletion !== undefined) return "terminating";
    const unready = this.all.find((container) => !container.hasCompleted && !this.isSatisfied(container));
    return `unready: ${unready?.problem ?? "a container has finished"}`;
  }

  get isPending(): boolean {
    return this.obstacle !== undefined;
  }

  get restartsAtUs(): number {
    return Math.max(...this.all.map(({ restartsAtUs }) => restartsAtUs));
  }

  get names(): readonly string[] {
    return [...new Set([this.site.mainContainer, ...this.all.map(({ spec }) => spec.name)])];
  }

  get running(): ReadonlyMap<string, Process> {
    const running = new Map<string, Process>();
    // The main container is first, and keeps its place when it is set again.
    const main = this.all.find(({ spec }) => spec.name === this.site.mainContainer);
    if (main?.instance !== undefined) running.set(main.spec.name, main.instance.process);
    for (const { spec, instance } of this.all) if (instance !== undefined) running.set(spec.name, instance.process);
    return running;
  }

  mayKill(order: ContainerKill): boolean {
    return this.victimOf(order) !== undefined;
  }

  killContainer(order: ContainerKill): void {
    this.victimOf(order)?.kill();
  }

  release(): void {
    this.predecessor?.release();
    for (const container of this.all) container.release();
  }

  setPaused(isPaused: boolean): void {
    this.predecessor?.setPaused(isPaused);
    for (const container of this.all) container.setPaused(isPaused);
  }

  /** Stops its containers, and then calls `onStopped`. Returns false if none runs. */
  delete({ usesOwnGrace }: StopOrder, onStopped: () => void): boolean {
    this.deletePredecessor();
    if (this.processes.length === 0 && this.predecessor === undefined) return false;
    this.deletion = { onStopped };
    for (const container of this.all) container.onDeletion(usesOwnGrace ? this.spec.graceMs : undefined);
    this.site.publish({ isServing: this.isReady, isTerminating: true });
    this.sync();
    return true;
  }

  deletePredecessor(): void {
    const { predecessor } = this;
    if (predecessor === undefined || predecessor.deletion !== undefined) return;
    this.host.ctx.logEvent("its old pod is deleted", { kind: "platform", change: "retired" });
    const onStopped = (): void => {
      this.killPredecessor();
      if (this.deletion !== undefined) this.sync();
    };
    if (!predecessor.delete({ recreates: true, usesOwnGrace: true }, onStopped)) onStopped();
  }

  killPredecessor(): void {
    if (this.predecessor === undefined) return;
    this.predecessor.kill();
    this.predecessor = undefined;
    this.present.isDead = true;
    this.present = { isDead: false };
    this.site.predecessor!.onEnded();
  }

  // For its containers

  get tls(): TlsEngine {
    this.engine ??= new TlsEngine(() => this.host.draw());
    return this.engine;
  }

  nowUs(): number {
    return this.site.nowUs();
  }

  reactionMs(): number {
    return reactionMs.min + (this.host.draw() % (reactionMs.max - reactionMs.min));
  }

  onExit(container: PodContainer, exit: Exit): void {
    if (exit.code !== 0 && this.deletion === undefined) this.site.onFailure(container, exit);
  }

  sync(): void {
    if (this.deletion === undefined) this.startNext();
    this.noteEnds();
    this.updateReadiness();
    const hasCompleted = this.all.every(({ spec, hasCompleted }) => spec.kind === "sidecar" || hasCompleted);
    if (this.deletion !== undefined) this.stopNext(this.deletion);
    else if (hasCompleted) this.site.onCompleted();
  }

  private get processes(): ExecutableProcess[] {
    return this.all.flatMap(({ instance }) => instance?.process ?? []);
  }

  /** While the pod initializes, the container that runs takes the place of the main one. */
  private victimOf({ container = this.site.mainContainer, choice }: ContainerKill): RunningContainer | undefined {
    const running = this.all.filter(({ instance }) => instance !== undefined);
    if (container === "any") return running[choice % running.length];
    return running.find(({ spec }) => spec.name === container) ?? running.find(({ spec }) => spec.kind === "init");
  }

  private awaitController(): void {
    if (this.deletion !== undefined) return;
    const obstacle = this.site.obstacle();
    if (obstacle !== undefined && obstacle !== this.obstacle)
      this.host.ctx.logEvent(`is pending: ${obstacle}`, { kind: "platform", change: "pending" });
    this.obstacle = obstacle;
    if (obstacle !== undefined) {
      this.loop.after(pendingPollMs, () => this.awaitController());
      return;
    }
    this.isCreated = true;
    this.startedMs = this.host.elapsed();
    this.createProcess = this.site.create();
    this.site.publish({ isServing: false, isTerminating: false });
    this.loop.after(this.reactionMs(), () => this.sync());
  }

  /** An init container must have finished before the next one starts, a sidecar must have started, and any other must be past its hook. */
  private startNext(): void {
    for (const container of this.all) {
      if (container.starts === 0) container.start();
      const { spec, hasCompleted, hasStarted, instance, starts } = container;
      const isInFirstHook = starts === 1 && instance?.phase === "hook";
      if (spec.kind === "main" ? isInFirstHook : !(spec.kind === "init" ? hasCompleted : hasStarted)) return;
    }
  }

  /** Sidecars get their stop signals after the main containers have ended, the last first. */
  private stopNext({ onStopped }: NonNullable<Pod["deletion"]>): void {
    const running = this.all.filter(({ instance }) => instance !== undefined);
    if (running.length === 0 && this.predecessor === undefined) onStopped();
    else running.findLast(({ spec }) => spec.kind !== "init")?.onTurn();
  }

  private noteEnds(): void {
    const { known, past } = this;
    for (const process of known) {
      if (!process.isDead) continue;
      known.delete(process);
      past.hasListened ||= process.hasListened;
      past.programChanges += process.programChanges + 1;
      this.present.isDead = true;
      this.present = { isDead: false };
    }
    for (const process of this.processes) known.add(process);
  }

  private isSatisfied({ spec, hasCompleted, instance }: RunningContainer): boolean {
    return spec.kind === "init" ? hasCompleted : instance?.isReady === true;
  }

  private updateReadiness(): void {
    const isReady = this.all.every((container) => this.isSatisfied(container));
    if (isReady === this.isReady) return;
    this.isReady = isReady;
    const isTerminating = this.deletion !== undefined;
    this.site.publish({ isServing: isReady, isTerminating });
    if (isTerminating || this.all.some(({ spec, hasCompleted }) => spec.kind === "main" && hasCompleted)) return;
    this.host.ctx.logEvent(`is ${this.problem ?? "ready"}`, { kind: "platform", change: isReady ? "ready" : "unready" });
  }
}

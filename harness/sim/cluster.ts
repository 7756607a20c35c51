/** A simulated cluster, as a run uses it: the course of the run, and its results. The methods that faults call are inherited. */

import type { NodeId, Tolerance } from "../protocol.ts";
import type { FaultItem } from "../text/fault-words.ts";
import { inWords } from "../text/flow.ts";
import type { ClientOperation } from "./clients/operations.ts";
import { forgetHashes } from "./contract/plain.ts";
import type { DiskWrite } from "./contract/write-order.ts";
import { hashText, type Roots } from "./core/chance.ts";
import { FaultableCluster } from "./faultable-cluster.ts";
import { type ClusterListener, Listeners } from "./listeners.ts";
import type { Stop } from "./model/budgets.ts";
import { usualWorkOfEvent } from "./model/budgets.ts";
import type { ClockError } from "./model/clock-errors.ts";
import type { DiskRead } from "./model/disk-reads.ts";
import type { FaultId } from "./model/fault-target.ts";
import type { NodeState, Sample, TraceRecord } from "./model/trace.ts";
import type { MutationSeen } from "./mutation/mutator.ts";
import type { SimNode } from "./node/node.ts";
import type { ClusterOptions } from "./options.ts";
import { createParts } from "./parts.ts";
import type { StepPass } from "./servers/disk-steps.ts";
import type { DiskContents } from "./servers/machine.ts";
import type { Routes } from "./servers/routes.ts";
import type { StepWatches } from "./servers/step-watches.ts";
import type { KnownFindings } from "./trace/known-findings.ts";
import type { Moment } from "./trace/moments.ts";
import type { SilentCheck } from "./trace/monitors.ts";
import { digestKind, type Recorder } from "./trace/recorder.ts";

/** The interval between checks of whether monitors are still waiting for something. */
const lookEveryUs = 20_000;

export class Cluster extends FaultableCluster {
  protected readonly recorder: Recorder;
  private readonly listeners = new Listeners(this.parts);
  private stopHandlingReturns: (() => void) | undefined;

  constructor(options: ClusterOptions) {
    super(createParts(options), options);
    this.recorder = this.parts.recorder;
    forgetHashes();
  }

  // The course of a run

  /** Lets the nodes of a protocol use promises, until the returned function is called. See `Promises.watch`. */
  watchPromises(watchesResources = true): () => boolean {
    return this.parts.promises.watch(watchesResources);
  }

  /** Starts all nodes, and runs until the last node has started. Clients start with the last server. */
  boot(): void {
    const { nodes } = this.parts.membership;
    const lastUs = Math.max(0, ...nodes.map(({ startOffsetUs = 0 }) => startOffsetUs));
    const timeOf = ({ isClient, startOffsetUs = 0 }: SimNode): number => (isClient ? lastUs : startOffsetUs);
    for (const node of nodes.toSorted((a, b) => timeOf(a) - timeOf(b))) {
      if (timeOf(node) > this.nowUs) this.runUntil(timeOf(node));
      if (timeOf(node) <= this.nowUs) this.parts.lifecycle.boot(node);
    }
  }

  /**
   * Marks the system as ready. With `isWarm`, everything that its nodes have written so far becomes durable, as if they had been
   * up for a while.
   */
  endStartUp(isWarm: boolean): void {
    this.steps.endStartUp();
    for (const { disk } of this.parts.membership.nodes) {
      if (isWarm) disk.sync(this.nowUs);
      else disk.markStartUp();
    }
  }

  /** Makes everything that a node has written durable. */
  syncDisk(id: NodeId): void {
    this.find(id).disk.sync(this.nowUs);
  }

  /** Returns the contents of a node's disk after its applied writes, and the applied writes that are not yet durable. */
  diskOf(id: NodeId): { readonly contents: DiskContents; readonly unsynced: readonly DiskWrite[]; readonly hasPower: boolean } {
    const { disk, up } = this.find(id);
    return { contents: disk.snapshot(), unsynced: [...disk.pending], hasPower: up };
  }

  /** Handles all events up to and including a time. Ends early at a violation or when a budget is used up. */
  runUntil(untilUs: number): void {
    this.loop.runUntil(untilUs);
  }

  /** Ends all faults: links work, no message is lost, every node runs, and clocks run at the true rate. */
  heal(): void {
    const { recorder } = this;
    this.healed = true;
    this.parts.watches.clear();
    this.steps.clear();
    this.parts.transport.calm();
    recorder.addToDigest(digestKind.heal, 0, 0);
    if (recorder.tracing) recorder.record("", 0, { kind: "heal" });
    this.parts.transport.healLinks();
    for (const [node, { by, how }] of this.abandoned) if (how === "cut-off") this.isolate(by, node);
    const away: ReadonlySet<NodeId> = new Set(this.abandoned.keys());
    this.parts.membership.withdraw(away);
    this.parts.lifecycle.heal();
    this.operator?.heal();
    this.parts.transport.healStreams();
    this.parts.monitors.heal(this.loop.nowUs / 1000, away);
  }

  /**
   * Ends the run: monitors judge what must have happened by now. With `excused`, they do not judge what they are still waiting
   * for.
   */
  end(excused = false): void {
    if (this.loop.stop === undefined) this.parts.monitors.end(this.loop.nowUs / 1000, excused);
  }

  /** The run is over: ctx may not be used any more. */
  close(): void {
    this.parts.handler.close();
    this.loop.close();
  }

  /**
   * Drops all state except the results. Otherwise, objects that the garbage collector has moved to its old generation keep
   * younger objects alive, and each run leaves three times as much memory to collect.
   */
  clear(): void {
    for (const node of this.parts.membership.nodes) node.release();
    this.loop.queue.clear();
    this.parts.monitors.release();
    forgetHashes();
  }

  /** Schedules an action of the run, such as the beginning or end of a planned fault. */
  at(atUs: number, action: () => void): void {
    this.loop.call(atUs, action);
  }

  /** Calls a timer of the node as soon as it can act: something has happened outside the cluster. */
  wake(id: NodeId, timer = ""): void {
    const node = this.find(id);
    if (node.up) this.parts.timers.set(node, timer, undefined, node.clock.elapsedUs(this.nowUs), 0, 0, undefined);
  }

  /** Returns what the node's monotonic clock shows, in µs, also outside its handlers. */
  elapsedUsOf(id: NodeId): number {
    return this.find(id).clock.elapsedUs(this.nowUs);
  }

  protected pausesOf(node: NodeId): readonly FaultId[] {
    return [...this.find(node).pausedBy];
  }

  /** Calls `then` once, at the given moment of a node that `counts` accepts. After the heal it is not called any more. */
  watch(id: FaultId, moment: Moment, counts: (node: NodeId, name: string) => boolean, then: () => void): void {
    this.parts.watches.add({ id, moment, counts, then, seen: 0 });
  }

  get steps(): StepWatches {
    return this.parts.steps;
  }

  /** Records that a planned fault begins or ends. `fault` is its word, and `described` is its parameters or else a text. */
  faultRecord(id: FaultId, phase: "begin" | "end", fault: string, described: FaultItem | string = fault, step?: StepPass): void {
    const { recorder } = this;
    recorder.addToDigest(digestKind.call, hashText(id), phase.length);
    if (recorder.tracing) {
      const words = typeof described === "string" ? { what: described } : { what: inWords(described), item: described };
      recorder.record("", 0, { kind: "fault", id, fault, phase, ...words, ...(step && { step }) });
    }
    if (phase === "begin") this.faultPeriods.set(id, { fromUs: this.nowUs, toUs: Number.POSITIVE_INFINITY });
    else if (this.faultPeriods.get(id)?.toUs === Number.POSITIVE_INFINITY) this.endPeriod(id);
  }

  /** Gives a client an operation at a time. It begins when the client is free. */
  offer(atUs: number, client: NodeId, id: string, op: unknown): void {
    this.parts.operations.offer(atUs, this.parts.membership.find(client, "a plan"), id, op);
  }

  /** See `Operations.perform`. */
  perform(client: NodeId, id: string, op: unknown, onDone: (operation: ClientOperation) => void): void {
    this.parts.operations.perform(this.parts.membership.find(client, "a plan"), id, op, onDone);
  }

  get routes(): Routes {
    return this.parts.routes;
  }

  /** Derives all later random numbers from other roots. Values that have already been generated do not change. */
  reroot(roots: Roots): void {
    this.parts.random.roots = roots;
    this.parts.transport.reroot(roots.network);
  }

  /** The servers with a damaged file. They may refuse to work. */
  get damagedServers(): ReadonlySet<NodeId> {
    return this.parts.diskFaults.withDamagedFiles;
  }

  /** From now on, clients send requests only to the other servers. */
  avoidDamagedServers(): void {
    this.parts.membership.avoided = this.damagedServers;
  }

  /** Drops the operations that no client has begun. */
  dropBacklog(): void {
    this.parts.operations.dropBacklog();
  }

  /** Returns a function that removes the listener. */
  addListener(listener: ClusterListener): () => void {
    return this.listeners.add(listener);
  }

  /**
   * For a round of final requests, which offers the next operation when one has returned. The handler stays until the next round replaces
   * it, so clients that are late go on meanwhile.
   */
  handleReturns(onReturn: (operation: ClientOperation) => void): void {
    this.stopHandlingReturns?.();
    this.stopHandlingReturns = this.addListener({ onReturn });
  }

  /** Calls `listener` after the last event of each time, with the next time in µs. Add it before the boot. */
  beforeAdvance(listener: (toUs: number) => void): void {
    const earlier = this.loop.beforeAdvance;
    this.loop.beforeAdvance = (toUs) => {
      earlier?.(toUs);
      listener(toUs);
    };
  }

  /** From now on no fault begins or ends, and no operation begins. With `goOn` the nodes continue, even if the run had ended. */
  abandonPlan(): void {
    this.parts.watches.clear();
    this.steps.clear();
    this.dropBacklog();
    this.loop.dropCalls();
    this.listeners.clear();
    this.loop.stop = undefined;
  }

  /** When the next event is due, in µs; Infinity if there is none. */
  get nextEventUs(): number {
    return this.loop.queue.firstTime;
  }

  /** Completes each operation when its client begins it. */
  set resolveOperation(resolve: (op: unknown, client: NodeId) => unknown) {
    this.parts.operations.resolve = resolve;
  }

  /** Ends the run: no further events are handled. */
  finish(): void {
    this.loop.finished = true;
  }

  /** After `finish`: resumes the handling of events. */
  goOn(): void {
    this.loop.finished = false;
  }

  /** Ends the run from outside, by default with a violation of the contract. */
  halt(
    { check, sentence, ...details }: Pick<Stop, "check" | "sentence" | "code" | "data">,
    family: Stop["family"] = "contract",
  ): void {
    this.recorder.halt(family, check, sentence, details);
  }

  /** Calls `onHandler` before each handler of a node, with one of `handlerKind`. It may halt the run. */
  watchHandlers(onHandler: (node: NodeId, kind: number) => void): void {
    this.parts.handler.onHandler = onHandler;
  }

  /** Calls `onFact` for each fact of any node, from now on. */
  observeFacts(onFact: (name: string, data: unknown) => void): void {
    this.parts.monitors.observe("the workload", { onFact });
  }

  /** Records a fact about a node from outside its handlers. Monitors and waiting faults see it like any other. */
  stateFact(id: NodeId, name: string, data: object = {}): void {
    const { recorder, watches } = this.parts;
    const node = this.find(id);
    watches.trigger(node, "before", "fact", name);
    recorder.addToDigest(digestKind.fact, node.key, hashText(name));
    if (recorder.tracing) recorder.record(id, 0, { kind: "fact", name, data });
    this.parts.monitors.fact(name, data, () => ({ node: id, atMs: this.nowUs / 1000 }));
    watches.trigger(node, "after", "fact", name);
  }

  // The results of a run

  get stop(): Stop | undefined {
    return this.loop.stop;
  }
  get knownFindings(): KnownFindings | undefined {
    return this.recorder.knownFindings;
  }
  get operations(): readonly ClientOperation[] {
    return this.parts.operations.all;
  }
  get events(): number {
    return this.loop.events;
  }
  /** See `RunActivity.excessWork`. */
  get excessWork(): number {
    const { handler, promises } = this.parts;
    return Math.max(0, handler.effects.total + promises.total - usualWorkOfEvent * this.events);
  }
  get messages(): number {
    return this.parts.transport.messages;
  }
  /** How many messages were delivered, lost by chance, and cut by a fault. Messages that are still in transit are not counted. */
  get fates(): { readonly delivered: number; readonly lost: number; readonly cut: number } {
    const { counts } = this.recorder;
    const cut = counts[digestKind.cut]! + counts[digestKind.drop]!;
    return { delivered: counts[digestKind.deliver]!, lost: counts[digestKind.lost]!, cut };
  }
  get isTracing(): boolean {
    return this.recorder.tracing;
  }
  get trace(): readonly TraceRecord[] {
    return this.recorder.trace;
  }
  get nodeStates(): readonly NodeState[] {
    return this.parts.states?.all ?? [];
  }
  get samples(): readonly Sample[] {
    return this.recorder.samples;
  }

  get binaryMessages(): ReadonlyMap<number, unknown> {
    return this.recorder.binaryMessages;
  }

  get diskReads(): readonly DiskRead[] {
    return this.recorder.diskReads;
  }
  /** What the mutation changed; undefined in a world without a mutation. */
  get mutationSeen(): MutationSeen | undefined {
    return this.parts.mutator?.seen;
  }
  get goals(): ReadonlySet<string> {
    return this.parts.effectRunner.goals;
  }
  get effectCounts(): ReadonlyMap<FaultId, number> {
    return this.parts.faultEffects.counts;
  }
  /** When each fault first had an effect, in microseconds. */
  get firstEffectsUs(): ReadonlyMap<FaultId, number> {
    return this.parts.faultEffects.firstAtUs;
  }

  /** Whether a monitor judges the end of the run, however long that takes. */
  get judgesEnd(): boolean {
    return this.parts.monitors.judgesEnd;
  }

  /** Invariants whose monitors observed nothing by now. */
  get silentChecks(): readonly SilentCheck[] {
    return this.parts.monitors.silentChecks();
  }

  /** Names of all facts that the nodes have recorded. */
  get statedFacts(): ReadonlySet<string> {
    return this.parts.monitors.statedFacts;
  }

  /** When the last message that a slow lane has delayed arrives; 0 if there was none. */
  get slowLanesEmptyUs(): number {
    return this.parts.transport.network.slowLanesEmptyUs;
  }

  /** After `finish`: continues as long as a monitor waits for something, until `untilUs` at most. */
  runWhileAwaited(untilUs: number): void {
    this.runWhile(untilUs, () => this.parts.monitors.awaits);
  }

  /** Continues as long as a condition holds, until `untilUs` at most. */
  runWhile(untilUs: number, condition: () => boolean): void {
    this.loop.finished = false;
    while (this.loop.stop === undefined && condition() && this.nowUs < untilUs)
      this.runUntil(Math.min(untilUs, this.nowUs + lookEveryUs));
  }

  /** After the heal: continues until the outcome of every membership change is known, for this long at most. */
  settleChanges(maxUs: number): void {
    this.runWhile(this.nowUs + maxUs, () => this.operator?.hasOpenChanges === true);
    this.operator?.retire();
  }

  /**
   * A server has exited by itself, and stays down. Returns false if the server may not exit, because no request to remove it is
   * open or accepted.
   */
  acceptExit(server: NodeId): boolean {
    const by = this.operator?.removalOf(server);
    if (by !== undefined) this.at(this.nowUs, () => this.abandon(by, server, "down"));
    return by !== undefined;
  }

  /** Closes the connections of a server whose process has ended by itself, on a machine that stays up. */
  resetConnections(server: NodeId): void {
    const { transport, crashes, membership } = this.parts;
    const node = membership.find(server, "resetConnections");
    transport.resetConnections(node);
    crashes.dropUnread(node);
  }

  /** Shuts down the removed servers whose faults ask for that. They first get `graceUs` to hand over what only they know. */
  shutDownRemoved(graceUs: number): void {
    const removed = [...(this.operator?.toShutDown ?? [])];
    if (removed.length > 0) this.runUntil(this.nowUs + graceUs);
    if (this.loop.stop === undefined) for (const [server, by] of removed) this.stopForGood(by, server);
  }

  /** When the grace period of this node is over. Undefined if none is running. */
  graceEndsUsOf(node: NodeId): number | undefined {
    return this.find(node).terminating?.untilUs;
  }

  /** When the last grace period after a SIGTERM is over; now, if none is running. */
  get graceEndsUs(): number {
    return Math.max(this.nowUs, ...this.parts.membership.nodes.map(({ terminating }) => terminating?.untilUs ?? 0));
  }

  /** After `finish`: continues for this long. */
  linger(forUs: number): void {
    this.loop.finished = false;
    this.runUntil(this.nowUs + forUs);
  }

  /** How many events are still in the queue. */
  pending(): number {
    return this.loop.queue.size;
  }

  /** Whether a crash has lost data while a write from before `endStartUp` was still unsynced. */
  get cutsFirstStart(): boolean {
    return this.parts.membership.nodes.some(({ disk }) => disk.cutsFirstStart);
  }

  /** The clock errors that faults have caused. */
  get clockErrors(): readonly ClockError[] {
    return this.parts.clockFaults.errors;
  }

  /** When a client crashed, or its process was ended. */
  get clientCrashes(): readonly { readonly node: NodeId; readonly atUs: number }[] {
    return this.parts.crashes.ofClients;
  }

  /** The servers whose durable state a fault has wiped, set back or damaged. */
  get destroyed(): readonly NodeId[] {
    return [...new Set(Object.values(this.parts.diskFaults.destroyed).flatMap((nodes) => [...nodes]))];
  }

  /** Which servers lost durable state beyond a tolerance: "1 server with a wiped disk (n2), where it tolerates 0". */
  destroyedBeyond(tolerance: Tolerance): string | undefined {
    return this.parts.diskFaults.describeExcess(tolerance);
  }

  /** The state of each server, for reports. */
  inspect(): Readonly<Record<NodeId, unknown>> {
    return this.parts.membership.inspect(this.nowUs);
  }

  digestText(): string {
    return this.recorder.digestText();
  }
}

/** A simulated cluster: builds its parts, and is what runs and faults call. */

import type { Node, NodeId, Tolerance } from "../protocol.ts";
import { DefaultClient } from "./clients/default-client.ts";
import { type ClientOperation, Operations } from "./clients/operations.ts";
import { Effects } from "./contract/effects.ts";
import { forgetHashes } from "./contract/plain.ts";
import { type CurrentRoots, hashText, type Roots, randomForFault } from "./core/chance.ts";
import { EventLoop } from "./core/loop.ts";
import { defaultBudgets, type Stop } from "./model/budgets.ts";
import { eventKind } from "./model/events.ts";
import type {
  Clocks,
  CutCondition,
  CutPlace,
  DiskFault,
  FaultId,
  FaultTarget,
  Heard,
  Lie,
  Link,
  LinkChange,
  LinkGate,
  ProcessOnly,
  Versions,
} from "./model/fault-target.ts";
import type { NodeState, Sample, TraceRecord } from "./model/trace.ts";
import { type MutationSeen, Mutator } from "./mutation/mutator.ts";
import { defaultStreamTimeoutUs } from "./network/streams.ts";
import { Transport } from "./network/transport.ts";
import { ActiveHandler } from "./node/active-handler.ts";
import { ClockFaults } from "./node/clock-faults.ts";
import { NodeContext } from "./node/context.ts";
import { Crashes } from "./node/crashes.ts";
import { DiskFaults } from "./node/disk-faults.ts";
import { EffectRunner } from "./node/effect-runner.ts";
import { HandlerCalls } from "./node/handler-calls.ts";
import { Inbox } from "./node/inbox.ts";
import { Lifecycle } from "./node/lifecycle.ts";
import { createNodes, Membership } from "./node/membership.ts";
import type { SimNode } from "./node/node.ts";
import { Timers } from "./node/timers.ts";
import type { ClusterOptions } from "./options.ts";
import { FaultEffects } from "./trace/fault-effects.ts";
import { type Moment, Watches } from "./trace/moments.ts";
import { Monitors, type SilentCheck } from "./trace/monitors.ts";
import { digestKind, Recorder } from "./trace/recorder.ts";
import { StateHistory } from "./trace/states.ts";

/** How often it is checked whether monitors still wait for something. */
const lookEveryUs = 20_000;

export class Cluster implements FaultTarget {
  healed = false;
  versions: Versions | undefined = undefined;
  /** Whether a server that is up takes requests. A world whose servers take time to start replaces it. */
  takesRequests: (node: NodeId) => boolean = () => true;
  readonly monitor: NodeId | undefined;
  /** When each fault began and ended; kept only for a monitor. One whose node is still away ends at Infinity. */
  readonly faultPeriods = new Map<FaultId, { readonly fromUs: number; toUs: number }>();
  private readonly hasStreams: boolean;
  private readonly random: CurrentRoots;
  protected readonly loop: EventLoop;
  protected readonly recorder: Recorder;
  private readonly timers: Timers;
  private readonly faultEffects: FaultEffects;
  private readonly states: StateHistory | undefined;
  private readonly watches = new Watches();
  private readonly monitors: Monitors;
  private readonly transport: Transport;
  private readonly mutator: Mutator | undefined;
  private readonly handler: ActiveHandler;
  private readonly membership: Membership;
  private readonly operationLog: Operations;
  private readonly clockFaults: ClockFaults;
  private readonly diskFaults: DiskFaults;
  private readonly effectRunner: EffectRunner;
  private readonly lifecycle: Lifecycle;
  /** Servers that stay away after the heal. */
  private readonly abandoned = new Map<NodeId, { readonly by: FaultId; readonly how: "down" | "cut-off" }>();

  /** Creates the parts from the bottom up. Where a lower part calls a higher one, it is given a callback. */
  constructor(options: ClusterOptions) {
    const { servers, mutation, survey, observer } = options;
    const random = { roots: options.roots };
    const loop = new EventLoop(options.budgets ?? defaultBudgets);
    const recorder = new Recorder(loop, options.trace === true);
    const faultEffects = new FaultEffects(loop);
    const states = recorder.tracing && options.states !== false ? new StateHistory(recorder) : undefined;
    const nodes = createNodes(servers, options.clients, options.monitoring?.id);
    recorder.exporter = options.monitoring?.exporter;
    const { watches } = this;
    const roles = new Map(servers.map(({ id, role }) => [id, role]));
    const monitors = new Monitors(
      {
        nodes: Object.freeze(servers.filter(({ spare }) => spare !== true).map(({ id }) => id)),
        spares: Object.freeze(servers.filter(({ spare }) => spare === true).map(({ id }) => id)),
        role: (node) => roles.get(node) ?? "client",
      },
      options.invariants,
      options.selectors,
      (check, sentence, code, data) => recorder.halt("invariant", check, sentence, { code, data }),
      (sentence, code, data) => recorder.halt("contract", "contract", sentence, { code, data }),
    );
    const transport = new Transport({
      loop,
      random,
      recorder,
      faultEffects,
      nodes,
      conditions: options.conditions,
      streamTimeoutUs: options.transport === "stream" ? (options.streamTimeoutUs ?? defaultStreamTimeoutUs) : undefined,
      deliver: (event) => inbox.receive(event),
    });
    const mutator = mutation === undefined ? undefined : new Mutator({ recorder, messages: () => transport.messages }, mutation);
    const effects = mutator?.effects ?? survey?.effects ?? new Effects();
    if (recorder.tracing && options.sites !== false) effects.sites = [];
    const handler = new ActiveHandler({ loop, recorder, effects, mutation: mutator, survey, beat: options.beat });
    const hasOwnClients = options.createClient !== undefined;
    const membership = new Membership({ nodes, servers, hasOwnClients, handler });
    const operations = new Operations({
      clients: nodes.filter(({ isClient, isMonitor }) => isClient && !isMonitor),
      loop,
      recorder,
      monitors,
      deliver: (event) => inbox.receive(event),
    });
    const timers = new Timers(loop);
    const clockFaults = new ClockFaults({ loop, recorder, faultEffects, timers });
    const diskFaults = new DiskFaults({ loop, random, recorder, faultEffects, monitors, tolerance: options.tolerance });
    const crashes = new Crashes({
      loop,
      random,
      recorder,
      transport,
      diskFaults,
      monitors,
      operations,
      mutation: mutator,
      restart: (node) => lifecycle.restart(node),
      deliverOrder: (node, order, cause) => calls.deliverOrder(node, order, cause),
    });
    const effectRunner = new EffectRunner({
      loop,
      random,
      recorder,
      faultEffects,
      watches,
      monitors,
      handler,
      transport,
      timers,
      diskFaults,
      crashes,
      operations,
      mutation: mutator,
      goals: options.goals,
    });
    const calls = new HandlerCalls({
      loop,
      monitors,
      recorder,
      faultEffects,
      watches,
      handler,
      effectRunner,
      transport,
      operations,
      mutation: mutator,
      states,
      observer,
    });
    const inbox = new Inbox({ nodes, loop, faultEffects, transport, timers, calls, effectRunner });
    const isCalm = (): boolean => loop.nowUs < (options.firstFaultUs ?? 0);
    const { format = 3 } = options;
    const contextDependencies = { format, loop, random, recorder, handler, membership, clockFaults, diskFaults, isCalm };
    const lifecycle: Lifecycle = new Lifecycle({
      loop,
      recorder,
      faultEffects,
      monitors,
      membership,
      transport,
      handler,
      effectRunner,
      calls,
      inbox,
      crashes,
      clockFaults,
      diskFaults,
      operations,
      createContext: (node) => new NodeContext(contextDependencies, node),
      create(context, node) {
        const { createClient, policy } = options;
        if (!node.isClient) return options.create(context, node.id);
        if (node.isMonitor) return options.monitoring!.create(context);
        return createClient === undefined
          ? (new DefaultClient(context, policy, membership.hostsFor(policy)) as Node)
          : createClient(context);
      },
    });
    this.hasStreams = options.transport === "stream";
    this.monitor = options.monitoring?.id;
    this.random = random;
    this.loop = loop;
    this.timers = timers;
    this.recorder = recorder;
    this.faultEffects = faultEffects;
    this.states = states;
    this.monitors = monitors;
    this.transport = transport;
    this.mutator = mutator;
    this.handler = handler;
    this.membership = membership;
    this.operationLog = operations;
    this.clockFaults = clockFaults;
    this.diskFaults = diskFaults;
    this.effectRunner = effectRunner;
    this.lifecycle = lifecycle;
    forgetHashes();
  }

  // The course of a run

  boot(): void {
    for (const node of this.membership.nodes) this.lifecycle.boot(node);
  }

  /** Handles all events up to and including a time. Ends early at a violation or when a budget is used up. */
  runUntil(untilUs: number): void {
    this.loop.runUntil(untilUs);
  }

  /** Ends all faults: links work, no message is lost, every node runs, and clocks run at the true rate. */
  heal(): void {
    const { recorder } = this;
    this.healed = true;
    this.watches.clear();
    this.transport.calm();
    recorder.addToDigest(digestKind.heal, 0, 0);
    if (recorder.tracing) recorder.record("", 0, { kind: "heal" });
    this.transport.healLinks();
    for (const [node, { by, how }] of this.abandoned) if (how === "cut-off") this.isolate(by, node);
    const away: ReadonlySet<NodeId> = new Set(this.abandoned.keys());
    this.membership.withdraw(away);
    this.lifecycle.heal();
    this.transport.healStreams();
    this.monitors.heal(this.loop.nowUs / 1000, away);
  }

  /** The run has reached its end: monitors judge what must have happened by now; `excused`: but not what they still wait for. */
  end(excused = false): void {
    if (this.loop.stop === undefined) this.monitors.end(this.loop.nowUs / 1000, excused);
  }

  /** The run is over: ctx may not be used any more. */
  close(): void {
    this.handler.close();
  }

  /**
   * Drops all state but the results. Otherwise parts of it that the garbage collector has moved to its old generation keep younger ones
   * alive, and each run leaves three times as much memory to collect.
   */
  clear(): void {
    for (const node of this.membership.nodes) node.release();
    this.loop.queue.clear();
    this.monitors.release();
    forgetHashes();
  }

  /** Schedules an action of the run, such as the begin or end of a planned fault. */
  at(atUs: number, action: () => void): void {
    this.loop.call(atUs, action);
  }

  /** Calls the node's timer without a name as soon as it can act: something has happened outside the cluster. */
  wake(id: NodeId): void {
    const node = this.find(id);
    if (node.up) this.timers.set(node, "", undefined, node.clock.elapsedUs(this.nowUs), 0, 0, undefined);
  }

  protected pausesOf(node: NodeId): readonly FaultId[] {
    return [...this.find(node).pausedBy];
  }

  /** Calls `then` once, at the given moment of a node that `counts` accepts. After the heal it is not called any more. */
  watch(id: FaultId, moment: Moment, counts: (node: NodeId) => boolean, then: () => void): void {
    this.watches.add({ id, moment, counts, then, seen: 0 });
  }

  /** Records that a planned fault begins or ends. `fault` is its word, `what` its description. */
  faultRecord(id: FaultId, phase: "begin" | "end", fault: string, what = fault): void {
    const { recorder } = this;
    recorder.addToDigest(digestKind.call, hashText(id), phase.length);
    if (recorder.tracing) recorder.record("", 0, { kind: "fault", id, fault, phase, what });
    if (this.monitor === undefined) return;
    if (phase === "begin") this.faultPeriods.set(id, { fromUs: this.nowUs, toUs: Number.POSITIVE_INFINITY });
    else if (this.faultPeriods.get(id)?.toUs === Number.POSITIVE_INFINITY) this.endPeriod(id);
  }

  /** Notes until when a fault lasts. */
  endPeriod(id: FaultId, atUs = this.nowUs): void {
    const period = this.faultPeriods.get(id);
    if (period !== undefined) period.toUs = atUs;
  }

  /** Gives a client an operation at a time. It begins when the client is free. */
  offer(atUs: number, client: NodeId, id: string, op: unknown): void {
    this.operationLog.offer(atUs, this.membership.find(client, "a plan"), id, op);
  }

  /** Makes all later random numbers from other roots. What was generated already stays. */
  reroot(roots: Roots): void {
    this.random.roots = roots;
    this.transport.reroot(roots.network);
  }

  /** Drops the operations that no client has begun. */
  dropBacklog(): void {
    this.operationLog.dropBacklog();
  }

  /** Called when an operation has returned, outside any handler. */
  set onReturn(listener: (operation: ClientOperation) => void) {
    this.operationLog.onReturn = listener;
  }

  /** Ends the run: no further events are handled. */
  finish(): void {
    this.loop.finished = true;
  }

  /** After `finish`: events are handled again. */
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

  /** Records a fact about a node from outside its handlers. Monitors and waiting faults see it like any other. */
  stateFact(id: NodeId, name: string): void {
    const { recorder, watches } = this;
    const node = this.find(id);
    watches.trigger(node, "before", "fact", name);
    recorder.addToDigest(digestKind.fact, node.key, hashText(name));
    if (recorder.tracing) recorder.record(id, 0, { kind: "fact", name, data: {} });
    this.monitors.fact(name, {}, () => ({ node: id, atMs: this.nowUs / 1000 }));
    watches.trigger(node, "after", "fact", name);
  }

  // The results of a run

  get nowUs(): number {
    return this.loop.nowUs;
  }
  get stop(): Stop | undefined {
    return this.loop.stop;
  }
  get operations(): readonly ClientOperation[] {
    return this.operationLog.all;
  }
  get events(): number {
    return this.loop.events;
  }
  get messages(): number {
    return this.transport.messages;
  }
  /** How many messages were delivered, lost by chance, and cut by a fault. Those still on their way are in none of these. */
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
    return this.states?.all ?? [];
  }
  get samples(): readonly Sample[] {
    return this.recorder.samples;
  }
  /** What the mutation changed; undefined in a world without one. */
  get mutationSeen(): MutationSeen | undefined {
    return this.mutator?.seen;
  }
  get goals(): ReadonlySet<string> {
    return this.effectRunner.goals;
  }
  get effectCounts(): ReadonlyMap<FaultId, number> {
    return this.faultEffects.counts;
  }
  /** When each fault first had an effect, in microseconds. */
  get firstEffectsUs(): ReadonlyMap<FaultId, number> {
    return this.faultEffects.firstAtUs;
  }

  /** Whether a monitor judges the end of the run, however long that takes. */
  get judgesEnd(): boolean {
    return this.monitors.judgesEnd;
  }

  /** Invariants whose monitors observed nothing by now. */
  get silentChecks(): readonly SilentCheck[] {
    return this.monitors.silentChecks();
  }

  /** Names of all facts that the nodes have stated. */
  get statedFacts(): ReadonlySet<string> {
    return this.monitors.statedFacts;
  }

  /** After `finish`: goes on as long as a monitor waits for something, until `untilUs` at most. */
  runWhileAwaited(untilUs: number): void {
    this.loop.finished = false;
    while (this.loop.stop === undefined && this.loop.nowUs < untilUs && this.monitors.awaits)
      this.runUntil(Math.min(untilUs, this.loop.nowUs + lookEveryUs));
  }

  /** When the last grace period after a SIGTERM is over; now, if none is running. */
  get graceEndsUs(): number {
    return Math.max(this.nowUs, ...this.membership.nodes.map(({ terminating }) => terminating?.untilUs ?? 0));
  }

  /** After `finish`: goes on for this long. */
  linger(forUs: number): void {
    this.loop.finished = false;
    this.runUntil(this.nowUs + forUs);
  }

  /** How many events are still in the queue. */
  pending(): number {
    return this.loop.queue.size;
  }

  /** Which servers lost durable state beyond a tolerance: "1 server with a wiped disk (n2), where it tolerates 0". */
  destroyedBeyond(tolerance: Tolerance): string | undefined {
    return this.diskFaults.describeExcess(tolerance);
  }

  /** The state of each server, for reports. */
  inspect(): Readonly<Record<NodeId, unknown>> {
    return this.membership.inspect();
  }

  digestText(): string {
    return this.recorder.digestText();
  }

  // What faults call: see FaultTarget

  get servers(): readonly NodeId[] {
    return this.membership.servers;
  }
  get clients(): readonly NodeId[] {
    return this.membership.clients;
  }

  role(node: NodeId): string {
    return this.membership.role(node);
  }

  hasSelector(name: string): boolean {
    return this.monitors.hasSelector(name) || (this.versions !== undefined && (name === "old" || name === "new"));
  }

  select(selector: string): NodeId | undefined {
    return this.monitors.select(selector) ?? this.versions?.select(selector);
  }

  cut(id: FaultId, { from, to }: Link): void {
    this.transport.setCut(id, this.find(from), this.find(to), true);
  }

  uncut(id: FaultId, { from, to }: Link): void {
    this.transport.setCut(id, this.find(from), this.find(to), false);
  }

  hold(id: FaultId, { from, to }: Link, types?: readonly string[]): void {
    this.transport.hold(id, this.find(from), this.find(to), types);
  }

  release(id: FaultId, { from, to }: Link): void {
    this.transport.release(id, this.find(from), this.find(to));
  }

  worsen(id: FaultId, { from, to }: Link, change: LinkChange): void {
    this.transport.setWorse(id, this.find(from), this.find(to), change);
  }

  mend(id: FaultId, { from, to }: Link): void {
    this.transport.setWorse(id, this.find(from), this.find(to), undefined);
  }

  gate(id: FaultId, { from, to }: Link, gate: LinkGate): void {
    this.transport.setGate(id, this.find(from), this.find(to), gate);
  }

  ungate(id: FaultId, { from, to }: Link): void {
    this.transport.setGate(id, this.find(from), this.find(to), undefined);
  }

  disconnect(id: FaultId, first: NodeId, second: NodeId, heard: Heard): void {
    const cutOff = (node: NodeId, peer: NodeId): void => {
      const order = `${heard === "both" ? "reset" : "drop"} ${peer}`;
      const arriving = this.loop.queue
        .filter((event) => event.kind === eventKind.deliver && event.node?.id === node && event.from?.id === peer)
        .map(({ subject }) => subject);
      this.lifecycle.queueOrder(this.find(node), { order, meaning: { peer, heard: heard === "both", arriving }, by: id });
    };
    if (this.hasStreams) this.transport.disconnect(id, this.find(first), this.find(second), heard);
    else {
      cutOff(first, second);
      // Both ends at once, so that what is on its way is lost in both directions.
      if (heard === "both") cutOff(second, first);
    }
  }

  /** Whether the server stays away after the heal. */
  isGone(node: NodeId): boolean {
    return this.abandoned.has(node);
  }

  isUp(node: NodeId): boolean {
    const { up, killed } = this.find(node);
    return up && !killed;
  }

  isReady(node: NodeId): boolean {
    return this.isUp(node) && !this.isTerminating(node) && this.takesRequests(node);
  }

  /** Whether its process has received SIGTERM and still runs. */
  isTerminating(node: NodeId): boolean {
    return this.find(node).terminating !== undefined;
  }

  isPaused(node: NodeId): boolean {
    return this.find(node).paused;
  }

  abandon(id: FaultId, node: NodeId, how: "down" | "cut-off"): void {
    if (this.abandoned.has(node)) return;
    this.abandoned.set(node, { by: id, how });
    if (how === "down") this.lifecycle.stopForGood(id, this.find(node));
    else this.isolate(id, node);
  }

  private isolate(id: FaultId, node: NodeId): void {
    for (const other of this.membership.nodes.map(({ id }) => id)) {
      if (other === node) continue;
      this.cut(id, { from: node, to: other });
      this.cut(id, { from: other, to: node });
    }
  }

  crash(id: FaultId, node: NodeId, only?: ProcessOnly): boolean {
    this.endPeriod(id, Number.POSITIVE_INFINITY);
    return only === undefined ? this.lifecycle.crash(id, this.find(node)) : this.lifecycle.kill(id, this.find(node));
  }

  restart(id: FaultId, node: NodeId, only?: ProcessOnly): boolean {
    this.endPeriod(id);
    return only === undefined ? this.lifecycle.restart(this.find(node)) : this.lifecycle.startProcess(this.find(node));
  }

  terminate(id: FaultId, node: NodeId, graceUs: number, then: (isOwn: boolean) => void): boolean {
    return this.lifecycle.terminate(id, this.find(node), graceUs, then);
  }

  wipe(id: FaultId, node: NodeId, beyond = false): void {
    this.diskFaults.wipe(id, this.find(node), beyond);
  }

  ail(id: FaultId, node: NodeId, defect: DiskFault): void {
    this.diskFaults.ail(id, this.find(node), defect);
  }

  cure(id: FaultId, node: NodeId): void {
    this.diskFaults.cure(id, this.find(node));
  }

  rot(id: FaultId, node: NodeId, beyond: boolean, record?: string): void {
    this.diskFaults.rot(id, this.find(node), beyond, record);
  }

  rollBack(id: FaultId, node: NodeId, ageUs: number, beyond: boolean): boolean {
    return this.lifecycle.rollBack(id, this.find(node), ageUs, beyond);
  }

  rememberDisks(): void {
    for (const { disk } of this.membership.nodes) disk.remember();
  }

  armCrash(id: FaultId, node: NodeId, where: CutCondition | CutPlace, then: () => void, only?: ProcessOnly): void {
    this.lifecycle.armCrash(this.find(node), { id, where, then, only });
  }

  disarmCrash(id: FaultId, node: NodeId): void {
    this.lifecycle.disarmCrash(id, this.find(node));
  }

  pause(id: FaultId, node: NodeId): void {
    this.lifecycle.pause(id, this.find(node));
  }

  resume(id: FaultId, node: NodeId): void {
    this.lifecycle.resume(id, this.find(node));
  }

  operate(id: FaultId, node: NodeId, order: string): void {
    this.lifecycle.operate(id, this.find(node), order);
  }

  slow(id: FaultId, node: NodeId, extraUs: number): void {
    this.find(node).slowBy.set(id, extraUs);
  }

  unslow(id: FaultId, node: NodeId): void {
    this.find(node).slowBy.delete(id);
  }

  lie(id: FaultId, node: NodeId, lie: Lie): void {
    this.transport.setLie(id, this.find(node), lie);
  }

  unlie(id: FaultId, node: NodeId): void {
    this.transport.setLie(id, this.find(node), undefined);
  }

  jumpClock(id: FaultId, node: NodeId, byUs: number, between?: "readings"): void {
    if (between !== undefined)
      this.clockFaults.armJump(id, this.find(node), byUs, (n) => this.draw(id, `reading ${n}`) % 2 === 0);
    else this.clockFaults.jump(id, this.find(node), byUs);
  }

  /** What the node's wall clock shows, in microseconds. It does not count as a reading by the node. */
  wallClockUs(node: NodeId): number {
    return this.find(node).clock.wallUs(this.nowUs);
  }

  drift(id: FaultId, node: NodeId, ppm: number): void {
    this.clockFaults.drift(id, this.find(node), ppm);
  }

  undrift(id: FaultId, node: NodeId): void {
    this.clockFaults.undrift(id, this.find(node));
  }

  freeze(id: FaultId, node: NodeId, clocks: Clocks): void {
    this.clockFaults.freeze(id, this.find(node), clocks);
  }

  thaw(id: FaultId, node: NodeId): void {
    this.clockFaults.thaw(id, this.find(node));
  }

  later(afterUs: number, action: () => void): void {
    this.loop.call(this.loop.nowUs + afterUs, () => {
      if (!this.healed) action();
    });
  }

  effect(id: FaultId): void {
    this.faultEffects.count(id);
  }

  draw(id: FaultId, purpose: string): number {
    return randomForFault(this.random.roots, id, purpose);
  }

  private find(node: NodeId): SimNode {
    return this.membership.find(node, "a fault");
  }
}

/** The part of a simulated cluster that faults act on. `FaultTarget` documents the methods. */

import type { NodeId } from "../protocol.ts";
import { randomForFault } from "./core/chance.ts";
import type { EventLoop } from "./core/loop.ts";
import type { Operator } from "./membership/operator.ts";
import { eventKind } from "./model/events.ts";
import type {
  ActionPlace,
  Clocks,
  CutCondition,
  CutPlace,
  DiskFault,
  FaultId,
  FaultTarget,
  FileDamage,
  Heard,
  Lie,
  Link,
  LinkChange,
  LinkGate,
  ProcessOnly,
  Versions,
} from "./model/fault-target.ts";
import { minStallUs } from "./model/fault-target.ts";
import type { Browsers } from "./model/pages.ts";
import type { Lives } from "./node/lives.ts";
import type { SimNode } from "./node/node.ts";
import type { ClusterOptions } from "./options.ts";
import type { ClusterParts } from "./parts.ts";
import type { DelayCoverage, DelayRule } from "./servers/delays.ts";
import type { DamageOrder } from "./servers/machine.ts";
import type { Orchestrator } from "./servers/orchestrator.ts";
import { StubFaults } from "./servers/stubs.ts";

export class FaultableCluster implements FaultTarget {
  healed = false;
  plannedHealUs: number | undefined = undefined;
  /** How long clients had waited before the heal while no fault was active, in µs. It counts towards the time to recover. */
  earlierWaitUs?: number;
  /** No planned fault begins before this time, in µs, because the system under test has asked for a quiet period. */
  quietUntilUs = 0;
  /** Called when such a period begins, outside any handler. */
  onQuiet: (() => void) | undefined = undefined;
  /** How many faults those periods have ended or kept from beginning. */
  suppressedFaults = 0;
  versions: Versions | undefined = undefined;
  orchestrator: Orchestrator | undefined = undefined;
  browsers: Browsers | undefined = undefined;
  readonly stubs = new StubFaults((id) => this.effect(id));
  /** Whether a server that is up takes requests. A world whose servers take time to start replaces this function. */
  takesRequests: (node: NodeId) => boolean = () => true;
  /**
   * By device: the faults of the plan that still keep the device from starting. The world fills this map before the plan begins.
   */
  readonly lateStarts = new Map<NodeId, Set<FaultId>>();
  /** A world with files replaces this function. */
  hasDamagedFiles: (node: NodeId) => boolean = () => false;
  readonly monitor: NodeId | undefined;
  /** When each fault began and ended. A fault whose node is still unavailable ends at Infinity. */
  readonly faultPeriods = new Map<FaultId, { readonly fromUs: number; toUs: number }>();
  /** By fault: when the last process that got SIGTERM from the fault ended, in µs. */
  readonly terminatedUs = new Map<FaultId, number>();
  protected readonly parts: ClusterParts;
  protected readonly loop: EventLoop;
  /** Servers that stay unavailable after the heal. */
  protected readonly abandoned = new Map<NodeId, { readonly by: FaultId; readonly how: "down" | "cut-off" | "stopped" }>();
  private readonly hasStreams: boolean;
  private readonly stalls: { readonly id: FaultId; readonly node: NodeId; readonly extraUs: number; untilUs: number }[] = [];

  constructor(parts: ClusterParts, options: ClusterOptions) {
    this.parts = parts;
    this.loop = parts.loop;
    this.monitor = options.monitoring?.id;
    this.hasStreams = options.transport === "stream";
  }

  get nowUs(): number {
    return this.loop.nowUs;
  }
  get servers(): readonly NodeId[] {
    return this.parts.membership.servers;
  }
  get clients(): readonly NodeId[] {
    return this.parts.membership.clients;
  }
  get operator(): Operator | undefined {
    return this.parts.operator;
  }

  /** Only in a run with local requests. */
  get lives(): Lives | undefined {
    return this.parts.lives;
  }

  get isQuiet(): boolean {
    return this.nowUs < this.quietUntilUs;
  }

  /** Begins a quiet period. Periods that overlap are merged. This method may be called inside a handler. */
  beginQuietPeriod(forUs: number): void {
    this.later(0, () => {
      this.quietUntilUs = Math.max(this.quietUntilUs, Math.min(Number.MAX_SAFE_INTEGER, this.nowUs + forUs));
      this.onQuiet?.();
    });
  }

  role(node: NodeId): string {
    return this.parts.membership.role(node);
  }

  hasSelector(name: string): boolean {
    return this.parts.monitors.hasSelector(name) || (this.versions !== undefined && (name === "old" || name === "new"));
  }

  select(selector: string): NodeId | undefined {
    return this.parts.monitors.select(selector) ?? this.versions?.select(selector);
  }

  cut(id: FaultId, { from, to }: Link): void {
    this.parts.transport.setCut(id, this.find(from), this.find(to), true);
  }

  uncut(id: FaultId, { from, to }: Link): void {
    this.parts.transport.setCut(id, this.find(from), this.find(to), false);
  }

  hold(id: FaultId, { from, to }: Link, types?: readonly string[]): void {
    this.parts.transport.hold(id, this.find(from), this.find(to), types);
  }

  release(id: FaultId, { from, to }: Link): void {
    this.parts.transport.release(id, this.find(from), this.find(to));
  }

  degradeLink(id: FaultId, { from, to }: Link, change: LinkChange): void {
    this.parts.transport.setWorse(id, this.find(from), this.find(to), change);
  }

  restoreLink(id: FaultId, { from, to }: Link): void {
    this.parts.transport.setWorse(id, this.find(from), this.find(to), undefined);
  }

  gate(id: FaultId, { from, to }: Link, gate: LinkGate): void {
    this.parts.transport.setGate(id, this.find(from), this.find(to), gate);
  }

  ungate(id: FaultId, { from, to }: Link): void {
    this.parts.transport.setGate(id, this.find(from), this.find(to), undefined);
  }

  disconnect(id: FaultId, first: NodeId, second: NodeId, heard: Heard): void {
    const cutOff = (node: NodeId, peer: NodeId): void => {
      const order = `${heard === "both" ? "reset" : "drop"} ${peer}`;
      const arriving = this.loop.queue
        .filter((event) => event.kind === eventKind.deliver && event.node?.id === node && event.from?.id === peer)
        .map(({ subject }) => subject);
      this.parts.lifecycle.queueOrder(this.find(node), { order, meaning: { peer, heard: heard === "both", arriving }, by: id });
    };
    if (this.hasStreams) this.parts.transport.disconnect(id, this.find(first), this.find(second), heard);
    else {
      cutOff(first, second);
      // Both ends are cut off at the same time, so that messages in transit are lost in both directions.
      if (heard === "both") cutOff(second, first);
    }
  }

  /** Whether the server stays unavailable after the heal. */
  isGone(node: NodeId): boolean {
    return this.abandoned.has(node);
  }

  isUp(node: NodeId): boolean {
    const { up, killed } = this.find(node);
    return up && !killed;
  }

  delayStart(id: FaultId, node: NodeId): () => void {
    const faults = this.lateStarts.get(node);
    if (faults?.has(id) === true) this.parts.faultEffects.count(id);
    return () => void faults?.delete(id);
  }

  isReady(node: NodeId): boolean {
    return this.isUp(node) && !this.isTerminating(node) && this.takesRequests(node);
  }

  /** The number of times that the node has booted. */
  incarnationOf(node: NodeId): number {
    return this.find(node).incarnation;
  }

  /** Whether the node's process has received SIGTERM and still runs. */
  isTerminating(node: NodeId): boolean {
    return this.find(node).terminating !== undefined;
  }

  /** For a machine with `worksDuringPause`: its pauses have made a task wait. */
  noteHeldBack(node: NodeId): void {
    this.parts.faultEffects.countAll(this.find(node).pausedBy);
  }

  isPaused(node: NodeId): boolean {
    return this.find(node).paused;
  }

  /** Whether a fault keeps `peer` from responding to `node` now. */
  isUnreachable(node: NodeId, peer: NodeId): boolean {
    const [own, other] = [this.find(node), this.find(peer)];
    const { transport } = this.parts;
    return !this.isUp(peer) || other.paused || transport.isBlocked(own, other) || transport.isBlocked(other, own);
  }

  abandon(id: FaultId, node: NodeId, how: "down" | "cut-off" | "stopped", beyond = false): void {
    if (this.abandoned.has(node) || this.operator?.tryToLose(node, beyond) === false) return;
    this.abandoned.set(node, { by: id, how });
    this.find(node).isGone = true;
    if (how === "down") this.stopForGood(id, node);
    else if (how === "stopped") this.find(node).stoppedForGood = true;
    else this.isolate(id, node);
  }

  protected stopForGood(id: FaultId, node: NodeId): void {
    this.parts.lifecycle.stopForGood(id, this.find(node));
  }

  protected isolate(id: FaultId, node: NodeId): void {
    for (const other of this.parts.membership.nodes.map(({ id }) => id)) {
      if (other === node) continue;
      this.cut(id, { from: node, to: other });
      this.cut(id, { from: other, to: node });
    }
  }

  crash(id: FaultId, node: NodeId, only?: ProcessOnly): boolean {
    this.endPeriod(id, Number.POSITIVE_INFINITY);
    const { lifecycle } = this.parts;
    if (only === undefined) return lifecycle.crash(id, this.find(node));
    if (this.find(node).code?.isSupervised !== true) return lifecycle.kill(id, this.find(node));
    const container = only === "process" ? undefined : only.container;
    return lifecycle.killContainer(id, this.find(node), { container, choice: this.draw(id, `container of ${node}`) });
  }

  restart(id: FaultId, node: NodeId, only?: ProcessOnly): boolean {
    this.endPeriod(id);
    return only === undefined
      ? this.parts.lifecycle.restart(this.find(node))
      : this.parts.lifecycle.startProcess(this.find(node));
  }

  terminate(id: FaultId, node: NodeId, graceUs: number | undefined, then: (isOwn: boolean) => void, recreates = false): boolean {
    return this.parts.lifecycle.terminate(id, this.find(node), { graceUs, recreates }, (isOwn) => {
      this.terminatedUs.set(id, this.nowUs);
      then(isOwn);
    });
  }

  stopDependent(id: FaultId, node: NodeId, then: (isOwn: boolean) => void): void {
    this.parts.lifecycle.terminate(id, this.find(node), { graceUs: undefined, recreates: false, isDependent: true }, then);
  }

  wipe(id: FaultId, node: NodeId, beyond = false): void {
    this.parts.diskFaults.wipe(id, this.find(node), beyond);
  }

  addDiskFault(id: FaultId, node: NodeId, defect: DiskFault): void {
    this.parts.diskFaults.addDiskFault(id, this.find(node), defect);
    if (defect.kind === "full") this.lives?.setFull(this.find(node), id, true);
    if (defect.kind === "slow") this.lives?.setThrottled(this.find(node), `disk ${id}`, true);
    if (defect.kind === "slow" && defect.extraUs >= minStallUs)
      this.stalls.push({ id, node, extraUs: defect.extraUs, untilUs: Number.POSITIVE_INFINITY });
  }

  removeDiskFault(id: FaultId, node: NodeId): void {
    const [found, { lives }] = [this.find(node), this];
    const defect = found.disk.defects.get(id);
    if (lives !== undefined && defect?.kind === "slow")
      this.later(defect.extraUs, () => lives.setThrottled(found, `disk ${id}`, false));
    lives?.setFull(found, id, false);
    this.parts.diskFaults.removeDiskFault(id, found);
    // A sync that has just begun still takes its time, and the server may notice that only afterwards.
    for (const stall of this.stalls)
      if (stall.id === id && stall.node === node) stall.untilUs = this.nowUs + stall.extraUs + minStallUs;
  }

  /** Whether a fault makes the syncs of this node stall, or has just done so. */
  hasStalledSyncs(node: NodeId): boolean {
    return this.stalls.some(
      (stall) => stall.node === node && stall.untilUs >= this.nowUs && this.parts.faultEffects.counts.has(stall.id),
    );
  }

  rot(id: FaultId, node: NodeId, beyond: boolean, record?: string): void {
    this.parts.diskFaults.rot(id, this.find(node), beyond, record);
  }

  mayDamage(node: NodeId, beyond: boolean): boolean {
    return this.parts.diskFaults.isTolerated(this.find(node), "damaged", beyond);
  }

  damageFile(id: FaultId, node: NodeId, damage: FileDamage): void {
    const { diskFaults, lifecycle } = this.parts;
    const draw = (purpose: string): number => this.draw(id, `${node} ${purpose}`);
    // The machine may be busy until another server has been damaged.
    const perform: DamageOrder["perform"] = (act) => diskFaults.damageFile(id, this.find(node), damage.beyond === true, act);
    lifecycle.queueOrder(this.find(node), { order: "damage", meaning: { damage, draw, perform }, by: undefined });
  }

  rollBack(id: FaultId, node: NodeId, ageUs: number, beyond: boolean): boolean {
    return this.parts.lifecycle.rollBack(id, this.find(node), ageUs, beyond);
  }

  rememberDisks(): void {
    for (const { disk } of this.parts.membership.nodes) disk.remember();
  }

  armCrash(id: FaultId, node: NodeId, where: CutCondition | CutPlace | ActionPlace, then: () => void, only?: ProcessOnly): void {
    if (only !== undefined && this.find(node).code?.isSupervised === true) {
      if (this.crash(id, node, only)) then();
    } else this.parts.lifecycle.armCrash(this.find(node), { id, where, then, only });
  }

  disarmCrash(id: FaultId, node: NodeId): void {
    this.parts.lifecycle.disarmCrash(id, this.find(node));
  }

  pause(id: FaultId, node: NodeId): void {
    this.parts.lifecycle.pause(id, this.find(node));
  }

  resume(id: FaultId, node: NodeId): void {
    this.parts.lifecycle.resume(id, this.find(node));
  }

  operate(id: FaultId, node: NodeId, order: string): void {
    this.parts.lifecycle.operate(id, this.find(node), order);
  }

  delayGoroutines(id: FaultId, node: NodeId, rule: DelayRule | undefined): void {
    this.parts.delays.setRule(id, this.find(node), rule);
  }

  get delayCoverage(): DelayCoverage | undefined {
    return this.parts.delays.coverage;
  }

  slow(id: FaultId, node: NodeId, extraUs: number): void {
    this.find(node).slowBy.set(id, extraUs);
    this.lives?.setThrottled(this.find(node), "slow", true);
  }

  unslow(id: FaultId, node: NodeId): void {
    const found = this.find(node);
    found.slowBy.delete(id);
    this.lives?.setThrottled(found, "slow", found.slowBy.size > 0);
  }

  lie(id: FaultId, node: NodeId, lie: Lie): void {
    this.parts.transport.setLie(id, this.find(node), lie);
  }

  stopLying(id: FaultId, node: NodeId): void {
    this.parts.transport.setLie(id, this.find(node), undefined);
  }

  jumpClock(id: FaultId, node: NodeId, byUs: number, between?: "readings"): void {
    if (between !== undefined)
      this.parts.clockFaults.armJump(id, this.find(node), byUs, (n) => this.draw(id, `reading ${n}`) % 2 === 0);
    else this.parts.clockFaults.jump(id, this.find(node), byUs);
  }

  /** What the node's wall clock shows, in microseconds. It does not count as a reading by the node. */
  wallClockUs(node: NodeId): number {
    return this.find(node).clock.wallUs(this.nowUs);
  }

  drift(id: FaultId, node: NodeId, ppm: number): void {
    this.parts.clockFaults.drift(id, this.find(node), ppm);
  }

  undrift(id: FaultId, node: NodeId): void {
    this.parts.clockFaults.undrift(id, this.find(node));
  }

  freeze(id: FaultId, node: NodeId, clocks: Clocks): void {
    this.parts.clockFaults.freeze(id, this.find(node), clocks);
  }

  thaw(id: FaultId, node: NodeId): void {
    this.parts.clockFaults.thaw(id, this.find(node));
  }

  later(afterUs: number, action: () => void): void {
    if (Number.isNaN(Number(afterUs)))
      throw new RangeError(`a fault called later(${afterUs}); expected a number of microseconds`);
    this.loop.call(this.loop.nowUs + afterUs, () => {
      if (!this.healed) action();
    });
  }

  effect(id: FaultId): void {
    this.parts.faultEffects.count(id);
  }

  draw(id: FaultId, purpose: string): number {
    return randomForFault(this.parts.random.roots, id, purpose);
  }

  /** Records when a fault ends. */
  endPeriod(id: FaultId, atUs = this.nowUs): void {
    const period = this.faultPeriods.get(id);
    if (period !== undefined) period.toUs = atUs;
  }

  protected find(node: NodeId): SimNode {
    return this.parts.membership.find(node, "a fault");
  }
}

/** Disk faults: errors, syncs that lie or take long, what a crash or an old copy destroys, and on how many servers that may happen. */

import { DiskError, type NodeId, type Tolerance } from "../../protocol.ts";
import { withBytesAsText } from "../contract/bytes.ts";
import type { Cover } from "../contract/write-order.ts";
import { type CurrentRoots, finish, mix, randomForFault } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import type { DiskFault, FaultId } from "../model/fault-target.ts";
import { completeTolerance, coversRole, type Destruction } from "../model/tolerance.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import type { Monitors } from "../trace/monitors.ts";
import { digestKind, type Recorder } from "../trace/recorder.ts";
import { Damaged, type DiskWrite, type Loss } from "./disk.ts";
import type { SimNode } from "./node.ts";

const destructions = ["wiped", "forgets", "damaged"] as const satisfies readonly Destruction[];

/** A disk error that carries the fault behind it. */
class FaultyDiskError extends DiskError {
  readonly by: FaultId;

  constructor(by: FaultId, kind: DiskError["kind"], record: string, index?: number) {
    super(kind, record, index);
    this.by = by;
  }
}

/** The fault behind an error; "" for an error that protocol code made itself. */
export function faultOf(error: DiskError): FaultId {
  return error instanceof FaultyDiskError ? error.by : "";
}

/** Which fault fails a sync, and which entries that loses. */
export interface FailedSync {
  readonly by: FaultId;
  readonly path: string;
  isLost(entry: unknown): boolean;
}

interface Dependencies {
  readonly loop: EventLoop;
  readonly random: CurrentRoots;
  readonly recorder: Recorder;
  readonly faultEffects: FaultEffects;
  readonly monitors: Monitors;
  /** How much durable state faults may destroy, unless a fault sets `beyond`. Undefined means that there is no limit. */
  readonly tolerance: () => Tolerance | undefined;
}

export class DiskFaults {
  /** Servers whose durable state was destroyed, by the kind of destruction. */
  readonly destroyed: Readonly<Record<Destruction, Set<NodeId>>> = { wiped: new Set(), forgets: new Set(), damaged: new Set() };
  /** The servers in `destroyed` that have a file whose bytes were changed. They may refuse to work. */
  readonly withDamagedFiles = new Set<NodeId>();
  /** The roles of the servers in `destroyed`. */
  private readonly roles = new Map<NodeId, string>();
  private readonly deps: Dependencies;

  constructor(deps: Dependencies) {
    this.deps = deps;
  }

  /** Keeps what a restarted node has read, for the story. */
  traceRead(node: NodeId, record: string, value: unknown): void {
    const { recorder, loop } = this.deps;
    recorder.diskReads.push({ n: recorder.trace.length, atUs: loop.nowUs, node, record, value: withBytesAsText(value) });
  }

  get isTraced(): boolean {
    return this.deps.recorder.tracing;
  }

  addDiskFault(id: FaultId, { disk }: SimNode, defect: DiskFault): void {
    disk.defects.set(id, defect);
    disk.updateSound();
  }

  removeDiskFault(id: FaultId, { disk }: SimNode): void {
    disk.defects.delete(id);
    disk.updateSound();
  }

  /** Ends all disk errors. Destroyed data stays destroyed. */
  heal({ disk }: SimNode): void {
    disk.defects.clear();
    disk.updateSound();
  }

  // What a handler notices. Called only for disks that are not sound.

  /** Before anything is read. */
  checkRead(node: SimNode, record: string): void {
    const error = this.errorFor(node, "unreadable", record);
    if (error !== undefined) throw error;
  }

  /** Before anything is written. */
  checkWrite(node: SimNode, record: string): void {
    const error = this.errorFor(node, "full", record);
    if (error !== undefined) throw error;
  }

  errorFor(node: SimNode, kind: "unreadable" | "full", record: string): DiskError | undefined {
    const by = this.strike(node, kind);
    return by === undefined ? undefined : new FaultyDiskError(by, kind, record);
  }

  /** Counts an effect for each fault of this kind, and returns the first such fault. */
  strike({ disk }: SimNode, kind: DiskFault["kind"]): FaultId | undefined {
    let by: FaultId | undefined;
    for (const [id, defect] of disk.defects) {
      if (defect.kind !== kind) continue;
      by ??= id;
      this.deps.faultEffects.count(id);
    }
    return by;
  }

  /**
   * Returns the value if it fits its checksum.
   * @throws DiskError when it is damaged
   */
  checkValue(node: SimNode, value: unknown, record: string, index?: number): unknown {
    if (!(value instanceof Damaged)) return value;
    this.deps.faultEffects.count(value.by);
    if (!node.isClient) this.deps.monitors.node("onDataLoss", node.id);
    throw new FaultyDiskError(value.by, "damaged", record, index);
  }

  /** How long a sync takes, in microseconds: 0 when there is nothing to make durable. */
  syncDelayUs(node: SimNode): number {
    return node.disk.unsynced === 0 ? 0 : this.slownessUs(node);
  }

  slownessUs({ disk }: SimNode): number {
    let us = 0;
    for (const [id, defect] of disk.defects) {
      if (defect.kind !== "slow") continue;
      us += defect.extraUs;
      this.deps.faultEffects.count(id);
    }
    return us;
  }

  sync({ disk }: SimNode, name?: string, later = 0, cover?: Cover): void {
    const liars = [...disk.defects].flatMap(([id, defect]) => (defect.kind === "lies" ? [{ id, beyond: defect.beyond }] : []));
    if (liars.length === 0) disk.sync(this.deps.loop.nowUs, name, later, cover);
    for (const { id, beyond } of liars) disk.pretendSync(id, beyond, name, cover);
  }

  /** A sync has failed. As on Linux, the writes that failed are not retried. */
  failSync(node: SimNode, name: string, { by, isLost, path }: FailedSync, site?: string): void {
    const { recorder } = this.deps;
    node.disk.writeBack(node.code, this.deps.loop.nowUs);
    const count = node.disk.discard(name, isLost);
    recorder.addToDigest(digestKind.destroyed, node.key, count);
    const says = `fails to sync ${path}${count === 0 ? "" : `, and loses ${formatWrites(count)}`}`;
    if (recorder.tracing) recorder.record(node.id, 0, { kind: "disk", says, by, failedSyncOf: name }, site);
  }

  // Loss of durable state

  /** Applies a crash to the disk, and returns what was lost. */
  crash(node: SimNode, occasion = Math.floor(this.deps.loop.nowUs / 1000)): Loss {
    const { loop, random } = this.deps;
    const { disk } = node;
    const key = mix(mix(random.roots.disks, node.key), occasion);
    const nextRandom = (i: number): number => finish(mix(key, i));
    disk.writeBack(node.code, loop.nowUs);
    if ([...disk.defects.values()].some(({ kind }) => kind === "keeps")) this.sync(node);
    if (disk.sound && disk.pretended === 0) return disk.crash(nextRandom, loop.nowUs, undefined, node.code);
    this.losePretended(node);
    // The lowest random number loses a write.
    if ([...disk.defects.values()].some(({ kind }) => kind === "drops")) return disk.crash(() => 0, loop.nowUs);
    return disk.crash(nextRandom, loop.nowUs, this.tearingFault(node), node.code);
  }

  /** Loses what a sync had only pretended to make durable, unless the tolerance forbids it. */
  private losePretended(node: SimNode): void {
    const { disk } = node;
    const count = disk.pretended;
    if (count === 0) return;
    const liars = new Map(disk.liars);
    const first = [...liars.keys()][0]!;
    if (!this.mayDestroy(first, node, "forgets", [...liars.values()].includes(true))) {
      disk.keepPretended(this.deps.loop.nowUs);
      return;
    }
    this.recordDestruction(first, node, "forgets", `loses ${formatWrites(count)} that a sync had pretended to make durable`);
    for (const id of liars.keys()) this.deps.faultEffects.count(id);
  }

  /** The fault that tears the last write, if one does. */
  private tearingFault(node: SimNode): FaultId | undefined {
    const write = node.disk.tearable;
    if (write === undefined) return undefined;
    for (const [id, defect] of node.disk.defects) {
      if (defect.kind !== "tears") continue;
      if (write.kind === "write" && !this.mayTear(id, node, write, defect.beyond)) continue;
      this.deps.faultEffects.count(id);
      return id;
    }
    return undefined;
  }

  /** A torn record is unreadable, and its old value is gone as well. */
  private mayTear(id: FaultId, node: SimNode, { name }: DiskWrite, beyond: boolean): boolean {
    if (!this.mayDestroy(id, node, "damaged", beyond)) return false;
    this.recordDestruction(id, node, "damaged", `has torn the record "${name}", which no longer fits its checksum`);
    return true;
  }

  rot(id: FaultId, node: SimNode, beyond: boolean, record?: string): void {
    if (!this.mayDestroy(id, node, "damaged", beyond)) return;
    const spot = node.disk.rot(randomForFault(this.deps.random.roots, id, `rot ${node.id}`), id, record);
    if (spot === undefined) return;
    const at = spot.index === undefined ? `the record "${spot.record}"` : `entry ${spot.index} of the log "${spot.record}"`;
    this.recordDestruction(id, node, "damaged", `has ${at} damaged`);
  }

  /** `act` does the damage and returns a description of it, or undefined if it damaged nothing. */
  damageFile(id: FaultId, node: SimNode, beyond: boolean, act: () => string | undefined): void {
    const says = this.isTolerated(node, "damaged", beyond) ? act() : undefined;
    if (says === undefined) return;
    this.withDamagedFiles.add(node.id);
    this.recordDestruction(id, node, "damaged", says);
    this.deps.faultEffects.count(id);
  }

  wipe(id: FaultId, node: SimNode, beyond: boolean): void {
    if (node.up || node.disk.isEmpty || !this.mayDestroy(id, node, "wiped", beyond)) return;
    const { recorder, monitors, faultEffects } = this.deps;
    node.disk.wipe();
    this.markDestroyed(node, "wiped");
    recorder.addToDigest(digestKind.wipe, node.key, 0);
    if (recorder.tracing) recorder.record(node.id, 0, { kind: "wipe" });
    if (!node.isClient) monitors.node("onWipe", node.id);
    faultEffects.count(id);
  }

  /**
   * Crashes the node and sets its disk back to an older state. False, without any effect, when nothing would be lost or the tolerance
   * forbids it.
   */
  rollBack(id: FaultId, node: SimNode, ageUs: number, beyond: boolean, crash: () => void): boolean {
    const { loop, faultEffects } = this.deps;
    const toUs = loop.nowUs - ageUs;
    if (!node.up || node.disk.youngerThan(toUs) === 0 || !this.mayDestroy(id, node, "forgets", beyond)) return false;
    crash();
    const count = node.disk.youngerThan(toUs);
    node.disk.rollBack(toUs);
    this.recordDestruction(
      id,
      node,
      "forgets",
      `gets back an older copy of its disk, without ${formatWrites(count)} of the last ${ageUs / 1000} ms`,
    );
    faultEffects.count(id);
    return true;
  }

  private recordDestruction(id: FaultId, node: SimNode, how: Destruction, says: string): void {
    const { recorder } = this.deps;
    this.markDestroyed(node, how);
    // Damage costs nothing until it is read.
    if (!node.isClient && how === "forgets") this.deps.monitors.node("onDataLoss", node.id);
    // The length of the sentence is part of the digest, so rewording a sentence changes the digests of saved runs.
    recorder.addToDigest(digestKind.destroyed, node.key, says.length);
    if (recorder.tracing) recorder.record(node.id, 0, { kind: "disk", says, by: id });
  }

  // Tolerance

  private markDestroyed({ id, role, isClient }: SimNode, how: Destruction): void {
    if (isClient) return;
    this.destroyed[how].add(id);
    this.roles.set(id, role);
  }

  /** Whether the tolerance allows destroying this node's state. Clients' disks are not limited. */
  isTolerated(node: SimNode, how: Destruction, beyond: boolean): boolean {
    const tolerance = this.deps.tolerance();
    if (beyond || node.isClient || tolerance === undefined) return true;
    if (!coversRole(tolerance, node.role)) return false;
    const tolerated = completeTolerance(tolerance);
    const all = new Set(destructions.flatMap((one) => [...this.destroyed[one]])).add(node.id);
    const max = Math.max(...destructions.map((one) => tolerated[one]));
    return new Set(this.destroyed[how]).add(node.id).size <= tolerated[how] && all.size <= max;
  }

  /** Like `isTolerated`, and notes in the trace that a node is spared. */
  private mayDestroy(id: FaultId, node: SimNode, how: Destruction, beyond: boolean): boolean {
    if (this.isTolerated(node, how, beyond)) return true;
    const { recorder } = this.deps;
    const tolerance = this.deps.tolerance()!;
    const limit = coversRole(tolerance, node.role) ? formatServerLimit(completeTolerance(tolerance)[how]) : `no ${node.role}`;
    const says = `is spared: the protocol states that it tolerates ${limit} ${hows[how]}`;
    if (recorder.tracing) recorder.record(node.id, 0, { kind: "disk", says, by: id, isSpared: true });
    return false;
  }

  hasLostState(server: NodeId): boolean {
    return destructions.some((how) => this.destroyed[how].has(server));
  }

  /** Whether more state is lost already than `mayDestroy` would have allowed under this tolerance. */
  isBeyond(tolerance: Tolerance): boolean {
    const all = new Set(destructions.flatMap((how) => [...this.destroyed[how]]));
    return this.describeExcess(tolerance) !== undefined || all.size > Math.max(...Object.values(completeTolerance(tolerance)));
  }

  /** Which servers lost state beyond this tolerance: "1 server with a wiped disk (n2), where it tolerates 0". Undefined when none did. */
  describeExcess(tolerance: Tolerance): string | undefined {
    const tolerated = completeTolerance(tolerance);
    const found = destructions.flatMap((how) => {
      const nodes = [...this.destroyed[how]];
      const others = nodes.filter((node) => !coversRole(tolerance, this.roles.get(node)!));
      if (others.length > 0) return [`${others.join(", ")} ${hows[how]}, which it tolerates only in the role ${tolerance.role}`];
      if (nodes.length <= tolerated[how]) return [];
      return [
        `${nodes.length === 1 ? "1 server" : `${nodes.length} servers`} ${hows[how]} (${nodes.join(", ")}), where it tolerates ${tolerated[how]}`,
      ];
    });
    return found.length === 0 ? undefined : found.join("; ");
  }
}

const hows: Readonly<Record<Destruction, string>> = {
  wiped: "with a wiped disk",
  forgets: "set back to an older state",
  damaged: "with a damaged disk",
};

function formatServerLimit(servers: number): string {
  return servers === 0 ? "no server" : `at most ${servers} server${servers === 1 ? "" : "s"}`;
}

function formatWrites(count: number): string {
  return `${count} ${count === 1 ? "write" : "writes"}`;
}

/**
 * A node's disk: what the node reads, what is durable, and which unsynced writes survive after a crash.
 *
 * The fault model: a write is durable once a sync has covered it. A crash keeps or loses each unsynced write, and may tear the
 * last append to a log. Only the faults in disk-faults.ts harm synced data: a sync that lies, bit rot, a wipe, and the return to
 * an older copy. The file system of a machine decides the fate of its own unsynced writes; see hosts/machine/disk/.
 */

import type { Torn } from "../../protocol.ts";
import { TORN } from "../../protocol.ts";
import { type Cover, type DiskWrite, isJournaled, isOrdered, namesOf, withPredecessors } from "../contract/write-order.ts";
import { assertInvariant } from "../core/assert.ts";
import { finish, hashText, mix } from "../core/chance.ts";
import type { DiskFault, FaultId } from "../model/fault-target.ts";
import type { DiskContents, DiskCrash, MachineNode } from "../servers/machine.ts";

export type { DiskWrite };

/** Replaces a value that no longer matches its checksum. */
export class Damaged {
  readonly by: FaultId;

  constructor(by: FaultId) {
    this.by = by;
  }
}

interface Contents {
  readonly records: Map<string, unknown>;
  readonly logs: Map<string, (unknown | Torn)[]>;
}

function empty(): Contents {
  return { records: new Map(), logs: new Map() };
}

function logOf(contents: Contents, name: string): (unknown | Torn)[] {
  let log = contents.logs.get(name);
  if (log === undefined) {
    log = [];
    contents.logs.set(name, log);
  }
  return log;
}

function apply(contents: Contents, write: DiskWrite): void {
  switch (write.kind) {
    case "write":
      contents.records.set(write.name, write.value);
      if (write.also !== undefined) contents.records.set(write.also.name, write.also.value);
      return;
    case "append":
      logOf(contents, write.name).push(write.value);
      return;
    case "truncate": {
      const log = logOf(contents, write.name);
      if (log.length > write.length) log.length = write.length;
    }
  }
}

function copyContents({ records, logs }: Contents): Contents {
  return { records: new Map(records), logs: new Map([...logs].map(([name, log]) => [name, [...log]])) };
}

/** How many of the writes that were not synced a crash lost, and how many it tore. */
export interface Loss {
  readonly lost: number;
  readonly torn: number;
  /** The records and logs that those writes were for. Absent if there are none. */
  readonly damaged?: readonly string[];
}

/** An unsynced write, and its place among the other unsynced writes. */
interface Pending {
  readonly write: DiskWrite;
  readonly order: number;
}

/** A place on a disk: a record, or an entry of a log. */
export interface Spot {
  readonly record: string;
  readonly index?: number;
}

/**
 * `view` is what the node reads. It contains writes that are only recorded, as a handler reads its own writes at once. `pending` are the
 * writes that were applied, but not synced. A crash builds the view again from what is durable and what survives of `pending`, so writes
 * that were never applied are gone.
 */
export class SimDisk {
  private durable = empty();
  private view = empty();
  private recent: DiskWrite[] = [];
  /** Older unsynced writes by name, with their order, so that the sync of one file does not look at the writes of other files. */
  private readonly sorted = new Map<string, Pending[]>();
  private sortedCount = 0;
  private order = 0;
  /** The writes in `pending` that have a `WriteOrder`. */
  private readonly ordered = new Set<DiskWrite>();
  /** The faults that currently affect the disk: see disk-faults.ts. */
  readonly defects = new Map<FaultId, DiskFault>();
  /** True if no fault affects the disk and nothing on it is damaged, so that reads and syncs need no further checks. */
  sound = true;
  /**
   * The writes in `pending` that a sync has only pretended to make durable. `liars` has the responsible faults, and whether each
   * may exceed the tolerance.
   */
  private readonly feigned = new Set<DiskWrite>();
  readonly liars = new Map<FaultId, boolean>();
  private damaged = false;
  private isReleased = false;
  /** The writes that were unsynced when the system became ready. */
  private fromStartUp: ReadonlySet<DiskWrite> | undefined;
  /** A crash has lost data while a write of `fromStartUp` was still unsynced. */
  cutsFirstStart = false;
  /** An earlier durable state, and every write that became durable since. Kept only if a fault may set the disk back. */
  private past: { readonly start: Contents; readonly since: { readonly atUs: number; readonly write: DiskWrite }[] } | undefined;

  /** While this field is set, it collects the trace records of the writes that become durable. */
  committedRecords: number[] | undefined;

  /** The last write that was unsynced when the node sent a message. */
  private exposed: DiskWrite | undefined;

  /** The node sends a message, which may reveal its unsynced writes. */
  expose(): void {
    this.exposed = this.recent.at(-1) ?? this.exposed;
  }

  /** Whether a write from before the node's last message is still unsynced. */
  get isExposed(): boolean {
    return this.exposed !== undefined && this.pending.includes(this.exposed);
  }

  /** All unsynced writes, in order. */
  get pending(): DiskWrite[] {
    if (this.sorted.size === 0) return this.recent;
    const older = [...this.sorted.values()].flat().sort((a, b) => a.order - b.order);
    this.recent = [...older.map(({ write }) => write), ...this.recent];
    this.sorted.clear();
    this.sortedCount = 0;
    return this.recent;
  }

  private pendingOf(name: string): Pending[] {
    for (const write of this.recent) {
      const own = this.sorted.get(write.name) ?? [];
      own.push({ write, order: this.order++ });
      this.sorted.set(write.name, own);
    }
    this.sortedCount += this.recent.length;
    this.recent.length = 0;
    return this.sorted.get(name) ?? [];
  }

  read(name: string): unknown {
    return this.view.records.get(name);
  }

  log(name: string): readonly (unknown | Torn)[] {
    return logOf(this.view, name);
  }

  markStartUp(): void {
    this.fromStartUp = new Set(this.pending);
  }

  /** Makes a recorded write visible to the node. */
  applyToView(write: DiskWrite): void {
    const isValid = write.kind !== "truncate" || (Number.isInteger(write.length) && write.length >= 0);
    assertInvariant(isValid, "a log is truncated to a whole number of entries");
    apply(this.view, write);
  }

  /** The write is applied. */
  addPending(write: DiskWrite): void {
    assertInvariant(!this.isReleased, "nothing is written to a disk after its run");
    this.recent.push(write);
    if (isOrdered(write)) this.ordered.add(write);
  }

  /** The unsynced writes under these names, in order. */
  private pendingOfAll(names: ReadonlySet<string>): DiskWrite[] {
    const all: Pending[] = [];
    for (const name of names) for (const one of this.pendingOf(name)) all.push(one);
    if (names.size > 1) all.sort((a, b) => a.order - b.order);
    return all.map(({ write }) => write);
  }

  /** What a sync of this name covers, if its file system decides that, or if it includes an ordered write. */
  private covered(name: string, later: number, cover: Cover | undefined): ReadonlySet<DiskWrite> | undefined {
    const related = (): DiskWrite[] => this.pendingOfAll(new Set([name, ...[...this.ordered].flatMap(namesOf)]));
    if (cover !== undefined) return cover(this.pendingOfAll(new Set([name])), related);
    if (this.ordered.size === 0 || ![...this.ordered].some((write) => isJournaled(write) || namesOf(write).includes(name)))
      return undefined;
    const writes = related();
    const own = writes.filter((write) => write.name === name || write.also?.name === name);
    const last = own[own.length - later - 1];
    return withPredecessors(writes, (write) => write === last || isJournaled(write));
  }

  /**
   * With `name`, syncs only the writes to this record or log, except the last `later` writes, and the writes that are ordered
   * before them. If `cover` is given, it chooses the writes instead.
   */
  sync(nowUs = 0, name?: string, later = 0, cover?: Cover): void {
    assertInvariant(later >= 0 && this.sortedCount >= 0, "the counts of unsynced writes are not negative");
    if (this.unsynced === 0) return;
    if (name !== undefined) {
      const covered = this.covered(name, later, cover);
      if (covered !== undefined) {
        this.commitSome(covered, nowUs);
        return;
      }
      const own = this.pendingOf(name);
      for (const { write } of own.splice(0, own.length - later)) {
        this.commit(write, nowUs);
        this.feigned.delete(write);
        this.sortedCount--;
      }
      if (own.length === 0) this.sorted.delete(name);
      if (this.feigned.size === 0 && this.liars.size > 0) this.liars.clear();
      return;
    }
    for (const write of this.pending) this.commit(write, nowUs);
    this.pending.length = 0;
    this.clearPretended();
  }

  /**
   * Makes durable what a machine's kernel has written back by now. The write-back matters only when unsynced writes are lost, so
   * it is applied just before such a loss.
   */
  writeBack(machine: Pick<MachineNode, "writtenBack"> | undefined, nowUs: number): void {
    if (machine?.writtenBack === undefined) return;
    const honest = this.pending.filter((write) => !this.feigned.has(write));
    this.commitSome(machine.writtenBack(honest, nowUs), nowUs);
  }

  /** Like `commitAll`, without looking at the writes under other names. */
  private commitSome(writes: ReadonlySet<DiskWrite>, nowUs: number): void {
    const names = new Set([...writes].map(({ name }) => name));
    for (const write of this.pendingOfAll(names)) {
      if (!writes.has(write)) continue;
      this.commit(write, nowUs);
      this.feigned.delete(write);
      this.sortedCount--;
    }
    for (const name of names) {
      const left = this.pendingOf(name).filter(({ write }) => !writes.has(write));
      if (left.length > 0) this.sorted.set(name, left);
      else this.sorted.delete(name);
    }
    if (this.feigned.size === 0 && this.liars.size > 0) this.liars.clear();
  }

  private commitAll(covers: (write: DiskWrite) => boolean, nowUs: number): void {
    const { pending, feigned } = this;
    this.recent = [];
    for (const write of pending) {
      if (!covers(write)) {
        this.recent.push(write);
        continue;
      }
      this.commit(write, nowUs);
      feigned.delete(write);
    }
    if (feigned.size === 0) this.liars.clear();
  }

  private commit(write: DiskWrite, nowUs: number): void {
    apply(this.durable, write);
    if (write.stamp?.record !== undefined) this.committedRecords?.push(write.stamp.record);
    if (this.ordered.size > 0) this.ordered.delete(write);
    this.past?.since.push({ atUs: nowUs, write });
  }

  /** Removes unsynced entries from a log, and returns their number. */
  discard(name: string, isLost: (entry: unknown) => boolean): number {
    const all = this.pending;
    const lost = new Set(
      all.flatMap((one) => (one.kind === "append" && one.name === name && isLost(one.value) ? [one.value] : [])),
    );
    const isKept = (write: DiskWrite): boolean => write.kind !== "append" || !lost.has(write.value);
    this.recent = all.filter(isKept);
    for (const write of this.feigned) if (!isKept(write)) this.feigned.delete(write);
    if (lost.size > 0)
      this.view.logs.set(
        name,
        logOf(this.view, name).filter((entry) => !lost.has(entry)),
      );
    return lost.size;
  }

  /** A sync that reports success without making anything durable. */
  pretendSync(by: FaultId, beyond: boolean, name?: string, cover?: Cover): void {
    const covered =
      name === undefined
        ? this.pending
        : [...(this.covered(name, 0, cover) ?? this.pending.filter((write) => write.name === name))];
    if (covered.length === 0) return;
    for (const write of covered) this.feigned.add(write);
    this.liars.set(by, beyond);
  }

  private clearPretended(): void {
    // Called at every sync, and `clear` allocates a new table even for an empty set.
    if (this.feigned.size > 0) this.feigned.clear();
    if (this.liars.size > 0) this.liars.clear();
  }

  /** How many writes are only pretended to be durable. */
  get pretended(): number {
    return this.feigned.size;
  }

  /** Makes the writes that a sync had pretended to cover durable after all. */
  keepPretended(nowUs: number): void {
    this.commitAll((write) => this.feigned.has(write), nowUs);
  }

  /** The last write that was not synced, if a crash can tear it. */
  get tearable(): DiskWrite | undefined {
    const last = this.pending.at(-1);
    return last === undefined || last.kind === "truncate" || this.feigned.has(last) ? undefined : last;
  }

  /** Whether a record of this name is durable. */
  holds(name: string): boolean {
    return this.durable.records.has(name);
  }

  get unsynced(): number {
    return this.recent.length + this.sortedCount;
  }

  /** Whether nothing on the disk is durable. */
  get isEmpty(): boolean {
    if (this.durable.records.size > 0) return false;
    for (const log of this.durable.logs.values()) if (log.length > 0) return false;
    return true;
  }

  /**
   * Decides for each unsynced write whether it survives. A surviving append may be torn, if it is the last append to its log.
   * Writes that a sync only pretended to make durable are lost. `nextRandom(i)` is an unsigned 32-bit number for the i-th write.
   * `tornBy`: the fault that tears the last write. A machine's file system decides instead, through `diskCrash` and `remainsOf`.
   */
  crash(
    nextRandom: (i: number) => number,
    nowUs = 0,
    tornBy?: FaultId,
    machine?: Pick<MachineNode, "diskCrash" | "remainsOf">,
  ): Loss {
    const remainsOf = machine?.remainsOf;
    const { fromStartUp } = this;
    const isEarly = fromStartUp !== undefined && this.pending.some((write) => fromStartUp.has(write));
    let lost =
      machine?.diskCrash === undefined ? 0 : this.crashInOrder(machine.diskCrash, nextRandom, nowUs, tornBy !== undefined);
    let torn = 0;
    const damaged = new Set<string>();
    const lostRecords = new Set<string>();
    const { pending, feigned } = this;
    const files = new Map<string, { readonly first: number; readonly entries: unknown[] }>();
    for (let i = 0; i < pending.length; i++) {
      const write = pending[i]!;
      if (remainsOf !== undefined && write.kind === "append" && !feigned.has(write)) {
        const file = files.get(write.name) ?? { first: i, entries: [] };
        file.entries.push(write.value);
        files.set(write.name, file);
        continue;
      }
      if (tornBy !== undefined && i === pending.length - 1 && write.kind !== "truncate") {
        this.commit({ ...write, value: write.kind === "append" ? TORN : this.damage(tornBy) }, nowUs);
        torn++;
        damaged.add(write.name);
        continue;
      }
      const chance = nextRandom(i);
      if (chance < 0x8000_0000 || feigned.has(write)) {
        lost++;
        damaged.add(write.name);
        if (write.kind === "write") lostRecords.add(write.name);
        continue;
      }
      if (
        write.kind === "append" &&
        chance >= 0xe000_0000 &&
        !pending.some((later, j) => j > i && later.kind !== "write" && later.name === write.name)
      ) {
        this.commit({ ...write, value: TORN }, nowUs);
        torn++;
        damaged.add(write.name);
        continue;
      }
      this.commit(write, nowUs);
      // A write replaces the whole record, so the loss of an earlier write to that record has done no damage.
      if (write.kind === "write" && lostRecords.delete(write.name)) damaged.delete(write.name);
    }
    for (const [name, { first, entries }] of files) {
      const tearsLast = tornBy !== undefined && pending.at(-1)!.name === name;
      const remains = remainsOf!(entries, (i) => finish(mix(nextRandom(first), i)), tearsLast);
      for (const value of remains.entries)
        this.commit({ kind: "append", name, index: logOf(this.durable, name).length, value }, nowUs);
      lost += remains.lost;
      torn += remains.torn;
      if (remains.lost + remains.torn > 0) damaged.add(name);
    }
    pending.length = 0;
    this.ordered.clear();
    this.clearPretended();
    this.view = copyContents(this.durable);
    if (isEarly && lost + torn > 0) this.cutsFirstStart = true;
    return damaged.size === 0 ? { lost, torn } : { lost, torn, damaged: [...damaged] };
  }

  /** Commits and drops the writes that the file system decides together, and returns how many it has dropped. */
  private crashInOrder(crash: DiskCrash, nextRandom: (i: number) => number, nowUs: number, tearsLast: boolean): number {
    const writes = this.pending.filter((write) => !this.feigned.has(write));
    const fate = crash(tearsLast ? writes.slice(0, -1) : writes, (i) => nextRandom(-1 - i), tearsLast);
    if (fate === undefined) return 0;
    this.commitAll((write) => fate.kept.has(write), nowUs);
    this.recent = this.recent.filter((write) => !fate.lost.has(write));
    return fate.lost.size;
  }

  /** Forgets the writes that were only recorded: the process that made them has died before they were applied. */
  withdraw(): void {
    this.view = copyContents(this.durable);
    for (const write of this.pending) apply(this.view, write);
  }

  /** Returns the contents of the disk after the applied writes. Later writes do not change the snapshot. */
  snapshot(): DiskContents {
    const contents = copyContents(this.durable);
    for (const write of this.pending) apply(contents, write);
    return { read: (name) => contents.records.get(name), log: (name) => logOf(contents, name) };
  }

  /** Drops the disk's contents when the run is over. */
  release(): void {
    for (const { records, logs } of [this.durable, this.view]) {
      records.clear();
      logs.clear();
    }
    this.pending.length = 0;
    this.past = undefined;
    this.isReleased = true;
  }

  wipe(): void {
    this.durable = empty();
    this.view = empty();
    this.pending.length = 0;
    this.ordered.clear();
    this.clearPretended();
    this.damaged = false;
    if (this.past !== undefined) this.past = { start: empty(), since: [] };
    this.updateSound();
  }

  /** Keeps the history of durable writes from now on, for `rollBack`. */
  remember(): void {
    this.past ??= { start: copyContents(this.durable), since: [] };
  }

  /** How many writes became durable after this time. */
  youngerThan(atUs: number): number {
    return this.past?.since.filter((one) => one.atUs > atUs).length ?? 0;
  }

  /** Sets the disk back to what was durable at this time. The node must be down. */
  rollBack(toUs: number): void {
    assertInvariant(this.past !== undefined, "a disk that is set back has remembered its past");
    assertInvariant(this.unsynced === 0, "a disk is set back only after a crash has decided its unsynced writes");
    const { start, since } = this.past;
    const kept = since.filter(({ atUs }) => atUs <= toUs);
    this.durable = copyContents(start);
    for (const { write } of kept) apply(this.durable, write);
    this.past = { start, since: kept };
    this.view = copyContents(this.durable);
  }

  /**
   * Damages a durable value, in `record` or anywhere, and returns its place; undefined when there is nothing to damage. The
   * choice depends on names, so one record more or less seldom changes the choice.
   */
  rot(key: number, by: FaultId, record?: string): Spot | undefined {
    const { records, logs } = this.durable;
    const isIntact = (value: unknown): boolean => !(value instanceof Damaged);
    const matchesName = (name: string): boolean => record === undefined || name === record;
    const whole = [...records]
      .filter(([name, value]) => matchesName(name) && isIntact(value))
      .map(([name]): Spot => ({ record: name }));
    const some = [...logs]
      .filter(([name, log]) => matchesName(name) && log.some(isIntact))
      .map(([name]): Spot => ({ record: name, index: 0 }));
    const spot = pickByHash([...whole, ...some], (one) => mix(mix(key, hashText(one.record)), one.index ?? -1));
    if (spot === undefined) return undefined;
    const damaged = this.damage(by);
    if (spot.index === undefined) {
      if (this.view.records.get(spot.record) === records.get(spot.record)) this.view.records.set(spot.record, damaged);
      records.set(spot.record, damaged);
      return spot;
    }
    const log = logs.get(spot.record)!;
    const index = pickByHash(
      [...log.keys()].filter((i) => isIntact(log[i])),
      (i) => mix(mix(key, hashText(spot.record)), i),
    )!;
    const seen = logOf(this.view, spot.record);
    if (seen[index] === log[index]) seen[index] = damaged;
    log[index] = damaged;
    return { record: spot.record, index };
  }

  private damage(by: FaultId): Damaged {
    this.damaged = true;
    this.updateSound();
    return new Damaged(by);
  }

  /** Updates `sound`. To be called after `defects` has changed. */
  updateSound(): void {
    this.sound = this.defects.size === 0 && !this.damaged;
  }
}

/** The element with the smallest hash. Removing another element does not change the choice. */
function pickByHash<T>(list: readonly T[], hash: (one: T) => number): T | undefined {
  let best: T | undefined;
  let min = Number.POSITIVE_INFINITY;
  for (const one of list) {
    const own = finish(hash(one));
    if (own >= min) continue;
    min = own;
    best = one;
  }
  return best;
}

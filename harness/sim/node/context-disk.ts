/** ctx.disk: reads are immediate, writes are effects. */

import type { Disk, DiskError, Log, Torn } from "../../protocol.ts";
import { withOwnBytes } from "../contract/bytes.ts";
import { effectKind } from "../contract/effects.ts";
import type { Cover } from "../contract/write-order.ts";
import { hashText } from "../core/chance.ts";
import type { Drive } from "../servers/machine.ts";
import type { ActiveHandler } from "./active-handler.ts";
import type { ContextChecks } from "./context-checks.ts";
import type { WaitingContext } from "./context-waits.ts";
import type { DiskWrite } from "./disk.ts";
import { type DiskFaults, faultOf } from "./disk-faults.ts";
import type { SimNode } from "./node.ts";

export class ContextDisk implements Disk {
  protected readonly context: WaitingContext;
  protected readonly handler: ActiveHandler;
  protected readonly faults: DiskFaults;
  protected readonly node: SimNode;
  private readonly logs = new Map<string, ContextLog>();
  /** The records that were read or written since a restart. They are kept only in a traced run. */
  protected readonly touched: Set<string> | undefined;

  constructor(context: WaitingContext, handler: ActiveHandler, faults: DiskFaults, node: SimNode) {
    this.context = context;
    this.handler = handler;
    this.faults = faults;
    this.node = node;
    this.touched = node.incarnation > 1 && faults.isTraced ? new Set() : undefined;
  }

  read<T>(name: string): T | undefined {
    this.context.check("disk.read");
    const { disk } = this.node;
    if (!disk.sound) this.faults.checkRead(this.node, name);
    const value = disk.sound ? disk.read(name) : this.faults.checkValue(this.node, disk.read(name), name);
    if (this.touched?.has(name) === false) {
      this.touched.add(name);
      this.faults.traceRead(this.node.id, name, value);
    }
    const { staleWrites } = this.handler;
    return withOwnBytes(staleWrites === undefined ? value : staleWrites.read(this, name, value)) as T | undefined;
  }

  write(name: string, value: unknown): void {
    this.context.check("disk.write");
    this.handler.staleWrites?.write(this, name, this.node.disk.read(name));
    const hash = this.context.plain(value, `ctx.disk.write("${name}")`, "value", true);
    this.record({ kind: "write", name, value: withOwnBytes(value) }, hash);
    this.touched?.add(name);
  }

  log<Entry>(name: string): Log<Entry> {
    let log = this.logs.get(name);
    if (log === undefined) {
      log = new ContextLog(this.context, this, this.faults, this.node, name);
      this.logs.set(name, log);
    }
    return log as unknown as Log<Entry>;
  }

  sync(name?: string): void {
    this.context.check("disk.sync");
    this.handler.effects.add(effectKind.sync, name, undefined, 0, name === undefined ? 0 : hashText(name));
  }

  flush(): Promise<void> {
    return this.context.waits.flush() as Promise<void>;
  }

  record(write: DiskWrite, hash: number): void {
    if (!this.node.disk.sound && write.kind !== "truncate") this.faults.checkWrite(this.node, write.name);
    this.add(write, hash);
  }

  protected add(write: DiskWrite, hash: number): void {
    if (this.handler.effects.add(effectKind.disk, write, undefined, 0, hash)) this.node.disk.applyToView(write);
  }
}

/** The disk of an app's machine. */
export class MachineDrive extends ContextDisk implements Drive {
  readonly direct: Disk = directDisk(this.node);
  /** Its records are directories, which the machine reads and not the program. */
  protected override readonly touched = undefined;

  override record(write: DiskWrite, hash: number): void {
    this.add(write, hash);
  }

  put(write: DiskWrite, hashed: unknown): void {
    this.context.check("disk.write");
    this.add(write, this.context.plain(hashed, "a file system", "value"));
  }

  override sync(name?: string, cover?: Cover): void {
    this.context.check("disk.sync");
    this.handler.effects.add(effectKind.sync, name, cover, 0, name === undefined ? 0 : hashText(name));
  }

  lackOfSpace(name: string): Error | undefined {
    return this.node.disk.sound ? undefined : this.faults.errorFor(this.node, "full", name);
  }

  get isTraced(): boolean {
    return this.faults.isTraced;
  }

  traceRefusal(error: Error, says: string): void {
    if (this.isTraced) this.handler.effects.addRefusal(faultOf(error as DiskError), says);
  }

  syncMs(): number {
    return this.node.disk.sound ? 0 : this.faults.slownessUs(this.node) / 1000;
  }

  finishSync(name: string, later: number, cover?: Cover): void {
    this.context.check("disk.sync");
    this.handler.effects.add(effectKind.synced, name, cover, later, hashText(name));
  }

  failsSync(name: string, isLost: (entry: unknown) => boolean, path = name): boolean {
    const by = this.node.disk.sound ? undefined : this.faults.strike(this.node, "unsyncable");
    if (by !== undefined) this.handler.effects.add(effectKind.failedSync, name, { by, isLost, path }, 0, hashText(name));
    return by !== undefined;
  }
}

function directDisk(node: SimNode): Disk {
  function commit(write: DiskWrite): void {
    node.disk.applyToView(write);
    node.disk.addPending(write);
    node.disk.sync(0, write.name);
  }
  return {
    read: <T>(name: string) => node.disk.read(name) as T | undefined,
    write: (name, value) => commit({ kind: "write", name, value }),
    sync() {},
    flush: () => Promise.resolve(),
    log: <Entry>(name: string): Log<Entry> => ({
      get length() {
        return node.disk.log(name).length;
      },
      get: (index) => node.disk.log(name)[index] as Entry,
      entries: () => node.disk.log(name).slice() as Entry[],
      append: (value) => commit({ kind: "append", name, index: node.disk.log(name).length, value }),
      truncate: (length) => commit({ kind: "truncate", name, length }),
    }),
  };
}

class ContextLog implements Log {
  private readonly context: ContextChecks;
  private readonly disk: ContextDisk;
  private readonly faults: DiskFaults;
  private readonly node: SimNode;
  private readonly name: string;

  constructor(context: ContextChecks, disk: ContextDisk, faults: DiskFaults, node: SimNode, name: string) {
    this.context = context;
    this.disk = disk;
    this.faults = faults;
    this.node = node;
    this.name = name;
  }

  get length(): number {
    this.context.check("disk.log.length");
    return this.node.disk.log(this.name).length;
  }

  get(index: number): unknown | Torn | undefined {
    this.context.check("disk.log.get");
    const { disk } = this.node;
    if (disk.sound) return withOwnBytes(disk.log(this.name)[index]);
    this.faults.checkRead(this.node, this.name);
    return withOwnBytes(this.faults.checkValue(this.node, disk.log(this.name)[index], this.name, index));
  }

  entries(): (unknown | Torn)[] {
    this.context.check("disk.log.entries");
    const { disk } = this.node;
    if (disk.sound) return disk.log(this.name).map(withOwnBytes);
    this.faults.checkRead(this.node, this.name);
    return disk.log(this.name).map((entry, i) => withOwnBytes(this.faults.checkValue(this.node, entry, this.name, i)));
  }

  append(entry: unknown): void {
    this.context.check("disk.log.append");
    const hash = this.context.plain(entry, `ctx.disk.log("${this.name}").append`, "entry", true);
    const value = withOwnBytes(entry);
    this.disk.record({ kind: "append", name: this.name, index: this.node.disk.log(this.name).length, value }, hash);
  }

  truncate(length: number): void {
    this.context.check("disk.log.truncate");
    if (!(Number.isSafeInteger(length) && length >= 0)) {
      const sentence = `called ctx.disk.log("${this.name}").truncate(${length}); expected how many entries to keep, 0 or more`;
      this.context.refuse(sentence, "wrong-call", { call: "ctx.disk.log.truncate", log: this.name, length });
    }
    this.disk.record({ kind: "truncate", name: this.name, length }, length);
  }
}

/**
 * The completion events of a context of asynchronous I/O (struct aio_ring). The ring is in the program's memory, where libaio looks whether
 * it is empty, and some programs take events without a system call. So the kernel owns the tail, and reads the head before each use.
 */

import { AIO_RING_MAGIC } from "../../syscalls/abi/aio.ts";
import { PROT_READ, PROT_WRITE } from "../../syscalls/abi/memory.ts";
import { integers } from "../../syscalls/abi/structures.ts";
import type { AddressSpace } from "../memory/address-space.ts";
import { pageEnd } from "../memory/layout.ts";
import type { Backing } from "../memory/regions.ts";

/** The size of a struct io_event, and also that of the header. */
const eventBytes = 32;
const offsets = { head: 8, tail: 12 };

export class Ring {
  /** Also the id of its context. */
  readonly address: number;
  /** One slot stays empty, so that a full ring differs from an empty one. */
  readonly capacity: number;
  private readonly space: AddressSpace;
  private readonly backing: Backing = { name: "/[aio] (deleted)" };
  private readonly bytes: number;
  private readonly slots: number;
  private head = 0;
  private tail = 0;

  /** Maps whole pages with room for at least `minSlots`. */
  constructor(space: AddressSpace, minSlots: number) {
    this.space = space;
    this.bytes = pageEnd((1 + minSlots) * eventBytes);
    this.slots = this.bytes / eventBytes - 1;
    this.capacity = this.slots - 1;
    const start = space.findFree(this.bytes);
    this.address = start;
    space.map({
      start,
      end: start + this.bytes,
      protection: PROT_READ | PROT_WRITE,
      isShared: false,
      backing: this.backing,
      offset: 0,
    });
    space.write(start, integers(0, this.slots, 0, 0, AIO_RING_MAGIC, 1, 0, eventBytes));
  }

  /** False once the program has unmapped or protected a part of it, or has ended. */
  get isMapped(): boolean {
    const region = this.space.users > 0 ? this.space.regions.at(this.address) : undefined;
    return region?.backing === this.backing && region.end >= this.address + this.bytes && (region.protection & PROT_WRITE) !== 0;
  }

  /** How many events it has, unless the program has taken some since `refresh`. */
  get count(): number {
    return (this.tail - this.head + this.slots) % this.slots;
  }

  /** Takes note of the events that the program has taken by itself. @throws Failure EFAULT */
  refresh(): void {
    this.head = this.space.read(this.address + offsets.head, 4).readUInt32LE() % this.slots;
  }

  /** Adds a struct io_event. */
  add(event: Buffer): void {
    if (!this.isMapped) return;
    this.space.write(this.addressOf(this.tail), event);
    this.tail = (this.tail + 1) % this.slots;
    this.space.write(this.address + offsets.tail, integers(this.tail));
  }

  /** Moves up to `max` events to the array at `to`, after the `skipped` that it has already. Returns their number. @throws Failure EFAULT */
  take(to: number, skipped: number, max: number): number {
    this.refresh();
    const count = Math.min(max, this.count);
    if (count === 0) return 0;
    const untilEnd = Math.min(count, this.slots - this.head);
    const first = this.space.read(this.addressOf(this.head), untilEnd * eventBytes);
    const wrapped = this.space.read(this.addressOf(0), (count - untilEnd) * eventBytes);
    this.space.write(to + skipped * eventBytes, Buffer.concat([first, wrapped]));
    this.head = (this.head + count) % this.slots;
    this.space.write(this.address + offsets.head, integers(this.head));
    return count;
  }

  unmap(): void {
    if (this.isMapped) this.space.unmap(this.address, this.address + this.bytes);
  }

  private addressOf(slot: number): number {
    return this.address + (1 + slot) * eventBytes;
  }
}

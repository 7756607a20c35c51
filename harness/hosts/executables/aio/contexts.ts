/** The contexts of asynchronous I/O, and their requests in flight. See io_setup(2). */

import type { Iocb } from "../../syscalls/abi/aio.ts";
import { words } from "../../syscalls/abi/structures.ts";
import { fail } from "../../syscalls/failure.ts";
import type { Kernel } from "../../syscalls/kernel.ts";
import type { OpenFile } from "../../syscalls/open-file.ts";
import type { EventCounter } from "../../syscalls/polling/eventfd.ts";
import type { AddressSpace } from "../memory/address-space.ts";
import { Ring } from "./ring.ts";

/** The default of fs.aio-max-nr, which limits the sum over all contexts of a machine. */
const maxRequests = 65_536;

/** A request that was submitted, and has not completed. It keeps its files open. */
export interface Request {
  readonly iocb: Iocb;
  readonly file: OpenFile;
  readonly counter: EventCounter | undefined;
  /** Set while a transfer waits for the device: makes it at once. */
  transfer?: (() => void) | undefined;
  /** Set while it can be cancelled. */
  cancel?: (() => void) | undefined;
}

export class Context {
  readonly space: AddressSpace;
  readonly ring: Ring;
  /** What the program has asked for. The ring is larger. */
  readonly size: number;
  readonly requests = new Set<Request>();
  isDestroyed = false;

  constructor(space: AddressSpace, size: number, cpus: number) {
    this.space = space;
    this.size = size;
    // As in Linux, whose processors may each keep some slots for themselves.
    this.ring = new Ring(space, 2 * Math.max(size, 4 * cpus) + 2);
  }

  /** @throws Failure EAGAIN if the ring might have no room for the event of another request */
  checkRoom(): void {
    const { ring, requests } = this;
    if (requests.size + ring.count < ring.capacity) return;
    ring.refresh();
    if (requests.size + ring.count >= ring.capacity) fail("EAGAIN");
  }

  add(request: Request): void {
    this.requests.add(request);
    request.file.references++;
  }

  /** `result`: what the ordinary system call would return. */
  complete(request: Request, result: number): void {
    const { iocb, file, counter } = request;
    this.requests.delete(request);
    this.ring.add(Buffer.concat([iocb.data, words(iocb.address, result, 0)]));
    counter?.increment();
    file.release();
  }
}

/** All contexts of a kernel. A part of it. */
export class Contexts {
  private readonly all = new Set<Context>();
  private readonly kernel: Kernel;

  constructor(kernel: Kernel) {
    this.kernel = kernel;
  }

  /** @throws Failure EAGAIN */
  create(space: AddressSpace, size: number): Context {
    if ([...this.all].reduce((sum, context) => sum + context.size, size) > maxRequests) fail("EAGAIN");
    const context = new Context(space, size, this.kernel.cpus);
    this.all.add(context);
    return context;
  }

  /** The child of a fork has none of its parent's. @throws Failure EINVAL */
  get(space: AddressSpace, id: number): Context {
    for (const context of this.all)
      if (context.space === space && context.ring.address === id && context.ring.isMapped) return context;
    return fail("EINVAL");
  }

  /** Cancels the requests that allow it. The others go on. */
  destroy(context: Context): void {
    this.all.delete(context);
    context.isDestroyed = true;
    context.ring.unmap();
    for (const request of context.requests) request.cancel?.();
  }

  /** Call it before a process leaves its address space. Linux then waits for its transfers, so here they are made at once. */
  onLeave(space: AddressSpace): void {
    for (const context of this.all) {
      if (context.space !== space || space.users > 1) continue;
      for (const request of context.requests) request.transfer?.();
      this.destroy(context);
    }
  }
}

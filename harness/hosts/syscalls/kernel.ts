/** What all processes of one start of a program share. The kernel ends with that program. */

import { createHash } from "node:crypto";
import { defaultCpus, type ProcessHost } from "../machine/process.ts";
import { Clock } from "./clock.ts";
import type { Container } from "./container.ts";
import { MissingFeatures, type MissingOptions } from "./exits/missing.ts";
import { type ErrorName, fail } from "./failure.ts";

export interface KernelOptions extends MissingOptions {
  /** How many processors programs see. */
  readonly cpus?: number | undefined;
  /** See `bootNs` of Clock. Default: 0. */
  readonly bootNs?: number;
  readonly container?: Container | undefined;
}

/** With `isShared`, the containers of a pod have one instance, which keeps the kernel of the first. It may use only that kernel's machine. */
type Part<T> = (new (kernel: Kernel) => T) & { readonly isShared?: boolean };

export class Kernel {
  readonly host: ProcessHost;
  readonly clock: Clock;
  readonly missing: MissingFeatures;
  readonly cpus: number;
  readonly container: Container | undefined;
  /** A random number that differs between any two kernels. */
  readonly secret: number;
  /** Called before the programs run, for state that changes without a callback. */
  readonly pollers = new Set<() => void>();
  hasListened = false;
  /** The processes that have called `listen`. */
  readonly listeners = new WeakSet<object>();
  private readonly parts = new Map<Part<unknown>, unknown>();

  constructor(host: ProcessHost, options: KernelOptions) {
    this.host = host;
    this.container = options.container;
    this.clock = new Clock(host, options.bootNs ?? 0);
    this.missing = new MissingFeatures(options);
    this.cpus = options.cpus ?? defaultCpus;
    this.secret = host.draw() * 2 ** 20 + (host.draw() >>> 12);
  }

  get hostname(): string {
    return this.container?.hostname ?? this.host.id;
  }

  /** The time since the machine started. */
  get nowMs(): number {
    return this.clock.nowMs;
  }

  /** The kernel's one instance of a class, such as the table of file locks. It is created when it is first needed. */
  part<T>(kind: Part<T>): T {
    let part = this.parts.get(kind) as T | undefined;
    if (part === undefined) {
      const shared = kind.isShared === true ? this.container?.sandbox?.parts : undefined;
      part = (shared?.get(kind) as T | undefined) ?? new kind(this);
      shared?.set(kind, part);
      this.parts.set(kind, part);
    }
    return part;
  }

  /** Brings the clocks, the timers and the sockets up to date. Call it whenever the machine lets the programs run. */
  update(): void {
    this.clock.update();
    this.clock.runDueTimers();
    if (this.pollers.size === 0) return;
    for (const poll of this.pollers) poll();
  }

  /** Makes a choice that Linux leaves open. Returns a number in 0..count-1 that follows the seed. */
  choose(count: number): number {
    return count < 2 ? 0 : this.host.draw() % count;
  }

  randomBytes(length: number): Buffer {
    return createHash("shake128", { outputLength: length }).update(`${this.secret} ${this.nowMs} ${this.host.draw()}`).digest();
  }

  /** Called when a process begins to wait for requests. */
  onListen(): void {
    this.hasListened = true;
    this.missing.onListen(this.nowMs);
  }

  /** Like `unsupported`, for a feature that is absent on purpose. `tid`: the thread that has asked for it. */
  absent(tid: number, what: string, error: ErrorName): never {
    this.missing.absent.record({ what, error, tid, atMs: this.nowMs });
    return fail(error);
  }

  /**
   * Fails the call, and remembers that in case the program dies of it. `what` comes from the table of calls: see support.ts.
   * `isProbe`: real systems may refuse it too, as file systems and devices do with EOPNOTSUPP.
   */
  unsupported(what: string, error: ErrorName = "ENOSYS", isProbe = error === "EOPNOTSUPP"): never {
    this.missing.record(what, this.nowMs, isProbe);
    return fail(error);
  }
}

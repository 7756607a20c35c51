/** One running PostgreSQL: it starts backends, gives them their input, and wakes those whose wait is over. */

import { message, query } from "../../../common/postgres-wire.ts";
import { type Backend, type BackendWait, type Engine, exited, type ForkPoint, newBackend, type Surroundings } from "./engine.ts";
import { Memory, type Snapshot } from "./memory.ts";
import { implicitRoleSuffix } from "./roles.ts";
import { SharedMemory } from "./shared-memory.ts";
import type { ProcessGroup } from "./turns.ts";

/** Who hears what a backend does. */
export interface Listener {
  said(bytes: Buffer): void;
  waits(wait: BackendWait): void;
  /** It has handled all its input. */
  done(): void;
  ended(): void;
}

/** A server that has started and has no clients, from which any number of runs can begin. It is plain data. */
export interface Started {
  readonly point: ForkPoint;
  readonly shared: Snapshot;
  readonly spares: readonly Backend[];
  /** The memory below this address never changes. */
  readonly constantsEnd: number;
}

const firstPid = 100_000;
const [sync, flush] = [message("S"), message("H")];
/** Values of GucContext and GucSource. */
const [superuserBackend, byClient, byOverride] = [3, 9, 10];
/** ReadyForQuery outside a transaction. */
const idle = message("Z", "I");

export class Postmaster {
  private readonly engine: Engine;
  private readonly surroundings: Surroundings;
  private readonly group: ProcessGroup = { shared: undefined, parked: undefined, processes: new Set() };
  private readonly listeners = new Map<Backend, Listener>();
  /** Those that wait, in the order in which they began to. */
  private readonly waiting = new Set<Backend>();
  private readonly inTransaction = new Set<Backend>();
  /** Those that have had input since they last reported being idle. This includes implicit transactions. */
  private readonly busy = new Set<Backend>();
  private readonly slots = new Map<Backend, number>();
  /** Backends that were started ahead, because a start takes as long as twenty statements. Their output is their greeting. */
  private readonly spares: Backend[] = [];
  private point!: ForkPoint;
  private nextPid = firstPid + 1;

  /** Goes on from `started`, or else needs `boot`. */
  constructor(engine: Engine, surroundings: Omit<Surroundings, "signal" | "tableNames">, started?: Started) {
    this.engine = engine;
    this.surroundings = { ...surroundings, tableNames: new Map(), signal: (pid, signal) => this.signal(pid, signal) };
    if (started === undefined) return;
    this.point = started.point;
    this.group.shared = new SharedMemory(engine.memory, started.point.layout);
    this.group.parked = started.shared;
    engine.turns.constantsEnd = started.constantsEnd;
    for (const { pid, descriptors, saved, output } of started.spares) {
      const spare = { ...newBackend(pid, descriptors), saved, output: [...output] };
      this.spares.push(spare);
      this.group.processes.add(spare);
      this.nextPid = pid + 1;
    }
  }

  /** Starts from the files, with recovery if need be. This first process serves no client. @throws `exited` or `panicked` */
  boot(): void {
    const first = newBackend(firstPid);
    const { files } = this.surroundings;
    if (files.find("postmaster.pid") !== undefined) files.remove("postmaster.pid");
    this.select(first);
    this.engine.turns.begin(first, this.engine.cold, () =>
      this.engine.boot(first.pid, (point) => {
        this.point = point;
        this.group.shared = new SharedMemory(this.engine.memory, point.layout);
      }),
    );
  }

  /** Starts `count` spare backends, lets each run `warmUp` to fill its caches, and keeps the whole state. */
  freeze(count: number, warmUp: string): Started {
    const { turns } = this.engine;
    const spares = Array.from({ length: count }, () => this.fork()).filter((one) => this.group.processes.has(one));
    for (const spare of spares) {
      const greeting = spare.output.splice(0);
      spare.input = query(warmUp);
      this.run(spare, () => this.engine.serve());
      spare.output.splice(0, spare.output.length, ...greeting);
      spare.tables.clear();
    }
    turns.saveLoaded();
    return {
      point: this.point,
      shared: Memory.detached(turns.copyShared()),
      spares: spares.map((spare) => ({ ...spare, saved: Memory.detached(spare.saved!) })),
      constantsEnd: turns.constantsEnd,
    };
  }

  stop(): void {
    this.engine.turns.forget(this.group);
    this.listeners.clear();
    this.waiting.clear();
  }

  /** Gives a client a backend. It takes the settings, and becomes the user if that role exists. Any other user is the superuser. */
  connect(user: string, settings: readonly (readonly [string, string])[], listen: (backend: Backend) => Listener): void {
    const { engine } = this;
    const { exports } = engine;
    const backend = this.spares.shift() ?? this.fork();
    this.listeners.set(backend, listen(backend));
    if (this.group.processes.has(backend) && backend.wait === undefined) {
      backend.input = sync;
      this.run(backend, () => {
        exports.StartTransactionCommand();
        for (const [name, value] of settings)
          exports.SetConfigOption(engine.newText(name), engine.newText(value), superuserBackend, byClient);
        const hasRole = (name: string): boolean => exports.get_role_oid(engine.newText(name), 1) !== 0;
        if (hasRole(user) && !hasRole(user + implicitRoleSuffix))
          exports.SetConfigOption(engine.newText("session_authorization"), engine.newText(user), superuserBackend, byOverride);
        exports.CommitTransactionCommand();
        engine.serve();
      });
    }
    this.report(backend);
  }

  /** Changes a setting of an idle backend so that neither RESET nor a rollback undoes it. */
  setDefault(backend: Backend, name: string, value: string): void {
    const { engine } = this;
    this.run(backend, () =>
      engine.exports.SetConfigOption(engine.newText(name), engine.newText(value), superuserBackend, byOverride),
    );
  }

  /** Whether a backend can take input: it is idle, or in the middle of COPY. */
  isReady(backend: Backend): boolean {
    return this.listeners.has(backend) && (backend.wait === undefined || backend.wait.forInput);
  }

  /** Gives whole messages to a backend that is ready. `takesLocks` is a guess, on which only the speed depends. */
  feed(backend: Backend, bytes: Buffer, takesLocks: boolean): void {
    backend.input = Buffer.concat([backend.input, bytes]);
    this.busy.add(backend);
    const othersHoldLocks = this.inTransaction.size > Number(this.inTransaction.has(backend));
    if (backend.wait === undefined) this.run(backend, () => this.engine.serve(), takesLocks && othersHoldLocks);
    else this.resume(backend);
    this.report(backend);
  }

  signal(pid: number, signal: NonNullable<Backend["signal"]>): boolean {
    const backend = [...this.listeners.keys(), ...this.spares].find((one) => one.pid === pid);
    if (backend === undefined) return false;
    // A request to cancel means nothing to an idle backend.
    if (signal === "terminate") backend.signal = signal;
    else if (backend.wait !== undefined) backend.signal ??= signal;
    return true;
  }

  get walPosition(): number {
    this.engine.turns.enter(this.group);
    return this.group.shared!.walPosition;
  }

  /** Makes switching between backends faster from now on. It changes the digest of the run. */
  skipFreeMemory(): void {
    this.group.skipsFreeMemory = true;
  }

  /** The file nodes of the logged tables and sequences that may read differently than at the last call. */
  takeChangedFiles(): ReadonlySet<number> {
    this.engine.turns.enter(this.group);
    const isIdle = this.busy.size === 0 && this.waiting.size === 0;
    return this.surroundings.files.changes.take(this.engine.memory, this.point.layout.buffers, isIdle);
  }

  /** When the next timer of a backend is due, by the stopwatch. */
  get nextMs(): number {
    let nextMs = Number.POSITIVE_INFINITY;
    for (const { alarmMs, wait } of this.listeners.keys())
      if (!wait?.forInput) nextMs = Math.min(nextMs, alarmMs ?? nextMs, wait?.untilMs ?? nextMs);
    return nextMs;
  }

  /** Lets one backend go on that has a reason to. False if there is none. */
  wakeOne(): boolean {
    const { engine } = this;
    engine.turns.enter(this.group);
    const now = this.surroundings.elapsed();
    const isDue = (ms: number | undefined): boolean => ms !== undefined && ms <= now;
    const isInterrupted = (one: Backend): boolean => one.signal !== undefined || isDue(one.alarmMs) || this.isSignalled(one);
    for (const backend of this.waiting) {
      const { forInput, latch, untilMs } = backend.wait!;
      const isOver = isInterrupted(backend) || isDue(untilMs) || (latch !== undefined && engine.memory.int(latch) !== 0);
      if (forInput || !isOver) continue;
      this.resume(backend);
      this.report(backend);
      return true;
    }
    const backend = [...this.listeners.keys(), ...this.spares].find((one) => one.wait === undefined && isInterrupted(one));
    if (backend === undefined) return false;
    // Notifications are sent only from the main loop, and a Flush leads there without any other effect.
    if (this.isSignalled(backend) && !this.inTransaction.has(backend)) backend.input = flush;
    this.run(backend, () => {
      engine.takeSignals();
      engine.exports.procsignal_sigusr1_handler(0);
      if (engine.get("InterruptPending") !== 0) engine.exports.ProcessInterrupts();
      engine.serve();
    });
    this.report(backend);
    return true;
  }

  private isSignalled(backend: Backend): boolean {
    const slot = this.slots.get(backend) ?? this.group.shared!.signalSlot(backend.pid);
    if (slot === undefined) return false;
    this.slots.set(backend, slot);
    return this.group.shared!.isSignalled(slot);
  }

  private fork(): Backend {
    const backend = newBackend(this.nextPid++, this.point.descriptors);
    const { engine } = this;
    this.group.processes.add(backend);
    const work = (): void => engine.asBackend(() => engine.startBackend(backend.pid));
    this.attempt(backend, () => engine.turns.fork(backend, engine.cold, this.point.prefix, work));
    return backend;
  }

  private run(backend: Backend, work: () => void, mayWait = false): void {
    this.attempt(backend, () => this.engine.turns.run(backend, () => this.engine.asBackend(work), mayWait));
  }

  private resume(backend: Backend): void {
    this.attempt(backend, () => this.engine.turns.resume(backend));
  }

  private select(backend: Backend): void {
    this.engine.turns.enter(this.group);
    this.engine.backend = backend;
    this.engine.surroundings = this.surroundings;
  }

  private attempt(backend: Backend, turn: () => boolean): void {
    this.select(backend);
    this.waiting.delete(backend);
    backend.wait = undefined;
    try {
      if (!turn()) this.waiting.add(backend);
    } catch (thrown) {
      if (thrown !== exited) throw thrown;
      this.group.processes.delete(backend);
      this.slots.delete(backend);
      this.busy.delete(backend);
      this.inTransaction.delete(backend);
      if (this.spares.includes(backend)) this.spares.splice(this.spares.indexOf(backend), 1);
    }
  }

  private report(backend: Backend): void {
    const listener = this.listeners.get(backend);
    if (listener === undefined) return;
    const said = Buffer.concat(backend.output.splice(0));
    if (said.length > 0) {
      if (said.subarray(-idle.length).equals(idle)) {
        this.inTransaction.delete(backend);
        this.busy.delete(backend);
      } else if (said.at(-idle.length) === idle[0]) this.inTransaction.add(backend);
      listener.said(said);
    }
    if (!this.group.processes.has(backend)) {
      this.listeners.delete(backend);
      listener.ended();
    } else if (backend.wait === undefined) listener.done();
    else listener.waits(backend.wait);
  }
}

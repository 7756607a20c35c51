/** One process on a simulated machine, from start to exit. The simulated builtins are built on it. */

import { AsyncResource } from "node:async_hooks";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { MachineEvent, Statement } from "../../sim/model/trace.ts";
import { drain } from "../../sim/tasks/drain.ts";
import type { ApiResponse } from "../common/api-client/http.ts";
import type { NodeHost } from "../common/maelstrom/node.ts";
import type { Store } from "../common/store.ts";
import type { Files } from "../machine/disk/files.ts";
import type { EventLoop, Task } from "../machine/loop.ts";
import type { Destination } from "../machine/network/addressing.ts";
import type { Connection, TcpStack } from "../machine/network/tcp.ts";
import type { UdpStack } from "../machine/network/udp.ts";
import { StandardInput } from "./builtins/standard-input.ts";
import { observe } from "./diagnostics/observations.ts";
import type { DirectedStart, StartWatcher } from "./directed-starts.ts";
import type { FailureTracker } from "./fault-errors.ts";
import { lineToKeep } from "./places.ts";
import { Polls } from "./polls.ts";

/** Stands between a socket that a program has opened and its connection. It calls `run` at once or later, and keeps the order. */
export interface Tap {
  send(bytes: Buffer, run: () => void): void;
  /** `run` gets the request that the bytes are for. */
  receive(bytes: Buffer, run: (request: string | undefined) => void): void;
  /** Sends what it still holds. */
  flush(): void;
}

/** What machines report to the instruments of a run of the workload `api`: see hosts/apps/instruments/instruments.ts. */
export interface InstrumentHooks {
  /** The nodes that an operation starts, instead of the beginning of the run. */
  readonly directedStarts: ReadonlyMap<string, DirectedStart>;
  /** Starts one of them for the client's current operation, and waits until it is up or has failed. */
  startNode(client: string, node: string, watcher: Omit<StartWatcher, "stepCount">): Promise<ApiResponse>;
  wallClockUs(node: string): number;
  started(proc: AppProcess): void;
  /** A client begins a request. Returns whether that may take much longer than usual. */
  began(client: string): boolean;
  /** Does `work` for the request that last sent something on this incoming connection. */
  asSender(connection: Connection, work: () => void): void;
  timer(proc: AppProcess, ms: number, run: () => void, isInterval: boolean): Task;
  tap(proc: AppProcess, connection: Connection): Tap;
  /** Returns the statement with the request or job that made it. */
  statement(node: string, statement: Statement): Statement;
  /** The running process ends an HTTP response. */
  responded(): void;
  touchedFile(path: string, how: "reads" | "writes"): void;
  addStore(proc: AppProcess, name: string, store: Store): void;
  /** What the instruments want done inside a handler of this node. */
  takeWork(node: string): readonly (() => void)[];
}

/** What a process may use of its machine. */
export interface Host {
  readonly id: string;
  readonly isClient: boolean;
  /** Only on servers, in runs of the workload `api`. */
  readonly instruments?: InstrumentHooks | undefined;
  /** In the trace, what happens next follows from this record. */
  continues?(record: number): void;
  /** Resolves a host name to a node; undefined if there is no such host. */
  resolve(host: string, port?: number): string | undefined;
  /** The address that a host name has now. */
  lookUp(name: string): string | undefined;
  /** Where a connection leads; undefined if there is no such host. */
  route(host: string, port: number): Destination | undefined;
  /** A machine's IP address, as programs see it. */
  address(id: string): string;
  /** See `ProcessHost`. */
  hasRealTls?(id: string, name?: string): boolean;
  /** See `ProcessHost`. */
  isReleased?(address: string): boolean;
  /** Stopwatch, in ms. */
  elapsed(): number;
  /** Wall clock, in ms since 1970. */
  now(): number;
  /** Uniform in 0..2^32-1. */
  draw(): number;
  readonly files: Files;
  readonly tcp: TcpStack;
  readonly udp: UdpStack;
  /** A line for the run's log. `event`: the same as data. */
  log(message: string, event?: MachineEvent): void;
  /** A line that the program prints. */
  print(line: string): void;
  /** States a fact in the program's terms. Stories show it, and selectors and invariants use it. */
  state(what: string, data?: object): void;
  /** Like `state`, for a fact that the app's file declares. It also counts as a goal. */
  stateDeclared(name: string, data: object): void;
  /** Like `state`, for a call on a file, such as "syncs log". */
  calledOnFile(what: string): void;
  /** States that an HTTP request, such as "GET /notes", got a response. */
  answered(request: string, status: number, body?: object): void;
  /** States what a database did. */
  statement(statement: Statement): void;
  /** Turns a line into the facts that the app's file finds in it. */
  match(line: () => string): void;
  /** The process has left the simulation: the run cannot be repeated. */
  escaped(error: Error): void;
  /** The process has ended by itself. */
  exited(proc: AppProcess, code: number, error?: unknown): void;
}

/** The simulated SQLite. Unlike other databases, it runs inside the process that uses it. */
export interface EmbeddedSqlite {
  /** Makes a process's own copy of `node:sqlite`, or of the replacement for a driver's native code. */
  makeDriver(proc: AppProcess, driver: "node:sqlite" | "better-sqlite3" | "sqlite3" | "libsql"): object;
  /** Responds to a request by which `login` or a flow runs SQL in this process. Returns false for any other request. */
  handleRequest(proc: AppProcess, request: IncomingMessage, response: ServerResponse): boolean;
}

/** Thrown by `process.exit`, so that the code after the call does not run. */
export const exit = Symbol("process.exit");

export class AppProcess {
  readonly host: Host;
  readonly loop: EventLoop;
  readonly polls = new Polls(() => this.host.elapsed());
  readonly env: Readonly<Record<string, string>>;
  readonly startedMs: number;
  /** Process id. */
  readonly pid: number;
  /** Undefined if its program cannot use SQLite. */
  readonly sqlite: EmbeddedSqlite | undefined;
  dead = false;
  /** How many modules it has loaded. */
  modules = 0;
  /** The paths of the modules that are in the middle of their top-level code, the innermost last. */
  readonly evaluating: string[] = [];
  /** Whether it has ever listened on a TCP port or, as a Maelstrom node, sent a message. */
  hasListened = false;
  /** Called when one of its servers has begun to listen. */
  onListening: (port: number) => void = () => {};
  /** True until its entry has been evaluated, with every top-level `await`. */
  isLoading = true;
  /** Its open servers and sockets. Each says whether it keeps the process alive just now. */
  readonly handles = new Set<() => boolean>();
  readonly input = new StandardInput();
  /** Takes what the program writes to descriptor 1. */
  writeOutput: (bytes: Buffer) => void = (bytes) => this.print(bytes.toString());
  /** Emits an event on the program's `process`. Returns true if it has a listener for it. */
  emit: (event: string, ...args: unknown[]) => boolean = () => false;
  /** The program's `process.emitWarning`. */
  warn: (message: string, type: string, code?: string) => void = () => {};
  /** Whether Node's own warnings, such as that of many listeners, are printed. They mean nothing to a page. */
  showsWarningsOfNode = true;
  /** The program's `process.exitCode`. */
  exitCode: () => number | undefined = () => undefined;
  private isLeaving = false;
  /** System calls that the thread pool has been given, and has not made yet. */
  private readonly pool = new Set<() => void>();
  /** The globals of the program, by name. */
  globals: Readonly<Record<string, unknown>> = {};
  /** What `runNode` finds there. */
  nodeHost: NodeHost | undefined = undefined;
  /** Own properties of its globalThis. */
  readonly published = new Map<PropertyKey, unknown>();
  /** Called with an uncaught error. Returns true if the program has a listener for it. */
  uncaught: (error: unknown, isRejection: boolean) => boolean = () => false;
  /** Called after each piece of program code, once its ticks and microtasks have run. */
  afterAct: (() => void) | undefined = undefined;
  /** The user's source line that scheduled the current work, if the work was deferred. */
  origin: string | undefined = undefined;
  /** Where the program opened the socket that has failed or ended in the current turn. */
  failedSocket: { readonly stack?: unknown } | undefined = undefined;
  /** Undefined if no fault can reach it, as in a setup. */
  failures: FailureTracker | undefined = undefined;
  /** Whether callbacks carry their asynchronous context. That costs time, so it begins with the first AsyncLocalStorage. */
  hasContexts = false;
  /** Whether the callback of a timer is an event of its own in stories, as an election timeout is. Otherwise it continues a request. */
  hasIndependentTimers = false;
  /** Called with the path of each call of node:fs, before it is looked up. */
  beforeFileCall: (path: string) => void = () => {};
  /** If set, each read of a whole Blob waits for the promise that it returns. */
  beforeBlobRead: ((bytes: number) => Promise<void>) | undefined = undefined;
  /** Called when the program asks for a file that is not there. */
  missed: (path: string, isNeeded: boolean) => void = () => {};

  constructor(
    host: Host,
    loop: EventLoop,
    env: Readonly<Record<string, string>>,
    pid: number,
    sqlite: EmbeddedSqlite | undefined,
  ) {
    this.host = host;
    this.loop = loop;
    this.env = env;
    this.pid = pid;
    this.sqlite = sqlite;
    this.startedMs = host.elapsed();
  }

  /** Calls `run` later, in a turn of the event loop of its own. */
  after(ms: number, run: () => void): Task {
    return this.schedule(ms, this.inContext(run));
  }

  /** Like `after`, for a function that carries its asynchronous context itself. */
  schedule(ms: number, run: () => void, isInterval = false): Task {
    return this.host.instruments?.timer(this, ms, run, isInterval) ?? this.loop.after(ms, run);
  }

  /** Returns a function that calls `run` in the asynchronous context of this moment. */
  inContext<Args extends unknown[]>(run: (...args: Args) => void): (...args: Args) => void {
    if (!this.hasContexts) return run;
    const resource = new AsyncResource("seedquake");
    return (...args) => resource.runInAsyncScope(run, undefined, ...args);
  }

  /** Writes to the standard output. */
  print(text: string): void {
    if (!this.dead) for (const line of withoutStacks(text).replace(/\n$/, "").split("\n")) this.host.print(line);
  }

  /** Calls `run` after a short random delay, to simulate the thread pool. */
  soon(run: () => void): void {
    const origin = lineToKeep() ?? this.origin;
    this.after(
      0.05 + (this.host.draw() % 500) / 1000,
      origin === undefined
        ? run
        : () => {
            this.origin = origin;
            run();
            this.origin = undefined;
          },
    );
  }

  /**
   * Makes a system call in the thread pool, and passes its result to `done`. A slow sync delays only that. The call is made even if the
   * process exits first, as Node waits for its threads.
   */
  inPool<T>(call: () => T, done: (result: T) => void): void {
    const job = (): void => void call();
    this.pool.add(job);
    this.soon(() => {
      this.pool.delete(job);
      const { result, slow } = this.host.files.withoutWaiting(call);
      if (slow === undefined) done(result);
      else
        this.after(slow.ms, () => {
          slow.finish();
          done(result);
        });
    });
  }

  /** Whether anything is left that the process waits for. */
  get isAlive(): boolean {
    if (this.loop.isAlive) return true;
    for (const keepsAlive of this.handles) if (keepsAlive()) return true;
    return false;
  }

  /** Ends a process that has nothing left to do, unless a listener for `beforeExit` gives it more. */
  endIfIdle(): void {
    if (this.dead || this.isAlive) return;
    this.act(() => this.emit("beforeExit", this.exitCode() ?? 0));
    // Node's code for a top-level await that never settles is 13.
    if (!this.isAlive) this.act(() => this.leave(this.exitCode() ?? (this.isLoading ? 13 : 0)));
  }

  /** Ends the process in order: its `exit` listeners run, and may change the code. `error`: what it dies of. */
  leave(code: number, error?: unknown): void {
    if (this.dead) return;
    const before = this.exitCode();
    if (!this.isLeaving) {
      this.isLeaving = true;
      this.attempt(() => this.emit("exit", code));
      for (const job of this.pool) if (!this.dead) this.attempt(job);
    }
    if (error instanceof Error) observe(() => ({ kind: "stack", text: String(error.stack) }));
    this.host.exited(this, this.exitCode() === before ? code : (this.exitCode() ?? code), error);
  }

  /** Uniform in [0, 1). */
  random(): number {
    return this.bend(this.host.draw() / 4294967296);
  }

  /** Changes each result of `random`. */
  bend: (random: number) => number = (random) => random;

  fill(bytes: Uint8Array): void {
    let word = 0;
    for (let i = 0; i < bytes.length; i++) {
      word = i % 4 === 0 ? this.host.draw() : word >>> 8;
      bytes[i] = word & 255;
    }
  }

  /** Runs program code, then drains the ticks and microtasks that it queued. */
  act(work: () => void): void {
    if (this.dead) return;
    const before = current;
    current = this;
    try {
      this.attempt(work);
      drain();
      this.afterAct?.();
    } finally {
      current = before;
    }
  }

  /** Runs program code that only reads its state, outside of any turn of its event loop. */
  look<Result>(work: () => Result): Result {
    const before = current;
    current = this;
    try {
      return work();
    } finally {
      current = before;
    }
  }

  /** Runs `work`. An exception counts as an uncaught error of the program, never as an error of the harness. */
  attempt(work: () => void): void {
    try {
      work();
    } catch (error) {
      this.threw(error, false);
    }
  }

  threw(error: unknown, isRejection: boolean): void {
    if (error === exit || this.dead) return;
    try {
      if (this.uncaught(error, isRejection)) return;
    } catch (another) {
      if (another === exit) return;
      error = another;
    }
    this.leave(1, error);
  }

  /** Marks the process as dead. Code of it that still runs has no effect. */
  die(): void {
    if (this.dead) return;
    this.dead = true;
    this.loop.clear();
  }
}

/**
 * Removes stack frames, also inside JSON. They contain the project's path, and a run must be the same on every machine.
 */
function withoutStacks(text: string): string {
  return text.replace(/(?:\n|\\n)\s+at (?:[^\n"\\]|\\(?!n))*/g, "");
}

let current: AppProcess | undefined;

/** The process whose code is running now. */
export function currentProcess(): AppProcess | undefined {
  return current;
}

/** Runs work of the harness that a process has asked for, such as compiling a module, with the real globals. */
export function outsideProcess<T>(work: () => T): T {
  const before = current;
  current = undefined;
  try {
    return work();
  } finally {
    current = before;
  }
}

/**
 * One instance of PGlite's binary, with the operating system that it needs: files, clocks, randomness, sockets and waiting. Any
 * number of servers can run in one instance.
 */

import { createHash } from "node:crypto";
import { CannotHostError } from "../../../../sim/contract/violation.ts";
import { message, startup } from "../../../common/postgres-wire.ts";
import { type Image, imageOf } from "../../../machine/disk/image.ts";
import { type DataFiles, dataFolder } from "./data-files.ts";
import { refuseDropDatabase } from "./drop-database.ts";
import { lockOn } from "./locks.ts";
import { Memory } from "./memory.ts";
import { type Binary, type Exports, filesOfExtension, hasExtension, type Import, instantiate, type Variable } from "./pglite.ts";
import { findLayout, type Layout } from "./shared-memory.ts";
import { type Descriptor, errorNumbers, fileCalls, int64, standardStreams } from "./system-calls.ts";
import { type Prefix, type Process, type Saved, Turns } from "./turns.ts";

/** What a backend waits for: the first of these that happens. */
export interface BackendWait {
  readonly forInput: boolean;
  /** The address of a flag that another backend sets. */
  readonly latch: number | undefined;
  readonly untilMs: number | undefined;
  /** The pids of those that hold the lock which it wants. */
  readonly blockers: readonly number[];
  /** What that lock is on, if that is known: a table, also for one of its rows, or "advisory key 7". */
  readonly lockOn?: string | undefined;
}

/** A process of PostgreSQL, with what an operating system keeps of it. Times are those of the machine's stopwatch. */
export interface Backend extends Process {
  readonly pid: number;
  descriptors: Map<number, Descriptor>;
  input: Buffer;
  readonly output: Buffer[];
  alarmMs: number | undefined;
  /** A request to cancel its statement or to end, which it has not seen yet. */
  signal: "cancel" | "terminate" | undefined;
  wait: BackendWait | undefined;
  /** The tables that it has used, each with whether it was to write or lock rows. */
  readonly tables: Map<string, boolean>;
}

/** The machine and the server of the backend that runs. */
export interface Surroundings {
  readonly files: DataFiles;
  /** Wall clock and stopwatch, in ms. */
  now(): number;
  elapsed(): number;
  random(count: number): Uint8Array;
  print(text: string): void;
  /** By oid, for the tables that statements have used. */
  readonly tableNames: Map<number, string>;
  /** False if there is no such backend. */
  signal(pid: number, signal: NonNullable<Backend["signal"]>): boolean;
}

/** The state of main() at the point where backends branch off. */
export interface ForkPoint {
  readonly layout: Layout;
  readonly prefix: Prefix;
  readonly descriptors: ReadonlyMap<number, Descriptor>;
}

/** PostgreSQL asks for an extension or a library that was not loaded. One that is loaded late would lie in one process's memory only. */
export class MissingExtension extends CannotHostError {
  readonly extension: string;
  constructor(extension: string) {
    super(`PostgreSQL needs the extension ${extension}; add it to the role, as in postgres({ extensions: ["${extension}"] })`);
    this.extension = extension;
  }
}

/** Thrown through WebAssembly when a backend has ended, and when the whole server has. */
export const [exited, panicked] = [Symbol("the backend has exited"), Symbol("PostgreSQL panics")];
const [isReady, failed, isFatal] = [Symbol("main() is done"), Symbol("ERROR"), Symbol("FATAL")];
/** PGlite leaves main() and its main loop by exit(), with these codes. */
const exitCodes: Readonly<Record<number, symbol>> = { 99: isReady, 100: failed };
/** Values of BackendType. */
const [asBackend, asCheckpointer] = [1, 11];
/** The oids of functions in the catalogue. */
const builtIn = { pg_blocking_pids: 2561, pg_cancel_backend: 2171, pg_terminate_backend: 2096 };
const [firstUserOid, aclSelect] = [16_384, 2];
const libraries = "/pglite/lib/postgresql";
/** These cost so little that they are always there. */
const usualExtensions = ["plpgsql", "uuid-ossp", "citext"];
const terminate = message("X");
const anyone = startup({ user: "postgres" });
const fatalFields = "SFATAL\0VFATAL\0";

export class Engine {
  readonly memory = new Memory();
  readonly folder: string;
  // These four are set by `load`.
  exports!: Exports;
  turns!: Turns;
  installation!: Image;
  /** The memory before main(). */
  cold!: Saved;
  /** Who runs now. Only system calls may use these, because a replay also runs turns of other backends. */
  backend: Backend = newBackend(0);
  surroundings!: Surroundings;
  private main = (): void => {};
  private atForkPoint = (): void => {};
  private isInMain = false;
  private onExit = 0;
  private spunMs = 0;

  private constructor(folder: string) {
    this.folder = folder;
  }

  /** `folder`: that of PGlite's files. `settings`: PostgreSQL's, by name. */
  static async load(folder: string, extensions: readonly string[], settings: Readonly<Record<string, string>>): Promise<Engine> {
    const engine = new Engine(folder);
    const calls = engine.systemCalls();
    const waits = engine.waitingCalls();
    let isLoaded = false;
    const binary = await instantiate(folder, engine.memory.wasm, (name, own) => {
      const call = calls[name];
      const ours: Import | undefined = call && ((...args) => engine.turns.recorded(name, () => call(...args)));
      const chosen = ours ?? waits[name];
      return chosen && ((...args) => (isLoaded ? chosen(...args) : own(...args)));
    });
    engine.install(binary, [...new Set([...usualExtensions, ...extensions])]);
    engine.prepareMain(binary, settings);
    isLoaded = true;
    return engine;
  }

  private install(binary: Binary, extensions: readonly string[]): void {
    for (const name of extensions) {
      const files = hasExtension(this.folder, name) ? filesOfExtension(this.folder, name) : [];
      for (const [path, bytes] of files) if (!path.endsWith("/")) binary.files.set(path, bytes);
      const paths = new Set([`${libraries}/${name}.so`, ...files.map(([path]) => path)]);
      for (const path of paths) if (path.endsWith(".so") && binary.files.has(path)) binary.loadLibrary(path);
    }
    this.installation = imageOf([], binary.files);
  }

  private prepareMain(binary: Binary, settings: Readonly<Record<string, string>>): void {
    const { memory } = this;
    const { exports } = binary;
    this.exports = exports;
    this.turns = new Turns(memory, exports);
    const options = Object.entries(settings).flatMap(([name, value]) => ["-c", `${name}=${value}`]);
    const words = ["/pglite/bin/postgres", "--single", "-j", ...options, "-D", dataFolder, "postgres"].map((word) =>
      this.newText(word),
    );
    const list = exports.malloc(4 * words.length + 4);
    memory.ints.set([...words, 0], list >> 2);
    this.main = () => exports.__main_argc_argv(words.length, list);
    this.set(
      "shmem_startup_hook",
      binary.pointerTo(() => this.atForkPoint(), "v"),
    );
    const authenticate = (): void => {
      this.set("MyBackendType", asBackend);
      exports.pgstat_bestart_initial();
    };
    this.set("ClientAuthentication_hook", binary.pointerTo(authenticate, "vii"));
    this.set(
      "ExecutorCheckPerms_hook",
      binary.pointerTo((_tables: number, list: number) => this.noteTables(list), "iiii"),
    );
    this.onExit = binary.pointerTo(() => raise(exited), "vij");
    for (const [name, signal] of [
      ["pg_cancel_backend", "cancel"],
      ["pg_terminate_backend", "terminate"],
    ] as const) {
      // kill() reaches nobody. The first argument of a call is 24 bytes into its FunctionCallInfo.
      const send = (call: number): bigint =>
        BigInt(this.turns.recorded(name, () => this.surroundings.signal(memory.int(call + 24), signal)));
      memory.setInt(this.findBuiltIn(name), binary.pointerTo(send, "ji"));
    }
    this.set(
      "object_access_hook",
      refuseDropDatabase(binary, (text) => this.newText(text)),
    );
    exports.pgl_setPGliteActive(1);
    exports.pgl_set_use_native_sockets(1);
    this.cold = Memory.detached(this.turns.save());
  }

  /** The place of a function's pointer in the table fmgr_builtins, where it follows the oid, three small fields and the name. */
  private findBuiltIn(name: keyof typeof builtIn): number {
    const { memory } = this;
    for (let at = memory.findInt(builtIn[name], 0); ; at = memory.findInt(builtIn[name], at + 4)) {
      const text = memory.int(at + 8);
      if (text > 0 && text < memory.bytes.length && memory.text(text) === name) return at + 12;
    }
  }

  /** Equal for two instances if one can go on from the memory of the other. */
  get fingerprint(): string {
    return createHash("sha1").update(this.cold.bytes).digest("hex");
  }

  get(variable: Variable): number {
    return this.memory.int(this.exports[variable].value);
  }

  set(variable: Variable, value: number): void {
    this.memory.setInt(this.exports[variable].value, value);
  }

  newText(text: string): number {
    const bytes = Buffer.from(`${text}\0`);
    const at = this.exports.malloc(bytes.length);
    this.memory.bytes.set(bytes, at);
    return at;
  }

  // What follows runs in turns.

  /** Starts PostgreSQL from its files, with recovery if need be. `found` gets the point at which backends branch off. */
  boot(pid: number, found: (point: ForkPoint) => void): void {
    this.runMain(pid, () => {
      const layout = findLayout(this.memory, this.exports.__heap_base.value);
      found({ layout, prefix: this.turns.prefix(), descriptors: copyDescriptors(this.backend.descriptors) });
    });
  }

  /** Replays main() up to the fork point, and goes on as any backend of a real server does. */
  startBackend(pid: number): void {
    const { exports } = this;
    this.runMain(pid, () => {
      this.turns.wait(() => {});
      // A backend leaves before the clean-up that belongs to the whole server.
      exports.on_shmem_exit(this.onExit, 0n);
      exports.pgl_startPGlite();
      this.turns.recorded("startup", () => Object.assign(this.backend, { input: anyone }) && 0);
      if (exports.ProcessStartupPacket(exports.pgl_getMyProcPort(), 1, 1) !== 0) raise(exited);
      // There is no checkpointer to take requests. A process that starts as one keeps them itself; it is a backend again at authentication.
      this.set("MyBackendType", asCheckpointer);
    });
  }

  private runMain(pid: number, atForkPoint: () => void): void {
    const { exports, memory } = this;
    this.atForkPoint = () => {
      // getpid() is a constant, and the latch remembers it as its owner.
      memory.setInt(memory.findInt(exports.getpid(), this.get("MyLatch")), pid);
      this.set("MyProcPid", pid);
      atForkPoint();
    };
    this.isInMain = true;
    try {
      this.main();
    } catch (thrown) {
      if (thrown !== isReady) throw thrown;
    } finally {
      this.isInMain = false;
    }
    // The Terminate that ended main() has turned the output off.
    exports.pgl_startPGlite();
  }

  /** Does `work` as the current backend, which ends if PostgreSQL says FATAL. */
  asBackend(work: () => void): void {
    try {
      work();
    } catch (thrown) {
      if (thrown !== isFatal && thrown !== isReady && thrown !== failed) throw thrown;
      // An error that nothing has caught is reported first.
      if (thrown === failed) this.exports.PostgresMainLongJmp();
      if (thrown === failed) this.exports.pgl_pq_flush();
      this.leave();
    }
  }

  /** PostgreSQL's own clean-up, which releases the backend's locks and its slot. It insists that the slot bears getpid(). */
  private leave(): never {
    const { exports, memory } = this;
    if (this.get("MyProc") !== 0) memory.setInt(memory.findInt(this.get("MyProcPid"), this.get("MyProc")), exports.getpid());
    exports.pgl_run_atexit_funcs();
    raise(exited);
  }

  /** Handles all messages of the input. */
  serve(): void {
    const { exports } = this;
    while (exports.pq_buffer_remaining_data() > 0 || this.turns.recorded("input", () => this.backend.input.length > 0)) {
      const stackPointer = exports.__stack_pointer.value;
      try {
        exports.PostgresMainLoopOnce();
      } catch (thrown) {
        if (thrown !== failed) throw thrown;
        exports.__stack_pointer.value = stackPointer;
        exports.PostgresMainLongJmp();
      }
    }
    exports.PostgresSendReadyForQueryIfNecessary();
    exports.pgl_pq_flush();
  }

  /** Runs the handlers of the signals that are due. They only set flags, at which PostgreSQL looks soon. */
  takeSignals(): void {
    const { isAlarm, signal } = this.turns.recorded("signals", () => {
      const { backend } = this;
      const due = {
        isAlarm: (backend.alarmMs ?? Number.POSITIVE_INFINITY) <= this.surroundings.elapsed(),
        signal: backend.signal,
      };
      if (due.isAlarm) backend.alarmMs = undefined;
      backend.signal = undefined;
      return due;
    });
    if (isAlarm) {
      // PostgreSQL handles a signal only if its pid is what getpid() says.
      const pid = this.get("MyProcPid");
      this.set("MyProcPid", this.exports.getpid());
      this.exports._emscripten_timeout(0, 0);
      this.set("MyProcPid", pid);
    }
    if (signal === undefined) return;
    this.set(signal === "cancel" ? "QueryCancelPending" : "ProcDiePending", 1);
    this.set("InterruptPending", 1);
    this.memory.setInt(this.get("MyLatch"), 1);
  }

  /** Notes the tables of a statement from its list of RTEPermissionInfo, and allows it. */
  private noteTables(list: number): number {
    const { memory } = this;
    for (let i = 0; list !== 0 && i < memory.int(list + 4); i++) {
      const info = memory.int(memory.int(list + 12) + 4 * i);
      const name = memory.int(info + 4) >= firstUserOid ? this.exports.get_rel_name(memory.int(info + 4)) : 0;
      if (name === 0) continue;
      this.turns.recorded("table", () => {
        const { tables } = this.backend;
        this.surroundings.tableNames.set(memory.int(info + 4), memory.text(name));
        tables.set(memory.text(name), tables.get(memory.text(name)) === true || memory.int(info + 16) !== aclSelect);
      });
    }
    return 1;
  }

  /** Asked just before the backend is unwound, so the calls leave nothing in its memory. */
  private findLock(): Pick<BackendWait, "blockers" | "lockOn"> {
    const { memory } = this;
    const array = Number(this.exports.OidFunctionCall1Coll(builtIn.pg_blocking_pids, 0, BigInt(this.backend.pid)));
    const count = memory.int(array + 4) === 0 ? 0 : memory.int(array + 16);
    const blockers = Array.from({ length: count }, (_, i) => memory.int(array + 24 + 4 * i));
    const on = count === 0 ? undefined : lockOn(memory, this.get("error_context_stack"));
    return { blockers, lockOn: typeof on === "number" ? this.surroundings.tableNames.get(on) : on };
  }

  /** The calls whose results are recorded. */
  private systemCalls(): Record<string, Import> {
    const { memory } = this;
    const give = (at: number, bytes: Uint8Array): void => this.turns.give(at, bytes);
    const succeed = (): number => 0;
    return {
      ...fileCalls({
        memory,
        give,
        descriptors: () => this.backend.descriptors,
        files: () => this.surroundings.files,
        random: (count) => this.surroundings.random(count),
        print: (text) => this.surroundings.print(text),
      }),
      clock_time_get: (clock: number, _precision: bigint, at: number) => {
        const ms = clock === 0 ? this.surroundings.now() : this.surroundings.elapsed();
        give(at, int64(BigInt(Math.round(ms * 1_000)) * 1_000n));
        return 0;
      },
      emscripten_date_now: () => this.surroundings.now(),
      // Only usleep() reads this clock, and spins until it has advanced.
      emscripten_get_now: () => {
        this.spunMs += 1_000;
        return this.spunMs;
      },
      random_get: (at: number, count: number) => {
        give(at, this.surroundings.random(count));
        return 0;
      },
      _setitimer_js: (_which: number, ms: number) => {
        this.backend.alarmMs = ms > 0 ? this.surroundings.elapsed() + ms : undefined;
        return 0;
      },
      __syscall_getsockname: succeed,
      __syscall_getsockopt: succeed,
      __syscall_setsockopt: succeed,
      __syscall_poll_nonblocking: succeed,
    };
  }

  /** The calls at which a backend may stop or end. */
  private waitingCalls(): Record<string, Import> {
    const { memory } = this;
    return {
      exit: (code: number) => raise(exitCodes[code] ?? exited),
      _abort_js: () => raise(panicked),
      _dlopen_js: (handle: number) => raise(new MissingExtension(/([^/]*)\.so$/.exec(memory.text(handle + 36))?.[1] ?? "")),
      __syscall_sendto: (_socket: number, at: number, count: number) => {
        const bytes = memory.bytes.subarray(at, at + count);
        this.turns.recorded("send", () => this.backend.output.push(Buffer.from(bytes)));
        // PostgreSQL's own way out would panic over the pid.
        const last = bytes.lastIndexOf(fatalFields) - 5;
        if (last >= 0 && bytes[last] === 69 && last + 1 + bytes.readInt32BE(last + 1) === count) raise(isFatal);
        return count;
      },
      __syscall_poll: (_list: number, _count: number, ms: number) => {
        this.turns.wait(() => {
          const latch = this.get("MyLatch");
          this.backend.wait = {
            forInput: false,
            // If the latch is set already, the backend waits for something else.
            latch: memory.int(latch) === 0 ? latch : undefined,
            untilMs: ms < 0 ? undefined : this.surroundings.elapsed() + ms,
            ...this.findLock(),
          };
        });
        this.takeSignals();
        this.exports.procsignal_sigusr1_handler(0);
        return -errorNumbers.EINTR;
      },
      __syscall_recvfrom: (_socket: number, at: number, max: number) => {
        if (this.turns.recorded("input", () => this.backend.input.length === 0)) {
          // main() gives control back only at a Terminate. An end of input would do too, but would hold off cancelling for good.
          if (this.isInMain) {
            this.exports.pgl_pq_flush();
            this.turns.recorded("terminate", () => Object.assign(this.backend, { input: terminate }) && 0);
          } else {
            this.turns.wait(() => {
              this.backend.wait = { forInput: true, latch: undefined, untilMs: undefined, blockers: [] };
            });
          }
        }
        return this.turns.recorded("receive", () => {
          const part = this.backend.input.subarray(0, max);
          this.backend.input = this.backend.input.subarray(part.length);
          this.turns.give(at, part);
          return part.length;
        });
      },
    };
  }
}

function raise(thrown: unknown): never {
  throw thrown;
}

function copyDescriptors(descriptors: ReadonlyMap<number, Descriptor>): Map<number, Descriptor> {
  return new Map([...descriptors].map(([fd, one]) => [fd, { ...one }]));
}

export function newBackend(pid: number, descriptors: ReadonlyMap<number, Descriptor> = standardStreams()): Backend {
  return {
    pid,
    saved: undefined,
    stopped: undefined,
    descriptors: copyDescriptors(descriptors),
    input: Buffer.alloc(0),
    output: [],
    alarmMs: undefined,
    signal: undefined,
    wait: undefined,
    tables: new Map(),
  };
}

/** The global `process` of a hosted program, and its console. */

import { EventEmitter } from "node:events";
import process from "node:process";
import { Writable } from "node:stream";
import { parseEnv } from "node:util";
import { refuseAddOn } from "../add-ons/refusal.ts";
import { type AppProcess, exit } from "../app-process.ts";
import { isObserving, observe } from "../diagnostics/observations.ts";
import { type AbsentApi, readAbsent } from "../lacking.ts";
import { packagesNow } from "../places.ts";
import { checkFunction } from "./arguments.ts";
import { makeConsole } from "./console.ts";
import { fileError } from "./fs-values.ts";
import { RefusedError, refuse } from "./refused.ts";

/** The EventEmitter methods of `process`. Chainable ones return the process instead of the emitter. */
const emitting = [
  "on",
  "once",
  "off",
  "addListener",
  "removeListener",
  "removeAllListeners",
  "emit",
  "listeners",
  "rawListeners",
  "listenerCount",
  "prependListener",
  "prependOnceListener",
  "eventNames",
  "setMaxListeners",
  "getMaxListeners",
] as const;

const refusedCalls = Object.fromEntries(
  ["setuid", "setgid", "seteuid", "setegid", "setgroups", "initgroups", "_linkedBinding", "execve", "_kill"].map((name) => [
    name,
    () => refuse(`process.${name} would reach out of the simulated process; leave the call out in the test`),
  ]),
);

const report: AbsentApi = {
  name: "report",
  sentence: "process.report is not simulated; leave the call out in the test",
  members: ["getReport", "writeReport"],
};

/** What the simulated `process` does not define itself is that of the real one. */
const inherited: object = Object.create(process, {
  report: {
    get: () => readAbsent(report),
    set(this: object, value: unknown) {
      Object.defineProperty(this, "report", { value, writable: true, enumerable: true, configurable: true });
    },
  },
});

function readVariable(all: object, name: string | symbol): unknown {
  if (typeof name === "string" && !(name in all))
    observe(() => ({ kind: "unset-variable", name, isOwn: packagesNow().length === 0 }));
  return Reflect.get(all, name);
}

export function makeProcess(proc: AppProcess, argv: readonly string[]): { readonly process: object; readonly console: object } {
  const { host } = proc;
  const bus = new EventEmitter();
  proc.uncaught = (error, isRejection) => {
    if (isRejection && bus.listenerCount("unhandledRejection") > 0)
      return bus.emit("unhandledRejection", error, Promise.resolve());
    const origin = isRejection ? "unhandledRejection" : "uncaughtException";
    bus.emit("uncaughtExceptionMonitor", error, origin);
    return bus.emit("uncaughtException", error, origin);
  };
  const now = (): number => host.elapsed() - proc.startedMs + 1_000_000;
  const hrtime = (before?: readonly [number, number]): [number, number] => {
    const ns = Math.round(now() * 1e6) - (before === undefined ? 0 : before[0] * 1e9 + before[1]);
    return [Math.floor(ns / 1e9), ns % 1e9];
  };
  const say = (text: string): void => proc.print(text);
  const output = (fd: number): Writable =>
    Object.assign(
      new Writable({
        decodeStrings: false,
        write(chunk: string | Buffer, _encoding, done) {
          say(String(chunk));
          done();
        },
      }),
      { fd, isTTY: false, columns: 80, rows: 24, getColorDepth: () => 1, hasColors: () => false },
    );
  const leave = (code: number): never => {
    proc.leave(code);
    throw exit;
  };
  const deprecated = new Set<string>();
  const emitWarning = (
    warning: unknown,
    type?: string | { readonly type?: string; readonly code?: string },
    code?: unknown,
  ): void => {
    const options = typeof type === "object" ? type : { type, code };
    const fields = { name: options.type ?? "Warning", ...(typeof options.code === "string" ? { code: options.code } : {}) };
    say(`warning: ${String(warning)}`);
    process.nextTick(() =>
      bus.emit("warning", warning instanceof Error ? warning : Object.assign(new Error(String(warning)), fields)),
    );
  };
  // Node warns once of each thing that is deprecated.
  proc.warn = (message, type, code) => {
    if (code === undefined || !deprecated.has(code)) emitWarning(message, type, code);
    if (code !== undefined) deprecated.add(code);
  };
  const memory = { rss: 5e7, heapTotal: 2e7, heapUsed: 1e7, external: 1e6, arrayBuffers: 1e5 };
  const env = new Proxy<Record<string, string>>(
    { ...proc.env },
    {
      set: (all, name, value) => Reflect.set(all, name, String(value)),
      ...(isObserving() && !host.isClient && { get: readVariable }),
    },
  );
  // One literal, because adding so many properties one by one is a large part of a process's start.
  const simulated: Record<string, unknown> = {
    __proto__: inherited,
    env,
    argv: [...argv],
    argv0: "node",
    execArgv: [],
    execPath: "/usr/local/bin/node",
    title: "node",
    pid: proc.pid,
    ppid: 1,
    platform: "linux",
    arch: "x64",
    exitCode: undefined,
    hrtime: Object.assign(hrtime, { bigint: () => BigInt(Math.round(now() * 1e6)) }),
    uptime: () => (host.elapsed() - proc.startedMs) / 1000,
    cwd: () => host.files.home,
    chdir: (path: string) => {
      const { files } = host;
      if (files.find(files.split(path))?.kind !== "directory") throw fileError("ENOENT", "chdir", path);
      if (!proc.dead) files.home = files.realPath(path);
    },
    stdout: output(1),
    stderr: output(2),
    stdin: proc.input.stream,
    exit: (code?: number) => leave(Number(code ?? proc.exitCode() ?? 0)),
    reallyExit: leave,
    abort: () => leave(134),
    kill: (pid: number, signal: string | number = "SIGTERM") => {
      // There is no other process on the machine.
      if (Number(pid) !== proc.pid) throw fileError("ESRCH", "kill");
      if (signal === 0) return true;
      return bus.emit(String(signal), signal) || leave(143);
    },
    memoryUsage: Object.assign(() => memory, { rss: () => memory.rss }),
    cpuUsage: () => ({ user: 0, system: 0 }),
    threadCpuUsage: () => ({ user: 0, system: 0 }),
    openStdin: () => proc.input.stream.resume(),
    resourceUsage: () => ({ userCPUTime: 0, systemCPUTime: 0, maxRSS: 50_000 }),
    emitWarning,
    umask: () => 0o22,
    getuid: () => 1000,
    geteuid: () => 1000,
    getgid: () => 1000,
    getegid: () => 1000,
    getgroups: () => [1000],
    send: undefined,
    connected: false,
    constrainedMemory: () => 0,
    availableMemory: () => 1_000_000_000,
    getActiveResourcesInfo: () => [],
    setSourceMapsEnabled() {},
    loadEnvFile: (path = ".env") => {
      const text = host.files.read(host.files.must(path)).toString();
      for (const [name, value] of Object.entries(parseEnv(text))) env[name] ??= value!;
    },
    setUncaughtExceptionCaptureCallback: (listener: ((error: unknown) => void) | null) => {
      bus.removeAllListeners("uncaughtException");
      if (listener !== null) bus.on("uncaughtException", listener);
    },
    ...refusedCalls,
    dlopen: (_module: unknown, file: string) => refuseAddOn(file),
    _getActiveHandles: () => [],
    _getActiveRequests: () => [],
    mainModule: undefined,
    // Old packages try this, and fall back when it throws.
    binding: (name: string) => {
      throw new RefusedError(`process.binding("${name}") is not simulated`);
    },
    chroot: undefined,
    nextTick: (run: (...args: unknown[]) => void, ...args: unknown[]) => {
      checkFunction("callback", run);
      process.nextTick(run, ...args);
    },
  };
  proc.emit = (event, ...args) => bus.emit(event, ...args);
  proc.exitCode = () => {
    const code: unknown = Reflect.get(simulated, "exitCode");
    return code == null ? undefined : Number(code);
  };
  // A program that reads its standard input waits for it forever.
  proc.handles.add(() => proc.input.isAwaited);
  for (const name of emitting) {
    simulated[name] = (...args: unknown[]) => {
      const result = (bus[name] as (...given: unknown[]) => unknown).apply(bus, args);
      return result === bus ? simulated : result;
    };
  }

  return { process: simulated, console: makeConsole(proc) };
}

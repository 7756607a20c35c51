/**
 * Provides Node's built-in modules to a hosted program. Some are simulated, some are passed through, and the rest are refused.
 */

import hooks from "node:async_hooks";
import channels from "node:diagnostics_channel";
import { createRequire, isBuiltin } from "node:module";
import util from "node:util";
import v8 from "node:v8";
import threads from "node:worker_threads";
import { MessagePort } from "../../../sim/ambient/channels.ts";
import { systemErrorName, systemErrors } from "../../machine/linux-numbers.ts";
import { makeStandIn } from "../add-ons/stand-ins.ts";
import type { AppProcess } from "../app-process.ts";
import { withAbsentRest } from "../builtins/absent.ts";
import { makeCrypto } from "../builtins/crypto.ts";
import { makeDgram } from "../builtins/dgram.ts";
import { makeDns } from "../builtins/dns.ts";
import { makeFs } from "../builtins/fs.ts";
import { type HttpModule, makeHttp } from "../builtins/http.ts";
import { like } from "../builtins/like.ts";
import { makeNet } from "../builtins/net.ts";
import { makeConstants, makeOs } from "../builtins/os.ts";
import { makeRefused, refuse } from "../builtins/refused.ts";
import { makeHttps, makeTls } from "../builtins/tls.ts";
import { makeUrl } from "../builtins/url.ts";
import { makeVm } from "../builtins/vm.ts";
import { makeZlib } from "../builtins/zlib.ts";
import { afterRun, watchShared } from "../leftovers.ts";

const nodeRequire = createRequire(import.meta.url);

/** Builtins that are passed through unchanged, because they use no time, randomness, network or disk, and are alike on all systems. */
const passed =
  /^(?:assert|buffer|events|punycode|querystring|readline|stream|_stream_(?!wrap)\w+|string_decoder|path\/\w+|util\/types)(?:\/|$)/;

type Loaders = Readonly<Record<string, () => unknown>>;

export interface Modules {
  /** By its name without "node:". */
  builtin(name: string): unknown;
  http(): HttpModule;
  webCrypto(): object;
}

function once<T>(make: () => T): () => T {
  let made: T | undefined;
  return () => (made ??= make());
}

/** `ofGlobals`: the modules that are made together with the program's globals. */
export function makeModules(proc: AppProcess, ofGlobals: Loaders): Modules {
  const crypto = once(() => makeCrypto(proc));
  const net = once(() => makeNet(proc));
  const http = once(() => makeHttp(proc, net()));
  const tls = once(() => makeTls(proc, net(), () => fs().module()));
  const fs = once(() => makeFs(proc));
  const dns = once(() => makeDns(proc));
  const simulated: Loaders = {
    net: () => net().module,
    http: () => http().module,
    https: () => makeHttps(http(), tls()),
    tls: () => tls().module,
    util: () => makeUtil(proc),
    sys: () => builtin("util"),
    path: () => builtin("path/posix"),
    url: makeUrl,
    constants: makeConstants,
    fs: () => fs().module(),
    "fs/promises": () => fs().promises,
    crypto: () => crypto().module(),
    zlib: () => makeZlib(proc),
    vm: () => makeVm(proc),
    os: () => makeOs(proc),
    dgram: () => makeDgram(proc),
    dns: () => dns().module,
    "dns/promises": () => dns().promises,
    async_hooks: () => makeAsyncHooks(proc),
    diagnostics_channel: makeChannels,
    child_process: () => makeChildProcess(proc),
    tty: () => ({ ...makeRefused("tty"), isatty: () => false }),
    // A run may take place in a worker of ours, and must be the same there.
    worker_threads: () => ({
      ...makeRefused("worker_threads"),
      isMainThread: true,
      threadId: 0,
      parentPort: null,
      workerData: null,
      MessageChannel: proc.globals["MessageChannel"],
      MessagePort: threads.MessagePort,
      receiveMessageOnPort: MessagePort.receive,
      BroadcastChannel: proc.globals["BroadcastChannel"],
      ...("locks" in threads && { locks: { request: refuseLocks, query: refuseLocks } }),
      markAsUncloneable() {},
    }),
    v8: () => {
      const { serialize, deserialize, Serializer, Deserializer, DefaultSerializer, DefaultDeserializer } = v8;
      const getHeapStatistics = () => ({ heap_size_limit: 2e9, total_heap_size: 2e7, used_heap_size: 1e7 });
      const own = { serialize, deserialize, Serializer, Deserializer, DefaultSerializer, DefaultDeserializer };
      return { ...makeRefused("v8"), ...own, getHeapStatistics, getHeapSpaceStatistics: () => [], setFlagsFromString() {} };
    },
  };
  const standIn = (name: string): unknown => {
    const module = makeStandIn(proc, name) as object | undefined;
    return module && isBuiltin(`node:${name}`) ? withAbsentRest(name, module) : module;
  };
  const made = new Map<string, unknown>();
  const builtin = (name: string): unknown => {
    if (passed.test(name)) return watchShared(`node:${name}`, nodeRequire(`node:${name}`));
    if (!made.has(name)) made.set(name, (ofGlobals[name] ?? simulated[name])?.() ?? standIn(name) ?? makeRefused(name));
    return made.get(name);
  };

  return { builtin, http, webCrypto: () => crypto().web };
}

const refuseLocks = (): never => refuse("the locks of node:worker_threads are not simulated; use a mutex in JavaScript");

function makeUtil(proc: AppProcess): object {
  const messageOf = (number: number): string => systemErrors.get(number)?.[1] ?? systemErrorName(number);
  return like(util, {
    // Node's own would warn on the real terminal, once for each simulated process.
    deprecate: (old: unknown) => old,
    parseArgs: (config?: util.ParseArgsConfig) =>
      util.parseArgs({ ...config, args: config?.args ?? (proc.globals["process"] as NodeJS.Process).argv.slice(2) }),
    getSystemErrorMap: () => new Map(systemErrors),
    getSystemErrorName: systemErrorName,
    ...("getSystemErrorMessage" in util && { getSystemErrorMessage: messageOf }),
  });
}

/** The SDK of Stripe asks for the name of the system before its first request. Every other command is refused. */
function makeChildProcess(proc: AppProcess): object {
  const refused = makeRefused("child_process");
  const exec = (command: unknown, done: unknown): void => {
    if (command !== "uname -a" || typeof done !== "function") (refused["exec"] as () => never)();
    else proc.soon(() => done(null, `Linux ${proc.host.id} 6.1.0 #1 SMP x86_64 GNU/Linux\n`, ""));
  };
  return { ...refused, exec };
}

/** Node keeps every storage and hook until it is disabled, and with it the whole process. */
function makeAsyncHooks(proc: AppProcess): object {
  class AsyncLocalStorage extends hooks.AsyncLocalStorage<unknown> {
    constructor(...args: []) {
      super(...args);
      proc.hasContexts = true;
      afterRun(() => this.disable());
    }
  }
  const createHook: typeof hooks.createHook = (callbacks) => {
    const hook = hooks.createHook(callbacks);
    proc.hasContexts = true;
    afterRun(() => hook.disable());
    return hook;
  };
  return like(hooks, { AsyncLocalStorage, createHook });
}

/** Gives each simulated process its own channel names, because Node's are global to the real process. */
function makeChannels(): object {
  const names = new Map<unknown, symbol>();
  const own = (name: unknown): symbol => names.get(name) ?? names.set(name, Symbol(String(name))).get(name)!;
  const subscribe = (name: unknown, listener: channels.ChannelListener): void => {
    channels.subscribe(own(name), listener);
    afterRun(() => channels.unsubscribe(own(name), listener));
  };
  const channel = (name: unknown): channels.Channel => channels.channel(own(name));
  const stages = ["start", "end", "asyncStart", "asyncEnd", "error"];
  const ofStages = (name: string) => Object.fromEntries(stages.map((stage) => [stage, channel(`tracing:${name}:${stage}`)]));
  return like(channels, {
    channel,
    subscribe,
    unsubscribe: (name: unknown, listener: channels.ChannelListener) => channels.unsubscribe(own(name), listener),
    hasSubscribers: (name: unknown) => channels.hasSubscribers(own(name)),
    tracingChannel: (given: unknown) => channels.tracingChannel((typeof given === "string" ? ofStages(given) : given) as never),
  });
}

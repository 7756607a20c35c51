/** The globals of a hosted program. */

import { isBuiltin } from "node:module";
import nodeTimers from "node:timers";
import { makeBroadcastChannel, makeMessageChannel } from "../../sim/ambient/channels.ts";
import { nodeHostKey } from "../common/node-host.ts";
import type { AppProcess } from "./app-process.ts";
import { withAbsentRest } from "./builtins/absent.ts";
import { type Fork, makeCluster } from "./builtins/cluster.ts";
import { makeDate, makeIntl } from "./builtins/date.ts";
import { like } from "./builtins/like.ts";
import { makePerformance } from "./builtins/performance.ts";
import { makeProcess } from "./builtins/process.ts";
import { makeTimers } from "./builtins/timers.ts";
import { makeWebSocket } from "./builtins/websocket.ts";
import { publishing } from "./fetch/channels.ts";
import { makeFetch } from "./fetch/fetch.ts";
import { createSender } from "./fetch/pool.ts";
import { hasGlobal, publish } from "./globals.ts";
import type { Rebind } from "./modules/code.ts";
import type { Runtime } from "./modules/loader.ts";
import { loading } from "./modules/loading.ts";
import { makeModules } from "./modules/modules.ts";
import { parameters } from "./program.ts";
import { makeSignals } from "./signals.ts";

export interface Scope {
  /** In the order of `parameters`. */
  readonly values: readonly unknown[];
}

/** A WeakRef whose target is never collected, because the timing of garbage collection is not reproducible. */
class StrongRef {
  private readonly target: unknown;
  constructor(target: unknown) {
    this.target = target;
  }
  deref(): unknown {
    return this.target;
  }
}
class SilentRegistry {
  register(): void {}
  unregister(): boolean {
    return false;
  }
}

/** The part that a program has in node:cluster: a primary can start its worker, and a worker was forked. */
export type ClusterPart = { readonly startWorker: (fork: Fork) => void } | Fork;

export function makeScope(
  proc: AppProcess,
  argv: readonly string[],
  exports: (module: object) => void,
  part?: ClusterPart,
): Scope {
  const { timers, promises: timerPromises, enrolling } = makeTimers(proc);
  const OwnDate = makeDate(proc);
  const { process, console } = makeProcess(proc, argv);
  const fork = part !== undefined && "join" in part ? part : undefined;
  Object.assign((process as NodeJS.Process).env, fork?.env);
  const asWorker = fork?.join(process as NodeJS.Process);
  const { performance, module: perfModule } = makePerformance(proc);
  let moduleSystem: object | undefined;
  const { builtin, http, webCrypto } = makeModules(proc, {
    module: () => moduleSystem && withAbsentRest("module", moduleSystem),
    timers: () => like(nodeTimers, { ...timers, ...("enroll" in nodeTimers ? enrolling() : {}), promises: timerPromises }),
    "timers/promises": () => timerPromises,
    process: () => process,
    cluster: () => asWorker ?? makeCluster(proc, part !== undefined && "startWorker" in part ? part.startWorker : undefined),
    console: () => console,
    perf_hooks: perfModule,
  });
  Object.assign(process, {
    getBuiltinModule: (name: string) => (isBuiltin(name) ? builtin(name.replace(/^node:/, "")) : undefined),
  });

  const globals: Record<string, unknown> = {
    process,
    console,
    Date: OwnDate,
    Math: like(Math, { random: () => proc.random() }),
    Intl: makeIntl(proc),
    // reflect-metadata keeps its state there.
    Reflect: like(Reflect, {}),
    performance,
    crypto: webCrypto(),
    fetch: fetchOf(proc, http, builtin),
    ...makeSignals(proc, timers.setTimeout),
    WeakRef: StrongRef,
    FinalizationRegistry: SilentRegistry,
    WebSocket: makeWebSocket(proc, builtin),
    BroadcastChannel: makeBroadcastChannel(timers.setImmediate, proc.handles),
    MessageChannel: makeMessageChannel(timers.setImmediate),
  };
  proc.globals = Object.assign(globals, timers);
  const rebinds: Rebind[] = [];
  const variables: Record<PropertyKey, unknown> = { ...globals };
  const world = ownGlobal(proc, globals, (name, value) => {
    if (!Object.hasOwn(variables, name)) return;
    variables[name] = value;
    for (const rebind of rebinds) rebind(name, value);
  });
  Object.assign(variables, { globalThis: world, global: world });
  const runtime: Runtime = {
    proc,
    variables,
    builtin,
    offer(module, importLater) {
      moduleSystem = module;
      loading.onStart?.(proc, module);
      publish(proc, "__import", importLater);
    },
    rebindWith: (rebind) => void rebinds.push(rebind),
    exports: (module) => proc.dead || exports(module),
  };
  const own: Record<string, unknown> = { __seedquake: runtime, require: (name: string) => builtin(name.replace(/^node:/, "")) };
  return { values: parameters.map((name) => own[name] ?? variables[name]) };
}

/** The program's `globalThis`. Its properties become global variables for this process only. */
function ownGlobal(proc: AppProcess, globals: Readonly<Record<string, unknown>>, rebind: Rebind): object {
  const target = { ...globals };
  // Symbol keys are not inherited. They hold Node's internal state, such as the dispatcher for the real network.
  const isInherited = (name: PropertyKey): boolean => typeof name === "string" && !Object.hasOwn(target, name);
  const world: object = new Proxy(target, {
    get: (own, name) => Reflect.get(isInherited(name) || name === Symbol.toStringTag ? globalThis : own, name) as unknown,
    has: (own, name) => (isInherited(name) ? hasGlobal(name as string) : name in own),
    defineProperty(own, name, descriptor) {
      if (typeof name === "string" && "value" in descriptor) {
        publish(proc, name, descriptor.value);
        rebind(name, descriptor.value);
      }
      return Reflect.defineProperty(own, name, descriptor);
    },
  });
  for (const name of ["globalThis", "global"]) Object.defineProperty(target, name, { value: world, configurable: true });
  if (proc.nodeHost !== undefined) Object.defineProperty(target, nodeHostKey, { value: proc.nodeHost, configurable: true });
  return world;
}

type Modules = ReturnType<typeof makeModules>;

function fetchOf(proc: AppProcess, http: Modules["http"], builtin: Modules["builtin"]): ReturnType<typeof makeFetch> {
  const channels = (): never => builtin("diagnostics_channel") as never;
  return makeFetch(publishing(createSender(proc, http, builtin), channels), proc.host.isClient ? () => http().agent : undefined);
}

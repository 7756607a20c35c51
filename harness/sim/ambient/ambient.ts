/**
 * What the standard functions of JavaScript and Node.js do inside the handlers of one incarnation of a node. The traps in
 * contract/guards.ts pass their calls here. The object is created at the first such call, so a protocol that uses only ctx pays
 * nothing for it.
 */

import type { AsyncLocalStorage } from "node:async_hooks";
import crypto from "node:crypto";
import { format } from "node:util";
import type { AmbientError, RealCall, StandardCalls } from "../contract/guards.ts";
import { isCalledByNode, userSite } from "../contract/sites.ts";
import { temporalNow } from "../contract/temporal.ts";
import { ContractError, describeUnsimulated } from "../contract/violation.ts";
import { type Later, MessagePort, makeBroadcastChannel, makeMessageChannel } from "./channels.ts";
import { AmbientClock } from "./clock.ts";
import { withFileTime } from "./file.ts";
import type { Incarnation } from "./incarnation.ts";
import { AmbientRandom } from "./random.ts";
import { Timeline } from "./timeline.ts";
import { abortAfter, intervalsOf, waitFor } from "./timer-promises.ts";
import { AmbientTimers } from "./timers.ts";

type ChannelClass = new (...args: unknown[]) => object;
type Implementation = (ambient: Ambient, args: unknown[], real: RealCall, self: unknown) => unknown;

/**
 * Node accepts this many random bytes in every function. Up to this size, Node's argument check is skipped, because it starts a
 * job that must be watched.
 */
const usualBytes = 65_536;

const clear: Implementation = ({ timers }, [handle], real) => timers.clear(handle, real);
const clearTimer: Implementation = ({ timers }, [handle], real) => timers.clearTimer(handle, real);
const print: Implementation = (ambient, args) => ambient.print(args);
const stamped: Implementation = (ambient, args, real) => {
  const event = real(...args) as object;
  ambient.timeOf(event);
  return event;
};

/** Ends the run without a verdict. */
const unsimulated =
  (what: string, instead: string): Implementation =>
  (ambient, args, real) =>
    ambient.incarnation.isInspected ? real(...args) : ambient.giveUp(what, instead);

const allUnsimulated = (prefix: string, keys: readonly string[], instead: string): Record<string, Implementation> =>
  Object.fromEntries(keys.map((key) => [prefix + key, unsimulated(prefix + key, instead)]));

const postOutside = unsimulated("a channel that no node has created", "create it in the node's constructor or in a handler");

/**
 * The implementations, by the name of the trap. `real` is Node's own function. It is called to check the arguments, so that the
 * errors are the same as in Node.
 */
const implementations: Readonly<Record<string, Implementation>> = {
  now: ({ clock }) => clock.dateNow(),
  "performance.now": ({ clock }) => clock.elapsedUs() / 1000,
  "performance.timeOrigin": ({ clock }) => clock.timeOrigin,
  "process.uptime": ({ clock }) => clock.elapsedUs() / 1_000_000,
  "process.hrtime": ({ clock }, [since], real) => clock.hrtime(since, real),
  "process.hrtime.bigint": ({ clock }) => BigInt(clock.elapsedUs()) * 1000n,
  ...Object.fromEntries(
    Object.entries(temporalNow).map(([key, read]): [string, Implementation] => [
      `Temporal.Now.${key}`,
      ({ clock }, [zone]) => read(() => clock.dateNow(), zone),
    ]),
  ),
  File: ({ clock }, args, real) => real(...withFileTime(args, () => clock.dateNow())),
  Event: stamped,
  CustomEvent: stamped,
  "Event.timeStamp": (ambient, _args, _real, event) => ambient.timeOf(event as object),

  PerformanceMark: ({ timeline }, args, real) => real(...timeline.withTime(args)),
  "performance.mark": ({ timeline }, args) => timeline.mark(args),
  "performance.measure": ({ timeline }, args, real) => timeline.measure(args, real),
  "performance.clearMarks": ({ timeline }, [name]) => timeline.clear(name, "mark"),
  "performance.clearMeasures": ({ timeline }, [name]) => timeline.clear(name, "measure"),
  "performance.getEntries": ({ timeline }) => timeline.find(undefined, undefined),
  "performance.getEntriesByName": ({ timeline }, [name, type]) => timeline.find(name, type),
  "performance.getEntriesByType": ({ timeline }, [type]) => timeline.find(undefined, type),

  MessageChannel: (ambient, _args, _real, type) =>
    ambient.createChannel("MessageChannel", makeMessageChannel(ambient.later), [], type),
  BroadcastChannel: (ambient, args, _real, type) =>
    ambient.createChannel("BroadcastChannel", ambient.broadcastChannel, args, type),
  receiveMessageOnPort: (_ambient, [port], real) => (port instanceof MessagePort ? MessagePort.receive(port) : real(port)),
  // In a worker, Node sends what is printed through a port.
  "MessagePort.postMessage": (ambient, args, real, self) =>
    isCalledByNode() ? real(...args) : postOutside(ambient, args, real, self),
  "BroadcastChannel.postMessage": postOutside,

  ...allUnsimulated("performance.", ["timerify", "eventLoopUtilization", "toJSON"], "use performance.now()"),
  ...allUnsimulated("PerformanceObserver.", ["observe"], "use performance.getEntries()"),
  ...allUnsimulated("navigator.locks.", ["request", "query"], "keep a queue of promises in the node"),
  ...allUnsimulated("Storage.", ["getItem", "setItem", "removeItem", "clear", "key"], "use ctx.disk"),

  "Math.random": ({ random }) => random.fraction(),
  "crypto.randomUUID": ({ random }) => random.uuid(),
  "crypto.getRandomValues": ({ random }, args, real) =>
    random.fill(args[0] instanceof Uint8Array && args[0].length <= usualBytes ? args[0] : real(...args)),
  "crypto.randomFillSync": ({ random }, args, real) => random.fill(real(...args), args[1], args[2]),
  "crypto.randomFill": (ambient, args, real) => {
    const callback = args.pop();
    if (typeof callback !== "function") return real(...args, callback);
    return ambient.returnOrCall(callback, crypto.randomFillSync(...(args as [Uint8Array])), () => {});
  },
  "crypto.randomBytes": (ambient, [size, callback], real) => {
    const buffer = typeof size === "number" && size >= 0 && size <= usualBytes ? Buffer.alloc(size) : real(size);
    return ambient.returnOrCall(callback, ambient.random.fill(buffer), () => real(size, callback));
  },
  "crypto.randomInt": (ambient, args, real) => {
    const callback = typeof args.at(-1) === "function" ? args.pop() : undefined;
    real(...args);
    const [min, max] = (args[1] === undefined ? [0, args[0]] : args) as [number, number];
    return ambient.returnOrCall(callback, min + Math.floor(ambient.random.fraction() * (max - min)), () => {});
  },

  setTimeout: ({ timers }, [callback, ms, ...args], real) =>
    typeof callback === "function" ? timers.timeout("setTimeout", callback as RealCall, ms, args) : real(callback),
  setInterval: ({ timers }, [callback, ms, ...args], real) =>
    typeof callback === "function" ? timers.timeout("setInterval", callback as RealCall, ms, args) : real(callback),
  setImmediate: ({ timers }, [callback, ...args], real) =>
    typeof callback === "function" ? timers.immediate(callback as RealCall, args) : real(callback),
  clearTimeout: clearTimer,
  clearInterval: clearTimer,
  clearImmediate: clear,
  "timers.setTimeout": ({ timers }, [ms, value, options]) =>
    waitFor((done) => timers.timeout("setTimeout", done, ms, [value]), options),
  "timers.setImmediate": ({ timers }, [value, options]) => waitFor((done) => timers.immediate(done, [value]), options),
  "timers.setInterval": ({ timers }, [ms, value, options]) =>
    intervalsOf((tick) => timers.timeout("setInterval", tick, ms, []), value, options),
  "scheduler.wait": ({ timers }, [ms, options]) => waitFor((done) => timers.timeout("setTimeout", done, ms, []), options),
  "scheduler.yield": ({ timers }) => waitFor((done) => timers.immediate(done, []), undefined),
  "AbortSignal.timeout": ({ timers }, [ms], real) =>
    ms === (ms as number) >>> 0 ? abortAfter((abort) => timers.timeout("setTimeout", abort, ms, [])) : real(ms),

  queueMicrotask: (ambient, [callback], real) => real(ambient.callback("queueMicrotask", callback)),
  "process.nextTick": (ambient, [callback, ...args], real) => real(ambient.callback("process.nextTick", callback), ...args),
  "AsyncLocalStorage.enterWith": ({ incarnation }, args, real, self) => {
    if (!incarnation.isInspected) incarnation.deps.promises.entersStore(self as AsyncLocalStorage<unknown>);
    return real(...args);
  },

  "console.log": print,
  "console.info": print,
  "console.warn": print,
  "console.error": print,
  "console.debug": print,
};

export class Ambient implements StandardCalls {
  readonly incarnation: Incarnation;
  readonly clock: AmbientClock;
  readonly random: AmbientRandom;
  readonly timers: AmbientTimers;
  readonly timeline: Timeline;
  readonly later: Later = (run) => this.timers.immediate(run, []);
  private broadcastClass: ChannelClass | undefined;
  private readonly eventTimes = new WeakMap<object, number>();

  constructor(incarnation: Incarnation) {
    this.incarnation = incarnation;
    this.clock = new AmbientClock(incarnation);
    this.random = new AmbientRandom(incarnation);
    this.timers = new AmbientTimers(incarnation);
    this.timeline = new Timeline(this.clock);
  }

  get broadcastChannel(): ChannelClass {
    this.broadcastClass ??= makeBroadcastChannel(this.later);
    return this.broadcastClass;
  }

  /** `type` is the class after `new`. The channel becomes an instance of that class, with simulated members. */
  createChannel(name: string, simulated: ChannelClass, args: unknown[], type: unknown): object {
    const { prototype } = type as ChannelClass;
    if (type !== Reflect.get(globalThis, name)) this.giveUp(`a subclass of ${name}`, "keep the channel in a field");
    Object.setPrototypeOf(simulated.prototype, prototype);
    return new simulated(...args);
  }

  /**
   * Returns the time stamp of an event, in ms. An event that Node itself has created gets the time at which its time stamp is
   * first read.
   */
  timeOf(event: object): number {
    const ms = this.eventTimes.get(event) ?? this.clock.elapsedUs() / 1000;
    if (!this.incarnation.isInspected) this.eventTimes.set(event, ms);
    return ms;
  }

  /** Ends the run without a verdict, whether or not the node catches the error. */
  giveUp(what: string, advice: string): never {
    const { deps, node } = this.incarnation;
    const sentence = describeUnsimulated(node.id, deps.handler.taskLabel(), what, advice, userSite());
    deps.handler.endWithoutVerdict(sentence);
    throw new ContractError(sentence);
  }

  call(name: string, args: unknown[], real: RealCall, self: unknown): unknown {
    return implementations[name]!(this, args, real, self);
  }

  refuses(error: AmbientError): void {
    const { deps, node, isInspected } = this.incarnation;
    // Only traced runs call inspect() after every handler, and a trace must not change the verdict.
    if (!isInspected) deps.handler.noteRefusal(node, error);
  }

  /** A console line goes to the trace. It is not an effect, so it changes neither the digest nor the crash points. */
  print(args: unknown[]): void {
    const { incarnation } = this;
    const { recorder, handler } = incarnation.deps;
    if (!recorder.tracing || incarnation.isInspected) return;
    const [message, site] = [formatLine(args), handler.effects.sites && userSite()];
    incarnation.record(() => handler.effects.addPrinted(message, site, handler.maxEffects));
  }

  /** Makes the callback of a tick or a microtask part of the running task. Anything but a function is left for Node to reject. */
  callback(name: string, callback: unknown): unknown {
    if (typeof callback !== "function") return callback;
    this.incarnation.checkNotInspected(name);
    return this.incarnation.deps.promises.asCallback(callback as RealCall);
  }

  /** For the functions of node:crypto that take an optional callback, which gets the result in a later turn. */
  returnOrCall(callback: unknown, result: unknown, reject: () => unknown): unknown {
    if (callback === undefined) return result;
    if (typeof callback !== "function") return reject();
    this.timers.immediate(callback as RealCall, [null, result]);
    return undefined;
  }
}

/** Lines are formatted only in traced runs, so a `toString` that throws must not end the handler. */
function formatLine(args: unknown[]): string {
  try {
    return format(...args);
  } catch {
    return "(a value that cannot be printed)";
  }
}

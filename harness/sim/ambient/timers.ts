/**
 * setTimeout, setInterval and setImmediate of a node, with handles that behave as in Node.js. Each timer is set and cleared
 * through an effect, like the timers of ctx. So a crash discards the timer, a pause delays it, and faults identify it by the name
 * of its function.
 */

import type { AsyncResource } from "node:async_hooks";
import { effectKind } from "../contract/effects.ts";
import { type RealCall, SimulatedHandle } from "../contract/guards.ts";
import { userSite } from "../contract/sites.ts";
import { mix } from "../core/chance.ts";
import { Wakeup } from "../node/wakeups.ts";
import { earlyByUs } from "./early.ts";
import type { Incarnation } from "./incarnation.ts";

/** Node replaces a longer delay with 1 ms. It does the same with a delay below 1 ms. */
const maxDelayMs = 2 ** 31 - 1;

/**
 * An immediate that is set by another immediate runs this much later. Otherwise time would stand still while code polls with
 * setImmediate.
 */
const turnUs = 10;

/** One call of a timer function. */
interface Scheduled {
  readonly wakeup: Wakeup;
  readonly handle: Handle;
  /** Undefined for an immediate. */
  readonly delayMs: number | undefined;
  /** The line that has called the function; only in a traced run. */
  readonly site: string | undefined;
  isCleared: boolean;
}

interface Actions {
  clear(): void;
  refresh(): void;
}

/** The fields of handles are private, so that reports show none of them in the state of a node. */
export class Handle extends SimulatedHandle {
  readonly #clear: () => void;
  #hasRef = true;

  constructor({ clear }: Actions) {
    super();
    this.#clear = clear;
  }

  /** A node runs until it crashes, so `unref` changes only what `hasRef` returns. */
  unref(): this {
    this.#hasRef = false;
    return this;
  }

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }

  [Symbol.dispose](): void {
    this.#clear();
  }
}

class Immediate extends Handle {}

class Timeout extends Handle {
  readonly #refresh: () => void;
  readonly #id: number;

  constructor(actions: Actions, id: number) {
    super(actions);
    this.#refresh = actions.refresh;
    this.#id = id;
  }

  refresh(): this {
    this.#refresh();
    return this;
  }

  close(): this {
    this[Symbol.dispose]();
    return this;
  }

  [Symbol.toPrimitive](): number {
    return this.#id;
  }
}

export class AmbientTimers {
  private readonly incarnation: Incarnation;
  /** The timers that are set, by id. */
  private readonly pending = new Map<number, Scheduled>();
  /** When the last immediate runs, in true time. No later immediate may overtake it. */
  private immediateUs = 0;

  constructor(incarnation: Incarnation) {
    this.incarnation = incarnation;
  }

  timeout(name: "setTimeout" | "setInterval", callback: RealCall, ms: unknown, args: unknown[]): Handle {
    const given = (ms as number) * 1;
    return this.create(name, callback, args, given >= 1 && given <= maxDelayMs ? Math.trunc(given) : 1);
  }

  immediate(callback: RealCall, args: unknown[]): Handle {
    return this.create("setImmediate", callback, args, undefined);
  }

  /** `handle` may be an id. The handle of a real timer, such as a timer that a module set during its import, goes to `real`. */
  clear(handle: unknown, real: RealCall): void {
    const own = typeof handle === "number" || typeof handle === "string" ? this.pending.get(Number(handle))?.handle : handle;
    if (own instanceof Handle) own[Symbol.dispose]();
    else real(own);
  }

  /** As in Node.js, `clearTimeout` and `clearInterval` leave an immediate alone. */
  clearTimer(handle: unknown, real: RealCall): void {
    if (!(handle instanceof Immediate)) this.clear(handle, real);
  }

  private create(name: Wakeup["name"], callback: RealCall, args: unknown[], delayMs: number | undefined): Handle {
    this.incarnation.checkNotInspected(name);
    const { node, deps } = this.incarnation;
    const id = ++node.waits;
    const scope = deps.promises.captureScope();
    const wakeup = new Wakeup(name, id, () => this.fire(timer, scope, callback, args));
    wakeup.settles = deps.recorder.tracing && isResolver(callback);
    const actions = { clear: () => this.cancel(timer), refresh: () => this.refresh(timer) };
    const handle = delayMs === undefined ? new Immediate(actions) : new Timeout(actions, id);
    const timer: Scheduled = { wakeup, handle, delayMs, site: deps.handler.effects.sites && userSite(), isCleared: false };
    this.set(timer);
    return handle;
  }

  private set(timer: Scheduled): void {
    const { context, deps, node } = this.incarnation;
    const { handler, clockFaults, loop } = deps;
    const { wakeup, delayMs, site } = timer;
    if (delayMs === undefined) {
      this.immediateUs = Math.max(this.immediateUs, loop.nowUs + (handler.subject === wakeup.name ? turnUs : 0));
      wakeup.endsUs = this.immediateUs;
    }
    const askedUs = delayMs === undefined ? undefined : clockFaults.readElapsed(node) + delayMs * 1000;
    const dueElapsedUs = askedUs === undefined ? 0 : askedUs - earlyByUs(mix(deps.random.roots.nodes, node.key), askedUs);
    this.pending.set(wakeup.key, timer);
    this.incarnation.record(() => {
      context.check(wakeup.name);
      const { effects } = handler;
      effects.add(effectKind.setTimer, wakeup.name, wakeup, dueElapsedUs, 0);
      if (effects.sites !== undefined) effects.sites[effects.count - 1] = site;
    });
  }

  private fire(timer: Scheduled, scope: AsyncResource, callback: RealCall, args: unknown[]): void {
    const { name, key } = timer.wakeup;
    this.pending.delete(key);
    scope.runInAsyncScope(callback, timer.handle, ...args);
    if (name === "setInterval" && !timer.isCleared) this.set(timer);
  }

  private refresh(timer: Scheduled): void {
    if (!timer.isCleared && this.isOwnerRunning("refreshed")) this.set(timer);
  }

  private cancel(timer: Scheduled): void {
    const { wakeup } = timer;
    const isPending = this.pending.has(wakeup.key);
    // A module may keep the handle of another node's timer that is long over.
    if (isPending && !this.isOwnerRunning("cleared")) return;
    timer.isCleared = true;
    if (!isPending) return;
    this.pending.delete(wakeup.key);
    const { effects } = this.incarnation.deps.handler;
    this.incarnation.record(() => {
      // A mutation may leave the effect out.
      timer.isCleared = effects.add(effectKind.cancelTimer, wakeup.name, wakeup, 0, 0);
    });
  }

  /**
   * False if the timer has gone with a crash or with its run, or if no handler is running.
   * @throws ContractError in a handler of another node
   */
  private isOwnerRunning(verb: string): boolean {
    const { context, node, deps } = this.incarnation;
    const { handler } = deps;
    const running = handler.context ?? handler.constructing;
    if (running === context) return true;
    if (running === undefined || node.context !== context) return false;
    const sentence = `${running.id}, in ${handler.taskLabel()}, ${verb} a timer of ${node.id}; nodes share no memory, so keep timers in the node object and not in a module`;
    throw handler.breakContract(sentence, "async", { node: running.id, why: "shared timer" });
  }
}

/** Whether the callback is the `resolve` of a promise, so that the timer is a sleep. Other functions of the engine have names. */
function isResolver(callback: RealCall): boolean {
  return callback.name === "" && Function.prototype.toString.call(callback) === "function () { [native code] }";
}

/**
 * The methods of ctx that return a promise: rpc, sleep and disk.flush. A timer or a message of the same incarnation settles each
 * promise.
 */

import { type Ms, type NodeId, type RpcOptions, RpcTimeoutError } from "../../protocol.ts";
import { withOwnBytes } from "../contract/bytes.ts";
import { effectKind } from "../contract/effects.ts";
import { below, finish, mix } from "../core/chance.ts";
import { channelNumber } from "../model/events.ts";
import { type Envelope, unwrap, wrapCall, wrapResponse } from "../tasks/envelope.ts";
import type { Promises } from "../tasks/promises.ts";
import { isThenable } from "../tasks/task.ts";
import type { ActiveHandler } from "./active-handler.ts";
import type { ClockFaults } from "./clock-faults.ts";
import type { ContextChecks } from "./context-checks.ts";
import type { RandomSource } from "./context-random.ts";
import type { DiskFaults } from "./disk-faults.ts";
import type { SimNode } from "./node.ts";
import { farthestMs, type Timers } from "./timers.ts";
import { Flush, Wakeup } from "./wakeups.ts";

export interface WaitDependencies extends RandomSource {
  readonly handler: ActiveHandler;
  readonly promises: Promises;
  readonly timers: Timers;
  readonly clockFaults: ClockFaults;
  readonly diskFaults: DiskFaults;
}

export type WaitingContext = ContextChecks & { readonly waits: ContextWaits; started(): void };

/** How long a flush takes on a healthy disk. */
const flushUs = { min: 500, max: 5_000 } as const;

interface Deferred {
  readonly promise: Promise<unknown>;
  resolve(value?: unknown): void;
  reject(error: Error): void;
}

function defer(): Deferred {
  let resolve!: Deferred["resolve"];
  let reject!: Deferred["reject"];
  const promise = new Promise((onValue, onError) => {
    resolve = onValue;
    reject = onError;
  });
  return { promise, resolve, reject };
}

export class ContextWaits {
  private readonly context: ContextChecks;
  private readonly deps: WaitDependencies;
  private readonly node: SimNode;
  /** The calls that wait for a response, by their numbers. */
  private readonly calls = new Map<number, { readonly deferred: Deferred; readonly timeout: Wakeup }>();
  private flushEndsUs = 0;

  constructor(context: ContextChecks, deps: WaitDependencies, node: SimNode) {
    this.context = context;
    this.deps = deps;
    this.node = node;
  }

  sleep(ms: Ms): Promise<unknown> {
    const { promise, resolve } = defer();
    if (!this.mayWait("sleep")) return promise;
    if (!isDuration(ms))
      this.context.refuse(`called ctx.sleep(${ms}); expected a number of ms, 0 or more`, "wrong-call", { call: "ctx.sleep" });
    this.setTimer(new Wakeup("sleep", ++this.node.waits, resolve), ms);
    return promise;
  }

  /** `find` returns the receiver. */
  rpc(to: NodeId, message: unknown, options: RpcOptions | undefined, find: () => SimNode): Promise<unknown> {
    const { context, node } = this;
    const deferred = defer();
    if (!this.mayWait("rpc")) return deferred.promise;
    const hash = context.plain(message, "ctx.rpc", "message", true);
    const { type } = Object(message) as { readonly type?: unknown };
    const timeoutMs = options?.timeoutMs as number;
    if (typeof type !== "string") {
      const sentence = 'called ctx.rpc with a message that has no type; expected an object such as { type: "read" }';
      return context.refuse(sentence, "wrong-call", { call: "ctx.rpc without a type" });
    }
    if (timeoutMs !== Number.POSITIVE_INFINITY && !isDuration(timeoutMs)) {
      const sentence = `called ctx.rpc with the timeout ${timeoutMs}; expected a third argument such as { timeoutMs: 200 }, with 0 or more ms, or Infinity`;
      return context.refuse(sentence, "wrong-call", { call: "ctx.rpc without a timeout" });
    }
    const id = ++node.waits;
    const expire = (): void => {
      this.calls.delete(id);
      // A call that nobody waits for may time out unnoticed.
      deferred.promise.catch(ignore);
      deferred.reject(new RpcTimeoutError(to, type, timeoutMs));
    };
    const timeout = new Wakeup("timeout", id, expire, { to, type });
    this.calls.set(id, { deferred, timeout });
    this.deps.handler.effects.add(
      effectKind.send,
      find(),
      wrapCall(id, withOwnBytes(message as object)),
      channelNumber.message,
      hash,
    );
    if (timeoutMs !== Number.POSITIVE_INFINITY) this.setTimer(timeout, timeoutMs);
    return deferred.promise;
  }

  /** A call has arrived, and onMessage has returned `result` for it. */
  respond(caller: SimNode, call: unknown, { id }: Envelope, result: unknown): void {
    const { handler, promises } = this.deps;
    const { record } = handler;
    const send = (value: unknown): void => {
      const hash = value === undefined ? 0 : this.context.plain(value, "the caller of ctx.rpc", "response", true);
      const response = wrapResponse(id, (call as { readonly type: string }).type, withOwnBytes(value));
      handler.effects.add(effectKind.send, caller, response, channelNumber.message, mix(hash, id));
      promises.trace?.responds(record);
    };
    if (isThenable(result)) promises.follow(this.node, result, send);
    else send(result);
  }

  /** A response has arrived. The response is dropped if it is a copy, comes too late, or is meant for an earlier incarnation. */
  receive(response: unknown, envelope: Envelope): void {
    const { timers, promises, handler } = this.deps;
    const call = this.calls.get(envelope.id);
    promises.trace?.note(handler.record, { response: call === undefined ? "unexpected" : "expected" });
    if (call === undefined) return;
    this.calls.delete(envelope.id);
    timers.remove(this.node, call.timeout.key);
    call.deferred.resolve(withOwnBytes(unwrap(response, envelope)));
  }

  /** A disk completes its flushes in order. */
  flush(): Promise<unknown> {
    const { node } = this;
    const { handler, loop, random, timers, diskFaults } = this.deps;
    const { promise, resolve } = defer();
    if (!this.mayWait("disk.flush")) return promise;
    const chance = finish(mix(mix(random.roots.disks, node.key), Math.floor(loop.nowUs / 1000)));
    const takesUs =
      flushUs.min + below(chance, flushUs.max - flushUs.min + 1) + (node.disk.sound ? 0 : diskFaults.slownessUs(node));
    this.flushEndsUs = Math.max(this.flushEndsUs, loop.nowUs + takesUs);
    const flush = new Flush(++node.waits, new Wakeup("flushed", ++node.waits, resolve), this.flushEndsUs);
    const { effects, record } = handler;
    effects.add(effectKind.flush, flush, undefined, 0, 0);
    if (flush.returnsEarly) resolve();
    // The timer is not an effect, so that the wait ends even if a mutation leaves the flush out.
    timers.set(node, flush.name, flush, 0, 0, record, effects.sites?.[effects.count - 1]);
    return promise;
  }

  /** After a violation nothing settles any more, so that a loop which catches errors and retries comes to an end. */
  private mayWait(method: string): boolean {
    if (this.deps.loop.stop !== undefined) return false;
    this.context.check(method);
    return true;
  }

  private setTimer(wakeup: Wakeup, afterMs: Ms): void {
    const { handler, clockFaults } = this.deps;
    const dueElapsedUs = clockFaults.readElapsed(this.node) + Math.round(afterMs * 1000);
    handler.effects.add(effectKind.setTimer, wakeup.name, wakeup, dueElapsedUs, 0);
  }
}

const isDuration = (ms: unknown): boolean => typeof ms === "number" && ms >= 0 && ms < farthestMs;

function ignore(): void {}

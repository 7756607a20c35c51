/** Calls the node's handler for each event, then has the recorded effects applied. */

import { handleCustomRequest, isCustomRequest } from "../../protocol/edits.ts";
import type { Context, Request } from "../../protocol.ts";
import { withOwnBytes } from "../contract/bytes.ts";
import { effectKind } from "../contract/effects.ts";
import { leaveHandler } from "../contract/guards.ts";
import { handlerKind } from "../contract/handler-kinds.ts";
import type { Observer } from "../contract/observer.ts";
import { violationFromResult } from "../contract/violation.ts";
import { assertInvariant } from "../core/assert.ts";
import { hashText, mix } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import { channelNames, channelNumber, eventKind, type ScheduledEvent } from "../model/events.ts";
import type { StatedFact } from "../model/trace.ts";
import type { ConnectionNews } from "../network/connections.ts";
import type { Transport } from "../network/transport.ts";
import type { MachineNode } from "../servers/machine.ts";
import { Transfers } from "../servers/transfers.ts";
import { envelopeOf, unwrap } from "../tasks/envelope.ts";
import type { Promises } from "../tasks/promises.ts";
import type { FaultEffects } from "../trace/fault-effects.ts";
import { typeOf, type Watches } from "../trace/moments.ts";
import type { Afterwards, Monitors } from "../trace/monitors.ts";
import { digestKind, linkHash, type Recorder } from "../trace/recorder.ts";
import type { StateHistory } from "../trace/states.ts";
import type { ActiveHandler } from "./active-handler.ts";
import type { WaitingContext } from "./context-waits.ts";
import type { EffectRunner } from "./effect-runner.ts";
import type { MutationHooks, OperationHooks } from "./hooks.ts";
import { inspect } from "./inspect.ts";
import type { Intervals } from "./intervals.ts";
import type { Order, SimNode, Timer } from "./node.ts";
import { Flush, OwnTimer, type Wakeup } from "./wakeups.ts";

interface Dependencies {
  readonly loop: EventLoop;
  readonly recorder: Recorder;
  readonly faultEffects: FaultEffects;
  readonly watches: Watches;
  readonly monitors: Monitors;
  readonly handler: ActiveHandler;
  readonly promises: Promises;
  readonly effectRunner: EffectRunner;
  readonly transport: Transport;
  readonly operations: OperationHooks;
  readonly mutation: MutationHooks | undefined;
  readonly states: StateHistory | undefined;
  readonly intervals: Intervals | undefined;
  readonly observer: Observer | undefined;
  readonly hasHandlerNodes: boolean;
}

export class HandlerCalls {
  private readonly transfers = new Transfers();
  private readonly deps: Dependencies;

  constructor(deps: Dependencies) {
    this.deps = deps;
  }

  /** Hands an event to the node, which is up, awake and free. */
  handle(node: SimNode, event: ScheduledEvent): void {
    assertInvariant(
      node.up && !node.isHalted && node.busy === undefined,
      "a node handles an event only while it is up, awake and free",
    );
    if (event.kind === eventKind.deliver) this.receive(node, event);
    else if (event.kind === eventKind.connection) this.handleConnection(node, event);
    else this.handleOrder(node, event);
  }

  /** Lets the kernel of a machine act on a message or a timer for which its process has no time yet. */
  callKernel(node: SimNode, event: ScheduledEvent): void {
    const { code } = node;
    if (code?.onKernel === undefined) return;
    const isMessage = event.kind === eventKind.deliver && event.channel === channelNumber.message;
    if (!isMessage && event.kind !== eventKind.timer) return;
    const { handler, loop, effectRunner } = this.deps;
    const applied = node.busy?.effects.base ?? Number.POSITIVE_INFINITY;
    handler.begin(node, handlerKind.timer, "kernel");
    try {
      code.onKernel(applied, isMessage ? { from: event.from!.id, message: event.subject } : undefined);
    } catch (error) {
      handler.threw(node, error);
    }
    leaveHandler();
    handler.context = undefined;
    if (loop.stop === undefined) effectRunner.apply(node, handler.effects, 0, true);
  }

  private receive(node: SimNode, event: ScheduledEvent): void {
    const { watches, recorder } = this.deps;
    if (recorder.exporter !== undefined && event.from?.isMonitor === true) {
      this.respondToScrape(node, event);
      return;
    }
    if (watches.none) {
      this.handleMessage(node, event);
      return;
    }
    const name = nameOf(event);
    if (this.transfers.isLargeWith(event.from!, node, event.subject, this.deps.loop.nowUs))
      watches.trigger(node, "after", "transfer", "");
    watches.trigger(node, "before", "receive", name);
    // A fault that began at this moment may have crashed or paused the node, or cut the link.
    if (node.up && !node.holdsBack(event)) {
      this.handleMessage(node, event);
      watches.trigger(node, "after", "receive", name);
    } else this.putBack(node, event);
  }

  /** A fault has stopped the node just before it could handle the message. */
  private putBack(node: SimNode, event: ScheduledEvent): void {
    const { transport, faultEffects } = this.deps;
    // A datagram can be treated as still in transit. A stream has already handed its message over, and would not retransmit it.
    if (!transport.isOnStream(event.from!, node, event.channel)) transport.arrive(event);
    else if (!node.up) transport.drop(event, "down");
    else {
      faultEffects.countAll(node.pausedBy);
      node.waiting.unshift(event);
    }
  }

  /** The node is awake and free, so it serves its metrics. The node's own code does not see the scrape. */
  private respondToScrape(node: SimNode, { from, subject: message, hash, cause }: ScheduledEvent): void {
    const { recorder, transport, loop } = this.deps;
    loop.events++;
    recorder.addToDigest(digestKind.deliver, linkHash(from!, node), hash);
    const n = recorder.tracing
      ? recorder.record(node.id, cause, { kind: "deliver", channel: "message", from: from!.id, message })
      : 0;
    transport.transmit(node, from!, channelNumber.message, recorder.exporter!.answer(node, message), hash, n, undefined);
  }

  /** A message, a request or a response. */
  private handleMessage(node: SimNode, event: ScheduledEvent): void {
    const { recorder, handler, operations, transport, loop, mutation, monitors } = this.deps;
    const { channel, subject, hash } = event;
    const code = node.code!;
    if (mutation?.repeats(node, event) === true) loop.push(loop.nowUs, event);
    if (node.isClient && event.from !== undefined && event.from !== node) operations.recordSender(node, event.from, subject);
    if (channel === channelNumber.message) {
      if (transport.byzantine !== undefined) transport.byzantine.countHandled(event);
      const from = event.from!;
      recorder.addToDigest(digestKind.deliver, linkHash(from, node), hash);
      const cause = recorder.tracing
        ? recorder.record(node.id, event.cause, { kind: "deliver", channel: "message", from: from.id, message: subject })
        : 0;
      const afterwards = monitors.observesReceipts && !node.isMonitor ? this.announce(node, event) : undefined;
      handler.begin(node, handlerKind.message, subject);
      let result: unknown;
      try {
        if (this.deps.promises.isUsed && envelopeOf(subject) !== undefined) this.handleRpc(node, from as SimNode, subject);
        else
          result =
            code.onMessage === undefined ? this.missing(node, "onMessage") : code.onMessage(from.id, withOwnBytes(subject));
      } catch (error) {
        handler.threw(node, error);
      }
      this.end(node, result, cause);
      if (afterwards !== undefined) this.confirm(node, code, afterwards);
      return;
    }
    const isRequest = channel === channelNumber.request;
    let cause = 0;
    if (node.isClient && isRequest) cause = operations.recordInvocation(node, hash);
    else {
      const from = event.from!;
      recorder.addToDigest(digestKind.deliver, linkHash(from, node), mix(hash, channel));
      if (recorder.tracing) {
        const record = { kind: "deliver", channel: channelNames[channel]!, from: from.id, message: subject } as const;
        cause = recorder.record(node.id, event.cause, record);
      }
    }
    const afterwards = monitors.observesReceipts && !node.isClient ? this.announce(node, event) : undefined;
    handler.begin(node, isRequest ? handlerKind.request : handlerKind.answer, subject);
    let result: unknown;
    try {
      if (isRequest) result = this.handleRequest(node, subject as Request);
      else result = code.onMessage === undefined ? this.missing(node, "onMessage") : code.onMessage(event.from!.id, subject);
    } catch (error) {
      handler.threw(node, error);
    }
    this.end(node, result, cause);
    if (afterwards !== undefined) this.confirm(node, code, afterwards);
  }

  /** A machine passes a custom edit on to its process. */
  private handleRequest(node: SimNode, request: Request): unknown {
    const code = node.code!;
    if (isCustomRequest(request) && !node.isClient && this.deps.hasHandlerNodes)
      return handleCustomRequest(code.customEdits, request, node.context as Context);
    return code.onRequest === undefined ? this.missing(node, "onRequest") : code.onRequest(request);
  }

  /** The message is a call of ctx.rpc, or the response to such a call. */
  private handleRpc(node: SimNode, from: SimNode, message: unknown): void {
    const envelope = envelopeOf(message)!;
    const { waits } = node.context as WaitingContext;
    const code = node.code!;
    if (envelope.form !== "call") waits.receive(message, envelope);
    else if (code.onMessage === undefined) this.missing(node, "onMessage");
    else waits.respond(from, message, envelope, code.onMessage(from.id, withOwnBytes(unwrap(message, envelope))));
  }

  /** Shows monitors what the node is about to handle. */
  private announce(node: SimNode, event: ScheduledEvent): Afterwards[] | undefined {
    const { loop, monitors } = this.deps;
    const elapsedUs = node.clock.elapsedUs(loop.nowUs);
    return monitors.receive(nameOf(event), event.subject, {
      from: event.from!.id,
      to: node.id,
      atMs: loop.nowUs / 1000,
      elapsedMs: elapsedUs / 1000,
      punctualMs: (elapsedUs - node.punctualSinceUs) / 1000,
    });
  }

  /** Lets monitors check what the handler has done, unless the node crashed meanwhile or some effects still wait. */
  private confirm(node: SimNode, code: MachineNode, afterwards: readonly Afterwards[]): void {
    const isDone = node.up && node.code === code && node.busy === undefined;
    if (isDone && this.deps.loop.stop === undefined) this.deps.monitors.handled(node.id, afterwards);
  }

  /** A connection to another server was opened or closed. */
  private handleConnection(node: SimNode, event: ScheduledEvent): void {
    const { recorder, transport } = this.deps;
    const news = event.subject as ConnectionNews;
    if (news.process !== news.end.process) return;
    const { closed, by } = news;
    const peer = event.from!;
    const isOpen = closed === undefined;
    transport.connectionHandled(news);
    recorder.addToDigest(isOpen ? digestKind.connect : digestKind.disconnect, linkHash(peer, node), event.hash);
    let cause = 0;
    if (recorder.tracing) {
      const about = { peer: peer.id, connection: event.hash };
      cause = recorder.record(
        node.id,
        event.cause,
        isOpen
          ? { kind: "connect", ...about }
          : { kind: "disconnect", ...about, why: closed, ...(by.length === 0 ? {} : { by: [...by] }) },
      );
    }
    this.call(node, isOpen ? handlerKind.connect : handlerKind.disconnect, peer.id, cause, (code) =>
      isOpen ? code.onConnect?.(peer.id) : code.onDisconnect?.(peer.id),
    );
  }

  private handleOrder(node: SimNode, event: ScheduledEvent): void {
    const { recorder, handler, faultEffects } = this.deps;
    const given = event.subject as Order;
    const { order, meaning, change, by } = given;
    recorder.addToDigest(digestKind.order, node.key, event.hash);
    if (by === undefined) {
      this.deliverOrder(node, given, given.cause ?? 0);
      return;
    }
    const breaks =
      typeof meaning === "object" && "peer" in meaning ? { breaks: { peer: meaning.peer, heard: meaning.heard } } : undefined;
    const cause = recorder.tracing ? recorder.record(node.id, 0, { kind: "order", order, by, ...breaks }) : 0;
    // A client may have nothing to send again, and a machine no connection to break.
    const ifActs = (node.isClient && meaning === undefined) || breaks !== undefined;
    if (!ifActs) faultEffects.count(by);
    this.call(node, handlerKind.order, order, cause, (code) => {
      if (change !== undefined)
        return code.onMembershipChange === undefined ? this.missing(node, "onMembershipChange") : code.onMembershipChange(change);
      const result = code.onOrder === undefined ? this.missing(node, "onOrder") : code.onOrder(order, meaning);
      if (ifActs && handler.effects.count > 0) faultEffects.count(by);
      return result;
    });
    if (!ifActs && handler.effects.count > 0) this.deps.watches.trigger(node, "after", "order", order);
  }

  /** Gives the node an order at once, whatever it is doing. */
  deliverOrder(node: SimNode, { order, meaning }: Order, cause: number): void {
    this.call(node, handlerKind.order, order, cause, (code) =>
      code.onOrder === undefined ? this.missing(node, "onOrder") : code.onOrder(order, meaning),
    );
  }

  fireTimer(node: SimNode, timer: Timer): void {
    assertInvariant(
      node.up && !node.isHalted && node.busy === undefined,
      "a timer fires only while its node is up, awake and free",
    );
    const { recorder, handler, watches } = this.deps;
    if (!watches.none) {
      watches.trigger(node, "before", "timer", timer.name);
      if (!node.up) return;
      if (node.isHalted) {
        timer.armed = true;
        node.overdue.unshift(timer);
        return;
      }
    }
    timer.armed = false;
    const { name, data } = timer;
    recorder.addToDigest(digestKind.timer, node.key, mix(hashText(name), timer.hash));
    if (data instanceof OwnTimer) {
      node.timers.delete(timer.key);
      if (data instanceof Flush) this.completeFlush(node, timer, data);
      else this.wake(node, timer, data as Wakeup);
      return;
    }
    let cause = 0;
    if (recorder.tracing) {
      const record = data === undefined ? ({ kind: "timer", name } as const) : ({ kind: "timer", name, data } as const);
      cause = recorder.record(node.id, timer.cause, record, timer.site);
    }
    const code = node.code!;
    handler.begin(node, handlerKind.timer, name);
    let result: unknown;
    try {
      result = code.onTimer === undefined ? this.missing(node, "onTimer") : code.onTimer(name, data);
    } catch (error) {
      handler.threw(node, error);
    }
    this.end(node, result, cause);
  }

  private wake(node: SimNode, timer: Timer, { name, call, settle, settles }: Wakeup): void {
    const { recorder } = this.deps;
    const cause = recorder.tracing
      ? recorder.record(
          node.id,
          timer.cause,
          { kind: "timer", name, ...(call && { data: call }), ...(settles && { settles }) },
          timer.site,
        )
      : 0;
    this.call(node, handlerKind.timer, name, cause, () => settle());
  }

  /**
   * Completing a flush is a handler without code, so that faults can fall before and after its sync. In the trace, the cause of
   * the sync is the call of flush.
   */
  private completeFlush(node: SimNode, { cause, site }: Timer, flush: Flush): void {
    const { effects } = this.deps.handler;
    this.call(node, handlerKind.timer, flush.name, cause, () => {
      effects.add(effectKind.flushEnds, undefined, undefined, 0, 0);
      effects.add(effectKind.sync, undefined, flush, 0, 0);
      if (!flush.returnsEarly) effects.add(effectKind.setTimer, flush.wakeup.name, flush.wakeup, 0, 0);
      effects.sites?.fill(site, 0, effects.count);
    });
  }

  start(node: SimNode, cause: number): void {
    node.punctualSinceUs = node.clock.elapsedUs(this.deps.loop.nowUs);
    this.call(node, handlerKind.start, undefined, cause, (code) => {
      (node.context as WaitingContext).started();
      return code.onStart?.();
    });
  }

  /**
   * Runs one handler call from beginning to end. The code for messages and timers repeats these steps inline, because it runs for
   * each event.
   */
  private call(node: SimNode, kind: number, subject: unknown, cause: number, run: (code: MachineNode) => unknown): void {
    const { handler } = this.deps;
    handler.begin(node, kind, subject);
    let result: unknown;
    try {
      result = run(node.code!);
    } catch (error) {
      handler.threw(node, error);
    }
    this.end(node, result, cause);
  }

  /**
   * An event has arrived for which the node has no handler. A node that is written in JavaScript may also lack onMessage, or
   * misspell it.
   */
  private missing({ id, role }: SimNode, call: "onRequest" | "onMessage" | "onTimer" | "onOrder" | "onMembershipChange"): never {
    const { handler } = this.deps;
    const subject = String(handler.subject);
    const sentences = {
      onRequest: `${id} got a request, but its node has no onRequest; a ${role} that clients talk to must have one`,
      onMessage: `${id} got a message, but its node has no onMessage; add one, or check its spelling`,
      onTimer: `${id} set the timer "${subject}", but its node has no onTimer`,
      onOrder: `${id} got the order "${subject}", but its node has no onOrder; add one, or send the order to another role`,
      onMembershipChange: `${id} got the request "${subject}", but its node has no onMembershipChange; add one, or remove \`membership\` from the role ${role}`,
    };
    throw handler.breakContract(sentences[call], "handler-missing", { call, node: id, role, subject });
  }

  /**
   * Copies the state for the trace. The watcher of stale writes also receives the state, because the last handler may have
   * created new places in it.
   */
  private show(node: SimNode, state: unknown, states: StateHistory): unknown {
    const { staleWrites } = this.deps.handler;
    staleWrites?.watch(node.code, node.context);
    staleWrites?.watch(state, node.context);
    return states.copy(node, state);
  }

  /** The call has returned: its effects are applied. */
  private end(node: SimNode, result: unknown, cause: number): void {
    const { loop, handler, promises, effectRunner, faultEffects, mutation, monitors, states, intervals, observer } = this.deps;
    if (promises.mustSettle || result !== undefined) result = promises.settle(node, result);
    leaveHandler();
    handler.context = undefined;
    if (result !== undefined) handler.reportViolation(violationFromResult(node.id, handler.label(), result));
    if (handler.refusal !== undefined) handler.endAfterRefusal();
    if (loop.stop !== undefined) return;
    if (mutation !== undefined) mutation.handlerReturned();
    if (states !== undefined) states.record(node, () => inspect(node, loop.nowUs, (state) => this.show(node, state, states)));
    if (monitors.observesStates && !node.isClient) {
      monitors.state({ node: node.id, atMs: loop.nowUs / 1000 }, (read) => inspect(node, loop.nowUs, read));
      if (loop.stop !== undefined) return;
    }
    if (intervals !== undefined) intervals.handled(node);
    if (monitors.observesAhead) this.announceFacts(node);
    if (observer !== undefined) {
      observer(node, handler.label(), handler.effects, { atUs: loop.nowUs, kind: handler.kind, subject: handler.subject });
    }
    if (node.slowBy.size > 0) {
      faultEffects.countAll(node.slowBy.keys());
      effectRunner.postpone(node, handler.effects.rest(0), cause, node.slowUs());
      return;
    }
    effectRunner.apply(node, handler.effects, cause);
  }

  private announceFacts({ id }: SimNode): void {
    const { handler, monitors, loop } = this.deps;
    const { kinds, subjects, details, count } = handler.effects;
    for (let i = 0; i < count; i++) {
      if (kinds[i] !== effectKind.fact) continue;
      const { name, exit } = subjects[i] as StatedFact;
      monitors.factAhead(name, details[i], { node: id, atMs: loop.nowUs / 1000, ...(exit && { exit }) });
    }
  }
}

/** What was received, as faults name the moment. */
function nameOf({ channel, subject }: ScheduledEvent): string {
  if (channel === channelNumber.message) return typeOf(subject);
  return channel === channelNumber.request ? "request" : "answer";
}

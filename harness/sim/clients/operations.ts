/** The operations of clients: one after the other for each client, from its invocation to its outcome. */

import type { NodeId, Request } from "../../protocol.ts";
import { freezeAndHash } from "../contract/plain.ts";
import { hashText, mix } from "../core/chance.ts";
import type { EventLoop } from "../core/loop.ts";
import { channelNumber, eventKind, type ScheduledEvent } from "../model/events.ts";
import type { NodeIdentity } from "../model/node-identity.ts";
import type { Completion, OperationHooks } from "../node/hooks.ts";
import type { Monitors } from "../trace/monitors.ts";
import { digestKind, type Recorder } from "../trace/recorder.ts";

/** An operation that a client has begun. The fields about its return change once. */
export interface ClientOperation {
  readonly id: string;
  readonly client: { readonly id: NodeId };
  readonly process: number;
  readonly op: unknown;
  readonly request: Request;
  /** Positions in the order of all invocations and returns; -1 and Infinity until then. */
  invoked: number;
  returned: number;
  invokedAtUs: number;
  returnedAtUs: number;
  outcome: "open" | "ok" | "fail" | "info";
  output: unknown;
  reason: string | undefined;
  /** The client stopped waiting because no response came in time. */
  timedOut: boolean;
  /**
   * The node from which the client received messages during the operation: undefined if there was none, null if there were
   * several.
   */
  heardFrom: NodeId | null | undefined;
  /** Like `heardFrom`, for the server of a protocol to which the client sent the request. */
  receiver?: NodeId | null | undefined;
  /** Set if a server's response has reached the default client after the timeout. */
  hasLateResponse?: true;
}

interface ClientState {
  process: number;
  serial: number;
  open: ClientOperation | undefined;
  /** Operations that the client has not begun. */
  readonly backlog: { readonly id: string; readonly op: unknown }[];
}

interface Dependencies {
  readonly clients: readonly NodeIdentity[];
  readonly loop: EventLoop;
  readonly recorder: Recorder;
  readonly monitors: Monitors;
  /** Hands a client its next operation, as a request from itself. */
  readonly deliver: (event: ScheduledEvent) => void;
}

export class Operations implements OperationHooks {
  /** Operations that have begun, in that order. */
  readonly all: ClientOperation[] = [];
  /** Called when an operation has returned, outside any handler. */
  onReturn: ((operation: ClientOperation) => void) | undefined = undefined;
  /** Completes an operation when its client begins it. */
  resolve: ((op: unknown, client: NodeId) => unknown) | undefined = undefined;
  private readonly deps: Dependencies;
  private readonly states = new Map<NodeIdentity, ClientState>();
  private position = 0;
  /** The callback that waits for the outcome of each operation, by the operation's id. */
  private readonly waiting = new Map<string, (operation: ClientOperation) => void>();

  constructor(deps: Dependencies) {
    this.deps = deps;
    for (const [i, client] of deps.clients.entries()) {
      this.states.set(client, { process: i, serial: 0, open: undefined, backlog: [] });
    }
  }

  /** Gives a client an operation at a time. It begins when the client is free. */
  offer(atUs: number, client: NodeIdentity, id: string, op: unknown): void {
    this.deps.loop.call(atUs, () => {
      const state = this.states.get(client)!;
      state.backlog.push({ id, op });
      this.beginNext(client, state);
    });
  }

  /**
   * Gives an operation to a free client, or else to each client in turn, ahead of its backlog. `onDone` is called inside a
   * handler of that client.
   */
  offerFirst(id: string, op: unknown, onDone: (operation: ClientOperation) => void): void {
    const all = [...this.states];
    const [client, state] = all.find(([{ up }, { open }]) => up && open === undefined) ?? all[this.waiting.size % all.length]!;
    this.waiting.set(id, onDone);
    state.backlog.unshift({ id, op });
    this.beginSoon(client, state);
  }

  /**
   * Gives a client an operation now. `onDone` is called outside any handler once the operation has ended, and never if the
   * operation is dropped.
   */
  perform(client: NodeIdentity, id: string, op: unknown, onDone: (operation: ClientOperation) => void): void {
    const { loop } = this.deps;
    this.waiting.set(id, (operation) => loop.call(loop.nowUs, () => onDone(operation)));
    this.offer(loop.nowUs, client, id, op);
  }

  /** Drops the operations that no client has begun. */
  dropBacklog(): void {
    for (const state of this.states.values()) state.backlog.length = 0;
  }

  onClientStarted(node: NodeIdentity): void {
    const state = this.states.get(node);
    if (state !== undefined) this.beginSoon(node, state);
  }

  private beginSoon(client: NodeIdentity, state: ClientState): void {
    const { loop } = this.deps;
    if (state.backlog.length > 0) loop.call(loop.nowUs, () => this.beginNext(client, state));
  }

  private beginNext(client: NodeIdentity, state: ClientState): void {
    if (state.open !== undefined || !client.up) return;
    const next = state.backlog.shift();
    if (next === undefined) return;
    const serial = ++state.serial;
    const op = this.resolve === undefined ? next.op : this.resolve(next.op, client.id);
    const request: Request = { id: `${client.id}#${serial}`, client: client.id, serial, op };
    const hash = freezeAndHash(request);
    state.open = {
      id: next.id,
      client,
      process: state.process,
      op,
      request,
      invoked: -1,
      returned: Number.POSITIVE_INFINITY,
      invokedAtUs: -1,
      returnedAtUs: Number.POSITIVE_INFINITY,
      outcome: "open",
      output: undefined,
      reason: undefined,
      timedOut: false,
      heardFrom: undefined,
      receiver: undefined,
    };
    const channel = channelNumber.request;
    this.deps.deliver({ kind: eventKind.deliver, node: client, from: client, channel, subject: request, hash, cause: 0 });
  }

  recordInvocation(client: NodeIdentity, hash: number): number {
    const { loop, recorder } = this.deps;
    const operation = this.states.get(client)!.open!;
    operation.invoked = this.position++;
    operation.invokedAtUs = loop.nowUs;
    this.all.push(operation);
    recorder.addToDigest(digestKind.invoke, client.key, hash);
    if (!recorder.tracing) return 0;
    const { id, process, op } = operation;
    return recorder.record(client.id, 0, { kind: "invoke", op: id, process, input: op });
  }

  recordSender(client: NodeIdentity, { id }: NodeIdentity, message: unknown): void {
    const operation = this.states.get(client)?.open;
    const requestId = (message as { readonly request?: unknown } | null | undefined)?.request;
    if (typeof requestId === "string" && requestId !== operation?.request.id) {
      const earlier = this.all.findLast(({ request }) => request.id === requestId);
      if (earlier?.timedOut === true) earlier.hasLateResponse = true;
    }
    if (operation !== undefined)
      operation.heardFrom = operation.heardFrom === undefined || operation.heardFrom === id ? id : null;
  }

  recordReceiver(client: NodeIdentity, { id }: NodeIdentity): void {
    const operation = this.states.get(client)?.open;
    if (operation !== undefined) operation.receiver = operation.receiver === undefined || operation.receiver === id ? id : null;
  }

  recordCompletion(client: NodeIdentity, { outcome, detail, timedOut, hash, cause, site }: Completion): void {
    const state = this.states.get(client)!;
    const operation = state.open;
    if (operation === undefined || operation.invoked < 0) return;
    const { loop, recorder, monitors } = this.deps;
    state.open = undefined;
    operation.outcome = outcome;
    operation.returnedAtUs = loop.nowUs;
    operation.returned = this.position++;
    if (outcome === "ok") operation.output = detail;
    else operation.reason = String(detail);
    operation.timedOut = timedOut;
    // After "info" the process number is never used again, as in Jepsen: its operation may still take effect.
    if (outcome === "info") state.process += this.states.size;
    recorder.addToDigest(digestKind.done, client.key, mix(hash, hashText(outcome)));
    if (recorder.tracing) {
      const { id, process } = operation;
      const bare = { kind: "return", op: id, process, outcome } as const;
      recorder.record(client.id, cause, outcome === "ok" ? { ...bare, output: detail } : bare, site);
    }
    this.onReturn?.(operation);
    if (this.waiting.size > 0) this.waiting.get(operation.id)?.(operation);
    monitors.returned(() => ({
      client: client.id,
      request: operation.request.id,
      op: operation.op,
      outcome,
      output: operation.output,
      invokedAtMs: operation.invokedAtUs / 1000,
      atMs: loop.nowUs / 1000,
    }));
    this.beginSoon(client, state);
  }

  onClientCrashed(client: NodeIdentity, cause: number): void {
    const state = this.states.get(client)!;
    const { open } = state;
    if (open === undefined) return;
    if (open.invoked >= 0)
      this.recordCompletion(client, {
        outcome: "info",
        detail: "the client crashed",
        timedOut: false,
        hash: 0,
        cause,
        site: undefined,
      });
    else {
      // The operation waited in the inbox of a paused client, and has not begun.
      state.open = undefined;
      state.backlog.unshift({ id: open.id, op: open.op });
    }
  }
}

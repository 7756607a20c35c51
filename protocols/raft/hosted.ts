/**
 * Raft as a component of another protocol's servers, for example a lock service on a replicated log whose clients use messages of its own.
 *
 * The host passes requests, Raft's messages and Raft's timers to it. Raft reports applied entries, answers for clients, and when this server
 * starts and stops leading. These callbacks run inside Raft's handlers, so the host must not call Raft from them. Only servers of the host's
 * own role take part in the log.
 */

import type { Context, Ms, NodeId, Options, Request } from "../../harness/protocol.ts";
import { InnerContext } from "./inner-context.ts";
import type { Message } from "./messages.ts";
import type { Raft } from "./raft.ts";
import type { StateMachine } from "./state-machine.ts";

export interface Host<State, Op> {
  readonly machine: StateMachine<State, Op>;
  /**
   * The request was applied, and `result` is the answer to its client. Called only at the server that received it, if it still
   * leads.
   */
  answered(request: Request<Op>, result: unknown): void;
  /** This server does not lead; `to` does, as far as it knows. The request has no effect through this server. */
  redirected(request: Request<Op>, to?: NodeId): void;
  /** Called on every server in the order of the log, and again after a restart; not for reads. Before `answered`. */
  applied?(op: Op, result: unknown, state: State): void;
  /** The state was loaded from a snapshot. The entries in it are not reported. */
  restored?(state: State): void;
  elected?(term: number): void;
  deposed?(): void;
}

/** Prefix of Raft's timers, to tell them from the host's. */
const timerPrefix = "raft ";

export class HostedRaft<State, Op> {
  private readonly node: Raft<State, Op>;

  constructor(
    ctx: Context,
    options: Options,
    host: Host<State, Op>,
    over: (machine: StateMachine<State, Op>) => (ctx: Context, options: Options) => Raft<State, Op>,
  ) {
    this.node = over(reportingTo(host))(new HostedContext(ctx, host as Host<unknown, unknown>), options);
  }

  /** The current leader, as far as this server knows. */
  get leader(): NodeId | undefined {
    return this.node.knownLeader;
  }

  /** Whether this server is handing its leadership over, so that writes wait. */
  get isTransferring(): boolean {
    return this.node.isTransferring;
  }

  onStart(): void {
    this.node.onStart();
  }

  onRequest(request: Request<Op>): void {
    this.node.onRequest(request);
  }

  /** Passes on a message from another server. */
  onMessage(from: NodeId, message: unknown): void {
    this.node.onMessage(from, message as Message);
  }

  /** Returns true if the timer was Raft's. */
  onTimer(name: string): boolean {
    if (!name.startsWith(timerPrefix)) return false;
    this.node.onTimer(name.slice(timerPrefix.length));
    return true;
  }

  onOrder(order: string): void {
    this.node.onOrder(order);
  }

  inspect(): unknown {
    return this.node.inspect();
  }
}

/** The host's state machine, reporting each applied operation to the host. */
function reportingTo<State, Op>(host: Host<State, Op>): StateMachine<State, Op> {
  const { machine } = host;
  return {
    ...machine,
    apply(state, op) {
      const next = machine.apply(state, op);
      if (!machine.isRead(op)) host.applied?.(op, next[1], next[0]);
      return next;
    },
    save: (state) => (machine.save === undefined ? state : machine.save(state)),
    load(saved) {
      const state = machine.load === undefined ? (saved as State) : machine.load(saved);
      host.restored?.(state);
      return state;
    },
  };
}

/** ctx for the Raft component: its peers are the servers of the host's role, and answers to clients go to the host. */
class HostedContext extends InnerContext {
  private readonly host: Host<unknown, unknown>;
  private others: readonly NodeId[] | undefined;

  constructor(outer: Context, host: Host<unknown, unknown>) {
    super(outer);
    this.host = host;
  }

  override get peers(): readonly NodeId[] {
    this.others ??= this.outer.nodes(this.role).filter((id) => id !== this.id);
    return this.others;
  }
  override nodes(role = this.role): readonly NodeId[] {
    return super.nodes(role);
  }
  override reply(request: Request, result: unknown): void {
    this.host.answered(request, result);
  }
  override fail(request: Request): void {
    this.host.redirected(request);
  }
  override redirect(request: Request, to?: NodeId): void {
    this.host.redirected(request, to);
  }
  override setTimer(name: string, afterMs: Ms, data?: unknown): void {
    super.setTimer(timerPrefix + name, afterMs, data);
  }
  override cancelTimer(name: string): void {
    super.cancelTimer(timerPrefix + name);
  }

  /** Raft states a fact when it starts and stops leading. */
  override fact(name: string, data?: object): void {
    super.fact(name, data);
    if (name === "leader") this.host.elected?.((data as { readonly term: number }).term);
    else if (name === "stepped-down") this.host.deposed?.();
  }
}

/**
 * A server of the lock: Raft, with a lock as its state machine and a timer for the lease.
 *
 * Ongaro's thesis uses this lock as an example (Consensus: Bridging Theory and Practice, 2014, §6.3). Leases are from Gray and Cheriton (SOSP
 * 1989), fencing tokens from Kleppmann (How to do distributed locking, 2016), after Chubby's sequencers.
 *
 * The state machine must not depend on time: servers that decide by their own clocks whether a lease is over disagree about the holder. So a
 * server that has measured a whole lease since it applied the grant or the last extension *proposes* the expiry, with a command that names the
 * grant and its number of extensions. The command takes effect at its position in the log, unless the lease was extended or the holder
 * changed before. No two clocks are compared: a new leader or a restarted server starts measuring later than the client, never earlier, so a
 * fail-over only makes a lease longer. Every server measures; the leader's proposal succeeds.
 */

import type { Context, Ms, Node, NodeId, Options, Request } from "../../harness/protocol.ts";
import { type HostedRaft, hostRaft } from "../raft/index.ts";
import { type Grant, type LockState, lockMachine, type Rules, rules } from "./machine.ts";
import type { Ask, Expire, FromServer, GrantedFact, LockOp } from "./messages.ts";

/**
 * The client name for proposed expiries. All servers use the same request for the expiry of one lease, so it is executed once.
 */
const clock = "expiry";

/** The maximum number of extensions of a lease. */
const maxExtensions = 2 ** 20;

export class LockServer implements Node {
  protected readonly ctx: Context<FromServer>;
  protected readonly raft: HostedRaft<LockState, LockOp>;
  private readonly tryMs: Ms;
  /** The state after the commands that this server has applied. */
  protected state: LockState = { grants: 0, held: null };

  constructor(ctx: Context<FromServer>, options: Options) {
    this.ctx = ctx;
    this.tryMs = Number(options["try"]);
    this.raft = hostRaft<LockState, LockOp>(ctx, options, {
      machine: lockMachine(this.rules()),
      applied: (op, _result, state) => this.onApplied(op, state),
      restored: (state) => this.onRestored(state),
      answered: (request, result) => this.onAnswered(request, result),
      redirected: (request, to) => this.onRedirected(request, to),
    });
  }

  protected rules(): Rules {
    return rules;
  }

  onStart(): void {
    this.raft.onStart();
  }

  onMessage(from: NodeId, message: unknown): void {
    if (isAsk(message)) this.onAsk(from, message);
    else this.raft.onMessage(from, message);
  }

  onTimer(name: string): void {
    if (!this.raft.onTimer(name)) this.onLeaseOver();
  }

  onOrder(order: string): void {
    this.raft.onOrder(order);
  }

  /**
   * Uses the same request on every retry, so that it is executed once. Otherwise a client whose answer was lost would find the
   * lock taken by itself.
   */
  protected onAsk(from: NodeId, { id, serial, op }: Ask): void {
    this.raft.onRequest({ id, client: from, serial, op });
  }

  protected onAnswered({ id, client }: Request<LockOp>, result: unknown): void {
    if (client !== clock) this.ctx.send(client, { type: "answer", id, result });
  }

  protected onRedirected({ id, client }: Request<LockOp>, to: NodeId | undefined): void {
    if (client !== clock) this.ctx.send(client, { type: "redirect", id, ...(to !== undefined && { to }) });
  }

  private onApplied(op: LockOp, state: LockState): void {
    const { held: before } = this.state;
    const { held } = state;
    this.state = state;
    if (held === before) return;
    if (held === null) {
      if (op.f === "expire") this.ctx.sometimes("lease ran out");
      this.ctx.cancelTimer("lease");
      return;
    }
    if (op.f === "acquire") this.stateGranted(held);
    this.startLease(held, op);
  }

  private onRestored(state: LockState): void {
    this.state = state;
    this.ctx.cancelTimer("lease");
    if (state.held === null) return;
    this.ctx.sometimes("lock found in a snapshot");
    this.stateGranted(state.held);
    this.startLease(state.held);
  }

  private stateGranted({ owner, client, token }: Grant): void {
    const fact: GrantedFact = { owner, client, token };
    this.ctx.fact("granted", fact);
  }

  /** The lease is measured from now, which is later than the client's request and the command's place in the log. */
  protected startLease({ leaseMs }: Grant, _op?: LockOp): void {
    this.ctx.setTimer("lease", leaseMs);
  }

  private onLeaseOver(): void {
    const { held } = this.state;
    if (held === null) return;
    this.propose(held);
    // Repeats until the command is applied, because this server may not lead, or not for long.
    this.ctx.setTimer("lease", this.tryMs);
  }

  private propose({ token, extensions }: Grant): void {
    const op: Expire = { f: "expire", token, extensions };
    this.raft.onRequest({
      id: `${clock}#${token}.${extensions}`,
      client: clock,
      serial: token * maxExtensions + extensions,
      op,
    });
  }

  inspect(): unknown {
    return { raft: this.raft.inspect(), ...this.state };
  }
}

function isAsk(message: unknown): message is Ask {
  return (message as { readonly type: string }).type === "ask";
}

/**
 * The ticket server: each client takes a number, numbers are called in order, and clients that do not answer are skipped.
 *
 * In Lamport's bakery algorithm (A New Solution of Dijkstra's Concurrent Programming Problem, CACM 1974) the processes read each other's
 * numbers, so there is no central component that can fail, but a process that stops can block all others unless they notice. Here one server
 * issues the numbers, as a shared counter does in the ticket lock of Mellor-Crummey and Scott (TOCS 1991). It logs them on disk, so it can
 * crash at any time and continue.
 *
 * Clients can fail too. A waiting client keeps asking, and is skipped if it has been silent when its number comes. A called number has the lock
 * for the length of a lease, which is safe as long as two clocks differ by less than the margin that the holder subtracts; then the next number
 * is called. A number that was skipped or timed out is never called again; its client takes a new one. So numbers are called in ascending
 * order, and the number is the fencing token.
 */

import { type Context, type Ms, type Node, type NodeId, never, type Options } from "../../harness/protocol.ts";
import type { Owner, Return } from "../locking/index.ts";
import type { Extend, RecoveredFact, Take, Ticket, TicketFact, ToClient, ToServer } from "./messages.ts";
import { TicketLog } from "./ticket-log.ts";

/** When an owner last asked, and the index of that request. */
interface LastRequest {
  readonly atMs: Ms;
  readonly nth: number;
}

export class TicketServer implements Node<ToServer> {
  protected readonly ctx: Context<ToClient>;
  protected readonly ticketLog: TicketLog;
  private readonly silentMs: Ms;
  private readonly lastRequests = new Map<number, LastRequest>();
  /** When the lease of the current ticket is over. */
  protected untilMs: Ms = 0;

  constructor(ctx: Context<ToClient>, options: Options) {
    this.ctx = ctx;
    this.silentMs = Number(options["silent"]);
    this.ticketLog = this.createLog(ctx);
  }

  protected createLog({ disk }: Context<ToClient>): TicketLog {
    return new TicketLog(disk);
  }

  /** The current ticket gets a full lease again, because the server does not know how long it was down. */
  onStart(): void {
    this.ticketLog.recover();
    const { open, next, serving } = this.ticketLog;
    const fact: RecoveredFact = { open: [...open.keys()], next };
    this.ctx.fact("recovered", fact);
    for (const ticket of open.keys()) this.lastRequests.set(ticket, { atMs: this.ctx.elapsed(), nth: 0 });
    if (serving !== undefined) {
      this.ctx.sometimes("ticket being served at a restart");
      this.startLease(open.get(serving.ticket)!);
    } else this.callNext();
  }

  onMessage(from: NodeId, message: ToServer): void {
    switch (message.type) {
      case "take":
        this.onTake(from, message);
        break;
      case "return":
        this.onReturn(from, message);
        break;
      case "extend":
        this.onExtend(from, message);
        break;
      default:
        never(message);
    }
  }

  /** The lease is over. Extending it would have reset the timer. */
  onTimer(_name: string): void {
    const { serving } = this.ticketLog;
    if (serving !== undefined) {
      this.ctx.sometimes("holder timed out");
      this.close(this.ticketLog.open.get(serving.ticket)!);
    }
    this.callNext();
  }

  // Take a ticket

  private onTake(from: NodeId, { owner, nth, leaseMs }: Take): void {
    const ticket = this.ticketLog.find(owner) ?? this.issue({ ticket: this.numberOf(from, owner), owner, client: from, leaseMs });
    const before = this.lastRequests.get(ticket.ticket)?.nth ?? 0;
    this.lastRequests.set(ticket.ticket, { atMs: this.ctx.elapsed(), nth: Math.max(nth, before) });
    if (this.ticketLog.serving === undefined) this.callNext();
    else if (this.ticketLog.serving.ticket === ticket.ticket) this.sendCalled(ticket);
    if (this.ticketLog.serving?.ticket !== ticket.ticket) this.ctx.send(from, { type: "wait", owner, ticket: ticket.ticket });
  }

  protected numberOf(_client: NodeId, _owner: Owner): number {
    return this.ticketLog.next;
  }

  /** On disk before it is sent: a number is never issued twice. */
  private issue(ticket: Ticket): Ticket {
    this.ticketLog.write({ kind: "taken", ...ticket });
    this.syncTaken();
    this.state("taken", ticket);
    return ticket;
  }

  protected syncTaken(): void {
    this.ticketLog.sync();
  }

  // Call a ticket

  private callNext(): void {
    if (this.ticketLog.serving !== undefined) return;
    for (const next of this.inOrder()) {
      if (this.isWaiting(next)) {
        this.call(next);
        return;
      }
      this.ctx.sometimes("ticket passed over");
      this.close(next);
    }
  }

  /** The Map keeps the order in which tickets were taken. */
  protected inOrder(): readonly Ticket[] {
    return [...this.ticketLog.open.values()];
  }

  protected isWaiting({ ticket }: Ticket): boolean {
    return this.ctx.elapsed() - this.lastRequests.get(ticket)!.atMs < this.silentMs;
  }

  private call(ticket: Ticket): void {
    this.ticketLog.write({ kind: "called", ticket: ticket.ticket, nth: this.lastRequests.get(ticket.ticket)!.nth });
    this.syncCalled();
    this.state("called", ticket);
    this.startLease(ticket);
    this.sendCalled(ticket);
  }

  protected syncCalled(): void {
    this.ticketLog.sync();
  }

  protected startLease({ leaseMs }: Ticket): void {
    this.untilMs = this.ctx.elapsed() + leaseMs;
    this.ctx.setTimer("up", leaseMs);
  }

  /** `nth` is the request known when the ticket was called, also in a repeated answer, because the lease started then. */
  private sendCalled({ owner, client, ticket, leaseMs }: Ticket): void {
    this.ctx.send(client, { type: "called", owner, ticket, nth: this.ticketLog.serving!.nth, leaseMs });
  }

  private onExtend(from: NodeId, { owner, ticket: held, nth }: Extend): void {
    const ticket = this.ticketLog.find(owner);
    if (ticket?.ticket !== held || this.ticketLog.serving?.ticket !== held || this.ctx.elapsed() >= this.untilMs) {
      this.ctx.send(from, { type: "not-yours", owner });
      return;
    }
    this.startLease(ticket);
    this.ctx.send(from, { type: "extended", owner, nth });
  }

  // Give a ticket back

  private onReturn(from: NodeId, { owner }: Return): void {
    const ticket = this.findReturnedTicket(owner);
    if (ticket !== undefined) {
      this.close(ticket);
      this.ticketLog.sync();
    }
    this.ctx.send(from, { type: "returned", owner });
    this.callNext();
  }

  protected findReturnedTicket(owner: Owner): Ticket | undefined {
    return this.ticketLog.find(owner);
  }

  /** Synced before the next ticket is called. If a crash occurs before that, the ticket is closed again. */
  protected close(ticket: Ticket): void {
    this.ticketLog.write({ kind: "closed", ticket: ticket.ticket });
    this.lastRequests.delete(ticket.ticket);
    this.state("closed", ticket);
  }

  private state(name: "taken" | "called" | "closed", { ticket, owner }: Ticket): void {
    const fact: TicketFact = { ticket, owner };
    this.ctx.fact(name, fact);
  }

  inspect(): unknown {
    return { next: this.ticketLog.next, open: [...this.ticketLog.open.keys()], serving: this.ticketLog.serving?.ticket ?? null };
  }
}

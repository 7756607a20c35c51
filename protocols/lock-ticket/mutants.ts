/**
 * Mutants of the ticket lock. Each changes one decision, except for the one taken from an article, which replaces the whole
 * algorithm.
 */

import type { Context, Disk, Mutant, NodeId } from "../../harness/protocol.ts";
import { type CurrentOperation, ForgetsItsToken, mutantOf, type Terms } from "../locking/index.ts";
import { TicketClient } from "./client.ts";
import type { LogEntry, Ticket, ToClient } from "./messages.ts";
import { correctParts } from "./nodes.ts";
import { TicketServer } from "./server.ts";
import { TicketLog } from "./ticket-log.ts";

/**
 * "Each node is assigned a unique ticket number when it joins the system. When a node wants to acquire a lock, it sends a request along
 * with its ticket number. The coordinator maintains a queue of waiting nodes, sorted by their ticket numbers. When the coordinator
 * grants the lock to a node, it removes it from the queue and notifies it." So the number belongs to the node instead of the request, and
 * failures of nodes are not handled.
 */
class ArticleServer extends TicketServer {
  private readonly joined: NodeId[] = [];

  protected override numberOf(client: NodeId): number {
    if (!this.joined.includes(client)) this.joined.push(client);
    return this.joined.indexOf(client) + 1;
  }
  protected override inOrder(): readonly Ticket[] {
    return [...super.inOrder()].sort((a, b) => a.ticket - b.ticket);
  }
  protected override isWaiting(): boolean {
    return true;
  }
  protected override startLease(): void {
    this.untilMs = Number.MAX_SAFE_INTEGER;
  }
}

class ForgetsTheHolder extends TicketServer {
  override onStart(): void {
    super.onStart();
    const { serving, open } = this.ticketLog;
    if (serving === undefined) return;
    this.close(open.get(serving.ticket)!);
    this.onTimer("up");
  }
}

class WaitsForTheDead extends TicketServer {
  protected override isWaiting(): boolean {
    return true;
  }
  protected override startLease(): void {
    this.untilMs = Number.MAX_SAFE_INTEGER;
  }
}

/** Silence shows that a client no longer waits, but not that a holder has failed. */
class TakesSilenceForDeath extends TicketServer {
  protected override startLease(ticket: Ticket): void {
    super.startLease({ ...ticket, leaseMs: Math.min(ticket.leaseMs, 300) });
  }
}

class CallsThePassedOver extends TicketServer {
  private readonly gone = new Map<string, number>();

  protected override close(ticket: Ticket): void {
    this.gone.set(ticket.owner, ticket.ticket);
    super.close(ticket);
  }
  protected override numberOf(client: NodeId, owner: string): number {
    return this.gone.get(owner) ?? super.numberOf(client, owner);
  }
  protected override inOrder(): readonly Ticket[] {
    return [...super.inOrder()].sort((a, b) => a.ticket - b.ticket);
  }
}

class ClosesWhoseverTicket extends TicketServer {
  protected override findReturnedTicket(owner: string): Ticket | undefined {
    const { serving, open } = this.ticketLog;
    return super.findReturnedTicket(owner) ?? (serving && open.get(serving.ticket));
  }
}

class HandsOutBeforeItSyncs extends TicketServer {
  protected override syncTaken(): void {}
}

class CallsBeforeItSyncs extends TicketServer {
  protected override syncCalled(): void {}
}

function withTicketLog(MutantClass: new (disk: Disk) => TicketLog): Partial<typeof correctParts> {
  class ServerKeeping extends TicketServer {
    protected override createLog({ disk }: Context<ToClient>): TicketLog {
      return new MutantClass(disk);
    }
  }
  return { server: ServerKeeping };
}

class StrikesOutFirst extends TicketLog {
  protected override checkpoint(): void {
    this.writeCheckpoint();
    this.lines.truncate(0);
  }
}

class CopiesOpenTicketsOnly extends TicketLog {
  protected override nextInCheckpoint(): number {
    return Math.max(0, ...this.open.keys()) + 1;
  }
}

class ReadsOnBehindAHole extends TicketLog {
  protected override isNext(line: (LogEntry & { readonly line: number }) | { readonly torn: true }): line is LogEntry & {
    readonly line: number;
  } {
    return !("torn" in line);
  }
}

class CountsFromTheAnswer extends TicketClient {
  protected override handleGranted(current: CurrentOperation, terms: Terms): void {
    current.asked[terms.nth ?? 0] = this.ctx.elapsed();
    super.handleGranted(current, terms);
  }
}

const mutant = mutantOf(correctParts);

export const mutants: readonly Mutant[] = [
  {
    ...mutant(
      "keeps-one-number",
      { server: ArticleServer },
      "Each client has a permanent number, and the smallest waiting number is always served first, however often it had its turn. A client that fails while it holds the lock blocks all others (folklore: the ticket lock as described in introductory articles).",
    ),
  },
  mutant(
    "hands-out-before-it-syncs",
    { server: HandsOutBeforeItSyncs },
    "A ticket is issued before it is synced, so after a crash its number is issued again.",
  ),
  mutant(
    "calls-before-it-syncs",
    { server: CallsBeforeItSyncs },
    "A ticket is called before the log entry is synced, so after a crash it is called again, or skipped while its client holds the lock.",
  ),
  mutant(
    "forgets-the-holder",
    { server: ForgetsTheHolder },
    "After a restart the server calls the next ticket instead of waiting for the one that it had called (the restart in the debate between Kleppmann and Sanfilippo, 2016).",
    "L06",
  ),
  mutant(
    "waits-for-the-dead",
    { server: WaitsForTheDead },
    "Tickets are never skipped or timed out, so the first client that fails blocks all others. Lamport's bakery assumes that a failed process returns with its number reset.",
  ),
  mutant(
    "takes-silence-for-death",
    { server: TakesSilenceForDeath },
    "Calls the next ticket if the holder has been silent for a while, although its lease is not over (a failure detector instead of a lease).",
  ),
  mutant(
    "calls-the-passed-over",
    { server: CallsThePassedOver },
    "A client that was skipped keeps its old number when it returns. The number is called after greater ones, and the resource rejects its writes.",
  ),
  mutant(
    "closes-whosever-ticket",
    { server: ClosesWhoseverTicket },
    "A return closes the current ticket regardless of its owner, so a late one admits the next client while another holds the lock (similar to zk-ruby #34).",
    "L02",
  ),
  mutant(
    "strikes-out-first",
    withTicketLog(StrikesOutFirst),
    "Log entries are removed before the checkpoint that replaces them is on disk, so a crash can lose both.",
  ),
  mutant(
    "copies-open-tickets-only",
    withTicketLog(CopiesOpenTicketsOnly),
    "The checkpoint derives the next number from the open tickets only, so numbers of closed tickets are issued again.",
  ),
  mutant(
    "reads-on-behind-a-hole",
    withTicketLog(ReadsOnBehindAHole),
    "Recovery uses every complete log entry instead of stopping at the first missing one, so the log can contain a ticket that was called but never taken.",
  ),
  mutant(
    "lease-counted-from-the-answer",
    { client: CountsFromTheAnswer },
    "A client counts its lease from the arrival of the answer, so after a late answer it holds the lock while the next ticket is called (as waiters did in Jepsen's test of etcd 3.4.3).",
    "L08",
  ),
  mutant(
    "token-forgotten",
    { resource: ForgetsItsToken },
    "The resource keeps the greatest ticket number in memory only, so after a restart it accepts writes of old holders.",
  ),
];

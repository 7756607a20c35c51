/** The state of every Raft server (Figure 2, State), on disk and in memory, and how committed entries are applied. */

import type { Context, NodeId, Options, Request } from "../../harness/protocol.ts";
import { type Configuration, Configurations } from "./configuration.ts";
import { RaftLog } from "./log.ts";
import { type Entry, type Message, summaryOf } from "./messages.ts";
import { Sessions } from "./sessions.ts";
import { type Settings, settingsOf } from "./settings.ts";
import type { StateMachine } from "./state-machine.ts";

/** currentTerm and votedFor share one record, so a crash cannot separate them. */
export interface Ballot {
  readonly term: number;
  readonly votedFor: NodeId | null;
}

export abstract class Server<State, Op> {
  protected readonly ctx: Context<Message>;
  protected readonly settings: Settings;

  // Persistent state on all servers: on disk, with a copy here.
  protected currentTerm = 0;
  protected votedFor: NodeId | null = null;
  protected readonly log: RaftLog;

  // Volatile state on all servers.
  protected role: "follower" | "candidate" | "leader" = "follower";
  /** The leader of the current term, if known. */
  protected leader: NodeId | undefined;
  protected commitIndex = 0;
  protected lastApplied = 0;
  protected readonly sessions: Sessions<State, Op>;
  /** The members of the cluster according to this server's log. */
  protected readonly configurations = new Configurations();

  constructor(ctx: Context<Message>, options: Options, machine: StateMachine<State, Op>) {
    this.ctx = ctx;
    this.settings = settingsOf(options);
    this.log = new RaftLog(ctx.disk);
    this.sessions = new Sessions(machine);
  }

  /** Term and vote must be on disk before a message of this term or a vote is sent. */
  protected persistBallot(): void {
    const ballot: Ballot = { term: this.currentTerm, votedFor: this.votedFor };
    this.ctx.disk.write("ballot", ballot);
    this.ctx.disk.sync();
  }

  protected readBallot(): void {
    const ballot = this.ctx.disk.read<Ballot>("ballot");
    this.currentTerm = ballot?.term ?? 0;
    this.votedFor = ballot?.votedFor ?? null;
  }

  protected raiseTerm(term: number): void {
    this.currentTerm = term;
    this.votedFor = null;
    this.persistTerm();
    this.ctx.fact("term", { term });
  }

  protected persistTerm(): void {
    this.persistBallot();
  }

  /** New entries must be on disk before they are acknowledged or counted. */
  protected append(entries: readonly Entry[]): void {
    for (const entry of entries) this.log.append(entry);
    this.flushLog();
    for (const entry of entries) {
      this.ctx.fact("appended", summaryOf(entry));
      if (entry.configuration !== undefined) this.configure(entry.index, entry.configuration);
    }
  }

  protected flushLog(): void {
    this.ctx.disk.sync();
  }

  /** A truncation has its own sync, before anything is appended after it: see recover(). */
  protected truncate(length: number): void {
    this.log.truncate(length);
    this.ctx.disk.sync();
    this.ctx.fact("truncated", { length });
    this.fallBack(length);
  }

  /** A configuration takes effect as soon as it is in the log (§6). */
  protected configure(index: number, configuration: Configuration): void {
    this.configurations.add(index, configuration);
  }

  protected fallBack(length: number): void {
    this.configurations.truncate(length);
  }

  protected learnCommitted(index: number): void {
    if (index <= this.commitIndex) return;
    this.commitIndex = index;
    this.applyCommitted();
  }

  protected applyCommitted(): void {
    while (this.lastApplied < this.commitIndex) {
      const entry = this.log.at(this.lastApplied + 1);
      if (entry === undefined) return;
      this.lastApplied += 1;
      this.ctx.fact("applied", summaryOf(entry));
      if (entry.request !== null) this.apply(entry.request);
    }
  }

  /** Applies a request through its client's session: see clients.ts. */
  protected abstract apply(request: Request): void;

  protected noteLeader(leader: NodeId | undefined): void {
    if (leader !== this.leader) this.ctx.gauge("raft_has_leader", Number(leader !== undefined));
    this.leader = leader;
  }
}

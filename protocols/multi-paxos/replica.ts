/** The replica of a server: executes decided commands in the order of their slots. */

import type { Context, NodeId, Request } from "../../harness/protocol.ts";
import type { Acceptor } from "./acceptor.ts";
import type { CatchUp, CaughtUp, Command, Decided, Message, Op, Slot } from "./messages.ts";
import { classifyRequest, initial, perform, type RequestStatus, resultOf, type State } from "./state.ts";

/** The maximum number of decisions in one message. */
const batch = 64;

export class Replica {
  protected readonly ctx: Context<Message>;
  private readonly acceptor: Acceptor;
  /** The number of slots between two checkpoints. */
  private readonly every: number;
  state: State = initial;
  /** The known decisions after the last checkpoint. */
  protected readonly decisions = new Map<Slot, Command>();
  /** Requests of clients that wait for an answer from this server, by id. */
  private readonly pending = new Map<string, Request<Op>>();

  constructor(ctx: Context<Message>, acceptor: Acceptor, every: number) {
    this.ctx = ctx;
    this.acceptor = acceptor;
    this.every = every;
  }

  recover(state: State): void {
    this.state = state;
  }

  /** The first slot that has not been executed. */
  get next(): Slot {
    return this.state.slot + 1;
  }

  knows(slot: Slot): boolean {
    return slot <= this.state.slot || this.decisions.has(slot);
  }

  // ---- Clients --------------------------------------------------------------------------------------------------

  classifyRequest(request: Request<Op>): RequestStatus {
    return classifyRequest(this.state, request);
  }

  answer(request: Request<Op>): void {
    this.ctx.reply(request, resultOf(this.state, request.client));
  }

  /** Remembers a waiting client. Returns false if its request is already known. */
  remember(request: Request<Op>): boolean {
    if (this.pending.has(request.id)) return false;
    this.pending.set(request.id, request);
    return true;
  }

  /** The outcome of these requests is unknown. The clients will ask again, possibly at another server. */
  forgetClients(): void {
    this.pending.clear();
  }

  // ---- Decisions ------------------------------------------------------------------------------------------------

  learn({ slot, command }: Decided): void {
    if (this.knows(slot)) return;
    this.decisions.set(slot, command);
    for (let next = this.decisionAt(this.next); next !== undefined; next = this.decisionAt(this.next)) this.perform(next.command);
    if (this.state.slot - this.acceptor.checkpoint >= this.every) this.checkpoint();
  }

  protected decisionAt(slot: Slot): Decided | undefined {
    const command = this.decisions.get(slot);
    return command === undefined ? undefined : { slot, command };
  }

  private perform(command: Command): void {
    if (command !== null && this.classifyRequest(command) !== "new") this.ctx.sometimes("command decided in two slots");
    this.state = this.execute(command);
    this.ctx.fact("performed", { slot: this.state.slot, request: command?.id ?? null });
    if (command === null || !this.pending.delete(command.id)) return;
    if (this.classifyRequest(command) === "answered") this.answer(command);
  }

  protected execute(command: Command): State {
    return perform(this.state, command);
  }

  // ---- Checkpoints ----------------------------------------------------------------------------------------------

  private checkpoint(): void {
    this.acceptor.collect(this.state);
    for (const slot of [...this.decisions.keys()]) if (slot <= this.state.slot) this.decisions.delete(slot);
  }

  /** Installs a state received from another server. */
  install(state: State): void {
    if (!this.isAhead(state)) return;
    this.state = state;
    this.ctx.fact("installed", { state });
    this.checkpoint();
  }

  /** A late message contains a state that this replica has already passed. */
  protected isAhead({ slot }: State): boolean {
    return slot > this.state.slot;
  }

  // ---- Catching up ----------------------------------------------------------------------------------------------

  catchUpWith(leader: NodeId): void {
    this.ctx.send(leader, { type: "catch-up", from: this.next });
  }

  onCatchUp(from: NodeId, { from: first }: CatchUp): void {
    const kept = first > this.acceptor.checkpoint;
    const decisions: Decided[] = [];
    for (let slot = kept ? first : this.next; decisions.length < batch; slot += 1) {
      const decided = this.decisionAt(slot);
      if (decided === undefined) break;
      decisions.push(decided);
    }
    this.ctx.send(from, { type: "caught-up", state: kept ? null : this.state, decisions });
  }

  onCaughtUp({ state, decisions }: CaughtUp): void {
    const before = this.state.slot;
    if (state !== null) this.install(state);
    if (this.state.slot > before) this.ctx.sometimes("caught up by a checkpoint");
    const behind = this.state.slot;
    for (const decided of decisions) this.learn(decided);
    if (this.state.slot > behind) this.ctx.sometimes("caught up by decisions");
  }
}

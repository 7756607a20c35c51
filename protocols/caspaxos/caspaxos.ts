/** A server of CASPaxos, with async handlers. It is a proposer for its clients, and an acceptor for all proposers. */

import {
  type Context,
  isNoResponseError,
  type Node,
  type NodeId,
  QuorumError,
  quorum,
  type Request,
} from "../../harness/protocol.ts";
import type { RegisterOp } from "../../harness/workloads/read-write-cas.ts";
import {
  emptySlot,
  type Message,
  type Promised,
  type Refused,
  type Responses,
  type Result,
  type Slot,
  type State,
} from "./messages.ts";

const timeoutMs = 100;
const maxRounds = 6;
/** The last two digits of a ballot are the number of its proposer. */
const ballotsPerRound = 100;

export type CasContext = Context<Message, Result, Responses>;

export class CasPaxos implements Node<Message, RegisterOp> {
  protected readonly ctx: CasContext;
  /** What is durable, for the keys that were used since the start. */
  protected readonly slots: Record<string, Slot> = {};
  /** The highest ballot that the proposer has used or heard of. */
  private highest = 0;
  /** Settles when the acceptor has responded to all calls so far. */
  private idle: Promise<unknown> = Promise.resolve();

  constructor(ctx: CasContext) {
    this.ctx = ctx;
  }

  inspect(): unknown {
    return this.slots;
  }

  // The proposer

  /** After the last round the request gets no response, as a later proposer may still complete its change. */
  async onRequest(request: Request<RegisterOp>): Promise<void> {
    for (let round = 1; round <= maxRounds; round++) {
      try {
        const result = await this.propose(request);
        if (result !== undefined) this.ctx.reply(request, result);
        return;
      } catch (error) {
        if (!isNoResponseError(error)) throw error;
        const refusals: readonly Refused[] = error instanceof QuorumError ? error.refused : [];
        this.highest = Math.max(this.highest, ...refusals.map(({ promised }) => promised));
        if (refusals.length > 0) this.ctx.sometimes("proposers competed");
      }
      await this.ctx.sleep(this.ctx.random.integer(0, 10 * round));
    }
  }

  /** Returns the request's result, or undefined if its client has gone on to a later one. */
  protected async propose(request: Request<RegisterOp>): Promise<Result | undefined> {
    const key = request.op.key ?? "register";
    const ballot = this.nextBallot(key);
    const { state, result } = apply(await this.prepare(key, ballot), request);
    await this.accept(key, ballot, state);
    return result;
  }

  /** A restarted proposer may use a ballot again. That is safe, as an acceptor promises each ballot only once. */
  protected nextBallot(key: string): number {
    const { ctx } = this;
    const round = Math.floor(Math.max(this.highest, this.slots[key]?.promised ?? 0) / ballotsPerRound) + 1;
    this.highest = round * ballotsPerRound + ctx.nodes().indexOf(ctx.id) + 1;
    return this.highest;
  }

  protected async prepare(key: string, ballot: number): Promise<State> {
    const calls = this.ctx.nodes().map((peer) => this.ctx.rpc(peer, { type: "prepare", key, ballot }, { timeoutMs }));
    const promises = (await quorum(calls, { count: this.majority(), accept: isGranted })) as Promised[];
    if (promises.some(({ accepted }) => accepted !== promises[0]!.accepted)) this.ctx.sometimes("acceptors disagreed");
    return this.newest(promises).state;
  }

  protected async accept(key: string, ballot: number, state: State): Promise<void> {
    const calls = this.ctx.nodes().map((peer) => this.ctx.rpc(peer, { type: "accept", key, ballot, state }, { timeoutMs }));
    await quorum(calls, { count: this.majority(), accept: isGranted });
  }

  protected majority(): number {
    return Math.floor(this.ctx.nodes().length / 2) + 1;
  }

  protected newest(promises: readonly Promised[]): Promised {
    return promises.reduce((best, next) => (next.accepted > best.accepted ? next : best));
  }

  // The acceptor

  /** Calls take turns, as another one would otherwise check its ballot against a slot that is about to be replaced. */
  onMessage(_from: NodeId, message: Message): Promise<Responses[Message["type"]]> {
    const response = this.idle.then(() => this.vote(message));
    this.idle = response;
    return response;
  }

  protected async vote(message: Message): Promise<Responses[Message["type"]]> {
    const { key, ballot } = message;
    const slot = this.slots[key] ?? this.ctx.disk.read<Slot>(key) ?? emptySlot;
    if (this.isOutdated(message, slot)) return { type: "refused", promised: slot.promised };
    if (message.type === "prepare") {
      await this.save(key, { ...slot, promised: ballot });
      return { type: "promised", key, ballot, accepted: slot.accepted, state: slot.state };
    }
    await this.save(key, { promised: ballot, accepted: ballot, state: message.state });
    return { type: "accepted", key, ballot };
  }

  protected isOutdated({ type, ballot }: Message, { promised }: Slot): boolean {
    return type === "prepare" ? ballot <= promised : ballot < promised;
  }

  protected async save(key: string, slot: Slot): Promise<void> {
    this.ctx.disk.write(key, slot);
    await this.ctx.disk.flush();
    this.slots[key] = slot;
  }
}

const isGranted = ({ type }: Responses[Message["type"]]): boolean => type !== "refused";

/** The state after the request, and its result. There is none if the state already has a later request of the client. */
export function apply(state: State, { client, serial, op }: Request<RegisterOp>): { state: State; result: Result | undefined } {
  if (op.f === "read") return { state, result: state.value };
  const session = state.sessions[client];
  if (session !== undefined && session.serial >= serial)
    return { state, result: session.serial === serial ? session.result : undefined };
  const result = op.f === "write" ? null : op.from === state.value;
  const value = op.f === "write" ? op.value : result ? op.to : state.value;
  return { state: { value, sessions: { ...state.sessions, [client]: { serial, result } } }, result };
}

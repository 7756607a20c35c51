/**
 * A server of Redlock: an ordinary Redis that does not know the others. With fencing it also stores the newest token taken from it.
 *
 * Redlock itself has no fencing tokens (Kleppmann 2016: "it does not have any facility for generating fencing tokens"; a counter on one node
 * can be lost, and counters on several nodes diverge). Here a majority register provides them, similar to ballots in Paxos: each server sends
 * the greatest token that it knows with its grant, the client takes the next one at a majority, and a server never gives the same token to two
 * owners. Tokens are on disk even if locks are not.
 */

import type { Context, Ms, NodeId, Options } from "../../../harness/protocol.ts";
import type { Owner } from "../../locking/index.ts";
import type { FromRedis, ToRedis } from "../messages.ts";
import { type Grant, Redis } from "../redis.ts";
import type { TakeToken, TokenTaken, TokenTooOld } from "./messages.ts";

/** The newest token and its owner, which gets the same answer if it asks again. */
interface Taken {
  readonly token: number;
  readonly owner: Owner;
}

export class RedlockRedis extends Redis {
  protected override readonly ctx: Context<FromRedis | TokenTaken | TokenTooOld>;
  private readonly delayMs: Ms;
  private readonly tokens: boolean;
  private taken: Taken = { token: 0, owner: "" };
  private startedMs: Ms = 0;

  constructor(ctx: Context<FromRedis | TokenTaken | TokenTooOld>, options: Options) {
    super(ctx, options);
    this.ctx = ctx;
    this.delayMs = Number(options["restart-delay"]);
    this.tokens = options["fencing"] === true;
  }

  override onStart(): void {
    this.startedMs = this.ctx.elapsed();
    this.taken = this.ctx.disk.read<Taken>("token") ?? this.taken;
    super.onStart();
  }

  override onMessage(from: NodeId, message: ToRedis | TakeToken): void {
    if (message.type === "take-token") this.onTakeToken(from, message);
    else if (this.ctx.elapsed() - this.startedMs >= this.delayMs) super.onMessage(from, message);
    else this.ctx.sometimes("silent after a restart");
  }

  private onTakeToken(from: NodeId, { owner, token }: TakeToken): void {
    const { taken } = this;
    if (token > taken.token) {
      this.taken = { token, owner };
      this.ctx.disk.write("token", this.taken);
      this.ctx.disk.sync();
    } else if (token !== taken.token || owner !== taken.owner) {
      this.ctx.send(from, { type: "token-too-old", owner });
      return;
    }
    this.ctx.send(from, { type: "token-taken", owner });
  }

  protected override sendGranted({ client, owner }: Grant): void {
    this.answer(client, { type: "granted", owner, ...(this.tokens && { token: this.taken.token }) });
  }

  /** A server that ignores requests for longer than any lease after a start need not remember earlier grants. */
  protected override persist(grant: Grant): void {
    if (this.delayMs === 0) super.persist(grant);
  }
}

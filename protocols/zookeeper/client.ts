/** A client of ZooKeeper: runs one program for each operation of the workload, over one handle. */

import type { ClientContext, Node, Options, Request } from "../../harness/protocol.ts";
import type { ZnodeOp } from "../../harness/workloads/znodes.ts";
import type { FromResource, Write } from "../locking/index.ts";
import * as barrier from "./barrier.ts";
import type { Answer, FromClient, FromServer } from "./client-messages.ts";
import { Handle } from "./handle.ts";
import { Lock } from "./lock.ts";
import { isError, KeeperError, type Recipe, type Step } from "./recipe.ts";
import type { Path } from "./tree.ts";
import { readLatest, readLocal, swap } from "./values.ts";

/** How an operation ended, for the history. */
export type Outcome =
  { readonly kind: "ok"; readonly result: unknown } | { readonly kind: "fail" | "info"; readonly reason: string };

export class Client implements Node<FromServer | FromResource, ZnodeOp> {
  protected readonly ctx: ClientContext<FromClient | Write>;
  private readonly tryMs: number;
  private readonly handle: Handle;
  protected readonly lock: Lock = new Lock();
  private request: Request<ZnodeOp> | undefined;
  private program: Recipe<Outcome> | undefined;
  private step: Step | undefined;

  constructor(ctx: ClientContext<FromClient | Write>, options: Options) {
    this.ctx = ctx;
    this.tryMs = Number(options["try"]);
    this.handle = this.newHandle(ctx, options);
  }

  protected newHandle(ctx: ClientContext<FromClient>, options: Options): Handle {
    return new Handle(ctx, options, this);
  }

  /** After a crash the client does not know what it held. Its session expires by itself. */
  onStart(): void {
    this.ctx.fact("left");
  }

  onRequest(request: Request<ZnodeOp>): void {
    this.request = request;
    this.handle.begin(request.serial);
    this.program = this.programFor(request);
    this.run(() => this.program!.next());
  }

  private *programFor({ id, op }: Request<ZnodeOp>): Recipe<Outcome> {
    switch (op.f) {
      case "read":
        return ok((yield* readLatest(`/${op.key}`))?.data ?? null);
      case "peek":
        return ok(yield* readLocal(`/${op.key}`));
      case "swap": {
        const result = yield* this.swap(`/${op.key}`, op.value);
        if (result !== "unknown") return ok(result.replaced);
        return { kind: "info", reason: "the connection broke, and others have changed the znode since" };
      }
      case "use":
        return yield* this.useLock(id, op);
      case "close":
        return yield* this.closeBarrier(op.hold);
      case "pass": {
        yield* retryInNewSession(() => this.pass());
        this.ctx.fact("passed", { zxid: this.handle.lastZxid });
        return ok(null);
      }
    }
  }

  protected *useLock(owner: string, op: Extract<ZnodeOp, { f: "use" }>): Recipe<Outcome> {
    let phase = "waiting" as "waiting" | "holding" | "writing";
    try {
      const held = yield* this.lock.acquire(owner);
      phase = "holding";
      this.ctx.fact("acquired", { owner, ...held });
      yield { wait: "time", ms: op.hold };
      let accepted: unknown = true;
      if (op.write !== undefined) {
        phase = "writing";
        accepted = yield { wait: "resource", owner, token: held.token, value: op.value };
      }
      this.ctx.fact("left", { owner });
      yield* this.lock.release(held);
      return accepted ? ok({ token: held.token }) : { kind: "fail", reason: "the resource has seen a newer token" };
    } catch (error) {
      if (!isError(error, "SessionExpired")) throw error;
      if (phase !== "waiting") this.ctx.fact("left", { owner });
      if (phase === "writing") return { kind: "info", reason: "the session expired after the write was sent" };
      return { kind: "fail", reason: "the session expired before anything was written" };
    }
  }

  private *closeBarrier(hold: number): Recipe<Outcome> {
    try {
      if (!(yield* this.tryToClose())) return ok(false);
      yield { wait: "time", ms: hold };
      yield* this.reopen();
      return ok(true);
    } catch (error) {
      if (!isError(error, "SessionExpired")) throw error;
      return { kind: "info", reason: "the session expired, and the barrier opened with it" };
    }
  }

  protected swap(path: Path, data: number): ReturnType<typeof swap> {
    return swap(path, data);
  }

  protected pass(): Recipe<void> {
    return barrier.pass();
  }

  protected tryToClose(): Recipe<boolean> {
    return barrier.close(() => this.handle.session);
  }

  protected reopen(): Recipe<void> {
    return barrier.open(() => this.handle.session);
  }

  // ---- Running the program --------------------------------------------------------------------------------------

  private run(advance: () => IteratorResult<Step, Outcome>): void {
    this.step = undefined;
    this.ctx.cancelTimer("next");
    const { done, value } = advance();
    if (done) this.end(value);
    else {
      this.step = value;
      this.begin(value);
    }
  }

  private begin(step: Step): void {
    if (step.wait === "answer") this.handle.call(step.op);
    else if (step.wait === "time") this.ctx.setTimer("next", step.ms);
    else if (step.wait === "resource") this.write(step);
    else if (!this.handle.isWatching(step.path)) this.resume(undefined);
    else this.ctx.sometimes(step.path === barrier.barrierPath ? "waited at the barrier" : "waited for the lock");
  }

  private resume(result: unknown): void {
    this.run(() => this.program!.next(result));
  }

  private end(outcome: Outcome): void {
    const request = this.request!;
    this.request = undefined;
    this.program = undefined;
    if (outcome.kind === "ok") this.ctx.reply(request, outcome.result);
    else if (outcome.kind === "fail") this.ctx.fail(request, outcome.reason);
    else this.ctx.giveUp(request, outcome.reason);
  }

  handleAnswer(answer: Answer): void {
    this.resume(answer);
  }

  /** While a program waits for something else, a broken connection does not concern it. */
  handleError(code: KeeperError["code"]): void {
    if (this.program === undefined || (code === "ConnectionLoss" && this.step?.wait !== "answer")) return;
    this.run(() => this.program!.throw(new KeeperError(code)));
  }

  handleWatchEvent(path: Path): void {
    if (this.step?.wait === "event" && this.step.path === path) this.resume(undefined);
  }

  // ---- Handlers -------------------------------------------------------------------------------------------------

  onMessage(_from: string, message: FromServer | FromResource): void {
    if (message.type !== "accepted" && message.type !== "refused") this.handle.onMessage(message);
    else if (this.step?.wait === "resource" && this.step.owner === message.owner) this.resume(message.type === "accepted");
  }

  onTimer(name: string): void {
    if (name === "beat") this.handle.onBeat();
    else if (this.step?.wait === "resource") this.write(this.step);
    else this.resume(undefined);
  }

  private write({ owner, token, value }: Extract<Step, { wait: "resource" }>): void {
    const [resource] = this.ctx.nodes("resource");
    if (resource === undefined)
      throw new Error(`the workload writes to what the lock protects, but there is no node with the role "resource"`);
    this.ctx.send(resource, { type: "write", owner, value, token });
    this.ctx.setTimer("next", this.tryMs);
  }

  inspect(): unknown {
    return { session: this.handle.session, current: this.request?.id ?? null, waitsFor: this.step?.wait ?? null };
  }
}

function ok(result: unknown): Outcome {
  return { kind: "ok", result };
}

function* retryInNewSession<Result>(attempt: () => Recipe<Result>): Recipe<Result> {
  for (;;) {
    try {
      return yield* attempt();
    } catch (error) {
      if (!isError(error, "SessionExpired")) throw error;
    }
  }
}

/**
 * A client of Chubby: a small application that uses the library to read and write files, and uses their locks to write to a resource.
 *
 * While its session is in jeopardy it writes nothing to the resource. Writes that it sent before may still arrive late; sequencers protect
 * against those.
 */

import {
  type ClientContext,
  type Ms,
  type Node,
  type NodeId,
  never,
  type Options,
  type Request,
} from "../../harness/protocol.ts";
import type { FileOp } from "../../harness/workloads/files.ts";
import { Library } from "./library.ts";
import type { Acquired, AcquiredFact, Answer, CallOp, Content, FromCell, ReadFact, ToCell, Write, Written } from "./messages.ts";
import type { ClientSession } from "./session.ts";

/** The lock that the client holds, and its current use. */
interface HeldLock {
  readonly file: string;
  readonly generation: number;
  phase: "holding" | "writing" | "releasing";
  /** Waiting until the session is safe again. */
  quiet: boolean;
  outcome: { readonly kind: "ok" } | { readonly kind: "fail" | "info"; readonly reason: string };
  writes: number;
}

/** The operation in progress. */
interface CurrentOperation {
  readonly request: Request<FileOp>;
  readonly beganMs: Ms;
  holding: HeldLock | undefined;
  /** For a read: the newest generation that the client had been notified of when the read started. */
  notifiedGeneration: number;
}

export class ChubbyClient extends Library implements Node<FromCell | Written, FileOp> {
  private readonly options: Options;
  private current: CurrentOperation | undefined;

  constructor(ctx: ClientContext<ToCell | Write>, options: Options) {
    super(ctx, options);
    this.options = options;
  }

  /** After a crash the client does not know what it held. That session expires by itself. */
  onStart(): void {
    this.ctx.fact("left");
  }

  onRequest(request: Request<FileOp>): void {
    const { op } = request;
    if (op.f === "use" && op.write !== undefined && op.write !== "resource")
      throw new Error(`the workload writes to the role "${op.write}", but what a lock protects has the role "resource"`);
    this.current = { request, beganMs: this.ctx.elapsed(), holding: undefined, notifiedGeneration: 0 };
    this.beginCalls();
    this.begin(this.current);
  }

  onMessage(from: NodeId, message: FromCell | Written): void {
    if (isWritten(message)) this.onWritten(message);
    else this.onCellMessage(from, message);
  }

  onTimer(name: string): void {
    const { current } = this;
    if (this.onLibraryTimer(name) || current === undefined) return;
    // A new session has asked again during the back-off. A second call would hide the answer that grants the lock, and it would never be released.
    if (current.holding === undefined && this.isCalling) return;
    if (current.holding === undefined) this.begin(current);
    else if (current.holding.phase !== "releasing") this.write(current, current.holding);
  }

  /** Also called after a session was lost, if nothing has been executed yet. */
  private begin(current: CurrentOperation): void {
    const { session } = this;
    const { request } = current;
    const { op } = request;
    if (session === undefined) this.openSession(request);
    else if (op.f === "read") this.read(current, session, op.file);
    else if (op.f === "write") this.call(request, { f: "write", session: session.id, file: op.file, value: op.value });
    else this.acquire(current, session, op.file);
  }

  private end(current: CurrentOperation, answerClient: () => void): void {
    if (this.current !== current) return;
    this.current = undefined;
    this.ctx.cancelTimer("next");
    answerClient();
  }

  protected override onResult(op: CallOp, { result, epoch, cacheable }: Answer): void {
    const { current } = this;
    if (current === undefined) return;
    switch (op.f) {
      case "read":
        if (cacheable) this.session?.keep(op.file, result as Content, epoch);
        this.endRead(current, op.file, result as Content, false);
        break;
      case "write":
        this.end(current, () => this.ctx.reply(current.request, "ok"));
        break;
      case "acquire":
        this.onAcquired(current, op.file, result as Acquired);
        break;
      case "release":
        this.endUse(current);
        break;
      case "open-session":
        break;
      default:
        never(op);
    }
  }

  // ---- Session --------------------------------------------------------------------------------------------------------

  protected override onSession(): void {
    if (this.current !== undefined) this.begin(this.current);
  }

  protected override onSafe(): void {
    const { current } = this;
    if (current?.holding?.quiet === true) this.write(current, current.holding);
  }

  protected override onExpired(unanswered: CallOp["f"] | undefined): void {
    const { current } = this;
    if (current === undefined) return;
    const { holding, request } = current;
    if (holding !== undefined) this.lose(current, holding);
    else if (unanswered === "write")
      this.end(current, () => this.ctx.giveUp(request, "the session expired before the write was answered"));
    else this.begin(current);
  }

  // ---- Reading --------------------------------------------------------------------------------------------------------

  private read(current: CurrentOperation, session: ClientSession, file: string): void {
    current.notifiedGeneration = session.notifiedGenerationOf(file);
    const content = session.cached(file);
    if (content === undefined) this.call(current.request, { f: "read", session: session.id, file });
    else {
      this.ctx.sometimes("read from the cache");
      this.endRead(current, file, content, true);
    }
  }

  private endRead(current: CurrentOperation, file: string, { value, generation }: Content, cached: boolean): void {
    const fact: ReadFact = { session: this.session?.id ?? "", file, generation, cached, told: current.notifiedGeneration };
    this.ctx.fact("read", fact);
    this.end(current, () => this.ctx.reply(current.request, value));
  }

  // ---- Using a lock ---------------------------------------------------------------------------------------------------

  private acquire(current: CurrentOperation, { id: session }: ClientSession, file: string): void {
    const patienceMs = Number(this.options["patience"]);
    if (this.ctx.elapsed() - current.beganMs > patienceMs)
      this.end(current, () => this.ctx.fail(current.request, "the lock was not to be had"));
    else this.call(current.request, { f: "acquire", session, file });
  }

  private onAcquired(current: CurrentOperation, file: string, result: Acquired): void {
    const { op } = current.request;
    if ("taken" in result) {
      const { min, max } = this.options["back-off"] as { readonly min: Ms; readonly max: Ms };
      this.ctx.setTimer("next", this.ctx.random.integer(min, max));
      return;
    }
    const generation = result.granted;
    current.holding = { file, generation, phase: "holding", quiet: false, outcome: { kind: "ok" }, writes: 0 };
    const session = this.session?.id ?? "";
    const fact: AcquiredFact = { file, generation, session, delayMs: Number(this.options["lock-delay"]) };
    this.ctx.fact("acquired", fact);
    this.ctx.setTimer("next", op.f === "use" ? op.hold : 0);
  }

  /** In jeopardy the client waits, because another client may soon get the lock. */
  private write(current: CurrentOperation, holding: HeldLock): void {
    const { op, id } = current.request;
    const [resource] = this.ctx.nodes("resource");
    holding.quiet = this.session?.isSafe !== true;
    if (this.session === undefined || holding.quiet) {
      this.ctx.sometimes("holder in jeopardy");
      return;
    }
    if (op.f !== "use" || op.write === undefined || resource === undefined) {
      this.release(current, holding);
      return;
    }
    const { file, generation } = holding;
    holding.phase = "writing";
    holding.writes += 1;
    const sequencer = { file, generation };
    this.ctx.send(resource, { type: "write", id, session: this.session.id, sequencer, value: op.value });
    this.ctx.setTimer("next", this.settings.tryMs);
  }

  private onWritten({ id, type }: Written): void {
    const { current } = this;
    const holding = current?.holding;
    if (current === undefined || current.request.id !== id || holding?.phase !== "writing") return;
    if (type === "refused") {
      const reason = "the resource has seen a newer sequencer";
      holding.outcome = { kind: holding.writes === 1 ? "fail" : "info", reason };
    }
    this.release(current, holding);
  }

  private release(current: CurrentOperation, holding: HeldLock): void {
    const { file, generation } = holding;
    holding.phase = "releasing";
    this.ctx.cancelTimer("next");
    this.ctx.fact("left");
    if (this.session === undefined) this.endUse(current);
    else this.call(current.request, { f: "release", session: this.session.id, file, generation });
  }

  /** The session expired, and the lock with it. */
  private lose(current: CurrentOperation, holding: HeldLock): void {
    if (holding.phase !== "releasing") this.ctx.fact("left");
    if (holding.phase === "holding")
      holding.outcome = { kind: "fail", reason: "the session expired before anything was written" };
    else if (holding.phase === "writing")
      holding.outcome = { kind: "info", reason: "the session expired before the resource answered" };
    this.endUse(current);
  }

  private endUse(current: CurrentOperation): void {
    const { holding, request } = current;
    if (holding === undefined) return;
    const { outcome, generation } = holding;
    this.end(current, () => {
      if (outcome.kind === "ok") this.ctx.reply(request, { generation });
      else if (outcome.kind === "fail") this.ctx.fail(request, outcome.reason);
      else this.ctx.giveUp(request, outcome.reason);
    });
  }

  inspect(): unknown {
    const { request, holding } = this.current ?? {};
    return { session: this.session?.inspect() ?? null, current: request?.id ?? null, holding: holding ?? null };
  }
}

function isWritten(message: FromCell | Written): message is Written {
  return message.type === "accepted" || message.type === "refused";
}

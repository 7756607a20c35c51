/**
 * The client of a lock in a replicated log. Every command is repeated under the same id until the leader answers it, and the log executes it
 * once. So the outcome is never in doubt, only the time that it takes, which counts against the lease.
 *
 * It serves two workloads. For `lock` it uses the lock like the clients of the other lock protocols (see ../locking). For `lease` it executes
 * single commands, and the history shows whether there is a single lock.
 */

import { type ClientContext, type Ms, type NodeId, never, type Options, type Request } from "../../harness/protocol.ts";
import type { LeaseOp } from "../../harness/workloads/lease.ts";
import type { Use } from "../../harness/workloads/lock.ts";
import { type CurrentOperation, LockClient, notAvailable, type Owner } from "../locking/index.ts";
import { Caller } from "./caller.ts";
import type { Acquired, Ask, FromServer, LockOp } from "./messages.ts";

/** The maximum number of commands for one operation. */
const maxCommands = 2 ** 20;

/** A command in progress. */
interface Command {
  readonly id: string;
  readonly op: LockOp;
  /** For an extension: the index of its request in `asked`. */
  readonly nth: number;
}

export class ConsensusLockClient extends LockClient<Ask, FromServer> {
  private readonly caller: Caller;
  /** The time limit for a single command. */
  private readonly singleTimeLimitMs: Ms;
  private commands = 0;
  private command: Command | undefined;
  /** For the workload `lease`: the current operation, and the latest successful acquire. */
  private singleRequest: Request<LeaseOp> | undefined;
  private owner: Owner = "";
  private token = 0;

  constructor(ctx: ClientContext<Ask>, options: Options) {
    super(ctx as ClientContext, options);
    this.caller = new Caller(ctx, this.tryMs);
    this.singleTimeLimitMs = Number(options["patience"]);
  }

  override onRequest(request: Request<Use | LeaseOp>): void {
    this.commands = 0;
    if (request.op.f === "use") super.onRequest(request as Request<Use>);
    else this.executeSingle(request as Request<LeaseOp>);
  }

  override onTimer(name: string): void {
    if (name === "again") this.caller.repeat();
    else if (name === "out of patience") this.giveUpSingleRequest();
    else super.onTimer(name);
  }

  protected override onLockMessage(from: NodeId, message: FromServer): void {
    const command = this.command;
    const answer = this.caller.handleAnswer(from, message);
    if (answer === undefined || command === undefined) return;
    this.command = undefined;
    if (this.singleRequest !== undefined) this.endSingleRequest(this.singleRequest, command.op, answer.result);
    else if (this.current !== undefined) this.onAnswer(this.current, command, answer.result);
  }

  private sendCommand(request: Request, op: LockOp, nth = 0): void {
    this.commands += 1;
    const id = `${request.id}.${this.commands}`;
    this.command = { id, op, nth };
    this.caller.call({ type: "ask", id, serial: request.serial * maxCommands + this.commands, op });
  }

  // ---- Workload lock: acquire, hold, write, release -----------------------------------------------------------------

  protected override sendAcquire({ request, owner, leaseMs }: CurrentOperation): void {
    this.sendCommand(request, { f: "acquire", owner, client: this.ctx.id, leaseMs });
  }

  protected override sendExtend(current: CurrentOperation): void {
    // Sends a new command: repeating the earlier extension would start the lease when that one was first sent.
    this.sendCommand(current.request, { f: "extend", owner: current.owner }, this.numberRequest(current));
  }

  protected override sendReleaseFor(owner: Owner): void {
    const asked = this.command?.op;
    if (this.current === undefined || (asked?.f === "release" && asked.owner === owner)) return;
    this.sendCommand(this.current.request, { f: "release", owner });
  }

  /** The command is being repeated, so its outcome becomes known unless the time limit is reached. */
  protected override onSilence(current: CurrentOperation): void {
    if (this.isOutOfTime(current)) this.release(current, { kind: "fail", reason: notAvailable });
    else this.ctx.setTimer("next", this.tryMs);
  }

  private onAnswer(current: CurrentOperation, { op, nth }: Command, result: unknown): void {
    switch (op.f) {
      case "acquire":
        if (current.phase === "asking") this.onAcquired(current, result as Acquired);
        break;
      case "extend":
        if (result === true) this.handleExtended(current, nth);
        else this.handleLost(current);
        break;
      case "release":
        this.handleReleased(current);
        break;
      case "expire":
      case "holder":
        break;
      default:
        never(op);
    }
  }

  private onAcquired(current: CurrentOperation, result: Acquired): void {
    if ("granted" in result) this.handleGranted(current, { token: result.granted });
    else this.wait(current);
  }

  // ---- Workload lease: single commands ------------------------------------------------------------------------------

  private executeSingle(request: Request<LeaseOp>): void {
    this.singleRequest = request;
    this.ctx.setTimer("out of patience", this.singleTimeLimitMs);
    this.sendCommand(request, this.commandFor(request));
  }

  private commandFor({ id, op }: Request<LeaseOp>): LockOp {
    switch (op.f) {
      case "acquire":
        return { f: "acquire", owner: id, client: this.ctx.id, leaseMs: op.lease };
      case "extend":
      case "release":
        return { f: op.f, owner: this.owner };
      case "holder":
        return op;
      default:
        return never(op);
    }
  }

  private endSingleRequest(request: Request<LeaseOp>, op: LockOp, result: unknown): void {
    this.singleRequest = undefined;
    this.ctx.cancelTimer("out of patience");
    if (op.f === "acquire" && "granted" in (result as Acquired)) {
      this.owner = op.owner;
      this.token = (result as { readonly granted: number }).granted;
    }
    const done = op.f === "extend" || op.f === "release" ? { token: this.token, done: result } : result;
    this.ctx.reply(request, done as never);
  }

  private giveUpSingleRequest(): void {
    const singleRequest = this.singleRequest;
    if (singleRequest === undefined) return;
    this.singleRequest = undefined;
    this.caller.drop();
    this.ctx.giveUp(singleRequest, "no answer before patience was at an end", { timedOut: true });
  }

  inspect(): unknown {
    const { phase, owner, token } = this.current ?? {};
    return { phase: phase ?? null, owner: owner ?? this.owner, token: token ?? this.token, command: this.command?.op ?? null };
  }
}

/**
 * The nodes that represent real processes in a cluster: they forward its commands, and record the processes' output and
 * responses.
 */

import type { ClientContext, ClientPolicy, Context, NodeId, Request } from "../../protocol.ts";
import type { MachineContext, MachineNode, MachineOrder, Route } from "../../sim/servers/machine.ts";
import { jsonLine } from "../../text/json-line.ts";
import { longTimeoutMs } from "../common/api-client/operate.ts";
import type { Facts } from "../common/define.ts";
import { findFacts } from "../common/facts.ts";
import { stopAtErrorExit } from "../machine/crash-reports.ts";
import { judgeExit } from "../machine/exit-rule.ts";
import type { LiveInstruments } from "./gate/instruments.ts";
import type { ClientResponse, ExitNews, Question } from "./orders.ts";
import type { Remote } from "./remote.ts";

/** A process that ends by itself is started again after this long, as in the simulation. */
const restartMs = { min: 500, max: 1_000 };

/** A real app may load code at its first request, and may hash a password on a busy machine. */
const minApiTimeoutMs = 10_000;

export class ProcessNode implements MachineNode {
  isFinished = false;
  protected readonly ctx: Context;
  protected readonly remote: Remote;
  protected state: "up" | "terminating" | "down" = "up";
  /** Given for the workload `api`. */
  protected readonly instruments: LiveInstruments | undefined;
  private readonly facts: Facts;

  constructor(ctx: Context, remote: Remote, facts: Facts = {}, instruments?: LiveInstruments) {
    this.instruments = instruments;
    this.ctx = ctx;
    this.remote = remote;
    this.facts = facts;
  }

  onMessage(_from: NodeId, _message: unknown): void {}

  onOrder(order: string, what?: MachineOrder): void {
    const { ctx, remote } = this;
    if (what === "start" || (order === "deploy" && this.isFinished)) this.start();
    else if (what === "terminate") {
      if (this.state === "down") this.terminated();
      else {
        this.state = "terminating";
        remote.order({ kind: "terminate", node: ctx.id });
      }
    } else if (typeof what === "object" && "killAfter" in what) {
      ctx.cancelTimer("restart");
      remote.order({ kind: "kill", node: ctx.id });
      this.stopped();
    }
  }

  onTimer(name: string): void {
    if (name === "restart") this.start();
    for (const news of this.remote.take(this.ctx.id)) {
      if (news.kind === "exit") this.exited(news);
      else if (news.kind === "line") this.heard(news.text);
      else if (news.kind === "init") this.init(news.addresses);
      else if (news.kind === "statement") (this.ctx as MachineContext).statement(news.statement);
      else this.print(news.text);
    }
  }

  inspect(): unknown {
    return { process: this.state === "down" ? "down" : "up" };
  }

  /** A line that the process wrote for us. */
  protected heard(_line: string): void {}

  /** Only a Go client gets this. */
  protected init(_addresses: Readonly<Record<NodeId, string>>): void {}

  protected start(): void {
    this.ctx.cancelTimer("restart");
    this.state = "up";
    this.isFinished = false;
    this.remote.start(this.ctx.id);
  }

  protected stopped(): void {
    this.state = "down";
    this.instruments?.stopped(this.ctx.id);
  }

  /** The process has ended, although nobody told it to. */
  protected quit({ isDone }: ExitNews): void {
    const { ctx } = this;
    this.isFinished = isDone;
    if (!isDone) ctx.setTimer("restart", ctx.random.integer(restartMs.min, restartMs.max));
  }

  /** Whether its role lists this exit. */
  protected isExpected(_exit: ExitNews): boolean {
    return false;
  }

  /** Applies the rule for exits, before the process is started again. */
  protected judge({ code }: ExitNews, isTerminating: boolean): void {
    const ctx = this.ctx as MachineContext;
    const circumstances = { isCalm: ctx.isCalm, isTerminating };
    if (code !== 0 && judgeExit({ code }, circumstances).kind === "violation") stopAtErrorExit(ctx, code);
  }

  protected print(line: string): void {
    this.ctx.log(line);
    for (const [name, data] of findFacts(this.facts, line)) {
      this.ctx.fact(name, data);
      this.ctx.sometimes(name);
    }
  }

  private exited(exit: ExitNews): void {
    const { state } = this;
    const { code } = exit;
    if (state === "down") return;
    this.stopped();
    (this.ctx as MachineContext).exited({ code }, { code, ...(this.isExpected(exit) && { isExpected: true }) });
    this.judge(exit, state === "terminating");
    if (state === "terminating") this.terminated();
    else this.quit(exit);
  }

  /** The fault that sent SIGTERM starts the next process. */
  private terminated(): void {
    this.ctx.cancelTimer("restart");
    (this.ctx as MachineContext).terminated();
  }
}

/** A client, whose process calls the app's `operate`. */
export class ClientNode extends ProcessNode {
  private readonly client: ClientContext;
  private readonly policy: ClientPolicy;
  private request: Request | undefined;
  private route: Route | undefined;
  private timeoutMs = 0;

  constructor(ctx: ClientContext, remote: Remote, facts: Facts, policy: ClientPolicy, instruments?: LiveInstruments) {
    super(ctx, remote, facts, instruments);
    this.client = ctx;
    this.policy = policy;
  }

  onRequest(request: Request): void {
    if (this.state === "down") {
      this.client.fail(request, "the client's process is down");
      return;
    }
    this.request = request;
    const { replica, f, command } = request.op as { readonly replica?: NodeId; readonly f: string; readonly command?: unknown };
    const isLong = this.instruments?.began(this.client.id, f) === true || command !== undefined;
    this.timeoutMs = Math.max(
      this.policy.timeoutMs,
      this.instruments === undefined ? 0 : isLong ? longTimeoutMs : minApiTimeoutMs,
    );
    // The workload `api` names its own hosts.
    if (this.instruments === undefined) this.route = (this.ctx as MachineContext).beginRoute();
    this.ask({
      ask: "operate",
      id: request.id,
      op: request.op,
      only: replica,
      server: this.route?.server,
      run: this.remote.runInfo,
    });
    this.client.setTimer("give up", this.timeoutMs);
  }

  override onTimer(name: string): void {
    super.onTimer(name);
    if (name !== "give up" || this.request === undefined) return;
    this.client.giveUp(this.end(), `no answer within ${this.timeoutMs} ms`, { timedOut: true });
    this.ask({ ask: "abort" });
  }

  protected override heard(line: string): void {
    const response = JSON.parse(line) as ClientResponse;
    if (!("id" in response) || response.id !== this.request?.id) return;
    if ("usesServer" in response) this.route?.onUse();
    else if ("contacted" in response) this.route?.onContact(response.contacted);
    else if (response.outcome === "ok") this.client.reply(this.end(), response.output);
    else if (response.outcome === "fail") this.client.fail(this.end(), response.reason);
    else this.client.giveUp(this.end(), response.reason);
  }

  protected override stopped(): void {
    super.stopped();
    if (this.request !== undefined) this.client.giveUp(this.end(), "the client's process has died");
  }

  private ask(question: Question): void {
    this.remote.order({ kind: "write", node: this.client.id, line: jsonLine(question) });
  }

  private end(): Request {
    const request = this.request!;
    this.request = undefined;
    this.client.cancelTimer("give up");
    return request;
  }
}

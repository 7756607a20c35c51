/** ctx: records the effects of the running handler, and gives it synchronous access to time, randomness and the disk. */

import type { Disk, Labels, Ms, NodeId, Random, Request, RpcOptions } from "../../protocol.ts";
import { describeEnd, type ProcessEnd } from "../../text/exits.ts";
import { Ambient } from "../ambient/ambient.ts";
import { Incarnation } from "../ambient/incarnation.ts";
import { withOwnBytes } from "../contract/bytes.ts";
import type { AskingContext, NodeResponse } from "../contract/client-context.ts";
import { effectKind, logKind } from "../contract/effects.ts";
import { below, finish, mix } from "../core/chance.ts";
import { channelNumber } from "../model/events.ts";
import type { LifeNote } from "../model/lives.ts";
import { operatorName } from "../model/membership.ts";
import type { PageEvent, PageFact } from "../model/pages.ts";
import type { ContainerOutput, MachineEvent, StatedFact, Statement } from "../model/trace.ts";
import type { NodeDelays } from "../servers/delays.ts";
import type { DiskUse } from "../servers/disk-steps.ts";
import type { GoroutineDelays } from "../servers/goroutine-delays.ts";
import type { Drive, MachineContext, Route } from "../servers/machine.ts";
import type { StepWatches } from "../servers/step-watches.ts";
import type { KnownFindings } from "../trace/known-findings.ts";
import type { Recorder } from "../trace/recorder.ts";
import { ContextChecks } from "./context-checks.ts";
import { ContextDisk, MachineDrive } from "./context-disk.ts";
import { ContextRandom, randomKey } from "./context-random.ts";
import { ContextWaits, type WaitDependencies } from "./context-waits.ts";
import type { Lives } from "./lives.ts";
import type { Membership } from "./membership.ts";
import type { SimNode } from "./node.ts";
import { farthestMs } from "./timers.ts";

/** What ctx needs from the rest of the simulator. */
export interface ContextDependencies extends WaitDependencies {
  readonly membership: Membership;
  readonly steps: StepWatches;
  readonly delays: GoroutineDelays;
  readonly recorder: Recorder;
  /** Whether no fault has begun yet. */
  readonly isCalm: () => boolean;
  readonly calmSinceUs: (() => number | undefined) | undefined;
  readonly lives: Lives | undefined;
  readonly beginRoute: (client: NodeId) => Route;
  readonly roster?: MachineContext["roster"];
  readonly diskModel: MachineContext["diskModel"];
  readonly epochMs: number;
  readonly streamTimeoutUs?: number | undefined;
  readonly knownFindings?: KnownFindings | undefined;
  readonly allow?: MachineContext["allow"];
}

export class NodeContext extends ContextChecks implements AskingContext, MachineContext {
  readonly role: string;
  readonly peers: readonly NodeId[];
  readonly spares: readonly NodeId[];
  readonly disk: Disk;
  readonly random: Random;
  private readonly deps: ContextDependencies;
  private ownDelays: NodeDelays | undefined;
  #waits: ContextWaits | undefined;
  #ambient: Ambient | undefined;

  constructor(deps: ContextDependencies, node: SimNode) {
    super(deps.handler, node);
    const { membership, handler, diskFaults } = deps;
    this.deps = deps;
    this.role = node.role;
    this.peers = membership.peersOf(node.id);
    this.spares = membership.spares;
    this.disk = new ContextDisk(this, handler, diskFaults, node);
    this.random = new ContextRandom(this, deps, node);
  }

  nodes(role?: string): readonly NodeId[] {
    if (this.node.inspectingAtUs === undefined) this.check("nodes");
    if (this.node.isClient && !this.node.isMonitor) return this.deps.membership.addressesOf(role);
    return role === undefined ? this.deps.membership.members : this.deps.membership.membersOf(role);
  }

  get servers(): readonly NodeId[] {
    return this.deps.membership.servers;
  }

  beginRoute(): Route {
    return this.deps.beginRoute(this.node.id);
  }

  roleOf(node: NodeId): string {
    return this.deps.membership.role(node);
  }

  isGone(node: NodeId): boolean {
    return this.deps.membership.nodes.some(({ id, isGone }) => id === node && isGone);
  }

  get streamTimeoutMs(): number | undefined {
    const { streamTimeoutUs } = this.deps;
    return streamTimeoutUs === undefined ? undefined : streamTimeoutUs / 1_000;
  }

  get knownFindings(): KnownFindings | undefined {
    return this.deps.knownFindings;
  }

  get isDamaged(): boolean {
    return this.deps.diskFaults.withDamagedFiles.has(this.node.id);
  }

  get roster(): MachineContext["roster"] {
    return this.deps.roster;
  }

  now(): Ms {
    const atUs = this.inspectionTime();
    if (atUs !== undefined) return this.node.clock.wallUs(atUs) / 1000;
    this.check("now");
    return this.deps.clockFaults.readWall(this.node) / 1000;
  }

  elapsed(): Ms {
    const atUs = this.inspectionTime();
    if (atUs !== undefined) return this.node.clock.elapsedUs(atUs) / 1000;
    this.check("elapsed");
    return this.deps.clockFaults.readElapsed(this.node) / 1000;
  }

  /** Inside `inspect()`: the true time of a clock reading. Faults do not notice that reading, so that it cannot change the run. */
  private inspectionTime(): number | undefined {
    const { node } = this;
    if (node.inspectingAtUs !== undefined) node.inspectReadClock = true;
    return node.inspectingAtUs;
  }

  send(to: NodeId, message: unknown): void {
    this.check("send");
    const hash = this.plain(message, "ctx.send", "message", true);
    this.handler.effects.add(effectKind.send, this.server(to, "ctx.send"), withOwnBytes(message), channelNumber.message, hash);
  }

  broadcast(message: unknown, to: readonly NodeId[] = this.peers): void {
    this.check("broadcast");
    const hash = this.plain(message, "ctx.broadcast", "message", true);
    const sent = withOwnBytes(message);
    const { effects } = this.handler;
    const order = this.randomOrder(to);
    for (const receiver of order) {
      effects.add(effectKind.send, this.server(receiver, "ctx.broadcast"), sent, channelNumber.message, hash);
    }
  }

  get waits(): ContextWaits {
    this.#waits ??= new ContextWaits(this, this.deps, this.node);
    return this.#waits;
  }

  /** The object that handles the node's calls of Date, setTimeout and the like. Undefined for a hosted program. */
  get ambient(): Ambient | undefined {
    if (this.deps.promises.servesProtocol) this.#ambient ??= new Ambient(new Incarnation(this, this.deps, this.node));
    return this.#ambient;
  }

  /** The constructor has returned, and onStart is about to be called. */
  started(): void {
    this.#ambient?.incarnation.start();
  }

  rpc<Response>(to: NodeId, message: unknown, options: RpcOptions): Promise<Response> {
    return this.waits.rpc(to, message, options, () => this.server(to, "ctx.rpc")) as Promise<Response>;
  }

  sleep(ms: Ms): Promise<void> {
    return this.waits.sleep(ms) as Promise<void>;
  }

  reply(request: Request, result: unknown): void {
    this.check("reply");
    if (this.node.isClient) this.done("ok", result);
    else
      this.respond(
        request,
        { request: this.idOf(request, "ctx.reply"), kind: "ok", result: result === undefined ? null : result },
        "ctx.reply",
      );
  }

  fail(request: Request, reason: string): void {
    this.check("fail");
    if (this.node.isClient) this.done("fail", reason);
    else this.respond(request, { request: this.idOf(request, "ctx.fail"), kind: "fail", reason }, "ctx.fail");
  }

  redirect(request: Request, to?: NodeId): void {
    this.check("redirect");
    if (to !== undefined) this.deps.membership.find(to, "ctx.redirect");
    const id = this.idOf(request, "ctx.redirect");
    this.respond(
      request,
      to === undefined ? { request: id, kind: "redirect" } : { request: id, kind: "redirect", to },
      "ctx.redirect",
    );
  }

  ask(to: NodeId, request: Request): void {
    this.check("ask");
    const hash = this.plain(request, "ctx.ask", "request");
    this.handler.effects.add(effectKind.send, this.deps.membership.find(to, "ctx.ask"), request, channelNumber.request, hash);
  }

  giveUp(_request: Request, reason: string, how?: { readonly timedOut?: boolean }): void {
    this.check("giveUp");
    this.done("info", reason, how?.timedOut === true);
  }

  setTimer(name: string, afterMs: Ms, data?: unknown): void {
    this.check("setTimer");
    if (!(afterMs >= 0 && afterMs < farthestMs)) {
      const sentence = `called ctx.setTimer("${name}", ${afterMs}); expected a number of ms, 0 or more`;
      this.refuse(sentence, "wrong-call", { call: "ctx.setTimer", timer: name, afterMs });
    }
    const hash = data === undefined ? 0 : this.plain(data, "ctx.setTimer", "data", true);
    const dueElapsedUs = this.deps.clockFaults.readElapsed(this.node) + Math.round(afterMs * 1000);
    this.handler.effects.add(effectKind.setTimer, name, withOwnBytes(data), dueElapsedUs, hash);
  }

  cancelTimer(name: string): void {
    this.check("cancelTimer");
    this.handler.effects.add(effectKind.cancelTimer, name, undefined, 0, 0);
  }

  log(message: string, data?: unknown): void {
    this.check("log");
    const hash = data === undefined ? 0 : this.plain(data, "ctx.log", "data", true);
    this.handler.effects.add(effectKind.log, message, withOwnBytes(data), logKind.plain, hash);
  }

  logInFlood(line: string, source?: ContainerOutput): void {
    this.check("log");
    this.handler.effects.add(effectKind.log, line, source, logKind.flood, 0);
  }

  logEvent(line: string, event: MachineEvent): void {
    this.check("log");
    this.handler.effects.add(effectKind.log, line, event, logKind.event, 0);
  }

  fact(name: string, data: object = nothing): void {
    this.state({ name }, data);
  }

  answered(request: string, status: number, body: object = nothing): void {
    this.state({ name: `${request} -> ${status}`, request }, body);
  }

  calledOnFile(what: string): void {
    this.state({ name: what, isFileCall: true }, nothing);
  }

  pageFact(name: PageFact, page: PageEvent | undefined, data: object = nothing): void {
    this.state(page === undefined ? { name } : { name, page }, data);
  }

  exited(exit: ProcessEnd, data: object = nothing): void {
    this.state({ name: describeEnd(exit), exit }, data);
    if (this.node.terminating === undefined) this.deps.lives?.record(this.node, "killed");
  }

  noteLife(note: LifeNote): void {
    const { lives } = this.deps;
    if (note === "left" && lives !== undefined) this.whenApplied(() => lives.note(this.node, note));
    else lives?.note(this.node, note);
  }

  get allow(): MachineContext["allow"] {
    return this.deps.allow;
  }

  get runTimeUs(): number {
    return this.deps.loop.nowUs;
  }

  get isCalm(): boolean {
    return this.deps.isCalm();
  }

  get sinceFaultUs(): number {
    const { loop, calmSinceUs } = this.deps;
    return loop.nowUs - (calmSinceUs?.() ?? loop.nowUs);
  }

  exitedWithError(code: number, cause?: string): void {
    if (!this.isCalm) return;
    const node = this.node.id;
    this.breach({
      sentence: `${node} exited with code ${code}, although there was no fault`,
      code: "error-exit",
      data: { node, code, ...(cause !== undefined && { cause }) },
    });
  }

  breach(violation: Parameters<MachineContext["breach"]>[0]): void {
    // This is an effect, so that the trace contains what the process printed before the breach.
    this.handler.effects.add(effectKind.breach, violation, undefined, 0, 0);
  }

  beforeStep(name: string, weight: number): void {
    for (const begin of this.deps.steps.pass(this.node.id, name, weight)) this.whenApplied(begin);
  }

  noteDiskUse(use: DiskUse): void {
    this.deps.steps.noteUse(this.node.id, use);
  }

  whenApplied(action: () => void): void {
    this.handler.effects.add(effectKind.step, action, undefined, 0, 0);
  }

  beforeSync(): void {
    this.handler.effects.add(effectKind.syncBegins, undefined, undefined, 0, 0);
  }

  inseparably(work: () => void): void {
    const { effects } = this.handler;
    const first = effects.count;
    work();
    for (let i = first + 1; i < effects.count; i++) effects.joinToPrevious(i);
  }

  get recorded(): number {
    return this.handler.effects.count;
  }

  get epochMs(): number {
    return this.deps.epochMs;
  }

  get diskModel(): MachineContext["diskModel"] {
    return this.deps.diskModel;
  }

  get handlerRecord(): number {
    return this.deps.recorder.trace.length;
  }

  continues(scheduledBy: number): void {
    const record = this.deps.recorder.trace.at(-1);
    if (record?.kind === "timer" && record.node === this.node.id && record.scheduledBy === undefined)
      Object.assign(record, { scheduledBy });
  }

  drive(): Drive {
    return new MachineDrive(this, this.handler, this.deps.diskFaults, this.node);
  }

  get delays(): NodeDelays {
    this.ownDelays ??= this.deps.delays.of(this.node);
    return this.ownDelays;
  }

  terminated(): void {
    this.check("terminated");
    this.handler.effects.add(effectKind.terminated, undefined, undefined, 0, 0);
  }

  statement(statement: Statement): void {
    this.check("fact");
    // The digests in released counterexamples do not cover these fields, which follow from the statement and its result.
    const { rowCount, blocked, rolledBack, operation, job, queues, clauses, innerWrites, ...hashed } = statement;
    this.handler.effects.add(effectKind.statement, statement, undefined, 0, this.plain(hashed, "a statement", "data"));
  }

  private state(fact: StatedFact, data: object): void {
    this.check("fact");
    const hash = this.plain(data, `ctx.fact("${fact.name}")`, "data", true);
    this.handler.effects.add(effectKind.fact, fact, withOwnBytes(data), 0, hash);
  }

  sometimes(goal: string): void {
    this.check("sometimes");
    this.handler.effects.add(effectKind.goal, goal, undefined, 0, 0);
  }

  count(name: string, by = 1, labels?: Labels): void {
    this.check("count");
    this.deps.recorder.sample(this.node, "count", name, by, labels);
  }

  gauge(name: string, value: number, labels?: Labels): void {
    this.check("gauge");
    this.deps.recorder.sample(this.node, "gauge", name, value, labels);
  }

  observe(name: string, value: number, labels?: Labels): void {
    this.check("observe");
    this.deps.recorder.sample(this.node, "observe", name, value, labels);
  }

  private server(name: NodeId, call: string): SimNode {
    const node = this.deps.membership.find(name, call);
    if (node.isClient && !this.deps.membership.hasOwnClients) {
      const sentence = `sent a message to the client ${name} with ${call}; respond to a client with ctx.reply, ctx.fail or ctx.redirect`;
      this.refuse(sentence, "wrong-call", { call: "to a client", client: name, method: call });
    }
    return node;
  }

  /** @throws ContractError when the argument is not a request, such as only its id or its op */
  private idOf(request: Request | undefined, call: string): string {
    if (typeof request?.client === "string") return request.id;
    const sentence = `called ${call} without a request; pass the whole object that onRequest received`;
    return this.refuse(sentence, "wrong-call", { call: "without a request", method: call });
  }

  private respond(request: Request, response: NodeResponse, call: string): void {
    const hash = this.plain(response, call, "answer");
    if (request.client === operatorName && !this.deps.membership.clients.includes(operatorName)) {
      this.handler.effects.add(effectKind.tellOperator, response, request.op, 0, hash);
      return;
    }
    this.handler.effects.add(
      effectKind.send,
      this.deps.membership.find(request.client, call),
      response,
      channelNumber.answer,
      hash,
    );
  }

  private done(outcome: "ok" | "fail" | "info", detail: unknown, timedOut = false): void {
    const hash = this.plain(detail, "ctx.reply", "result");
    this.handler.effects.add(effectKind.done, outcome, detail, timedOut ? 1 : 0, hash);
  }

  private randomOrder(to: readonly NodeId[]): readonly NodeId[] {
    if (to.length < 2) return to;
    // The peers are frozen, and `slice` is slow on a frozen array.
    const order = [...to];
    let key = randomKey(this.deps, this.node);
    for (let last = order.length - 1; last > 0; last--) {
      key = mix(key, last);
      const other = below(finish(key), last + 1);
      const kept = order[last]!;
      order[last] = order[other]!;
      order[other] = kept;
    }
    return order;
  }
}

const nothing = Object.freeze({});

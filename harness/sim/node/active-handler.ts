/**
 * The handler that is running: which node it belongs to, which effects it has recorded, and what ends the run when it breaks the
 * contract.
 */

import { DiskError, type NodeId, type ViolationData } from "../../protocol.ts";
import { type Effects, effectKind } from "../contract/effects.ts";
import { type AmbientError, enterHandler, leaveHandler } from "../contract/guards.ts";
import { handlerLabel } from "../contract/handler-kinds.ts";
import {
  CannotHostError,
  ContractError,
  type ContractViolation,
  describeCaughtRefusal,
  describeOwnError,
  RunTooLongError,
  recordLateViolation,
  violationFromError,
} from "../contract/violation.ts";
import { InternalError } from "../core/assert.ts";
import type { EventLoop } from "../core/loop.ts";
import { lastLines } from "../model/budgets.ts";
import type { StaleWrites } from "../tasks/stale-writes.ts";
import type { Task } from "../tasks/task.ts";
import type { Recorder } from "../trace/recorder.ts";
import type { MutationHooks } from "./hooks.ts";
import type { SimNode } from "./node.ts";

interface Dependencies {
  readonly loop: EventLoop;
  readonly recorder: Recorder;
  readonly effects: Effects;
  readonly mutation: MutationHooks | undefined;
  readonly survey: { enter(kind: number, subject: unknown): void } | undefined;
  readonly staleWrites: StaleWrites | undefined;
  /** Called before each handler with the event's number, the node's index and the time. */
  readonly beat: ((event: number, node: number, atUs: number) => void) | undefined;
}

export class ActiveHandler {
  /** The ctx that may be used now; undefined between handlers. */
  context: { readonly id: NodeId } | undefined = undefined;
  /** What the handler has recorded so far. The arrays are used again for the next handler. */
  readonly effects: Effects;
  readonly maxEffects: number;
  /** Which handler is running, or ran last: its kind, and what it was called with. */
  kind = 0;
  subject: unknown = undefined;
  /** The trace record of its event. */
  record = 0;
  /** The task whose code is running, which an earlier handler may have begun. Undefined until the handler uses a promise. */
  task: Task | undefined = undefined;
  /** The ctx of the node whose constructor is running. */
  constructing: { readonly id: NodeId } | undefined = undefined;
  /** Describes the first call that the traps have refused during this handler. */
  refusal: string | undefined = undefined;
  /** See `Cluster.watchHandlers`. */
  onHandler: ((node: NodeId, kind: number) => void) | undefined = undefined;
  /** Only in a run that explains a failure. */
  readonly staleWrites: StaleWrites | undefined;
  private readonly deps: Dependencies;
  private closed = false;

  constructor(deps: Dependencies) {
    this.deps = deps;
    this.effects = deps.effects;
    this.maxEffects = deps.loop.budgets.effects;
    this.staleWrites = deps.staleWrites;
    deps.staleWrites?.follow(this);
  }

  /** A handler begins: from here on its ctx may be used. */
  begin(node: SimNode, kind: number, subject: unknown): void {
    const { loop, recorder, mutation, survey, beat } = this.deps;
    const { budgets } = loop;
    const events = ++loop.events;
    if (events > budgets.events) {
      recorder.halt("budget", "events", `the run did not end within ${budgets.events} events; the last one was at ${node.id}`);
    } else if (loop.queue.size > budgets.pending) {
      const sentence = `more than ${budgets.pending} messages and timers were pending at once; the last event was at ${node.id}`;
      recorder.halt("budget", "pending", sentence);
    }
    this.onHandler?.(node.id, kind);
    if (beat !== undefined) beat(events, node.index, loop.nowUs);
    this.kind = kind;
    this.subject = subject;
    this.record = recorder.trace.length;
    this.task = undefined;
    this.effects.clear();
    if (mutation !== undefined) mutation.handlerBegins(node);
    if (survey !== undefined) survey.enter(kind, subject);
    this.context = node.context;
    enterHandler(node.context);
  }

  /** The handler threw. A disk error makes the process die once its effects so far are applied; anything else ends the run. */
  threw(node: SimNode, error: unknown, site?: string, check?: string): void {
    leaveHandler();
    // The error already ended the run when it was thrown.
    if (error instanceof ContractError) return;
    if (error instanceof DiskError) {
      this.effects.add(effectKind.die, error, undefined, 0, 0);
      return;
    }
    if (error instanceof RunTooLongError) this.deps.recorder.halt("budget", "events", error.message);
    else if (error instanceof CannotHostError) this.deps.recorder.halt("budget", "cannot-host", error.message);
    else if (error instanceof InternalError || node.code?.isExternal === true) this.reachLimit(describeOwnError(node.id, error));
    else
      this.reportViolation({
        ...violationFromError(node.id, this.taskLabel(), error, node.code?.onKernel !== undefined, site),
        check,
      });
  }

  /** "message AppendEntries": how reports and crash points name the handler. */
  label(): string {
    return handlerLabel(this.kind, this.subject);
  }

  /** The label of the handler whose code is running. After an `await`, this is not the handler of the current event. */
  taskLabel(): string {
    const { kind, subject } = this.task ?? this;
    return handlerLabel(kind, subject);
  }

  /** Ends the run because protocol code broke its contract, and returns the error to throw. */
  breakContract(sentence: string, code: string, data: ViolationData): ContractError {
    return this.reportViolation({ sentence, code, data });
  }

  /** Ends the run without a verdict, and returns the error to throw. */
  reachLimit(sentence: string): CannotHostError {
    this.deps.recorder.halt("budget", "cannot-host", sentence);
    return new CannotHostError(sentence);
  }

  noteRefusal(node: SimNode, error: AmbientError): void {
    this.refusal ??= describeCaughtRefusal(node.id, this.taskLabel(), error);
  }

  /**
   * Unless the refusal has ended the run as a violation, the node has caught the error. What the node does afterwards says
   * nothing about its real behaviour.
   */
  endAfterRefusal(): void {
    this.endWithoutVerdict(this.refusal!);
    this.refusal = undefined;
  }

  /** The node has used something that is not simulated. */
  endWithoutVerdict(sentence: string): void {
    this.deps.recorder.halt("budget", "ambient", sentence);
  }

  /** Ends the run, and returns the error to throw. */
  reportViolation(violation: ContractViolation): ContractError {
    if (this.refusal !== undefined && violation.code !== "ambient") this.endAfterRefusal();
    const { sentence, invariant, check = "contract", ...details } = violation;
    // If the run has already failed by waiting for something outside, that is the better explanation.
    if (this.closed && this.deps.loop.stop?.code !== "async") recordLateViolation(violation);
    const printed = this.lastLogLines();
    const data = printed === "" ? violation.data : { ...violation.data, printed };
    this.deps.recorder.halt(invariant === undefined ? "contract" : "invariant", invariant ?? check, sentence, {
      ...details,
      data,
    });
    return new ContractError(sentence);
  }

  /** The effects of a handler that ends the run are never applied, so its log lines would be lost. */
  private lastLogLines(): string {
    if (this.context === undefined) return "";
    return this.effects
      .logLines()
      .slice(-lastLines.count)
      .map((line) => line.slice(0, lastLines.length))
      .join("\n");
  }

  /** Marks the run as judged. Any later use of ctx comes from a promise or a callback that outlived the run. */
  close(): void {
    this.closed = true;
  }
}

/**
 * Decides whether a fault has given a JavaScript program the error that it did not catch. It is the evidence for machine/exit-rule.ts, as
 * syscalls/exits/failed-calls.ts is for Linux programs.
 *
 * ## The problem
 *
 * The class of an error says little: a `fetch` that an outage has failed is a TypeError, and so is a call of `undefined`. And a driver often
 * makes an error of its own from a broken connection, with no link to the error of the socket.
 *
 * ## Terms
 *
 * - A *failure* is a connection to another server that broke, was refused, or was given up while it owed a response, or a file call that the
 *   disk failed. A server must survive whatever happens to its clients, so their connections do not count.
 * - An error that the simulation creates for a failure is *marked*. The marks are in a WeakMap, so the program cannot see them. An error has the
 *   mark of its `cause`, and an AggregateError that of its members. A marked error explains a crash at any later time.
 * - The reason of a signal counts as marked, unless the abort is the program's *own*: no fault can have prolonged the wait (signals.ts).
 * - A failure is the *last event* in the turn of the event loop in which it happens, and in a task that was scheduled no later than
 *   `reactionMs` after it, unless the peer has responded meanwhile. That explains an unmarked error, except for a programming error.
 *
 * ## Examples
 *
 * - A database is killed. pg sees the end of the stream, and throws "Connection terminated unexpectedly" in that turn: the last event.
 * - A pool sets a timer, has its connections refused for 30 s, and throws when the timer fires: the last event too.
 * - The same server recovers, and later throws its own error while it handles a request. Nothing explains that.
 */

import type { NodeId } from "../../protocol.ts";
import { slowRecoveryUs } from "../../sim/servers/health.ts";
import type { Task } from "../machine/loop.ts";
import type { Exit, ProcessHost } from "../machine/process.ts";
import { isConstructedByProgram } from "./places.ts";

/** A disk error such as "write failed with ENOSPC", a connection to a peer, or another event such as "a timeout". */
export type Failure = { readonly diskError: string } | { readonly peer: NodeId } | { readonly what: string };

const marks = new WeakMap<object, Failure>();

export function markError<Marked extends object>(error: Marked, failure: Failure): Marked {
  marks.set(error, failure);
  return error;
}

/** For each reason of a program's signals, whether the abort was its own. */
const aborts = new WeakMap<object, boolean>();

/** Signals may share a reason. It is the program's own only if it was that for all of them. */
export function recordAbort(reason: unknown, isOwn: boolean): void {
  if (reason instanceof DOMException) aborts.set(reason, isOwn && aborts.get(reason) !== false);
}

/** Undefined if the error is not the reason of one of the program's signals. */
export const isOwnAbort = (error: unknown): boolean | undefined => aborts.get(error as object);

/** It calls no getter, as the program must not run while it is judged. */
const ownValue = (error: object, key: string): unknown => Object.getOwnPropertyDescriptor(error, key)?.value;

/** The failure behind an error or any of its causes. */
export function failureBehind(thrown: unknown): Failure | undefined {
  const errors = new Set([thrown]);
  for (const error of errors) {
    if (typeof error !== "object" || error === null) continue;
    if (marks.has(error)) return marks.get(error);
    if (isOwnAbort(error) === true) continue;
    if (error instanceof DOMException && error.name === "TimeoutError") return { what: "a timeout" };
    if (error instanceof DOMException && error.name === "AbortError") return { what: "an abort" };
    const members = error instanceof AggregateError ? ownValue(error, "errors") : undefined;
    for (const inner of [ownValue(error, "cause"), ...(Array.isArray(members) ? members : [])]) errors.add(inner);
  }
  return undefined;
}

/** Whether the engine or an API of the platform has created this error as one of these classes, and no code of the program. */
export function isPlatformError(error: unknown, classes: readonly { readonly name: string }[]): boolean {
  if (!(error instanceof Error)) return false;
  const own = classes.find((one) => error.constructor === one);
  return own !== undefined && !isConstructedByProgram(error, own.name);
}

/** The engine gives its errors no cause. Those of `fetch` have one. */
export function isProgrammingError(error: unknown): boolean {
  return isPlatformError(error, [TypeError, ReferenceError, RangeError]) && !Object.hasOwn(error as Error, "cause");
}

/** A program that gives up may take this long to log or to close something. */
const reactionMs = 10;
/** A close that comes this soon after data belongs to the response. */
const closingMs = 1_000;

/** An error that a fault has caused may reach the program this long after the end of that fault. */
const aftermathMs = 1_000;

/** What the tracking needs of a machine. */
type Surroundings = Pick<ProcessHost, "id" | "ctx" | "life" | "elapsed">;

interface Link {
  readonly peer: NodeId;
  readonly isAccepted: boolean;
  /** Since when it has waited for the connection or for a response, in ms. */
  waitingSinceMs: number | undefined;
  receivedAtMs?: number;
}

/** Follows the connections and file calls of one process. A socket is any object that stands for one connection. */
export class FailureTracker {
  private readonly host: Surroundings;
  private readonly links = new Map<object, Link>();
  /** The latest failure of each peer that has sent nothing since, and under "" that of the disk. */
  private readonly pending = new Map<string, { readonly failure: Failure; readonly atMs: number }>();
  /** When each peer last sent data, in ms. */
  private readonly heardAtMs = new Map<NodeId, number>();
  private task: Task | undefined;
  private failureInTurn: Failure | undefined;
  private responderInTurn: NodeId | undefined;

  constructor(host: Surroundings) {
    this.host = host;
  }

  /** A turn of the event loop begins, with this task or else with a packet. */
  onTurn(task?: Task): void {
    this.task = task;
    this.failureInTurn = undefined;
    this.responderInTurn = undefined;
  }

  /** Whoever opens a connection to this process is its client, unless that is a peer with the same role. */
  onOpen(socket: object, peer: NodeId, isAccepted: boolean): void {
    const { id, ctx } = this.host;
    if (peer === id || !ctx.servers.includes(peer) || (isAccepted && ctx.roleOf(peer) !== ctx.role)) return;
    this.links.set(socket, { peer, isAccepted, waitingSinceMs: isAccepted ? undefined : this.host.elapsed() });
  }

  onConnect(socket: object): void {
    const link = this.links.get(socket);
    if (link !== undefined) link.waitingSinceMs = undefined;
  }

  onSend(socket: object): void {
    const link = this.links.get(socket);
    if (link?.isAccepted === false) link.waitingSinceMs ??= this.host.elapsed();
  }

  onData(socket: object): void {
    const link = this.links.get(socket);
    if (link === undefined) return;
    link.waitingSinceMs = undefined;
    link.receivedAtMs = this.host.elapsed();
    this.heardAtMs.set(link.peer, link.receivedAtMs);
    this.pending.delete(link.peer);
    if (!link.isAccepted) this.responderInTurn = link.peer;
  }

  /** The peer has closed the connection. A healthy peer may end its response in that way. */
  onEnd(socket: object): void {
    const link = this.links.get(socket);
    if (link === undefined) return;
    const hasResponded = link.waitingSinceMs === undefined && this.host.elapsed() - (link.receivedAtMs ?? -Infinity) < closingMs;
    if (!hasResponded || this.isUnavailable(link.peer)) this.onBreak(socket);
  }

  /** The connection has failed. Marks `error`. */
  onBreak(socket: object, error?: Error): void {
    const link = this.links.get(socket);
    if (link !== undefined) this.onFailure({ peer: link.peer }, error);
  }

  /** An idle connection times out too, so the peer must owe a response or be unavailable. */
  onTimeout(socket: object): void {
    const link = this.links.get(socket);
    if (link !== undefined && (link.waitingSinceMs !== undefined || this.isUnavailable(link.peer))) this.onBreak(socket);
  }

  /** The program closes the socket. If the peer owes a response, the program has given up on it. */
  onClose(socket: object, error: unknown): void {
    const link = this.links.get(socket);
    // A stream is also destroyed with the error of a callback, which is not the peer's doing.
    const reason = error instanceof Error && !isProgrammingError(error) ? error : undefined;
    if (link?.waitingSinceMs !== undefined) this.onBreak(socket, reason);
    this.links.delete(socket);
  }

  /** Marks an error that a client of HTTP has made from the failure of this turn, if there is one. */
  markIfFailed<Made extends Error>(error: Made): Made {
    return this.failureInTurn === undefined ? error : markError(error, this.failureInTurn);
  }

  /** A name does not resolve, or an address is unreachable. That is a failure only if it belongs to a server. */
  onUnreachable(peer: NodeId | undefined, error: Error): void {
    if (peer !== undefined) this.onFailure({ peer }, error);
  }

  onFailure(failure: Failure, error?: Error): void {
    if (error !== undefined) markError(error, failure);
    this.failureInTurn = failure;
    this.pending.set("peer" in failure ? failure.peer : "", { failure, atMs: this.host.elapsed() });
  }

  /** Whether a fault is active, or was at any time in the last `waitedMs`. */
  isDuringFault(waitedMs = 0): boolean {
    const { id, ctx } = this.host;
    const isRecent = ctx.sinceFaultUs <= 1_000 * (waitedMs + aftermathMs);
    return isRecent || ctx.servers.some((peer) => peer !== id && this.isUnavailable(peer));
  }

  /**
   * Whether a fault may have prolonged a wait that ends now. A peer may still be recovering long after the fault, so one that has failed or
   * owes a response counts until it has sent something again. A restarted one may respond to some requests while it still prepares
   * for others, so it counts for as long as a server may take to recover.
   */
  mayHaveDelayed(waitedMs: number): boolean {
    if (this.isDuringFault(waitedMs)) return true;
    const faultEndMs = this.host.elapsed() - this.host.ctx.sinceFaultUs / 1_000;
    const awaited = [...this.links.values()].flatMap(({ peer, waitingSinceMs }) => (waitingSinceMs === undefined ? [] : peer));
    const { ctx, life } = this.host;
    if (ctx.sinceFaultUs < slowRecoveryUs && awaited.some((peer) => life?.hasRestarted(peer))) return true;
    const failed = [...this.pending.values()].flatMap(({ failure }) => ("peer" in failure ? failure.peer : []));
    return [...awaited, ...failed].some((peer) => (this.heardAtMs.get(peer) ?? -Infinity) < faultEndMs);
  }

  /** What explains the end of the process in this turn. `thrown`: the error that it dies of, if any. */
  explain(thrown: unknown): Pick<Exit, "diskError" | "followsDiskError" | "peerError"> {
    const own = failureBehind(thrown) ?? this.lastEvent();
    return own === undefined ? this.earlierFailure() : evidenceOf(own, this.host, true);
  }

  private earlierFailure(): Pick<Exit, "peerError"> {
    const latest = [...this.pending.values()].findLast(({ failure }) => "peer" in failure);
    return latest === undefined ? {} : evidenceOf(latest.failure, this.host, false);
  }

  private lastEvent(): Failure | undefined {
    const { task, failureInTurn, responderInTurn } = this;
    if (failureInTurn !== undefined) return failureInTurn;
    // A server that shuts down or has just started says so in an error response.
    if (responderInTurn !== undefined && this.isUnavailable(responderInTurn)) return { peer: responderInTurn };
    if (task === undefined) return undefined;
    const failed = [...this.pending.values()].find(({ atMs }) => task.scheduledAtMs <= atMs + reactionMs);
    return failed?.failure ?? this.overduePeer(task);
  }

  /** A timer may be the timeout of a request that has waited for most of its time, or whose peer is unavailable. */
  private overduePeer({ scheduledAtMs, dueMs }: Task): Failure | undefined {
    if (dueMs - scheduledAtMs < 1) return undefined;
    const link = [...this.links.values()].find(
      ({ peer, waitingSinceMs }) =>
        waitingSinceMs !== undefined && (waitingSinceMs <= (scheduledAtMs + dueMs) / 2 || this.isUnavailable(peer)),
    );
    return link && { peer: link.peer };
  }

  private isUnavailable(peer: NodeId): boolean {
    const { life } = this.host;
    return life !== undefined && (life.isUnavailable(peer) || life.isStopping(peer));
  }
}

/** A failure as a part of an exit. */
export function evidenceOf(
  failure: Failure,
  { ctx }: Pick<ProcessHost, "ctx">,
  isLastEvent: boolean,
): Pick<Exit, "diskError" | "followsDiskError" | "peerError"> {
  if ("diskError" in failure) return { diskError: failure.diskError, followsDiskError: true };
  if ("what" in failure) return { peerError: { what: failure.what, isLastEvent } };
  return { peerError: { peer: failure.peer, what: `a connection to ${ctx.roleOf(failure.peer)} failed`, isLastEvent } };
}

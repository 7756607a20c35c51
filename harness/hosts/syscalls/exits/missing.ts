/** Remembers what a program has asked for that the simulated Linux lacks, and decides whether that explains its death. */

import { shortened } from "../../../text/data.ts";
import { orLive } from "../limit-error.ts";
import { AbsentFeatures } from "./absent.ts";

/** A program that has lived this long after a refusal does without the feature. */
const survivalMs = 1_000;
/** A program that gives up may still accept connections for this long. */
const reactionMs = 100;

/** How C libraries and Go word the errors that only a missing feature causes. */
const refusalMessage = /function not implemented|ENOSYS|operation not supported|EOPNOTSUPP|file too large/i;
/** Those, and the errors of a missing flag or option, which have other causes too. */
const anyRefusalMessage = new RegExp(`${refusalMessage.source}|not supported|invalid argument|EINVAL|ioctl|not available`, "i");

/** A thread that makes one of these calls after a refusal has gone on with its work. A runtime may poll while it gives up, so that is none. */
const continuingCalls = new Set("socket bind listen connect accept accept4 execve fork vfork wait4 waitid".split(" "));

export interface MissingOptions {
  /**
   * Called for the first refusal of each feature. `what`: such as "the system call fanotify_init". `isUse` is false for a probe: a request
   * that the program makes while it starts, or that real systems may refuse too.
   */
  readonly onUnsupported?: ((what: string, isUse?: boolean) => void) | undefined;
  /** The features that earlier starts of this program did without. It is added to. */
  readonly survived?: Set<string> | undefined;
}

/** Continues a sentence that begins with the name of the node. */
export function describeMissing(what: string, lastWords: string | undefined, canRunLive = true): string {
  const quote = lastWords === undefined || lastWords === "" ? "" : ` (${shortened(lastWords, 200)})`;
  const sentence = `has ended after it used ${what}, which the simulated machine does not have${quote}; turn off the feature that needs it`;
  return canRunLive ? orLive(sentence) : sentence;
}

export class MissingFeatures {
  readonly absent = new AbsentFeatures(survivalMs);
  /** What the program has asked for until this time, in ms, is not why it ends. */
  outlivedMs = Number.NEGATIVE_INFINITY;
  private readonly onUnsupported: MissingOptions["onUnsupported"];
  private readonly survived: Set<string>;
  /** When the program first asked for each. */
  private readonly askedAtMs = new Map<string, number>();
  private readonly absentPaths = new Set<string>();
  /** The latest refusal, unless the program has done without that feature. Its last words can blame it at any time. */
  private last: { readonly what: string; readonly atMs: number } | undefined;
  private listenedAtMs: number | undefined;
  private hasAccepted = false;
  /** The refusals after which their thread has not gone on. The thread is known once its call has returned. */
  private readonly unhandled = new Map<string, number | undefined>();

  constructor({ onUnsupported, survived = new Set() }: MissingOptions) {
    this.onUnsupported = onUnsupported;
    this.survived = survived;
  }

  /** `isProbe`: real systems may lack it too, so programs have a fallback. */
  record(what: string, nowMs: number, isProbe = false): void {
    if (this.listenedAtMs !== undefined || !this.survived.has(what)) this.last = { what, atMs: nowMs };
    this.unhandled.set(what, undefined);
    if (this.askedAtMs.has(what)) return;
    this.askedAtMs.set(what, nowMs);
    const hasStarted = this.hasAccepted || nowMs - (this.listenedAtMs ?? nowMs) >= survivalMs;
    this.onUnsupported?.(what, hasStarted && !isProbe && !this.survived.has(what));
  }

  /** Called after each system call. `name`: that of the call, if it has succeeded or waits. */
  onCall(tid: number, name: string | undefined, isCleanExit = false): void {
    if (this.unhandled.size === 0) return;
    for (const [what, owner] of this.unhandled) {
      if (owner === undefined) this.unhandled.set(what, tid);
      else if (owner === tid && (isCleanExit || continuingCalls.has(name ?? ""))) this.unhandled.delete(what);
    }
  }

  /** For a file that a real machine may have. Programs look for many such files, so it counts only if their last words name it. */
  recordAbsentPath(path: string): void {
    if (this.absentPaths.size < 10_000) this.absentPaths.add(path);
  }

  /** The program has begun to serve requests, so it does without everything that it has asked for so far. */
  onListen(nowMs: number): void {
    this.listenedAtMs = nowMs;
    for (const what of [...this.askedAtMs.keys(), ...this.absent.asked]) this.survived.add(what);
  }

  /** The program takes a new connection, so it is not about to end because of an earlier refusal. */
  onAccept(nowMs: number): void {
    this.hasAccepted = true;
    const untilMs = Math.max(nowMs - reactionMs, this.listenedAtMs ?? 0);
    for (const [what, atMs] of this.askedAtMs) if (atMs <= untilMs) this.survived.add(what);
    this.outlive(untilMs);
  }

  /** The program still served at this time, or was told to stop then. Nothing that it has asked for or printed before is why it ends. */
  outlive(untilMs: number): void {
    this.outlivedMs = Math.max(this.outlivedMs, untilMs);
    this.absent.forgetUntil(untilMs);
    if (this.last !== undefined && this.last.atMs <= untilMs) this.last = undefined;
    this.absentPaths.clear();
  }

  /** If a missing feature may have ended the program, a sentence without its subject that says so. `lastLines`: what it printed last. */
  explainDeath(nowMs: number, lastLines: readonly string[], canRunLive = true): string | undefined {
    const cause = this.causeOfDeath(nowMs, lastLines);
    const quote = lastLines.findLast((line) => refusalMessage.test(line)) ?? lastLines.find((line) => /\bpanic/.test(line));
    return cause && describeMissing(cause, quote ?? lastLines.at(-1), canRunLive);
  }

  private causeOfDeath(nowMs: number, lastLines: readonly string[]): string | undefined {
    const isQuoted = lastLines.some((line) => anyRefusalMessage.test(line));
    const isSuspect = (what: string): boolean => isQuoted || this.unhandled.has(what);
    const recent = [...this.askedAtMs].flatMap(([what, atMs]) =>
      nowMs - atMs < survivalMs && atMs > this.outlivedMs && isSuspect(what) ? what : [],
    );
    const suspects = [...recent, ...this.absent.causesOfDeath(nowMs, lastLines)].filter((what) => !this.survived.has(what));
    if (suspects.length > 0) return suspects.join(" and ");
    if (this.last !== undefined && lastLines.some((line) => refusalMessage.test(line))) return this.last.what;
    const complaints = lastLines.filter((line) => /no such file|not found|cannot open/i.test(line));
    const path = [...this.absentPaths].findLast((one) => complaints.some((line) => line.includes(one)));
    return path && `the file ${path}`;
  }
}

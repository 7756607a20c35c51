/** Notices that waiting for `ready` cannot help, long before the limit of the start. */

import type { Machine } from "../../machine/machine.ts";

/** A driver may wait between its attempts to connect, but seldom for this long, in virtual ms. */
const longestSilenceMs = 30_000;
/** A server may create its users after it has begun to listen, but seldom this much later, in virtual ms. */
const longestRefusalMs = 60_000;

/** One failed attempt to get ready. */
export interface Attempt {
  /** In virtual ms. */
  readonly atMs: number;
  /** The text of the error that `ready` has thrown by itself. After a timeout, it may still be waiting for its one request. */
  readonly thrown?: string | undefined;
  /** Whether that error has `isPermanent`, and no job is left that could cure it. */
  readonly isIncurable: boolean;
  /** A number that grows whenever the client connects or sends something. */
  readonly requests: number;
}

export class HopelessStart {
  private last: Attempt | undefined;
  private silentSinceMs = 0;
  private incurableSinceMs = 0;

  /** Gets each attempt in order. Returns why the start must end, once it must. */
  check(attempt: Attempt): string | undefined {
    const { atMs, thrown, isIncurable, requests } = attempt;
    const { last } = this;
    this.last = attempt;
    const isSame = thrown !== undefined && thrown === last?.thrown;
    if (!isSame || requests !== last.requests) this.silentSinceMs = atMs;
    if (!isSame || !isIncurable || !last.isIncurable) this.incurableSinceMs = atMs;
    if (atMs - this.silentSinceMs >= longestSilenceMs)
      return `for ${longestSilenceMs / 1_000} s, \`ready\` sent nothing and threw the same error, so waiting cannot help: ${thrown}`;
    if (atMs - this.incurableSinceMs >= longestRefusalMs)
      return `for ${longestRefusalMs / 1_000} s, \`ready\` threw the same error, which waiting cannot cure: ${thrown}`;
    return undefined;
  }
}

/** Whether it may be a set-up job that has yet to do its work: it listens on no port, and will run again within `withinMs`. */
export function isUnfinishedJob(machine: Machine, withinMs: number): boolean {
  const { isFinished, tcp, process, ctx, id } = machine;
  if (isFinished || tcp.ports.length > 0 || ctx.spares.includes(id)) return false;
  if (process === undefined || process.isDead || tcp.open > 0) return true;
  return (process.nextMs ?? Number.POSITIVE_INFINITY) <= withinMs;
}

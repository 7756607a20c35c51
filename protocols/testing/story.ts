/** Feeds the events of a cluster to one invariant, step by step. */

import type { ClusterView, Invariant, Monitor } from "../../harness/protocol.ts";

/** Of a protocol's invariants, the one of this name. */
export function named(invariants: readonly Invariant[], name: string): Invariant {
  const found = invariants.find((invariant) => invariant.name === name);
  if (found === undefined) throw new Error(`no invariant is called "${name}"`);
  return found;
}

export class Story {
  /** The sentences of the violations so far. */
  readonly violations: string[] = [];
  /** Their codes. */
  readonly codes: (string | undefined)[] = [];
  private readonly monitor: Monitor;
  private atMs = 0;
  private resumedAtMs = 0;

  constructor(invariant: Invariant, cluster: Partial<ClusterView>) {
    this.monitor = invariant.monitor({ nodes: [], spares: [], role: () => "server", ...cluster }, (sentence, code) => {
      this.violations.push(sentence);
      this.codes.push(code);
    });
  }

  at(ms: number): this {
    this.atMs = ms;
    return this;
  }
  fact(node: string, name: string, data: object = {}): this {
    this.monitor.facts?.[name]?.(data as never, { node, atMs: this.atMs });
    return this;
  }
  send(from: string, to: string, message: { readonly type: string; readonly [field: string]: unknown }): this {
    this.monitor.messages?.[message.type]?.(message as never, { from, to, atMs: this.atMs });
    return this;
  }
  /** `handler`: what the receiver does about the message. */
  receive(
    from: string,
    to: string,
    message: { readonly type: string; readonly [field: string]: unknown },
    handler: (story: this) => void = () => {},
  ): this {
    const { atMs } = this;
    const check = this.monitor.receives?.[message.type]?.(message as never, {
      from,
      to,
      atMs,
      elapsedMs: atMs,
      punctualMs: atMs - this.resumedAtMs,
    });
    handler(this);
    if (typeof check === "function") check();
    return this;
  }
  /** All nodes were paused until now. */
  resume(): this {
    this.resumedAtMs = this.atMs;
    return this;
  }
  /** `invokedAtMs`: when the client asked; default: now. */
  answer(client: string, op: object, output: unknown, invokedAtMs = this.atMs): this {
    this.monitor.onReturn?.({ client, request: `${client}#1`, op, outcome: "ok", output, invokedAtMs, atMs: this.atMs });
    return this;
  }
  reply(from: string, request: string): this {
    this.monitor.onReply?.({ request, result: null }, { from, to: "c1", atMs: this.atMs });
    return this;
  }
  goal(node: string, name: string): this {
    this.monitor.goals?.[name]?.({ node, atMs: this.atMs });
    return this;
  }
  crash(node: string): this {
    this.monitor.onCrash?.(node);
    return this;
  }
  restart(node: string): this {
    this.monitor.onRestart?.(node);
    return this;
  }
  wipe(node: string): this {
    this.monitor.onWipe?.(node);
    return this;
  }
  /** `away`: servers that stay down or cut off for good. */
  heal(...away: string[]): this {
    this.monitor.onHeal?.(this.atMs, new Set(away));
    return this;
  }
  end(): this {
    this.monitor.end?.(this.atMs);
    return this;
  }
  get awaits(): boolean {
    return this.monitor.awaits?.() ?? false;
  }
}

/** Records a history as it happens, in a test against a real system: requests and responses, in the order in which they occur. */

import { plainData } from "./plain-data.ts";

/** One line of a history, in Jepsen's words. A file of these, one JSON object a line, is what `seedquake check` reads. */
export interface HistoryEvent {
  readonly process: number;
  /** What the caller named the client. */
  readonly client?: string;
  readonly type: "invoke" | "ok" | "fail" | "info";
  readonly f: string;
  readonly key?: string;
  readonly value: unknown;
}

/** What a client asks: `{ f: "read" }`, `{ f: "write", key: "x", value: 7 }`, `{ f: "cas", value: [1, 2] }`. */
export interface Asked {
  readonly f: string;
  readonly key?: string;
  /** What goes in; null for what takes nothing. */
  readonly value?: unknown;
}

/** Thrown by an action that did not happen. After any other error its outcome is unknown. */
export class DidNotHappen extends Error {}

/** An operation that has not returned yet. Call exactly one of these, once. */
export interface OpenOperation {
  /** It happened. `value` is the response; without it, the value that was asked for. */
  ok(value?: unknown): void;
  /** It did not happen. */
  fail(): void;
  /** Its outcome is unknown: it may have happened, or happen later. */
  info(): void;
}

/**
 * Records what clients do, in the order in which it happens. The order of the calls is the real-time order, so no clock is needed.
 *
 * A client that does not know what became of an operation goes on under another process number, as Jepsen's clients do.
 */
export class HistoryRecorder {
  private readonly recorded: HistoryEvent[] = [];
  private readonly processes = new Map<string, number>();
  private readonly busy = new Map<string, string>();
  private readonly errors = new Map<string, string>();
  private next = 0;

  /** For each `f`, the first error that an action of `record` has thrown, as text. */
  get firstErrors(): ReadonlyMap<string, string> {
    return this.errors;
  }

  /** All events so far. */
  get events(): readonly HistoryEvent[] {
    return this.recorded;
  }

  /** The events as a file that `seedquake check` reads. */
  get jsonl(): string {
    return this.recorded.map((event) => `${JSON.stringify(event)}\n`).join("");
  }

  /** @throws Error when the client's last operation is still open */
  invoke(client: string, asked: Asked): OpenOperation {
    const open = this.busy.get(client);
    if (open !== undefined) {
      throw new Error(
        `${client} invokes "${asked.f}" while its "${open}" is open: a client can have only one pending operation; give each concurrent operation its own client`,
      );
    }
    const process = this.processOf(client);
    const { f, key } = asked;
    const value = plainData(asked.value ?? null);
    const line = { process, client, f, ...(key === undefined ? {} : { key }) };
    this.recorded.push({ ...line, type: "invoke", value });
    this.busy.set(client, f);
    let over = false;
    const end = (type: "ok" | "fail" | "info", response: unknown): void => {
      if (over) throw new Error(`the "${f}" of ${client} has already returned; an operation can complete only once`);
      over = true;
      this.recorded.push({ ...line, type, value: response });
      this.busy.delete(client);
      if (type === "info") this.processes.delete(client);
    };
    return {
      ok: (response) => end("ok", response === undefined ? value : plainData(response)),
      fail: () => end("fail", value),
      info: () => end("info", value),
    };
  }

  /**
   * Runs an action and records its outcome: the value of its promise is the response (undefined: the value that was asked for), a rejection with
   * DidNotHappen is a `fail`, any other an `info`. Its own promise is never rejected.
   */
  record(client: string, asked: Asked, action: () => PromiseLike<unknown>): Promise<void> {
    const operation = this.invoke(client, asked);
    return Promise.resolve()
      .then(action)
      .then(
        (response) => operation.ok(response),
        (error: unknown) => {
          if (error instanceof DidNotHappen) operation.fail();
          else operation.info();
          const hasText = error instanceof Error || typeof error === "string";
          if (hasText && !this.errors.has(asked.f)) this.errors.set(asked.f, String(error));
        },
      );
  }

  private processOf(client: string): number {
    const known = this.processes.get(client);
    if (known !== undefined) return known;
    this.processes.set(client, this.next);
    return this.next++;
  }
}

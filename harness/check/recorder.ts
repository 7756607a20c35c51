/** Records a history as it happens, in a test against a real system: requests and responses, in the order in which they occur. */

import { plainData } from "./plain-data.ts";

/**
 * One line of a history, in Jepsen's format. `seedquake check` reads a file of these events, with one JSON object on each line.
 */
export interface HistoryEvent {
  readonly process: number;
  /** The name that the caller gave the client. */
  readonly client?: string;
  readonly type: "invoke" | "ok" | "fail" | "info";
  readonly f: string;
  readonly key?: string;
  readonly value: unknown;
}

/** A client's request: `{ f: "read" }`, `{ f: "write", key: "x", value: 7 }`, `{ f: "cas", value: [1, 2] }`. */
export interface Asked {
  readonly f: string;
  readonly key?: string;
  /** The argument, or null for an operation that takes no argument. */
  readonly value?: unknown;
}

/** Thrown by an action that did not happen. After any other error its outcome is unknown. */
export class DidNotHappen extends Error {}

/** An operation that has not returned yet. Call exactly one of its methods, once. */
export interface OpenOperation {
  /** Records that the operation happened. `value` is the response; it defaults to the value of the request. */
  ok(value?: unknown): void;
  /** Records that the operation did not happen. */
  fail(): void;
  /** Records that the outcome is unknown: the operation may have happened, or may happen later. */
  info(): void;
}

/**
 * Records what clients do, in the order in which it happens. The order of the calls is the real-time order, so no clock is
 * needed.
 *
 * A client that does not know the outcome of an operation continues under another process number, as Jepsen's clients do.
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
   * Runs an action and records its outcome. The value of the action's promise is the response; if that is undefined, the value of
   * the request is used. A rejection with DidNotHappen is recorded as `fail`, and any other rejection as `info`. The promise that
   * `record` returns is never rejected.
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

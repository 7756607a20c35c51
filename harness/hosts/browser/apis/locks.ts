/** The Web Locks API. A lock is released when the promise of its callback settles, or when its page ends. */

import type { PageLoad } from "../page-load.ts";

type Mode = "exclusive" | "shared";

interface LockRequest {
  readonly name: string;
  readonly mode: Mode;
  readonly load: PageLoad;
  readonly clientId: string;
  /** These two are called in a task of the request's page. */
  onGranted(): void;
  onStolen(): void;
}

/** The locks of one origin in one profile. */
class LockTable {
  held: LockRequest[] = [];
  pending: LockRequest[] = [];
  clients = 0;

  isGrantable(request: LockRequest): boolean {
    const { name, mode } = request;
    const first = this.pending.find((other) => other.name === name) ?? request;
    return first === request && !this.held.some((other) => other.name === name && (mode !== "shared" || other.mode !== "shared"));
  }

  add(request: LockRequest, steals: boolean): void {
    const stolen = steals ? this.held.filter(({ name }) => name === request.name) : [];
    for (const { load, onStolen } of stolen) load.post("lock", onStolen, load.hopMs());
    if (steals) this.pending.unshift(request);
    else this.pending.push(request);
    this.remove((other) => stolen.includes(other));
  }

  /** Releases or withdraws some requests, and grants those that can now be granted. */
  remove(isChosen: (request: LockRequest) => boolean): void {
    this.held = this.held.filter((request) => !isChosen(request));
    this.pending = this.pending.filter((request) => !isChosen(request));
    for (const request of [...this.pending]) {
      if (!this.isGrantable(request)) continue;
      this.pending.splice(this.pending.indexOf(request), 1);
      this.held.push(request);
      request.load.post("lock", request.onGranted, request.load.hopMs());
    }
  }
}

class Lock {
  readonly name: string;
  readonly mode: Mode;

  constructor(name: string, mode: Mode) {
    this.name = name;
    this.mode = mode;
  }
}

interface LockOptions {
  readonly mode?: Mode;
  readonly ifAvailable?: boolean;
  readonly steal?: boolean;
  readonly signal?: AbortSignal;
}

type Callback = (lock: Lock | null) => unknown;

function checkRequest(name: string, { mode = "exclusive", ifAvailable, steal, signal }: LockOptions, callback: unknown): void {
  const prefix = "Failed to execute 'request' on 'LockManager':";
  const refuse = (reason: string): never => {
    throw new DOMException(`${prefix} ${reason}`, "NotSupportedError");
  };
  if (typeof callback !== "function") throw new TypeError(`${prefix} The callback is not a function.`);
  if (mode !== "exclusive" && mode !== "shared") throw new TypeError(`${prefix} '${String(mode)}' is not a valid LockMode.`);
  if (signal !== undefined && !(signal instanceof AbortSignal)) throw new TypeError(`${prefix} 'signal' is not an AbortSignal.`);
  if (name.startsWith("-")) refuse("Names cannot start with '-'.");
  if (steal && ifAvailable) refuse("The 'steal' and 'ifAvailable' options cannot be used together.");
  if (steal && mode !== "exclusive") refuse("The 'steal' option may only be used with 'exclusive' locks.");
  if (signal && (steal || ifAvailable)) refuse("The 'signal' option cannot be used with 'steal' or 'ifAvailable'.");
  signal?.throwIfAborted();
}

class LockManager {
  readonly #load: PageLoad;
  readonly #table: LockTable;
  readonly #clientId: string;

  constructor(load: PageLoad) {
    const table = load.profile.shared(load.url.origin, LockTable, () => new LockTable());
    this.#load = load;
    this.#table = table;
    this.#clientId = `${load.id}-${++table.clients}`;
    load.onEnd.push(() => table.remove((request) => request.load === load));
  }

  request(name: unknown, ...rest: unknown[]): Promise<unknown> {
    const [options, callback] = (rest.length > 1 ? [rest[0] ?? {}, rest[1]] : [{}, rest[0]]) as [LockOptions, Callback];
    return new Promise((resolve, reject) => {
      checkRequest(String(name), options, callback);
      this.#enqueue(String(name), options, callback, resolve, reject);
    });
  }

  query(): Promise<unknown> {
    const describe = ({ name, mode, clientId }: LockRequest): object => ({ name, mode, clientId });
    const snapshot = { held: this.#table.held.map(describe), pending: this.#table.pending.map(describe) };
    return new Promise((resolve) => this.#load.post("lock", () => resolve(snapshot), this.#load.hopMs()));
  }

  #enqueue(name: string, options: LockOptions, callback: Callback, resolve: Settle, reject: Settle): void {
    const [load, table] = [this.#load, this.#table];
    const { mode = "exclusive", signal } = options;
    const line = load.sourceLine();
    const release = (): void => table.remove((other) => other === request);
    const call = (lock: Lock | null): void => {
      const settle = (report: Settle) => (value: unknown) => {
        release();
        report(value);
      };
      new Promise((done) => done(callback(lock))).then(settle(resolve), settle(reject));
    };
    const abort = (): void => {
      release();
      reject(signal!.reason);
    };
    const request: LockRequest = {
      name,
      mode,
      load,
      clientId: this.#clientId,
      onGranted() {
        if (signal?.aborted) return;
        signal?.removeEventListener("abort", abort);
        const text = `gets the ${mode === "shared" ? "shared " : ""}lock ${JSON.stringify(name)}`;
        load.state("lock-grant", () => ({ text, line, subject: name }));
        call(new Lock(name, mode));
      },
      onStolen: () => reject(new DOMException("Lock broken by another request with the 'steal' option.", "AbortError")),
    };
    signal?.addEventListener("abort", abort);
    if (options.ifAvailable && !table.isGrantable(request)) load.post("lock", () => call(null), load.hopMs());
    else table.add(request, Boolean(options.steal));
  }
}

type Settle = (value: unknown) => void;

export const lockClasses = { Lock, LockManager };

export function createLocks(load: PageLoad): object {
  return new LockManager(load);
}

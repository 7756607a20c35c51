/** One database of a profile. Requests to open and delete it take turns, and a change of version waits for all connections. */

import { Connection, type Schema, type SharedDatabase } from "./connection.ts";
import { failure } from "./idl.ts";
import { StoreLocks } from "./locks.ts";
import { Request } from "./request.ts";
import type { Session } from "./session.ts";
import type { Transaction } from "./transaction.ts";

interface Opening {
  readonly request: Request;
  /** Null deletes the database. Undefined opens the version that it has. */
  readonly version: number | null | undefined;
  readonly line: string | undefined;
  stage: "queued" | "waiting" | "blocked" | "upgrading" | "done";
}

const absent = (): Schema => ({ version: 0, stores: new Map() });

export class Database implements SharedDatabase {
  readonly name: string;
  readonly locks = new StoreLocks<Transaction>();
  readonly isOverQuota: () => boolean;
  /** Its version is 0 while the database does not exist. */
  schema = absent();
  private readonly connections = new Set<Connection>();
  private readonly queue = new Set<Opening>();

  constructor(name: string, isOverQuota: () => boolean) {
    this.name = name;
    this.isOverQuota = isOverQuota;
  }

  /** Opens the database, or deletes it if `version` is null. */
  request(session: Session, version: Opening["version"]): Request {
    const request = new Request(session);
    this.queue.add({ request, version, line: session.tab.sourceLine(), stage: "queued" });
    this.advance(session);
    return request;
  }

  closed(connection: Connection): void {
    if (this.connections.delete(connection)) this.advance(connection.session);
  }

  /**
   * The tab has ended, as `reason` says. A deletion that it has asked for still takes place. As in Chromium, an upgrade that waits for other
   * connections keeps its place in the queue until they are closed, and is only then dropped.
   */
  abandon(session: Session, reason: string): void {
    const connections = [...this.connections].filter((connection) => connection.session === session);
    const transactions = connections.flatMap((connection) => [...connection.transactions]);
    // No abort may clear the way for a later commit.
    for (const transaction of transactions) transaction.hurry();
    for (const transaction of transactions) transaction.abandon(reason);
    for (const connection of connections) this.connections.delete(connection);
    for (const opening of this.queue) {
      const isWaiting = opening.stage === "waiting" || opening.stage === "blocked";
      if (opening.request.session === session && opening.version !== null && !isWaiting) this.queue.delete(opening);
    }
    this.advance(session);
  }

  /** `actor` is the tab that is running. */
  private advance(actor: Session): void {
    for (const opening of this.queue) {
      if (opening.stage !== "upgrading" && opening.stage !== "done") this.process(opening, actor);
      if (opening.stage !== "done") return;
      this.queue.delete(opening);
    }
  }

  private process(opening: Opening, actor: Session): void {
    const { request } = opening;
    const { session } = request;
    const oldVersion = this.schema.version;
    const { version = Math.max(oldVersion, 1) } = opening;
    if (version !== null && version < oldVersion) {
      const message = `The requested version (${version}) is less than the existing version (${oldVersion}).`;
      this.respond(opening, () => request.fail(failure("VersionError", message)));
    } else if (version === oldVersion) {
      const connection = this.connect(session);
      this.respond(opening, () => request.succeed(connection));
    } else if (this.connections.size > 0) {
      if (opening.stage === "queued") this.askToClose(opening, version);
    } else if (version === null) this.delete(opening, actor);
    else if (session.hasEnded) opening.stage = "done";
    else this.upgrade(opening, version);
  }

  private connect(session: Session): Connection {
    const connection = new Connection(session, this);
    this.connections.add(connection);
    return connection;
  }

  private respond(opening: Opening, settle: () => Event): void {
    const { request } = opening;
    opening.stage = "done";
    request.session.post(() => request.fire(settle()));
  }

  /** As in Chromium, the first connection that stays open causes the event `blocked`. One in a stopped tab causes none. */
  private askToClose(opening: Opening, newVersion: number | null): void {
    const { request } = opening;
    const versions = { oldVersion: this.schema.version, newVersion };
    opening.stage = "waiting";
    for (const connection of this.connections) {
      connection.session.post(() => {
        const wasClosing = connection.isClosePending;
        if (!wasClosing) connection.fire(new connection.session.VersionChangeEvent("versionchange", versions));
        const staysOpen = wasClosing ? this.connections.has(connection) : !connection.isClosePending;
        if (!staysOpen || opening.stage !== "waiting") return;
        opening.stage = "blocked";
        request.session.post(() => request.fire(new request.session.VersionChangeEvent("blocked", versions)));
      });
    }
  }

  private upgrade(opening: Opening, newVersion: number): void {
    const { request } = opening;
    const { session } = request;
    const oldVersion = this.schema.version;
    const connection = this.connect(session);
    opening.stage = "upgrading";
    const transaction: Transaction = connection.beginUpgrade(newVersion, opening.line, (notify) => {
      if (transaction.isAborted) connection.isClosePending = true;
      const message = transaction.isAborted
        ? "Version change transaction was aborted in upgradeneeded event handler."
        : "The connection was closed.";
      // First, so that the response precedes the results of requests that a listener of `complete` makes.
      this.respond(opening, () =>
        connection.isClosePending ? request.fail(failure("AbortError", message)) : request.succeed(connection),
      );
      notify();
      request.transaction = null;
      this.advance(session);
    });
    session.post(() => {
      request.succeed(connection);
      request.transaction = transaction;
      transaction.fireActive(request, new session.VersionChangeEvent("upgradeneeded", { oldVersion, newVersion }));
    });
  }

  private delete(opening: Opening, actor: Session): void {
    const { request, line } = opening;
    const { version: oldVersion, stores } = this.schema;
    this.schema = absent();
    if (oldVersion > 0) {
      const details = { stores: [...stores.keys()], line, abortReason: undefined, accesses: () => [] };
      actor.tab.note({ tab: request.session.tab.id, database: this.name, mode: "delete", hasWrites: true, ...details });
    }
    this.respond(opening, () => {
      request.succeed(undefined);
      return new request.session.VersionChangeEvent("success", { oldVersion, newVersion: null });
    });
  }
}

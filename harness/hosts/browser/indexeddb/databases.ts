/** IndexedDB for the tabs of one profile. The data outlives every tab; connections and open transactions end with theirs. */

import type { Tab, TabEnding } from "../tab.ts";
import { Bound } from "./bindings.ts";
import { Database } from "./database.ts";
import { toInteger, toText } from "./idl.ts";
import { addRangeFactories } from "./key-range.ts";
import { compare, toKey } from "./keys.ts";
import type { Request } from "./request.ts";
import { Session } from "./session.ts";

const abortReasons: Readonly<Record<TabEnding, string>> = {
  reload: "its tab was reloaded",
  close: "its tab was closed",
  kill: "its tab crashed",
  worker: "its worker ended",
};

export interface DatabaseOptions {
  /** While it returns true, a transaction that has put a record is aborted with a QuotaExceededError when it commits. */
  readonly isFull?: () => boolean;
}

export class ProfileDatabases {
  private readonly databases = new Map<string, Database>();
  private readonly sessions = new Map<Tab, Session>();
  private readonly isFull: () => boolean;

  constructor({ isFull = () => false }: DatabaseOptions = {}) {
    this.isFull = isFull;
  }

  /** Call it once for each load of a page, in a task of that tab. */
  globalsFor(tab: Tab): Record<string, unknown> {
    const session = new Session(tab);
    this.sessions.set(tab, session);
    addRangeFactories(session.classes);
    const factory = new Factory(session, this.databases, this.isFull);
    return { indexedDB: factory.object, IDBVersionChangeEvent: session.VersionChangeEvent, ...session.classes };
  }

  /**
   * Closes the connections of a tab that runs no more code. Its transactions are aborted, except those that have called commit() or
   * handled the result of their last request, and wait for no open transaction.
   */
  endTab(tab: Tab, how: TabEnding): void {
    const session = this.sessions.get(tab);
    if (session === undefined) return;
    this.sessions.delete(tab);
    session.hasEnded = true;
    for (const database of this.databases.values()) database.abandon(session, abortReasons[how]);
  }
}

/** IDBFactory, the class of `indexedDB`. */
class Factory extends Bound {
  private readonly session: Session;
  private readonly byName: Map<string, Database>;
  private readonly isFull: () => boolean;

  constructor(session: Session, byName: Map<string, Database>, isFull: () => boolean) {
    super(session.classes, "IDBFactory");
    this.session = session;
    this.byName = byName;
    this.isFull = isFull;
  }

  open(name: unknown, versionArgument?: unknown): Request {
    const version = versionArgument === undefined ? undefined : toInteger(versionArgument, Number.MAX_SAFE_INTEGER);
    if (version === 0) throw new TypeError("The version provided must not be 0.");
    return this.named(toText(name)).request(this.session, version);
  }

  deleteDatabase(name: unknown): Request {
    return this.named(toText(name)).request(this.session, null);
  }

  databases(): Promise<unknown> {
    const existing = [...this.byName.values()]
      .map(({ name, schema }) => ({ name, version: schema.version }))
      .filter(({ version }) => version > 0)
      .sort((a, b) => compare(a.name, b.name));
    return new Promise((resolve) => this.session.post(() => resolve(existing)));
  }

  cmp(first: unknown, second: unknown): number {
    return compare(toKey(first), toKey(second));
  }

  private named(name: string): Database {
    if (!this.byName.has(name)) this.byName.set(name, new Database(name, this.isFull));
    return this.byName.get(name)!;
  }
}

/** The databases of a test suite: starts their servers on demand, passes every connection through the gate, and saves and restores their contents. */

import { join } from "node:path";
import type { Duplex } from "node:stream";
import type { Contents } from "../../../hosts/common/store.ts";
import type { Inspector } from "../../../hosts/live/databases/database.ts";
import { liveDatabases } from "../../../hosts/live/databases/index.ts";
import { postgresClient } from "../../../hosts/live/databases/postgres/client.ts";
import { SessionPool } from "../../../hosts/live/databases/postgres/session-pool.ts";
import type { ServerStore } from "../../../hosts/live/databases/server-store.ts";
import type { DatabaseGate } from "../../../hosts/live/gate/gate.ts";
import { type OfferedDatabase, offerDatabase } from "../../../hosts/live/isolation/databases.ts";
import type { Endpoint } from "../../../hosts/live/isolation/endpoints.ts";
import type { Supervisor } from "../../../hosts/live/supervisor/supervisor.ts";
import type { DatabaseKind } from "../result.ts";
import { ClientConnection, parameterIn, readerRole } from "./client-connection.ts";
import { ScratchServer } from "./scratch-server.ts";

/** What one store covers: a database of PostgreSQL, or a whole server of another kind. */
export interface Database {
  /** Its name in the gate. */
  readonly id: string;
  readonly kind: DatabaseKind;
  readonly name: string | undefined;
  readonly inspector: Inspector;
  readonly store: ServerStore<Contents>;
  readonly connect: (from: string) => Duplex;
  readonly clients: Set<ClientConnection>;
  readonly sessions: SessionPool | undefined;
}

const isCopy = ({ id }: Database): boolean => id.startsWith("copy ");

/** Undefined for a database that could not be read. */
export type States = Map<Database, Contents | undefined>;

/**
 * Moves the databases with these ids to the front. Of two tables with one name, the first keeps that name in a snapshot, as it does in
 * the statements. The other may belong to an earlier test that has left its database open.
 */
export function putFirst(states: States, ids: readonly string[]): void {
  for (const [database, state] of [...states].filter(([{ id }]) => !ids.includes(id))) {
    states.delete(database);
    states.set(database, state);
  }
}

export class Databases {
  /** The kinds to which something has connected. */
  readonly used = new Set<DatabaseKind>();
  /** Why a database could last not be read or restored. */
  lastError = "";
  private readonly readers = new Set<string>();
  private readonly supervisor: Supervisor;
  private readonly gate: DatabaseGate;
  private readonly all = new Map<string, Database>();
  private readonly realPorts = new Map<DatabaseKind, number>();
  private readonly offered = new Map<string | number, OfferedDatabase>();
  private readonly scratch: ScratchServer;
  /** While a request is watched: the states that a database joins when it gets its first connection. */
  private watched: States[] | undefined;
  /** The scratch copies to which new connections go instead. */
  private readonly copies = new Map<Database, Database>();
  private onlyDatabase: Database | undefined;

  constructor(supervisor: Supervisor, gate: DatabaseGate) {
    this.supervisor = supervisor;
    this.gate = gate;
    this.scratch = new ScratchServer(supervisor);
  }

  /** Takes a free port for the scratch copy of PostgreSQL. */
  useScratchPort(port: number): void {
    this.scratch.port = port;
  }

  /** Listens for clients at these endpoints and at a free port, which it returns. `real`: a free port for the server itself. */
  async offer(kind: DatabaseKind, real: number, endpoints: readonly Endpoint[]): Promise<number> {
    this.realPorts.set(kind, real);
    const destination = (): Duplex => new ClientConnection((client, first) => this.accept(kind, client, first), kind === "mysql");
    const kept = join(this.supervisor.folder, "templates");
    const offered = await offerDatabase(this.supervisor, {
      service: kind,
      real,
      kept,
      endpoints,
      destination: () => destination,
    });
    for (const name of [kind, offered.port, ...endpoints.map((one) => ("path" in one ? one.path : one.port))])
      this.offered.set(name, offered);
    return offered.port;
  }

  /** Starts a server, which is named by its kind, a port or the path of a socket. If that fails, the first connection reports it. */
  async start(name: string | number): Promise<void> {
    await this.offered
      .get(name)
      ?.start()
      .catch(() => {});
  }

  /** Whether a client has begun to log in, and has not reached the gate yet. */
  isAccepting(): boolean {
    const clients = [...this.all.values()].flatMap((database) => [...database.clients]);
    return clients.some(({ far, destroyed }) => far === undefined && !destroyed) || this.supervisor.links.isRewriting();
  }

  /** A statement has changed the schema or the roles, so a scratch copy is out of date. */
  schemaChanged(): void {
    if (this.copies.size > 0) return;
    this.scratch.isStale = true;
    // One without clients may have been dropped and created again, and its inspector would not know.
    for (const database of this.watched === undefined ? this.all.values() : [])
      if (database.kind === "postgres" && database.clients.size === 0) this.forget(database);
  }

  /** Reads all databases that are in use, including the rows that a test has not committed where `seesUncommitted`. */
  async watch(seesUncommitted: boolean): Promise<States> {
    const states: States = new Map();
    this.watched = [states];
    for (const database of this.all.values()) {
      if (!this.isInUse(database)) continue;
      if (database.kind === "postgres" && this.writersOf(database).length === 0)
        for (const client of database.clients) await client.checkForWrites();
      const writer = seesUncommitted && database.kind === "postgres" ? this.writersOf(database)[0] : undefined;
      const read = writer === undefined ? database.store.read() : this.allowReading(writer.user!).then(() => writer.store.read());
      states.set(database, await read.catch(this.recordError));
    }
    return states;
  }

  /** The databases of `states` in which a connection has written without committing. */
  uncommittedIn(states: States): Database[] {
    return [...states.keys()].filter((database) => this.writersOf(database).length > 0);
  }

  /**
   * From now on, new connections to this database of PostgreSQL go to a scratch copy, which is also what is read and restored. With
   * `takesAll`, so do those to any other database, since an app outside its tests names another one. Returns whether the scratch server has
   * been restarted.
   */
  async useCopyOf(database: Database, takesAll: boolean): Promise<boolean> {
    const isNew = await this.scratch.update(this.realPorts.get("postgres")!);
    for (const copy of isNew ? this.all.values() : []) if (isCopy(copy)) this.forget(copy);
    this.copies.set(database, this.databaseOf("postgres", database.name, true));
    if (takesAll) this.onlyDatabase = database;
    return isNew;
  }

  /** The current contents of the databases of `like`. With `isKept`, databases that come into use later join the result. */
  async read(like: States, isKept = false): Promise<States> {
    const states: States = new Map();
    if (isKept) this.watched?.push(states);
    for (const database of like.keys()) states.set(database, await this.storeOf(database).read().catch(this.recordError));
    return states;
  }

  async restore(states: States): Promise<boolean> {
    let isRestored = true;
    this.lastError = "a definition or a very large table has changed";
    for (const [database, state] of states)
      if (state === undefined || !(await this.storeOf(database).restore(state).catch(this.recordError))) isRestored = false;
    return isRestored;
  }

  async shiftSequences(states: States, factor: number): Promise<void> {
    for (const database of states.keys())
      await this.storeOf(database)
        .shiftSequences?.(factor)
        .catch(() => {});
  }

  /** For attempts in forks, whose requests each open a connection. */
  reuseSessions(): void {
    for (const { sessions } of this.all.values()) sessions?.open();
  }

  /** Ends `watch`, `useCopyOf` and `reuseSessions`. */
  release(): void {
    for (const database of this.all.values()) if (!isCopy(database)) database.sessions?.close();
    this.watched = undefined;
    this.copies.clear();
    this.onlyDatabase = undefined;
    for (const database of this.all.values()) this.disconnectIfUnused(database);
  }

  private readonly recordError = (error: unknown): undefined => {
    this.lastError = error instanceof Error ? error.message : String(error);
    return undefined;
  };

  /** Lets this user take on the reader's role. A member of that role gains nothing until it does. */
  private async allowReading(user: string): Promise<void> {
    if (this.readers.has(user)) return;
    const client = postgresClient(this.realPorts.get("postgres")!);
    const create = this.readers.size === 0 ? `CREATE ROLE ${readerRole} SUPERUSER;` : "";
    await client.query(`${create} GRANT ${readerRole} TO "${user.replaceAll('"', '""')}"`).finally(() => client.close());
    this.readers.add(user);
  }

  private forget({ id, inspector, sessions }: Database): void {
    inspector.close();
    sessions?.close();
    this.all.delete(id);
  }

  private storeOf(database: Database): ServerStore<Contents> {
    return (this.copies.get(database) ?? database).store;
  }

  private isInUse(database: Database): boolean {
    return !isCopy(database) && (database.kind !== "postgres" || database.clients.size > 0);
  }

  private writersOf({ clients }: Database): ClientConnection[] {
    return [...clients].filter(({ far, hasWritten }) => hasWritten || this.gate.hasUncommittedWrites(far));
  }

  /** A connection of ours would keep the tests from dropping or copying the database. They cannot reach a scratch copy. */
  private disconnectIfUnused(database: Database): void {
    if (!isCopy(database) && !this.isInUse(database) && this.watched === undefined) database.inspector.close();
  }

  private async accept(kind: DatabaseKind, client: ClientConnection, first: Buffer): Promise<Duplex> {
    this.used.add(kind);
    this.gate.connecting();
    const name = kind === "postgres" ? parameterIn(first, "database") : undefined;
    if (name !== undefined) [client.user, client.redirectedTo] = [parameterIn(first, "user"), this.onlyDatabase?.name];
    const wanted = this.databaseOf(kind, kind === "postgres" ? (client.redirectedTo ?? name ?? "postgres") : undefined, false);
    const database = this.copies.get(wanted) ?? wanted;
    database.clients.add(client);
    const forgetClient = (): void => {
      database.clients.delete(client);
      this.disconnectIfUnused(database);
    };
    client.once("close", forgetClient);
    const { watched } = this;
    if (watched?.[0]?.has(wanted) === false) {
      const state = await wanted.store.read().catch(this.recordError);
      for (const states of watched) if (!states.has(wanted)) states.set(wanted, state);
    }
    if (watched !== undefined) await database.inspector.refresh?.().catch(() => {});
    // An idle client does not notice that the server has ended its connection, as DROP DATABASE WITH (FORCE) does.
    return database.connect("app").once("end", forgetClient).once("close", forgetClient);
  }

  private databaseOf(kind: DatabaseKind, name: string | undefined, isOnScratch: boolean): Database {
    const id = `${isOnScratch ? "copy " : ""}${kind}${name === undefined ? "" : ` ${name}`}`;
    const known = this.all.get(id);
    if (known !== undefined) return known;
    const port = isOnScratch ? this.scratch.port : this.realPorts.get(kind)!;
    const inspector = liveDatabases[kind]!.inspect(port, name);
    const clients = new Set<ClientConnection>();
    const sessions = kind === "postgres" ? new SessionPool(port) : undefined;
    const connect = this.gate.add(id, sessions === undefined ? port : () => sessions.connect(), {
      converse: () => inspector.converse(),
      query: (query) => inspector.query(query),
      blockedSessions: async () => (await inspector.blockedSessions?.()) ?? [],
      // The tests may have dropped it.
      refresh: async () => (clients.size > 0 ? inspector.refresh?.() : undefined),
    });
    const database = { id, kind, name, inspector, store: inspector.store, connect, clients, sessions };
    this.all.set(id, database);
    return database;
  }
}

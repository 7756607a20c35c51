/** A Redis server that is independent of any network and disk. It is given bytes and the current time, and produces replies. */

import { type Args, type Call, type Command, type Peer, RedisSession, type Shared, Wait } from "./call.ts";
import { lookUp, nameOf } from "./commands/table.ts";
import { discard } from "./commands/transactions.ts";
import { RedisDatabase } from "./database.ts";
import { CommandError, refuse, refuseAs } from "./errors.ts";
import { encode, error, ProtocolError, type Reply, status } from "./resp.ts";

/** A command that has run, or has begun to wait. A transaction or a script is one, with all its keys. */
export interface Statement {
  readonly session: RedisSession;
  readonly request: readonly string[];
  readonly keys: readonly string[];
  /** Undefined while it waits. */
  readonly reply: Reply | undefined;
  /** What it has written, as in a `LogEntry` after the time. */
  readonly writes: readonly string[];
}

/**
 * The writes of one command, transaction or script: the time, then for each write its database, its number of words, and the words.
 * The append-only file and the stream to a replica are lists of these.
 */
export type LogEntry = readonly string[];

export interface RedisHost {
  /** The machine's clock, in whole ms. */
  now(): number;
  /** A whole number below `limit`. */
  draw(limit: number): number;
  /** Returns a function that cancels the call. */
  after(ms: number, run: () => void): () => void;
  /** Called before anybody hears of these writes. */
  logged(entry: LogEntry): void;
  stated(statement: Statement): void;
}

interface Blocked {
  readonly wait: Wait;
  readonly request: readonly string[];
  readonly cancel: (() => void) | undefined;
}

const neverQueued = new Set(["exec", "discard", "multi", "watch", "quit", "reset"]);
const forSubscribers = /^(?:[ps]?(?:un)?subscribe|ping|quit|reset)$/;
/** The commands that Redis allows while it loads its data. */
const whileLoading =
  /^(?:[ps]?(?:un)?subscribe|s?publish|(?:client|command|config|pubsub)(?:\|.*)?|auth|discard|echo|exec|hello|info|multi|quit|reset|role|select|time|(?:un)?watch)$/;
const newPrimary = { address: "replica", isUp: true };
const nobody: Peer = { name: "", address: "", send() {}, close() {} };

function replyTo(thrown: unknown): Reply {
  if (thrown instanceof CommandError) return error(thrown.message);
  throw thrown;
}

export class RedisServer implements Shared {
  readonly databases: readonly RedisDatabase[];
  readonly sessions = new Set<RedisSession>();
  readonly scripts = new Map<string, string>();
  readonly replicas = new Set<{ readonly address: string; readonly offset: number }>();
  readonly settings: Readonly<Record<string, string>>;
  readonly startedMs: number;
  primary: Shared["primary"];
  isLoading = false;
  /** Whether new sessions reach a former primary. */
  isDemoted = false;
  offset = 0;
  private readonly around: RedisHost;
  /** In the order in which they began to wait. */
  private readonly blocked = new Map<RedisSession, Blocked>();
  /** Changed keys, in the form of `watched`. */
  private readonly ready = new Set<string>();
  private readonly keys = new Set<string>();
  private writes: string[] = [];
  private changes = 0;
  private connections = 0;
  private now: number;
  private isReplay = false;

  constructor(around: RedisHost, settings: Readonly<Record<string, string>> = {}) {
    this.around = around;
    this.settings = {
      databases: "16",
      maxmemory: "0",
      "maxmemory-policy": "noeviction",
      "notify-keyspace-events": "",
      ...settings,
    };
    this.now = this.startedMs = around.now();
    const observer = {
      looked: (key: string) => void this.keys.add(key),
      changed: (db: RedisDatabase, key: string) => this.changed(`${db.index} ${key}`),
      hides: (ms: bigint) => !this.isReplay && ms < this.now,
    };
    this.databases = Array.from({ length: 16 }, (_, index) => new RedisDatabase(index, observer));
  }

  connect(peer: Peer): RedisSession {
    const session = new RedisSession(++this.connections, peer, this.around.now());
    session.isDemoted = this.isDemoted;
    this.sessions.add(session);
    return session;
  }

  /** As REPLICAOF does, for the current sessions: they can only read, and those that are blocked get an error and are closed. */
  demote(): void {
    this.isDemoted = true;
    for (const session of this.sessions) session.isDemoted = true;
    this.keys.clear();
    for (const session of [...this.blocked.keys()]) {
      this.unblock(
        session,
        error("UNBLOCKED force unblock from blocking operation, instance state changed (master -> replica?)"),
      );
      session.isClosing = true;
    }
    this.work();
  }

  disconnect(session: RedisSession): void {
    this.blocked.get(session)?.cancel?.();
    this.blocked.delete(session);
    this.sessions.delete(session);
  }

  /** @throws NotModelled */
  receive(session: RedisSession, bytes: string): void {
    session.reader.add(bytes);
    this.work();
  }

  /** Applies an entry of a log at the time at which it was written, which gives the same expiries and stream ids. */
  apply(entry: LogEntry): void {
    const session = new RedisSession(0, nobody, 0);
    [this.isReplay, this.now] = [true, Number(entry[0])];
    for (let at = 1; at < entry.length; at += 2 + Number(entry[at + 1])) {
      session.db = Number(entry[at]);
      this.runInside(session, entry.slice(at + 2, at + 2 + Number(entry[at + 1])));
    }
    [this.isReplay, this.writes] = [false, []];
    this.offset++;
  }

  /** Serves the clients that can go on, and sends all responses. Call it too when a replica has acknowledged or a log was applied. */
  work(): void {
    this.begin();
    for (const [session, { wait }] of this.blocked) if (wait.keys.length === 0) this.retry(session, "");
    for (let isBusy = true; isBusy;) {
      this.serveBlocked();
      isBusy = false;
      for (const session of this.sessions) while (this.serveNext(session)) isBusy = true;
    }
    for (const session of this.sessions) {
      const { output } = session;
      session.output = "";
      if (output !== "") session.peer.send(output);
      if (!session.isClosing) continue;
      this.disconnect(session);
      session.peer.close();
    }
  }

  draw(limit: number): number {
    return this.around.draw(limit);
  }

  lookUp(request: readonly string[]): Command {
    const command = lookUp(request);
    if (command.writes && this.primary && !this.isReplay) refuseAs("READONLY You can't write against a read only replica.");
    return command;
  }

  runInside(session: RedisSession, request: readonly string[]): Reply {
    const result = this.run(session, request);
    return result instanceof Wait ? result.otherwise(true) : result;
  }

  isBlocked(session: RedisSession): boolean {
    return this.blocked.has(session);
  }

  unblock(session: RedisSession, reply?: Reply): void {
    const { wait, request, cancel } = this.blocked.get(session)!;
    cancel?.();
    this.blocked.delete(session);
    this.finish(session, request, reply === undefined ? wait.otherwise(false) : reply);
  }

  private changed(place: string): void {
    this.changes++;
    if (this.blocked.size > 0) this.ready.add(place);
    for (const session of this.sessions) if (session.watched.has(place)) session.hasWatchedChanged = true;
  }

  /** Reads the clock and deletes what has expired. A replica leaves the deleting to its primary. */
  private begin(): void {
    this.now = this.around.now();
    for (const db of this.primary ? [] : this.databases) {
      for (let next = db.nextExpiry; next !== undefined && next[0] < this.now; next = db.nextExpiry) {
        db.delete(next[1]);
        this.writes.push(String(db.index), "2", "del", next[1]);
      }
    }
    this.commit();
    this.keys.clear();
  }

  private commit(): void {
    if (this.writes.length === 0) return;
    this.offset++;
    this.around.logged([String(this.now), ...this.writes.splice(0)]);
  }

  private serveNext(session: RedisSession): boolean {
    if (session.isClosing || this.blocked.has(session)) return false;
    let request: string[] | undefined;
    try {
      request = session.reader.next();
    } catch (thrown) {
      if (!(thrown instanceof ProtocolError)) throw thrown;
      session.output += encode(error(`ERR Protocol error: ${thrown.message}`));
      session.isClosing = true;
    }
    if (request === undefined) return false;
    this.keys.clear();
    // The old and the new primary have the same data, so one server plays both.
    const { primary } = this;
    if (session.isDemoted) this.primary = newPrimary;
    this.serve(session, request);
    this.primary = primary;
    this.serveBlocked();
    return true;
  }

  private serve(session: RedisSession, request: string[]): void {
    const name = nameOf(request);
    let command: Command;
    try {
      command = this.lookUp(request);
      // A transaction is refused as a whole if the server has become a replica since its writes were queued.
      if (name === "exec") for (const queued of session.queued ?? []) this.lookUp(queued);
      if (this.isLoading && !whileLoading.test(name)) refuseAs("LOADING Redis is loading the dataset in memory");
      if (session.isSubscribed && session.protocol === 2 && !forSubscribers.test(name)) {
        refuse(
          `Can't execute '${name}': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context`,
        );
      }
    } catch (thrown) {
      let reply = replyTo(thrown);
      session.isAborted = session.queued !== undefined;
      if (name === "exec") {
        discard(session);
        reply = error(`EXECABORT Transaction discarded because of: ${(thrown as Error).message.replace(/^ERR /, "")}`);
      }
      // Clients greet with subcommands of later releases, and expect a refusal.
      this.finish(session, request, reply, name.startsWith("client|"));
      return;
    }
    session.lastCommand = name;
    if (session.queued !== undefined && !neverQueued.has(name)) {
      session.queued.push(request);
      session.output += encode(status("QUEUED"));
      return;
    }
    const result = this.run(session, request);
    if (!(result instanceof Wait)) {
      this.finish(session, request, result, command.isQuiet);
      return;
    }
    const timeOut = (): void => {
      this.keys.clear();
      this.unblock(session);
      this.work();
    };
    const cancel = result.timeoutMs > 0 ? this.around.after(result.timeoutMs, timeOut) : undefined;
    this.blocked.set(session, { wait: result, request, cancel });
    this.around.stated({ session, request, keys: result.keys, reply: undefined, writes: [] });
  }

  private finish(session: RedisSession, request: readonly string[], reply: Reply, isQuiet = false): void {
    const writes = [...this.writes];
    this.commit();
    session.offset = this.offset;
    session.output += encode(reply, session.protocol);
    if (!isQuiet) this.around.stated({ session, request, keys: [...this.keys], reply, writes });
  }

  private run(session: RedisSession, request: readonly string[]): Reply | Wait {
    const [name, { now, isReplay, changes }] = [nameOf(request), this];
    const call: Call = { name, db: this.databases[session.db]!, now, session, server: this, isReplay };
    try {
      const command = this.lookUp(request);
      const result = command.run(call, request.slice(name.includes("|") ? 2 : 1) as readonly string[] as Args);
      const logged = call.logAs ?? (command.writes && this.changes > changes ? request : undefined);
      if (logged !== undefined)
        for (const word of [String(call.db.index), String(logged.length), ...logged]) this.writes.push(word);
      return result;
    } catch (thrown) {
      return replyTo(thrown);
    }
  }

  private serveBlocked(): void {
    for (const place of this.ready) {
      this.ready.delete(place);
      for (const [session, { wait }] of this.blocked) {
        const key = wait.keys.find((one) => `${session.db} ${one}` === place);
        if (key === undefined) continue;
        if (wait.type === undefined || this.databases[session.db]!.find(key)?.type === wait.type) this.retry(session, key);
      }
    }
  }

  private retry(session: RedisSession, key: string): void {
    this.keys.clear();
    let result: Reply | Wait;
    try {
      result = this.run(session, this.blocked.get(session)!.wait.again(key));
    } catch (thrown) {
      result = replyTo(thrown);
    }
    if (!(result instanceof Wait)) this.unblock(session, result);
  }
}

/** The type of a Redis command, and the context that it runs in. */

import type { RedisDatabase } from "./database.ts";
import { type Protocol, type Reply, RequestReader } from "./resp.ts";
import type { Type } from "./values.ts";

/** The release of Redis whose responses we give. */
export const version = "7.0.15";

export type ChannelKind = "channel" | "pattern" | "shard";

/** The far end of a connection. */
export interface Peer {
  /** The client's node, for stories. */
  readonly name: string;
  /** Its address and port. */
  readonly address: string;
  send(bytes: string): void;
  close(): void;
}

/** The server's side of one connection. */
export class RedisSession {
  readonly id: number;
  readonly peer: Peer;
  readonly openedMs: number;
  readonly reader = new RequestReader();
  output = "";
  isClosing = false;
  /** It is connected to a former primary, which is now a replica. */
  isDemoted = false;
  protocol: Protocol = 2;
  db = 0;
  name = "";
  lastCommand = "NULL";
  /** The commands since MULTI. */
  queued: string[][] | undefined;
  /** True once a command after MULTI was refused. */
  isAborted = false;
  /** Watched keys, each after the number of its database and a space. */
  readonly watched = new Set<string>();
  hasWatchedChanged = false;
  readonly subscriptions: Readonly<Record<ChannelKind, Set<string>>> = {
    channel: new Set(),
    pattern: new Set(),
    shard: new Set(),
  };
  /** The length of the log after its last command, which is what WAIT waits for. */
  offset = 0;

  constructor(id: number, peer: Peer, nowMs: number) {
    this.id = id;
    this.peer = peer;
    this.openedMs = nowMs;
  }

  get isSubscribed(): boolean {
    const { channel, pattern, shard } = this.subscriptions;
    return channel.size + pattern.size + shard.size > 0;
  }
}

/** The server, as commands see it. */
export interface Shared {
  readonly databases: readonly RedisDatabase[];
  readonly sessions: ReadonlySet<RedisSession>;
  /** The sources of the loaded scripts, by SHA-1. */
  readonly scripts: Map<string, string>;
  readonly settings: Readonly<Record<string, string>>;
  readonly startedMs: number;
  /** The length of the log. */
  readonly offset: number;
  /** True while the data is read from the disk. */
  readonly isLoading: boolean;
  /** Set on a replica. */
  readonly primary: { readonly address: string; readonly isUp: boolean } | undefined;
  /** The connected replicas, with the length of the log that each has acknowledged. */
  readonly replicas: ReadonlySet<{ readonly address: string; readonly offset: number }>;
  /** A whole number below `limit`. */
  draw(limit: number): number;
  /** @throws CommandError if there is no such command, or it takes another number of arguments. */
  lookUp(request: readonly string[]): Command;
  /** Runs a command of a transaction or a script, where nothing waits. An error is a reply too. */
  runInside(session: RedisSession, request: readonly string[]): Reply;
  isBlocked(session: RedisSession): boolean;
  /** Ends a wait with this reply, or as its time-out would. */
  unblock(session: RedisSession, reply?: Reply): void;
}

export interface Call {
  readonly name: string;
  readonly db: RedisDatabase;
  /** The machine's clock, in ms. It stands still during a command, a transaction or a script. */
  readonly now: number;
  readonly session: RedisSession;
  readonly server: Shared;
  /** True while the log is applied. Nothing expires then, as the log has its own deletions. */
  readonly isReplay: boolean;
  /** Set to put this request into the log, though no key has changed or the client sent another. */
  logAs?: readonly string[];
}

/** What a blocking command returns when it has nothing to give yet. */
export class Wait {
  declare readonly keys: readonly string[];
  /** The type of value that ends the wait. Without one, every change of a key is tried. */
  declare readonly type?: Type;
  /** 0 waits for ever. */
  declare readonly timeoutMs: number;
  /** The request to try when this key has changed. */
  declare readonly again: (key: string) => readonly string[];
  /** The reply when the time is over, or at once in a transaction or a script. */
  declare readonly otherwise: (isAtOnce: boolean) => Reply;

  constructor(wait: Wait) {
    Object.assign(this, wait);
  }
}

/** The arguments after the command's name. The arity says how many of them are there. */
export type Args = readonly [string, string, string, string, string, ...string[]];

export type Run = (call: Call, args: Args) => Reply | Wait;

export interface Command {
  /** As in Redis: the number of words with the name, or minus the least number. */
  readonly arity: number;
  readonly run: Run;
  readonly writes?: boolean;
  readonly isBarredFromScripts?: boolean;
  /** Greetings and the like, which stories leave out. */
  readonly isQuiet?: boolean;
}

/** By name in lower case. A subcommand is `client|id`. */
export type Commands = Readonly<Record<string, Command>>;

export const reads = (arity: number, run: Run): Command => ({ arity, run });
export const writes = (arity: number, run: Run): Command => ({ arity, run, writes: true });
export const controls = (arity: number, run: Run): Command => ({ arity, run, isBarredFromScripts: true });
export const quiet = (command: Command): Command => ({ ...command, isQuiet: true });

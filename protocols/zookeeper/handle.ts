/**
 * The client library: keeps a connection to some server and the session alive, and sends one call at a time. It never decides by itself
 * that the session has expired: only a server can tell, when the client connects again.
 */

import type { ClientContext, Ms, NodeId, Options } from "../../harness/protocol.ts";
import type { Answer, Closed, Connected, ConnectionId, FromClient, FromServer, Op, WatchedEvent } from "./client-messages.ts";
import type { KeeperError } from "./recipe.ts";
import type { Path, SessionId } from "./tree.ts";
import { noZxid, type Zxid } from "./zxid.ts";

/** Callbacks for the user of a handle. */
export interface HandleUser {
  handleAnswer(answer: Answer): void;
  /** The call in progress is lost, or the session with everything that belongs to it. */
  handleError(code: KeeperError["code"]): void;
  handleWatchEvent(path: Path): void;
}

interface CurrentCall {
  readonly cxid: number;
  readonly op: Op;
  /** When it was sent first; undefined while it waits for a connection. */
  sentMs: Ms | undefined;
}

export class Handle {
  protected readonly ctx: ClientContext<FromClient>;
  private readonly user: HandleUser;
  private readonly tryMs: Ms;
  protected readonly timeoutMs: Ms;

  session: SessionId | null = null;
  private server: NodeId | undefined;
  private attempt = 0;
  private attemptMs: Ms = 0;
  protected connection: ConnectionId | undefined;
  protected heardMs: Ms = 0;
  /** The newest event received over this connection. */
  private heard = 0;
  /** The newest state that this client has seen. */
  lastZxid: Zxid = noZxid;
  /** What each watched znode was like when the watch was set. */
  private readonly watches = new Map<Path, Zxid>();
  /** The newest event of each znode over this connection. */
  private readonly lastEvents = new Map<Path, number>();
  private cxid = 0;
  private current: CurrentCall | undefined;

  constructor(ctx: ClientContext<FromClient>, options: Options, user: HandleUser) {
    this.ctx = ctx;
    this.user = user;
    this.tryMs = Number(options["try"]);
    this.timeoutMs = Number(options["session-timeout"]);
  }

  /** Opens a session if there is none. */
  call(op: Op): void {
    this.cxid += 1;
    this.current = { cxid: this.cxid, op, sentMs: undefined };
    if (this.connection !== undefined) this.sendCall();
    else if (this.server === undefined) this.connect();
  }

  /** Numbers grow with the client's requests, also across its crashes: a late answer to an earlier incarnation is recognised. */
  begin(serial: number): void {
    this.attempt = Math.max(this.attempt, serial * 1_000);
  }

  // ---- Connecting -----------------------------------------------------------------------------------------------

  private connect(): void {
    const servers = this.ctx.nodes("server");
    const others = servers.filter((id) => id !== this.server);
    this.server = this.ctx.random.pick(others.length === 0 ? servers : others);
    this.connection = undefined;
    this.attempt += 1;
    this.attemptMs = this.ctx.elapsed();
    const watches = [...this.watches].map(([path, mzxid]) => ({ path, mzxid }));
    const { attempt } = this;
    const session = this.sessionToResume();
    this.ctx.send(this.server, { type: "connect", attempt, session, seen: this.seen(), watches });
    this.ctx.setTimer("beat", this.tryMs);
  }

  /** The one that it has, for as long as no server calls it expired. */
  protected sessionToResume(): SessionId | null {
    return this.session;
  }

  /** A server must have come this far to serve the client. */
  protected seen(): Zxid {
    return this.lastZxid;
  }

  private onConnected({ attempt, connection, session }: Connected): void {
    if (attempt !== this.attempt || this.connection !== undefined) return;
    this.connection = connection;
    this.heardMs = this.ctx.elapsed();
    this.heard = 0;
    this.lastEvents.clear();
    if (this.session !== null) this.ctx.sometimes("session moved to another server");
    this.session = session;
    if (this.current !== undefined) this.sendCall();
  }

  private onClosed({ attempt, connection, expired }: Closed): void {
    if (connection === undefined ? attempt !== this.attempt || this.connection !== undefined : connection !== this.connection)
      return;
    if (expired) this.onExpired();
    else if (connection === undefined) this.ctx.setTimer("beat", this.tryMs / 4);
    else this.onConnectionLoss();
  }

  /** What was sent is not sent again: the user decides. */
  private onConnectionLoss(): void {
    const isLost = this.current?.sentMs !== undefined;
    if (isLost) this.current = undefined;
    this.connect();
    if (isLost) this.user.handleError("ConnectionLoss");
  }

  /** The next call opens a new session. */
  private onExpired(): void {
    this.ctx.fact("expired", { session: this.session });
    this.session = null;
    this.connection = undefined;
    this.server = undefined;
    this.current = undefined;
    this.watches.clear();
    this.ctx.cancelTimer("beat");
    this.user.handleError("SessionExpired");
  }

  // ---- Connected ------------------------------------------------------------------------------------------------

  private sendCall(): void {
    const current = this.current!;
    current.sentMs ??= this.ctx.elapsed();
    const { cxid, op } = current;
    this.ctx.send(this.server!, { type: "call", connection: this.connection!, cxid, op, heard: this.heard });
    this.ctx.setTimer("beat", this.tryMs);
  }

  onMessage(message: FromServer): void {
    if (message.type === "connected") this.onConnected(message);
    else if (message.type === "closed") this.onClosed(message);
    else if (message.connection === this.connection) {
      this.heardMs = this.ctx.elapsed();
      for (const event of message.events) this.onEvent(event);
      if (message.type === "answer") this.onAnswer(message);
    }
  }

  private onEvent({ number, path, zxid }: WatchedEvent): void {
    if (number <= this.heard) return;
    this.heard = number;
    this.watches.delete(path);
    this.lastEvents.set(path, number);
    this.ctx.fact("event", { path, zxid });
    this.user.handleWatchEvent(path);
  }

  private onAnswer(answer: Answer): void {
    const { current } = this;
    if (current?.cxid !== answer.cxid) return;
    this.current = undefined;
    this.lastZxid = Math.max(this.lastZxid, answer.zxid);
    const { op } = current;
    const { zxid, result, lastEvent } = answer;
    this.ctx.fact("saw", { session: this.session, zxid });
    if (op.f === "getData" && "znode" in result) {
      const mzxid = result.znode?.mzxid ?? noZxid;
      const watch = op.watch === true && (this.lastEvents.get(op.path) ?? 0) <= lastEvent;
      this.ctx.fact("read", { path: op.path, mzxid, zxid, watch });
      if (watch) this.watches.set(op.path, mzxid);
    }
    this.user.handleAnswer(answer);
  }

  /** False once the event of a watch has arrived. */
  isWatching(path: Path): boolean {
    return this.watches.has(path);
  }

  /** Repeats the call, sends a ping, or gives up on the server. */
  onBeat(): void {
    const now = this.ctx.elapsed();
    const sinceMs = this.connection === undefined ? this.attemptMs : (this.current?.sentMs ?? this.heardMs);
    if (this.connection === undefined) this.connect();
    else if (now - sinceMs > this.timeoutMs / 3) this.onConnectionLoss();
    else if (this.current !== undefined) this.sendCall();
    else {
      this.ctx.send(this.server!, { type: "ping", connection: this.connection, heard: this.heard });
      this.ctx.setTimer("beat", this.tryMs);
    }
  }
}

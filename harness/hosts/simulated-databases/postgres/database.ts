/**
 * A running PostgreSQL server with its sessions, independent of any network. It is given bytes and the current time, and returns
 * responses.
 */

import { query, startup } from "../../common/postgres-wire.ts";
import type { Files } from "../../machine/disk/files.ts";
import { DataFiles } from "./engine/data-files.ts";
import { type Engine, MissingExtension } from "./engine/engine.ts";
import { hasExtension } from "./engine/pglite.ts";
import { Postmaster, type Started } from "./engine/postmaster.ts";
import { type Client, type Host, Session } from "./session.ts";

/** What a server uses of its machine. Times are in ms. */
export interface Place {
  readonly files: Files;
  now(): number;
  elapsed(): number;
  fill(bytes: Uint8Array): void;
  print(text: string): void;
  /** The write-ahead log is durable up to this byte. */
  flushed?(position: number): void;
}

/** The default of wal_writer_delay. */
const walWriterMs = 200;
const flushWal = query("select pg_logical_emit_message(false, 'flush', '', true)");

export class Database implements Host {
  readonly postmaster: Postmaster;
  phase: Host["phase"];
  /** Whether new sessions reach an old primary. */
  isDemoted = false;
  private sessions: Session[] = [];
  private readonly place: Place;
  /** There is no process that writes the log of asynchronous commits, so a session of our own does that. */
  private walWriter: Session | undefined;
  private walWriterMs: number | undefined;
  private flushedPosition: number;
  private hasFlushed = false;

  /** Goes on from `started`, or else starts from the files. @throws `exited` or `panicked` if it cannot start */
  constructor(engine: Engine, place: Place, started?: Started) {
    this.place = place;
    const files = new DataFiles(place.files, engine.installation, {
      missed(path) {
        const name = /([^/]+)\.control$/.exec(path)?.[1];
        if (name !== undefined && hasExtension(engine.folder, name)) throw new MissingExtension(name);
      },
      flushed: (position) => {
        this.hasFlushed = true;
        place.flushed?.(position);
      },
    });
    const random = (count: number): Uint8Array => {
      const bytes = new Uint8Array(count);
      place.fill(bytes);
      return bytes;
    };
    this.postmaster = new Postmaster(
      engine,
      { files, random, now: place.now, elapsed: place.elapsed, print: place.print },
      started,
    );
    try {
      if (started === undefined) this.postmaster.boot();
    } catch (thrown) {
      this.postmaster.stop();
      throw thrown;
    }
    this.flushedPosition = this.postmaster.walPosition;
  }

  /** Call `settle` after the session has been given anything. */
  connect(client: Client): Session {
    const session = new Session(this, client);
    if (this.isDemoted && client.node !== "") session.demote();
    this.sessions.push(session);
    return session;
  }

  nodeOf(pid: number): string | undefined {
    return this.sessions.find(({ backend }) => backend?.pid === pid)?.client.node;
  }

  /** Makes the sessions of all clients read-only. */
  demote(): void {
    this.isDemoted = true;
    for (const session of this.sessions) if (session.client.node !== "") session.demote();
  }

  /** A fast shutdown: each session ends with the error 57P01, and asynchronous commits are flushed. Call `settle` afterwards. */
  shutDown(): void {
    this.phase = "shutting down";
    for (const { backend, client } of this.sessions)
      if (backend !== undefined && client.node !== "") this.postmaster.signal(backend.pid, "terminate");
    this.walWriterMs = this.place.elapsed();
  }

  /** Does all that can be done now. Returns when there is more to do, by the stopwatch. @throws `panicked`, MissingExtension */
  settle(): number {
    const now = this.place.elapsed();
    if (this.walWriterMs !== undefined && this.walWriterMs <= now) this.writeWal();
    do {
      if (this.hasFlushed) [this.flushedPosition, this.walWriterMs] = [this.postmaster.walPosition, undefined];
      this.hasFlushed = false;
    } while (this.postmaster.wakeOne() || this.sessions.some((session) => session.advance()));
    this.sessions = this.sessions.filter(({ isOver }) => !isOver);
    if (this.postmaster.walPosition !== this.flushedPosition) this.walWriterMs ??= now + walWriterMs;
    return Math.min(this.postmaster.nextMs, this.walWriterMs ?? Number.POSITIVE_INFINITY);
  }

  private writeWal(): void {
    this.walWriterMs = undefined;
    if (this.walWriter === undefined || this.walWriter.isOver) {
      this.walWriter = this.connect({ node: "", send() {}, close() {}, statement() {} });
      this.walWriter.receive(startup({ user: "postgres", application_name: "walwriter" }));
    }
    this.walWriter.receive(flushWal);
  }
}

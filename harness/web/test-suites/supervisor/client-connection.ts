/** One connection of the tests to a database. For PostgreSQL it finds out which database is meant, and can be borrowed for a query. */

import { Duplex } from "node:stream";
import { setTimeout as sleep } from "node:timers/promises";
import { letterOf, query, split } from "../../../hosts/common/postgres-wire.ts";
import { type Results, resultsOf } from "../../../hosts/live/databases/postgres/client.ts";
import { postgresStore } from "../../../hosts/live/databases/postgres/store.ts";

/** A parameter of a startup message, in which `loginRewriter` has set both. Undefined for a request to cancel or to encrypt. */
export function parameterIn(startup: Buffer, name: "database" | "user"): string | undefined {
  if (startup.length < 9 || startup.readUInt16BE(4) !== 3) return undefined;
  const texts = startup.toString("utf8", 8).split("\0");
  return texts[texts.findIndex((text, i) => i % 2 === 0 && text === name) + 1];
}

/** A superuser whose role a borrowed connection takes on, since the tests' own user may not be allowed to read everything. */
export const readerRole = "seedquake_reader";

/** The same startup message for another database. */
function withDatabase(startup: Buffer, name: string): Buffer {
  // The server takes the last value of a parameter.
  const changed = Buffer.concat([startup.subarray(0, -1), Buffer.from(`database\0${name}\0\0`)]);
  changed.writeInt32BE(changed.length);
  return changed;
}

/** How long a borrower waits for the client's own statement to end. */
const maxBusyMs = 2_000;

/** Written and read like a socket to the server. */
export class ClientConnection extends Duplex {
  /** The connection through the gate, once it is open. */
  far: Duplex | undefined;
  /** Reads a database of PostgreSQL as this connection sees it, with the rows that it has not committed. */
  readonly store = postgresStore((sql) => this.borrow(sql), { isBorrowed: true });
  /** The database of PostgreSQL that it gets instead of the one that it asks for. `open` may set it. */
  redirectedTo: string | undefined;
  /** The user of PostgreSQL that it has logged in as. */
  user: string | undefined;
  /** Whether `checkForWrites` has found that its open transaction has written. */
  hasWritten = false;
  private isInTransaction = false;
  private readonly open: (client: ClientConnection, first: Buffer) => Promise<Duplex>;
  /** Gets the server's bytes while the connection is borrowed. Undefined means that it has ended. */
  private borrower: ((bytes: Buffer | undefined) => void) | undefined;
  /** Whether the client has sent something to which the server has not replied in full. */
  private isBusy = false;
  private returned: Promise<unknown> = Promise.resolve();

  /** `open` gets the client's first bytes, or none if the server speaks first. */
  constructor(open: (client: ClientConnection, first: Buffer) => Promise<Duplex>, serverSpeaksFirst: boolean) {
    super({ allowHalfOpen: true });
    this.open = open;
    if (serverSpeaksFirst) this.returned = this.connect(Buffer.alloc(0));
  }

  override _read(): void {}

  override _write(bytes: Buffer, _encoding: string, done: () => void): void {
    // libpq asks for GSS encryption first where Kerberos is set up.
    if (this.far === undefined && bytes.length === 8 && bytes.readUInt16BE(4) === 1_234) {
      this.push("N");
      done();
    } else
      void this.returned.then(async () => {
        const isFirst = this.far === undefined;
        if (isFirst) await this.connect(bytes);
        this.isBusy = true;
        this.far?.write(isFirst && this.redirectedTo !== undefined ? withDatabase(bytes, this.redirectedTo) : bytes);
        done();
      });
  }

  override _final(done: () => void): void {
    if (this.far === undefined) this.destroy();
    else this.far.end();
    done();
  }

  override _destroy(error: Error | null, done: (error: Error | null) => void): void {
    this.borrower?.(undefined);
    this.far?.destroy();
    done(error);
  }

  /** Asks the server, since the text of a statement does not show what a function or a trigger writes. */
  async checkForWrites(): Promise<void> {
    if (!this.isInTransaction || this.hasWritten || this.isBusy) return;
    const results = await this.borrow("SELECT 1 WHERE txid_current_if_assigned() IS NOT NULL", false).catch(() => []);
    this.hasWritten = (results[0]?.length ?? 0) > 0;
  }

  /**
   * Runs statements in the client's open transaction, unseen by the client. They see its uncommitted rows. A
   * savepoint undoes the settings and any error.
   * @throws the server's error
   */
  private async borrow(sql: string, asReader = true): Promise<Results> {
    const settings = `SET LOCAL ROLE ${readerRole}; SET LOCAL search_path TO DEFAULT; SET LOCAL TimeZone TO 'UTC'; SET LOCAL DateStyle TO 'ISO'`;
    const turn = this.returned.then(async () => {
      for (const untilMs = performance.now() + maxBusyMs; this.isBusy; await sleep(1))
        if (performance.now() > untilMs) throw new Error("the test's connection is busy");
      await this.exchange("SAVEPOINT seedquake");
      const results = asReader ? this.exchange(settings).then(() => this.exchange(sql)) : this.exchange(sql);
      return results.finally(() => this.exchange("ROLLBACK TO seedquake; RELEASE seedquake"));
    });
    this.returned = turn.catch(() => {});
    return turn;
  }

  private async exchange(sql: string): Promise<Results> {
    const messages: Buffer[] = [];
    await new Promise<void>((done, fail) => {
      let rest: Buffer = Buffer.alloc(0);
      this.borrower = (bytes) => {
        if (bytes === undefined) return fail(new Error("the test's connection has ended"));
        const [whole, left] = split(Buffer.concat([rest, bytes]));
        rest = left;
        for (const message of whole) messages.push(message);
        if (whole.length > 0 && letterOf(whole.at(-1)!) === "Z") done();
      };
      if (this.destroyed) this.borrower(undefined);
      else this.far!.write(query(sql));
    }).finally(() => (this.borrower = undefined));
    return resultsOf(messages);
  }

  private async connect(first: Buffer): Promise<void> {
    try {
      const far = await this.open(this, first);
      this.far = far;
      let tail: Buffer = Buffer.alloc(0);
      far.on("data", (bytes: Buffer) => {
        if (this.borrower !== undefined) return this.borrower(bytes);
        tail = Buffer.concat([tail, bytes.subarray(-6)]).subarray(-6);
        // ReadyForQuery.
        if (tail.toString("latin1").startsWith("Z\0\0\0\x05")) {
          this.isBusy = false;
          this.isInTransaction = tail.toString("latin1", 5) === "T";
          this.hasWritten &&= this.isInTransaction;
        }
        this.push(bytes);
      });
      far.on("end", () => (this.borrower === undefined ? this.push(null) : this.destroy()));
      far.on("error", (error) => this.destroy(error));
      if (this.destroyed) far.destroy();
    } catch (error) {
      this.destroy(error as Error);
    }
  }
}

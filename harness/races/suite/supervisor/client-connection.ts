/** One connection of the tests to a database. For PostgreSQL it finds out which database is meant, and can be borrowed for a query. */

import { Duplex } from "node:stream";
import { letterOf, query, split } from "../../../worlds/app/databases/postgres/wire.ts";
import { type Results, resultsOf } from "../../../worlds/live/databases/postgres/client.ts";
import { postgresStore } from "../../../worlds/live/databases/postgres/store.ts";

/** The database that a startup message names. Undefined for a request to cancel or to encrypt. */
export function databaseIn(startup: Buffer): string | undefined {
  if (startup.length < 9 || startup.readUInt16BE(4) !== 3) return undefined;
  const texts = startup.toString("utf8", 8).split("\0");
  return texts[texts.findIndex((text, i) => i % 2 === 0 && text === "database") + 1];
}

/** Written and read like a socket to the server. */
export class ClientConnection extends Duplex {
  /** The connection through the gate, once it is open. */
  far: Duplex | undefined;
  /** Reads a database of PostgreSQL as this connection sees it, with the rows that it has not committed. */
  readonly store = postgresStore((sql) => this.borrow(sql), { isBorrowed: true });
  private readonly open: (first: Buffer) => Promise<Duplex>;
  /** Gets the server's bytes while the connection is borrowed. Undefined means that it has ended. */
  private borrower: ((bytes: Buffer | undefined) => void) | undefined;
  private returned: Promise<unknown> = Promise.resolve();

  /** `open` gets the client's first bytes, or none if the server speaks first. */
  constructor(open: (first: Buffer) => Promise<Duplex>, serverSpeaksFirst: boolean) {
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
        if (this.far === undefined) await this.connect(bytes);
        this.far?.write(bytes);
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

  /**
   * Runs statements in the client's open transaction, unseen by the client, which must be waiting. They see its uncommitted rows. A
   * savepoint undoes the settings and any error.
   * @throws the server's error
   */
  private async borrow(sql: string): Promise<Results> {
    const settings = "SET LOCAL search_path TO DEFAULT; SET LOCAL TimeZone TO 'UTC'; SET LOCAL DateStyle TO 'ISO'";
    const turn = this.returned.then(async () => {
      await this.exchange(`SAVEPOINT seedquake; ${settings}`);
      return this.exchange(sql).finally(() => this.exchange("ROLLBACK TO seedquake; RELEASE seedquake"));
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
      const far = await this.open(first);
      this.far = far;
      far.on("data", (bytes: Buffer) => (this.borrower === undefined ? this.push(bytes) : this.borrower(bytes)));
      far.on("end", () => (this.borrower === undefined ? this.push(null) : this.destroy()));
      far.on("error", (error) => this.destroy(error));
      if (this.destroyed) far.destroy();
    } catch (error) {
      this.destroy(error as Error);
    }
  }
}

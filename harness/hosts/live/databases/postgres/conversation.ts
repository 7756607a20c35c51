/** Cuts a connection to PostgreSQL into statements: a client's messages up to Query, or up to Execute and a Sync that directly follows. */

import { isUtf8 } from "node:buffer";
import { letterOf, message, messageLength, problemOf, stringsOf, valuesAt } from "../../../common/postgres-wire.ts";
import { StatementReader } from "../../../simulated-databases/postgres/statements.ts";
import { shapeOf } from "../../../simulated-databases/sql-scanner.ts";
import { conditionsOf } from "../conditions.ts";
import type { ClientPiece, Conversation, ServerPiece } from "../database.ts";
import { Messages } from "../messages.ts";
import type { Tables } from "./tables.ts";

const undefinedTable = "42P01";
const flush = message("H");
const [tlsRequest, gssRequest] = [80_877_103, 80_877_104];

/** Many drivers send integers in binary. No text begins with a zero byte, and a binary time has fewer than three. */
function integerOf(value: Buffer): string | undefined {
  if (value.length === 8 && value.readUIntBE(0, 3) === 0) return String(value.readBigInt64BE());
  return (value.length === 2 || value.length === 4) && value[0]! < 9 ? String(value.readIntBE(0, value.length)) : undefined;
}

/** The parameters of a Bind message as texts. Any other binary value, such as a UUID, is given in hexadecimal. */
function parametersIn(bind: Buffer | undefined): (string | undefined)[] {
  const formats = bind === undefined ? 0 : bind.indexOf(0, bind.indexOf(0, 5) + 1) + 1;
  if (bind === undefined || formats + 2 > bind.length) return [];
  return valuesAt(bind, formats + 2 + 2 * bind.readUInt16BE(formats)).map(
    (value) => value && (integerOf(value) ?? value.toString(isUtf8(value) ? "utf8" : "hex")),
  );
}

/** The first messages of a client have no letter. */
function startupLength(bytes: Buffer): number | undefined {
  return bytes.length < 8 || bytes.length < bytes.readInt32BE(0) ? undefined : Math.max(8, bytes.readInt32BE(0));
}

/** SQL that is ready to be executed, with the message that has its parameters. */
interface Portal {
  readonly sql: string;
  readonly bind?: Buffer;
}

type TablesOf = (sql: string, shape: string) => Tables;

export class PostgresConversation implements Conversation {
  session: number | undefined;
  onMissingTable?: (message: string) => void;
  private readonly tablesOf: TablesOf;
  private readonly onIdle: () => void;
  private readonly reader = new StatementReader(integerOf);
  private phase: "startup" | "negotiation" | "messages" = "startup";
  private readonly asked = new Messages((bytes) => (this.phase === "messages" ? messageLength : startupLength)(bytes));
  private readonly responses = new Messages(messageLength);
  private readonly queue: Buffer[] = [];
  /** The SQL of prepared statements and of portals, by their names. */
  private readonly prepared = new Map<string, string>();
  private readonly portals = new Map<string, Portal>();
  /** The statement that runs, and whether it came as a Query. */
  private running: { readonly tables: Tables; readonly isSimple: boolean } | undefined;
  private awaitsReady = false;
  private isCopying = false;
  /** After an error the server skips all messages until the next Sync. */
  private isSkipping = false;

  /** `tablesOf` is called once for each statement that is executed, and `onIdle` whenever a transaction has ended. */
  constructor(tablesOf: TablesOf, onIdle = (): void => {}) {
    this.tablesOf = tablesOf;
    this.onIdle = onIdle;
  }

  fromClient(bytes: Buffer): void {
    this.asked.add(bytes);
  }

  next(): ClientPiece | undefined {
    if (this.phase !== "messages") return this.phase === "startup" ? this.startup() : undefined;
    const { queue, reader } = this;
    for (const one of this.asked.all()) queue.push(one);
    if (queue.length === 0) return undefined;
    if (this.isCopying) {
      const end = queue.findIndex((one) => "cf".includes(letterOf(one)));
      this.isCopying = end < 0;
      return { bytes: Buffer.concat(queue.splice(0, end < 0 ? queue.length : end + 1)) };
    }
    if (this.running !== undefined || this.awaitsReady) return undefined;
    const last = queue.findIndex((one) => (this.isSkipping ? "S" : "QESF").includes(letterOf(one)));
    const letter = last < 0 ? "" : letterOf(queue[last]!);
    const hasSync = letter === "E" && last + 1 < queue.length && letterOf(queue[last + 1]!) === "S";
    const messages = queue.splice(0, last < 0 ? queue.length : last + 1 + Number(hasSync));
    this.awaitsReady = hasSync || (last >= 0 && letter !== "E");
    reader.clear();
    let portal: Portal | undefined;
    for (const one of this.isSkipping ? [] : messages) portal = this.read(one) ?? portal;
    if (portal === undefined) return { bytes: Buffer.concat(messages) };
    const { sql, bind } = portal;
    const shape = shapeOf(sql, "postgres");
    const tables = this.tablesOf(sql, shape);
    this.running = { tables, isSimple: letter === "Q" };
    return {
      // In a pipeline the server would keep its response back until the Sync.
      bytes: Buffer.concat(this.awaitsReady ? messages : [...messages, flush]),
      statement: {
        description: {
          language: "sql",
          verb: reader.verb,
          text: reader.text ?? "",
          ...(reader.clauses && { clauses: reader.clauses }),
        },
        shape,
        conditions: () => conditionsOf(sql, "postgres", parametersIn(bind)),
        touchesData: tables.reads.length + tables.writes.length > 0,
      },
    };
  }

  fromServer(bytes: Buffer): readonly ServerPiece[] {
    if (this.phase === "negotiation") {
      if (bytes[0] !== "N".charCodeAt(0))
        throw new Error("the statements of an encrypted connection cannot be held; remove `ssl` from the settings of postgres()");
      this.phase = "startup";
      return [{ bytes }];
    }
    const pieces: ServerPiece[] = [];
    const messages: Buffer[] = [];
    this.responses.add(bytes);
    for (const one of this.responses.all()) {
      this.reader.answered(one);
      const letter = letterOf(one);
      const { running, awaitsReady } = this;
      messages.push(one);
      if (letter === "K") this.session = one.readInt32BE(5);
      if (letter === "G") {
        this.isCopying = true;
        // The server ignores the Sync that came with the Execute.
        this.awaitsReady = running?.isSimple === true;
      }
      if (letter === "E" && problemOf(one).code === undefinedTable) this.onMissingTable?.(problemOf(one).text);
      if (letter === "E") [this.isCopying, this.isSkipping] = [false, !awaitsReady];
      if (letter === "Z") [this.awaitsReady, this.isSkipping] = [false, false];
      if (letter === "Z" && one[5] === "I".charCodeAt(0)) this.onIdle();
      if (running === undefined || !(awaitsReady ? "Z" : "CEsI").includes(letter)) continue;
      this.running = undefined;
      const inTransaction = letter !== "Z" || one[5] !== "I".charCodeAt(0);
      pieces.push({
        bytes: Buffer.concat(messages.splice(0)),
        outcome: { ...this.reader.outcome, ...running.tables, inTransaction },
      });
    }
    return messages.length === 0 ? pieces : [...pieces, { bytes: Buffer.concat(messages) }];
  }

  private startup(): ClientPiece | undefined {
    const bytes = this.asked.next();
    if (bytes === undefined) return undefined;
    this.phase = [tlsRequest, gssRequest].includes(bytes.readInt32BE(4)) ? "negotiation" : "messages";
    this.awaitsReady = this.phase === "messages";
    return { bytes };
  }

  /** Returns the SQL that the message executes, if it does. */
  private read(whole: Buffer): Portal | undefined {
    const letter = letterOf(whole);
    if (!"QPBE".includes(letter)) return undefined;
    this.reader.asked(whole);
    const [first = "", second = ""] = stringsOf(whole, 2);
    if (letter === "P") this.prepared.set(first, second);
    if (letter === "B") this.portals.set(first, { sql: this.prepared.get(second) ?? "", bind: whole });
    return letter === "Q" ? { sql: first } : letter === "E" ? (this.portals.get(first) ?? { sql: "" }) : undefined;
  }
}

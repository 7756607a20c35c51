/** Cuts a MySQL connection into statements and their responses. */

import { clausesOf } from "../../../simulated-databases/sql-clauses.ts";
import { shapeOf } from "../../../simulated-databases/sql-scanner.ts";
import { conditionsOf } from "../conditions.ts";
import type { ClientPiece, Conversation, Outcome, ServerPiece } from "../database.ts";
import { Messages } from "../messages.ts";
import { MysqlReader, type MysqlStatement, type Result } from "./statements.ts";
import { errorOf, isError, messageLength } from "./wire.ts";

type TablesOf = (sql: string) => { readonly reads: readonly string[]; readonly writes: readonly string[] };

const noSuchTable = 1146;
const controlVerbs = ["BEGIN", "COMMIT", "ROLLBACK", "SAVEPOINT", "RELEASE", "SET", "USE", "SHOW", "DESCRIBE", "XA", ""];

export class MysqlConversation implements Conversation {
  onMissingTable?: (message: string) => void;
  private readonly tablesOf: TablesOf;
  private readonly reader = new MysqlReader();
  private readonly asked = new Messages(messageLength);
  private readonly responses = new Messages(messageLength);
  private running: (ReturnType<TablesOf> & { readonly verb: string }) | undefined;
  /** What the open transaction has written. With autocommit off, no BEGIN tells anybody else that there is one. */
  private readonly written = new Set<string>();

  constructor(tablesOf: TablesOf) {
    this.tablesOf = tablesOf;
  }

  get session(): number | undefined {
    return this.reader.connectionId;
  }

  fromClient(bytes: Buffer): void {
    this.asked.add(bytes);
  }

  next(): ClientPiece | undefined {
    const bytes = this.running === undefined ? this.asked.next() : undefined;
    if (bytes === undefined) return undefined;
    const statement = this.reader.asked(bytes);
    if (this.reader.isCompressed)
      throw new Error(
        "the app compresses its connection to mysql(), so its statements cannot be read; turn `compress` off in its driver",
      );
    return statement === undefined ? { bytes } : { bytes, statement: this.begin(statement) };
  }

  fromServer(chunk: Buffer): readonly ServerPiece[] {
    this.responses.add(chunk);
    const pieces: ServerPiece[] = [];
    let messages: Buffer[] = [];
    for (let bytes = this.responses.next(); bytes !== undefined; bytes = this.responses.next()) {
      messages.push(bytes);
      const payload = bytes.subarray(4);
      if (isError(payload) && payload.length > 9 && payload.readUInt16LE(1) === noSuchTable)
        this.onMissingTable?.(errorOf(payload));
      const result = this.reader.answered(bytes);
      if (result === undefined) continue;
      pieces.push({ bytes: Buffer.concat(messages), outcome: this.end(result) });
      messages = [];
    }
    return messages.length === 0 ? pieces : [...pieces, { bytes: Buffer.concat(messages) }];
  }

  private begin({ sql, parameters, text, verb }: MysqlStatement): NonNullable<ClientPiece["statement"]> {
    const shape = shapeOf(sql, "mysql");
    // A driver may send several statements as one, such as "BEGIN; UPDATE ...".
    const isControl = controlVerbs.includes(verb) && !/;\s*\S|\bselect\b/i.test(shape);
    const tables = isControl ? { reads: [], writes: [] } : this.tablesOf(sql);
    this.running = { ...tables, verb };
    const isPing = verb === "SELECT" && tables.reads.length === 0 && !/\bfrom\b|_lock\b/i.test(shape);
    const clauses = clausesOf(sql, "mysql");
    return {
      description: { language: "sql", verb, text, ...(clauses && { clauses }) },
      shape,
      conditions: () =>
        conditionsOf(
          sql,
          "mysql",
          parameters.map((value) => value?.toString()),
        ),
      touchesData: !isControl && !isPing,
    };
  }

  private end(result: Result): Outcome {
    const { verb, reads, writes: own } = this.running!;
    const { isInTransaction } = this.reader;
    this.running = undefined;
    const writes = verb === "COMMIT" ? [...this.written] : own;
    if (!isInTransaction) this.written.clear();
    else if (verb !== "SELECT" && result.error === undefined) for (const table of own) this.written.add(table);
    // The server says "0 rows" of a COMMIT, and of a procedure whose last statement changed nothing.
    const isCounted = result.error !== undefined || !(controlVerbs.includes(verb) || verb === "CALL");
    return {
      ...(isCounted && result),
      ...(reads.length > 0 && { reads }),
      ...(writes.length > 0 && { writes }),
      inTransaction: isInTransaction,
    };
  }
}

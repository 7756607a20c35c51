/** Reads from the messages of a MySQL connection which statement is sent, where its response ends, and what came of it. */

import { isUtf8 } from "node:buffer";
import type { Statement } from "../../../../sim/model/trace.ts";
import { cut } from "../../../simulated-databases/cut.ts";
import { scan } from "../../../simulated-databases/sql-scanner.ts";
import {
  type BinaryType,
  commands,
  errorOf,
  Fields,
  isEof,
  isError,
  payloadOf,
  type Row,
  readBinaryValue,
  readOk,
  readRow,
  statusBits,
} from "./wire.ts";

export interface MysqlStatement {
  /** Whole, and with its placeholders. */
  readonly sql: string;
  /** The values of its placeholders. */
  readonly parameters: Row;
  /** For display, with its parameters. */
  readonly text: string;
  /** Its first word in capitals. START TRANSACTION is "BEGIN". */
  readonly verb: string;
}

export type Result = Pick<Statement, "result" | "rowCount" | "error">;

interface Prepared {
  readonly sql: string;
  parameterCount: number;
  /** Both are sent only when they change. */
  parameterTypes: BinaryType[];
  columnTypes: BinaryType[];
}

/** Takes the payloads of one response, and returns with the last. */
type Response<Returned> = Generator<void, Returned, Buffer>;

const [longestText, longestValue, longestResult, rowsShown] = [300, 40, 90, 3];
const clientBits = { compress: 0x20, deprecateEof: 0x100_0000 } as const;
/** One of MariaDB's own capabilities. */
const cachesMetadataBit = 0x10;
/** In place of the id of the statement that was prepared last. */
const lastPrepared = 0xffff_ffff;
const progressReport = 0xffff;

export class MysqlReader {
  /** The server's id of the connection, once it has sent its greeting. */
  connectionId: number | undefined;
  isInTransaction = false;
  /** Nothing of a compressed connection can be read. */
  isCompressed = false;
  private hasEofPackets = true;
  private cachesMetadata = false;
  private hasLoggedIn = false;
  private readonly prepared = new Map<number, Prepared>();
  /** A client may send commands before the earlier ones get a response. */
  private readonly responses: Response<Result | undefined>[] = [];

  /** Takes a message of the client, and returns the statement that it runs, if any. */
  asked(message: Buffer): MysqlStatement | undefined {
    const payload = payloadOf(message);
    if (!this.hasLoggedIn && payload.length >= 32) this.readCapabilities(payload);
    // Any other message goes on with an exchange, such as a log-in.
    if (message[3] !== 0 || this.isCompressed) return undefined;
    const id = payload.length >= 5 ? payload.readUInt32LE(1) : 0;
    switch (payload[0]) {
      case commands.query:
        this.expect(this.results());
        return statementOf(payload.toString("utf8", 1), []);
      case commands.execute:
      case commands.bulkExecute: {
        const prepared = this.prepared.get(id) ?? toPrepared("");
        this.expect(this.results(prepared));
        return statementOf(prepared.sql, payload[0] === commands.execute ? parametersOf(payload, prepared) : []);
      }
      case commands.prepare:
        this.prepared.set(lastPrepared, toPrepared(payload.toString("utf8", 1)));
        this.expect(this.preparation(this.prepared.get(lastPrepared)!));
        break;
      case commands.fetch:
      case commands.fieldList:
        this.expect(until((one) => isEof(one) || isError(one)));
        break;
      case commands.changeUser:
      case commands.resetConnection:
        this.isInTransaction = false;
        this.expect(until((one) => one[0] === 0 || isError(one)));
        break;
      case commands.close:
        this.prepared.delete(id);
        break;
      case commands.quit:
      case commands.longData:
        break;
      default:
        this.expect(until(() => true));
    }
    return undefined;
  }

  /** Takes a message of the server. Returns the outcome of the oldest open statement if the message ends its response. */
  answered(message: Buffer): Result | undefined {
    const payload = payloadOf(message);
    if (this.connectionId === undefined) {
      this.connectionId = isError(payload) ? 0 : payload.readUInt32LE(payload.indexOf(0) + 1);
      return undefined;
    }
    if (isError(payload) && payload.readUInt16LE(1) === progressReport) return undefined;
    const { done, value } = this.responses[0]?.next(payload) ?? {};
    if (done === true) this.responses.shift();
    return value ?? undefined;
  }

  private readCapabilities(payload: Buffer): void {
    const flags = payload.readUInt32LE(0);
    this.hasLoggedIn = true;
    this.isCompressed = (flags & clientBits.compress) !== 0;
    this.hasEofPackets = (flags & clientBits.deprecateEof) === 0;
    this.cachesMetadata = (payload[28]! & cachesMetadataBit) !== 0;
    this.expect(until((one) => one[0] === 0 || isError(one)));
  }

  private expect(response: Response<Result | undefined>): void {
    response.next();
    this.responses.push(response);
  }

  private *preparation(prepared: Prepared): Response<undefined> {
    const first = yield;
    if (isError(first)) return;
    this.prepared.set(first.readUInt32LE(1), prepared);
    prepared.parameterCount = first.readUInt16LE(7);
    for (const count of [prepared.parameterCount, first.readUInt16LE(5)]) {
      prepared.columnTypes = yield* this.columns(count);
      if (count > 0 && this.hasEofPackets) yield;
    }
  }

  private *columns(count: number): Response<BinaryType[]> {
    const types: BinaryType[] = [];
    while (types.length < count) {
      // A definition ends with the type, two bytes of flags, and three more.
      const end = (yield).subarray(-6);
      types.push(end[0]! + (end[1]! & 0x20 ? 0x8000 : 0));
    }
    return types;
  }

  /** Of several results, the last one that is not empty is shown. */
  private *results(prepared?: Prepared): Response<Result> {
    for (let outcome: Result = {}; ;) {
      const first = yield;
      const [own, status] = isError(first) || first[0] === 0 ? endOf(first) : yield* this.resultSet(first, prepared);
      if (own.error !== undefined || own.rowCount !== 0 || outcome.result === undefined) outcome = own;
      if (status !== undefined) this.isInTransaction = (status & statusBits.inTransaction) !== 0;
      // A deadlock rolls back the whole transaction.
      else if (own.error?.startsWith("1213 ")) this.isInTransaction = false;
      if (((status ?? 0) & statusBits.moreResults) === 0) return outcome;
    }
  }

  private *resultSet(first: Buffer, prepared: Prepared | undefined): Response<[Result, status: number | undefined]> {
    const header = new Fields(first);
    const count = header.count();
    const isCached = this.cachesMetadata && header.hasMore && header.integer(1) === 0;
    const types = isCached ? (prepared?.columnTypes ?? []) : yield* this.columns(count);
    if (prepared !== undefined) prepared.columnTypes = types;
    const status = this.hasEofPackets ? (yield).readUInt16LE(3) : 0;
    if (status & statusBits.cursorExists) return [{}, status];
    const shown: string[] = [];
    for (let rowCount = 0; ; rowCount++) {
      const payload = yield;
      if (isError(payload)) return endOf(payload);
      if (isEof(payload)) {
        const result = cut(shown.join(" ") || "no rows", longestResult);
        return [{ result, rowCount }, this.hasEofPackets ? payload.readUInt16LE(3) : readOk(payload).status];
      }
      if (rowCount === rowsShown) shown.push("...");
      else if (rowCount < rowsShown) {
        const row = prepared === undefined ? readRow(payload) : readBinaryRow(payload, types);
        shown.push(`(${row.map(valueText).join(", ")})`);
      }
    }
  }
}

const placeholders = /'(?:[^'\\]|\\.)*'|`[^`]*`|\?/g;

/** The parameters are counted here too, as a client may execute a statement before the server has said how many it has. */
function toPrepared(sql: string): Prepared {
  let parameterCount = 0;
  scan(sql, "mysql", (_, start) => {
    if (sql[start] === "?") parameterCount++;
  });
  return { sql, parameterCount, parameterTypes: [], columnTypes: [] };
}

function* until(isLast: (payload: Buffer) => boolean): Response<undefined> {
  while (!isLast(yield));
}

/** For an OK or an error packet. */
function endOf(payload: Buffer): [Result, status: number | undefined] {
  if (isError(payload)) return [{ error: cut(errorOf(payload), longestText) }, undefined];
  const { affectedRows, status } = readOk(payload);
  return [{ result: `${affectedRows} ${affectedRows === 1 ? "row" : "rows"}`, rowCount: affectedRows }, status];
}

const hasBit = (bitmap: Buffer, bit: number): boolean => (bitmap[bit >> 3]! & (1 << (bit & 7))) !== 0;

function readBinaryRow(payload: Buffer, types: readonly BinaryType[]): Row {
  const fields = new Fields(payload, 1);
  const nulls = fields.take((types.length + 9) >> 3);
  return types.map((type, i) => (hasBit(nulls, i + 2) ? null : readBinaryValue(fields, type)));
}

/** None if they cannot be read, as when one was sent in a message of its own. */
function parametersOf(payload: Buffer, prepared: Prepared): Row {
  try {
    const fields = new Fields(payload, 10);
    const nulls = fields.take((prepared.parameterCount + 7) >> 3);
    if (fields.integer(1) === 1)
      prepared.parameterTypes = Array.from({ length: prepared.parameterCount }, () => fields.integer(2));
    return prepared.parameterTypes.map((type, i) => (hasBit(nulls, i) ? null : readBinaryValue(fields, type)));
  } catch (error) {
    if (error instanceof RangeError) return [];
    throw error;
  }
}

function valueText(value: Buffer | null): string {
  if (value === null) return "NULL";
  if (!isUtf8(value) || value.some((byte) => byte < 9)) return cut(`0x${value.toString("hex", 0, longestValue)}`, longestValue);
  const text = cut(value.toString("utf8", 0, 4 * longestValue + 4), longestValue);
  return /^-?\d+(?:\.\d+)?$/.test(text) ? text : `'${text}'`;
}

function statementOf(sql: string, parameters: Row): MysqlStatement {
  const tidy = sql
    .slice(0, 20 * longestText)
    .replace(/^(?:\s*(?:--\s.*\n|\/\*[^!][\s\S]*?\*\/))+/, "")
    .replace(/\s+/g, " ")
    .trim();
  let next = 0;
  const filled = tidy.replace(placeholders, (token) =>
    token === "?" && next < parameters.length ? valueText(parameters[next++]!) : token,
  );
  const verb = /^[\s(]*([a-z]+)/i.exec(tidy)?.[1]?.toUpperCase() ?? "";
  return { sql, parameters, text: cut(filled, longestText), verb: verb === "START" ? "BEGIN" : verb };
}

/** seedquake's own connection to a MariaDB server that it has started, which requires no password. */

import { OwnConnection, type Target } from "../connection.ts";
import {
  commands,
  errorOf,
  isEof,
  isError,
  messageLength,
  payloadOf,
  type Row,
  readOk,
  readRow,
  statusBits,
  toMessage,
} from "./wire.ts";

/** Runs statements that are separated by semicolons, and returns the rows of each. @throws the server's error */
export type Query = (sql: string) => Promise<Row[][]>;

/** The protocol of 4.1 with its authentication, several statements in a query, and several results. */
const capabilities = 0x1 | 0x200 | 0x8000 | 0x1_0000 | 0x2_0000;
const utf8mb4 = 45;

/** No value is changed on its way back into a table, and no statement waits long for a lock. */
const session = `SET sql_mode = 'NO_AUTO_VALUE_ON_ZERO,ALLOW_INVALID_DATES', time_zone = '+00:00', foreign_key_checks = 0, autocommit = 1,
  lock_wait_timeout = 2, innodb_lock_wait_timeout = 2; SET SESSION TRANSACTION ISOLATION LEVEL REPEATABLE READ`;

/** Connects with the first query, and again after the server was restarted. */
export function mysqlClient(target: Target): { readonly query: Query; close(): void } {
  const connection = new OwnConnection(target, messageLength, async ({ send, receive }) => {
    await receive();
    const header = Buffer.alloc(32);
    header.writeUInt32LE(capabilities, 0);
    header.writeUInt32LE(1 << 30, 4);
    header[8] = utf8mb4;
    send(toMessage(Buffer.concat([header, Buffer.from("root\0\0")]), 1));
    await readResults(receive);
    send(toQuery(session));
    await readResults(receive);
  });
  const query: Query = (sql) =>
    connection.inTurn(({ send, receive }) => {
      send(toQuery(sql));
      return readResults(receive);
    });
  return { query, close: () => connection.close() };
}

const toQuery = (sql: string): Buffer => toMessage(Buffer.concat([Buffer.from([commands.query]), Buffer.from(sql)]));

async function readResults(receive: () => Promise<Buffer>): Promise<Row[][]> {
  const next = async (): Promise<Buffer> => {
    const payload = payloadOf(await receive());
    if (isError(payload)) throw new Error(errorOf(payload));
    return payload;
  };
  const results: Row[][] = [];
  for (let status: number = statusBits.moreResults; status & statusBits.moreResults;) {
    const rows: Row[] = [];
    let payload = await next();
    if (payload[0] === 0) status = readOk(payload).status;
    else {
      while (!isEof(payload)) payload = await next();
      for (payload = await next(); !isEof(payload); payload = await next()) rows.push(readRow(payload));
      status = payload.readUInt16LE(3);
    }
    results.push(rows);
  }
  return results;
}

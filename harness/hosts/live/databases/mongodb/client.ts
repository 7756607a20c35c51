/** seedquake's own connection to a MongoDB server that it has started, which requires no password. */

import { deserialize } from "bson";
import { OwnConnection, type Target } from "../connection.ts";
import { type Document, decode } from "./bson.ts";
import { errorOf, messageLength, sectionsOf, toMessage } from "./wire.ts";

export interface MongoClient {
  /** Runs a command, which names its database as `$db`, and returns the reply. @throws the server's error */
  run(command: Document, documents?: readonly Buffer[]): Promise<Buffer>;
  /** Runs a command that returns a cursor, and returns all of its documents. @throws the server's error */
  all(command: Document): Promise<Buffer[]>;
  close(): void;
}

/** Connects with the first command, and again after the server was restarted. */
export function mongoClient(target: Target): MongoClient {
  const connection = new OwnConnection(target, messageLength);
  const run: MongoClient["run"] = async (command, documents) => {
    const reply = await connection.inTurn(({ send, receive }) => {
      send(toMessage(command, documents));
      return receive();
    });
    const { body } = sectionsOf(reply);
    const { errmsg, writeErrors } = deserialize(body, { raw: true, validation: { utf8: false } });
    if (errmsg === undefined && writeErrors === undefined) return body;
    throw new Error(errorOf(decode(body)));
  };
  const all: MongoClient["all"] = async (command) => {
    let documents: Buffer[] = [];
    for (let next = command; ;) {
      // The documents stay bytes, because they are written back unchanged.
      const { cursor } = deserialize(await run(next), { useBigInt64: true, fieldsAsRaw: { firstBatch: true, nextBatch: true } });
      const { id, ns: namespace, firstBatch, nextBatch } = cursor;
      documents = documents.concat(firstBatch ?? nextBatch);
      if (id === 0n) return documents;
      next = { getMore: id, collection: namespace.slice(namespace.indexOf(".") + 1), $db: command["$db"] };
    }
  };
  return { run, all, close: () => connection.close() };
}

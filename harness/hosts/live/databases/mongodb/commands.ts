/** Reads from the messages of a MongoDB connection which command is sent, and what came of it. */

import type { Statement } from "../../../../sim/model/trace.ts";
import { cut } from "../../../simulated-databases/cut.ts";
import type { Document } from "./bson.ts";
import { documentOf, errorOf, opcodeOf, opcodes } from "./wire.ts";

export interface MongoCommand {
  /** Its name in capitals: "FIND", "FINDANDMODIFY". */
  readonly verb: string;
  /** `accounts.update {updates: [{q: {_id: 1}, u: {$set: {balance: 70}}}]}` */
  readonly text: string;
  /** The same without values. */
  readonly shape: string;
  /** Each is a database and a collection. */
  readonly reads: readonly (readonly [string, string])[];
  readonly writes: readonly (readonly [string, string])[];
}

export const standaloneOnly = "mongodb() is a standalone server; replica sets, transactions and change streams are not supported";

const [longestText, longestResult] = [300, 90];
const readCommands = ["find", "aggregate", "count", "distinct", "getMore", "mapReduce"];
const writeCommands = ["insert", "update", "delete", "findAndModify", "findandmodify", "bulkWrite"];
/** What a driver adds to every command. */
const routine = /^(?:\$.*|lsid|ordered|writeConcern|readConcern|apiVersion|maxTimeMS|singleBatch|batchSize|cursor)$/;

/**
 * The command in a message of the client, if it reads or writes documents. A text says why the message is not supported.
 * @throws if it is malformed
 */
export function commandOf(message: Buffer): MongoCommand | string | undefined {
  // Drivers use the older OP_QUERY only for the handshake, and the server offers no compression.
  if (opcodeOf(message) !== opcodes.message) return undefined;
  const command = documentOf(message);
  const [name = "", ...others] = Object.keys(command);
  if ("txnNumber" in command) return `the app began a transaction, but ${standaloneOnly}`;
  const pipeline = command["pipeline"];
  if (valuesAt(pipeline, "$changeStream").length > 0) return `the app opened a change stream, but ${standaloneOnly}`;
  if (!readCommands.includes(name) && !writeCommands.includes(name)) return undefined;
  const own = command[name === "getMore" ? "collection" : name];
  const collections = (names: readonly unknown[]): (readonly [string, string])[] =>
    names.flatMap((one) => (typeof one === "string" ? [[String(command["$db"]), one] as const] : []));
  const namespaces = valuesAt(command["nsInfo"], "ns").map((one) => String(one).split(/\.(.*)/s, 2) as [string, string]);
  const named = [...collections([own]), ...namespaces];
  const fields = Object.fromEntries(others.filter((field) => !routine.test(field)).map((field) => [field, command[field]]));
  return {
    verb: name.toUpperCase(),
    text: cut(`${typeof own === "string" ? `${own}.` : ""}${name} ${shown(fields)}`, longestText),
    shape: `${own} ${name} ${shown(fields, () => "?")}`,
    reads: [
      ...(writeCommands.includes(name) ? [] : named),
      ...collections(["from", "coll", "$unionWith"].flatMap((field) => valuesAt(pipeline, field))),
    ],
    writes: writeCommands.includes(name)
      ? named
      : collections(["$out", "$merge", "into"].flatMap((field) => valuesAt(pipeline, field))),
  };
}

/** For the server's reply to such a command. @throws if it is malformed */
export function outcomeOf(message: Buffer): Pick<Statement, "result" | "rowCount" | "error"> {
  const reply = documentOf(message);
  const error = errorOf(reply);
  if (error !== undefined) return { error: cut(error, longestText) };
  const { cursor, value, values, n } = reply as { readonly cursor?: Document; readonly [field: string]: unknown };
  const found =
    cursor?.["firstBatch"] ?? cursor?.["nextBatch"] ?? values ?? (value === undefined ? undefined : value ? [value] : []);
  if (!Array.isArray(found))
    return typeof n === "number" ? { result: `${n} ${n === 1 ? "document" : "documents"}`, rowCount: n } : {};
  return {
    result: cut(
      found
        .slice(0, 4)
        .map((one) => shown(one))
        .join(" ") || "no documents",
      longestResult,
    ),
    rowCount: found.length,
  };
}

/** The values of all fields with this name, at any depth. */
function valuesAt(value: unknown, name: string): unknown[] {
  if (typeof value !== "object" || value === null) return [];
  return Object.entries(value).flatMap(([field, inner]) => [...(field === name ? [inner] : []), ...valuesAt(inner, name)]);
}

/** As in MongoDB's shell. */
function shown(value: unknown, scalarText: (value: unknown) => string = JSON.stringify): string {
  if (Array.isArray(value)) return `[${value.map((item) => shown(item, scalarText)).join(", ")}]`;
  if (typeof value !== "object" || value === null) return scalarText(value);
  const fields = Object.entries(value).map(([name, inner]) => `${name}: ${shown(inner, scalarText)}`);
  return `{${fields.join(", ")}}`;
}

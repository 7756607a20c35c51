/** Decodes BSON documents into values that JSON can hold, so that they can be shown and compared. */

import { Binary, BSONRegExp, BSONValue, DBRef, Decimal128, deserialize, EJSON, ObjectId } from "bson";

export type Document = { readonly [name: string]: unknown };

/** A date is its ISO text, and an ObjectId or binary data is hexadecimal. @throws BSONError if it is malformed */
export function decode(document: Buffer): Document {
  return toJson(deserialize(document, { useBigInt64: true, bsonRegExp: true, validation: { utf8: false } })) as Document;
}

function toJson(value: unknown): unknown {
  if (typeof value === "number") return Number.isFinite(value) ? value : String(value);
  if (typeof value === "bigint") return Number.isSafeInteger(Number(value)) ? Number(value) : String(value);
  if (typeof value !== "object" || value === null) return value ?? null;
  if (Array.isArray(value)) return value.map(toJson);
  if (value instanceof Date) return value.toJSON() ?? "Invalid Date";
  if (value instanceof ObjectId || value instanceof Binary) return value.toString("hex");
  if (value instanceof BSONRegExp) return `/${value.pattern}/${value.options}`;
  if (value instanceof Decimal128) return withoutTrailingZeros(value.toString());
  if (value instanceof DBRef) return toJson(value.toJSON());
  if (value instanceof BSONValue) return EJSON.stringify(value);
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, toJson(field)]));
}

/** Equal amounts must have equal texts. */
function withoutTrailingZeros(decimal: string): string {
  return decimal.includes("E") ? String(Number(decimal)) : decimal.replace(/\.0*$|(?<=\.\d*[1-9])0+$/, "");
}

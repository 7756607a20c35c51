/** The libraries cjson and cmsgpack. */

import { asString, fail, LuaError, library, Table, typeOf, type Value } from "./values.ts";

function toJson(value: Value, depth: number): string {
  if (value === undefined || value === null) return "null";
  if (typeof value === "string") return JSON.stringify(value).replaceAll("/", "\\/").replaceAll("\x7f", "\\u007f");
  if (typeof value === "function") fail("Cannot serialise function: type not supported");
  if (typeof value === "number" && !Number.isFinite(value)) fail("Cannot serialise number: must not be NaN or Inf");
  if (!(value instanceof Table)) return asString(value) ?? String(value);
  if (depth > 1000) fail(`Cannot serialise, excessive nesting (${depth})`);
  const entries = value.entries();
  if (entries.length > 0 && entries.every(([key]) => Number.isInteger(key) && (key as number) > 0)) {
    const length = entries.reduce((max, [key]) => Math.max(max, key as number), 0);
    if (length > 10 && length > 2 * entries.length) fail("Cannot serialise table: excessively sparse array");
    return `[${Array.from({ length }, (_, i) => toJson(value.get(i + 1), depth + 1))}]`;
  }
  const name = (key: Value): string =>
    asString(key) ?? fail(`Cannot serialise ${typeOf(key)}: table key must be a number or string`);
  return `{${entries.map(([key, item]) => `${toJson(name(key), 0)}:${toJson(item, depth + 1)}`)}}`;
}

function fromJson(text: string): Value {
  // Strings hold bytes, so an escaped character becomes its bytes in UTF-8.
  const bytes = text.replace(/\\\\|(?:\\u(?!00[0-7])[\da-f]{4})+/gi, (found) =>
    found === "\\\\" ? found : Buffer.from(JSON.parse(`"${found}"`)).toString("latin1"),
  );
  try {
    return JSON.parse(bytes, (_, value) =>
      Array.isArray(value) ? new Table(value) : typeof value === "object" && value !== null ? new Table([], value) : value,
    );
  } catch {
    fail("Expected value but found invalid token at character 1");
  }
}

export const cjson = library(
  { encode: ({ all }) => toJson(all[0], 1), decode: (given) => fromJson(given.string(0)) },
  { null: null },
);

function tagged(tag: number, size: number, value: number): string {
  const digits = BigInt.asUintN(8 * size, BigInt(value))
    .toString(16)
    .padStart(2 * size, "0");
  return String.fromCharCode(tag) + Buffer.from(digits, "hex").toString("latin1");
}

function packNumber(value: number): string {
  if (Number.isInteger(value) && Math.abs(value) < 2 ** 63) {
    if (value >= -32 && value < 128) return String.fromCharCode(value & 255);
    const step = [8, 16, 32, 64].findIndex((bits) => (value < 0 ? value >= -(2 ** (bits - 1)) : value < 2 ** bits));
    return tagged((value < 0 ? 0xd0 : 0xcc) + step, 2 ** step, value);
  }
  const isSingle = Math.fround(value) === value;
  const bytes = Buffer.alloc(isSingle ? 4 : 8);
  bytes[isSingle ? "writeFloatBE" : "writeDoubleBE"](value);
  return (isSingle ? "\xca" : "\xcb") + bytes.toString("latin1");
}

function pack(value: Value, depth = 0): string {
  const header = (length: number, short: number, limit: number, long: number): string =>
    length < limit ? String.fromCharCode(short + length) : length < 65536 ? tagged(long, 2, length) : tagged(long + 1, 4, length);
  if (typeof value === "number") return packNumber(value);
  if (typeof value === "boolean") return value ? "\xc3" : "\xc2";
  if (typeof value === "string") {
    return (
      (value.length >= 32 && value.length < 256 ? tagged(0xd9, 1, value.length) : header(value.length, 0xa0, 32, 0xda)) + value
    );
  }
  if (!(value instanceof Table) || depth >= 16) return "\xc0";
  const entries = value.entries();
  const isList = entries.every(([key], i) => key === i + 1);
  const items = (isList ? value.list : entries.flat()).map((item) => pack(item, depth + 1));
  return header(entries.length, isList ? 0x90 : 0x80, 16, isList ? 0xdc : 0xde) + items.join("");
}

function unpackAll(text: string): Value[] {
  let at = 0;
  const take = (length: number): string => {
    at += length;
    if (at > text.length) throw new LuaError("Missing bytes in input.");
    return text.slice(at - length, at);
  };
  const bytes = (length: number): Buffer => Buffer.from(take(length), "latin1");
  const whole = (size: number): bigint => BigInt(`0x${bytes(size).toString("hex")}`);
  const table = (length: number, isMap: boolean): Table => {
    const made = new Table();
    for (let i = 1; i <= length; i++) made.set(isMap ? next() : i, next());
    return made;
  };
  const next = (): Value => {
    const tag = take(1).charCodeAt(0);
    if (tag < 0x80 || tag >= 0xe0) return (tag << 24) >> 24;
    if (tag < 0xa0) return table(tag & 15, tag < 0x90);
    if (tag < 0xc0) return take(tag & 31);
    if (tag === 0xc0) return undefined;
    if (tag === 0xc2 || tag === 0xc3) return tag === 0xc3;
    if (tag === 0xca || tag === 0xcb) return tag === 0xca ? bytes(4).readFloatBE() : bytes(8).readDoubleBE();
    if (tag >= 0xcc && tag <= 0xcf) return Number(whole(2 ** (tag - 0xcc)));
    if (tag >= 0xd0 && tag <= 0xd3) return Number(BigInt.asIntN(8 * 2 ** (tag - 0xd0), whole(2 ** (tag - 0xd0))));
    if (tag >= 0xd9 && tag <= 0xdb) return take(Number(whole(2 ** (tag - 0xd9))));
    return tag >= 0xdc ? table(Number(whole(tag % 2 === 0 ? 2 : 4)), tag >= 0xde) : fail("Bad data format in input.");
  };
  const values: Value[] = [];
  while (at < text.length) values.push(next());
  return values;
}

export const cmsgpack = library({
  pack: ({ all }) => all.map((value) => pack(value)).join(""),
  unpack: (given) => unpackAll(given.string(0)),
});

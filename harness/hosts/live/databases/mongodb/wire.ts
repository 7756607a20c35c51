/** The messages of MongoDB's wire protocol. */

import { serialize } from "bson";
import { type Document, decode } from "./bson.ts";

export const opcodes = { query: 2004, compressed: 2012, message: 2013 } as const;
const flagBits = { hasChecksum: 1, moreToCome: 2 } as const;
const headerLength = 16;

/** The length of the first message in `bytes`. Undefined if it is incomplete. */
export function messageLength(bytes: Buffer): number | undefined {
  if (bytes.length < headerLength) return undefined;
  const length = Math.max(headerLength, bytes.readInt32LE(0));
  return length <= bytes.length ? length : undefined;
}

export const opcodeOf = (message: Buffer): number => message.readInt32LE(12);

/** Whether the sender of an OP_MSG expects no reply to it. */
export const isUnacknowledged = (message: Buffer): boolean => (message.readUInt32LE(headerLength) & flagBits.moreToCome) !== 0;

/** The sections of an OP_MSG: its body, and the lists of documents that stand for fields of the body. @throws RangeError */
export function sectionsOf(message: Buffer): { readonly body: Buffer; readonly lists: ReadonlyMap<string, readonly Buffer[]> } {
  const end = message.length - (message.readUInt32LE(headerLength) & flagBits.hasChecksum ? 4 : 0);
  const lists = new Map<string, Buffer[]>();
  let body: Buffer = Buffer.alloc(0);
  for (let at = headerLength + 4; at < end;) {
    const section = sized(message, at + 1);
    if (message[at] === 0) body = section;
    else {
      const documents: Buffer[] = [];
      const nameEnd = section.indexOf(0, 4);
      for (let next = nameEnd + 1; next < section.length; next += documents.at(-1)!.length) documents.push(sized(section, next));
      lists.set(section.toString("utf8", 4, nameEnd), documents);
    }
    at += 1 + section.length;
  }
  return { body, lists };
}

/** The bytes that begin at `at` with their own length. */
function sized(bytes: Buffer, at: number): Buffer {
  const length = bytes.readInt32LE(at);
  if (length < 5 || at + length > bytes.length) throw new RangeError("the message is malformed");
  return bytes.subarray(at, at + length);
}

/** The command or reply in an OP_MSG. @throws if it is malformed */
export function documentOf(message: Buffer): Document {
  const { body, lists } = sectionsOf(message);
  return { ...decode(body), ...Object.fromEntries([...lists].map(([name, documents]) => [name, documents.map(decode)])) };
}

const int32 = (value: number): Buffer => Buffer.from(Int32Array.of(value).buffer);

/** An OP_MSG. `documents` are encoded already, and become the field of that name. */
export function toMessage(command: Document, documents: readonly Buffer[] = []): Buffer {
  const list = Buffer.concat([Buffer.from("documents\0"), ...documents]);
  const sections = [
    Buffer.from([0]),
    serialize(command),
    ...(documents.length > 0 ? [Buffer.from([1]), int32(list.length + 4), list] : []),
  ];
  const rest = Buffer.concat([int32(1), int32(0), int32(opcodes.message), int32(0), ...sections]);
  return Buffer.concat([int32(rest.length + 4), rest]);
}

/** The code and message of a reply's first error. Undefined if it has none. */
export function errorOf(reply: Document): string | undefined {
  const { code, errmsg } = (reply["writeErrors"] as readonly Document[] | undefined)?.[0] ?? reply;
  return errmsg === undefined ? undefined : `${code} ${errmsg}`;
}

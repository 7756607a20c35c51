/** The packets of MySQL's client/server protocol. */

/** A payload of this length continues in the next packet. */
const maxPayload = 0xff_ffff;

export const commands = {
  quit: 0x01,
  query: 0x03,
  fieldList: 0x04,
  changeUser: 0x11,
  prepare: 0x16,
  execute: 0x17,
  longData: 0x18,
  close: 0x19,
  fetch: 0x1c,
  resetConnection: 0x1f,
  bulkExecute: 0xfa,
} as const;

/** Bits of the server's status in OK and EOF packets. */
export const statusBits = { inTransaction: 0x01, moreResults: 0x08, cursorExists: 0x40 } as const;

/** The length of the first message in `bytes`, with the packets that continue it. Undefined if it is incomplete. */
export function messageLength(bytes: Buffer): number | undefined {
  for (let at = 0; at + 4 <= bytes.length;) {
    const length = bytes.readUIntLE(at, 3);
    at += 4 + length;
    if (length < maxPayload) return at <= bytes.length ? at : undefined;
  }
  return undefined;
}

export function payloadOf(message: Buffer): Buffer {
  if (message.length < 4 + maxPayload) return message.subarray(4);
  const parts: Buffer[] = [];
  for (let at = 0; at < message.length; at += 4 + maxPayload) parts.push(message.subarray(at + 4, at + 4 + maxPayload));
  return Buffer.concat(parts);
}

export function toMessage(payload: Buffer, sequence = 0): Buffer {
  const parts: Buffer[] = [];
  for (let at = 0, next = sequence; at <= payload.length; at += maxPayload, next++) {
    const part = payload.subarray(at, at + maxPayload);
    const header = Buffer.from([0, 0, 0, next & 0xff]);
    header.writeUIntLE(part.length, 0, 3);
    parts.push(header, part);
  }
  return Buffer.concat(parts);
}

/** Reads the fields of a payload in order. Its methods throw a RangeError past the end. */
export class Fields {
  private readonly bytes: Buffer;
  private at: number;

  constructor(bytes: Buffer, at = 0) {
    this.bytes = bytes;
    this.at = at;
  }

  get hasMore(): boolean {
    return this.at < this.bytes.length;
  }

  take(length: number): Buffer {
    if (this.at + length > this.bytes.length) throw new RangeError("the packet ends too early");
    this.at += length;
    return this.bytes.subarray(this.at - length, this.at);
  }

  integer(length: number): number {
    return this.take(length).readUIntLE(0, length);
  }

  /** A length-encoded integer. */
  count(): number {
    const first = this.integer(1);
    if (first < 0xfc) return first;
    return first === 0xfe ? Number(this.take(8).readBigUInt64LE()) : this.integer(first - 0xfa);
  }

  /** A length-encoded string, or NULL. */
  value(): Buffer | null {
    if (this.bytes[this.at] !== 0xfb) return this.take(this.count());
    this.at++;
    return null;
  }
}

export const isError = (payload: Buffer): boolean => payload[0] === 0xff;
/** A row can begin with the same byte, but only if its first value is longer than a packet. */
export const isEof = (payload: Buffer): boolean => payload[0] === 0xfe && payload.length < maxPayload;

/** "1062 Duplicate entry 'a' for key 'name'" */
export function errorOf(payload: Buffer): string {
  return `${payload.readUInt16LE(1)} ${payload.toString("utf8", payload[3] === 0x23 ? 9 : 3)}`;
}

export function readOk(payload: Buffer): { readonly affectedRows: number; readonly status: number } {
  const fields = new Fields(payload, 1);
  const affectedRows = fields.count();
  fields.count();
  return { affectedRows, status: fields.integer(2) };
}

/** A row of the text protocol. */
export type Row = readonly (Buffer | null)[];

export function readRow(payload: Buffer): Row {
  const row: (Buffer | null)[] = [];
  for (const fields = new Fields(payload); fields.hasMore;) row.push(fields.value());
  return row;
}

/** The type of a column or parameter, with 0x8000 added if it is unsigned. */
export type BinaryType = number;

const integerLengths: Readonly<Record<number, number>> = { 1: 1, 2: 2, 3: 4, 9: 4, 13: 2 };

/** Reads one value of the binary protocol, which prepared statements use, and returns it as the text protocol has it. */
export function readBinaryValue(fields: Fields, type: BinaryType): Buffer | null {
  const [code, isUnsigned] = [type & 0xff, type >= 0x8000];
  const text = (value: unknown): Buffer => Buffer.from(String(value));
  const length = integerLengths[code];
  if (length !== undefined) return text(fields.take(length)[isUnsigned ? "readUIntLE" : "readIntLE"](0, length));
  if (code === 4) return text(fields.take(4).readFloatLE());
  if (code === 5) return text(fields.take(8).readDoubleLE());
  if (code === 6) return null;
  if (code === 8) return text(fields.take(8)[isUnsigned ? "readBigUInt64LE" : "readBigInt64LE"]());
  if (code !== 7 && (code < 10 || code > 12)) return fields.value();
  const time = Buffer.concat([fields.take(fields.integer(1))], 12);
  const pairs = (from: number, to: number, separator: string): string =>
    [...time.subarray(from, to)].map((part) => String(part).padStart(2, "0")).join(separator);
  return text(code === 11 ? pairs(5, 8, ":") : `${time.readUInt16LE(0)}-${pairs(2, 4, "-")} ${pairs(4, 7, ":")}`);
}

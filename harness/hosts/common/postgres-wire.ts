/** The messages of PostgreSQL's protocol, version 3: a letter, a length, and a body. The first message of a client has no letter. */

export function message(letter: string, body: Buffer | string = ""): Buffer {
  const whole = Buffer.concat([Buffer.from(letter), Buffer.alloc(4), Buffer.from(body)]);
  whole.writeInt32BE(whole.length - letter.length, letter.length);
  return whole;
}

export const query = (sql: string): Buffer => message("Q", `${sql}\0`);

/** An ErrorResponse after which the server closes the connection. */
export const fatal = (code: string, text: string): Buffer => message("E", `SFATAL\0VFATAL\0C${code}\0M${text}\0\0`);

export function startup(parameters: Readonly<Record<string, string>>): Buffer {
  return message("", `\0\x03\0\0${Object.entries(parameters).flat().join("\0")}\0\0`);
}

export const letterOf = (whole: Buffer): string => String.fromCharCode(whole[0]!);

/** The length of the first message in `bytes`. Undefined if it is incomplete. */
export function messageLength(bytes: Buffer): number | undefined {
  const length = bytes.length < 5 ? 5 : 1 + Math.max(4, bytes.readInt32BE(1));
  return length <= bytes.length ? length : undefined;
}

/** The whole messages at the beginning of `bytes`, and the rest. */
export function split(bytes: Buffer): [whole: Buffer[], rest: Buffer] {
  const whole: Buffer[] = [];
  let at = 0;
  while (at + 5 <= bytes.length) {
    const end = at + 1 + Math.max(4, bytes.readInt32BE(at + 1));
    if (end > bytes.length) break;
    whole.push(bytes.subarray(at, end));
    at = end;
  }
  return [whole, bytes.subarray(at)];
}

/** The first strings of a message's body. */
export function stringsOf(whole: Buffer, count?: number): string[] {
  return whole.toString("utf8", 5).split("\0", count);
}

/** A counted list of values, as in a row or among the parameters of a statement. NULL is undefined. */
export function valuesAt(whole: Buffer, from: number): (Buffer | undefined)[] {
  const values: (Buffer | undefined)[] = [];
  for (let at = from + 2; at + 4 <= whole.length && values.length < whole.readUInt16BE(from);) {
    const length = whole.readInt32BE(at);
    values.push(length < 0 ? undefined : whole.subarray(at + 4, at + 4 + length));
    at += 4 + Math.max(0, length);
  }
  return values;
}

export interface Problem {
  readonly code: string;
  readonly text: string;
  /** The place in the statement, in characters from 1. */
  readonly position: number | undefined;
}

/** Reads an ErrorResponse. */
export function problemOf(whole: Buffer): Problem {
  const fields = new Map(stringsOf(whole).map((field) => [field[0], field.slice(1)]));
  const position = fields.get("P");
  return { code: fields.get("C") ?? "", text: fields.get("M") ?? "", position: position ? Number(position) : undefined };
}

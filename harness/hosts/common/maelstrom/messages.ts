/** Maelstrom's messages: one line of JSON each, with `src`, `dest` and a `body`. Only between nodes may a body lack its `type`. */

import { jsonLine } from "../../../text/json-line.ts";

export interface Body {
  readonly type: string;
  readonly [field: string]: unknown;
}

export interface Envelope {
  readonly src: string;
  readonly dest: string;
  readonly body: Body;
}

/** The codes of errors after which an operation has certainly not happened. All others leave that open. */
export const definiteErrors: ReadonlyMap<unknown, string> = new Map([
  [1, "node-not-found"],
  [10, "not-supported"],
  [11, "temporarily-unavailable"],
  [12, "malformed-request"],
  [14, "abort"],
  [20, "key-does-not-exist"],
  [21, "key-already-exists"],
  [22, "precondition-failed"],
  [30, "txn-conflict"],
]);

export const error = (code: number, text: string): Body => ({ type: "error", code, text });

export const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

const textOrNumber = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Ids of 64 bits would lose their last digits as numbers, so they travel as texts. */
function keepingDigits(line: string): string {
  if (!/\d{16}/.test(line)) return line;
  return line.replace(textOrNumber, (one) =>
    /^-?\d+$/.test(one) && !Number.isSafeInteger(Number(one)) ? `"int64:${one}"` : one,
  );
}

/** The message in a line, or what is wrong with it. `isNode`: whether a destination is another node. */
export function readMessage(line: string, isNode?: (dest: string) => boolean): Envelope | string {
  let data: unknown;
  try {
    data = JSON.parse(keepingDigits(line));
  } catch {
    return line.includes("}{") ? "is not JSON; end each message with a line break" : "is not JSON; print logs to stderr";
  }
  if (!isMap(data)) return "is not an object with src, dest and body";
  const missing = ["src", "dest"].find((field) => typeof data[field] !== "string");
  if (missing !== undefined) return `has no string as "${missing}"`;
  return isMap(data["body"]) && (typeof data["body"]["type"] === "string" || isNode?.(data["dest"] as string) === true)
    ? (data as unknown as Envelope)
    : 'has no "body" with a "type"';
}

export function writeMessage(envelope: Envelope & { readonly id: number }): string {
  const line = jsonLine(envelope);
  return line.includes("int64:") ? line.replace(/(?<!\\)"int64:(-?\d{16,})"/g, "$1") : line;
}

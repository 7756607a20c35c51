/** Redis's wire format, RESP2 and RESP3. Every string here holds bytes, one in each character. */

import { formatScore } from "./numbers.ts";

/** A plain string is a bulk string, and a plain number an integer. */
export type Reply =
  | string
  | number
  | bigint
  | boolean
  | null
  | Reply[]
  | { readonly kind: "status" | "error" | "verbatim"; readonly text: string }
  | { readonly kind: "double"; readonly value: number }
  | { readonly kind: "set" | "push"; readonly items: Reply[] }
  /** RESP2 flattens both. RESP3 has a type for maps, and sends pairs as arrays of two. */
  | { readonly kind: "map" | "pairs"; readonly items: (readonly [Reply, Reply])[] }
  | { readonly kind: "null-array" }
  /** Any number of replies to one command, as SUBSCRIBE gives. */
  | { readonly kind: "several"; readonly items: Reply[] };

export type Protocol = 2 | 3;

export const status = (text: string): Reply => ({ kind: "status", text });
export const error = (text: string): Reply => ({ kind: "error", text });
export const double = (value: number): Reply => ({ kind: "double", value });
export const set = (items: Iterable<Reply>): Reply => ({ kind: "set", items: [...items] });
export const push = (...items: Reply[]): Reply => ({ kind: "push", items });
export const map = (items: Iterable<readonly [Reply, Reply]>): Reply => ({ kind: "map", items: [...items] });
export const pairs = (items: (readonly [Reply, Reply])[]): Reply => ({ kind: "pairs", items });
export const fields = (object: Readonly<Record<string, Reply>>): Reply => map(Object.entries(object));
export const ok = status("OK");
export const nullArray: Reply = { kind: "null-array" };

export function errorOf(reply: Reply): string | undefined {
  return typeof reply === "object" && reply !== null && "kind" in reply && reply.kind === "error" ? reply.text : undefined;
}

export function encode(reply: Reply, protocol: Protocol = 2): string {
  const isThree = protocol === 3;
  if (typeof reply === "string") return `$${reply.length}\r\n${reply}\r\n`;
  if (typeof reply === "boolean") return isThree ? `#${reply ? "t" : "f"}\r\n` : encode(Number(reply));
  if (typeof reply !== "object") return `:${reply}\r\n`;
  if (reply === null) return isThree ? "_\r\n" : "$-1\r\n";
  const all = (items: readonly Reply[]): string => items.map((item) => encode(item, protocol)).join("");
  if (Array.isArray(reply)) return `*${reply.length}\r\n${all(reply)}`;
  switch (reply.kind) {
    case "status":
    case "error":
      return `${reply.kind === "status" ? "+" : "-"}${reply.text.replace(/[\r\n]/g, " ")}\r\n`;
    case "verbatim":
      return isThree ? `=${reply.text.length + 4}\r\ntxt:${reply.text}\r\n` : encode(reply.text);
    case "double":
      return isThree ? `,${formatScore(reply.value)}\r\n` : encode(formatScore(reply.value));
    case "set":
    case "push":
      return `${!isThree ? "*" : reply.kind === "set" ? "~" : ">"}${reply.items.length}\r\n${all(reply.items)}`;
    case "map":
    case "pairs": {
      const { length } = reply.items;
      if (isThree && reply.kind === "pairs") return `*${length}\r\n${all(reply.items.map((pair) => [...pair]))}`;
      return `${isThree ? `%${length}` : `*${2 * length}`}\r\n${reply.items.map(all).join("")}`;
    }
    case "null-array":
      return isThree ? "_\r\n" : "*-1\r\n";
    case "several":
      return all(reply.items);
  }
}

/** The bytes are no request. Redis says why and closes the connection. */
export class ProtocolError extends Error {}

const longestLine = 64 * 1024;
export const longestString = 512 * 1024 * 1024;

/** Cuts a stream of bytes into requests. */
export class RequestReader {
  private text = "";
  private at = 0;
  /** The arguments of the request that has begun, and how many are still to come. */
  private args: string[] = [];
  private missing = 0;
  /** The length of the argument whose header has been read. */
  private length: number | undefined;

  add(bytes: string): void {
    this.text = this.text.slice(this.at) + bytes;
    this.at = 0;
  }

  /** The next whole request, if there is one. @throws ProtocolError */
  next(): string[] | undefined {
    while (this.missing === 0) {
      const line = this.line();
      if (line === undefined) return undefined;
      if (line.startsWith("*")) {
        if (!/^\*(?:0|-?[1-9]\d{0,8})$/.test(line)) throw new ProtocolError("invalid multibulk length");
        this.missing = Math.max(0, Number(line.slice(1)));
      } else if (line.trim() !== "") return inlineWords(line);
    }
    for (; this.missing > 0; this.missing--) {
      if (this.length === undefined) {
        const line = this.line();
        if (line === undefined) return undefined;
        if (!line.startsWith("$")) throw new ProtocolError(`expected '$', got '${line[0] ?? " "}'`);
        this.length = Number(line.slice(1));
        if (!/^\$(?:0|[1-9]\d*)$/.test(line) || this.length > longestString) throw new ProtocolError("invalid bulk length");
      }
      if (this.text.length < this.at + this.length + 2) return undefined;
      this.args.push(this.text.slice(this.at, this.at + this.length));
      this.at += this.length + 2;
      this.length = undefined;
    }
    return this.args.splice(0);
  }

  private line(): string | undefined {
    const end = this.text.indexOf("\n", this.at);
    if (end < 0 && this.text.length - this.at > longestLine) throw new ProtocolError("too big inline request");
    if (end < 0) return undefined;
    const line = this.text.slice(this.at, this.text[end - 1] === "\r" ? end - 1 : end);
    this.at = end + 1;
    return line;
  }
}

const escapes: Readonly<Record<string, string>> = { n: "\n", r: "\r", t: "\t", b: "\b", a: "\x07" };

/** The words of a request that was typed as one line. */
function inlineWords(line: string): string[] {
  return [...line.matchAll(/"((?:[^"\\]|\\.)*)"(?!\S)|'((?:\\'|[^'])*)'(?!\S)|\S+/g)].map(([word, quoted, literal]) => {
    if (literal !== undefined) return literal.replaceAll("\\'", "'");
    if (quoted === undefined && /["']/.test(word)) throw new ProtocolError("unbalanced quotes in request");
    return (
      quoted?.replace(/\\(x[\da-fA-F]{2}|.)/g, (_, code: string) =>
        code.length === 3 ? String.fromCharCode(Number(`0${code}`)) : (escapes[code] ?? code),
      ) ?? word
    );
  });
}

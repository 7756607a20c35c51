/** Reads what the segments of an app carry: the head and the body of HTTP, or the messages of any other protocol. */

import type { Content } from "../../sim/model/contents.ts";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { orElse } from "../../text/or-else.ts";
import { formatData, visible } from "../words/text.ts";
import { recordOf } from "./causes.ts";
import type { View } from "./view.ts";

export interface Payload {
  /** The request line or the status line, if the segment begins an HTTP message. */
  readonly firstLine?: string;
  readonly headers: readonly (readonly [name: string, value: string])[];
  /** Its part of a body, or the messages that it completes. */
  readonly bodies: readonly string[];
}

const httpStart = /^(?:HTTP\/1\.[01] \d{3}|[A-Z]+ \S+ HTTP\/1\.[01]\r\n)/;

/** Undefined unless the record is a segment with data. */
export function payloadOf(record: TraceRecord): Payload | undefined {
  if (!("channel" in record) || record.tcp !== "data") return undefined;
  const { bytes = "", says = "" } = record.message as { readonly bytes?: unknown; readonly says?: string };
  const raw = typeof bytes === "string" ? bytes : "";
  const headLength = httpStart.test(raw) ? `${raw}\r\n\r\n`.indexOf("\r\n\r\n") : undefined;
  const [firstLine, ...lines] = headLength === undefined ? [] : raw.slice(0, headLength).split("\r\n");
  const rest = headLength === undefined ? raw : raw.slice(headLength + 4);
  // `says` is decoded but short, so the bytes are better wherever they are plain text.
  const text = decoded(withoutChunking(rest));
  const bodies = record.contents?.map(contentText) ?? [text ?? says];
  return {
    ...(firstLine !== undefined && { firstLine }),
    headers: lines.map((line) => [line.replace(/:.*/s, ""), line.replace(/^[^:]*:?\s*/, "")]),
    bodies: bodies.filter((body) => body !== ""),
  };
}

export function contentText({ text, decoded: value, isBinary, size = text.length }: Content): string {
  if (value !== undefined) return formatData(value);
  return isBinary ? `${size} bytes: ${visible(text)}` : text;
}

/** The data of whole chunks. Anything else is returned as it is. */
function withoutChunking(bytes: string): string {
  let [data, rest] = ["", bytes];
  while (rest !== "") {
    const size = /^([\da-f]+)\r\n/i.exec(rest);
    const end = size === null ? -1 : size[0].length + Number.parseInt(size[1]!, 16);
    if (size === null || !rest.startsWith("\r\n", end)) return bytes;
    [data, rest] = [data + rest.slice(size[0].length, end), rest.slice(end + 2)];
  }
  return data;
}

/** `bytes` has one character for each byte. Undefined if they are not text in UTF-8. */
function decoded(bytes: string): string | undefined {
  const array = Uint8Array.from(bytes, (byte) => byte.charCodeAt(0));
  const text = orElse(() => new TextDecoder("utf-8", { fatal: true }).decode(array), undefined);
  return text === undefined || /[^\P{Cc}\t\r\n]/u.test(text) ? undefined : text;
}

/** The request and the response of a fact about an HTTP exchange, as far as the page has them. */
export function exchangeOf(view: View, fact: TraceRecord): { request?: TraceRecord; response?: TraceRecord } {
  if (fact.kind !== "fact" || fact.request === undefined) return {};
  const begins = (record: TraceRecord | undefined, start: string): record is TraceRecord =>
    record !== undefined && payloadOf(record)?.firstLine?.startsWith(start) === true;
  const request = [fact.follows, fact.cause].map((n) => recordOf(view, n ?? 0)).find((one) => begins(one, fact.request!));
  const siblings = (view.effects.get(fact.cause) ?? []).filter((n) => n > fact.n).map((n) => recordOf(view, n)!);
  // One handler may respond to several requests, and states a fact before each response.
  const next = siblings.find((one) => (one.kind === "fact" && one.request !== undefined) || begins(one, "HTTP/"));
  const isOwn = next?.kind === "send" && (request?.kind !== "deliver" || next.to === request.from);
  return { ...(request && { request }), ...(isOwn && { response: next }) };
}

/** The body of the response that such a fact is about, in one line. Empty if it has none. */
export function responseBodyOf(view: View, fact: TraceRecord): string {
  const { response } = exchangeOf(view, fact);
  const [body] = (response && payloadOf(response)?.bodies) ?? [];
  return body === undefined ? "" : orElse(() => formatData(JSON.parse(body)), visible(body));
}

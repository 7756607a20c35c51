/** Reads one HTTP/1.x response from the bytes of a connection, as RFC 9112 frames it. */

import { cutMark, resentMark } from "../../../check/servers/requests.ts";
import { type HttpMessage, MessageReader } from "./message-reader.ts";

export interface Response extends Pick<HttpMessage, "status" | "headers" | "setCookies"> {
  /** This is as much of the body as the reader was asked to keep. */
  readonly body: string;
}

/** A body may never end, and the timeout does not stop one that takes no virtual time. */
const maxBodyBytes = 16 * 1_024 * 1_024;

/** The reason of a failed request has so many characters of the body. An error of the start has more. */
export const shownLength = 80;
export const startLength = 200;

export const classOf = (status: number): number => Math.floor(status / 100);

export class TooLargeError extends Error {}

/** Returns the start of a text as one line, without control characters. */
export function excerpt(text: string, maxLength: number): string {
  const line = [...text.replace(/[\s\p{C}]+/gu, " ").trim()];
  return line.slice(0, maxLength).join("") + (line.length > maxLength ? "..." : "");
}

export class ResponseReader {
  /** These are the first bytes, for an error message. */
  private start = "";
  private whole: HttpMessage | undefined;
  /** Whether more than the response has arrived, or the end of the connection. */
  private isSpent = false;
  private readonly reader: MessageReader;
  private readonly keptBytes: number;

  /** The body beyond `keptBytes` is left out. A response to HEAD has none. */
  constructor(keptBytes: number, isForHead = false) {
    this.keptBytes = keptBytes;
    this.reader = new MessageReader("RESPONSE", (message) => (this.whole ??= message), isForHead);
  }

  get hasBytes(): boolean {
    return this.start !== "";
  }

  /** It is 0 until the headers have arrived. */
  get status(): number {
    return (this.whole ?? this.reader.message)?.status ?? 0;
  }

  get response(): Response {
    const { status = 0, headers = {}, setCookies = [], body = [] } = this.whole ?? this.reader.message ?? {};
    return { status, headers, setCookies, body: Buffer.concat(body).subarray(0, this.keptBytes).toString() };
  }

  /** The connection may be idle for so many ms before another request. 0 forbids one. */
  get reusableForMs(): number {
    const { connection = "", "keep-alive": hints = "" } = this.whole!.headers;
    if (this.isSpent || /\bclose\b/i.test(connection)) return 0;
    if (this.whole!.isVersion10 && !/\bkeep-alive\b/i.test(connection)) return 0;
    if (/\bmax=0\b/i.test(hints)) return 0;
    const seconds = Number(/\btimeout=(\d+)/i.exec(hints)?.[1] ?? Number.POSITIVE_INFINITY);
    // Node's agent leaves the same margin, so that no request crosses the server's close.
    return Math.max(0, seconds - 1) * 1_000;
  }

  /** Returns whether the response is complete. @throws if the bytes are not HTTP */
  add(bytes: Buffer): boolean {
    this.start += bytes.toString("latin1", 0, shownLength - this.start.length);
    // The parser waits for a line break, which another protocol may never send.
    if (!"HTTP/".startsWith(this.start.trimStart().slice(0, 5)))
      throw new Error(`HTTP protocol error: expected a status line, found "${excerpt(this.start.split("\n")[0]!, 40)}"`);
    const early = this.reader.read(bytes.subarray(0, -1));
    this.isSpent = this.whole !== undefined;
    const error = early ?? this.reader.read(bytes.subarray(-1));
    if (this.reader.bodyBytes > maxBodyBytes)
      throw new TooLargeError(`HTTP ${this.status}, but the body of the response exceeds 16 MiB`);
    if (this.whole === undefined && error !== undefined) throw new Error(`HTTP protocol error: ${error.code ?? error.message}`);
    return this.whole !== undefined;
  }

  /** The server has closed the connection. Returns whether the response is complete, and not cut short. */
  end(): boolean {
    this.isSpent = true;
    this.reader.end();
    return this.whole !== undefined;
  }
}

/** An error page often has its status in its title, and that title again as a heading. */
function textOfPage(page: string, status: number): string {
  const markup = /<(?:style|script)\b.*?(?:<\/(?:style|script)>|$)|<[^>]*>?/is;
  const parts = page.split(markup).flatMap((part) => part.trim() || []);
  const text = parts.filter((part, i) => part !== parts[i - 1]).join(" ");
  return text.replace(new RegExp(`^${status} `), "");
}

/** Returns the status with the target of a redirect, or else with the start of the body's text. */
export function describeResponse({ status, headers, body }: Omit<Response, "setCookies">, maxLength: number): string {
  const { location } = headers;
  if (location !== undefined) return `HTTP ${status} to ${excerpt(location, maxLength)}`;
  const text = excerpt(/^\s*</.test(body) ? textOfPage(body, status) : body, maxLength);
  return text === "" ? `HTTP ${status}` : `HTTP ${status}: ${text}`;
}

export interface Retry {
  /** It is set if a kept connection has ended without a response, and a new one has got it. "cut": the request had been waiting. */
  readonly firstTry?: "closed" | "cut";
}

/** Returns the result of an operation that has succeeded. */
export function describeSuccess({ status, firstTry }: Retry & { readonly status: number }): string {
  return `HTTP ${status}${firstTry === undefined ? "" : { closed: resentMark, cut: cutMark }[firstTry]}`;
}

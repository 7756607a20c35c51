/** Reads one HTTP/1.x response from the bytes of a connection, as RFC 9112 frames it. */

import { cutMark, resentMark } from "../../../check/servers/requests.ts";

export interface Response {
  readonly status: number;
  /** The names are in lower case. Repeated fields are joined by commas. */
  readonly headers: Readonly<Record<string, string>>;
  /** These are the Set-Cookie fields. Their dates have commas, so `headers` cannot keep them apart. */
  readonly setCookies: readonly string[];
  /** This is as much of the body as the reader was asked to keep. */
  readonly body: string;
}

type State = "status" | "header" | "data" | "size" | "chunk-end" | "trailer" | "done";

/** Browsers refuse longer headers too. */
const maxHeadBytes = 262_144;
/** A body may never end, and the timeout does not stop one that takes no virtual time. */
const maxBodyBytes = 16 * 1_024 * 1_024;
const lineFeed = 10;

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

function invalid(what: string, found: string): Error {
  return new Error(`HTTP protocol error: expected ${what}, found "${excerpt(found, 40)}"`);
}

export class ResponseReader {
  /** It is 0 until the status line has arrived. */
  status = 0;
  hasBytes = false;
  private headers: Record<string, string> = Object.create(null);
  private setCookies: string[] = [];
  private bodyBytes = 0;
  private state: State = "status";
  private line = "";
  private headBytes = 0;
  /** So much of the body or the chunk is missing. It is infinite if the close ends the body. */
  private leftBytes = 0;
  private isChunked = false;
  private isVersion10 = false;
  private hasExtraBytes = false;
  private readonly kept: Buffer[] = [];
  private roomBytes: number;
  private readonly isForHead: boolean;

  /** The body beyond `keptBytes` is only counted. A response to HEAD has none. */
  constructor(keptBytes: number, isForHead = false) {
    this.roomBytes = keptBytes;
    this.isForHead = isForHead;
  }

  get response(): Response {
    const { status, headers, setCookies, kept } = this;
    return { status, headers, setCookies, body: Buffer.concat(kept).toString() };
  }

  get endsAtClose(): boolean {
    return this.leftBytes === Number.POSITIVE_INFINITY;
  }

  /** The connection may be idle for so many ms before another request. 0 forbids one. */
  get reusableForMs(): number {
    const { connection = "", "keep-alive": hints = "" } = this.headers;
    if (this.endsAtClose || this.hasExtraBytes || /\bclose\b/i.test(connection)) return 0;
    if (this.isVersion10 && !/\bkeep-alive\b/i.test(connection)) return 0;
    if (/\bmax=0\b/i.test(hints)) return 0;
    const seconds = Number(/\btimeout=(\d+)/i.exec(hints)?.[1] ?? Number.POSITIVE_INFINITY);
    // Node's agent leaves the same margin, so that no request crosses the server's close.
    return Math.max(0, seconds - 1) * 1_000;
  }

  /** Returns whether the response is complete. @throws if the bytes are not HTTP */
  add(bytes: Buffer): boolean {
    this.hasBytes = true;
    let at = 0;
    while (at < bytes.length && this.state !== "done")
      at = this.state === "data" ? this.readData(bytes, at) : this.readLine(bytes, at);
    this.hasExtraBytes = at < bytes.length;
    return this.state === "done";
  }

  private readData(bytes: Buffer, at: number): number {
    const length = Math.min(this.leftBytes, bytes.length - at);
    this.bodyBytes += length;
    if (this.bodyBytes > maxBodyBytes)
      throw new TooLargeError(`HTTP ${this.status}, but the body of the response exceeds 16 MiB`);
    const keptBytes = Math.min(length, this.roomBytes);
    if (keptBytes > 0) this.kept.push(bytes.subarray(at, at + keptBytes));
    this.roomBytes -= keptBytes;
    this.leftBytes -= length;
    this.headBytes = 0;
    if (this.leftBytes === 0) this.state = this.isChunked ? "chunk-end" : "done";
    return at + length;
  }

  private readLine(bytes: Buffer, at: number): number {
    const end = bytes.indexOf(lineFeed, at) + 1 || bytes.length;
    const line = this.line + bytes.toString("latin1", at, end);
    this.headBytes += end - at;
    if (this.headBytes > maxHeadBytes) throw invalid("at most 256 KiB of headers", line);
    // Another protocol may never send a line break.
    if (this.state === "status" && !"HTTP/".startsWith(line.trimStart().slice(0, 5))) throw invalid("a status line", line);
    this.line = line.endsWith("\n") ? "" : line;
    if (this.line === "") this.state = this.afterLine(line.trim());
    return end;
  }

  private afterLine(line: string): State {
    if (this.state === "status") return line === "" ? "status" : this.afterStatus(line);
    if (this.state === "header") return line === "" ? this.afterHead() : this.afterHeader(line);
    if (this.state === "trailer") return line === "" ? "done" : "trailer";
    if (this.state === "size") return this.afterSize(line);
    if (line !== "") throw invalid("the end of a chunk", line);
    return "size";
  }

  private afterStatus(line: string): State {
    const [, minor, status] = /^HTTP\/1\.(\d) +([1-9]\d\d)(?: |$)/.exec(line) ?? [];
    if (status === undefined) throw invalid("a status line", line);
    this.status = Number(status);
    this.isVersion10 = minor === "0";
    this.headers = Object.create(null);
    this.setCookies = [];
    return "header";
  }

  /** A line without a name is ignored, as browsers do. */
  private afterHeader(line: string): State {
    const colon = line.indexOf(":");
    if (colon <= 0) return "header";
    const name = line.slice(0, colon).toLowerCase();
    const value = line.slice(colon + 1).trim();
    if (name === "set-cookie") this.setCookies.push(value);
    this.headers[name] = name in this.headers ? `${this.headers[name]}, ${value}` : value;
    return "header";
  }

  private afterHead(): State {
    const { "content-length": length, "transfer-encoding": encoding } = this.headers;
    if (this.status < 200) return "status";
    if (this.isForHead || this.status === 204 || this.status === 304) return "done";
    this.isChunked = /\bchunked$/i.test(encoding ?? "");
    if (this.isChunked) return "size";
    if (encoding !== undefined || length === undefined) this.leftBytes = Number.POSITIVE_INFINITY;
    else if (/^(\d{1,15})(?:, *\1)*$/.test(length)) this.leftBytes = Number.parseInt(length, 10);
    else throw invalid("a number as Content-Length", length);
    return this.leftBytes === 0 ? "done" : "data";
  }

  private afterSize(line: string): State {
    if (!/^[\da-f]{1,16}\s*(?:;|$)/i.test(line)) throw invalid("the size of a chunk", line);
    this.leftBytes = Number.parseInt(line, 16);
    return this.leftBytes === 0 ? "trailer" : "data";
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
  /** It is set if a kept connection has ended without a response, and a new one has got it. "cut": the server had taken the request. */
  readonly firstTry?: "closed" | "cut";
}

/** Returns the result of an operation that has succeeded. */
export function describeSuccess({ status, firstTry }: Retry & { readonly status: number }): string {
  return `HTTP ${status}${firstTry === undefined ? "" : { closed: resentMark, cut: cutMark }[firstTry]}`;
}

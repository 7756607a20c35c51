/** The Response that a page's `fetch` returns. It reads its own body, because the streams of Node's class cost more than the whole request. */

import { type Body, wholeBody } from "./body.ts";
import type { NetworkScope } from "./scope.ts";

export interface ResponseHead {
  readonly type: Response["type"];
  readonly url: string;
  readonly redirected: boolean;
  readonly status: number;
  readonly statusText: string;
  readonly headers: Readonly<Record<string, string>>;
}

const decoder = new TextDecoder();

function immutable(): never {
  throw new TypeError("Failed to execute a method of 'Headers': Headers are immutable");
}

const refused = { value: immutable, writable: true, configurable: true };

export function makeImmutable(headers: Headers): Headers {
  return Object.defineProperties(headers, { append: refused, set: refused, delete: refused });
}

/** Node's types declare the members as properties, which a subclass could not define as methods. */
const Base: new () => object = Response;

class PageResponse extends Base {
  readonly #head: ResponseHead;
  readonly #body: Body | undefined;
  /** Headers that can be changed. */
  readonly #mutable: Headers | undefined;
  #immutable: Headers | undefined;

  constructor(head: ResponseHead, body: Body | undefined, mutable?: Headers) {
    super();
    this.#mutable = mutable;
    this.#head = head;
    this.#body = body;
  }

  static takeWholeBody(response: object): Buffer | undefined {
    return #body in response ? response.#body?.takeWhole() : undefined;
  }

  get type(): string {
    return this.#head.type;
  }
  get url(): string {
    return this.#head.url;
  }
  get redirected(): boolean {
    return this.#head.redirected;
  }
  get status(): number {
    return this.#head.status;
  }
  get ok(): boolean {
    return this.status >= 200 && this.status < 300;
  }
  get statusText(): string {
    return this.#head.statusText;
  }
  get headers(): Headers {
    if (this.#mutable !== undefined) return this.#mutable;
    this.#immutable ??= makeImmutable(new Headers(Object.entries(this.#head.headers).filter(isVisible)));
    return this.#immutable;
  }
  get body(): ReadableStream | null {
    return this.#body?.stream ?? null;
  }
  get bodyUsed(): boolean {
    return this.#body?.isUsed === true;
  }

  clone(): PageResponse {
    if (this.#body?.isUnusable) throw new TypeError("Failed to execute 'clone' on 'Response': Response body is already used");
    return new PageResponse(this.#head, this.#body?.clone(), this.#mutable && new Headers(this.#mutable));
  }

  async arrayBuffer(): Promise<ArrayBuffer> {
    return new Uint8Array(await this.#read("arrayBuffer")).buffer;
  }
  async bytes(): Promise<Uint8Array> {
    return new Uint8Array(await this.#read("bytes"));
  }
  async text(): Promise<string> {
    return decoder.decode(await this.#read("text"));
  }
  async json(): Promise<unknown> {
    return JSON.parse(decoder.decode(await this.#read("json")));
  }
  async blob(): Promise<Blob> {
    return new Response(await this.#read("blob"), { headers: this.headers }).blob();
  }
  async formData(): Promise<FormData> {
    return new Response(await this.#read("formData"), { headers: this.headers }).formData();
  }

  #read(method: string): Promise<Buffer> | Buffer {
    if (this.#body?.isUnusable) throw new TypeError(`Failed to execute '${method}' on 'Response': body stream already read`);
    return this.#body?.collect() ?? Buffer.alloc(0);
  }
}

Reflect.deleteProperty(PageResponse.prototype, "constructor");

/** A page never sees the cookies that a response sets. */
const isVisible = ([name]: readonly [string, string]): boolean => name !== "set-cookie";

export function createResponse(head: ResponseHead, body?: Body): Response {
  return new PageResponse(head, body) as unknown as Response;
}

/** A response from a cache. Chromium lets a page change its headers, although the standard does not. */
export function createCachedResponse(scope: NetworkScope, head: ResponseHead, bytes: Uint8Array | undefined): Response {
  const headers = new Headers(Object.entries(head.headers).filter(isVisible));
  return new PageResponse(head, bytes && wholeBody(scope, undefined, bytes), headers) as unknown as Response;
}

export function headOf({ type, url, redirected, status, statusText, headers }: Response): ResponseHead {
  return { type, url, redirected, status, statusText, headers: Object.fromEntries(headers) };
}

/** Uses up the body of a response at once, if that is one of the browser's own and has arrived. */
export const { takeWholeBody } = PageResponse;

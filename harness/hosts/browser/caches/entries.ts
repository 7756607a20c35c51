/** What the Cache API stores, and how it finds the entries for a request. */

import type { ResponseHead } from "../network/response.ts";

export interface CachedRequest {
  readonly url: string;
  readonly method: string;
  /** By their names in lower case. */
  readonly headers: Readonly<Record<string, string>>;
}

export interface Entry {
  readonly request: CachedRequest;
  readonly head: ResponseHead;
  readonly body: Uint8Array | undefined;
}

export interface QueryOptions {
  readonly ignoreSearch?: unknown;
  readonly ignoreMethod?: unknown;
  readonly ignoreVary?: unknown;
}

/** The names in a response's Vary header, in lower case. */
export function variedNames({ headers }: Pick<ResponseHead, "headers">): string[] {
  return headers["vary"]?.toLowerCase().match(/[^\s,]+/g) ?? [];
}

export function matches({ request, head }: Entry, query: CachedRequest, options: QueryOptions): boolean {
  const ignored = options.ignoreSearch ? /[?#].*/ : /#.*/;
  if (query.method !== "GET" && !options.ignoreMethod) return false;
  if (request.url.replace(ignored, "") !== query.url.replace(ignored, "")) return false;
  return Boolean(options.ignoreVary) || variedNames(head).every((name) => request.headers[name] === query.headers[name]);
}

/** It goes on working for those who have opened it after it has been deleted. */
export class StoredCache {
  readonly name: string;
  /** Oldest first. */
  private entries: readonly Entry[] = [];

  constructor(name: string) {
    this.name = name;
  }

  /** Without a query, all entries. */
  find(query: CachedRequest | undefined, options: QueryOptions): readonly Entry[] {
    return query === undefined ? this.entries : this.entries.filter((entry) => matches(entry, query, options));
  }

  /** Returns whether there was such an entry. */
  delete(query: CachedRequest, options: QueryOptions): boolean {
    const { length } = this.entries;
    this.entries = this.entries.filter((entry) => !matches(entry, query, options));
    return this.entries.length < length;
  }

  /** As in Chromium, a URL has one entry, whatever its Vary header. */
  put(entry: Entry): void {
    this.delete(entry.request, { ignoreVary: true });
    this.entries = [...this.entries, entry];
  }
}

/** The caches of one origin in one profile, oldest first. */
export class OriginCaches {
  readonly byName = new Map<string, StoredCache>();
}

/** The Cache API, for pages and for all workers. A call takes effect in a later task, and its promise is settled in a further one. */

import { type Content, textContent } from "../../../sim/model/contents.ts";
import { failureBehind, isOwnAbort, markError } from "../../nodejs/fault-errors.ts";
import type { PageFetch } from "../network/fetch.ts";
import { createCachedResponse, headOf } from "../network/response.ts";
import { urlOfRequest } from "../network/site-files.ts";
import type { PageLoad } from "../page-load.ts";
import { type CachedRequest, type Entry, matches, OriginCaches, type QueryOptions, StoredCache, variedNames } from "./entries.ts";

type Options = QueryOptions | null | undefined;

/** A deletion has no body. */
type Change = Pick<Entry, "request" | "body">;

/** The caches as one page or worker reaches them. */
class Access {
  readonly load: PageLoad;
  readonly fetch: PageFetch;

  constructor(load: PageLoad, fetch: PageFetch) {
    this.load = load;
    this.fetch = fetch;
  }

  get byName(): OriginCaches["byName"] {
    return this.load.profile.shared(this.load.url.origin, OriginCaches, () => new OriginCaches()).byName;
  }

  requestOf(input: unknown): CachedRequest {
    if (input instanceof Request) return { url: input.url, method: input.method, headers: Object.fromEntries(input.headers) };
    return { url: urlOfRequest(this.load, String(input)).href, method: "GET", headers: {} };
  }

  async perform<T>(work: () => T): Promise<T> {
    const { load } = this;
    await new Promise<void>((resolve) => load.post("storage", resolve, load.hopMs()));
    const result = work();
    await new Promise<void>((resolve) => load.post("storage", resolve));
    return result;
  }

  responseOf(entry: Entry | undefined): Response | undefined {
    return entry && createCachedResponse(this.load, entry.head, entry.body);
  }

  /** `line`: that of the call. `changes`: none if the whole cache is deleted. */
  stateChange(cache: string, line: string | undefined, text: () => string, changes: readonly Change[]): void {
    const contentOf = ({ request, body }: Change): Content => ({
      ...textContent(body === undefined ? "" : new TextDecoder().decode(body)),
      place: [`cache ${cache}`, this.nameOf(request)],
    });
    this.load.state("storage-commit", () => ({
      text: `${text()} the cache ${JSON.stringify(cache)}`,
      line,
      stores: [`cache ${cache}`],
      contents: changes.length === 0 ? [{ text: "", place: [`cache ${cache}`] }] : changes.map(contentOf),
    }));
  }

  /** Without the origin, if that is the page's own. */
  nameOf({ url }: CachedRequest): string {
    return url.replace(`${this.load.url.origin}/`, "/");
  }
}

const refusal = (method: string, why: string): TypeError => new TypeError(`Failed to execute '${method}' on 'Cache': ${why}`);

function checkRequest(method: string, request: CachedRequest): CachedRequest {
  const [scheme] = request.url.split(":");
  if (scheme !== "http" && scheme !== "https") throw refusal(method, `Request scheme '${scheme}' is unsupported`);
  if (request.method !== "GET") throw refusal(method, `Request method '${request.method}' is unsupported`);
  return request;
}

/** What a write rejects with if the body of its response has failed. It is the result of a fault if that failure is. */
function errorOfBody(method: string, error: unknown): unknown {
  if (isOwnAbort(error) !== undefined) return error;
  const [own, failure] = [
    new DOMException(`Cache.${method}() encountered a network error`, "NetworkError"),
    failureBehind(error),
  ];
  return failure === undefined ? own : markError(own, failure);
}

async function readEntry(method: string, request: CachedRequest, response: unknown): Promise<Entry> {
  if (!(response instanceof Response)) throw refusal(method, "parameter 2 is not of type 'Response'.");
  const head = headOf(response);
  if (head.status === 206) throw refusal(method, "Partial response (status code 206) is unsupported");
  if (variedNames(head).includes("*")) throw refusal(method, "Vary header contains *");
  if (response.bodyUsed) throw refusal(method, "Response body is already used");
  // A body that is locked stays unused.
  const buffer = await response.arrayBuffer().catch((error: unknown) => {
    throw response.bodyUsed ? errorOfBody(method, error) : error;
  });
  const body = new Uint8Array(buffer);
  return { request, head, body: response.bodyUsed ? body : undefined };
}

class Cache {
  readonly #access: Access;
  readonly #stored: StoredCache;

  constructor(access: Access, stored: StoredCache) {
    this.#access = access;
    this.#stored = stored;
  }

  async match(input: unknown, options?: Options): Promise<Response | undefined> {
    return this.#access.responseOf((await this.#find(input ?? String(input), options))[0]);
  }

  async matchAll(input?: unknown, options?: Options): Promise<unknown[]> {
    return (await this.#find(input, options)).map((entry) => this.#access.responseOf(entry));
  }

  async keys(input?: unknown, options?: Options): Promise<Request[]> {
    return (await this.#find(input, options)).map(({ request: { url, headers } }) => new Request(url, { headers }));
  }

  async put(input: unknown, response: unknown): Promise<void> {
    const line = this.#access.load.sourceLine();
    await this.#store([await readEntry("put", checkRequest("put", this.#access.requestOf(input)), response)], line);
  }

  add(input: unknown): Promise<void> {
    return this.#add("add", [input]);
  }

  addAll(inputs: Iterable<unknown>): Promise<void> {
    return this.#add("addAll", inputs);
  }

  async delete(input: unknown, options?: Options): Promise<boolean> {
    const [access, stored] = [this.#access, this.#stored];
    const [request, line] = [access.requestOf(input), access.load.sourceLine()];
    return access.perform(() => {
      const wasThere = stored.delete(request, options ?? {});
      if (wasThere)
        access.stateChange(stored.name, line, () => `deletes ${access.nameOf(request)} from`, [{ request, body: undefined }]);
      return wasThere;
    });
  }

  #find(input: unknown, options: Options): Promise<readonly Entry[]> {
    const query = input === undefined ? undefined : this.#access.requestOf(input);
    return this.#access.perform(() => this.#stored.find(query, options ?? {}));
  }

  /** Stores all responses or none. */
  async #add(method: string, given: Iterable<unknown>): Promise<void> {
    const access = this.#access;
    const { fetch } = access;
    const [inputs, line] = [[...given], access.load.sourceLine()];
    const requests = inputs.map((input) => checkRequest(method, access.requestOf(input)));
    const download = async (request: CachedRequest, i: number): Promise<Entry> => {
      const response = await fetch(inputs[i]);
      if (response.ok) return readEntry(method, request, response);
      throw refusal(method, `Request failed (${access.nameOf(request)} has the status ${response.status})`);
    };
    const entries = await Promise.all(requests.map(download));
    if (entries.some((entry, i) => requests.slice(0, i).some((earlier) => matches(entry, earlier, {}))))
      throw new DOMException(`Failed to execute '${method}' on 'Cache': duplicate requests`, "InvalidStateError");
    await this.#store(entries, line);
  }

  #store(entries: readonly Entry[], line: string | undefined): Promise<void> {
    const [access, stored] = [this.#access, this.#stored];
    const names = (): string => entries.map(({ request }) => access.nameOf(request)).join(", ");
    return access.perform(() => {
      if (access.load.profile.isFull) throw new DOMException("Quota exceeded.", "QuotaExceededError");
      for (const entry of entries) stored.put(entry);
      if (entries.length > 0) access.stateChange(stored.name, line, () => `puts ${names()} into`, entries);
    });
  }
}

class CacheStorage {
  readonly #access: Access;

  constructor(access: Access) {
    this.#access = access;
  }

  open(given: unknown): Promise<Cache> {
    const [access, name] = [this.#access, String(given)];
    return access.perform(() => {
      if (!access.byName.has(name)) access.byName.set(name, new StoredCache(name));
      return new Cache(access, access.byName.get(name)!);
    });
  }

  has(name: unknown): Promise<boolean> {
    return this.#access.perform(() => this.#access.byName.has(String(name)));
  }

  keys(): Promise<string[]> {
    return this.#access.perform(() => [...this.#access.byName.keys()]);
  }

  delete(given: unknown): Promise<boolean> {
    const [access, name] = [this.#access, String(given)];
    const line = access.load.sourceLine();
    return access.perform(() => {
      const wasThere = access.byName.delete(name);
      if (wasThere) access.stateChange(name, line, () => "deletes", []);
      return wasThere;
    });
  }

  async match(input: unknown, options?: Options & { readonly cacheName?: unknown }): Promise<Response | undefined> {
    const access = this.#access;
    const [query, wanted] = [access.requestOf(input), options?.cacheName];
    const isSearched = ({ name }: StoredCache): boolean => wanted === undefined || name === String(wanted);
    const search = () => [...access.byName.values()].filter(isSearched).flatMap((cache) => cache.find(query, options ?? {}));
    return access.responseOf((await access.perform(search))[0]);
  }
}

/** `fetch`: that of the page or worker, for `add` and `addAll`. */
export function createCaches(load: PageLoad, fetch: PageFetch): Record<string, unknown> {
  return { caches: new CacheStorage(new Access(load, fetch)), Cache, CacheStorage };
}

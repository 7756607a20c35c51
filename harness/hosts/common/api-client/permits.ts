/** In a live run without isolation, a request that can change data waits for a permit from hosts/live/supervisor/database-use.ts. */

import { type Harm, harmOf } from "./harm.ts";
import type { HttpRequest } from "./http.ts";

/** A client is about to send this request, which can change data. With `status`, it has sent it; 0 means no response. */
export interface WriteNews {
  /** The method and the path. */
  readonly write: string;
  readonly harm: Exclude<Harm, "read">;
  readonly number: number;
  readonly status?: number;
}

/** "report": the client may send it, and must then report the status of the response. */
export type Permit = "send" | "report" | "refused";

export class Permits {
  private readonly tell: (news: WriteNews) => void;
  private readonly waiting = new Map<number, (permit: Permit) => void>();
  private count = 0;

  constructor(tell: (news: WriteNews) => void) {
    this.tell = tell;
  }

  receive(number: number, permit: Permit): void {
    this.waiting.get(number)?.(permit);
    this.waiting.delete(number);
  }

  /** Calls `send` if and when the request is permitted. */
  async send<Response extends { readonly status: number }>(
    request: HttpRequest,
    send: () => Promise<Response>,
  ): Promise<Response> {
    const harm = harmOf(request);
    // These go to a role of seedquake's, and not to the app.
    if (harm === "read" || request.url.startsWith("/.seedquake/")) return send();
    if ((await this.ask({ write: request.f, harm })) === "send") return send();
    let status = 0;
    try {
      const response = await send();
      status = response.status;
      return response;
    } finally {
      await this.ask({ write: request.f, harm, status });
    }
  }

  /** Covers the requests of `ready`, `setup` and `operate`. */
  guardFetch(): void {
    const { fetch } = globalThis;
    globalThis.fetch = (input, init) => {
      const [url, method] = input instanceof Request ? [input.url, input.method] : [String(input), "GET"];
      if (!/^\s*https?:/i.test(url) || !URL.canParse(url)) return fetch(input, init);
      const { pathname, search } = new URL(url);
      const body = init?.body ?? (input instanceof Request ? input.body : null);
      // A body that cannot be read here may name anything.
      const text = body === null ? "" : typeof body === "string" || body instanceof URLSearchParams ? String(body) : "id=";
      const f = `${(init?.method ?? method).toUpperCase()} ${pathname}`;
      return this.send({ f, url: pathname + search, text }, () => fetch(input, init));
    };
  }

  /** Never settles after a refusal: the run is ending, and an error could be caught and the request retried. */
  private ask(news: Omit<WriteNews, "number">): Promise<Permit> {
    const number = ++this.count;
    this.tell({ ...news, number });
    return new Promise((done) => this.waiting.set(number, (permit) => permit === "refused" || done(permit)));
  }
}

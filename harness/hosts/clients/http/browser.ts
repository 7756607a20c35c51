/** Sends the requests of a scenario with the cookies and tokens of one session. */

import type { Step, Target } from "../target.ts";
import type { Exchange } from "./agent.ts";
import { CookieJar, withoutQuery } from "./cookies.ts";
import { type Extras, encodeForm, extrasIn, tokenHeadersOf } from "./forms.ts";
import { isMove } from "./moves.ts";
import { redirectTargetOf } from "./redirects.ts";
import { type Request, requestOf } from "./request.ts";
import { classOf, describeResponse, shownLength } from "./response.ts";

/** It sends one request to the service. */
export type Send = (request: Request) => Promise<Exchange>;

export interface StepOptions {
  /** Without `page`, a form is sought at its own path, and then at these. */
  readonly fallbacks?: readonly string[];
  /** Returns whether the request is repeated at this target of a 307 or 308. */
  readonly follows?: (target: string) => boolean;
}

const noExtras: Extras = { fields: [], headers: {} };
/** Some frameworks report the failure of a form with status 200 to a client that does not prefer HTML. */
const htmlFirst = "text/html,application/xhtml+xml,application/xml;q=0.9,*/*;q=0.8";
const maxMoves = 5;

/** A page that belongs to the step `of` is requested as that is, by a browser or by a script. */
export function getOf(path: string, of?: Step): Step {
  return { method: "GET", path, headers: {}, namesValue: false, ...(of?.isNavigation && { isNavigation: true }) };
}

function contentOf({ form, body, isJson }: Step, { fields, files }: Extras): { body: string; headers: Record<string, string> } {
  if (form === undefined) return { body: body ?? "", headers: isJson ? { "Content-Type": "application/json" } : {} };
  const others = fields.filter(([name]) => !Object.hasOwn(form, name));
  const encoded = encodeForm([...others, ...Object.entries(form)], files);
  return { body: encoded.body, headers: { "Content-Type": encoded.type } };
}

export class Browser {
  /** Later requests send this as a bearer token. */
  token: string | undefined;
  private readonly target: Target;
  private readonly jar = new CookieJar();
  /** These paths have turned out to have no page. */
  private readonly pageless = new Set<string>();
  /** These paths have had a page. */
  private readonly pages = new Set<string>();

  constructor(target: Target) {
    this.target = target;
  }

  /**
   * Fetches the page of a form, and then sends the step. A token is valid only for its session, so none is kept.
   * @throws if a response is missing, or the page has an error
   */
  async perform(send: Send, step: Step, { fallbacks = [], follows }: StepOptions = {}): Promise<Exchange> {
    const guesses = step.form === undefined ? [] : [withoutQuery(step.path), ...fallbacks];
    let failure: PageError | undefined;
    let found: { page: string; extras: Extras } | undefined;
    for (const page of step.page === undefined ? guesses.filter((one) => !this.pageless.has(one)) : [step.page]) {
      const exchange = await this.send(send, getOf(page, step));
      const { status, body } = exchange;
      if (classOf(status) === 2) {
        this.pages.add(page);
        found = { page, extras: extrasIn(body, page, step.path, Object.keys(step.form ?? {})) };
        break;
      }
      if (step.page !== undefined || (classOf(status) === 5 && this.pages.has(page))) throw new PageError(page, exchange);
      // A handler for all exceptions turns the 405 of a path without a page into 500.
      if (classOf(status) === 5) failure ??= new PageError(page, exchange);
      if (status === 404 || status === 405) this.pageless.add(page);
    }
    const response = await this.follow(step, (one) => this.send(send, one, found?.extras, found?.page), follows);
    if (failure !== undefined && classOf(response.status) === 4) throw failure;
    return response;
  }

  /** Sends the step, and repeats it after a 307 or 308. The redirect of a plain GET is a result of its own. */
  private async follow(step: Step, send: (step: Step) => Promise<Exchange>, follows: StepOptions["follows"]): Promise<Exchange> {
    let response = await send(step);
    if (step.method === "GET" && step.isWrite !== true) return response;
    for (let left = maxMoves, { path } = step; left > 0 && isMove(response); left--) {
      const next = redirectTargetOf(response, { ...step, path });
      // Only the host or the scheme differs, and all requests go to those of `connect`.
      if (next === path || follows?.(next) !== true) break;
      path = next;
      response = await send({ ...step, path });
    }
    return response;
  }

  private async send(send: Send, step: Step, extras = noExtras, page?: string): Promise<Exchange> {
    const { target, jar, token } = this;
    const { method, path, isWrite, isNavigation } = step;
    const cookies = jar.pairsFor(path, Date.now());
    const content = contentOf(step, extras);
    const given = { ...target.steps!.headers, ...step.headers };
    const fixed = Object.keys(given).filter((name) => /^cookie$/i.test(name));
    const cookie = [...fixed.map((name) => given[name]), ...cookies.map((pair) => pair.join("="))].join("; ");
    const host = Object.entries(given).find(([name]) => /^host$/i.test(name))?.[1] ?? target.options["host"]!;
    const origin = `${target.scheme}://${host.replace(target.scheme === "https" ? /:443$/ : /:80$/, "")}`;
    const headers = {
      ...content.headers,
      ...(isNavigation && { Accept: htmlFirst }),
      ...(isNavigation && method !== "GET" && { Origin: origin }),
      ...(method !== "GET" && tokenHeadersOf(cookies)),
      ...extras.headers,
      ...(page !== undefined && { Referer: `${target.scheme}://${target.options["host"]}${page}` }),
      ...given,
      ...(token !== undefined && { Authorization: `Bearer ${token}` }),
      ...(cookie !== "" && { Cookie: cookie }),
    };
    const request = requestOf(target, { method, path, headers, body: content.body });
    const exchange = await send({ ...request, mayRepeat: request.mayRepeat && isWrite !== true });
    jar.add(exchange.setCookies, path, Date.now());
    return exchange;
  }
}

/** The page of a form could not be fetched, so the form was not sent, or was refused without its token. */
export class PageError extends Error {
  readonly response: Exchange;

  constructor(page: string, response: Exchange) {
    super(`the page ${withoutQuery(page)} gave ${describeResponse(response, shownLength)}`);
    this.response = response;
  }
}

/** Sends the requests of a scenario with the cookies and tokens of one session. */

import type { Step, Target } from "../target.ts";
import type { Exchange } from "./agent.ts";
import { CookieJar, withoutQuery } from "./cookies.ts";
import { type Extras, extrasIn, tokenHeadersOf } from "./forms.ts";
import { type Request, requestOf } from "./request.ts";
import { classOf, describeResponse, shownLength } from "./response.ts";

/** It sends one request to the service. */
export type Send = (request: Request) => Promise<Exchange>;

const noExtras: Extras = { fields: {}, headers: {} };

export function getOf(path: string): Step {
  return { method: "GET", path, headers: {}, namesValue: false };
}

function contentOf({ form, body, isJson }: Step, { fields }: Extras): { body: string; headers: Record<string, string> } {
  if (form === undefined) return { body: body ?? "", headers: isJson ? { "Content-Type": "application/json" } : {} };
  const text = new URLSearchParams({ ...fields, ...form }).toString();
  return { body: text, headers: { "Content-Type": "application/x-www-form-urlencoded" } };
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
   * Without `page`, the form is sought at its own path, and then at the `fallbacks`.
   * @throws if a response is missing, or the page has an error
   */
  async perform(send: Send, step: Step, fallbacks: readonly string[] = []): Promise<Exchange> {
    const guesses = step.form === undefined ? [] : [withoutQuery(step.path), ...fallbacks];
    let failure: PageError | undefined;
    let found: { page: string; extras: Extras } | undefined;
    for (const page of step.page === undefined ? guesses.filter((one) => !this.pageless.has(one)) : [step.page]) {
      const exchange = await this.send(send, getOf(page));
      const { status, body } = exchange;
      if (classOf(status) === 2) {
        this.pages.add(page);
        found = { page, extras: extrasIn(body, page, step.path) };
        break;
      }
      if (step.page !== undefined || (classOf(status) === 5 && this.pages.has(page))) throw new PageError(page, exchange);
      // A handler for all exceptions turns the 405 of a path without a page into 500.
      if (classOf(status) === 5) failure ??= new PageError(page, exchange);
      if (status === 404 || status === 405) this.pageless.add(page);
    }
    const response = await this.send(send, step, found?.extras, found?.page);
    if (failure !== undefined && classOf(response.status) === 4) throw failure;
    return response;
  }

  private async send(send: Send, step: Step, extras = noExtras, page?: string): Promise<Exchange> {
    const { target, jar, token } = this;
    const { method, path, isWrite } = step;
    const cookies = jar.pairsFor(path, Date.now());
    const content = contentOf(step, extras);
    const given = { ...target.steps!.headers, ...step.headers };
    const fixed = Object.keys(given).filter((name) => /^cookie$/i.test(name));
    const cookie = [...fixed.map((name) => given[name]), ...cookies.map((pair) => pair.join("="))].join("; ");
    const headers = {
      ...content.headers,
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

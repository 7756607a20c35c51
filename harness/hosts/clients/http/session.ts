/** Keeps one client logged in, and finds out whether a refused request means that its session has ended. */

import { endedSessionMark } from "../../../check/servers/requests.ts";
import { PermanentError } from "../errors.ts";
import type { Step, Target } from "../target.ts";
import type { Exchange } from "./agent.ts";
import { Browser, PageError, type Send } from "./browser.ts";
import { withoutQuery } from "./cookies.ts";
import { pathOf } from "./forms.ts";
import type { Moves } from "./moves.ts";
import { classOf, describeResponse, type Response, shownLength, startLength } from "./response.ts";

/** A request that needs a session, and how the service responds to it with and without one. */
export interface Guard {
  readonly step: Step;
  readonly acceptedStatus: number;
  readonly refusal: { readonly status: number; readonly location: string | undefined };
}

/** A replica that cannot reach the sessions may refuse a valid one, so a session is tried so many times. */
const confirmations = 3;

/** Returns the path to which a response redirects. */
function locationOf({ status, headers: { location } }: Response, { path }: Step): string | undefined {
  return classOf(status) === 3 && location !== undefined ? pathOf(location, path) : undefined;
}

/** Waiting may cure an error of the server, but no refusal. */
export function startError(what: string, response: Response, advice: string): Error {
  const message = `${what} gave ${describeResponse(response, startLength)}`;
  return classOf(response.status) === 5 ? new Error(message) : new PermanentError(`${message}; ${advice}`);
}

/** `what` names the request. @throws PermanentError */
export function tokenIn({ body }: Response, field: string, what: string): string {
  try {
    const token: unknown = field.split(".").reduce((data, key) => data[key], JSON.parse(body));
    if (typeof token === "string" && /^[ -~]+$/.test(token)) return token.replace(/^Bearer /i, "");
  } catch {
    // The body is not quoted, since it may have the token under another name.
  }
  throw new PermanentError(`expected JSON with the field "${field}" in the response to ${what}; correct \`bearer\``);
}

const loginAdvice =
  "check its path and credentials; if the user must first be created or change the password, do that in `setup`; if its form is on another page, name that as `page`";

export class Session {
  /** It is undefined if no GET request is known to need the session. */
  guard: Guard | undefined;
  private readonly target: Target;
  private readonly login: Step | undefined;
  private readonly moves: Moves;
  private browser: Browser | undefined;
  /** A log-in may outlast the operation that began it. */
  private pending: Promise<void> | undefined;
  /** This is the refusal that has shown the end of a session, until an operation has reported it. */
  private ending: string | undefined;

  constructor(target: Target, moves: Moves) {
    this.moves = moves;
    this.target = target;
    this.login = target.steps!.login;
    if (this.login === undefined) this.browser = new Browser(target);
  }

  /** Logs in, and learns which of these requests shows whether a session is valid. @throws if the log-in has no effect */
  async start(send: Send, candidates: readonly Step[]): Promise<void> {
    if (this.login === undefined) return;
    const anonymous: Response[] = [];
    for (const step of candidates) anonymous.push(await new Browser(this.target).perform(send, step));
    const failed = anonymous.find(({ status }) => classOf(status) === 5);
    if (failed !== undefined) throw startError("a request without a log-in", failed, "");
    const browser = await this.logIn(send, locationOf(anonymous[0]!, candidates[0]!));
    this.browser = browser;
    this.guard = undefined;
    for (const [i, step] of candidates.entries()) {
      const response = await browser.perform(send, step);
      const { status } = anonymous[i]!;
      if (i === 0 && classOf(response.status) !== 2)
        throw startError("after `login`, the URL of `connect`", response, loginAdvice);
      if (classOf(response.status) === 5) throw startError("`read`", response, "");
      if (classOf(status) === 2 || status === response.status) continue;
      this.guard = { step, acceptedStatus: response.status, refusal: { status, location: locationOf(anonymous[i]!, step) } };
      return;
    }
  }

  /** Returns whether the response is what a client without a session gets. */
  isRefusal(response: Response, step: Step): boolean {
    const location = locationOf(response, step);
    return this.login === undefined || location === undefined ? response.status === 401 : this.isLoginPage(location);
  }

  private isLoginPage(target: string): boolean {
    const { login, guard } = this;
    const paths = [login?.path, login?.page, guard?.refusal.location];
    return paths.some((path) => path !== undefined && withoutQuery(path) === withoutQuery(target));
  }

  /** Sends the step once, in the current session. */
  async send(send: Send, step: Step): Promise<Exchange> {
    const follows = (target: string): boolean => !this.isLoginPage(target) && this.moves.allows(target);
    return this.browser!.perform(send, step, { fallbacks: [this.target.requestTarget!], follows });
  }

  /**
   * Sends the step, after any log-in. `aside` sends the requests that may outlast the operation.
   * @throws unless `accepts` returns true for the response
   */
  async perform(send: Send, aside: Send, step: Step, accepts: (response: Response) => boolean): Promise<Exchange> {
    if (this.browser === undefined) this.begin(() => this.replace(aside));
    await this.pending;
    let problem: string;
    let response: Exchange;
    try {
      response = await this.send(send, step);
      if (accepts(response) && !this.isRefusal(response, step)) return response;
      problem = describeResponse(response, shownLength);
    } catch (error) {
      if (!(error instanceof PageError)) throw error;
      [response, problem] = [error.response, error.message];
    }
    if (this.login !== undefined && [3, 4].includes(classOf(response.status)) && response.status !== 429) {
      this.begin(() => this.renew(aside, problem));
      await this.pending?.catch(() => {});
    }
    throw new Error(problem);
  }

  /** Returns the error for a session that has ended since the last call, if any. */
  takeEnding(): Error | undefined {
    const { ending } = this;
    this.ending = undefined;
    return ending === undefined ? undefined : new Error(`${endedSessionMark}: ${ending}`);
  }

  private begin(work: () => Promise<void>): void {
    this.pending ??= work().finally(() => {
      this.pending = undefined;
    });
  }

  private async logIn(send: Send, loginPage = this.guard?.refusal.location): Promise<Browser> {
    const login = this.login!;
    const browser = new Browser(this.target);
    const fallbacks = [loginPage ?? [], this.target.requestTarget!].flat();
    const response = await browser.perform(send, login, { fallbacks, follows: this.moves.allows });
    if (classOf(response.status) > 3) throw startError("`login`", response, loginAdvice);
    if (login.bearer !== undefined) browser.token = tokenIn(response, login.bearer, "`login`");
    return browser;
  }

  /** A form may report a failed log-in with any status, so only a session that works is kept. */
  private async replace(send: Send, tries = 1): Promise<void> {
    const { guard } = this;
    const browser = await this.logIn(send);
    for (let left = tries; guard !== undefined && left > 0; left--) {
      const response = await browser.perform(send, guard.step);
      if (response.status !== guard.acceptedStatus) throw new Error(`after a log-in, ${describeResponse(response, shownLength)}`);
    }
    this.browser = browser;
  }

  /** The session has ended only if the service refuses it before and after it has accepted a new one. */
  private async renew(send: Send, problem: string): Promise<void> {
    const { guard, browser: old } = this;
    if (guard === undefined) return this.replace(send);
    const isRefused = async (): Promise<boolean> => {
      const response = await old!.perform(send, guard.step);
      return response.status === guard.refusal.status || response.status === 403 || this.isRefusal(response, guard.step);
    };
    if (!(await isRefused())) return;
    await this.replace(send, confirmations);
    const fresh = this.browser;
    this.browser = old;
    for (let left = confirmations; left > 0; left--) if (!(await isRefused())) return;
    [this.browser, this.ending] = [fresh, problem];
  }
}

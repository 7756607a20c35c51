/** Sends the requests of `setup` after the first start, in one session, and saves values from their responses. */

import { decodeHTMLStrict } from "entities/decode";
import { IssuedSecrets } from "../../../text/issued-secrets.ts";
import { PermanentError } from "../errors.ts";
import { sleep } from "../primaries.ts";
import type { Source, Step, Target } from "../target.ts";
import { Browser, getOf, PageError, type Send } from "./browser.ts";
import { isMove } from "./moves.ts";
import { fillFields, fillStep, hasPlaceholder, type SavedValue, withVariableNames } from "./placeholders.ts";
import { redirectTargetOf } from "./redirects.ts";
import { requestOf } from "./request.ts";
import { classOf, describeResponse, type Response, startLength } from "./response.ts";
import { hasText } from "./round-trip.ts";
import { startError, tokenIn } from "./session.ts";

/**
 * A service that is starting may respond to any request with a waiting page. So the first step waits until the URL of `connect` has had
 * one status for this long, in ms. A server error and a page that every path gets must last longer, since either may also be final.
 */
const settlingMs = { usual: 5_000, doubtful: 60_000 } as const;
const unknownPath = "/seedquake-unknown-path";
const pollMs = 1_000;

/** It turns each number into a string with this mark, so that a long id keeps its digits. */
const numberMark = "\u0000";
const stringOrNumber = /"(?:[^"\\]|\\.)*"|-?\d[\d.eE+-]*/g;

function fieldIn(body: string, field: string): SavedValue | undefined {
  try {
    const marked = body.replace(stringOrNumber, (token) => (token.startsWith('"') ? token : JSON.stringify(numberMark + token)));
    const value: unknown = field.split(".").reduce((data, key) => data[key], JSON.parse(marked));
    if (typeof value !== "string") return undefined;
    return value.startsWith(numberMark) ? { text: value.slice(1), isNumber: true } : { text: value };
  } catch {
    return undefined;
  }
}

function valueIn({ body, headers }: Response, source: Source): SavedValue | undefined {
  if (typeof source === "string") return fieldIn(body, source);
  const { header, pattern } = source;
  const whole = header === undefined ? body : headers[header.toLowerCase()];
  const match = pattern === undefined || whole === undefined ? [whole] : new RegExp(pattern).exec(whole);
  const text = match?.[1] ?? match?.[0];
  if (text === undefined) return undefined;
  return { text: header === undefined && /html/i.test(headers["content-type"] ?? "") ? decodeHTMLStrict(text) : text };
}

function describeSource(source: Source): string {
  if (typeof source === "string") return `JSON with a text or a number in the field "${source}"`;
  const { header, pattern } = source;
  if (pattern === undefined) return `the header ${header}`;
  return `a match of /${pattern}/ in ${header === undefined ? "the body" : `the header ${header}`}`;
}

export class Setup {
  readonly saved: Record<string, SavedValue> = Object.create(null);
  private readonly target: Target;
  /** These are the headers of every request, as far as their values are known. */
  private readonly headers: Record<string, string> = {};
  private readonly browser: Browser;
  private readonly issued = new IssuedSecrets();
  private done = 0;
  private state: { readonly status: number; readonly isDoubtful: boolean; readonly sinceMs: number } | undefined;
  private isSettled = false;
  /** The next step has had this error, although the service may have performed it. */
  private firstProblem: Error | undefined;

  constructor(target: Target) {
    this.target = target;
    this.browser = new Browser({ ...target, steps: { headers: this.headers } });
  }

  /** Sends the steps that have yet to succeed. @throws at the first that fails, with which the next call begins */
  async run(send: Send): Promise<void> {
    const { setup = [], headers } = this.target.steps!;
    for (; this.done < setup.length; this.done++) {
      const known = Object.entries(fillFields(headers, this.saved)).filter(([, value]) => !hasPlaceholder(value));
      Object.assign(this.headers, Object.fromEntries(known));
      if (!this.isSettled) await this.awaitSettling(send);
      const step = setup[this.done]!;
      const name = `step ${this.done + 1} of \`setup\` (${step.method} ${withVariableNames(step.path.split("?")[0]!)})`;
      await this.perform(this.learningSecrets(send), fillStep(step, this.saved), name).catch((error: Error) => {
        throw this.firstProblem ?? this.explain(error, name);
      });
      this.firstProblem = undefined;
    }
  }

  private async awaitSettling(send: Send): Promise<void> {
    const { target, headers, state: earlier } = this;
    // A request without a response begins the wait again.
    this.state = undefined;
    const { status, body } = await send(requestOf(target, { headers }));
    const other = classOf(status) === 2 ? await send(requestOf(target, { headers, path: unknownPath })) : undefined;
    const isDoubtful = classOf(status) === 5 || (other?.status === status && other.body === body);
    const isSame = earlier?.status === status && earlier.isDoubtful === isDoubtful;
    this.state = isSame ? earlier : { status, isDoubtful, sinceMs: performance.now() };
    this.isSettled = performance.now() - this.state.sinceMs >= settlingMs[isDoubtful ? "doubtful" : "usual"];
    if (this.isSettled) return;
    await sleep(pollMs);
    throw new Error(`\`setup\` waits until the URL of \`connect\` keeps its status, which is HTTP ${status}`);
  }

  private learningSecrets(send: Send): Send {
    return async (request) => {
      const response = await send(request);
      this.issued.learn(`${request.text}\n${response.body}`);
      return response;
    };
  }

  private async perform(send: Send, step: Step, name: string): Promise<void> {
    const fallbacks = [this.target.requestTarget!].filter((path) => !hasPlaceholder(path));
    const response = await this.browser.perform(send, { ...step, isWrite: true }, { fallbacks, follows: () => true });
    if (classOf(response.status) > 3 || isMove(response))
      throw startError(name, response, "check its path and body, and that an earlier step logs in if it needs a user");
    try {
      await this.checkText(send, step, response, name);
      this.save(step, response, name);
    } catch (error) {
      // A waiting page calls for a retry. But after a real response, the retry may only be refused as a duplicate.
      if (error instanceof PermanentError) this.firstProblem ??= this.explain(error, name);
      throw error;
    }
  }

  private async checkText(send: Send, step: Step, response: Response, name: string): Promise<void> {
    if (hasText(step, response)) return;
    const isRedirect = classOf(response.status) === 3;
    const shown = isRedirect ? await this.browser.perform(send, getOf(redirectTargetOf(response, step), step)) : response;
    if (hasText(step, shown)) return;
    const place = isRedirect ? `on the page to which ${name} redirects` : `in the response to ${name}`;
    throw new PermanentError(`expected the text of \`contains\` ${place}, found ${describeResponse(shown, startLength)}`);
  }

  private save({ bearer, save = {} }: Step, response: Response, name: string): void {
    if (bearer !== undefined) this.browser.token = tokenIn(response, bearer, name);
    for (const [variable, source] of Object.entries(save)) {
      const value = valueIn(response, source);
      if (value === undefined)
        throw new PermanentError(
          `expected ${describeSource(source)} of the response to ${name}, found ${describeResponse(response, startLength)}; correct \`save.${variable}\``,
        );
      this.saved[variable] = value;
    }
  }

  /** Returns an error that names the step, and quotes no token of the session. */
  private explain(error: Error, name: string): Error {
    const named = error instanceof PageError ? startError(`the page of ${name}`, error.response, "correct `page`") : error;
    const message = this.issued.mask(named.message.includes(name) ? named.message : `${name} failed: ${named.message}`);
    return named instanceof PermanentError ? new PermanentError(message) : new Error(message);
  }
}

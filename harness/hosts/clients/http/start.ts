/** Waits until a service responds as it will without faults. */

import type { ReadyContext } from "../client.ts";
import { PermanentError } from "../errors.ts";
import { sleep } from "../primaries.ts";
import type { Target } from "../target.ts";
import type { Agent } from "./agent.ts";
import type { Send } from "./browser.ts";
import type { Request } from "./request.ts";
import { classOf, describeResponse, type Response, startLength, TooLargeError } from "./response.ts";
import type { Visitor } from "./visitor.ts";

/** An application may load its code at the first request, so that gets this long, in ms. */
const firstResponseMs = 20_000;
/** A service that is starting may redirect to a waiting page, so a redirect must last, in ms. */
const settlingMs = 5_000;
const pauseMs = 250;
/** Each worker process may be slow once. */
const maxSlowResponses = 3;

function adviceFor(status: number, { options }: Target): string {
  if (status === 401) return "add `login` or `headers`, or write valid credentials, as in http://user:$PASSWORD@host/";
  if (status === 429) return "raise the service's rate limit, or choose a path that has none";
  if (![400, 403, 404, 421].includes(status)) return "choose a path that accepts GET";
  return `check the path, and add #host=NAME to the URL if the server expects another Host header than ${options["host"]}`;
}

export class Start {
  /** This is the response with which the start has ended. */
  usual: Response | undefined;
  private readonly agent: Pick<Agent, "sendOnNew">;
  private readonly target: Target;
  private readonly visitor: Visitor | undefined;
  private isLoggedIn = false;
  private attempt: Promise<void> | undefined;
  private problem: unknown = new Error("the first request has no response yet");
  /** A page may have a time or an ID, so the first one stands for all that have its status. */
  private unusual: { readonly response: Response; readonly sinceMs: number } | undefined;
  private slowResponses = 0;

  constructor(agent: Pick<Agent, "sendOnNew">, target: Target, visitor?: Visitor) {
    this.visitor = visitor;
    this.agent = agent;
    this.target = target;
  }

  /** An attempt may outlast the call that began it. @throws the latest problem, until one succeeds */
  async poll(asked: ReadyContext): Promise<void> {
    const { timeoutMs = firstResponseMs } = asked;
    const pause = sleep(Math.min(pauseMs, timeoutMs / 2));
    this.attempt ??= this.tryAll(asked, timeoutMs).catch((error) => {
      this.problem = error;
      this.attempt = undefined;
    });
    await Promise.race([this.attempt, pause]);
    if (this.usual !== undefined) return;
    await pause;
    throw this.problem;
  }

  /** A proxy may lead to any node, so one success does not show that all replicas have started. */
  private async tryAll({ servers, nodes }: ReadyContext, timeoutMs: number): Promise<void> {
    const send: Send = (request) => this.send(servers[0]!, timeoutMs, request);
    if (!this.isLoggedIn) await this.visitor?.prepare(send);
    this.isLoggedIn = true;
    let response: Response | undefined;
    for (let i = 0; i < nodes().length; i++) response = await this.request(servers[i % servers.length]!, timeoutMs);
    await this.visitor?.tryRoundTrip(send).catch((error) => {
      // The log-in may have been too early to have an effect.
      this.isLoggedIn = false;
      throw error;
    });
    this.usual = response;
  }

  private send(server: string, timeoutMs: number, request?: Request): Promise<Response> {
    const signal = AbortSignal.timeout(Math.max(firstResponseMs, timeoutMs));
    return this.agent.sendOnNew(server, signal, request).catch((error) => {
      if (error instanceof TooLargeError) throw new PermanentError(`${error.message}; choose a URL with a shorter response`);
      throw signal.aborted ? this.tooSlow(timeoutMs) : error;
    });
  }

  private async request(server: string, timeoutMs: number): Promise<Response> {
    const sentMs = performance.now();
    const response = await (this.visitor?.getHome((request) => this.send(server, timeoutMs, request)) ??
      this.send(server, timeoutMs));
    this.checkStatus(response);
    if (performance.now() - sentMs >= timeoutMs) throw this.tooSlow(timeoutMs);
    this.slowResponses = 0;
    return response;
  }

  private tooSlow(timeoutMs: number): Error {
    const message = `a whole response takes longer than the ${timeoutMs} ms that a client waits; raise that in the scenario, as in \`clients: { timeout: ${Math.ceil(timeoutMs / 200)}s }\`, or choose a faster URL`;
    return ++this.slowResponses < maxSlowResponses ? new Error(message) : new PermanentError(message);
  }

  private checkStatus(response: Response): void {
    const { status } = response;
    if (classOf(status) === 2) return;
    const nowMs = performance.now();
    if (this.unusual?.response.status !== status) this.unusual = { response, sinceMs: nowMs };
    const found = describeResponse(this.unusual.response, startLength);
    // An app's own requests may have the method or the header that this one lacks.
    if (classOf(status) === 3 || (classOf(status) === 4 && this.target.hasOwnOperate)) {
      if (nowMs - this.unusual.sinceMs >= settlingMs) return;
      throw new Error(`the response may still change from ${found}`);
    }
    const message = `expected a status of 2xx or 3xx, found ${found}`;
    if (classOf(status) !== 4) throw new Error(message);
    throw new PermanentError(`${message}; ${adviceFor(status, this.target)}`);
  }
}

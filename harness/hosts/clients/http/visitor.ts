/** Performs the operations of one client in a scenario that has `login`, `write` or `headers`. */

import { firstJobs, unconfirmedMark } from "../../../check/servers/requests.ts";
import { IssuedSecrets } from "../../../text/issued-secrets.ts";
import type { Operation } from "../../common/define.ts";
import type { Step, Steps, Target } from "../target.ts";
import type { Agent, Exchange } from "./agent.ts";
import { getOf, PageError, type Send } from "./browser.ts";
import { redirectTargetOf } from "./redirects.ts";
import type { Request } from "./request.ts";
import { classOf, describeSuccess, type Response } from "./response.ts";
import {
  hasText,
  isAcknowledgement,
  isReadResult,
  jobsShown,
  makeTrial,
  mayHideFailure,
  type Trial,
  withJob,
  writeOf,
} from "./round-trip.ts";
import { type Guard, Session, startError } from "./session.ts";

/** The first client learns this for all. It is plain data. */
export interface Habits {
  /** This is the first digit of the status with which the URL of `connect` responds. */
  readonly usualClass: number;
  readonly timeoutMs: number;
  readonly guard: Guard | undefined;
  readonly trial: Trial | undefined;
}

interface Route {
  readonly server: string;
  readonly servers: readonly string[];
  readonly signal: AbortSignal;
}

export class Visitor {
  private readonly agent: Agent;
  private readonly steps: Steps;
  private readonly session: Session;
  private readonly home: Step;
  private readonly issued = new IssuedSecrets();
  private trial: Trial | undefined;
  private trialJobs = 0;
  /** The session may still hold the message of an earlier write, which would confirm the next. */
  private mayHaveMessage = false;

  constructor(agent: Agent, target: Target) {
    this.agent = agent;
    this.steps = target.steps!;
    this.session = new Session(target);
    this.home = getOf(target.requestTarget!);
  }

  get learned(): Pick<Habits, "guard" | "trial"> {
    return { guard: this.session.guard, trial: this.trial };
  }

  /** The first start calls it before it requests the URL of `connect`. @throws */
  logIn(send: Send): Promise<void> {
    const { read } = this.steps;
    const reads = read === undefined ? [] : [withJob(read, firstJobs.unwritten)];
    return explainingPages(this.session.start(send, [this.home, ...reads]));
  }

  getHome(send: Send): Promise<Response> {
    return this.session.send(send, this.home);
  }

  /** The first start calls it once the URL of `connect` works. @throws */
  async tryRoundTrip(send: Send): Promise<void> {
    const { steps, session } = this;
    if (steps.write === undefined) return;
    const trial = makeTrial(steps, {
      send: (step) => session.send(send, step),
      isRefusal: (response, step) => session.isRefusal(response, step),
      nextJob: () => firstJobs.trial + this.trialJobs++,
    });
    this.trial = await explainingPages(trial);
  }

  async operate(op: Operation, route: Route, habits: Habits): Promise<unknown> {
    const { steps } = this;
    const trial = habits.trial!;
    const job = op["job"] as number | undefined;
    if (op.f === "submit") return this.submit(writeOf(steps, job!), route, habits);
    if (op.f !== "done")
      return describeSuccess(await this.perform(this.home, route, habits, ({ status }) => classOf(status) === habits.usualClass));
    const response = await this.perform(withJob(steps.read!, job ?? 0), route, habits, (one) => isReadResult(one, trial));
    return jobsShown(steps.read!, response, trial, job, op["shown"] as number | undefined);
  }

  private async submit(write: Step, route: Route, habits: Habits): Promise<string> {
    const trial = habits.trial!;
    const { resultPage } = trial;
    if (this.mayHaveMessage) await this.perform(getOf(resultPage!), route, habits, ({ status }) => classOf(status) !== 5);
    this.mayHaveMessage = resultPage !== undefined;
    const response = await this.perform(write, route, habits, (one) => isAcknowledgement(write, one, trial));
    if (resultPage !== undefined) {
      const page = getOf(redirectTargetOf(response, write));
      await this.perform(page, route, habits, (one) => classOf(one.status) === 2 && hasText(write, one));
      this.mayHaveMessage = false;
    }
    return describeSuccess(response) + (mayHideFailure(write, trial) ? unconfirmedMark : "");
  }

  /** An operation that has timed out can report nothing, so the next one then reports the end of the session. */
  private async perform(step: Step, route: Route, habits: Habits, accepts: (response: Response) => boolean): Promise<Exchange> {
    const { agent, session, issued } = this;
    const { server, servers, signal } = route;
    const ending = session.takeEnding();
    if (ending !== undefined) throw this.masked(ending);
    session.guard = habits.guard;
    const sendUntil = (end: AbortSignal, request: Request): Promise<Exchange> => {
      issued.learn(request.text);
      return agent.send(server, servers, end, request);
    };
    const send: Send = (request) => sendUntil(signal, request);
    const aside: Send = (request) => sendUntil(AbortSignal.timeout(habits.timeoutMs), { ...request, mayRepeat: false });
    try {
      return await session.perform(send, aside, step, accepts);
    } catch (error) {
      throw signal.aborted ? error : this.masked(session.takeEnding() ?? error);
    }
  }

  /** An error page may quote the request's cookie or token. */
  private masked(error: unknown): unknown {
    const { message } = Object(error);
    const text = typeof message === "string" ? this.issued.mask(message) : message;
    return text === message ? error : new Error(text);
  }
}

async function explainingPages<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw error instanceof PageError ? startError("the page of a form", error.response, "correct `page`") : error;
  }
}

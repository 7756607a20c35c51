/** Performs the operations of one client in a scenario that has `setup`, `login`, `write` or `headers`. */

import { randomUUID } from "node:crypto";
import { firstJobs, unconfirmedMark } from "../../../check/servers/requests.ts";
import { IssuedSecrets } from "../../../text/issued-secrets.ts";
import type { Operation } from "../../common/define.ts";
import type { Step, Steps, Target } from "../target.ts";
import type { Agent, Exchange } from "./agent.ts";
import { getOf, PageError, type Send } from "./browser.ts";
import { Moves } from "./moves.ts";
import { fillFields, fillStep, fillText, placeholderOf, type SavedValues } from "./placeholders.ts";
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
  readOf,
  type Trial,
  writeOf,
} from "./round-trip.ts";
import { type Guard, Session, startError } from "./session.ts";
import { Setup } from "./setup.ts";

/** The first client learns this for all. It is plain data. */
export interface Habits {
  /** This is the first digit of the status with which the URL of `connect` responds. */
  readonly usualClass: number;
  readonly timeoutMs: number;
  readonly guard?: Guard | undefined;
  readonly trial?: Trial | undefined;
  readonly saved?: SavedValues;
  readonly uuidSeed?: string | undefined;
  /** See `Moves`. */
  readonly moves?: readonly string[];
}

type Learned = Omit<Habits, "usualClass" | "timeoutMs">;

/** Returns the target with the values that `setup` has saved. */
function withSaved(target: Target, { saved = {}, uuidSeed }: Learned): Target {
  const { login, write, read, headers } = target.steps!;
  const fill = (step: Step | undefined): Step | undefined => step && fillStep(step, saved);
  return {
    ...target,
    requestTarget: fillText(target.requestTarget!, saved, encodeURIComponent),
    steps: { login: fill(login), write: fill(write), read: fill(read), headers: fillFields(headers, saved), uuidSeed },
  };
}

interface Route {
  readonly server: string;
  readonly servers: readonly string[];
  readonly signal: AbortSignal;
}

export class Visitor {
  private readonly agent: Agent;
  private readonly target: Target;
  private readonly setup: Setup;
  /** `begin` sets these four. */
  private steps!: Steps;
  private session!: Session;
  private home!: Step;
  private moves!: Moves;
  /** The first client begins after `setup`, and the others with what that has learned. */
  private hasBegun = false;
  private readonly issued = new IssuedSecrets();
  private trial: Trial | undefined;
  private trialJobs = 0;
  /** The session may still hold the message of an earlier write, which would confirm the next. */
  private mayHaveMessage = false;

  constructor(agent: Agent, target: Target) {
    this.agent = agent;
    this.target = target;
    this.setup = new Setup(target);
  }

  get learned(): Learned {
    if (!this.hasBegun) return {};
    const { session, trial, setup, steps, moves } = this;
    return { guard: session.guard, trial, saved: { ...setup.saved }, uuidSeed: steps.uuidSeed, moves: moves.known };
  }

  /** The first start calls it before it requests the URL of `connect`. It runs `setup` and logs in. @throws */
  async prepare(send: Send): Promise<void> {
    await this.setup.run(send);
    if (!this.hasBegun) {
      const hasUuid = JSON.stringify(this.target.steps).includes(placeholderOf("uuid"));
      this.begin({ saved: this.setup.saved, uuidSeed: hasUuid ? randomUUID() : undefined });
    }
    const reads = this.steps.read === undefined ? [] : [readOf(this.steps, firstJobs.unwritten)];
    return explainingPages(this.session.start(send, [this.home, ...reads]));
  }

  private begin(learned: Learned): void {
    const target = withSaved(this.target, learned);
    this.hasBegun = true;
    this.steps = target.steps!;
    this.moves = new Moves(learned.moves);
    this.session = new Session(target, this.moves);
    this.home = getOf(target.requestTarget!);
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
    if (!this.hasBegun) this.begin(habits);
    this.moves.stopLearning();
    const { steps } = this;
    const trial = habits.trial!;
    const job = op["job"] as number | undefined;
    if (op.f === "submit") return this.submit(writeOf(steps, job!), route, habits);
    if (op.f !== "done")
      return describeSuccess(await this.perform(this.home, route, habits, ({ status }) => classOf(status) === habits.usualClass));
    const response = await this.perform(readOf(steps, job ?? 0), route, habits, (one) => isReadResult(one, trial));
    return jobsShown(steps, response, trial, job, op["shown"] as number | undefined);
  }

  private async submit(write: Step, route: Route, habits: Habits): Promise<string> {
    const trial = habits.trial!;
    const { resultPage } = trial;
    if (this.mayHaveMessage) await this.perform(getOf(resultPage!, write), route, habits, ({ status }) => classOf(status) !== 5);
    this.mayHaveMessage = resultPage !== undefined;
    const response = await this.perform(write, route, habits, (one) => isAcknowledgement(write, one, trial));
    if (resultPage !== undefined) {
      const page = getOf(redirectTargetOf(response, write), write);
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

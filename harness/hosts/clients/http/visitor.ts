/** Performs the operations of one client in a scenario that has `login`, `write` or `headers`. */

import { firstJobs } from "../../../check/servers/requests.ts";
import type { Operation } from "../../common/define.ts";
import type { Step, Steps, Target } from "../target.ts";
import type { Agent, Exchange } from "./agent.ts";
import { getOf, PageError, type Send } from "./browser.ts";
import { classOf, describeSuccess, type Response } from "./response.ts";
import { isAcknowledgement, isReadResult, jobsShown, makeTrial, type Trial, withJob, writeOf } from "./round-trip.ts";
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
  private trial: Trial | undefined;
  private trialJobs = 0;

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
    if (op.f === "submit") {
      const write = writeOf(steps, job!);
      return describeSuccess(await this.perform(write, route, habits, (one) => isAcknowledgement(write, one, trial)));
    }
    if (op.f !== "done")
      return describeSuccess(await this.perform(this.home, route, habits, ({ status }) => classOf(status) === habits.usualClass));
    const response = await this.perform(withJob(steps.read!, job ?? 0), route, habits, (one) => isReadResult(one, trial));
    return jobsShown(steps.read!, response, trial, job, op["shown"] as number | undefined);
  }

  /** An operation that has timed out can report nothing, so the next one then reports the end of the session. */
  private async perform(step: Step, route: Route, habits: Habits, accepts: (response: Response) => boolean): Promise<Exchange> {
    const { agent, session } = this;
    const { server, servers, signal } = route;
    const ending = session.takeEnding();
    if (ending !== undefined) throw ending;
    session.guard = habits.guard;
    const send: Send = (request) => agent.send(server, servers, signal, request);
    const aside: Send = (request) =>
      agent.send(server, servers, AbortSignal.timeout(habits.timeoutMs), { ...request, mayRepeat: false });
    try {
      return await session.perform(send, aside, step, accepts);
    } catch (error) {
      throw (signal.aborted ? undefined : session.takeEnding()) ?? error;
    }
  }
}

async function explainingPages<T>(work: Promise<T>): Promise<T> {
  try {
    return await work;
  } catch (error) {
    throw error instanceof PageError ? startError("the page of a form", error.response, "correct `page`") : error;
  }
}

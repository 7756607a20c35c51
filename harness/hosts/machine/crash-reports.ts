/**
 * Acts on the verdicts of exit-rule.ts that are violations. Each becomes an observation, so that a scenario can accept it under `allow`.
 *
 * A crash is reported in one of two ways. `stopAt...` ends the run at once, unless the scenario allows the crash. `observe...` lets the run go
 * on, and the crash is the violation only if no check fails. That is for a crash which may turn out to be a server that cannot be restarted,
 * and for an error that has not ended its process.
 */

import { classOf } from "../../observations/allow.ts";
import type { ObservationCode } from "../../observations/codes/index.ts";
import type { Observation } from "../../observations/observation.ts";
import type { MachineContext } from "../../sim/servers/machine.ts";
import { shortened } from "../../text/data.ts";
import { type Crash, causeOf, withoutValues } from "./crash.ts";
import { type Circumstances, judgeSurvivedError } from "./exit-rule.ts";
import { recordObservation } from "./observed.ts";
import type { Exit, ProcessHost, SurvivedError } from "./process.ts";

/** The values of the violation `handler-threw`. Baselines know a crash by them. */
function dataOf(ctx: MachineContext, crash: Crash): NonNullable<Observation["data"]> {
  const { message, description } = crash;
  const error = shortened(message, 300);
  return {
    node: ctx.id,
    handler: "message",
    error,
    ...(description !== undefined && { description }),
    cause: causeOf({ crash }),
  };
}

/** `event` is continued by the error, as in "api died of". */
function observationOf(code: ObservationCode, ctx: MachineContext, crash: Crash, event: string): Observation {
  const { message, description = message, printed, sourceLine } = crash;
  const error = withoutValues(printed === undefined ? description : `${description}: ${printed}`);
  return {
    code,
    text: `${event} ${error}${sourceLine === undefined ? "" : ` (${sourceLine})`}`,
    place: sourceLine ?? ctx.role,
    atUs: ctx.runTimeUs,
    data: dataOf(ctx, crash),
  };
}

function record({ code, text, ...details }: Observation): void {
  recordObservation(code, text, details);
}

/** A kill may still fall before this moment of the handler, and the event has then never happened. */
function recordWhenApplied(ctx: MachineContext, observation: Observation): void {
  ctx.whenApplied(() => record(observation));
}

function stopUnlessAllowed(ctx: MachineContext, observation: Observation, stop: () => void): void {
  const isAllowed = classOf(observation, ctx.allow) === "allowed";
  recordWhenApplied(ctx, isAllowed ? observation : { ...observation, hasDecided: true });
  if (!isAllowed) stop();
}

/** The process that has crashed, if it is not the node's first. */
type Child = string | undefined;

const crashObservation = (ctx: MachineContext, crash: Crash, child?: Child): Observation =>
  observationOf("crash", ctx, crash, `${child === undefined ? ctx.role : `${child}, a child process of ${ctx.role},`} died of`);

/** Ends the run with the violation `handler-threw`. */
export function stopAtCrash(ctx: MachineContext, crash: Crash, child?: Child): void {
  const { message, description = shortened(message, 300), printed, sourceLine } = crash;
  const who = child === undefined ? ctx.id : `${child}, a child process on ${ctx.id},`;
  stopUnlessAllowed(ctx, crashObservation(ctx, crash, child), () =>
    ctx.breach({
      sentence: `${who} died of ${description}${printed === undefined ? "" : `: ${printed}`}`,
      code: "handler-threw",
      data: dataOf(ctx, crash),
      ...(sourceLine !== undefined && { where: sourceLine }),
    }),
  );
}

/** Like `stopAtCrash`, for a crash that `stop` reports as another violation. */
export function stopAtCrashWith(ctx: MachineContext, crash: Crash, stop: () => void): void {
  stopUnlessAllowed(ctx, crashObservation(ctx, crash), stop);
}

/** Ends the run with the violation `error-exit`. Call it only before the first fault. */
export function stopAtErrorExit(ctx: MachineContext, code: number, cause?: string): void {
  const text = `${ctx.role} exited with code ${code}, although there was no fault`;
  stopUnlessAllowed(ctx, { code: "error-exit", text, place: ctx.role }, () => ctx.exitedWithError(code, cause));
}

/** Ends the run with the violation that an exit is. */
export function stopAtExit(host: ProcessHost, { code, crash, thrown }: Exit): void {
  const { ctx } = host;
  if (crash === undefined) stopAtErrorExit(ctx, code);
  else if (thrown === undefined || classOf(crashObservation(ctx, crash), ctx.allow) === "allowed") stopAtCrash(ctx, crash);
  else {
    // The handler throws this error again, and none of its effects is applied.
    record({ ...crashObservation(ctx, crash), hasDecided: true });
    host.escaped(thrown);
  }
}

export function observeCrash(ctx: MachineContext, crash: Crash, child?: Child): void {
  recordWhenApplied(ctx, crashObservation(ctx, crash, child));
}

/** Judges an error that has not ended its process, and records the result. */
export function observeSurvivedError(ctx: MachineContext, { event, ...error }: SurvivedError, node: Circumstances): void {
  const verdict = judgeSurvivedError(error, node);
  const observation = observationOf("uncaught-error", ctx, error.crash, event);
  const why = verdict.kind === "legitimate" ? ` ${verdict.why}` : "";
  const excused = { code: "excused-error", text: `${observation.text}${why}`, place: observation.place! } as const;
  recordWhenApplied(ctx, verdict.kind === "violation" ? observation : excused);
}

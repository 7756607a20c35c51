/** Errors that a page does not catch. As in a browser they end nothing: the page gets an event, and the run a fact. */

import { inspect } from "node:util";
import { CannotHostError } from "../../sim/contract/violation.ts";
import { shortened } from "../../text/data.ts";
import { observeSurvivedError } from "../machine/crash-reports.ts";
import { maskedCrash } from "../machine/printed.ts";
import { evidenceOf, failureBehind, isOwnAbort, isPlatformError } from "../nodejs/fault-errors.ts";
import { blameLack } from "../nodejs/lacking.ts";
import { lineOfError } from "../nodejs/places.ts";
import { dispatch, dispatchInScript, eventClasses } from "./apis/events.ts";
import { liveGlobal } from "./bundle/live-globals.ts";
import type { MissingApis } from "./missing-apis.ts";
import type { PageLoad } from "./page-load.ts";

/** The errors that the engine and the web APIs throw. */
const platformClasses = [TypeError, ReferenceError, RangeError, SyntaxError, URIError, DOMException];

/** Code that rejects a promise with the event of a failed request means its error. */
function meaningOf(error: unknown): unknown {
  try {
    return error instanceof Event ? ((Object(error.target).error as unknown) ?? `an event ${error.type}`) : error;
  } catch {
    return error;
  }
}

/** One line for any thrown value. An object without a text of its own is shown with its fields. */
export function describeThrown(thrown: unknown): string {
  try {
    const value = meaningOf(thrown);
    const isPlain =
      typeof value === "object" && value !== null && [undefined, Object.prototype.toString].includes(value.toString);
    const text = isPlain
      ? inspect(value, { breakLength: Number.POSITIVE_INFINITY, compact: true, customInspect: false })
      : String(value);
    return shortened(text.trim().split("\n", 1)[0]!.replaceAll(liveGlobal, ""), 200);
  } catch {
    return "an object";
  }
}

/** After a fault, the page's own `throw` may report a failure that it has noticed, such as the status 503. */
function judge({ app, machine, worker }: PageLoad, error: unknown, message: string, sourceLine: string | undefined): void {
  const { ctx, mask } = machine;
  // An abort without a signal is that of a transaction or of a stolen lock, which depend on nothing outside the browser.
  const isLocalAbort = error instanceof DOMException && error.name === "AbortError";
  const isOwn = isOwnAbort(error) ?? (isLocalAbort && app.failures?.isDuringFault() === false);
  const failure = isOwn ? undefined : failureBehind(error);
  const crash = { message, sourceLine, isAccidental: failure === undefined && isPlatformError(error, platformClasses) };
  const event = `a ${worker === undefined ? "page" : "worker"} of ${ctx.role} has an uncaught error:`;
  const evidence = failure && evidenceOf(failure, machine, true);
  observeSurvivedError(ctx, { event, crash: mask ? maskedCrash(crash, mask) : crash, ...evidence }, { isCalm: ctx.isCalm });
}

/** The fields of the event for an uncaught error, without the error, which does not leave a worker. */
function fieldsOf(message: string, line: string | undefined): Readonly<Record<string, unknown>> {
  const [, filename = "", lineno = 0] = /^(.*):(\d+)$/.exec(line ?? "") ?? [];
  return { message: `Uncaught ${message}`, filename, lineno: Number(lineno), error: null, cancelable: true };
}

/** Takes over the uncaught errors of a process. `forward`: passes those that a dedicated worker has not handled to its parent. */
export function handleErrors(
  load: PageLoad,
  window: EventTarget,
  missing: MissingApis,
  forward: PageLoad["onWorkerError"] = (_, report) => report(),
): void {
  const { app } = load;
  let isReporting = false;
  load.onWorkerError = (init, report) => {
    if (dispatch(load, window, new eventClasses.ErrorEvent("error", init))) forward(init, report);
  };
  app.uncaught = (error, isRejection) => {
    if (error instanceof CannotHostError || missing.blameUncaught(error)) return true;
    blameLack(app, error);
    const message = describeThrown(error);
    const line = lineOfError(error);
    const init = fieldsOf(message, line);
    // A listener for errors that throws is not called again for its own error.
    if (!isReporting) {
      isReporting = !isRejection;
      const event = isRejection
        ? new eventClasses.PromiseRejectionEvent("unhandledrejection", { reason: error, cancelable: true })
        : new eventClasses.ErrorEvent("error", { ...init, error });
      const isUnhandled = dispatchInScript(load, window, event);
      isReporting = false;
      if (!isUnhandled) return true;
    }
    const report = (): void => {
      load.state("uncaught-error", () => ({ text: `has an uncaught error: ${message}`, line }), { message });
      // It comes after the fact, so that it does not repeat the violation of an invariant that forbids the fact.
      judge(load, meaningOf(error), message, line);
    };
    if (isRejection) report();
    else forward(init, report);
    return true;
  };
}

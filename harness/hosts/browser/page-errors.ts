/** Errors that a page does not catch. As in a browser they end nothing: the page gets an event, and the run a fact. */

import { CannotHostError } from "../../sim/contract/violation.ts";
import { shortened } from "../../text/data.ts";
import { withoutValues } from "../machine/crash.ts";
import { notice } from "../nodejs/diagnostics/notices.ts";
import { blameLack } from "../nodejs/lacking.ts";
import { lineOfError } from "../nodejs/places.ts";
import { dispatch, eventClasses } from "./apis/events.ts";
import type { MissingApis } from "./missing-apis.ts";
import type { PageLoad } from "./page-load.ts";

function describe(error: unknown): string {
  try {
    // Code that rejects a promise with the event of a failed request means its error.
    const cause = error instanceof Event ? ((Object(error.target).error as unknown) ?? `an event ${error.type}`) : error;
    return shortened(String(cause).trim().split("\n", 1)[0]!, 200);
  } catch {
    return "an object";
  }
}

/** Takes over the uncaught errors of the page's process. */
export function handleErrors(load: PageLoad, window: EventTarget, missing: MissingApis): void {
  const { app } = load;
  let isReporting = false;
  app.uncaught = (error, isRejection) => {
    if (error instanceof CannotHostError || missing.blameUncaught(error)) return true;
    blameLack(app, error);
    const message = describe(error);
    // A listener for errors that throws is not called again for its own error.
    if (!isReporting) {
      isReporting = !isRejection;
      const event = isRejection
        ? new eventClasses.PromiseRejectionEvent("unhandledrejection", { reason: error, cancelable: true })
        : new eventClasses.ErrorEvent("error", { error, message: `Uncaught ${message}`, cancelable: true });
      const isUnhandled = dispatch(load, window, event);
      // Node.js reports what a listener throws in a tick.
      process.nextTick(() => {
        isReporting = false;
      });
      if (!isUnhandled) return true;
    }
    const line = lineOfError(error);
    load.state("uncaught-error", () => ({ text: `has an uncaught error: ${message}`, line }), { message });
    notice("warning", `a page has an uncaught error, which ends no tab: ${withoutValues(message)}`, line);
    return true;
  };
}

/** A result of the wrong form leaves its run without a verdict, instead of ending the campaign. */

import { HistoryError } from "../search/order.ts";
import type { Checker, Finding } from "./checker.ts";

/** The finding of a checker, or an unknown one that says why it cannot read the history. */
export function unlessMalformed(checker: Checker, findingOf: (checker: Checker) => Finding): Finding {
  try {
    return findingOf(checker);
  } catch (error) {
    if (!(error instanceof HistoryError)) throw error;
    const sentence = `${checker.name} cannot read the history: ${error.message}; the server or its client has returned that`;
    return { verdict: "unknown", sentence, code: "history-event" };
  }
}

/** The simplest checker: tries all orders of up to about seven operations. It confirms small cores, and tests the fast checkers. */

import type { Operation } from "../history.ts";
import type { Model } from "../model.ts";

/** Is there an order within real time that the model allows? Failed operations did not happen, crashed ones may have. */
export function bruteForce(history: readonly Operation[], model: Model): boolean {
  return hasValidOrder(
    history.filter((operation) => operation.outcome !== "fail"),
    model.init,
    model,
  );
}

function hasValidOrder(left: readonly Operation[], state: unknown, model: Model): boolean {
  if (left.every((operation) => operation.outcome === "info")) return true;
  return left.some((operation) => {
    const others = left.filter((other) => other !== operation);
    const tooLate = others.some((other) => other.outcome === "ok" && other.returned < operation.invoked);
    if (tooLate) return false;
    const next = model.step(state, operation.input, operation.outcome === "ok" ? operation.output : undefined);
    return next !== undefined && hasValidOrder(others, next, model);
  });
}

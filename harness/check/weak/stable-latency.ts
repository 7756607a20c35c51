/** How long the elements of a set take to reach every replica, as Jepsen's set-full and Maelstrom measure it. */

import type { Operation } from "../history.ts";
import { fingerprint } from "../search/fingerprint.ts";
import type { Request } from "./shared.ts";

/**
 * For each added element that the last read contains: the time in microseconds from when it was first acknowledged or read until the start
 * of the last read that lacks it, or 0 if no later read lacks it. Operations without times are ignored.
 */
export function stableLatenciesUs(history: readonly Operation[]): number[] {
  const timed = (history as readonly Operation<Request>[]).filter(({ invokedAtUs }) => invokedAtUs !== undefined);
  const keys = new Set(timed.map(({ input }) => input.key));
  return [...keys].flatMap((key) => latenciesOfSet(timed.filter(({ input }) => input.key === key)));
}

function latenciesOfSet(operations: readonly Operation<Request>[]): number[] {
  const knownAtUs = new Map<unknown, number>();
  for (const { input, outcome, returnedAtUs } of operations)
    if (input.f !== "read" && outcome !== "fail")
      knownAtUs.set(fingerprint(input.value), outcome === "ok" ? returnedAtUs! : Infinity);
  const reads = operations.filter(({ input, outcome }) => input.f === "read" && outcome === "ok");
  const lastAbsentUs = new Map<unknown, number>();
  let present = new Set<unknown>();
  for (const { output, invokedAtUs, returnedAtUs } of reads.sort((a, b) => a.invoked - b.invoked)) {
    present = new Set(Array.isArray(output) ? output.map((value) => fingerprint(value)) : []);
    for (const [element, atUs] of knownAtUs) {
      if (!present.has(element)) lastAbsentUs.set(element, invokedAtUs!);
      else if (returnedAtUs! < atUs) knownAtUs.set(element, returnedAtUs!);
    }
  }
  return [...knownAtUs]
    .filter(([element]) => present.has(element))
    .map(([element, atUs]) => Math.max(0, (lastAbsentUs.get(element) ?? atUs) - atUs));
}

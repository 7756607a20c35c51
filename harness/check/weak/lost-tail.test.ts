/** A log that may lose its end: examples, and a comparison with a search through every ordering and every cut. */

import { expect, it } from "vitest";
import { stream } from "../../sim/core/chance.ts";
import type { Operation } from "../history.ts";
import { checkLostTail } from "./lost-tail.ts";

type Event = Operation<{ readonly f: string; readonly value?: number }, readonly number[]>;
/** A number is an append, whose outcome is unknown if it is negative. A list is a read. */
type Step = number | number[] | "sync" | "restart";

/** `slack` says how long before and after its turn a step begins and ends, in turns. */
function eventsOf(steps: readonly Step[], slack = (): number => 0): Event[] {
  return steps.map((step, i) => {
    const isUnknown = typeof step === "number" && step < 0;
    const invoked = 100 * (i - (step === "restart" ? 0 : slack())) + i;
    const end = step === "restart" ? invoked : 100 * (i + slack()) + 50 + i;
    const returned = isUnknown ? Infinity : end;
    return {
      process: i,
      input: typeof step === "number" ? { f: "append", value: Math.abs(step) } : { f: Array.isArray(step) ? "read" : step },
      output: Array.isArray(step) ? step : undefined,
      outcome: isUnknown ? "info" : "ok",
      invoked,
      returned,
      invokedAtUs: invoked,
      returnedAtUs: returned,
    };
  });
}

function anomaliesOf(events: readonly Event[]): string[] {
  const all = (...names: string[]): Event[] => events.filter(({ input }) => names.includes(input.f));
  const restartsUs = all("restart").map(({ invoked }) => invoked);
  return checkLostTail(all("append", "read"), restartsUs, all("sync")).anomalies.map(({ name }) => name);
}

it.each<[Step[], string[]]>([
  [[1, 2, [1, 2], "restart", 3, 4, "restart", [3, 1]], []],
  [[1, "restart", [1], 2, "restart", []], []],
  [[1, "restart", "sync", 2, "restart", [2]], []],
  [[-1, 2, "sync", "restart", [2]], []],
  [[1, -2, "restart", [2]], []],
  [[1, 2, "restart", [2]], ["hole"]],
  [[1, "restart", [1], 2, "restart", [2]], ["hole"]],
  [[1, "sync", "restart", []], ["lost-after-sync"]],
  [["restart", 1, []], ["lost"]],
  [[1, "restart", [], [1]], ["lost"]],
  [
    [1, [1, 1, 2]],
    ["duplicated", "unexpected"],
  ],
])("%j has the anomalies %j", (steps, expected) => {
  expect(anomaliesOf(eventsOf(steps))).toEqual(expected);
});

function isPossible(left: readonly Event[], log: readonly number[] = [], synced = 0): boolean {
  if (left.every(({ outcome }) => outcome === "info")) return true;
  return left.some((event) => {
    if (left.some(({ returned }) => returned < event.invoked)) return false;
    const rest = left.filter((other) => other !== event);
    const { f, value } = event.input;
    if (f === "append") return isPossible(rest, [...log, value!], synced);
    if (f === "sync") return isPossible(rest, log, log.length);
    if (f === "read") return String(log.toSorted()) === String(event.output!.toSorted()) && isPossible(rest, log, synced);
    for (let length = synced; length <= log.length; length++) if (isPossible(rest, log.slice(0, length), synced)) return true;
    return false;
  });
}

/** A log whose restarts lose any records, and whose reads sometimes miss one. */
function randomSteps(next: () => number, hasUnknown: boolean): Step[] {
  let log: number[] = [];
  return Array.from({ length: 10 }, (_, i): Step => {
    const kind = i === 9 ? 0 : next() % 9;
    if (kind < 2) return log.filter(() => next() % 20 > 0);
    if (kind === 2) return "sync";
    if (kind < 5) {
      log = log.filter(() => next() % 3 > 0);
      return "restart";
    }
    log.push(i + 1);
    return hasUnknown && next() % 5 === 0 ? -(i + 1) : i + 1;
  });
}

it("agrees with the search where no operations overlap", () => {
  const next = stream("sequential");
  const histories = Array.from({ length: 3_000 }, () => randomSteps(next, false));
  const valid = histories.filter((steps) => anomaliesOf(eventsOf(steps)).length === 0);
  expect(valid).toEqual(histories.filter((steps) => isPossible(eventsOf(steps))));
  expect(valid.length).toBeGreaterThan(1_000);
  expect(valid.length).toBeLessThan(2_500);
});

it("reports nothing that some ordering of concurrent and unknown operations explains", () => {
  const next = stream("concurrent");
  const histories = Array.from({ length: 3_000 }, () => eventsOf(randomSteps(next, true), () => Math.max(0, (next() % 6) - 3)));
  const reported = histories.filter((events) => anomaliesOf(events).length > 0);
  expect(reported.filter((events) => isPossible(events))).toEqual([]);
  expect(reported.length).toBeGreaterThan(300);
});

import * as fc from "fast-check";
import { expect, it } from "vitest";
import type { Operation } from "../history.ts";
import { checkLinearizable } from "../linearizable.ts";
import type { Model } from "../model.ts";
import { counter } from "../models/counters.ts";
import { bruteForce } from "../search/brute-force.ts";
import { rankEvents } from "./columns.ts";
import { isOrder } from "./schedule.ts";
import { orderSums } from "./sums.ts";

const model = counter as Model;

/** An addition without a duration has timed out. */
function operationOf(process: number, f: "add" | "read", value: number, invoked: number, duration?: number): Operation {
  const input = f === "add" ? { f, value } : { f };
  if (duration === undefined) return { process, input, output: undefined, outcome: "info", invoked, returned: Infinity };
  return { process, input, output: f === "add" ? null : value, outcome: "ok", invoked, returned: invoked + duration };
}

it("agrees with trying all orders, and finds an order that explains the reads", () => {
  const call = fc.tuple(fc.constantFrom("add", "timeout", "read"), fc.nat(3), fc.nat(5), fc.nat(8), fc.nat(4));
  const verdicts = { valid: 0, invalid: 0 };
  const property = fc.property(fc.array(call, { minLength: 3, maxLength: 7 }), (calls) => {
    calls.sort((a, b) => a[3] - b[3]);
    const history = calls.map(([kind, amount, sum, at, duration], i) =>
      kind === "read"
        ? operationOf(i, "read", sum, 100 * at + i, 100 * duration + 50)
        : operationOf(i, "add", amount, 100 * at + i, kind === "add" ? 100 * duration + 50 : undefined),
    );
    const all = calls.map((_, i) => i);
    const isRead = (i: number): boolean => calls[i]![0] === "read";
    const x = Float64Array.from(all, (i) => calls[i]![isRead(i) ? 2 : 1]);
    const none = new Int32Array(0);
    const columns = {
      size: all.length,
      kind: new Uint8Array(all.length).fill(1),
      a: none,
      b: none,
      ids: 0,
      x,
      ...rankEvents(history),
    };
    const order = orderSums(
      columns,
      all.filter((i) => !isRead(i)),
      all.filter(isRead),
    );
    if (!bruteForce(history, model)) {
      verdicts.invalid++;
      return order === "invalid";
    }
    verdicts.valid++;
    if (typeof order === "string") return false;
    const sumBefore = (place: number): number => order.slice(0, place).reduce((sum, i) => sum + (isRead(i) ? 0 : x[i]!), 0);
    return isOrder(columns, order) && order.every((i, place) => !isRead(i) || x[i] === sumBefore(place));
  });
  fc.assert(property, { seed: 1, numRuns: 4_000 });
  expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(500);
});

/** 80 additions time out, and most take effect at once after the outage. Then 60 complete, each before a read. */
function afterOutage(sign: number, errorOfLastRead = 0): Operation[] {
  const history: Operation[] = [];
  const push = (f: "add" | "read", value: number, duration?: number): number =>
    history.push(operationOf(history.length, f, sign * value, 10 * history.length, duration));
  let sum = 0;
  for (let n = 0; n < 140; n++) {
    const amount = 1 + ((n * 7) % 5);
    push("add", amount, n < 80 ? undefined : 5);
    if (n >= 80 || n % 3 > 0) sum += amount;
    if (n >= 80) push("read", sum + (n === 139 ? errorOfLastRead : 0), 5);
  }
  return history;
}

it.each([1, -1])("decides a counter with 80 timed-out additions of the sign %d without the general search", (sign) => {
  const valid = checkLinearizable(afterOutage(sign), model, { steps: 1 });
  expect([valid.verdict, valid.witness?.()?.length]).toEqual(["valid", expect.any(Number)]);
  for (const error of [-1, 1_000]) {
    const history = afterOutage(sign, error);
    const { verdict, culprit, reason } = checkLinearizable(history, model, { steps: 1 });
    expect([verdict, culprit]).toEqual(["invalid", history.at(-1)]);
    expect(reason).toContain("no choice among the additions");
  }
});

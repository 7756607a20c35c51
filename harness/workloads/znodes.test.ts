import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import type { Op } from "./workload.ts";
import { znodes } from "./znodes.ts";

const settings = znodes.schema.parse({ operations: 200, within: "3s", write: "resource" });

/** Whether one copy of everything could have given these responses, one after the other. */
function accepts(...history: readonly (readonly [op: Op, result: unknown])[]): boolean {
  const model = znodes.model!;
  let state = model.init;
  return history.every(([op, result]) => {
    const next = model.step(state, op, result);
    if (next !== undefined) state = next;
    return next !== undefined;
  });
}

const swap = (value: number): Op => ({ f: "swap", key: "k1", value });
const read: Op = { f: "read", key: "k1" };
const peek: Op = { f: "peek", key: "k1" };
const use: Op = { f: "use", hold: 1, value: 1 };

describe("znodes", () => {
  it("asks for everything, and never writes a value twice", () => {
    const [plan] = fc.sample(znodes.draw(settings, ["c1", "c2"]), { numRuns: 1, seed: 1, unbiased: true });
    expect(new Set(plan!.map(({ op }) => op.f))).toEqual(new Set(["read", "peek", "swap", "use", "close", "pass"]));
    const values = plan!.flatMap(({ op }) => op["value"] ?? []);
    expect(new Set(values).size).toBe(values.length);
  });

  it("expects the latest data from reads and swaps, and any from a peek", () => {
    expect(accepts([read, null], [swap(1), null], [swap(2), 1], [read, 2], [peek, 1])).toBe(true);
    expect(accepts([swap(1), null], [read, null])).toBe(false);
    expect(accepts([swap(1), null], [swap(2), null])).toBe(false);
  });

  it("expects tokens that grow", () => {
    expect(accepts([use, { token: 3 }], [use, { token: 7 }])).toBe(true);
    expect(accepts([use, { token: 7 }], [use, { token: 3 }])).toBe(false);
  });

  it("formats operations and answers", () => {
    expect(znodes.describe(swap(2), 1)).toBe("swap k1 for 2 -> 1");
    expect(znodes.describe({ ...use, write: "resource" }, { token: 3 })).toBe("use the lock for 1ms, write 1 -> ok, token 3");
    expect(znodes.describe({ f: "close", hold: 5 }, false)).toBe("close the barrier for 5ms -> it was closed");
    expect(znodes.describe({ f: "pass" }, undefined)).toBe("pass the barrier");
  });
});

import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { expectedResponses } from "../check/checkers/expected.ts";
import type { Operation } from "../check/history.ts";
import { checkLinearizable } from "../check/index.ts";
import { lease } from "./lease.ts";
import type { Op } from "./workload.ts";

const settings = (more: object = {}) => lease.schema.parse({ operations: 40, within: "10s", ...more });

/** Operations of one process each, one after the other; an outcome of undefined is not known. */
function verdict(...operations: readonly (readonly [f: string, output: unknown])[]): string {
  const history = operations.map(
    ([f, output], i): Operation => ({
      process: i,
      input: { f },
      output,
      invoked: 2 * i,
      returned: output === undefined ? Number.POSITIVE_INFINITY : 2 * i + 1,
      outcome: output === undefined ? "info" : "ok",
    }),
  );
  return checkLinearizable(history, lease.model!).verdict;
}

describe("lease: the model", () => {
  test("lets a lock be taken, extended, given back, and taken again with the next token", () => {
    expect(
      verdict(
        ["acquire", { granted: 1 }],
        ["extend", { token: 1, done: true }],
        ["holder", 1],
        ["release", { token: 1, done: true }],
        ["holder", null],
        ["acquire", { granted: 2 }],
      ),
    ).toBe("valid");
  });

  test("lets a lease run out at any moment, and not come back", () => {
    expect(verdict(["acquire", { granted: 1 }], ["holder", null], ["extend", { token: 1, done: false }])).toBe("valid");
    expect(verdict(["acquire", { granted: 1 }], ["acquire", { granted: 2 }], ["release", { token: 1, done: false }])).toBe(
      "valid",
    );
    expect(verdict(["acquire", { granted: 1 }], ["holder", null], ["holder", 1])).toBe("invalid");
    expect(
      verdict(["acquire", { granted: 1 }], ["extend", { token: 1, done: false }], ["release", { token: 1, done: true }]),
    ).toBe("invalid");
  });

  test("an operation without a response that the model calls read-only leaves a grant as it is", () => {
    const held = { token: 1, over: false };
    for (const f of ["extend", "release", "holder"]) {
      expect(lease.model!.readOnly!({ f } as never, undefined)).toBe(true);
      expect(lease.model!.step(held, { f } as never, undefined)).toEqual(held);
    }
  });

  test("refuses a token twice, a smaller one, and one that was never granted", () => {
    expect(verdict(["acquire", { granted: 1 }], ["acquire", { granted: 1 }])).toBe("invalid");
    expect(verdict(["acquire", { granted: 7 }], ["acquire", { granted: 5 }])).toBe("invalid");
    expect(verdict(["acquire", { taken: 1 }])).toBe("invalid");
    expect(verdict(["release", { token: 1, done: false }])).toBe("invalid");
  });

  test("rejects a release by a client that has lost the lock", () => {
    expect(verdict(["acquire", { granted: 1 }], ["acquire", { granted: 2 }], ["release", { token: 1, done: true }])).toBe(
      "invalid",
    );
  });

  test("allows an acquire with an unknown outcome to have happened or not", () => {
    expect(verdict(["acquire", undefined], ["acquire", { taken: 1 }])).toBe("valid");
    expect(verdict(["acquire", undefined], ["acquire", { granted: 1 }])).toBe("valid");
    expect(verdict(["acquire", undefined], ["acquire", { taken: 2 }], ["holder", 3])).toBe("invalid");
    expect(verdict(["acquire", undefined], ["holder", 5], ["acquire", { granted: 4 }])).toBe("invalid");
    expect(verdict(["acquire", { granted: 5 }], ["acquire", undefined], ["holder", 4])).toBe("invalid");
  });

  test("gives a story no response to expect", () => {
    const input = { f: "extend" };
    const culprit = { process: 0, input, output: { token: 1, done: true }, outcome: "ok", invoked: 0, returned: 1 } as const;
    expect(expectedResponses<Operation<Op>>([culprit], lease.model!, culprit)).toBeUndefined();
  });

  test("lets tokens grow by any amount", () => {
    expect(verdict(["acquire", { granted: 7 }], ["acquire", undefined], ["holder", 30], ["acquire", { granted: 31 }])).toBe(
      "valid",
    );
  });

  test("accepts a history if and only if some tokens for the lost responses explain it", () => {
    const token = fc.constantFrom(10, 20, 30);
    const step = fc.oneof(
      fc.tuple(fc.constantFrom("acquire", "acquire", "release"), fc.constant(undefined)),
      fc.tuple(fc.constant("acquire"), fc.oneof(fc.record({ granted: token }), fc.record({ taken: token }))),
      fc.tuple(fc.constant("holder"), fc.option(token)),
      fc.tuple(fc.constantFrom("extend", "release"), fc.record({ token, done: fc.constant(true) })),
    );
    /** `lost`: the operations without a response that have not taken effect yet. */
    function explains(steps: readonly (readonly [string, unknown])[], last: number, isHeld: boolean, lost: string[]): boolean {
      if (steps.length === 0) return true;
      const [[f, output], ...rest] = steps as [[string, Record<string, number> | number | null | undefined]];
      if (output === undefined) return explains(rest, last, isHeld, [...lost, f]);
      const late = lost.indexOf("acquire");
      if (late >= 0 && [10, 20, 30].some((next) => next > last && explains(steps, next, true, lost.toSpliced(late, 1))))
        return true;
      if (output === null) return explains(rest, last, false, lost);
      const { granted, taken, token: own } = typeof output === "number" ? ({ taken: output } as Record<string, number>) : output;
      if (granted !== undefined) return granted > last && explains(rest, granted, true, lost);
      return isHeld && (taken ?? own) === last && explains(rest, last, f !== "release", lost);
    }
    const verdicts = fc.sample(fc.array(step, { minLength: 2, maxLength: 6 }), { seed: 1, numRuns: 2_000 }).map((steps) => {
      const expected = explains(steps, 0, false, []) ? "valid" : "invalid";
      expect(verdict(...steps), JSON.stringify(steps)).toBe(expected);
      return expected;
    });
    expect(verdicts.filter((one) => one === "valid").length).toBeGreaterThan(200);
  });

  test("accepts a gap between two tokens", () => {
    expect(lease.model!.step(lease.model!.init, { f: "acquire" }, { granted: 2 })).toBeDefined();
  });

  test("allows a release with an unknown outcome to have happened or not", () => {
    expect(verdict(["acquire", { granted: 1 }], ["release", undefined], ["holder", null])).toBe("valid");
    expect(verdict(["acquire", { granted: 1 }], ["release", undefined], ["holder", 1])).toBe("valid");
  });
});

describe("lease: the plan", () => {
  test("mixes the commands as the weights say, and says for how long", () => {
    const [plan] = fc.sample(lease.draw(settings({ operations: 1_000 }), ["c1", "c2"]), { numRuns: 1, seed: 1, unbiased: true });
    const count = (f: string): number => plan!.filter(({ op }) => op.f === f).length;
    expect(count("acquire")).toBeGreaterThan(350);
    expect(count("holder")).toBeGreaterThan(150);
    expect(plan!.find(({ op }) => op.f === "acquire")!.op).toEqual({ f: "acquire", lease: 1_000 });
    const [own] = fc.sample(lease.draw(settings({ mix: { holder: 1 } }), ["c1"]), { numRuns: 1, seed: 1 });
    expect(own!.every(({ op }) => op.f === "holder")).toBe(true);
  });

  test("cannot be drawn from nothing", () => {
    expect(lease.check(settings({ mix: {} }))).toEqual([
      {
        path: ["mix"],
        code: "empty-workload",
        message: "all weights are 0, so no operation can be generated; expected one above 0",
      },
    ]);
    expect(lease.check(settings({ lease: "0s" }))[0]!.message).toContain("expires before it is granted");
  });
});

test.each([
  [{ f: "acquire", lease: 500 }, undefined, true, "acquire for 500ms"],
  [{ f: "acquire", lease: 500 }, { granted: 3 }, true, "acquire for 500ms -> token 3"],
  [{ f: "acquire", lease: 500 }, { taken: 3 }, false, "acquire for 500ms -> taken, token 3"],
  [{ f: "release" }, { token: 3, done: true }, true, "release -> ok, token 3"],
  [{ f: "extend" }, { token: 3, done: false }, false, "extend -> token 3 is over"],
  [{ f: "extend" }, { token: 0, done: false }, false, "extend -> has none"],
  [{ f: "holder" }, null, true, "query the holder -> none"],
  [{ f: "holder" }, 3, true, "query the holder -> token 3"],
])("%j with %j is formatted readably", (op: Op, result, ok, words) => {
  expect(lease.history(op, result)).toMatchObject({ f: op.f, ok });
  expect(lease.describe(op, result)).toBe(words);
});

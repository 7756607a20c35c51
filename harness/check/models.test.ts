/** Each model accepts what a correct object does, rejects the rest, and describes its operations. */

import { describe, expect, it } from "vitest";
import { checkLinearizable } from "./linearizable.ts";
import type { Model } from "./model.ts";
import { fifoQueue, stack, unorderedQueue } from "./models/containers.ts";
import { type CasRegisterInput, casRegister, keyValue, register } from "./models.ts";
import { bruteForce } from "./search/brute-force.ts";
import { generateHistory } from "./testing/generate.ts";
import { chance } from "./testing/simulated.ts";
import { subjects } from "./testing/subjects.ts";

const read: CasRegisterInput = { f: "read" };
const cas: CasRegisterInput = { f: "cas", from: 1, to: 2 };

describe("a cas register", () => {
  it.each([
    ["reads what is there", 1, read, 1, 1],
    ["does not read what is not there", 1, read, 2, undefined],
    ["reads null at first", null, read, null, null],
    ["may have been read as anything when nobody knows", 1, read, undefined, 1],
    ["does not take a text for a number", 1, read, "1", undefined],
    ["is written, whatever the answer", 1, { f: "write", value: 3 } as const, undefined, 3],
    ["compares and sets", 1, cas, true, 2],
    ["cannot set when it compares unequal", 3, cas, true, undefined],
    ["stays when it compares unequal", 3, cas, false, 3],
    ["cannot compare unequal when it is equal", 1, cas, false, undefined],
    ["is set when it was equal and nobody knows", 1, cas, undefined, 2],
    ["stays when it was not equal and nobody knows", 3, cas, undefined, 3],
    ["does not understand an answer that is neither true nor false", 1, cas, "ok", undefined],
  ] as const)("%s", (_, state, input, output, next) => {
    expect(casRegister.step(state, input, output)).toBe(next);
  });

  it("is changed by no read, and by no cas that found another value", () => {
    expect(casRegister.readOnly?.(read)).toBe(true);
    expect(casRegister.readOnly?.(cas, false)).toBe(true);
    expect(casRegister.readOnly?.(cas, true)).toBe(false);
    expect(casRegister.readOnly?.(cas)).toBe(false);
  });

  it("says which state an answer needs and which one an operation leaves", () => {
    expect([casRegister.needs?.(read, null), casRegister.needs?.(read, 1), casRegister.needs?.(cas, true)]).toEqual([null, 1, 1]);
    expect([casRegister.needs?.(cas, false), casRegister.sets?.(read)]).toEqual([undefined, undefined]);
    expect([casRegister.sets?.(cas), casRegister.sets?.({ f: "write", value: null })]).toEqual([2, null]);
  });
});

it("an unordered queue leaves open what a dequeue of unknown answer took, and that changes no verdict", () => {
  const subject = subjects["unordered-queue"]!;
  const verdicts = { true: 0, false: 0 };
  for (let seed = 1; seed <= 300; seed++) {
    const history = generateHistory(subject, chance(seed), { operations: 6, processes: 3, crashes: 40, lies: 1 + (seed % 4) });
    const crashed = history.filter(({ outcome, input }) => outcome === "info" && input.f === "dequeue");
    const values = [...new Set(history.flatMap(({ input }) => (input.f === "enqueue" ? [input["value"]] : [])))];
    // Each took one of the values, or nothing.
    const choices = crashed.reduce<readonly (readonly unknown[])[]>(
      (all) => all.flatMap((some) => [undefined, ...values].map((value) => [...some, value])),
      [[]],
    );
    const expected = choices.some((took) => {
      const explicit = history.flatMap((operation) => {
        const at = crashed.indexOf(operation);
        if (at === -1) return [operation];
        return took[at] === undefined ? [] : [{ ...operation, input: { f: "dequeue", took: took[at] } }];
      });
      return bruteForce(explicit, bag);
    });
    verdicts[`${expected}`]++;
    const { verdict, core } = checkLinearizable(history, subject.model);
    expect(verdict, `seed ${seed}`).toBe(expected ? "valid" : "invalid");
    expect(core?.length, `seed ${seed}`).not.toBe(0);
  }
  expect(Math.min(verdicts.true, verdicts.false)).toBeGreaterThan(10);
});

/** An unordered queue in which the result of each dequeue is known. */
const bag: Model<readonly unknown[], { readonly f: string; readonly value?: unknown; readonly took?: unknown }, unknown> = {
  name: "bag",
  init: [],
  step(items, { f, value, took }, output) {
    if (f === "enqueue") return [...items, value];
    if (output === null) return items.length === 0 ? items : undefined;
    const at = items.indexOf(output ?? took);
    return at === -1 ? undefined : items.toSpliced(at, 1);
  },
};

it("operations are described in words", () => {
  expect(register.describe?.(read, "a")).toBe('read -> "a"');
  expect(register.describe?.(read, 12n as never)).toBe('read -> {"$bigint":"12"}');
  expect(register.describe?.(read, undefined)).toBe("read -> ?");
  expect(casRegister.describe?.(cas, true)).toBe("cas 1 to 2 -> true");
  expect(keyValue.describe?.({ ...read, key: "x" }, null)).toBe("read x -> null");
  expect(keyValue.describe?.({ f: "write", key: "x", value: 3 }, undefined)).toBe("write x = 3");
  expect(keyValue.describe?.({ ...cas, key: "x" }, false)).toBe("cas x 1 to 2 -> false");
});

it("keys are independent", () => {
  expect(keyValue.partition?.({ ...read, key: "x" })).toBe("x");
});

describe("a container that holds null", () => {
  it.each([
    [fifoQueue, "enqueue", "dequeue"],
    [unorderedQueue, "enqueue", "dequeue"],
    [stack, "push", "pop"],
  ])("returns it as an item, once: $name", (model, put, take) => {
    const judge = (...outputs) => {
      const steps = [...[1, null, 1].map((value) => [{ f: put, value }, null]), ...outputs.map((one) => [{ f: take }, one])];
      const history = steps.map(([input, output], i) => ({
        process: 0,
        input,
        output,
        outcome: "ok",
        invoked: 2 * i,
        returned: 2 * i + 1,
      }));
      return checkLinearizable(history, model).verdict;
    };
    expect([judge(1, null, 1, null), judge(1, null, null)]).toEqual(["valid", "invalid"]);
  });
});

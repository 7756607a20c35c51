import * as fc from "fast-check";
import { expect, test } from "vitest";
import { checkersOf } from "../../workloads/checkers.ts";
import { workloads } from "../../workloads/index.ts";
import type { Op, RecordedOperation, Recording } from "../checkers/recording.ts";
import type { Operation } from "../history.ts";
import { checkAgreement } from "./origins.ts";

/** The output may be "fail" or "info" instead. */
type Step = readonly [op: Op, output?: unknown];

function judge(workload: string, ...steps: readonly Step[]) {
  const history = steps.map(([input, output], i): RecordedOperation => {
    const outcome = output === "fail" || output === "info" ? output : "ok";
    const [invoked, returned] = [2 * i, outcome === "info" ? Infinity : 2 * i + 1];
    const times = { invoked, returned, invokedAtUs: invoked, returnedAtUs: returned };
    return { id: `o${i}`, client: "c1", process: i, input, output: outcome === "ok" ? output : undefined, outcome, ...times };
  });
  const checker = checkersOf(workloads.find(({ name }) => name === workload)!).find(({ name }) => name === "replicas-agree")!;
  const recording = { history, endUs: 1_000 } as unknown as Recording;
  const finding = checker.judge(recording);
  return {
    result: finding.verdict === "invalid" ? finding.violation.code : finding.verdict,
    finding,
    isTested: checker.needs!.isIn(recording),
  };
}

const read = { f: "read" };
const last = (first: unknown, second: unknown): Step[] => [
  [{ ...read, replica: "n1" }, first],
  [{ ...read, replica: "n2" }, second],
];

/** The workload, its update, and its value at first, after the update 1, and after the update 2. */
const kinds = [
  ...["register", "key-value", "cells", "lin-kv"].map((name) => [name, "write", null, 1, 2] as const),
  ...["counter", "g-counter", "pn-counter"].map((name) => [name, "add", 0, 1, 2] as const),
  ...["set-full", "g-set", "add-remove-set"].map((name) => [name, "add", [], [1], [2]] as const),
  ["broadcast", "broadcast", [], [1], [2]] as const,
  ["records", "append", [], [1], [2]] as const,
];

test.each(kinds)("%s may lose updates, but invents none and ends in agreement", (workload, f, initial, one, two) => {
  const [first, second] = [
    { f, value: 1 },
    { f, value: 2 },
  ];
  const result = (...steps: Step[]) => judge(workload, ...steps).result;
  expect(result([first], [read, one], [read, initial], [second], ...last(two, two))).toBe("valid");
  expect(result([first, "info"], ...last(one, one))).toBe("valid");
  expect(result([first], [second], ...last(one, two))).toBe("diverged");
  expect(result([first], [read, two], [second], ...last(two, two))).toBe("unexpected");
  expect(result([first, "fail"], ...last(one, one))).toBe("unexpected");
  const emptied = judge(workload, [first], ...last(initial, initial));
  expect(emptied).toMatchObject({ result: "valid", isTested: false, finding: { observations: [{ code: "tolerated-anomaly" }] } });
  const kept = judge(workload, [first], ...last(one, one));
  expect([kept.isTested, kept.finding.observations]).toEqual([true, undefined]);
});

test("a record is there at most once, in any order", () => {
  const appends: Step[] = [[{ f: "append", value: 1 }], [{ f: "append", value: 2 }]];
  expect(judge("records", ...appends, ...last([1, 2], [2, 1])).result).toBe("valid");
  expect(judge("records", ...appends, ...last([1, 1], [1, 1])).result).toBe("duplicated");
});

test("a compare-and-set writes only if it succeeds, and then has found a written value", () => {
  const cas = { f: "cas", from: 1, to: 2 };
  expect(judge("register", [{ f: "write", value: 1 }], [cas, true], [read, 2]).result).toBe("valid");
  expect(judge("register", [{ f: "write", value: 1 }], [cas, false], [read, 2]).result).toBe("unexpected");
  expect(judge("register", [cas, true]).result).toBe("unexpected");
});

test("a value of one key does not explain a read of another", () => {
  expect(judge("key-value", [{ f: "write", key: "x", value: 1 }], [{ ...read, key: "y" }, 1]).result).toBe("unexpected");
});

test.each(["register", "counter", "set"] as const)("it agrees with a search of all subsets of the updates of a %s", (kind) => {
  const outcome = fc.constantFrom("ok", "fail", "info");
  const update = fc.record({ value: fc.integer({ min: -2, max: 5 }), at: fc.nat(9), outcome });
  const apply = (values: number[]): unknown =>
    kind === "set" ? values.toSorted() : kind === "counter" ? values.reduce((a, b) => a + b, 0) : (values.at(-1) ?? null);
  const updates = fc.uniqueArray(update, { maxLength: 6, selector: ({ value }) => value });
  const cases = fc.tuple(updates, fc.nat(9), fc.array(fc.integer({ min: -2, max: 5 }), { maxLength: 2 }));
  const verdicts = fc.sample(cases, { seed: 1, numRuns: 1_000 }).map(([all, readAt, seen]) => {
    const output = apply(seen);
    const history: Operation[] = all.map(({ value, at, outcome }, i) => {
      const input = { f: kind === "register" ? "write" : "add", value };
      return {
        process: i,
        input,
        output: undefined,
        outcome,
        invoked: 100 * at + i,
        returned: outcome === "info" ? Infinity : 100 * at + 250 + i,
      };
    });
    history.push({ process: 9, input: read, output, outcome: "ok", invoked: 100 * readAt - 120, returned: 100 * readAt + 40 });
    const possible = all.filter(({ at, outcome }) => outcome !== "fail" && at <= readAt).map(({ value }) => value);
    const subsets = Array.from({ length: 2 ** possible.length }, (_, bits) => possible.filter((_value, i) => (bits >> i) & 1));
    const isExplained = subsets.some((set) => JSON.stringify(apply(set)) === JSON.stringify(output));
    expect(checkAgreement(history, kind).verdict, JSON.stringify(history)).toBe(isExplained ? "valid" : "invalid");
    return isExplained;
  });
  expect(new Set(verdicts).size).toBe(2);
});

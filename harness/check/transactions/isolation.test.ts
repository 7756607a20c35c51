/** The search for anomalies against its twin, which tries every order of a few transactions. */

import { expect, it } from "vitest";
import type { Operation } from "../history.ts";
import { checkTransactions } from "./isolation.ts";
import type { IsolationLevel } from "./levels.ts";
import type { TransactionModel } from "./steps.ts";

type Step = readonly [f: string, key: string, value: unknown];
type Txn = Operation<{ readonly value: readonly Step[] }, readonly Step[]>;
type State = Readonly<Record<string, unknown>>;

/** Runs steps on a state. */
function apply(state: State, steps: readonly Step[]): { readonly after: State; readonly answer: readonly Step[] } {
  const after = { ...state };
  const answer = steps.map(([f, key, value]): Step => {
    if (f !== "r") after[key] = f === "w" ? value : [...((after[key] as unknown[]) ?? []), value];
    return [f, key, f === "r" ? (after[key] ?? null) : value];
  });
  return { after, answer };
}

/** A database that reads from old snapshots, commits in any order and sometimes lies about the outcome. A last transaction reads all. */
function randomHistory(model: TransactionModel, seed: number): readonly Txn[] {
  let x = seed * 7919 + 1;
  const below = (n: number): number => {
    x = (x * 48271) % 2147483647;
    return x % n;
  };
  const states: State[] = [{}];
  const free = [0, 0, 0];
  let value = 0;
  const history = Array.from({ length: 2 + below(4) }, (_, t): Txn => {
    const steps = Array.from({ length: 1 + below(3) }, (): Step => {
      const key = "xy"[below(2)]!;
      return below(2) === 0 ? ["r", key, null] : [model === "list-append" ? "append" : "w", key, ++value];
    });
    const outcome = (["ok", "ok", "ok", "ok", "ok", "ok", "info", "fail"] as const)[below(8)]!;
    const { answer } = apply(states.at(-1 - below(Math.min(3, states.length)))!, steps);
    if (outcome === "ok" || below(outcome === "info" ? 2 : 5) === 0) states.push(apply(states.at(-1)!, steps).after);
    const process = below(3);
    const begin = free[process]! + 1 + below(4);
    free[process] = begin + 1 + below(4);
    const returned = outcome === "info" ? Infinity : 10 * free[process] + t;
    return {
      process,
      input: { value: steps },
      output: outcome === "ok" ? answer : undefined,
      outcome,
      invoked: 10 * begin + t,
      returned,
    };
  });
  const all: Step[] = [
    ["r", "x", null],
    ["r", "y", null],
  ];
  const { answer } = apply(states.at(-1)!, all);
  return [...history, { process: 9, input: { value: all }, output: answer, outcome: "ok", invoked: 1000, returned: 1001 }];
}

/** Tries every order of commits, and under snapshot isolation every snapshot after which nobody else wrote the same keys. */
function bruteForce(history: readonly Txn[], level: IsolationLevel): boolean {
  const precedes = (a: Txn, b: Txn): boolean =>
    a.outcome === "ok" &&
    a.returned < b.invoked &&
    (level.includes("session") ? a.process === b.process : level.startsWith("str"));
  const writes = ({ input }: Txn): string[] => input.value.filter(([f]) => f !== "r").map(([, key]) => key);
  const go = (done: readonly Txn[], states: readonly State[], left: readonly Txn[]): boolean =>
    left.every(({ outcome }) => outcome !== "ok") ||
    left.some((next) => {
      if (left.some((other) => precedes(other, next))) return false;
      const fits = states.some(
        (state, at) =>
          (at === done.length || level.includes("snapshot")) &&
          !done.slice(at).some((other) => precedes(other, next) || writes(other).some((key) => writes(next).includes(key))) &&
          (next.outcome !== "ok" || JSON.stringify(apply(state, next.input.value).answer) === JSON.stringify(next.output)),
      );
      return (
        fits &&
        go(
          [...done, next],
          [...states, apply(states.at(-1)!, next.input.value).after],
          left.filter((other) => other !== next),
        )
      );
    });
  return go(
    [],
    [{}],
    history.filter(({ outcome }) => outcome !== "fail"),
  );
}

const levels = [
  "snapshot-isolation",
  "serializable",
  "strong-session-snapshot-isolation",
  "strong-session-serializable",
  "strong-snapshot-isolation",
  "strict-serializable",
] as const;

it.each(["list-append", "rw-register"] as const)("%s: reports only what trying every order confirms", (model) => {
  const verdicts = { valid: 0, invalid: 0, unknown: 0 };
  for (let seed = 1; seed <= 400; seed++) {
    const history = randomHistory(model, seed);
    for (const level of levels) {
      const { verdict } = checkTransactions(history, model, level);
      verdicts[verdict]++;
      // Registers may hide an anomaly. So may lists under snapshot isolation, if the last read has an old snapshot.
      const isExact = model === "list-append" && level !== "snapshot-isolation" && level !== "strong-session-snapshot-isolation";
      if (verdict === "invalid" || isExact)
        expect(bruteForce(history, level), `seed ${seed}, ${level}`).toBe(verdict === "valid");
    }
  }
  expect(Math.min(verdicts.valid, verdicts.invalid)).toBeGreaterThan(400);
});

/** Transactions that all overlap. */
const together = (...all: readonly (readonly Step[])[]): Txn[] =>
  all.map((value, t) => ({ process: t, input: { value }, output: value, outcome: "ok", invoked: t, returned: all.length + t }));

it("calls write skew G2-item, which snapshot isolation allows and repeatable read does not", () => {
  const history = together(
    [
      ["r", "x", []],
      ["append", "y", 1],
    ],
    [
      ["r", "y", []],
      ["append", "x", 2],
    ],
  );
  expect(checkTransactions(history, "list-append", "serializable")).toMatchObject({
    verdict: "invalid",
    holds: ["strong-snapshot-isolation"],
    broken: ["repeatable-read"],
    anomalies: [
      {
        name: "G2-item",
        operations: [0, 1],
        cycle: [{ because: "T1 read x = [], without the 2 that T2 appended" }, { kind: "rw" }],
      },
    ],
  });
});

/** Reads "x+1 y=1,2 z=" as: append 1 to x, read [1, 2] from y, and read [] from z. */
function parseSteps(text: string): readonly Step[] {
  return text.split(" ").map((step): Step => {
    const [key, value] = [step[0]!, step.slice(2)];
    return step[1] === "+" ? ["append", key, Number(value)] : ["r", key, JSON.parse(`[${value}]`)];
  });
}

// The brute-force twin knows no level below snapshot isolation, and no names. These follow Adya's definitions.
it.each<readonly [string, IsolationLevel | undefined, IsolationLevel, readonly string[]]>([
  ["G0", undefined, "read-uncommitted", ["x+1 y+1", "x+2 y+2", "x=1,2 y=2,1"]],
  ["G1a", "read-uncommitted", "read-committed", ["aborted x+1", "x=1"]],
  ["G1b", "read-uncommitted", "read-committed", ["x+1 x+2", "x=1"]],
  ["G1c", "read-uncommitted", "read-committed", ["x+1 y=1", "y+1 x=1"]],
  ["G-single", "read-committed", "snapshot-isolation", ["x+1 y+1", "x= y=1"]],
  ["lost-update", "read-committed", "snapshot-isolation", ["x= x+1", "x= x+2"]],
  ["G-nonadjacent", "read-committed", "snapshot-isolation", ["x+1", "x=1 y=", "y+1", "y=1 x="]],
  ["G2-item", "snapshot-isolation", "serializable", ["x= y+1", "y= x+1"]],
])("finds %s (allowed by: %s; forbidden by: %s)", (name, allows, forbids, transactions) => {
  const history = together(...transactions.map((text) => parseSteps(text.replace("aborted ", "")))).map(
    (txn, t): Txn => (transactions[t]!.startsWith("aborted") ? { ...txn, outcome: "fail", output: undefined } : txn),
  );
  const { verdict, anomalies } = checkTransactions(history, "list-append", forbids);
  expect(verdict).toBe("invalid");
  expect(anomalies.map((anomaly) => anomaly.name)).toContain(name);
  if (allows !== undefined) expect(checkTransactions(history, "list-append", allows).verdict).toBe("valid");
});

it("finds no cycle from a transaction to itself among many that miss each other's appends", () => {
  const readers = Array.from({ length: 30 }, (): Step[] => [["r", "x", []]]);
  const writers = Array.from({ length: 30 }, (_, i): Step[] => [["append", "x", i]]);
  const both = (value: number): Step[] => [
    ["r", "x", []],
    ["append", "x", value],
  ];
  expect(checkTransactions(together(...readers, both(-1), ...writers), "list-append", "serializable").verdict).toBe("valid");
  const { anomalies } = checkTransactions(together(...readers, both(-1), ...writers, both(-2)), "list-append", "serializable");
  expect(anomalies.map(({ name }) => name)).toEqual(["lost-update", "G2-item"]);
});

it("gives no verdict when a value is appended twice", () => {
  const history = together([["append", "x", 1]], [["append", "x", 1]], [["r", "x", [1, 1]]]);
  expect(checkTransactions(history, "list-append", "serializable").verdict).toBe("unknown");
});

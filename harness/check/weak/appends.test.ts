/** Records of a file and rows of a stream: small valid histories, and one for each kind of anomaly. */

import { describe, expect, it } from "vitest";
import type { History } from "../history.ts";
import { checkRecords, checkRunningSums } from "./appends.ts";

type Step = readonly [input: object, output?: unknown, outcome?: "info" | "fail" | undefined];

/** One operation after the other. */
const history = (...steps: readonly Step[]): History =>
  steps.map(([input, output = null, outcome = "ok" as const], i) => ({
    process: i,
    input,
    output,
    outcome,
    invoked: 2 * i,
    returned: outcome === "info" ? Infinity : 2 * i + 1,
  }));

describe("records of a file", () => {
  const append = (value: number, outcome?: "info" | "fail"): Step => [{ f: "append", value }, null, outcome];
  const read = (...values: number[]): Step => [{ f: "read" }, values];
  const found = (...steps: Step[]): string[] => checkRecords(history(...steps)).anomalies.map(({ name }) => name);

  it("may come in any order, and one of unknown outcome may come and go", () => {
    expect(found(append(1), append(2), append(3, "info"), read(3, 2, 1), read(1, 2))).toEqual([]);
  });

  it("must be there once when they were acknowledged, and only if somebody appended them", () => {
    expect(found(append(1), read())).toEqual(["lost"]);
    expect(found(append(1), read(1, 1))).toEqual(["duplicated"]);
    expect(found(append(1, "fail"), read(1))).toEqual(["unexpected"]);
    expect(found(read(1), append(1))).toEqual(["unexpected"]);
  });
});

describe("the output of a job that adds up each key", () => {
  const emit = (key: string, value: number, outcome?: "info"): Step => [{ f: "emit", key, value }, null, outcome];
  const rowsOf = (text: string): unknown[] =>
    [...text.matchAll(/([a-z])(\d+)=(\d+)/g)].map(([, key, value, sum]) => [key, Number(value), Number(sum)]);
  const read = (rows: string): Step => [{ f: "read" }, rowsOf(rows)];
  const last = (rows: string): Step => [{ f: "read", replica: "c1" }, rowsOf(rows)];
  const found = (...steps: Step[]): string[] => checkRunningSums(history(...steps)).anomalies.map(({ name }) => name);
  const input = [emit("a", 1), emit("b", 2), emit("a", 3)];

  it("may lag, and keys may overtake each other", () => {
    expect(found(...input, read(""), read("b2=2"), last("b2=2 a1=1 a3=4"))).toEqual([]);
  });

  it("has every event in the end, and never a gap", () => {
    expect(found(...input, last("a1=1 b2=2"))).toEqual(["lost"]);
    expect(found(...input, read("a3=3"))).toEqual(["lost"]);
  });

  it("has no row twice, under another key, out of order or with another sum", () => {
    expect(found(...input, read("a1=1 a1=1"))[0]).toBe("duplicated");
    expect(found(...input, read("a1=1 a2=3"))).toEqual(["unexpected"]);
    expect(found(...input, read("a3=3 a1=4"))).toEqual(["reordered"]);
    expect(found(...input, read("a1=1 a3=5"))).toEqual(["wrong-sum"]);
  });

  it("keeps the order that it has chosen for concurrent events", () => {
    const concurrent = [emit("a", 1, "info"), emit("a", 2, "info")];
    expect(found(...concurrent, read("a2=2"), read("a2=2 a1=3"))).toEqual([]);
    expect(found(...concurrent, read("a2=2"), read("a1=1 a2=3"))).toEqual(["diverged"]);
  });
});

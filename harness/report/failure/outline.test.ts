import { describe, expect, it } from "vitest";
import type { TracedRun } from "../../run/run.ts";
import { run, traceOf, words } from "../testing/sample.ts";
import { outlineOf } from "./outline.ts";

type Records = Parameters<typeof traceOf>[0];

function validRun(...records: Records[]): TracedRun {
  const { violation: _none, ...rest } = run;
  return { ...rest, verdict: "valid", history: [], trace: traceOf(records.flat()) };
}

const texts = (traced: TracedRun, maxSteps = 25): string[] =>
  outlineOf(traced, words, maxSteps).steps.map(({ who, text }) => `${who} ${text}`);
const fault = (atUs: number, id: string, kind = "hold"): Records => [
  [atUs, "", { kind: "fault", id, fault: kind, phase: "begin", what: kind }],
];
const write = (atUs: number, i: number): Records => [
  [atUs, "c1", { kind: "invoke", op: `o${i}`, process: 0, input: { f: "write", key: "x", value: i } }],
  [atUs + 500, "c1", { kind: "return", op: `o${i}`, process: 0, outcome: "ok", output: null }],
];
const many = (n: number, make: (i: number) => Records): Records => Array.from({ length: n }, (_, i) => make(i)).flat();

describe("the outline of a run", () => {
  it("has a step for each fault and operation, and none for the delays that the search chose", () => {
    expect(texts(validRun(fault(10, "slow"), fault(20, "fate.1", "bias"), write(1000, 7), write(2000, 8).slice(0, 1)))).toEqual([
      "fault slow begins: hold",
      "c1 write x = 7 -> ok",
      "c1 invokes write x = 8",
    ]);
  });

  it("shares its room between the last faults and the last operations, and counts the rest", () => {
    const long = validRun(
      many(30, (i) => fault(i, `f${i}`)),
      many(60, (i) => write(1000 * i + 1000, i)),
    );
    expect(texts(long, 4)).toEqual([
      "fault f28 begins: hold",
      "fault f29 begins: hold",
      "c1 write x = 58 -> ok",
      "c1 write x = 59 -> ok",
    ]);
    expect(outlineOf(long, words, 4).left).toBe(86);
  });

  it("ends at the violation, if there is one", () => {
    const lines = texts(run, 3);
    expect(lines).toHaveLength(3);
    expect(lines.at(-1)).toBe(" linearizable is violated");
  });

  it("says what triggered a fact: a message, its second copy, a delayed one, or a timer", () => {
    const message = { type: "Vote" };
    const received = (atUs: number, n: number): Records => [
      [atUs, "n1", { kind: "deliver", channel: "message", from: "n2", message }, 1],
      [atUs, "n1", { kind: "fact", name: "counted", data: {} }, n],
    ];
    const sent: Records = [[1_000, "n2", { kind: "send", channel: "message", to: "n1", message, fate: "doubled" }]];
    const timer: Records = [
      [200_000, "n1", { kind: "timer", name: "election" }],
      [200_000, "n1", { kind: "fact", name: "term", data: {} }, 6],
    ];
    expect(texts(validRun(sent, received(2_000, 2), received(150_000, 4), timer))).toEqual([
      "n1 counted, on Vote from n2",
      "n1 counted, on a second copy of Vote from n2, sent at 1.000 ms",
      "n1 term, on its election timer",
    ]);
  });
});

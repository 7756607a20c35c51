import { expect, it } from "vitest";
import { run, traceOf, words } from "../testing/sample.ts";
import { operationWords } from "../words/operations.ts";
import { endOfFault, rankFaults } from "./faults.ts";
import type { CauseStep } from "./step.ts";

type Row = Parameters<typeof traceOf>[0][number];

const fault = (atUs: number, id: string, phase: "begin" | "end" = "begin"): Row => [
  atUs,
  "",
  { kind: "fault", id, phase, what: "" },
];
const cut = (atUs: number, to: string, id: string): Row => [
  atUs,
  "n1",
  { kind: "send", channel: "message", to, message: { type: "Ping" }, fate: "cut", by: [id] },
];
const crash = (atUs: number, node: string): Row => [atUs, node, { kind: "crash", lost: 0, torn: 0, by: "" }];
const step = (n: number): CauseStep => ({ n, atUs: 0, who: "", text: "", changes: [], weight: "fault" });

it("ranks faults by their effect on the nodes that led to the violation, before their time", () => {
  const trace = traceOf([
    crash(1, "n2"),
    crash(2, "n2"),
    fault(3, "between them"),
    cut(4, "n2", "between them"),
    fault(5, "elsewhere"),
    cut(6, "n3", "elsewhere"),
    crash(7, "n3"),
    [8, "n1", { kind: "timer", name: "election" }],
    [9, "n2", { kind: "timer", name: "election" }],
  ]);
  const weights = new Map([
    [8, 0.8],
    [9, 1],
  ]);
  expect(rankFaults(trace, [1, 2, 3, 5, 7].map(step), weights, 10).map(({ n }) => n)).toEqual([2, 3, 7, 5, 1]);
});

it("gives a fault's end only if it came before the violation, and the fault lasted more than an instant", () => {
  const trace = traceOf([fault(10, "cut"), fault(20, "blip"), fault(21, "blip", "end"), fault(50, "cut", "end")]);
  const ends = (n: number, endUs: number): string[] =>
    endOfFault(step(n), trace, operationWords(run, words), endUs).map(({ atUs, text }) => `${atUs} ${text}`);
  expect([ends(1, 60), ends(1, 40), ends(2, 60)]).toEqual([["50 cut ends"], [], []]);
});

/** What a story keeps when it has too little room, and how much of each kind it shows when it has plenty. */

import { expect, it } from "vitest";
import type { CauseStep } from "../../../cause/step.ts";
import { words } from "../../../testing/sample.ts";
import { begin, crash, type Fields, log, many, runOf } from "../../../testing/server-stories.ts";
import { operationWords } from "../../../words/operations.ts";
import { serverSteps } from "./steps.ts";

/** The chosen steps and their details, in at most `room` lines. The count of what is left out is not among them. */
function chosen(records: readonly Fields[], room: number, given: readonly CauseStep[] = []): string[] {
  const run = runOf([{ kind: "start", node: "kv1" }, { kind: "start", node: "kv2" }, ...records]);
  const linesOf = (steps: readonly CauseStep[]): string[] =>
    steps.filter(({ who }) => who !== "").flatMap(({ text, details = [] }) => [text, ...details]);
  const fits = (steps: readonly CauseStep[]): boolean => linesOf(steps).length <= room;
  const options = { named: [], wrong: undefined, isMinimal: false, isShrunk: false, output: [], roles: [], fits };
  return linesOf(serverSteps(run, operationWords(run, words), given, options).steps);
}

const countIn = (lines: readonly string[], pattern: RegExp): number => lines.filter((line) => pattern.test(line)).length;
const errors = many(5, (i) => [log(`[ERR] ${"x".repeat(i + 1)}y failed`)]);
const pause = (by: string, node: string): Fields => ({ kind: "pause", node, by });
/** Enough faults that a story does not show each. */
const crashes = (count: number, fields: Fields = {}): Fields[] => many(count, (i) => crash(`cut-${i}`, fields));

/** Steps that the finding uses. They point at the first records. */
const stepsOf = (count: number, weight: CauseStep["weight"]): CauseStep[] =>
  Array.from({ length: count }, (_, i) => ({ n: i + 1, atUs: 0, who: "c1", text: `${weight} ${i}`, changes: [], weight }));
const idle = many(10, () => [{ kind: "heal", node: "" }]);

it("keeps a fact that the finding uses before any log line, and adds two faults if none has room", () => {
  const cut = "loses power, restarts after 10 ms";
  expect(chosen([...crashes(6), ...errors], 1, stepsOf(1, "fact"))).toEqual(["fact 0", cut, cut]);
  expect(chosen([...crashes(6), ...errors], 2, stepsOf(1, "fact"))).toEqual(["fact 0", cut]);
});

it("keeps every effect of the few faults of a small plan before log lines", () => {
  const records = [begin("f", "pause"), ...["kv1", "kv2", "kv3"].map((node) => pause("f", node)), ...errors];
  expect(countIn(chosen(records, 3), /is paused/)).toBe(3);
});

it("shows the kill of a bit-rot only together with its damage", () => {
  const rot = (by: string, node: string): Fields[] => [
    begin(by, "bit-rot"),
    { kind: "crash", node, how: "process", lost: 0, torn: 0, by, losses: [] },
    { kind: "disk", node, by, says: "has a bit of /data/snap flipped, at byte 12 of 400" },
    { kind: "restart", node },
  ];
  const countsIn = (records: readonly Fields[], room: number): number[] =>
    [/restarts after/, /flipped/].map((pattern) => countIn(chosen(records, room), pattern));
  expect(countsIn(rot("rot", "kv1"), 0)).toEqual([1, 1]);
  const large = many(12, (i) => rot(`rot-${i}`, `kv${1 + (i % 2)}`));
  expect(countsIn(large, 10)).toEqual([5, 5]);
});

it("keeps one crash before log lines, and then what it has lost", () => {
  const records = [...errors, ...crashes(6, { losses: [{ path: "/data/wal", what: "lost", record: "/data/wal", bytes: 9 }] })];
  expect(chosen(records, 1)).toEqual([expect.stringContaining("loses power")]);
  expect(chosen(records, 2)).toEqual([expect.stringContaining("loses power"), expect.stringContaining("wrote 9 bytes")]);
});

it("keeps three log lines before the fourth operation of the finding, and all operations before further lines", () => {
  const countsIn = (room: number): number[] =>
    [/^operation/, /failed/].map((pattern) => countIn(chosen([...idle, ...errors], room, stepsOf(8, "operation")), pattern));
  expect([countsIn(6), countsIn(11)]).toEqual([
    [3, 3],
    [8, 3],
  ]);
});

it("shows eight of many crashes", () => {
  expect(countIn(chosen(crashes(12), 99), /loses power/)).toBe(8);
});

it("shows four of many outages", () => {
  const records = many(7, (i) => [begin(`f${i}`, "pause"), pause(`f${i}`, "kv1")]);
  const resumed = { kind: "resume", node: "kv1" };
  expect(countIn(chosen([...records, resumed], 99), /is paused/)).toBe(4);
});

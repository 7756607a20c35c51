/** Which faults a story shows, and what it says that they did. */

import { expect, it } from "vitest";
import type { TraceRecord } from "../../../sim/model/trace.ts";
import { run as sample, traceOf, words } from "../../testing/sample.ts";
import { operationWords } from "../../words/operations.ts";
import { endSteps, type FaultOptions, faultSteps } from "./steps.ts";

type Row = Parameters<typeof traceOf>[0][number];

const begin = (atUs: number, id: string, what: string): Row => [
  atUs,
  "",
  { kind: "fault", id, fault: "new", phase: "begin", what },
];
const crash = (atUs: number, node: string, by: string, more = {}): Row => [
  atUs,
  node,
  { kind: "crash", lost: 0, torn: 0, by, ...more },
];

function told(rows: readonly Row[], options: FaultOptions = { isMinimal: false }, effects = {}): string[] {
  const run = { ...sample, trace: traceOf(rows), effects };
  return faultSteps(run, operationWords(run, words), options)
    .sort((a, b) => a.n - b.n)
    .map(({ who, text }) => `${who} ${text}`);
}

const twelveCrashes = Array.from({ length: 12 }, (_, i) => [begin(i, `f.${i}`, "crash"), crash(i, `n${i}`, `f.${i}`)]).flat();

it("shows every fault that shrinking kept", () => {
  expect(told(twelveCrashes, { isMinimal: true })).toEqual(Array.from({ length: 12 }, (_, i) => `n${i} crashes`));
});

it("shows the most relevant of many faults that were not shrunk, and counts the others", () => {
  const relevance = ({ node }: TraceRecord): number => Number(node === "n2");
  expect(told(twelveCrashes, { isMinimal: false, relevance })).toEqual([
    "fault 7 more faults from here on, which timeline.txt lists",
    ...[2, 8, 9, 10, 11].map((i) => `n${i} crashes`),
  ]);
});

it("shows the effects of a fault that it has never heard of, and counts those that are too many", () => {
  const effect = (atUs: number): Row => [atUs, "n2", { kind: "disk", says: `was bent ${atUs} times`, by: "bend.1" }];
  expect(told([begin(1, "bend.1", "bend: n2"), effect(2)])).toEqual(["n2 was bent 2 times"]);
  expect(told([begin(1, "bend.1", "bend: n2"), ...[2, 3, 4, 5, 6, 7].map(effect)])).toEqual([
    "fault bend: n2; has 2 more effects than those shown",
    ...[4, 5, 6, 7].map((times) => `n2 was bent ${times} times`),
  ]);
});

it("counts effects that leave no record, and rounds a generated share", () => {
  const rows = [begin(1, "slow.1", "slow: n1, share: 24.9344%"), begin(2, "idle.1", "idle: n1, share: 99.9951%")];
  const effects = { "slow.1": 3, "idle.1": 0 };
  expect(told(rows, { isMinimal: false }, effects)).toEqual(["fault slow: n1, share: 25%; takes effect 3 times"]);
  expect(told(rows, { isMinimal: true }, effects)[1]).toBe("fault idle: n1, share: 99.9%");
});

it("says what it means that a write to a directory is lost", () => {
  const rows: Row[] = [
    [1, "n1", { kind: "write", record: "/data/", value: {} }],
    crash(2, "n1", "cut", { how: "power-cut", lost: 1, damaged: ["/data/"] }),
  ];
  expect(told(rows)[0]).toContain("lost (cut): a change of the directory /data/, such as a rename");
});

it("names the file that a crash tore, although another file was synced since and its process was killed", () => {
  const id = "/data/state.new (3)";
  const rows: Row[] = [
    [1, "n1", { kind: "append", log: id, index: 0, value: {} }],
    [1, "n1", { kind: "write", record: "/data/", value: { "state.json": { id } } }],
    [1, "n1", { kind: "sync", of: "/data/" }],
    crash(2, "n1", "kill", { how: "kill" }),
    crash(3, "n1", "cut", { how: "power-cut", torn: 1, damaged: [id] }),
  ];
  expect(told(rows)[1]).toBe("n1 loses power; 1 write torn (cut): /data/state.json, written as state.new");
});

it("names a file by the present name of its directory", () => {
  const id = "/data/wal.tmp/0.wal";
  const rows: Row[] = [
    [1, "n1", { kind: "write", record: "/data/wal.tmp/", value: { "0.wal": { id } } }],
    [1, "n1", { kind: "write", record: "/data/", value: { wal: { id: "/data/wal.tmp" } } }],
    crash(3, "n1", "cut", { how: "power-cut", torn: 1, damaged: [id] }),
  ];
  expect(told(rows)[0]).toMatch(/: \/data\/wal\/0\.wal$/);
});

it("shows the end of a fault only between steps that it separates", () => {
  const end: Row = [9_000, "", { kind: "fault", id: "cut", phase: "end", what: "" }];
  const timer = (atUs: number): Row => [atUs, "n1", { kind: "timer", name: "tick" }];
  const run = { ...sample, trace: traceOf([begin(1, "cut", "cut: n1"), timer(2), end, timer(10_000)]) };
  const ends = (...shown: number[]): string[] =>
    endSteps(
      run,
      operationWords(run, words),
      shown.map((n) => ({ n, atUs: 0, who: "", text: "", changes: [], weight: "fact" })),
    ).map(({ text }) => text);
  expect([ends(1, 2, 4), ends(1, 2), ends(1, 4), ends(2, 4)]).toEqual([["cut ends"], [], [], []]);
});

it("says which datagrams a process of an app missed while it was down", () => {
  const register = { channel: "message", message: { type: "register" } } as const;
  const trace = traceOf([
    crash(1, "registry", ""),
    [2, "api", { kind: "send", ...register, to: "registry", fate: "sent" }],
    [3, "registry", { kind: "drop", ...register, from: "api", why: "down" }, 2],
  ]);
  const run = { ...sample, story: "app", trace } as const;
  expect(faultSteps(run, operationWords(run, words), { isMinimal: false })[0]!.text).toBe(
    "crashes; misses register from api to registry",
  );
});

it("shows the delay of a goroutine as a step of its node", () => {
  const delay: Row = [2, "n2", { kind: "delay", by: "delay.1", forUs: 9_000, line: "store.go:88", operation: "Lock" }];
  expect(told([begin(1, "delay.1", "delay: any"), delay])).toEqual([
    expect.stringMatching(/^n2 .*delayed for 9 ?ms at store\.go:88, before Lock$/),
  ]);
});

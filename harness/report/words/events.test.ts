/** Records are worded by their typed fields, and alike in every report. */

import { describe, expect, it } from "vitest";
import type { TraceRecord } from "../../sim/model/trace.ts";
import { activityOf } from "../cause/stall/activity.ts";
import { findRepeats } from "../cause/stall/repeats.ts";
import { outlineOf } from "../failure/outline.ts";
import { timeline } from "../failure/timeline.ts";
import { run, scenario, traceOf, words } from "../testing/sample.ts";
import { eventWords } from "./events.ts";

type Records = Parameters<typeof traceOf>[0];

const runOf = (records: Records) => ({ ...run, history: [], trace: traceOf(records) });
const wordsFor = (record: Records[number][2]) =>
  eventWords(traceOf([[0, "n1", record]])[0] as TraceRecord, { asked: (op) => op, outcome: () => "-> ok" });

describe("a protocol's message that looks like a TCP segment", () => {
  const send = { kind: "send", channel: "message", to: "n2", message: { c: 1, kind: "ack" }, fate: "sent" } as const;
  const violation = { family: "liveness", check: "liveness", sentence: "", atUs: 3 } as const;
  const thrice = (record: Records[number][2]) =>
    activityOf({ ...runOf([1, 2, 3].map((atUs) => [atUs, "n1", record])), violation }, false);

  it("is shown with its fields", () => {
    expect(wordsFor(send).label).toBe("n2 ack c 1, kind ack");
    expect(findRepeats(thrice(send)).map(({ sends }) => sends.length)).toEqual([3]);
  });

  it("is bookkeeping only if its record says so", () => {
    expect(findRepeats(thrice({ ...send, tcp: "ack" }))).toEqual([]);
  });
});

it("tells broken connections from a protocol's order of the same name", () => {
  const order = { kind: "order", order: "drop c1", by: "f" } as const;
  expect(wordsFor(order).text).toBe("receives the order drop c1");
  expect(wordsFor({ ...order, breaks: { peer: "c1", heard: true } }).text).toBe("loses its connections to c1");
  expect(wordsFor({ ...order, breaks: { peer: "c1", heard: false } }).text).toMatch(/to c1, which does not notice$/);
});

it("tells a power cut and a kill from the crash of a protocol's node", () => {
  const crash = { kind: "crash", lost: 1, torn: 1, by: "f" } as const;
  expect(wordsFor(crash).text).toBe("crashes; 1 unsynced write lost; 1 append torn (f)");
  expect(wordsFor({ ...crash, how: "power-cut" }).text).toBe("loses power; 1 unsynced write lost; 1 write torn (f)");
  expect(wordsFor({ ...crash, lost: 0, torn: 0, how: "kill" }).text).toBe("is killed (f)");
});

it("puts the body of an HTTP request before the status, and the data of any other fact last", () => {
  const fact = { kind: "fact", name: "POST /add -> 200", data: { by: 3 } } as const;
  expect(wordsFor({ ...fact, request: "POST /add" }).text).toBe("POST /add {by: 3} -> 200");
  expect(wordsFor(fact).text).toBe("POST /add -> 200 {by: 3}");
});

it("words a pause alike in story and timeline", () => {
  const paused = runOf([[1, "n1", { kind: "pause" }]]);
  expect(outlineOf(paused, words, 5).steps[0]).toMatchObject({ who: "n1", text: "is paused" });
  expect(timeline(paused, scenario, words).join()).toContain("Z is paused");
});

/** For each weaker consistency model, one valid history and one that violates it. */

import { expect, it } from "vitest";
import type { ConsistencyResult } from "../anomaly.ts";
import type { History } from "../history.ts";
import { models } from "../models/registry.ts";
import { checkBankTotal } from "./bank.ts";
import { checkKafka, checkTotalQueue } from "./delivery.ts";
import { checkSequential, checkStaleness } from "./orders.ts";
import { checkConvergence, checkCounterBounds, checkSetFull } from "./replicas.ts";
import { checkSessions } from "./sessions.ts";

/** "0 write/x 1; 1 read/x - 1": process, operation with key, value, response ("?": none came). One begins every 10 ms and takes 1. */
function parse(text: string): History {
  return text.split("; ").map((words, i) => {
    const [process, name, value = "-", response = "null"] = words.split(" ");
    const [f, key] = name!.split("/");
    const input = { f, ...(key !== undefined && { key }), value: value === "-" ? null : JSON.parse(value) };
    const asked = { process: Number(process), input, invoked: 2 * i, invokedAtUs: 10_000 * i };
    return response === "?"
      ? { ...asked, outcome: "info", output: undefined, returned: Infinity }
      : { ...asked, outcome: "ok", output: JSON.parse(response), returned: 2 * i + 1, returnedAtUs: 10_000 * i + 1000 };
  });
}

const register = models["register"]!;
const sends = '0 send [["send","k",7]] [["send","k",[0,7]]]; 0 send [["send","k",8]] [["send","k",[1,8]]]';

it.each<readonly [string, (history: History) => ConsistencyResult, string, string, string, string]>([
  ["read-your-writes", (h) => checkSessions(h, "read-your-writes"), "0 write 1", "1 read", "0 read", "stale-read"],
  [
    "monotonic-reads",
    (h) => checkSessions(h, "monotonic-reads"),
    "0 write 1; 0 write 2; 1 read - 2",
    "2 read - 1",
    "1 read - 1",
    "stale-read",
  ],
  [
    "monotonic-writes",
    (h) => checkSessions(h, "monotonic-writes"),
    "0 write/x 1; 0 write/y 2; 1 read/y - 2",
    "2 read/x",
    "1 read/x",
    "stale-read",
  ],
  [
    "writes-follow-reads",
    (h) => checkSessions(h, "writes-follow-reads"),
    "0 write/x 1; 1 read/x - 1; 1 write/y 2; 2 read/y - 2",
    "3 read/x",
    "2 read/x",
    "stale-read",
  ],
  [
    "causal",
    (h) => checkSessions(h, "causal"),
    "0 write 1; 1 read - 1; 1 write 2; 2 read - 2",
    "3 read - 1",
    "2 read - 1",
    "stale-read",
  ],
  [
    "causal, with a write of unknown outcome",
    (h) => checkSessions(h, "causal"),
    "0 write 1 ?; 0 write 2; 1 read - 2",
    "1 read - 1",
    "1 read",
    "stale-read",
  ],
  [
    "sequential",
    (h) => checkSequential(h, register),
    "0 write/x 1; 0 read/y; 1 write/y 2",
    "2 read/x",
    "1 read/x",
    "G-nonadjacent-process",
  ],
  [
    "sequential, with repeated values",
    (h) => checkSequential(h, register),
    "0 write 1; 1 write 1",
    "2 read",
    "0 read",
    "no-order",
  ],
  [
    "staleness",
    (h) => checkStaleness(h, register, 15),
    "0 write 1; 0 write 2; 1 read - 1",
    "1 read - 2",
    "1 read - 1",
    "too-stale",
  ],
  ["set-full", checkSetFull, "0 add 1; 0 add 2; 1 read - []", "1 read - [1,2]", "1 read - [2]", "lost"],
  [
    "an eventual set",
    (h) => checkConvergence(h, "set"),
    "0 add 1; 0 add 2 ?; 1 read - [1]",
    "2 read - [1]",
    "2 read - [2,1]",
    "diverged",
  ],
  [
    "an eventual counter",
    (h) => checkConvergence(h, "counter"),
    "0 add 1; 0 add 5 ?; 1 read - 0",
    "1 read - 6",
    "1 read - 3",
    "unexpected",
  ],
  ["an eventual register", (h) => checkConvergence(h, "register"), "0 write 1; 1 write 2", "1 read - 1", "1 read", "lost"],
  ["counter bounds", checkCounterBounds, "0 add 1; 0 add 5 ?", "1 read - 3", "1 read - 0", "too-low"],
  ["total-queue", checkTotalQueue, "0 enqueue 1; 0 enqueue 2; 1 dequeue - 2", "1 drain - [2,1]", "1 drain - []", "lost"],
  ["bank", checkBankTotal, '0 read - {"a":5,"b":5}', '1 read - {"a":2,"b":8}', '1 read - {"a":2,"b":5}', "wrong-total"],
  ["kafka", checkKafka, sends, '1 poll - [["poll",{"k":[[0,7],[1,8]]}]]', '1 poll - [["poll",{"k":[[1,8]]}]]', "lost-write"],
])("%s", (_name, check, beginning, goodEnd, badEnd, anomaly) => {
  expect(check(parse(`${beginning}; ${goodEnd}`)).verdict).toBe("valid");
  expect(check(parse(`${beginning}; ${badEnd}`)).anomalies.map(({ name }) => name)).toEqual([anomaly]);
});

it("reports the time from the end of a write to the last read that missed it", () => {
  expect(checkStaleness(parse("0 write 1; 0 write 2; 1 read - 1; 1 read - 1"), register).figures).toEqual({ stalenessMs: 19 });
});

it("total-queue does not report a loss of values that a drain without a response may have taken", () => {
  const verdictAfter = (last: string) =>
    checkTotalQueue(parse(`0 enqueue 1; 0 enqueue 2; 1 drain - ?; 2 drain - ${last}`)).verdict;
  expect(["[1,2]", "[2]", "[2,3]"].map(verdictAfter)).toEqual(["valid", "unknown", "invalid"]);
});

it("finds the sequential order of a queue that holds null", () => {
  // Process 0 must find the queue empty, and leave the null to process 1.
  const start = "1 enqueue; 1 enqueue 1; 1 dequeue; 1 dequeue - 1; 2 enqueue 2; 0 dequeue";
  const judge = (text: string) => checkSequential(parse(text), models["fifo-queue"]!).verdict;
  expect(judge(`${start}; 1 dequeue - 2`)).toBe("valid");
  expect(judge(`${start}; 1 dequeue - 1`)).toBe("invalid");
  // Process 0 could find the queue empty at once, but must take the null.
  expect(judge("0 dequeue; 1 enqueue; 1 enqueue 1; 1 dequeue - 1")).toBe("valid");
});

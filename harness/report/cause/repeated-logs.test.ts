import { expect, it } from "vitest";
import { traceOf } from "../testing/sample.ts";
import { repeatsMessage } from "./repeated-logs.ts";

it.each([
  ['2026/01/12 13:46:40 Received {c1 n0 {"type":"add","delta":1}}', true],
  ['2026/01/12 13:46:40 Sent {"body":{"type":"add_ok"},"dest":"c1","src":"n0"}', true],
  ['Received {c0 n0 {"type":"init","node_id":"n0"}}', true],
  ['dropping stale request {"type":"add","delta":1}', false],
  ['{"level":"warn","type":"compaction"}', false],
  ["add failed", false],
])("tells whether a log line only repeats a message: %s", (message, expected) => {
  const trace = traceOf([
    [1, "n0", { kind: "deliver", channel: "message", from: "c1", message: { type: "add", delta: 1 } }],
    [1, "n0", { kind: "log", message }, 1],
    [1, "n0", { kind: "send", channel: "message", to: "c1", message: { type: "add_ok" }, fate: "sent" }, 1],
  ]);
  expect(repeatsMessage(trace, trace[1]!)).toBe(expected);
});

/** How a story shows the content of a message. */

import { expect, it } from "vitest";
import { messageDetail } from "../../words/messages.ts";
import { describeMessages } from "./messages.ts";

const carried = (message: unknown) => ({ channel: "message", message }) as const;

it.each([
  ['[["x",1],"n1"]\n', String.raw`'[["x",1],"n1"]\n'`],
  ["ping", '"ping"'],
  ["", '""'],
  [`it's "so"`, String.raw`"it's \"so\""`],
  ['\\"\\', String.raw`'\\"\\'`],
  ["\u001b[2J\u0085", String.raw`"\u001b[2J\u0085"`],
  [[1, "a"], "[1, a]"],
  [null, "null"],
])("shows the message %j of seedquake/node without its envelope", (content, text) => {
  const record = carried({ $message: content, msg_id: "1.1" });
  expect(describeMessages([record])).toBe(`message ${text}`);
  expect(messageDetail(record)).toBe(text);
});

it("shows the start of a long string, and the last of several as an example", () => {
  expect(describeMessages([carried({ $message: "a".repeat(99) })], 10)).toBe('message "aaaaaaaa~');
  expect(describeMessages([carried({ $message: "a" }), carried({ $message: "b" })])).toBe('message e.g. "b"');
});

it("names a message in an envelope by its type", () => {
  expect(describeMessages([carried({ $message: { type: "Vote", term: 2, msg_id: 1 } })])).toBe("Vote {term: 2}");
});

it("shows a field even if none fits", () => {
  expect(describeMessages([carried({ type: "Sync", line: "a".repeat(99) })], 60)).toBe(`Sync {line: ${"a".repeat(59)}~}`);
});

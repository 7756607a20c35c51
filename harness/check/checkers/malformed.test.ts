import { expect, it } from "vitest";
import { HistoryError } from "../search/order.ts";
import type { Checker } from "./checker.ts";
import { unlessMalformed } from "./malformed.ts";

const checker = { name: "records-kept" } as Checker;
const throwing = (error: Error) => () => {
  throw error;
};

it("gives no verdict for a result of the wrong form, and says which it is", () => {
  expect(unlessMalformed(checker, throwing(new HistoryError("operation 5: expected a list, found null")))).toMatchObject({
    verdict: "unknown",
    sentence: expect.stringContaining("records-kept cannot read the history: operation 5: expected a list, found null"),
  });
});

it("passes findings and other errors on", () => {
  expect(unlessMalformed(checker, () => ({ verdict: "valid" }))).toEqual({ verdict: "valid" });
  expect(() => unlessMalformed(checker, throwing(new TypeError("ours")))).toThrow("ours");
});

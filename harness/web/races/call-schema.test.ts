import { expect, it } from "vitest";
import { callSchema } from "./call-schema.ts";

it("accepts a planned job, and the fields of a request", () => {
  const job = { source: "timer", node: "api", anyLine: true, advance: { table: "holds", column: "expires" } };
  expect(callSchema.safeParse({ f: "TIMER a.js:1", job, group: 1 }).success).toBe(true);
});

it.each([
  [{ job: null }, "job"],
  [{ job: { source: "timr" } }, "job.source"],
  [{ job: { source: "cron", nodes: "api" } }, "job"],
  [{ job: { source: "cron", advance: 5 } }, "job.advance"],
  [{ copies: 0 }, "copies"],
  [{ readOnly: "yes" }, "readOnly"],
])("refuses %j", (call, path) => {
  expect(callSchema.safeParse(call).error?.issues.map((issue) => issue.path.join("."))).toEqual([path]);
});

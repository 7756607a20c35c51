import { expect, it } from "vitest";
import { reporters } from "../index.ts";
import { scenario, setting, suite } from "../testing/sample.ts";

const skipped = [{ scenario: { ...scenario, name: "left-out" }, reason: "this is a Mac", isError: false }];

it.each(reporters)("the reporter $name names a skipped scenario", (reporter) => {
  expect(reporter.render({ ...suite, skipped }, setting)).toContain("left-out");
});

import { describe, expect, it } from "vitest";
import type { Campaign, Suite } from "../../campaign/campaign.ts";
import type { Coverage } from "../../check/coverage.ts";
import { suitePage } from "../html/suite-page.ts";
import { reporters } from "../index.ts";
import { readSummary } from "../reporters/summary-schema.ts";
import { failure, setting, valid, violated } from "../testing/sample.ts";

const coverage: Coverage = {
  operations: [
    { name: "POST /orders", status: "exercised" },
    { name: "POST /refunds", status: "not-reached", reason: "it got 403" },
  ],
  pairs: [{ first: "POST /orders", second: "POST /orders", status: "held", interleavings: 7 }],
  faultPoints: 0,
  findings: 0,
};
const tested = "1 of 2 write operations, 1 of 1 conflicting pair, 7 interleavings; not reached: POST /refunds";

const suiteOf = (campaign: Campaign): Suite => ({ campaigns: [campaign], baseSeed: 1, interrupted: false });
const render = (name: string, campaign: Campaign): string =>
  reporters.find((reporter) => reporter.name === name)!.render(suiteOf(campaign), setting);
const unwrapped = (text: string): string => text.replace(/\s+/g, " ");

describe("what a search tested", () => {
  it.each(["console", "dots", "markdown", "junit", "tap"])("is in the %s report, whatever the verdict", (name) => {
    for (const campaign of [valid, violated]) expect(unwrapped(render(name, { ...campaign, coverage }))).toContain(tested);
  });

  it("is whole in summary.json and in the index page", () => {
    const campaign = { ...valid, coverage };
    expect(readSummary(render("json", campaign), "summary.json").campaigns[0]!.coverage).toEqual(coverage);
    expect(suitePage(suiteOf(campaign), setting).scenarios[0]!.coverage).toEqual(coverage);
  });

  it("has wrapped notes, of which only three stand before a failure", () => {
    const notes = Array.from({ length: 8 }, (_, i) => `${i}: ${"a long reason ".repeat(12)}`);
    const lines = render("console", { ...violated, notes }).split("\n");
    expect(lines.filter((line) => line.startsWith("  note: "))).toHaveLength(3);
    expect(lines.filter((line) => line.includes("long reason") && line.length > 80)).toEqual([]);
    expect(lines.join()).toContain("5 more notes");
    expect(render("console", { ...valid, notes }).match(/note: /g)).toHaveLength(8);
  });
});

describe("a finding of a search", () => {
  const data = { rows: "orders {id: 1}: paid 2, expected 1\nmails: extra {to: eve}", remedy: "lock the row" };
  const violation = { ...failure.violation, family: "checker", data } as const;
  const found = { ...failure, violation, run: { ...failure.run, violation }, shrinkRuns: 0, minimal: true };

  it.each(["console", "markdown", "junit"])("has its rows and its remedy in the %s report, and no word of shrinking", (name) => {
    const text = unwrapped(render(name, { ...violated, failures: [found] }));
    expect(text).toContain("rows orders {id: 1}: paid 2, expected 1 mails: extra {to: eve} remedy lock the row");
    expect(text).not.toMatch(/shr[iu]nk/);
  });

  it("fails no test case while it is unconfirmed", () => {
    const campaign: Campaign = { ...valid, verdict: "interrupted", failures: [{ ...found, unconfirmed: true }] };
    expect(render("junit", campaign)).toMatch(/<skipped[^>]*>[^<]*unconfirmed/);
  });
});

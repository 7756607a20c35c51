import { describe, expect, it } from "vitest";
import type { Campaign, Suite } from "../../campaign/campaign.ts";
import { inSimulation } from "../../check/checkers/instruments.ts";
import type { Coverage } from "../../check/coverage.ts";
import { suitePage } from "../../report/html/suite-page.ts";
import { reporters } from "../../report/index.ts";
import { searchLines } from "../../report/reporters/console-tested.ts";
import { readSummary } from "../../report/reporters/summary-schema.ts";
import { failure, setting, valid, violated } from "../../report/testing/sample.ts";
import { notesOnKinds } from "../../web/races/coverage/left-out.ts";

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

describe("warnings, gaps and notes", () => {
  const writes = Array.from(
    { length: 7 },
    (_, i) => ({ file: "a.js", line: i + 1, text: "<b>.save()", status: "not-run" }) as const,
  );
  const campaign: Campaign = {
    ...valid,
    coverage: { ...coverage, code: { writes: [...writes, { ...writes[0]!, status: "no-overlap" }], notRun: [] } },
    notes: ["ids differ", "not tested: retries", "warning: a double refund"],
  };

  it("stand in that order in the terminal, where notes and long lists are folded", () => {
    const text = unwrapped(render("console", campaign));
    expect(text).toMatch(
      /warning: a double refund tested: 0 of 8 places that write, .*; 7 places did not run.* not run: a.js:1 /,
    );
    expect(text).toContain(
      "a.js:5 <b>.save() never overlapped: a.js:1 <b>.save() not tested: retries 2 more gaps and 1 note: --verbose",
    );
    expect(text).toContain("1 as expected; 1 warning;");
    expect(text).not.toContain("ids differ");
  });

  it("are whole with --verbose, and a warning stays beside a failure", () => {
    expect(searchLines(campaign, [], { ...setting, verbose: true }).join()).toMatch(/a.js:7.*note: ids differ$/);
    expect(render("console", { ...violated, coverage, notes: campaign.notes! })).toContain("warning: a double refund");
  });

  it("are not repeated for the next case of a file", () => {
    expect(searchLines(campaign, [campaign], setting).filter((line) => /^ {2}(?:not|never) /.test(line))).toEqual([
      "  not tested: 7 gaps listed above",
    ]);
  });

  it("have a warning once for a file, whatever its generated ids", () => {
    const withKey = (key: string): Campaign => ({ ...campaign, notes: [`warning: a double refund with the key ${key}`] });
    const campaigns = ["30148dca-5599-4816-bcfb-2819c8a99a84", "a61afa2f-fce4-425c-91cb-6ef46a675db0"].map(withKey);
    const text = reporters.find(({ name }) => name === "console")!.render({ ...suiteOf(campaign), campaigns }, setting);
    expect(text.match(/warning: a double refund|1 warning listed above|; \d warnings?;/g)).toEqual([
      "warning: a double refund",
      "1 warning listed above",
      "; 1 warning;",
    ]);
  });

  it("do not ask for two nodes if another case of the run has them", () => {
    const { scenario } = campaign;
    const notes = notesOnKinds({ also: ["start-up"] }, { can: inSimulation, role: scenario.servers[0]!.role, nodes: 1 });
    const asks = (other: Campaign["scenario"]): boolean =>
      searchLines({ ...campaign, notes }, [], setting, [other])
        .join()
        .includes("two nodes");
    const others = [scenario, { ...scenario, file: "other.yaml" }, { ...scenario, servers: scenario.servers.slice(0, 1) }];
    expect(others.map(asks)).toEqual([false, true, true]);
  });

  it("have a section, a list and a folded list in Markdown", () => {
    const text = render("markdown", campaign);
    expect(text).toMatch(/### Warnings.*a double refund.*### What was tested.*not run: .*retries.*<summary>1 note<.*ids differ/s);
    expect(text).not.toContain("<b>");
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
    expect(render("junit", campaign)).toMatch(/<skipped[^>]*>[^<]*not replayed/);
  });
});

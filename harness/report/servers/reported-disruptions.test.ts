/** The table of standard disruptions in each form of the report. */

import { describe, expect, it } from "vitest";
import type { Campaign, Suite } from "../../campaign/campaign.ts";
import { rowWith, searchWith } from "../../campaign/testing/store.ts";
import { disruptionLines } from "../../cli/replay/output.ts";
import { accepts } from "../../scenario/testing/draft7.ts";
import { runPage } from "../html/run-page.ts";
import { suitePage } from "../html/suite-page.ts";
import { reportedFailures, reportedRun } from "../reported-run.ts";
import { confidenceLines } from "../reporters/confidence.ts";
import { consoleReporter } from "../reporters/console.ts";
import { markdown } from "../reporters/markdown.ts";
import { summaryReporter } from "../reporters/summary.ts";
import { readSummary, summaryJsonSchema } from "../reporters/summary-schema.ts";
import { failure, run, scenario, setting, valid, violated } from "../testing/sample.ts";

const { seed } = failure;
const disruptions = [
  rowWith({ seed, writes: { acknowledged: 27, lost: 16 } }),
  rowWith({ seed, label: "primary is paused", resumption: { kind: "returned", afterUs: 10_420_000, outageUs: 1e7 } }),
  rowWith({ label: "replica restarts", resumption: { kind: "uninterrupted" }, writes: { acknowledged: 40, lost: 0 } }),
  rowWith({ label: "rolling restart", resumption: { kind: "resumed", afterUs: 20_000 } }),
  rowWith({ label: "primary stays down", isInferred: true, resumption: { kind: "never", waitedUs: 6e7 } }),
  {
    name: "second-restart",
    label: "another restarts",
    servers: [],
    resumption: { kind: "untested", reason: "writes never resumed" },
  },
] as const;
const redis = { product: "Redis", version: "7.0.15" };
const byServer = {
  db1: { role: "primary", ...redis },
  db2: { role: "replica", ...redis },
  db3: { role: "replica", ...redis },
  "<lb>": { role: "proxy", product: "Other" },
} as const;
const search = searchWith({ disruptions, statuses: { seed: 1, byServer } });

function suiteOf(campaign: Campaign, figures = search): Suite {
  const metrics = { ...campaign.metrics, facts: {}, search: figures };
  return { campaigns: [{ ...campaign, metrics, statistics: ["runs by profile: 3 listed"] }], baseSeed: 1, interrupted: false };
}

describe("the console", () => {
  it("begins a pass with the table, and leaves the statistics to --verbose", () => {
    const text = consoleReporter.render(suiteOf(valid), setting);
    expect(text.slice(text.indexOf("\n"), text.indexOf("index.html"))).toMatchInlineSnapshot(`
      "

        disruption           writes resume after              acknowledged writes lost  seed
        primary is cut off   3.8 s                            16 of 27                  408
        primary is paused    only after it returned (10.4 s)  not known                 408
        replica restarts     no interruption                  0 of 40                   1
        rolling restart      0.1 s                            not known                 1
        primary stays down*  never                            not known                 1
        another restarts     not tested: writes never resumed
        * the leader is inferred from the traffic

        servers: Redis 7.0.15; primary: db1; replicas: db2, db3; proxy: <lb>
        details: --verbose, or reports/"
    `);
    expect(consoleReporter.render(suiteOf(valid), { ...setting, verbose: true })).toContain("note: runs by profile");
  });

  it("begins a failure with it too, within the width of a terminal", () => {
    const lines = consoleReporter.render(suiteOf(violated), { ...setting, width: 80 }).split("\n");
    expect(lines[2]).toMatch(/^ {2}disruption +outage +writes lost +seed$/);
    expect(lines.slice(2, 10).filter(({ length }) => length > 80)).toEqual([]);
  });

  it("says what a count of losses and a power cut leave out", () => {
    const row = { ...rowWith(), sparesVolume: true, writes: { acknowledged: 44, lost: 0, missed: 3 } } as const;
    const text = consoleReporter.render(suiteOf(valid, searchWith({ disruptions: [row] })), setting);
    expect(text).toMatch(/† .* 0 of 44; some reads lack 3 .*\n +† not tested: the loss of unsynced writes/);
  });

  it("says that a rest was cut short", () => {
    const row = { ...rowWith(), hasShortRest: true } as const;
    const text = consoleReporter.render(suiteOf(valid, searchWith({ disruptions: [row] })), setting);
    expect(text).toContain("not tested: late outages");
  });

  it("has no column of losses if they were not counted, and says so", () => {
    const text = consoleReporter.render(suiteOf(valid, searchWith({ disruptions: [rowWith()] })), setting);
    expect(text).toMatch(/resume after +seed\n +primary is cut off +3\.8 s +1\n +lost writes were not counted\n/);
  });

  it("speaks of neither leaders nor writes for a service that stores nothing", () => {
    const row = rowWith({ label: "leader is paused", servers: ["web"], isInferred: true });
    const web = { ...valid, scenario: { ...scenario, workload: { ...scenario.workload, name: "requests" } } };
    const text = consoleReporter.render(suiteOf(web, searchWith({ disruptions: [row] })), setting);
    expect(text).toContain("web is paused ");
    expect(text).not.toMatch(/leader|writes/);
  });

  it.each([80, 100])("has at most eight lines of %i columns beside the table and the warnings of a pass", (width) => {
    const notes = [
      "warning: a hook failed",
      "not tested: faults that no run had: hold, loss, slow-link, disconnect, slow-lane",
      "not tested: `failover`, a leader that stays down (seed 4 was not run)",
      ...Array.from({ length: 20 }, (_, i) => `not tested: the operation o${i}, because it is denied`),
    ];
    const guarantee = "a copy on 2 replicas";
    const text = consoleReporter.render(suiteOf({ ...valid, notes, guarantee }), { ...setting, width });
    const [verdict, _table, ...rest] = text.trim().split("\n\n");
    const [warning, ...lines] = rest.join("\n").split("\n");
    expect(warning).toBe("  warning: a hook failed");
    expect([verdict, ...lines]).toHaveLength(8);
    expect(lines.slice(0, -1).filter(({ length }) => length > width)).toEqual([]);
    expect(text).toMatch(
      /guarantee before the faults: a copy on 2 replicas\n {2}not tested: `failover`, the operation o0, the .*\d+\s+more\n/s,
    );
  });

  it("gives the share of successes only if it is low, and as the other reports do", () => {
    const withOk = (ok: number) => suiteOf({ ...valid, operations: { asked: 110, ok, fail: 100 - ok, info: 0 } });
    expect(consoleReporter.render(withOk(76), setting)).not.toContain("succeeded");
    expect(consoleReporter.render(withOk(31), setting)).toContain("only 31% of operations succeeded");
    expect(markdown(withOk(31), setting)).toContain("| 31% succeeded |");
    expect(suitePage(withOk(31), setting).scenarios[0]!.answered).toBe("31% succeeded");
  });

  it("prints one replay command for a failure", () => {
    expect(consoleReporter.render(suiteOf(violated), setting).match(/seedquake replay/g)).toHaveLength(1);
  });

  it("puts the cases of a file into adjacent columns, as Markdown does", () => {
    const campaigns = Object.entries({ safe: 0, fast: 5 }).flatMap(([name, lost]) => {
      const own = searchWith({ disruptions: [rowWith({ writes: { acknowledged: 9, lost } })] });
      return suiteOf({ ...valid, scenario: { ...scenario, case: name } }, own).campaigns;
    });
    const suite = { ...suiteOf(valid), campaigns };
    expect(consoleReporter.render(suite, setting)).toMatch(/disruption +safe +fast\n.* 0 of 9 +\(!\) 3\.8 s; lost: 5 of 9\n/);
    expect(markdown(suite, setting)).toContain("| 3.8 s; lost: 0 of 9 | (!) 3.8 s; lost: 5 of 9 |");
  });

  it("does not count a fault that no run planned as one without effect", () => {
    const effects = {
      a: { planned: 1, effective: 1, effects: 1 },
      b: { planned: 1, effective: 0, effects: 0 },
      c: { planned: 0, effective: 0, effects: 0 },
    };
    const { mutant: _, ...correct } = valid.scenario;
    const lines = confidenceLines(suiteOf({ ...valid, scenario: correct, effects }), []);
    expect(lines.join()).toContain("tried 2 of 3 fault types, and 1 had an effect");
  });
});

it("summary.md begins with the table, and has a command for each seed", () => {
  const text = markdown(suiteOf(violated), setting);
  expect(text.split("\n").find((line) => line.startsWith("|"))).toBe(
    "| disruption | writes resume after | acknowledged writes lost | seed |",
  );
  expect(text).toContain(`| primary is cut off | 3.8 s | 16 of 27 | ${seed} |`);
  expect(text).toMatch(new RegExp(`--seed ${seed}\\n.* --seed 1\\n`));
  expect(text).toContain("proxy: &lt;lb>");
  expect(text).toContain("runs by profile");
});

it("summary.json has the data, as its schema describes it", () => {
  const text = summaryReporter.render(suiteOf(valid), setting);
  expect(accepts(summaryJsonSchema() as Record<string, unknown>, JSON.parse(text))).toBe(true);
  const [campaign] = readSummary(text, "summary.json").campaigns;
  expect([campaign!.metrics.search, campaign!.notes]).toEqual([search, ["runs by profile: 3 listed"]]);
});

it("the page of a suite links the rows whose run has a report", () => {
  const [row] = suitePage(suiteOf(violated), setting).scenarios;
  const link = `./${row!.failures[0]!.folder}/report.html`;
  expect(row!.disruptions!.rows.slice(0, 3).map((one) => one.link)).toEqual([link, link, undefined]);
});

it("the page of a failure has all rows of its campaign, with their seeds", () => {
  const [reported] = reportedFailures(suiteOf(violated).campaigns).values();
  const page = runPage(reported!, setting);
  expect(page.disruptions?.rows.map((row) => row.seed)).toEqual([seed, seed, 1, 1, 1, undefined]);
  expect(page.hasCampaignDisruptions).toBe(true);
});

it("a replay and its page have only the rows of their run", () => {
  const reported = reportedRun(scenario, { ...run, seed, search });
  expect(runPage(reported, setting).disruptions?.rows.map(({ label }) => label)).toEqual([
    "primary is cut off",
    "primary is paused",
  ]);
  expect(disruptionLines(reported, setting)).toEqual([
    "disruption          writes resume after              acknowledged writes lost",
    "primary is cut off  3.8 s                            16 of 27",
    "primary is paused   only after it returned (10.4 s)  not known",
    "",
  ]);
});

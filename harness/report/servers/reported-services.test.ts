/** The table of an HTTP service in each form of the report. */

import { describe, expect, it } from "vitest";
import type { Campaign, Suite } from "../../campaign/campaign.ts";
import { rowWith, searchWith } from "../../campaign/testing/store.ts";
import type { Disruption } from "../../check/servers/disruptions.ts";
import { describeDamage } from "../../run/servers/damage.ts";
import { mergeRows } from "../../run/servers/metrics/samples.ts";
import { markSilentRows } from "../../run/servers/silences.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { markdown } from "../reporters/markdown.ts";
import { summaryReporter } from "../reporters/summary.ts";
import { readSummary } from "../reporters/summary-schema.ts";
import { pageDisruptions } from "../servers/html/disruptions-part.ts";
import { comparisonLines, disruptionLines } from "../servers/reporters/console-disruptions.ts";
import { disruptionTable } from "../servers/words/disruptions.ts";
import { setting, valid } from "../testing/sample.ts";

const rollout = rowWith({
  name: "web:restart",
  service: "web",
  label: "web: rolling restart",
  resumption: { kind: "resumed", afterUs: 500_000 },
  requests: { sent: 210, failed: 4, errors: [{ reason: "502 <b>Bad</b>", count: 3 }] },
});
const cutOff = rowWith({
  name: "db:cut-off",
  service: "db",
  label: "db: is cut off",
  seed: 2,
  resumption: { kind: "returned", afterUs: 12_600_000, outageUs: 1e7 },
  afterFaultUs: 2_600_000,
  requests: { sent: 90, failed: 44, failedAfterFault: 3 },
});
const kill: Disruption = {
  ...cutOff,
  name: "db:kill",
  label: "db: is killed and restarts",
  resumption: { kind: "never", waitedUs: 6e7 },
  requests: { sent: 70, failed: 70, failedAfterFault: 69 },
};
const smooth: Disruption = { ...rollout, resumption: { kind: "uninterrupted" }, requests: { sent: 200, failed: 0 } };
const limits = [
  { figure: "requests-resume", quantile: "max", most: 2_600_000 },
  { figure: "failed-requests", quantile: "max", most: 3 },
] as const;

function campaignWith(disruptions: Disruption[], changes: Partial<Scenario> = {}): Campaign {
  const metrics = { ...valid.metrics, facts: {}, search: searchWith({ disruptions }) };
  return { ...valid, verdict: "violation", scenario: { ...valid.scenario, ...changes }, metrics };
}

function cellsOf(rows: Disruption[], changes: Partial<Scenario> = {}): string[] {
  const table = disruptionTable({ ...valid.scenario, ...changes }, mergeRows(rows))!;
  return table.rows.map(({ resumption, lost }) => `${resumption} | ${lost}`);
}

describe("the cells", () => {
  it("show the figures that limits judge", () => {
    expect(cellsOf([rollout, cutOff, kill])).toEqual([
      "0.5 s | 4 of 210",
      "2.6 s after it returned | 44 of 90 (3 after it returned)",
      "never | all",
    ]);
  });

  it("are marked above a limit, but not at it", () => {
    expect(cellsOf([rollout, cutOff, kill], { limits })).toEqual([
      "0.5 s | 4 of 210 [over limit]",
      "2.6 s after it returned | 44 of 90 (3 after it returned)",
      "never [over limit] | 70 of 70 (69 after it returned) [over limit]",
    ]);
  });

  it("have the ranges of several samples", () => {
    const other = { ...cutOff, seed: 9, afterFaultUs: 900_000, requests: { sent: 95, failed: 50, failedAfterFault: 1 } };
    expect(cellsOf([rollout, { ...smooth, seed: 8 }, cutOff, other])).toEqual([
      "0 to 0.5 s in 2 runs | 0 to 4 of 210",
      "0.9 to 2.6 s after it returned in 2 runs | 44 to 50 of 95 (up to 3 after it returned)",
    ]);
  });
});

it("marks a service that the requests have not reached", () => {
  const unreached = { requests: 16, forUs: 1e7, hasOtherTraffic: false };
  const { rows, footnote } = disruptionTable(valid.scenario, [{ ...smooth, unreached }, cutOff])!;
  expect(rows.map(({ label }) => label)).toEqual(["web: rolling restart*", "db: is cut off"]);
  expect(footnote).toMatch(/^\* without faults/);
});

it("marks the rows of a silence, even if another run has none", () => {
  const silence = { from: "web", to: "db", after: cutOff.label, gapUs: 1, sinceUs: 1, forUs: 1 };
  const other = (name: Disruption["name"]): Disruption => ({ ...cutOff, name, label: name });
  const marked = markSilentRows([other("db:kill"), cutOff, other("db:outage"), rollout], silence);
  const { rows } = disruptionTable(valid.scenario, mergeRows([...marked, { ...cutOff, seed: 1 }]))!;
  expect(rows.map(({ result }) => result)).toEqual(["good", "bad", "bad", "good"]);
  expect(rows[1]!.resumption).toMatch(/, but web stopped talking to db$/);
});

it("says what the times exclude, and when a failed recreation happens in practice", () => {
  const footnoteOf = (row: Disruption) => disruptionTable(valid.scenario, [row])!.footnote;
  expect(footnoteOf(kill)).toBe("times exclude computation and container start-up");
  expect(footnoteOf({ ...kill, name: "db:recreate" })).toContain("new address");
  expect(footnoteOf({ ...smooth, name: "db:recreate" })).not.toContain("new address");
});

describe("an exceeded limit", () => {
  const slow: Disruption = { ...smooth, seed: 7, resumption: { kind: "resumed", afterUs: 900_000 } };
  const campaign = campaignWith(mergeRows([cutOff, { ...rollout, seed: 5 }, slow]), { limits });
  const suite: Suite = { campaigns: [campaign], baseSeed: 1, interrupted: false };

  it.each([200, 60])("has the errors and the seed of its own sample at %i columns", (width) => {
    const text = disruptionLines(campaign, { ...setting, width }).join("\n");
    expect(text).toMatch(/\(seed 5\), 4 requests failed\n +3 x 502 <b>Bad<\/b>\n +1 x other errors\n +replay .* --seed 5\n/);
    expect(text).not.toMatch(/write|leader|primary/);
  });

  it("has the lowest seed of equal samples, like the sentence about the limit", () => {
    const rows = mergeRows([
      { ...rollout, seed: 5 },
      { ...rollout, seed: 7, resumption: slow.resumption },
    ]);
    expect(disruptionTable(campaign.scenario, rows)!.rows[0]!.excess!.title).toContain("(seed 5)");
  });

  it("is in the summaries", () => {
    const text = markdown(suite, setting);
    expect(text).toContain("| disruption | requests resume after | failed requests | seed |");
    expect(text).toMatch(/3 x 502.*--seed 5/s);
    expect(text).not.toContain("<b>");
    const json = summaryReporter.render(suite, setting);
    expect(JSON.stringify(readSummary(json, "summary.json"))).toContain('"failedAfterFault":3');
  });
});

it("a comparison marks failed requests, and a slower recovery after the fault", () => {
  const before = campaignWith([rollout, { ...cutOff, afterFaultUs: 3e7 }], { case: "before" });
  const text = comparisonLines([before, campaignWith([smooth, cutOff], { case: "after" })], { ...setting, width: 200 }).join(
    "\n",
  );
  expect(text.match(/\(!\) \d[^;]*; failed/g)).toEqual(["(!) 0.5 s; failed", "(!) 30.0 s after it returned; failed"]);
  expect(text).not.toMatch(/los[st]/);
});

it.each([
  ["rolling restart", "the rolling restart of db"],
  ["is killed and restarts", "db was killed and restarted"],
  ["loses its host", "db lost its host"],
  ["is killed during its start", "db was killed during its start"],
  ["one is killed", "one replica of db was killed"],
  ["each is recreated in turn", "each replica of db was recreated in turn"],
])("a failure names the disruption: %s", (predicate, occasion) => {
  const row = { ...kill, label: `db: ${predicate}` };
  const sentence = describeDamage({ row, damage: "outage", fromUs: 0, toUs: 1, faults: [] });
  expect(sentence).toBe(`requests kept failing after ${occasion}`);
});

it("a loss is not blamed on a disruption that has not happened", () => {
  const resumption = { kind: "untested", reason: "its start uses no volume, so it was only restarted" } as const;
  const row = { ...kill, label: "db: is killed during its start", resumption, writes: { lost: 21, acknowledged: 21 } };
  expect(describeDamage({ row, damage: "loss", fromUs: 0, toUs: 1, faults: [] })).toBe(
    `21 of 21 acknowledged writes were lost in the row "db: is killed during its start", which was not tested: ${resumption.reason}`,
  );
});

it("the page calls a row the worst only if something is wrong in it", () => {
  const ranks = (...rows: Disruption[]) => pageDisruptions(valid.scenario, rows)!.rows.map(({ rank }) => rank);
  expect(ranks(rollout, cutOff)).toEqual([undefined, "longest outage"]);
  expect(ranks(rollout, kill)).toEqual([undefined, "worst"]);
});

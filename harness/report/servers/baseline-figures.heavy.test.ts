/** A known failure does not hide figures that have become worse. */

import { expect, it } from "vitest";
import { seedsToRemeasure } from "../../campaign/baseline/figures.ts";
import {
  baselineText,
  compareWithBaseline,
  isFailureEntry,
  readBaseline,
  updateBaseline,
} from "../../campaign/baseline/index.ts";
import type { Campaign } from "../../campaign/campaign.ts";
import type { Disruption, DisruptionName } from "../../check/servers/disruptions.ts";
import { mergeRows } from "../../run/servers/metrics/samples.ts";
import type { Limit } from "../../worlds/scenario.ts";
import { suitePage } from "../html/suite-page.ts";
import { reporters } from "../index.ts";
import { setting, violated } from "../testing/sample.ts";

function row(name: DisruptionName, lost: number, seconds = 1, seed = 1): Disruption {
  const resumption = { kind: "resumed", afterUs: seconds * 1e6 } as const;
  return { name, label: name, seed, servers: [], resumption, writes: { acknowledged: 99, lost } };
}

function failing(disruptions: Disruption[], limits: Limit[] = [], figures = {}): Campaign {
  const search = { profiles: {}, longestOutageUs: 0, steps: { ran: [], crashed: [] }, disruptions };
  const scenario = { ...violated.scenario, limits, expect: { kind: "valid" } } as const;
  return { ...violated, scenario, figures, metrics: { ...violated.metrics, search } };
}

const record = (campaign: Campaign) => readBaseline(baselineText(updateBaseline([], [campaign])), "known.json");
const compare = (before: Campaign, now: Campaign) => compareWithBaseline("known.json", [now], record(before), false);
const passes = (before: Campaign, now: Campaign): boolean => compare(before, now).known.has(now);

const time: Limit[] = [{ figure: "writes-resume", quantile: "max", most: 5e6 }];
const losses: Limit[] = [{ figure: "lost-writes", quantile: "max", most: 3 }];
const never: Disruption = { ...row("kill", 0), resumption: { kind: "never", waitedUs: 1 } };
const skipped: Disruption = { ...row("kill", 0), resumption: { kind: "untested", reason: "too slow" } };

const losesAll = (lost: number): Disruption => ({ ...row("kill", lost), writes: { acknowledged: 99, lost, losesAll: true } });

it("remarks on a figure that has risen within its margin", () => {
  const remarksOn = (now: Disruption) => compare(failing([row("kill", 4)]), failing([now])).remarks?.join() ?? "";
  expect(remarksOn(row("kill", 5))).toContain(
    'not counted as new: lost-writes was 5 in the row "kill" (seed 1), and the baseline has 4',
  );
  expect(remarksOn(row("kill", 4, 2))).toContain("writes-resume was 2");
  expect(remarksOn(row("kill", 3))).not.toContain("not counted as new");
});

it.each<[string, boolean, Disruption, Disruption, Limit[]]>([
  ["a loss that now reaches back to the last restart", false, row("kill", 10), losesAll(16), []],
  ["the same within the margin", true, row("kill", 10), losesAll(15), []],
  ["a loss that did so before", true, losesAll(10), losesAll(16), []],
  ["a first loss", false, row("kill", 0), row("kill", 1), []],
  ["a loss in a row that was not recorded", false, row("pause", 9), row("kill", 1), []],
  ["a loss that no read assigns to a row", false, row("kill", 0), { ...row("kill", 0), uncountedLosses: 4 }, []],
  ["a loss within the limit", true, row("kill", 0), row("kill", 3), losses],
  ["twice the loss and the margin", true, row("kill", 4), row("kill", 13), []],
  ["one write more", false, row("kill", 4), row("kill", 14), []],
  ["a longer time without a limit", true, row("kill", 0), row("kill", 0, 60), []],
  ["a time that now exceeds the limit", false, row("kill", 0, 5), row("kill", 0, 6), time],
  ["twice the time and the margin", true, row("kill", 0, 6), row("kill", 0, 14), time],
  ["one second more", false, row("kill", 0, 6), row("kill", 0, 15), time],
  ["never after a long time", false, row("kill", 0, 900), never, time],
  ["never without a limit", false, row("kill", 0), never, []],
  ["never, as before", true, never, never, time],
  ["a skipped row under a limit", false, row("kill", 0), skipped, time],
  ["a skipped row without one", true, row("kill", 0), skipped, []],
])("%s passes: %s", (_, expected, before, now, limits) => {
  expect(passes(failing([before], limits), failing([now], limits))).toBe(expected);
});

const known = failing([row("kill", 0), row("power-cut", 1, 1, 2)]);
const worse = failing([row("kill", 17), row("power-cut", 1, 1, 2)]);

it("lets the recorded seed decide about a row that is worse at another one, or missing", () => {
  const other = failing([row("kill", 2, 1, 7), row("power-cut", 3, 1, 8)]);
  const { figures } = record(known).find((entry) => !isFailureEntry(entry))!;
  expect([other, failing([]), worse].map((now) => seedsToRemeasure(now, figures!))).toEqual([[1], [1, 2], []]);
  const after = (now: Campaign, again: Disruption) => passes(known, { ...now, remeasured: { rows: [again] } });
  expect([row("kill", 0), row("kill", 1), skipped].map((again) => after(other, again))).toEqual([true, false, false]);
  expect(after(failing([]), row("kill", 1))).toBe(false);
});

it("compares the worst of each figure, at the seed that has it", () => {
  const sampled = (seconds: number, seed = 9) => failing(mergeRows([row("kill", 4), row("kill", 0, seconds, seed)]), time);
  expect([6, 15].map((seconds) => passes(sampled(6), sampled(seconds)))).toEqual([true, false]);
  const { figures } = record(sampled(6)).find((entry) => !isFailureEntry(entry))!;
  expect(seedsToRemeasure(sampled(15, 20), figures!)).toEqual([9]);
  const remeasured = { rows: [row("kill", 0, 6, 9)] };
  expect(passes(sampled(6), { ...sampled(15, 20), remeasured })).toBe(true);
});

it("compares the value of an exceeded limit", () => {
  const slow = (latency: number) => failing([], [{ figure: "latency", quantile: "max", most: 1 }], { latency });
  const confirmed = (latency: number) => ({ ...slow(99), remeasured: { rows: [], figures: { latency } } });
  const all = [slow(20), slow(21), confirmed(10), confirmed(21)];
  expect(all.map((now) => passes(slow(10), now))).toEqual([true, false, true, false]);
});

it.each([
  [55, 6, true],
  [56, 6, false],
  [999, 5, true],
])("after 5 lost writes, %d at other seeds and %d at the recorded ones pass: %s", (now, again, expected) => {
  const inRow = { ...failing([row("kill", now, 1, 7)]), remeasured: { rows: [row("kill", again)] } };
  expect(passes(failing([row("kill", 5)]), inRow)).toBe(expected);
  const losing = (lost: number) => failing([], losses, { "lost-writes": lost });
  const remeasured = { rows: [], figures: losing(again).figures };
  expect(passes(losing(5), { ...losing(now), remeasured })).toBe(expected);
});

it("fails if runs can no longer be judged, unless other seeds explain that", () => {
  const changes = [{ unknown: 1 }, { unknown: 1, baseSeed: 9_000 }, { unknown: 50, baseSeed: 9_000 }];
  expect(changes.map((change) => passes(known, { ...known, ...change }))).toEqual([false, true, false]);
});

it("fails if runs can no longer be judged in a scenario without rows and limits", () => {
  const plain = failing([]);
  expect([0, 1].map((unknown) => passes(plain, { ...plain, unknown }))).toEqual([true, false]);
  const older = record(plain).filter(isFailureEntry);
  const compared = compareWithBaseline("known.json", [{ ...plain, unknown: 1 }], older, false);
  expect([compared.known.size, compared.inconclusive?.size]).toEqual([0, 1]);
});

it("fails if less than half as many runs of an unknown scenario can be judged", () => {
  const of8 = (unknown: number): Campaign => ({ ...failing([]), failures: [], verdict: "unknown", runs: 8, unknown });
  expect([6, 7].map((unknown) => passes(of8(4), of8(unknown)))).toEqual([true, false]);
});

it("is inconclusive under an older baseline without figures", () => {
  const compared = compareWithBaseline("known.json", [worse], record(known).filter(isFailureEntry), false);
  expect([compared.known.has(worse), compared.inconclusive?.has(worse)]).toEqual([false, true]);
  expect(compared.objections?.get(worse)?.[0]?.sentence).toContain("--update-baseline (rule earlier-version)");
});

it("does not accept another reason for an inconclusive verdict", () => {
  const before: Campaign = { ...violated, failures: [], verdict: "inconclusive", code: "nothing-checked" };
  expect([passes(before, before), passes(before, { ...before, code: "not-judged" })]).toEqual([true, false]);
});

const failureMarks: Readonly<Record<string, RegExp>> = {
  junit: /<failure /,
  "gitlab-junit": /<failure /,
  tap: /^not ok [^#\n]*$/m,
  github: /^::error /,
  gitlab: /was 17[^}]*"critical"/,
  json: /"verdict": "violation",\s+"newFigures"/,
  html: /"violation"/,
  markdown: /❌ violation/,
};

it.each(reporters)("the reporter $name fails for a worse row, and names it", ({ name, render }) => {
  const suite = { campaigns: [worse], baseSeed: 1, interrupted: false };
  const how = { ...setting, baseline: compare(known, worse) };
  const text = name === "html" ? JSON.stringify(suitePage(suite, how)) : render(suite, how);
  expect(text).toMatch(/writes was 17 in the row .{1,6}kill/);
  expect(text).toMatch(failureMarks[name] ?? /1 violation/);
  expect(how.baseline.fixed).toEqual([]);
});

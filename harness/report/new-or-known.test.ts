/** Under a baseline, every form of the report says which failure is new and which is known. */

import { describe, expect, it } from "vitest";
import {
  type BaselineEntry,
  compareWithBaseline,
  failuresOf,
  isFailureEntry,
  updateBaseline,
} from "../campaign/baseline/index.ts";
import { saidBy } from "../campaign/baseline/testing/said.ts";
import type { Campaign, Failure, Suite } from "../campaign/campaign.ts";
import { runPage } from "./html/run-page.ts";
import { suitePage } from "./html/suite-page.ts";
import { reportedFailures, reporters, runFiles } from "./index.ts";
import type { Setting } from "./reporter.ts";
import { failure as known, setting as plain, violated } from "./testing/sample.ts";

const violation = { ...known.violation, family: "invariant", check: "one leader", sentence: "Two nodes lead." } as const;
const added: Failure = { ...known, seed: 409, violation, run: { ...known.run, violation } };
const campaign: Campaign = { ...violated, failures: [known, added] };
const suite: Suite = { campaigns: [campaign], baseSeed: 401, interrupted: false };
const entries = failuresOf({ ...violated, failures: [known] });

const compare = (one: Campaign, listed: readonly BaselineEntry[]) => compareWithBaseline("known.json", [one], listed, false);
const setting: Setting = { ...plain, baseline: compare(campaign, entries) };

/** For each reporter that writes text: what it says about the new failure, and about the known one. */
const expected: Readonly<Record<string, readonly [RegExp, RegExp]>> = {
  console: [/one leader is violated \(new\)/, /linearizable is violated \(known\)/],
  dots: [/one leader is violated \(new\)/, /linearizable is violated \(known\)/],
  markdown: [/\| Two nodes lead\. \|\n.*one leader is violated \(new\)/s, /\(new\).*linearizable is violated \(known\)/s],
  junit: [/<failure type="one leader".*\n.*\(new\)\nseed 409/, /\(known\)\nseed 408/],
  "gitlab-junit": [/<failure type="one leader".*\n.*\(new\)\nseed 409/, /\(known\)\nseed 408/],
  tap: [/message: "Two nodes lead\.".*baseline: new\n +seed: 409/s, /baseline: known\n +seed: 408/],
  github: [/^::error .*::Two nodes lead; one leader is violated \(new\)/, /told so; linearizable is violated \(known\)/],
  gitlab: [
    /lead; one leader is violated \(new\)\. [^"]*",[^}]*"critical"/,
    /told so; linearizable is violated \(known\)",[^}]*"info"/,
  ],
  json: [/"seed": 409,(?:(?!"seed").)*"baseline": "new"/s, /"seed": 408,(?:(?!"seed").)*"baseline": "known"/s],
};

it.each(reporters.filter(({ name }) => name !== "html"))("the reporter $name marks both failures", ({ name, render }) => {
  for (const pattern of expected[name]!) expect(render(suite, setting)).toMatch(pattern);
  expect(render(suite, plain)).not.toMatch(/\((?:new|known)\)|baseline"?: /);
});

it.each(reporters.filter(({ name }) => name !== "html" && name !== "json"))(
  "the reporter $name says what happened before it names the check",
  ({ render }) => {
    const text = render({ ...suite, campaigns: [{ ...violated, reason: "", failures: [added] }] }, plain);
    expect(text).toMatch(/Two nodes lead[.;]\s+\**one leader is violated/);
    expect(text.indexOf("Two nodes lead")).toBeLessThan(text.indexOf("is violated"));
  },
);

describe("the rule that has decided", () => {
  const doubt = { sign: "worse", seed: known.seed, why: "it has got worse" } as const;
  const passing: Campaign = { ...violated, failures: [known] };
  const doubted: Campaign = { ...passing, evidence: new Map([[known.seed, { replays: new Map(), doubt }]]) };
  const noted: Campaign = { ...passing, findingNotes: [{ kind: "linearizable", seed: 77, doubt }] };
  const frequent: Campaign = { ...violated, invalid: 203, failures: [{ ...known, moreSeeds: 200 }] };
  const counted = [{ ...entries[0]!, failed: 3, runs: 500 }];
  const render = (name: string, one: Campaign): string => {
    const own = [
      { ...suite, campaigns: [one] },
      { ...plain, baseline: compare(one, counted) },
    ] as const;
    return name === "html"
      ? JSON.stringify(suitePage(...own))
      : reporters.find((reporter) => reporter.name === name)!.render(...own);
  };

  it.each(reporters)("is named by the reporter $name", ({ name }) => {
    expect(render(name, campaign)).toContain("(rule unlisted)");
    expect(render(name, doubted)).toMatch(/it has got worse.*\(rule worse-seeds\)/);
    expect(render(name, noted)).toMatch(/\(rule worse-seeds\)\. To replay it: .*77/);
    expect(render(name, frequent)).toContain("(rule more-frequent)");
    expect(render(name, passing)).not.toContain("(rule ");
  });

  it("gives GitLab a finding that the passing run lacks", () => {
    const findingsOf = (one: Campaign): { fingerprint: string; severity: string }[] => JSON.parse(render("gitlab", one));
    const [before] = findingsOf(passing);
    const addedIn = (one: Campaign) =>
      findingsOf(one).flatMap(({ fingerprint, severity }) => (fingerprint === before!.fingerprint ? [] : severity));
    expect([before!.severity, ...[doubted, noted, frequent].map(addedIn)]).toEqual(["info", ["minor"], ["minor"], ["critical"]]);
  });

  it("makes the verdict inconclusive in TAP and JUnit", () => {
    expect(render("tap", doubted)).toContain('verdict: "inconclusive"');
    expect(render("junit", doubted)).toContain('name="verdict" value="inconclusive"');
  });

  it.each(reporters.filter(({ name }) => name !== "json"))("gives way to what a pass does not guard, in $name", ({ name }) => {
    expect(render(name, passing).match(/only partly guarded.*: linearizable in mutants\/raft-local-reads/g)).toHaveLength(1);
    expect(render(name, doubted)).not.toContain("partly guarded");
  });

  it("leaves a pass that is only partly guarded a pass", () => {
    expect(render("junit", passing)).toMatch(/failures="0" errors="0".*<system-out>only partly guarded/s);
    expect(render("tap", passing)).toMatch(/# TODO .*\n# only partly guarded/s);
    expect(render("github", passing)).toMatch(/^::warning [^\n]*only partly guarded[^\n]*\n$/);
    expect(JSON.parse(render("gitlab", passing))).toMatchObject([{ severity: "info" }]);
  });
});

it("the index marks both failures", () => {
  const [row] = suitePage(suite, setting).scenarios;
  expect(row!.failures.map(({ seed, baseline }) => `${seed} ${baseline}`)).toEqual(["408 known", "409 new"]);
});

it.each([
  ["known", known],
  ["new", added],
])("the files of a %s failure say so", (status, failure) => {
  const reported = reportedFailures([campaign]).get(failure)!;
  const textOf = (file: string): string => runFiles.find(({ name }) => name === file)!.render(reported, setting)!;
  expect(runPage(reported, setting).headline).toBe(`${failure.violation.check} is violated (${status})`);
  expect(textOf("story.txt").split("\n\n")[1]).toContain(`(${status})`);
  expect(JSON.parse(textOf("failure.json"))).toMatchObject({ baseline: status });
});

it("a listed failure that has become much more frequent is new", () => {
  const frequent: Failure = { ...known, moreSeeds: 200 };
  const statusWith = (failed: number) =>
    compare({ ...violated, invalid: 203, failures: [frequent] }, [{ ...entries[0]!, failed, runs: 500 }]).failures?.get(frequent);
  expect([statusWith(200), statusWith(3)]).toEqual(["known", "new"]);
});

it("a new exceeded limit is named beside a known one", () => {
  const limits = [
    { figure: "failover", quantile: "p95", most: 1 },
    { figure: "latency", quantile: "max", most: 1 },
  ] as const;
  const figures = { "failover.p95": 2, latency: 2 };
  const slow: Campaign = { ...violated, scenario: { ...violated.scenario, limits }, failures: [], figures };
  const [first, second] = failuresOf(slow);
  const measured = updateBaseline([], [slow]).find((entry) => !isFailureEntry(entry))!;
  expect(saidBy(compare(slow, [first!, measured]))).toMatch(/^limit latency is new: .*\(rule unlisted\)$/);
  expect(saidBy(compare(slow, [first!, second!, measured]))).toBe("");
});

describe("a limit that is exceeded beside a failure", () => {
  const limits = [{ figure: "latency", quantile: "max", most: 1 }] as const;
  const scenario = { ...violated.scenario, limits, expect: { kind: "valid" } } as const;
  const slow: Campaign = { ...violated, scenario, failures: [known], figures: { latency: 2 } };
  const render = (name: string, listed: readonly BaselineEntry[]): string =>
    reporters
      .find((one) => one.name === name)!
      .render({ ...suite, campaigns: [slow] }, { ...plain, baseline: compare(slow, listed) });

  it("fails the gate if it is new, and the reports name it", () => {
    expect(compare(slow, entries).known.size).toBe(0);
    expect(render("console", entries)).toContain(": limit latency is new");
    expect(render("tap", entries)).toContain('message: "the limit latency is exceeded"');
    expect(render("gitlab", entries)).toMatch(/limit latency is new[^}]*"critical"/);
  });

  it("is accepted if it is listed with its figures", () => {
    const figures = updateBaseline([], [slow]).filter((entry) => !isFailureEntry(entry));
    expect(compare(slow, [...failuresOf(slow), ...figures]).known.size).toBe(1);
    expect(compare(slow, failuresOf(slow)).inconclusive.size).toBe(1);
    expect(render("gitlab", [...failuresOf(slow).slice(1), ...figures])).toMatch(/the limit is exceeded",[^}]*"info"/);
  });

  it("does not count in a scenario that expects a violation", () => {
    const expecting = { ...scenario, expect: { kind: "violation", check: "other", within: 1 } } as const;
    expect(failuresOf({ ...slow, scenario: expecting })).toEqual(entries);
  });
});

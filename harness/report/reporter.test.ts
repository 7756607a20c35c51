/** The contract of every reporter and report file. `vitest -u` rewrites the golden files: read the diff before you commit it. */

import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { lookAt, reporters, runFiles } from "./index.ts";
import { reportedFailures, reportedRun } from "./reported-run.ts";
import { everything, failure, run, scenario, setting, suite, valid, withBaseline } from "./testing/sample.ts";

function frozen<T>(value: T): T {
  if (typeof value === "object" && value !== null && !Object.isFrozen(value)) {
    Object.freeze(value);
    for (const field of Object.values(value)) frozen(field);
  }
  return value;
}

const { violation: _none, ...rest } = run;
const bare = { ...rest, verdict: "unknown", unknown: "the budget of events ran out.", history: [], trace: [] } as const;

describe.each(reporters)("the reporter $name", ({ name, render, doc }) => {
  it("matches its golden file for every verdict, and for known, fixed and skipped scenarios", async () => {
    const golden = join(import.meta.dirname, "testing", "golden", `${name}.golden`);
    await expect(render(everything, withBaseline)).toMatchFileSnapshot(golden);
  });

  it("is a pure function: it changes nothing, and the same suite gives the same bytes", () => {
    expect(render(frozen(suite), setting)).toBe(render(suite, setting));
  });

  it("handles an empty suite, and ends with a newline", () => {
    for (const campaigns of [[], [valid], suite.campaigns]) {
      expect(render({ campaigns, baseSeed: 1, interrupted: true }, setting)).toMatch(/[^\n]\n$/);
    }
    expect(doc).not.toBe("");
  });
});

describe.each(reporters.filter(({ live }) => live !== undefined))("the live reporter $name", ({ render, live }) => {
  it("prints the same text incrementally as in the final report", () => {
    const { campaigns, notRun = [] } = everything;
    const look = lookAt([...campaigns.map((campaign) => campaign.scenario), ...notRun]);
    const pieces = campaigns.map((_, i) => {
      const until = campaigns.slice(0, i + 1);
      return live!.each(until, reportedFailures(until), withBaseline, look);
    });
    expect(pieces.join("") + live!.end(everything, withBaseline)).toBe(render(everything, withBaseline));
  });
});

// Only findings of `seedquake race` have a race.json, and the tests of that command cover it.
describe.each(runFiles.filter(({ name }) => name !== "race.json"))("the file $name", ({ render }) => {
  const reported = reportedFailures(frozen(suite).campaigns).get(failure)!;

  it("is a pure function of its run: the same bytes each time", () => {
    const text = render(reported, setting);
    expect(text).toMatch(/[^\n]\n$/);
    expect(render(reported, setting)).toBe(text);
  });

  it("does not depend on wall-clock time", () => {
    const [one, other] = [1, 2].map((wallMs) => {
      const campaigns = suite.campaigns.map((campaign) => ({ ...campaign, timing: { wallMs, workers: wallMs } }));
      return render(reportedFailures(campaigns).get(failure)!, setting);
    });
    expect(one).toBe(other);
  });

  it("can be written for an empty run", () => {
    expect(render(reportedRun(scenario, bare), setting) ?? "").toMatch(/^$|\n$/);
  });
});

it("registers each name once", () => {
  const names = [...reporters.map(({ name }) => name), ...runFiles.map(({ name }) => name)];
  expect(new Set(names).size).toBe(names.length);
});

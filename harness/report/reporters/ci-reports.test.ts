/** What CI servers read: GitHub's annotations, GitLab's Code Quality, TAP, Markdown. Their golden files show the whole; here is what can go wrong. */

import { spawnSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import type { Campaign, Suite } from "../../campaign/campaign.ts";
import { everything, failure, scenario, setting, suite, valid, violated, withBaseline } from "../testing/sample.ts";
import { dotsReporter } from "./dots.ts";
import { github } from "./github.ts";
import { codeQuality } from "./gitlab.ts";
import { markdown } from "./markdown.ts";
import { tap } from "./tap.ts";

const suiteOf = (...campaigns: Campaign[]): Suite => ({ campaigns, baseSeed: 1, interrupted: false });
const evil = "50%: a,b\r\n::set-output name=x::y\u001b[31m <img src=x> | `a` # ```";
const campaignSaying = (sentence: string): Campaign => {
  const violation = { ...failure.violation, sentence };
  return { ...violated, reason: sentence, failures: [{ ...failure, violation, run: { ...failure.run, violation } }] };
};

describe("GitHub's annotations", () => {
  it("take one line each, and a protocol's text cannot inject a command or a property", () => {
    const campaign = { ...campaignSaying(evil), scenario: { ...scenario, name: "a:b,c" } };
    const lines = github(suiteOf(campaign, { ...campaign, failures: [] }), setting).split("\n");
    const start = "::error file=scenarios/mutants/raft-local-reads.yaml,line=2,title=a%3Ab%2Cc%3A violation::50%25: a,b";
    expect(lines).toHaveLength(3);
    expect(lines[0]).toContain(`${start}\\u000d\\u000a::set-output name=x::y\\u001b[31m`);
    expect(lines[1]).toContain(`${start}%0D%0A\\u003a:set-output name=x::y\\u001b[31m`);
  });

  it("name files from the root of the repository", () => {
    expect(github(suiteOf(violated), { ...setting, fromRoot: (file) => `tools/sim/${file}` })).toContain(
      "file=tools/sim/scenarios/mutants/",
    );
  });

  it("list errors first, because GitHub shows only ten per step", () => {
    const commands = github(everything, withBaseline)
      .trimEnd()
      .split("\n")
      .map((line) => /^::(\w+)/.exec(line)![1]);
    expect(commands).toEqual(["error", "error", "error", "error", "warning", "warning", "warning", "notice"]);
    expect(github(suiteOf(valid), setting)).toBe("::notice::seedquake: 1 scenario as expected\n");
  });
});

describe("GitLab's Code Quality", () => {
  const findings = (...campaigns: Campaign[]) =>
    JSON.parse(codeQuality(suiteOf(...campaigns), setting)) as { fingerprint: string; severity: string; location: unknown }[];

  it("gives a failure the same fingerprint with other seeds, and another failure a different one", () => {
    const [first] = findings(violated);
    const later = { ...campaignSaying("other words"), baseSeed: 9 };
    expect(findings(later)[0]!.fingerprint).toBe(first!.fingerprint);
    const other = { ...violated, failures: [{ ...failure, violation: { ...failure.violation, check: "liveness" } }] };
    expect(findings(other)[0]!.fingerprint).not.toBe(first!.fingerprint);
    expect(first).toMatchObject({ severity: "critical", location: { path: scenario.file, lines: { begin: 2 } } });
  });

  it("gives each bug of one check its own sentence", () => {
    const failures = ["first", "second"].map((word) => ({ ...campaignSaying(`the ${word} bug`).failures[0]!, signature: word }));
    expect(codeQuality(suiteOf({ ...violated, failures }), setting)).toMatch(/the first bug.*the second bug/s);
  });

  it("has one finding for several failures of one check, and none for what is as expected", () => {
    expect(findings({ ...violated, failures: [failure, { ...failure, seed: 500 }] })).toHaveLength(1);
    expect(findings(valid)).toEqual([]);
  });
});

describe("TAP", () => {
  it("escapes text so that it cannot become a directive or a new line", () => {
    const text = tap(suiteOf({ ...campaignSaying(evil), scenario: { ...scenario, name: "a # SKIP b\\" } }), setting);
    expect(text).toContain("not ok 1 - a \\# SKIP b\\\\\n");
    const message = /^ {2}message: (.*)$/m.exec(text)![1]!;
    expect(JSON.parse(message)).toBe(evil);
    expect(text.split("\n").filter((line) => !line.startsWith("  "))).toEqual(["TAP version 13", "1..1", expect.any(String), ""]);
  });

  it("escapes the characters that JSON allows and YAML does not", () => {
    const sentence = "a\u007fb\u0085c\u2028d\uffff";
    const text = tap(suiteOf(campaignSaying(sentence)), setting);
    expect(text).not.toMatch(/[\u007f\u0085\u2028\uffff]/);
    expect(JSON.parse(/^ {2}message: (.*)$/m.exec(text)![1]!)).toBe(sentence);
  });

  it("passes in prove only if every result is known or as expected (skipped where there is no prove)", ({ skip }) => {
    if (spawnSync("prove", ["--version"]).status !== 0)
      skip("there is no prove on this machine: Debian has it in the package perl");
    const folder = mkdtempSync(join(tmpdir(), "seedquake-tap-"));
    const runProve = (one: Suite): number | null => {
      writeFileSync(join(folder, "suite.tap"), tap(one, withBaseline));
      return spawnSync("prove", ["--exec", "cat", join(folder, "suite.tap")]).status;
    };
    try {
      expect(
        runProve(
          suiteOf(
            ...everything.campaigns.filter(
              (campaign) => campaign.verdict === "as expected" || withBaseline.baseline!.known.has(campaign),
            ),
          ),
        ),
      ).toBe(0);
      expect(runProve(suiteOf())).toBe(0);
      expect(runProve(suite)).not.toBe(0);
    } finally {
      rmSync(folder, { recursive: true });
    }
  });
});

describe("Markdown", () => {
  it("escapes a protocol's text so that it cannot open a tag, add a cell or close a fence", () => {
    const text = markdown(suiteOf(campaignSaying(evil)), setting);
    expect(text).not.toContain("<img");
    const row = text.split("\n").find((line) => line.includes("violation"))!;
    expect(row.replace(/\\\|/g, "").split("|")).toHaveLength(8);
    expect(text).not.toContain("\u001b");
  });

  it("is short when everything passes", () => {
    expect(markdown(suiteOf(valid), setting)).toMatch(
      /^## seedquake: 1 scenario as expected\n\n500 runs, base seed 1\.\n\n<details>/,
    );
  });

  it("stays within the megabyte that a job's summary may have", () => {
    const many = Array.from({ length: 400 }, (_, i) => ({
      ...violated,
      scenario: { ...scenario, case: `c${i}` },
      failures: [{ ...failure }],
    }));
    const text = markdown(suiteOf(...many), setting);
    expect(Buffer.byteLength(text)).toBeLessThan(1_000_000);
    expect(text).toContain("350 further failures: see index.html.");
  });
});

it("dots begin a new line after eighty", () => {
  const text = dotsReporter.render(suiteOf(...Array.from({ length: 81 }, () => valid)), setting);
  expect(text.startsWith(`${".".repeat(80)}\n.\n\n`)).toBe(true);
  expect(dotsReporter.render(suiteOf(...Array.from({ length: 80 }, () => valid)), setting)).toMatch(/^\.{80}\n\n80 scenarios: /);
});

it("the Markdown summary shows a missed mutant outside its folded table, and does not count it as expected", () => {
  const missed: Campaign = { ...valid, scenario: { ...valid.scenario, expect: { kind: "valid", isImplied: true } } };
  expect(markdown(suiteOf(missed), setting)).not.toContain("as expected");
  const [open, folded] = markdown(suiteOf(valid, missed), setting).split("<details>");
  expect(open).toMatch(/^## seedquake: 2 scenarios: 1 as expected, 1 passed without finding the mutant\n.* passed \| abd /s);
  expect(folded).toContain("<summary>1 scenario as expected</summary>");
});

import { describe, expect, it } from "vitest";
import type { Campaign, Suite } from "../../campaign/campaign.ts";
import type { Paint } from "../reporter.ts";
import { expected, failure, run, setting, suite, valid, violated, violation } from "../testing/sample.ts";
import { campaignLine, consoleReporter } from "./console.ts";

const suiteOf = (...campaigns: Campaign[]): Suite => ({ campaigns, baseSeed: 401, interrupted: false });
const shown = (...campaigns: Campaign[]): string => consoleReporter.render(suiteOf(...campaigns), setting);

describe("the console", () => {
  it("does not show a missed mutant as expected if the scenario has no `expect`", () => {
    const text = shown({ ...valid, scenario: { ...valid.scenario, expect: { kind: "valid", isImplied: true } } });
    expect(text).toMatch(/^! passed .*the mutant local-reads was not found/);
    expect(text).not.toContain("as expected");
  });

  it("shows a line for each scenario, and each failure with its story and the command that repeats it", () => {
    expect(`\n${consoleReporter.render(suite, setting)}`).toMatchInlineSnapshot(`
      "
      ✓ as expected   abd                         500 runs, the mutant local-reads was not found  1.0 s
      ✗ violation     mutants/raft-local-reads    500 runs, 3 failed  3.2 s
        at least 1 distinct failure in 3 failing seeds

          c1 read x = 1 at 203.000 ms, but x was 2 since 180.000 ms, when c2 had been
          told so.
          linearizable is violated (seed 408, run 8 of 500)

           12.000 ms  n1     acts on its election timer; writes term; sends Heartbeat
                             to n3, which is duplicated; sends Heartbeat to n2
           13.500 ms  n2     receives Heartbeat {term: 1} from n1, with no visible
                             effect
           13.700 ms  n3     receives Heartbeat {term: 1} from n1, with no visible
                             effect
           13.700 ms  n1     records leader {term: 1}
           21.000 ms  n1     receives "write x = 1" from c1; writes log; responds to
                             c1
           23.250 ms  c1     write x = 1 -> ok, from n1, after 3.25 ms
          100.000 ms  fault  lonely-leader begins: partition n1 | n2 n3, for 200 ms;
                             cuts off 2 messages (Heartbeat); holds back Heartbeat
                             from n1 to n3
          130.000 ms  n3     crashes in its handler of message Append, after 1 of 3
                             effects; 1 unsynced write lost (crash-1), restarts after
                             20 ms
          160.000 ms  n2     is paused for 5 ms
          170.000 ms  n2     records leader {term: 2}
          180.000 ms  c2     write x = 2 -> ok, after 40 ms
          203.000 ms  c1     read x -> 1, after 3 ms
          203.000 ms         linearizable is violated

          also at   seeds 412, 433
          size      5 nodes -> 3, 47 operations -> 4, 9 faults -> 2, in 212 runs

      2 scenarios: 1 as expected, 1 violation; 1000 runs; base seed 401; 4.2 s; reports in reports/

      ✗ mutants/raft-local-reads: c1 read x = 1 at 203.000 ms, but x was 2 since 180.000 ms, when c2 had been told so; linearizable is violated
        report  reports/mutants-raft-local-reads-408/report.html
        replay  npx seedquake replay reports/mutants-raft-local-reads-408/counterexample.yaml
      "
    `);
  });

  it("prints an expected violation in two lines when many scenarios run", () => {
    expect(`\n${shown(expected, valid)}`).toMatchInlineSnapshot(`
      "
      ✓ as expected   mutants/raft-local-reads  linearizable violated at seed 408, after 8 runs  3.2 s
      ✓ as expected   abd                         500 runs, the mutant local-reads was not found  1.0 s

      2 scenarios: 2 as expected; 508 runs; base seed 401; 4.2 s; reports in reports/
      "
    `);
  });

  it("prints the story of an expected violation when its scenario runs alone", () => {
    const text = shown(expected);
    expect(text).toContain("  linearizable violated at seed 408, after 8 runs  ");
    expect(text).toContain("203.000 ms  c1     read x -> 1, after 3 ms\n");
    expect(text).toContain("203.000 ms         linearizable is violated\n");
  });

  it("gives the reason of whatever is not as expected, unless the failure says the same", () => {
    const unsure: Campaign = {
      ...valid,
      verdict: "inconclusive",
      reason: "only 3% of the operations were answered, 80% are required.",
    };
    expect(shown(unsure)).toContain("? inconclusive  abd");
    expect(shown(unsure)).toContain("\n  only 3% of the operations were answered, 80% are required.\n");
    // With its story. The only failure does not repeat it at the end.
    expect(shown(violated).replace(/\s+/g, " ").split(violation.sentence)).toHaveLength(2);
  });

  it("says when shrinking did not come to its end, or was not tried", () => {
    const with_ = (own: Partial<typeof failure>) => shown({ ...violated, failures: [{ ...failure, ...own }] });
    expect(with_({ minimal: false })).toContain("212 runs (not minimal: shrinking was stopped early)\n");
    expect(with_({ minimal: false })).toContain(
      "\n    smaller   npx seedquake run reports/mutants-raft-local-reads-408/counterexample.yaml (continues shrinking)\n",
    );
    expect(with_({})).not.toContain("smaller ");
    expect(with_({ cutShort: true })).toBe(with_({ minimal: false }));
    expect(
      with_({ shrinkRuns: 0, minimal: false, after: { nodes: 1, clients: 1, operations: 2, faults: 1, events: 9 } }),
    ).toContain("1 node, 2 operations, 1 fault, not shrunk\n");
  });

  it("lists other seeds of the same kind, and counts them when there are many", () => {
    const many = { ...failure, otherSeeds: Array.from({ length: 25 }, (_, i) => 500 + i) };
    expect(shown({ ...violated, failures: [many] })).toContain("500, 501, 502, 503, 504, 505, 506, 507, 508, 509 and 15 more\n");
    expect(shown({ ...violated, failures: [{ ...failure, otherSeeds: [] }] })).not.toContain("also at");
  });

  it("paints only through the function that it is given, and says the same without colour", () => {
    const paint: Paint = (style, text) => `<${style}>${text}</${style}>`;
    const coloured = consoleReporter.render(suite, { ...setting, paint });
    expect(coloured).toContain("<red>\u2717 violation   </red>");
    expect(coloured.replace(/<\/?\w+>/g, "")).toBe(consoleReporter.render(suite, setting));
  });

  it("escapes control characters in a protocol's text", () => {
    const sentence = "x was \u001b[2J\nforged";
    const text = shown({
      ...violated,
      failures: [{ ...failure, run: { ...run, violation: { ...violation, sentence } }, violation: { ...violation, sentence } }],
    });
    expect(text).not.toContain("\u001b");
    expect(text).toContain("x was \\u001b[2J\\u000aforged");
  });

  it("never rounds a share up, and omits faults and operations when there are none", () => {
    const { mutant: _mutant, ...correct } = valid.scenario;
    const line = (own: Partial<Campaign>) =>
      campaignLine({ ...valid, scenario: correct, ...own }, 3, { ...setting, verbose: true });
    expect(line({ operations: { asked: 10_000, ok: 9_998, fail: 1, info: 1 } })).toContain("answered 99.9%");
    expect(line({ operations: { asked: 0, ok: 0, fail: 0, info: 0 } })).toContain("no faults, no operations");
    const searched = { ...correct, strategy: "exhaustive" as const };
    expect(line({ scenario: searched })).toContain("500 runs, no faults, ");
    expect(line({ scenario: { ...searched, faults: [{} as never] } })).toContain("500 runs, faults only as deviations, ");
    expect(line({ goals: { a: 0, b: 3 } })).toContain("goals 1/2");
    expect(line({ unknown: 2 })).toContain("500 runs, 2 unknown");
  });

  it("says that an interrupted suite was interrupted, and that an empty one ran nothing", () => {
    expect(consoleReporter.render({ ...suite, interrupted: true }, setting)).toMatch(/; interrupted\n/);
    expect(shown()).toBe("\n0 scenarios: nothing ran; 0 runs; base seed 401; 0.0 s; reports in reports/\n");
  });
});

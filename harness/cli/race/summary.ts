/** What every report of `race` says beside the failing findings: observations, and the routes and tests that need attention. */

import { type Classified, observationNotes } from "../../observations/notes.ts";
import { shellQuote } from "../../report/words/names.ts";
import { countOf } from "../../text/count.ts";
import { notTested } from "../../text/notes.ts";
import { nameOf } from "../../web/races/call.ts";
import { allowedServerErrors, undecidedFindings } from "../../web/races/checks/accepted.ts";
import type { Test } from "../../web/test-suites/protocol.ts";
import type { SuiteFinding, SuiteResult } from "../../web/test-suites/result.ts";
import { failsOn, type Invocation } from "./flags.ts";
import { acceptingFlags, classify } from "./observed.ts";

export interface Summary {
  /** They include the findings that do not fail, and each has its line in `notes`. */
  readonly observations: readonly Classified[];
  /** None is empty. */
  readonly lists: readonly { readonly title: string; readonly items: readonly string[] }[];
  readonly notes: readonly string[];
}

export const testName = ({ file, name }: Test): string => [file, name].filter(Boolean).join(" > ") || "an unnamed test";

export function fails(invocation: Invocation, { severity }: SuiteFinding): boolean {
  return severity === "wrong-data" || failsOn(invocation, severity);
}

export const failingFindings = (invocation: Invocation, { findings }: SuiteResult): SuiteFinding[] =>
  findings.filter((finding) => fails(invocation, finding));

/** "41 tests wrote through 12 routes; 10 were raced, in 380 attempts". */
export function coverageSentence({ tests, coverage: { operations }, attempts }: SuiteResult): string {
  const raced = operations.filter(({ status }) => status === "exercised").length;
  const who =
    tests.count === 0
      ? "the tests, whose runner seedquake does not follow or whose hooks sent the requests,"
      : countOf(tests.count, "test");
  const wrote = `${who} wrote through ${countOf(operations.length, "route")}`;
  return `${wrote}; ${raced} ${raced === 1 ? "was" : "were"} raced, in ${countOf(attempts, "attempt")}`;
}

/** `failing`: the findings that fail the command. */
export function summaryOf(invocation: Invocation, result: SuiteResult, failing = failingFindings(invocation, result)): Summary {
  const { findings, coverage, uncalled = [], tests, notes, problem, isInterrupted } = result;
  const isComplete = problem === undefined && !isInterrupted;
  const accepted = findings
    .filter((finding) => !fails(invocation, finding))
    .map(({ violation, race, severity, tables }) => ({
      f: violation.code ?? race.route,
      sentence: violation.sentence,
      impact: { severity, tables },
      test: testName(race.test),
    }));
  const routesByReason = new Map<string, string[]>();
  for (const { name, status, reason = "no reason is known" } of coverage.operations) {
    const why = status === "skipped" ? "excluded by --skip" : reason;
    if (status !== "exercised") routesByReason.set(why, [...(routesByReason.get(why) ?? []), nameOf(name)]);
  }
  const notRaced = [...routesByReason].map(([why, routes]) => `${routes.join(", ")}: ${why}`);
  const unjudged = coverage.pairs
    .filter(({ status, first, second }) => status === "unknown" && [first, second].every((one) => isRaced(coverage, one)))
    .map(({ first, second, reason }) => `${nameOf(first)} with ${nameOf(second)}${reason === undefined ? "" : `: ${reason}`}`);
  const untried = coverage.pairs
    .filter(({ status, first, second }) => status === "not-tried" && [first, second].every((one) => isRaced(coverage, one)))
    .map(({ first, second, reason }) => notTested(`${nameOf(first)} with ${nameOf(second)}: ${reason}`));
  const lists = [
    { title: "not raced", items: notRaced },
    { title: "raced without a verdict", items: unjudged },
    { title: `routes through which no test ${isComplete ? "writes" : "wrote in this run"}`, items: uncalled.map(nameOf) },
    { title: "tests that the attempts disturbed (they pass without seedquake's requests)", items: tests.disturbed.map(testName) },
    { title: "tests that fail without any attempt too", items: tests.failing.map(testName) },
  ];
  const undecided = undecidedFindings(accepted, (table) => `add --ignore ${shellQuote(table)}`);
  const observations = classify(invocation, [...undecided, ...result.observations]);
  return {
    observations,
    lists: lists.filter(({ items }) => items.length > 0),
    notes: [
      ...allowedServerErrors(accepted),
      ...observationNotes(observations, [], true),
      ...acceptingFlags(invocation, result, failing),
      ...untried,
      ...notes,
    ],
  };
}

export function isRaced({ operations }: SuiteResult["coverage"], route: string | undefined): boolean {
  return operations.some(({ name, status }) => name === route && status === "exercised");
}

/**
 * Without isolation, the tests have their real effects in exactly one run. If the sealed run has blocked some of them, this is a second
 * run, in which the only attempts are those that forks can make for routes that have not been raced yet.
 */

import { countOf } from "../../text/count.ts";
import { notTested } from "../../text/notes.ts";
import { undecided } from "../races/checks/accepted.ts";
import { joinRuns } from "./joined-runs.ts";
import type { SealOutcome, TestRunOutcome } from "./order.ts";
import type { Test } from "./protocol.ts";

export const isSameTest = (a: Test, b: Test): boolean => a.file === b.file && a.name === b.name;

/** A run that hangs may be waiting for what was blocked. A replay is over once it has reached its race. */
export function needsUnsealedRun(
  { seal, error, stoppedBy, attempts, findings, failed }: TestRunOutcome,
  isReplay: boolean,
): boolean {
  const hasBlocked = seal !== undefined && seal.blocked.length > 0;
  const isReplayed = isReplay && (findings.length > 0 || (attempts > 0 && failed.length === 0));
  return hasBlocked && error === undefined && (stoppedBy ?? "hang") === "hang" && !isReplayed;
}

export const racedIn = ({ coverage }: TestRunOutcome): string[] =>
  coverage.operations.filter(({ status }) => status === "exercised").map(({ name }) => name);

/** Whether an entry of `SealOutcome.blocked` is a program, and not a service. */
export const isProgram = (what: string): boolean => what.startsWith("the program ");

/** What lets the tests do without the things that the seal has blocked. */
export function remedyFor(blocked: readonly string[]): string {
  return [
    ...(blocked.some(isProgram)
      ? ["start such programs before seedquake, and give seedquake the test runner's own command"]
      : []),
    ...(blocked.length > 0 && blocked.every(isProgram) ? [] : ["use a mock, or a stub server that the tests start"]),
  ].join("; ");
}

export function notesOnFiles({ left, keptFolder }: SealOutcome): string[] {
  const more = left.length > 3 ? ` and ${left.length - 3} more` : "";
  return [
    ...(left.length === 0
      ? []
      : [`not restored, because another program has changed or may be using them: ${left.slice(0, 3).join(", ")}${more}`]),
    ...(keptFolder === undefined
      ? []
      : [`seedquake has undone changes to files, and has kept what they contained in ${keptFolder}`]),
  ];
}

/** The races of both runs, with the tests' own results from the unsealed one. */
export function withUnsealedRun(sealed: TestRunOutcome, unsealed: TestRunOutcome): TestRunOutcome {
  const blocked = sealed.seal!.blocked.join(" and ");
  // An app may go on without a service that it could not reach, such as one for locks, and then has races that it otherwise lacks.
  const lackedBy = (route: string): string =>
    (unsealed.otherStoresByRoute[route] ?? []).filter((store) => sealed.seal!.blocked.includes(store)).join(" and ");
  const doubts = sealed.findings.filter(({ race }) => lackedBy(race.route) !== "");
  const joined = joinRuns([{ ...sealed, findings: sealed.findings.filter((one) => !doubts.includes(one)) }, unsealed]);
  const operations = joined.coverage.operations.map((one) => {
    const { name } = one;
    const reason = `it uses ${lackedBy(name)}, which is blocked in a run with attempts`;
    if (doubts.some(({ race }) => race.route === name)) return { name, status: "not-reached", reason } as const;
    // The sealed run knows best why it could not race a route.
    return one.status === "exercised" ? one : (sealed.coverage.operations.find((other) => other.name === name) ?? one);
  });
  const affected = sealed.failed.filter((test) => !unsealed.failed.some((other) => isSameTest(test, other)));
  const cause = `${blocked} was blocked${sealed.attempts > 0 ? " and attempts were made" : ""}`;
  const observations = doubts.map(({ race, violation }) =>
    undecided(
      `${race.route} has a race while ${lackedBy(race.route)} is blocked, which it otherwise uses: ${violation.sentence}`,
    ),
  );
  const notes = [
    `the tests ran twice: first with ${blocked} blocked, so that no attempt could have an effect there, and then with their own effects`,
    ...(affected.length === 0
      ? []
      : [
          notTested(
            `what follows the failure in ${countOf(affected.length, "test")} that failed only in the run in which ${cause}, such as "${affected[0]!.name || affected[0]!.file}"`,
          ),
        ]),
    ...(sealed.stoppedBy === "hang"
      ? [notTested(`what follows the point at which the tests hung while ${blocked} was blocked`)]
      : []),
  ];
  return {
    ...unsealed,
    ...joined,
    observations: [...joined.observations, ...observations],
    testsWithRequests: sealed.testsWithRequests,
    coverage: { ...joined.coverage, operations },
    notes: [...new Set([...sealed.notes, ...unsealed.notes, ...notes])],
  };
}

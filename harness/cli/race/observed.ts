/** Applies the table of observations (observations/results.ts) to the result of `race`, whose flags take the place of a scenario's `allow`. */

import { unracedWrites } from "../../check/coverage.ts";
import { classOf } from "../../observations/allow.ts";
import type { Classified } from "../../observations/notes.ts";
import { type Observation, withExample } from "../../observations/observation.ts";
import { preventsPass } from "../../observations/results.ts";
import { shellQuote } from "../../report/words/names.ts";
import { listed, notTested } from "../../text/notes.ts";
import { nameOf } from "../../web/races/call.ts";
import { isJudged, routesOf } from "../../web/test-suites/findings.ts";
import type { SavedRace, SuiteFinding, SuiteResult } from "../../web/test-suites/result.ts";
import { resetReason } from "../../web/test-suites/search/resets.ts";
import { isSameTest } from "../../web/test-suites/unsealed-run.ts";
import { allowancesOf, type Invocation } from "./flags.ts";

export function classify(invocation: Invocation, observations: readonly Observation[]): Classified[] {
  return observations.map((one) => ({ ...one, class: classOf(one, allowancesOf(invocation)) }));
}

/**
 * Adds each saved race whose requests were not raced against each other. The user has demanded that test by saving the race, unless this
 * command has left out its tests or its routes.
 */
export function withMissedRaces(
  result: SuiteResult,
  saved: readonly { readonly file: string; readonly race: SavedRace }[],
): SuiteResult {
  const { coverage, testsWithRequests } = result;
  const statusOf = (route: string) => coverage.operations.find(({ name }) => name === route)?.status;
  const [notes, observations] = [[] as string[], [...result.observations]];
  for (const { file, race } of saved) {
    if (statusOf(race.route) === "exercised" && (race.partner === undefined || isJudged(coverage, race))) continue;
    const tests = [race.test, race.partner?.test ?? race.test];
    const haveMet = testsWithRequests.some((ran) => tests.every((test) => ran.some((one) => isSameTest(one, test))));
    const text = `${file}: ${routesOf(race).join(" with ")} was not raced`;
    // A fix may have removed the conflict of two routes, or the write of one. So only a route that still writes is demanded.
    const place = routesOf(race).find((route) => statusOf(route) === "not-reached");
    if (haveMet && place !== undefined) observations.push({ code: "saved-race-not-raced", text, place });
    else notes.push(notTested(text));
  }
  return { ...result, notes: [...notes, ...result.notes], observations };
}

/** Adds each write route that a whole search has not raced. A route that only empties the database between tests needs no race. */
export function withUnracedRoutes(result: SuiteResult): SuiteResult {
  if (result.problem !== undefined || result.isInterrupted) return result;
  const saved = result.observations.filter(({ code }) => code === "saved-race-not-raced").map(({ place }) => place);
  const unraced = unracedWrites(result.coverage).filter(
    ({ place, example }) => example !== resetReason && !saved.includes(place),
  );
  return { ...result, observations: [...result.observations, ...unraced] };
}

/** An observation is no finding that could be replayed, so one that prevents a pass makes the result inconclusive. */
export function withObservedProblem(invocation: Invocation, result: SuiteResult): SuiteResult {
  const obstacles = classify(invocation, result.observations).filter((one) => preventsPass(one.class));
  if (result.problem !== undefined || obstacles.length === 0) return result;
  const sentence = obstacles.map(withExample).join("; ");
  const observations = result.observations.map((one) =>
    preventsPass(classOf(one, allowancesOf(invocation))) ? { ...one, hasDecided: true as const } : one,
  );
  return { ...result, observations, problem: { kind: "inconclusive", code: "not-raced", sentence } };
}

/** The note with the flags that would accept these failing findings, and the observations that prevent a pass. */
export function acceptingFlags(invocation: Invocation, result: SuiteResult, failing: readonly SuiteFinding[]): string[] {
  const isRequested = invocation.failOn.includes("server-errors");
  const codes = failing.flatMap(({ code, severity }) => code ?? (severity === "server-errors" && !isRequested ? severity : []));
  const flags = classify(invocation, result.observations)
    .filter((one) => preventsPass(one.class))
    .map(({ code, place }) =>
      code === "saved-race-not-raced" || code === "write-not-raced" ? `--skip ${shellQuote(nameOf(place!))}` : `--allow ${code}`,
    );
  const all = new Set([...codes.map((code) => `--allow ${code}`), ...flags]);
  return all.size === 0 ? [] : [listed("to accept", `add to the command: ${[...all].join(" ")}`)];
}

/** Explains why a run of a test suite cannot be a pass, and what to do about it. */

import { existsSync } from "node:fs";
import { type Coverage, defaultExercisedPpm, exercisedShare } from "../../check/coverage.ts";
import { isWithin } from "../../hosts/common/paths.ts";
import { countOf } from "../../text/count.ts";
import { quotedOutput } from "./error-line.ts";
import { isJudged } from "./findings.ts";
import type { TestRunOutcome } from "./order.ts";
import { type SuiteOptions, type SuiteResult, unreadableReason } from "./result.ts";
import { maxIdleMs } from "./supervisor/watchdog.ts";
import { remedyFor } from "./unsealed-run.ts";

const otherWays = "`npx seedquake record` takes requests from any client, and `npx seedquake init` finds them without tests";

const connectionError = /connect|refused|\bhost|\bENOTFOUND|EAI_AGAIN|ENETUNREACH|P1001/i;
const missingSchema = /does(?: not|n't) exist|no such (?:table|column)|unknown (?:table|column)/i;

/** What to do when the tests reach none of our databases. */
function connectionRemedy({ isIsolated }: SuiteOptions, { evidence }: TestRunOutcome): string {
  if (!isIsolated) return "name the variables from which they take its address, as in --env 'APP_DB_URL={postgres.url}'";
  const refused = evidence.refused === undefined ? "" : `isolation refused a connection to ${evidence.refused}; `;
  return `${refused}if their database has another host or port, name it, as in --host postgres=db.test:5433`;
}

/** Empty unless the error says that a file is missing which exists outside the sandbox. */
function hiddenFileRemedy({ isIsolated, folder }: SuiteOptions, error: string): string {
  const paths = isIsolated && /no such file|ENOENT|not found/i.test(error) ? error.match(/(?<![\w./])\/[\w./@+-]+\w/g) : null;
  // The program that prints the error may name itself first.
  const path = paths?.at(-1);
  if (path === undefined || isWithin(path, folder) || /^\/(?:usr|bin)\//.test(path) || !existsSync(path)) return "";
  return `; isolation hides ${path}, so move it into the project's folder`;
}

/** Why no request of the tests changed one of our databases. */
function whyNothingWasWritten(options: SuiteOptions, outcome: TestRunOutcome): string {
  const { evidence, testCount, exitCode, lastLines, errorLine } = outcome;
  const { databases, uses, otherStores, writeRequests } = evidence;
  const servers = otherStores.filter((store) => !/sqlite/i.test(store));
  if (uses.includes("containers"))
    return "the tests start their own containers, whose databases seedquake cannot hold or restore; let them use an existing server instead, as in --env 'DATABASE_URL={postgres.url}'";
  if (uses.includes("sqlite") && (writeRequests > 0 || databases.length === 0) && exitCode === 0)
    return "the tests use SQLite, whose locking hides races; switch them to the project's PostgreSQL or MySQL setting, for example with --env 'DATABASE_URL={postgres.url}', or use `npx seedquake init`";
  if (servers.length > 0)
    return `the tests use ${servers.join(" and ")} instead of seedquake's databases, so no request was repeated; ${connectionRemedy(options, outcome)}`;
  if (exitCode !== 0) {
    const failure = `the test command exited with code ${exitCode}${quotedOutput(errorLine, lastLines)}`;
    const output = errorLine ?? lastLines.join("\n");
    if (databases.length === 0 && (connectionError.test(output) || (errorLine === undefined && evidence.refused !== undefined)))
      return `${failure}; nothing connected to seedquake's databases: ${connectionRemedy(options, outcome)}`;
    return databases.length > 0 && missingSchema.test(output)
      ? `${failure}; seedquake's databases start empty, so give --setup the command that runs the migrations`
      : failure + hiddenFileRemedy(options, output);
  }
  if (writeRequests === 0 && testCount === 0)
    return `no test of a supported runner ran: seedquake follows jest, vitest, mocha, Jasmine, node:test, pytest and unittest. For other languages, ${otherWays}`;
  if (writeRequests === 0)
    return `${countOf(testCount, "test")} ran, and none sent a write request to an app; choose the integration tests. Under Python, seedquake sees only the test clients of Django, Flask and Starlette. Otherwise ${otherWays}`;
  if (databases.length === 0)
    return `the tests send requests but connect to no database, so they probably mock it; choose tests that use a real one. Otherwise ${otherWays}`;
  return `the tests sent requests to ${countOf(writeRequests, "write route")}, and none succeeded and changed a database`;
}

export const hasFailures = ({ exitCode, failed }: TestRunOutcome): boolean => exitCode !== 0 || failed.length > 0;

const inconclusive = (sentence: string) => ({ kind: "inconclusive", code: "not-raced", sentence }) as const;

function tooFewRaced(coverage: Coverage): SuiteResult["problem"] {
  const { exercised, of } = exercisedShare(coverage);
  if (exercised * 1e6 >= defaultExercisedPpm * of) return undefined;
  const { name, reason } = coverage.operations.find(({ status }) => status === "not-reached")!;
  const share = `${exercised === 0 ? "none" : `only ${exercised}`} of ${countOf(of, "write route")}`;
  return inconclusive(`${share} could be raced; ${name}: ${reason}`);
}

/** `shards`: their results, in order. `coverage`: that of all of them, which alone shows whether enough was raced. */
export function problemOfShards(shards: readonly SuiteResult[], coverage: Coverage): SuiteResult["problem"] {
  for (const [i, { problem }] of shards.entries())
    if (problem !== undefined) return { ...problem, sentence: `shard ${i + 1}: ${problem.sentence}` };
  if (exercisedShare(coverage).of > 0) return tooFewRaced(coverage);
  return inconclusive("nothing was raced in any shard; run `race` without --shard to see why");
}

export interface Runs {
  /** The run with the search. */
  readonly first: TestRunOutcome;
  /** The run that shows what the tests do by themselves, which may be the same. */
  readonly plain: TestRunOutcome;
  /** Whether a further run was needed, and was not safe. */
  readonly isCutShort: boolean;
}

/** Undefined if the findings alone decide the verdict. */
export function problemOf(
  options: SuiteOptions,
  outcome: TestRunOutcome,
  tests: SuiteResult["tests"],
  { first, plain, isCutShort }: Runs,
): SuiteResult["problem"] {
  const { error, stoppedBy, coverage, evidence } = outcome;
  if (error !== undefined) {
    const remedy =
      evidence.databases.length === 0 && outcome.hasSetupFailed === true && connectionError.test(error)
        ? `; ${connectionRemedy(options, outcome)}`
        : hiddenFileRemedy(options, error);
    return { kind: "set-up", code: "test-command", sentence: error + remedy };
  }
  if (outcome.exitCode === 127 && outcome.testCount === 0)
    return { kind: "set-up", code: "test-command", sentence: `the test command was not found: ${outcome.lastLines.join(" | ")}` };
  if (stoppedBy === "time")
    return inconclusive(
      outcome.hasFirstPass === true
        ? "--time ended the run after the first attempts of every route, and before the rest"
        : "--time ended the run before the last test",
    );
  const blocked = first.seal?.blocked ?? [];
  const whileBlocked = blocked.length === 0 ? "" : ` while ${blocked.join(" and ")} was blocked`;
  if (isCutShort && !options.isReplay)
    return inconclusive(
      `the test command ${first.exitCode === 0 ? "ran" : "failed"}${whileBlocked || " after attempts"}, and was not run again, because it starts with a program that seedquake cannot follow, such as a shell script or --setup; check that it has cleaned up, and give seedquake the test runner's own command`,
    );
  if (stoppedBy === "hang")
    return inconclusive(
      `a test failed, and the command then neither exited nor began another test for ${maxIdleMs / 1_000} s; add the runner's option that forces an exit, such as --forceExit, --exit or --test-force-exit`,
    );
  if (stoppedBy !== undefined && stoppedBy !== "burst") return undefined;
  const missed = options.isReplay ? options.saved.find((race) => !isJudged(coverage, race)) : undefined;
  if (missed !== undefined) {
    const { route, partner, test } = missed;
    const reason = coverage.operations.find(({ name }) => name === route)?.reason;
    const why =
      reason ??
      (coverage.operations.length === 0 ? whyNothingWasWritten(options, outcome) : "the tests no longer send these requests");
    return inconclusive(`${route}${partner ? ` with ${partner.route}` : ""} was not raced in ${test.name || test.file}: ${why}`);
  }
  if (options.isReplay) return undefined;
  const { exercised, of } = exercisedShare(coverage);
  const endedEarly = `only ${first.testCount} of ${countOf(plain.testCount, "test")} ran`;
  const hasOtherCause = exercised === 0 && evidence.uses.length + evidence.otherStores.length > 0;
  if (blocked.length > 0 && plain.attempts === 0 && !hasOtherCause) {
    if (plain.testCount > first.testCount)
      return inconclusive(`${endedEarly}${whileBlocked}, so the others were not raced; ${remedyFor(blocked)}`);
    if (first.testCount + of === 0 && !hasFailures(plain) && hasFailures(first))
      return inconclusive(`nothing was raced: the test command failed${whileBlocked}; ${remedyFor(blocked)}`);
  }
  // A shard may have no writes at all, so `problemOfShards` judges how much was raced.
  if (options.shard === undefined || (of === 0 && hasFailures(plain))) {
    const isAllSkipped = of === 0 && coverage.operations.length > 0 && evidence.otherStores.length === 0;
    if (isAllSkipped) return inconclusive("nothing was raced: --skip excludes every route");
    if (of === 0 || (exercised === 0 && evidence.otherStores.length > 0))
      return inconclusive(`nothing was raced: ${whyNothingWasWritten(options, outcome)}`);
    if (tooFewRaced(coverage) !== undefined) return tooFewRaced(coverage);
  }
  const unread = coverage.operations.find(({ reason }) => reason?.startsWith(unreadableReason));
  if (unread !== undefined) return inconclusive(`${unread.name} could not be raced: ${unread.reason}`);
  if (plain.testCount > tests.count)
    return inconclusive(
      `attempts disturbed the tests, so that ${endedEarly}; remove the runner's option to stop at the first failure, or exclude the route with --skip`,
    );
  if (plain.attempts > 0 && hasFailures(plain))
    return inconclusive(
      `${plain.failed[0] ? `"${plain.failed[0].name || plain.failed[0].file}"` : "the test command"} failed in the run with the tests' own effects, which also had attempts; if it passes without seedquake, exclude its routes with --skip`,
    );
  if (!tests.failsByItself) return undefined;
  const what = tests.failing.length > 0 ? `${countOf(tests.failing.length, "test")} failed` : "the test command failed";
  const refused = evidence.refused === undefined ? "" : `; isolation refused a connection to ${evidence.refused}`;
  return inconclusive(
    `${what} without any attempt too${quotedOutput(plain.errorLine, [])}, so what follows the failure was not raced${refused}`,
  );
}

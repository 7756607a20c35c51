/** What `race` and the replay of a race share after the tests have run: the setting of their reports, and the exit status. */

import type { Failure } from "../../campaign/campaign.ts";
import { codeOf } from "../../campaign/verdict.ts";
import type { Setting } from "../../report/index.ts";
import type { SuiteResult } from "../../web/test-suites/result.ts";
import { workloads } from "../../web/workloads.ts";
import { pathsFromRoot } from "../run/ci.ts";
import { setting } from "../setting.ts";
import { exit, noteProblem } from "../terminal.ts";

export function raceSetting(out: string): Setting {
  return { ...setting({ protocols: [], faults: [], workloads }, out), fromRoot: pathsFromRoot(process.env) };
}

/** `failing`: the failures that no baseline lists. It also records the codes to be explained. */
export function exitStatusOf({ isInterrupted, problem }: SuiteResult, failing: readonly Failure[]): number {
  noteProblem(...failing.map(({ violation }) => codeOf(violation)));
  if (isInterrupted) return exit.interrupted;
  noteProblem(problem?.code);
  if (failing.length > 0) return exit.violation;
  if (problem === undefined) return exit.asExpected;
  return problem.kind === "set-up" ? exit.usage : exit.undecided;
}

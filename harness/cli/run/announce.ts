/** Prints a violation as soon as it is found, because the search, the remaining runs and shrinking may take minutes. */

import type { ExecutorOptions } from "../../campaign/executors/open.ts";
import { isExpected } from "../../campaign/verdict.ts";
import { commandForSeed } from "../../report/reported-run.ts";
import { usualWidth, wrapped } from "../../report/words/wrap.ts";
import type { Violation } from "../../run/run.ts";
import { describeFailure } from "../../run/servers/damage.ts";
import { visible } from "../../text/data.ts";
import { fullName, type Scenario } from "../../worlds/scenario.ts";

const maxSentenceLength = 1_000;

/** A longer sentence is left to the report. It is not cut, because the part that is lost may be where two values differ. */
function describeViolation(scenario: Scenario, { check, sentence }: Violation): string {
  return visible(`${fullName(scenario)}: ${check} is violated${sentence.length > maxSentenceLength ? "" : `: ${sentence}`}`);
}

type Listeners = Pick<ExecutorOptions, "onViolation" | "onSuspicion">;

/** Prints each confirmed finding of a search and, if failures are shrunk or slow to repeat, one line for each check that a scenario violates unexpectedly. */
export function announcer(print: (line: string) => void, shrinks: boolean): Listeners {
  const said = new Set<string>();
  return {
    onSuspicion(scenario, { violation }) {
      if (isExpected(scenario, violation)) return;
      for (const line of wrapped(describeViolation(scenario, violation), "confirmed: ", "  ", usualWidth)) print(line);
    },
    onViolation(scenario, run) {
      const { seed, violation, coverage, isOfServers = false } = run;
      if (!shrinks && !isOfServers) return;
      // What a search has found is not shrunk, and its report follows at once.
      if (violation === undefined || isExpected(scenario, violation) || (coverage?.findings ?? 0) > 0) return;
      const what = `${fullName(scenario)}: ${violation.check} is violated`;
      const found = describeViolation(scenario, { ...violation, sentence: describeFailure(run) });
      if (said.has(what)) return;
      said.add(what);
      print(`found at seed ${seed}, to be ${shrinks ? "shrunk" : "repeated"}: ${found}`);
      if (shrinks) return;
      print(`  replay  ${commandForSeed(scenario, seed)}`);
      print("  the repetition only records the story; Ctrl-C skips it, and keeps the verdict");
    },
  };
}

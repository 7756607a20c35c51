/** Prints a violation as soon as it is found, because the search, the remaining runs and shrinking may take minutes. */

import type { ExecutorOptions } from "../../campaign/executors/open.ts";
import { isExpected } from "../../campaign/verdict.ts";
import { usualWidth, wrapped } from "../../report/words/wrap.ts";
import { fullName } from "../../scenario/index.ts";
import { cut, visible } from "../../text/data.ts";

const longest = 300;

type Listeners = Pick<ExecutorOptions, "onViolation" | "onSuspicion">;

/** Prints each confirmed finding of a search and, if failures are shrunk, one line for each check that a scenario violates unexpectedly. */
export function announcer(print: (line: string) => void, shrinks: boolean): Listeners {
  const said = new Set<string>();
  return {
    onSuspicion(scenario, { violation }) {
      if (isExpected(scenario, violation)) return;
      const text = visible(`${fullName(scenario)}: ${violation.check} is violated: ${cut(violation.sentence, longest)}`);
      for (const line of wrapped(text, "confirmed: ", "  ", usualWidth)) print(line);
    },
    onViolation(scenario, { seed, violation, coverage }) {
      // What a search has found is not shrunk, and its report follows at once.
      if (!shrinks || violation === undefined || isExpected(scenario, violation) || (coverage?.findings ?? 0) > 0) return;
      const what = `${fullName(scenario)}: ${violation.check} is violated`;
      if (!said.has(what)) print(visible(`found at seed ${seed}, to be shrunk: ${what}: ${cut(violation.sentence, longest)}`));
      said.add(what);
    },
  };
}

/** Says at once that a violation was found, as the remaining runs and shrinking may take minutes. */

import type { ExecutorOptions } from "../../campaign/executors/open.ts";
import { isExpected } from "../../campaign/verdict.ts";
import { fullName } from "../../scenario/index.ts";
import { cut, visible } from "../../text/data.ts";

const longest = 300;

/** Prints one line for each check that a scenario violates unexpectedly. */
export function announcer(print: (line: string) => void): NonNullable<ExecutorOptions["onViolation"]> {
  const said = new Set<string>();
  return (scenario, { seed, violation }) => {
    if (violation === undefined || isExpected(scenario, violation)) return;
    const what = `${fullName(scenario)}: ${violation.check} is violated`;
    if (!said.has(what)) print(visible(`found at seed ${seed}, to be shrunk: ${what}: ${cut(violation.sentence, longest)}`));
    said.add(what);
  };
}

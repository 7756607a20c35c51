/** deadlock: no threads of a server end a run in a cycle of locks, even if no client waits for them. */

import { type Checker, valid } from "../checkers/checker.ts";

export const deadlock: Checker = {
  name: "deadlock",
  demands: "At the end of a run, no goroutines or threads of a server wait for each other's locks.",
  judge({ deadlock: found, endUs }) {
    if (found === undefined) return valid;
    const { node, lines } = found;
    const sentence = `${node} ends the run in a cycle of locks at ${lines.join(" and ")}`;
    return {
      verdict: "invalid",
      violation: { family: "checker", check: "deadlock", code: "deadlock", sentence, data: { node }, atUs: endUs },
    };
  },
};

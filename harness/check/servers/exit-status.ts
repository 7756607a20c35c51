/** exit-status: the verdict of a program that checks itself and ends, such as a test binary. */

import { formatUs } from "../../text/units.ts";
import { type Checker, type Finding, valid } from "../checkers/checker.ts";

const name = "exit-status";

function violated(code: "error-exit" | "liveness", node: string, sentence: string, atUs: number): Finding {
  return { verdict: "invalid", violation: { family: "checker", check: name, code, sentence, data: { node }, atUs } };
}

/** It accepts any run of servers. */
export const exitStatus: Checker = {
  name,
  demands: "A program that ends does so with the exit status 0, at the latest within the settle time after the faults.",
  needs: {
    what: "a fault that has an effect before the program ends",
    otherwise: "add `faults: [tolerated]`, and make `within` about as long as the program runs",
    isIn: ({ program }) => program === undefined || program.metFault,
  },
  judge({ program, settled, endUs, healAtUs }) {
    if (program === undefined) return valid;
    const { failure, unfinished } = program;
    if (failure !== undefined) return violated("error-exit", failure.node, `${failure.node} ${failure.what}`, failure.atUs);
    const [node] = unfinished;
    if (node === undefined || settled === undefined) return valid;
    return violated("liveness", node, `${node} has not ended ${formatUs(endUs - healAtUs)} after the faults`, endUs);
  },
};

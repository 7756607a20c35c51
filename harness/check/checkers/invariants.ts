/**
 * The checkers that report violations of invariants and of the protocol contract. They are watched while a run goes on, and the
 * first that fails stops it.
 */

import type { Stop } from "../../sim/model/budgets.ts";
import { type Checker, type Finding, type Violation, valid } from "./checker.ts";
import type { Recording } from "./recording.ts";

export const invariants: Checker = {
  name: "invariants",
  demands: "No invariant is violated.",
  judge: (recording) => stoppedBy("invariant", recording),
};

export const contract: Checker = {
  name: "contract",
  demands: "Handlers run to completion, return nothing, do not throw, and pass only plain data.",
  judge: (recording) => stoppedBy("contract", recording),
};

function stoppedBy(family: "invariant" | "contract", { stop }: Recording): Finding {
  return stop?.family === family ? { verdict: "invalid", violation: violationOf(family, stop) } : valid;
}

export function violationOf(family: "invariant" | "contract", { check, sentence, code, data, where, atUs }: Stop): Violation {
  return {
    family,
    check,
    sentence: where === undefined ? sentence : `${sentence} (${where})`,
    ...(code === undefined ? {} : { code }),
    ...(data === undefined ? {} : { data }),
    ...(where === undefined ? {} : { site: where }),
    atUs,
  };
}

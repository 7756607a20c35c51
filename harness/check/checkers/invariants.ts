/**
 * The checkers that report violations of invariants and of the protocol contract. They are watched while a run goes on, and the
 * first that fails stops it.
 */

import { type Checker, type Finding, valid } from "./checker.ts";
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
  if (stop?.family !== family) return valid;
  const { check, sentence, code, data, where, atUs } = stop;
  const violation = {
    family,
    check,
    sentence: where === undefined ? sentence : `${sentence} (${where})`,
    ...(code === undefined ? {} : { code }),
    ...(data === undefined ? {} : { data }),
    ...(where === undefined ? {} : { site: where }),
    atUs,
  };
  return { verdict: "invalid", violation };
}

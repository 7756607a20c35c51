/** Decides the verdict of one run by calling its checkers. The verdict of a whole scenario is decided in campaign/verdict.ts. */

import { type Checker, type Finding, valid } from "../check/checkers/checker.ts";
import { contract, invariants } from "../check/checkers/invariants.ts";
import { liveness, nothingSucceeded, withoutSuccess } from "../check/checkers/liveness.ts";
import { withSettleOf } from "../worlds/outages.ts";
import type { Recorded } from "./kind.ts";
import type { KnownViolations } from "./known-findings.ts";
import type { Prepared } from "./prepared.ts";

/** Returns the finding of one checker. */
export type Ask = (checker: Checker) => Finding;

/**
 * Any safety violation counts, even in a run that was cut short. A liveness violation comes next, because a safety check often
 * has no verdict only because the last reads got no response. A violation that the scenario lists as known is recorded in `known`
 * instead.
 */
export function decideVerdict(recorded: Recorded<Prepared>, known: KnownViolations, ask: Ask): Finding {
  const { prepared, recording } = recorded;
  const safety = checkSafety(recorded, known, ask);
  if (safety?.verdict === "invalid") return safety;
  if (known.hasLostServer) return safety ?? valid;
  const isFruitless = lacksSuccess(recorded);
  const hasOtherReason = safety?.verdict === "unknown" && safety.code !== "not-answered";
  // Real processes have no run without faults, which would show whether the clients work at all.
  if (isFruitless && !prepared.world.repeats) return hasOtherReason ? safety : withoutSuccess(recording);
  if (safety !== undefined && isDueToHarness(safety, recorded)) return safety;
  const finding = prepared.kind.checkEnd(checkLiveness(recorded), recording);
  if (safety === undefined) return finding.verdict === "valid" && isFruitless ? withoutSuccess(recording) : known.pass(finding);
  return known.pass(finding).verdict === "invalid" ? finding : safety;
}

/** Whether the run was cut short or the system could not be hosted. Either can be the reason why clients were left waiting. */
function isDueToHarness(safety: Finding, { recording }: Recorded<Prepared>): boolean {
  return recording.stop !== undefined || (safety.verdict === "unknown" && safety.code === "cannot-host");
}

/** Returns the first violation, or else the first reason why there is no verdict. Undefined if all checks have passed. */
function checkSafety({ prepared, recording }: Recorded<Prepared>, known: KnownViolations, ask: Ask): Finding | undefined {
  const { kind } = prepared;
  const { stop } = recording;
  const code = stop?.check === "cannot-host" || stop?.check === "ambient" ? stop.check : "run-too-long";
  let unknown: Finding | undefined = stop && { verdict: "unknown", sentence: stop.sentence, code };
  for (const checker of [contract, invariants, ...kind.checkers(prepared)]) {
    const finding = known.pass(kind.review(ask(checker), recording));
    if (finding.verdict === "invalid") return finding;
    if (finding.verdict === "valid" || (finding.code === "not-answered" && recording.skipsWorkload)) continue;
    if (unknown === undefined || finding.code === "cannot-host") unknown = finding;
  }
  return unknown;
}

function checkLiveness({ prepared, plan, recording }: Recorded<Prepared>): Finding {
  const { settleUs, policy } = withSettleOf(prepared.scenario, plan);
  return prepared.kind.review(liveness(settleUs, policy.timeoutMs).judge(recording), recording);
}

/**
 * A run in which no operation has succeeded proves nothing. Test commands are exempt, because they make their checks while they
 * run.
 */
function lacksSuccess({ plan, recording }: Recorded<Prepared>): boolean {
  return recording.commands === undefined && plan.operations.length > 0 && nothingSucceeded(recording);
}

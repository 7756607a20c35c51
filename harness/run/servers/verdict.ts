/** The checks that only programs, apps and Linux servers get, and the violations that their host may have caused. */

import type { Checker, Finding } from "../../check/checkers/checker.ts";
import type { Recording } from "../../check/checkers/recording.ts";
import { deadlock } from "../../check/servers/deadlock.ts";
import { responses } from "../../check/servers/responses.ts";
import { intactValues } from "../../workloads/servers/intact-values.ts";
import type { Prepared } from "../prepared.ts";

/** The checks and codes that rest on a deadline. */
const timed = [
  "liveness",
  "converges",
  "replicas-agree",
  "keeps-edits",
  "lease-lasts",
  "bounded-staleness",
  "starts",
  "silent-node",
];

/** A damaged value comes first, since to the workload's checkers it is merely one that nobody wrote. */
export function checkersOf({ checkers, workload, world }: Prepared): readonly Checker[] {
  const first = world.policy.hasConnections ? [intactValues(workload)] : [];
  return [...first, ...checkers, responses];
}

export function review(finding: Finding, recording: Recording): Finding {
  return unlessDueToHost(withServerNamed(finding, recording), recording);
}

/** A client that waits for a deadlock is a violation of liveness, which baselines know by that name. */
export function checkDeadlock(soFar: Finding, recording: Recording): Finding {
  if (recording.deadlock === undefined) return soFar;
  const finding = soFar.verdict === "valid" ? unlessDueToHost(deadlock.judge(recording), recording) : soFar;
  if (finding.verdict !== "invalid") return finding;
  return { ...finding, violation: { ...finding.violation, cycle: recording.deadlock.lines.join(" ") } };
}

/** Adds the server that gave the wrong response to a violation, where that is known. */
function withServerNamed(finding: Finding, { history }: Recording): Finding {
  if (finding.verdict !== "invalid" || !history.some(({ sentTo }) => sentTo !== undefined)) return finding;
  const evidence = finding.evidence?.();
  // The effects of a job are no response.
  if (evidence === undefined || finding.violation.data?.["effect"] !== undefined) return finding;
  const named = evidence.culprit === undefined ? evidence.core : [evidence.culprit];
  const servers = new Set(named.map((index) => history[index]?.sentTo));
  if (servers.size === 0 || servers.has(undefined)) return finding;
  const what = evidence.culprit === undefined ? "the clients were connected to" : "the response came from";
  const sentence = finding.violation.sentence.replace(/\.?$/, (stop) => ` (${what} ${[...servers].join(", ")})${stop}`);
  return { ...finding, violation: { ...finding.violation, sentence } };
}

function unlessDueToHost(finding: Finding, { overloaded, hostLimit }: Recording): Finding {
  if (finding.verdict !== "invalid") return finding;
  if (hostLimit !== undefined) return { verdict: "unknown", sentence: hostLimit, code: "cannot-host" };
  const { check, code = "", sentence } = finding.violation;
  if (overloaded === undefined || !(timed.includes(check) || timed.includes(code))) return finding;
  return { verdict: "unknown", sentence: `${sentence.replace(/\.$/, "")}; but ${overloaded}`, code: "overloaded" };
}

/** The rules on what the runs have found, and on runs that are missing or have no verdict. */

import { limits } from "../../run/metrics/figures.ts";
import type { Run } from "../../run/run.ts";
import { describeFailure } from "../../run/servers/damage.ts";
import { countOf } from "../../text/count.ts";
import type { UnconfirmedStalls } from "../campaign.ts";
import { codeOf, isExpected } from "../expectation.ts";
import type { CampaignTotals } from "../totals.ts";
import type { Rule } from "./rule.ts";

/** The first run with each kind of violation, in the order of their seeds. */
function failingRuns({ failureGroups }: CampaignTotals): Run[] {
  return [...failureGroups.values()].map(({ first }) => first).sort((a, b) => a.seed - b.seed);
}

export const unexpectedViolation: Rule = ({ scenario }, totals) => {
  const { expect } = scenario;
  const others = failingRuns(totals).filter((run) => !isExpected(scenario, run.violation!));
  const run = others.find(({ cutsFirstStart }) => cutsFirstStart !== true) ?? others[0];
  if (run === undefined) return undefined;
  const violation = run.violation!;
  const reason = `seed ${run.seed} violates ${violation.check}: ${describeFailure(run)}`;
  if (expect.kind === "valid") return { code: codeOf(violation), reason };
  return { code: "other-violation", cause: codeOf(violation), reason: `expected a violation of ${expect.check}, but ${reason}` };
};

export const expectedViolation: Rule = ({ scenario }, totals) => {
  const run = failingRuns(totals).find(({ violation }) => isExpected(scenario, violation!));
  if (run === undefined) return undefined;
  const reason = `${run.violation!.check} is violated, as expected: found at seed ${run.seed}, after ${countOf(totals.runs, "run")}`;
  return { code: "found-as-expected", reason };
};

export const brokenSetUp: Rule = (_, { unjudged, runs }) => {
  if (unjudged?.isBrokenSetUp !== true || runs !== 1) return undefined;
  return { code: "not-judged", cause: unjudged.code, reason: `stopped after the first run: ${unjudged.sentence}` };
};

export const interruption: Rule = (_, { runs, failureGroups }, { interrupted, asked }) => {
  if (!interrupted || failureGroups.size > 0) return undefined;
  const made = asked === undefined ? countOf(runs, "run") : `${runs} of ${asked} runs`;
  return { code: "interrupted", reason: `interrupted after ${made}, without a violation until then` };
};

export const searchCutShort: Rule = (_, { coverage }) => {
  if (coverage?.cutShort !== true || coverage.findings > 0) return undefined;
  return { code: "search-cut-short", reason: "--time ended the search before it was complete, with no finding so far" };
};

export const missingViolation: Rule = ({ scenario: { expect } }, { runs, failureGroups }) => {
  if (expect.kind !== "violation" || failureGroups.size > 0) return undefined;
  const reason = `expected a violation of ${expect.check} within ${expect.within} runs, but ${countOf(runs, "run")} found none`;
  return { code: "violation-not-found", reason };
};

export const exceededLimit: Rule = ({ scenario }, { figures }) => {
  if (scenario.expect.kind !== "valid") return undefined;
  const finding = limits.judge(figures);
  return finding.verdict === "invalid" ? { code: "limit-exceeded", reason: finding.violation.sentence } : undefined;
};

/** The reason of `exceededLimit` names only the first limit. */
export const furtherExceededLimits: Rule = ({ scenario }, { figures }) => {
  const further = scenario.expect.kind === "valid" ? figures.excesses().slice(1) : [];
  return further.length === 0 ? undefined : { code: "limit-exceeded", reason: `also exceeded: ${further.join("; ")}` };
};

export const unjudgedRuns: Rule = (_, { counts, runs, unjudged, unconfirmed }) => {
  if (unjudged === undefined) return undefined;
  const others = [...unconfirmed.values()].reduce((left, stalls) => left - stalls.runs, counts.unknown);
  const reason = `${others} of ${runs} runs could not be judged; the first is seed ${unjudged.seed}: ${unjudged.sentence}`;
  return { code: "not-judged", cause: unjudged.code, reason };
};

/** In the order of the failures that they resemble. */
export function unconfirmedStallsOf({ unconfirmed, failureGroups, hasMistakenStall }: CampaignTotals): UnconfirmedStalls[] {
  // The confirmed run is missing only if it lies behind one that has ended the campaign.
  const all = [...unconfirmed].map(([key, stalls]) => ({
    likeSeed: failureGroups.get(key)?.first.seed ?? stalls.seeds[0]!,
    ...stalls,
    ...(hasMistakenStall && { isRefuted: true as const }),
  }));
  return all.sort((a, b) => a.likeSeed - b.likeSeed);
}

export const unconfirmedRuns: Rule = (_, totals) => {
  const parts = unconfirmedStallsOf(totals).map(
    ({ likeSeed, runs, seeds }) =>
      `${countOf(runs, "run")} probably had the failure of seed ${likeSeed} (${runs === 1 ? "" : "the first is "}seed ${seeds[0]})`,
  );
  if (parts.length === 0) return undefined;
  const doubt = totals.hasMistakenStall ? ", and one such run has turned out differently" : "";
  const reason = `${parts.join("; ")}; not confirmed, since the wait for a known stall is short${doubt}. \`seedquake replay\` with --seed waits in full`;
  return { code: "not-judged", reason };
};

export const unrepeatedFinding: Rule = ({ scenario }, { coverage, runs, failureGroups }) => {
  if (coverage === undefined || coverage.findings === 0 || failureGroups.size > 0 || scenario.mutation !== undefined)
    return undefined;
  const pair = coverage.pairs.find(({ status }) => status === "failed");
  const reason = `the search found a failure${pair === undefined ? "" : ` of ${pair.first}`} that ${countOf(runs, "run")} did not show again; a network with less latency may show it`;
  return { code: "not-judged", reason };
};

export const unjudgedPair: Rule = (_, { coverage }) => {
  const pair = coverage?.pairs.find(({ status }) => status === "unknown");
  if (pair === undefined) return undefined;
  const reason = `${pair.first} with ${pair.second} could not be judged: ${pair.reason}`;
  return { code: "not-judged", cause: "differs-from-itself", reason };
};

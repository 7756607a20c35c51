/** Makes the result of a campaign from its totals: the verdict of the rules, its notes, and what a pass rules out. Pure. */

import { describeCoverage } from "../check/coverage.ts";
import { classOf } from "../observations/allow.ts";
import { observationNotes } from "../observations/notes.ts";
import type { Prepared } from "../run/prepared.ts";
import { enumerates } from "../run/seeds.ts";
import { countOf } from "../text/count.ts";
import type { Campaign, Failure } from "./campaign.ts";
import { upgradeNotes } from "./findings/upgrades.ts";
import { canForecast, forecastOf } from "./forecast.ts";
import { notesOf } from "./notes.ts";
import { observationsOf } from "./observations.ts";
import { unaskedServers } from "./requests.ts";
import { applyRules, type Judgement } from "./rules/index.ts";
import { unconfirmedStallsOf } from "./rules/outcomes.ts";
import type { Ending } from "./rules/rule.ts";
import { coveredFiles } from "./servers/coverage.ts";
import { differingTraces } from "./servers/notes.ts";
import { countTestingRuns, unseenNotes, whyNoWorkload } from "./tested.ts";
import { thoroughnessOf } from "./thoroughness.ts";
import type { CampaignTotals } from "./totals.ts";

export { codeOf, endsEnumeration, extent, isExpected } from "./expectation.ts";

/** What was run, apart from its totals. */
export interface CampaignEnd extends Ending {
  readonly baseSeed: number;
  readonly failures: readonly Failure[];
  /** How many runs would have been made without the time limit, if that ended the campaign before them. */
  readonly cutShortOf?: number | undefined;
  /** Whether it had a time limit, and no run has ended it early. */
  readonly isTimed?: boolean;
  readonly timing: Campaign["timing"];
}

/** The campaign's result, with its verdict. */
export function judgeCampaign(prepared: Prepared, totals: CampaignTotals, end: CampaignEnd): Campaign {
  const { scenario } = prepared;
  const { baseSeed, failures, timing } = end;
  const observed = observationsOf(prepared, totals, end);
  const judgement = applyRules(prepared, totals, end, observed) ?? passOf(prepared, totals, baseSeed);
  const { verdict, code, cause, reason, shortfalls } = judgement;
  const exceeded = exceededFaultModel(prepared, totals);
  const isCutShort = end.cutShortOf !== undefined && totals.counts.invalid === 0 && !end.interrupted;
  const cutShort = isCutShort ? `; cut short by --time after only ${totals.runs} of ${end.cutShortOf} runs` : "";
  const moreCodes = [cause ?? [], exceeded === "" ? [] : (["fault-model-exceeded"] as const)].flat();
  const results = totals.results();
  const ofTraces = differingTraces(failures).map((one) => ({ ...one, class: classOf(one, scenario.allow), times: 0, runs: 0 }));
  const observations = [...observed, ...ofTraces];
  const notes = [
    ...upgradeNotes(scenario, totals),
    ...judgement.notes,
    ...(results.notes ?? []),
    ...observationNotes(observations, scenario.allow, verdict === "as expected"),
  ];
  // Without a workload, it says nothing that a server got no request.
  const requests = whyNoWorkload(totals) === undefined ? totals.serverRequests : undefined;
  const blocks = scenario.explicit === undefined ? totals.metrics.ofKind.activity?.blocks : undefined;
  const codeCoverage = blocks === undefined ? [] : coveredFiles(prepared.world.codeMaps?.() ?? [], blocks);
  return {
    scenario,
    baseSeed,
    verdict,
    ...(code === undefined ? {} : { code }),
    ...(moreCodes.length === 0 ? {} : { moreCodes }),
    reason: `${reason}${cutShort}${exceeded}`,
    ...(shortfalls && { shortfalls }),
    ...(isCutShort && { cutShortOf: end.cutShortOf }),
    ...results,
    ...(observations.length > 0 && { observations }),
    ...notesOf(prepared, { ...results, failures, notes }, requests),
    ...(codeCoverage.length > 0 && { codeCoverage }),
    ...(verdict === "as expected" && confidenceOf(prepared, totals)),
    failures,
    ...(totals.unconfirmed.size > 0 && { unconfirmedStalls: unconfirmedStallsOf(totals) }),
    ...(end.isTimed === true && discoveriesOf(totals, end)),
    timing,
  };
}

/** Fewer runs say nothing about the end of a search. */
const minRunsForTrend = 10;

function discoveriesOf(totals: CampaignTotals, { baseSeed, failures }: CampaignEnd): Pick<Campaign, "discoveries"> {
  if (totals.runs < minRunsForTrend || totals.coverage !== undefined) return {};
  // With `--shrink all`, the later seeds of a group are failures too.
  const firsts = [...totals.failureGroups.values()].map(({ first }) => first.seed);
  const distinct = firsts.filter((first) => failures.some(({ seed }) => seed === first));
  const discoveries = totals.firstSeeds?.result(baseSeed, distinct);
  return discoveries === undefined ? {} : { discoveries };
}

/** Whether these runs would do for a scenario that expects no violation: its goals are reached, its faults had effects, and so on. */
export function meetsItsExpectation(prepared: Prepared, totals: CampaignTotals): boolean {
  // An enumeration is a claim about all of its runs.
  return !enumerates(prepared.scenario) && applyRules(prepared, totals, { interrupted: false }) === undefined;
}

function passOf(prepared: Prepared, totals: CampaignTotals, baseSeed: number): Judgement {
  const { mutant, expect } = prepared.scenario;
  const runs = countOf(totals.runs, "run");
  const pass = { verdict: "as expected", code: "green", notes: unseenNotes(prepared, totals) } as const;
  if (mutant !== undefined && expect.kind === "valid" && expect.isImplied === true) {
    // The code has shown no bug, so the scenario passes. Reports show it as "passed".
    const advice = "try more runs or other faults, or write `expect: valid` if this scenario is not meant to find it";
    return { ...pass, reason: `the mutant ${mutant} was not found in ${runs}; ${advice}` };
  }
  const covered = totals.coverage === undefined ? prepared.covered(baseSeed, totals.runs) : describeCoverage(totals.coverage);
  return { ...pass, reason: `${runs} without a violation${covered === undefined ? "" : `; ${covered}`}` };
}

function confidenceOf(prepared: Prepared, totals: CampaignTotals): Pick<Campaign, "thoroughness" | "forecast"> {
  const { scenario } = prepared;
  const runs = countTestingRuns(prepared, totals);
  const thoroughness = thoroughnessOf(scenario, runs);
  if (thoroughness === undefined || unaskedServers(totals.serverRequests).length > 0) return {};
  const forecast = canForecast(scenario) ? forecastOf(runs, totals.behaviours?.result().count) : undefined;
  return { thoroughness, ...(forecast && { forecast }) };
}

/** Names the byzantine faults that had an effect and that the protocol does not claim to tolerate: a failure may be due to them. */
function exceededFaultModel({ scenario, protocol, faults }: Prepared, totals: CampaignTotals): string {
  const beyond = scenario.faults
    .filter(({ fault }) => {
      const byzantine = faults.get(fault)?.traits?.byzantine;
      return byzantine !== undefined && !(protocol.bears ?? []).includes(byzantine);
    })
    .filter(({ id }) => (totals.effects.get(id)?.effective ?? 0) > 0)
    .map(({ id }) => id);
  if (beyond.length === 0) return "";
  const what = beyond.length === 1 ? `the fault ${beyond[0]} was` : `the faults ${beyond.join(", ")} were`;
  return `; the fault model was exceeded: ${what} beyond what ${protocol.name} claims to tolerate`;
}

/** Exit status of a set of campaigns: the first of 1, 3, 0 that applies. */
export function exitStatus(campaigns: readonly Campaign[]): 0 | 1 | 3 {
  if (campaigns.some(({ verdict }) => verdict === "violation" || verdict === "not found")) return 1;
  return campaigns.every(({ verdict }) => verdict === "as expected") ? 0 : 3;
}

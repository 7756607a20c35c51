/** Computes the verdict of a campaign by comparing its runs with what the scenario expects. Pure. */

import { unprovenSentence } from "../alerts/monitoring/scores.ts";
import { exitStatus as exitStatusChecker } from "../check/checkers/exit-status.ts";
import { defaultExercisedPpm, describeCoverage, exercisedShare } from "../check/coverage.ts";
import { type Code, codes } from "../codes.ts";
import { isCrash } from "../faults/fault.ts";
import { replacesFaults } from "../planner/index.ts";
import { describeNeeds, isProfile } from "../planner/profiles/index.ts";
import { limits } from "../run/metrics/figures.ts";
import { repeatedBoots } from "../run/metrics/search.ts";
import { isPromised, type Prepared } from "../run/prepared.ts";
import type { Run, Violation } from "../run/run.ts";
import { enumerates, strategyOf } from "../run/seeds.ts";
import { isAssertionCode } from "../sim/model/assertions.ts";
import { upgradeCheck } from "../sim/model/rollout.ts";
import { countOf } from "../text/count.ts";
import { warning } from "../text/notes.ts";
import { Secrets } from "../text/secrets.ts";
import { closest } from "../text/suggest.ts";
import { formatShare } from "../text/units.ts";
import { checkersOf } from "../workloads/checkers.ts";
import { isExcludedEverywhere } from "../worlds/exclusions.ts";
import type { FaultItem, Scenario, When } from "../worlds/scenario.ts";
import type { Campaign, Failure } from "./campaign.ts";
import { whyWorkloadUntested } from "./findings/forming.ts";
import { upgradeNotes, whyUpgradeUntested } from "./findings/upgrades.ts";
import { canForecast, forecastOf } from "./forecast.ts";
import { holdsBySilence } from "./never.ts";
import { notesOf, otherRunNotes } from "./notes.ts";
import { coveredFiles } from "./servers/coverage.ts";
import { unaskedServers } from "./servers/requests.ts";
import { thoroughnessOf } from "./thoroughness.ts";
import type { CampaignTotals } from "./totals.ts";

/** Whether a violation is the one that the scenario expects. */
export function isExpected({ expect }: Scenario, violation: Violation): boolean {
  if (expect.kind !== "violation") return false;
  const { family, check } = violation;
  switch (expect.check) {
    case "any":
      return true;
    case "invariants":
      return family === "invariant";
    case "contract":
      return family === "contract";
    default:
      return expect.check === check;
  }
}

/** How many seeds a campaign starts at most, unless an option says otherwise, and whether it ends at its first violation. */
export function extent(scenario: Scenario): { readonly runs: number; readonly bail: boolean } {
  const { expect } = scenario;
  if (scenario.regression === true) return { runs: scenario.runs, bail: true };
  if (scenario.explicit !== undefined) return { runs: 1, bail: expect.kind === "violation" };
  const stated = expect.kind === "violation" ? expect.within : scenario.runs;
  // An enumeration ends by itself, when there is no further effect.
  return { runs: enumerates(scenario) ? Math.max(stated, 1_000) : stated, bail: expect.kind === "violation" };
}

/** Whether an enumeration ends with this run: the enumerated faults found no further effect to fall on, or it is the last finding of a search. */
export function endsEnumeration({ faults, live }: Scenario, { effects, coverage, seed }: Run): boolean {
  if (coverage !== undefined && coverage.findings > 0) return seed % coverage.findings === 0;
  // On real processes a run takes seconds, and without faults random timing adds little to the search.
  if (coverage !== undefined && live === true && faults.length === 0) return true;
  const enumerated = faults.filter(({ when }) => "enumerate" in when);
  return enumerated.length > 0 && enumerated.every(({ id }) => (effects[id] ?? 0) === 0);
}

/** What was run, apart from its totals. */
export interface CampaignEnd {
  readonly baseSeed: number;
  readonly failures: readonly Failure[];
  /** Runs are missing, as the campaign was interrupted. */
  readonly interrupted: boolean;
  /** How many runs were to be made; undefined where only a time ends the campaign. */
  readonly asked?: number | undefined;
  /** How many runs would have been made without the time limit, if that ended the campaign before them. */
  readonly cutShortOf?: number | undefined;
  readonly timing: Campaign["timing"];
}

/** The campaign's result, with its verdict. */
export function judgeCampaign(prepared: Prepared, totals: CampaignTotals, end: CampaignEnd): Campaign {
  const { scenario } = prepared;
  const { baseSeed, failures, timing } = end;
  const { verdict, code, cause, reason } = verdictOf(prepared, totals, end);
  const exceeded = exceededFaultModel(prepared, totals);
  const isCutShort = end.cutShortOf !== undefined && totals.counts.invalid === 0 && !end.interrupted;
  const cutShort = isCutShort ? `; cut short by --time after only ${totals.runs} of ${end.cutShortOf} runs` : "";
  const moreCodes = [cause ?? [], exceeded === "" ? [] : (["fault-model-exceeded"] as const)].flat();
  const asksAllServers = unaskedServers(totals.serverRequests).length === 0;
  // A bug may depend on the boot, so the runs that share one count once.
  const repeated = repeatedBoots(totals.metrics.search);
  const independentRuns = totals.counts.valid - repeated;
  const thoroughness = asksAllServers && verdict === "as expected" ? thoroughnessOf(scenario, independentRuns) : undefined;
  const forecast =
    thoroughness && canForecast(scenario) ? forecastOf(totals.runs - repeated, totals.behaviours?.result().count) : undefined;
  const results = totals.results();
  const unchecked = verdict === "as expected" ? uncheckedWarning(prepared) : undefined;
  const blocks = scenario.explicit === undefined ? totals.metrics.servers?.blocks : undefined;
  const codeCoverage = blocks === undefined ? [] : coveredFiles(prepared.world.codeMaps?.() ?? [], blocks);
  return {
    scenario,
    baseSeed,
    verdict,
    ...(code === undefined ? {} : { code }),
    ...(moreCodes.length === 0 ? {} : { moreCodes }),
    reason: `${reason}${cutShort}${exceeded}`,
    ...(isCutShort && { cutShortOf: end.cutShortOf }),
    ...results,
    ...notesOf(
      prepared,
      {
        ...results,
        failures,
        notes: [
          ...(unchecked === undefined ? [] : [warning(unchecked)]),
          ...upgradeNotes(scenario, totals),
          ...otherRunNotes(failures),
          ...unjudgedWarnings(verdict, totals),
          ...(results.notes ?? []),
        ],
      },
      totals.serverRequests,
    ),
    ...(codeCoverage.length > 0 && { codeCoverage }),
    ...(thoroughness === undefined ? {} : { thoroughness }),
    ...(forecast === undefined ? {} : { forecast }),
    failures,
    timing,
  };
}

/** Whether these runs would do for a scenario that expects no violation: its goals are reached, its faults had effects, and so on. */
export function meetsItsExpectation(prepared: Prepared, totals: CampaignTotals): boolean {
  // An enumeration is a claim about all of its runs.
  return !enumerates(prepared.scenario) && verdictOf(prepared, totals, { baseSeed: 0, interrupted: false }).code === "green";
}

/** These verdicts take precedence over "unknown", so their reasons do not mention the runs without one. */
function unjudgedWarnings(verdict: Campaign["verdict"], totals: CampaignTotals): string[] {
  if (totals.unjudged === undefined) return [];
  return verdict === "violation" || verdict === "not found" ? [warning(describeUnjudged(totals))] : [];
}

/** For a campaign with at least one run that could not be judged. */
function describeUnjudged({ counts, runs, unjudged }: CampaignTotals): string {
  return `${counts.unknown} of ${runs} runs could not be judged; the first is seed ${unjudged!.seed}: ${unjudged!.sentence}`;
}

type Verdict = Pick<Campaign, "verdict" | "code" | "reason"> & { readonly cause?: Code | undefined };

function verdictOf(
  prepared: Prepared,
  totals: CampaignTotals,
  { baseSeed, interrupted, asked }: Omit<CampaignEnd, "failures" | "timing">,
): Verdict {
  const { scenario } = prepared;
  const { runs, unjudged } = totals;
  const { expect } = scenario;
  const found = [...totals.kinds.values()].map((kind) => kind.first).sort((a, b) => a.seed - b.seed);
  const others = found.filter((run) => !isExpected(scenario, run.violation!));
  const unexpected = others.find((run) => run.cutsFirstStart !== true) ?? others[0];
  if (unexpected !== undefined) {
    const instead = expect.kind === "violation" ? `expected a violation of ${expect.check}, but ` : "";
    const { check, sentence } = unexpected.violation!;
    const code = expect.kind === "violation" ? "other-violation" : codeOf(unexpected.violation!);
    const reason = `${instead}seed ${unexpected.seed} violates ${check}: ${sentence}`;
    return {
      verdict: "violation",
      ...(code === undefined ? {} : { code }),
      cause: expect.kind === "violation" ? codeOf(unexpected.violation!) : undefined,
      reason,
    };
  }
  const [first] = found;
  if (first !== undefined) {
    const after = countOf(runs, "run");
    const reason = `${first.violation!.check} is violated, as expected: found at seed ${first.seed}, after ${after}`;
    return { verdict: "as expected", code: "found-as-expected", reason };
  }
  if (unjudged?.isBrokenSetUp === true && runs === 1)
    return {
      verdict: "unknown",
      code: "not-judged",
      cause: unjudged.code,
      reason: `stopped after the first run: ${unjudged.sentence}`,
    };
  if (interrupted) {
    const reason = `interrupted after ${asked === undefined ? countOf(runs, "run") : `${runs} of ${asked} runs`}, without a violation until then`;
    return { verdict: "interrupted", code: "interrupted", reason };
  }
  if (totals.coverage?.cutShort === true && totals.coverage.findings === 0) {
    const reason = "--time ended the search before it was complete, with no finding so far";
    return { verdict: "inconclusive", code: "search-cut-short", reason };
  }
  if (expect.kind === "violation") {
    const reason = `expected a violation of ${expect.check} within ${expect.within} runs, but ${countOf(runs, "run")} found none`;
    return { verdict: "not found", code: "violation-not-found", reason };
  }
  const limited = limits.judge(totals.figures);
  if (limited.verdict === "invalid") return { verdict: "violation", code: "limit-exceeded", reason: limited.violation.sentence };
  if (unjudged !== undefined)
    return { verdict: "unknown", code: "not-judged", cause: unjudged.code, reason: describeUnjudged(totals) };
  const failedPair = totals.coverage?.pairs.find(({ status }) => status === "failed");
  if ((totals.coverage?.findings ?? 0) > 0 && scenario.mutation === undefined) {
    const reason = `the search found a failure${failedPair === undefined ? "" : ` of ${failedPair.first}`} that ${countOf(runs, "run")} did not show again; a network with less latency may show it`;
    return { verdict: "unknown", code: "not-judged", reason };
  }
  const unjudgedPair = totals.coverage?.pairs.find(({ status }) => status === "unknown");
  if (unjudgedPair !== undefined) {
    const reason = `${unjudgedPair.first} with ${unjudgedPair.second} could not be judged: ${unjudgedPair.reason}`;
    return { verdict: "unknown", code: "not-judged", cause: "differs-from-itself", reason };
  }
  const shortfall = shortfallOf(prepared, totals);
  if (shortfall !== undefined) return { verdict: "inconclusive", ...shortfall };
  if (scenario.mutant !== undefined && expect.isImplied === true) {
    // The code has shown no bug, so the scenario passes. Reports show it as "passed".
    const reason = `the mutant ${scenario.mutant} was not found in ${countOf(runs, "run")}; try more runs or other faults, or write \`expect: valid\` if this scenario is not meant to find it`;
    return { verdict: "as expected", code: "green", reason };
  }
  const covered = totals.coverage === undefined ? prepared.covered(baseSeed, runs) : describeCoverage(totals.coverage);
  const reason = `${countOf(runs, "run")} without a violation${covered === undefined ? "" : `; ${covered}`}`;
  return { verdict: "as expected", code: "green", reason };
}

/** What `seedquake explain` explains of a violation. */
export function codeOf({ family, check, code, data }: Violation): Code | undefined {
  if (check === upgradeCheck) return upgradeCheck;
  if (isAssertionCode(code)) return code;
  if (family !== "contract" && family !== "checker") return family;
  return data?.["anomaly"] === undefined
    ? (codes.find((one) => one === code) ?? codes.find((one) => family === "checker" && one === check))
    : "anomaly";
}

const ppmOf = (part: number, whole: number): number => (whole === 0 ? 0 : Math.floor((part * 1_000_000) / whole));

/** Fewer runs may get enough responses by luck. */
const fewestWithoutExtras = 10;

/** A scenario's author chose the required share for the scenario's own options and faults, so the strategy's extras cannot make it fail. */
function responsesWithoutExtras({ require }: Scenario, { withoutExtras, withoutAddedFaults }: CampaignTotals): boolean {
  const isEnough = ({ asked, answered }: typeof withoutExtras): boolean => ppmOf(answered, asked) >= require.answeredPpm;
  return isEnough(withoutAddedFaults) || (withoutExtras.runs >= fewestWithoutExtras && isEnough(withoutExtras));
}

/** The message of an assertion is counted with its secrets masked, and those may be common words such as "postgres". */
function missedGoals({ scenario, world }: Prepared, { goals }: CampaignTotals): string[] {
  const secrets = new Secrets(world.secrets ?? []);
  return scenario.reach.filter((goal) => !goals.get(goal) && !goals.get(secrets.mask(goal)));
}

/** Why runs without a violation prove too little: too few responses, a goal that was not reached, a fault without effect. */
function shortfallOf(prepared: Prepared, totals: CampaignTotals): Pick<Campaign, "code" | "reason"> | undefined {
  const { scenario } = prepared;
  const withoutWorkload = whyWorkloadUntested(scenario, totals);
  if (withoutWorkload !== undefined) return { code: "nothing-checked", reason: withoutWorkload };
  const { asked, ok, fail } = totals.operations;
  const responseRatePpm = ppmOf(ok + fail, asked);
  if (responseRatePpm < scenario.require.answeredPpm && !responsesWithoutExtras(scenario, totals)) {
    const wanted = formatShare(scenario.require.answeredPpm);
    const reason = `only ${ok + fail} of ${asked} operations (${formatShare(responseRatePpm)}) were answered, and the scenario requires ${wanted}`;
    return { code: "not-answered", reason };
  }
  const { exercised, of } = totals.coverage === undefined ? { exercised: 0, of: 0 } : exercisedShare(totals.coverage);
  const { exercisedPpm = defaultExercisedPpm } = scenario.require;
  if (of > 0 && ppmOf(exercised, of) < exercisedPpm) {
    const reason = `only ${exercised} of ${countOf(of, "write operation")} were exercised, not counting sign-up and log-in, and the scenario requires ${formatShare(exercisedPpm)}`;
    return { code: "not-exercised", reason };
  }
  const missed = missedGoals(prepared, totals);
  if (missed.length > 0) {
    const runs = countOf(totals.runs, "run");
    const goals = `${missed.length === 1 ? "goal" : "goals"} ${missed.map((goal) => `"${goal}"`).join(" and ")}`;
    const near = closest(missed[0]!, Object.keys(totals.metrics.metrics().assertions ?? {}));
    const hint = near === undefined || near === missed[0] ? "" : `; did you mean "${near}"?`;
    const reason = `${runs} never reached the ${goals}, which the scenario lists under "reach"${hint}`;
    return scenario.regression === true ? { code: "stale", reason: `stale: ${reason}` } : { code: "goal-not-reached", reason };
  }
  const unproven = unprovenSentence(totals.alerts, scenario.observe);
  if (unproven !== undefined) return { code: "alert-unproven", reason: unproven };
  if (scenario.explicit !== undefined || scenario.regression === true) return undefined;
  const strategy = strategyOf(scenario);
  if (isProfile(strategy) && totals.metrics.metrics().search?.profiles[strategy] === undefined) {
    const reason = `no run had the profile ${strategy}, which needs ${strategy === "reactive" ? "a simulation" : "simulated Linux servers"}, ${describeNeeds(strategy)}`;
    return { code: "no-effect", reason };
  }
  if (asked > 0 && ok === 0 && scenario.require.answeredPpm > 0)
    return { code: "not-answered", reason: `none of ${countOf(asked, "operation")} succeeded, so the runs show nothing` };
  // A client that waits does not get to all of its planned operations.
  const invoked = ok + fail + totals.operations.info;
  const hasFewSuccesses =
    asked > 0 && (ok === 0 || ppmOf(ok, invoked) < minSuccessPpm || ppmOf(ok, asked) < minPlannedSuccessPpm);
  const needsResponses = prepared.world.policy.needsResponses && prepared.workload.runsCommands !== true;
  if (needsResponses && scenario.require.answeredPpm === 0 && hasFewSuccesses) {
    const share =
      ok === 0 ? `none of ${countOf(asked, "operation")}` : `only ${ok} of ${asked} operations, of which ${invoked} were sent,`;
    const advice = "let `ready` wait until the servers work, give the workload more time, or use fewer faults";
    return { code: "not-answered", reason: `${share} succeeded, so the runs show too little; ${advice}` };
  }
  const untested = whyUpgradeUntested(scenario, totals);
  if (untested !== undefined) return { code: "not-answered", reason: untested };
  const unchecked = uncheckedOf(prepared, totals);
  if (unchecked !== undefined) return { code: "nothing-checked", reason: unchecked };
  return excludedCrashes(prepared, totals) ?? ineffectiveFaults(prepared, totals);
}

/** Exclusions remove crashes from the plans, so they are not counted as planned. */
function excludedCrashes(prepared: Prepared, { effects }: CampaignTotals): Pick<Campaign, "code" | "reason"> | undefined {
  const crashes = prepared.scenario.faults.filter(({ fault }) => isCrash(prepared.faults.get(fault)?.traits ?? {}));
  const tolerated = crashes.filter(({ isOptional }) => isOptional === true).map(({ fault }) => fault);
  if (tolerated.length === 0 || !isExcludedEverywhere(prepared, tolerated)) return undefined;
  // A crash that names its server overrides the exclusion.
  if (crashes.some(({ id }) => (effects.get(id)?.effective ?? 0) > 0)) return undefined;
  const advice = "let a server get `kill` faults, or write `supports` without persistence";
  return {
    code: "no-effect",
    reason: `every server is excluded from crashes: the campaign shows nothing about persistence; ${advice}`,
  };
}

/** Why the faults prove too little: one that the scenario lists, or all of a kind, had no effect. */
function ineffectiveFaults(prepared: Prepared, totals: CampaignTotals): Pick<Campaign, "code" | "reason"> | undefined {
  const { scenario } = prepared;
  // Such a strategy puts other faults in the place of those that recur.
  const replaced = replacesFaults(strategyOf(scenario));
  const optional = new Set(scenario.faults.flatMap(({ id, isOptional }) => (isOptional === true ? id : [])));
  if (optional.size > 0 && [...optional].every((id) => totals.effects.get(id)?.effective === 0))
    return { code: "no-effect", reason: "none of the tolerated faults had an effect: the campaign shows nothing about them" };
  const crashes = scenario.faults.filter(({ fault, isOptional }) => isOptional && prepared.faults.get(fault)?.traits?.stopsNode);
  const ofCrashes = crashes.flatMap(({ id }) => totals.effects.get(id) ?? []);
  const plannedCrashes = ofCrashes.reduce((sum, { planned }) => sum + planned, 0);
  if (totals.runs > 1 && plannedCrashes > 1 && ofCrashes.every(({ effective }) => effective === 0))
    return {
      code: "no-effect",
      reason: `none of ${plannedCrashes} planned crashes had an effect: the campaign shows nothing about restarts`,
    };
  const { accepted, refused = 0, open = 0 } = totals.metrics.metrics().membership ?? {};
  if (optional.size > 0 && accepted === 0 && refused + open >= manyRefusals) {
    const reason = `all ${refused + open} membership changes were refused${open === 0 ? "" : " or never confirmed"}: the campaign shows nothing about them; if the members are fixed, write \`supports\` without membership`;
    return { code: "no-effect", reason };
  }
  for (const [id, { planned, effective }] of totals.effects) {
    if (optional.has(id)) continue;
    if (effective > 0 || (replaced && scenario.faults.some((item) => item.id === id && "every" in item.when))) continue;
    const item = scenario.faults.find((one) => one.id === id);
    const hint =
      missedMoment(item?.when) ||
      (planned > 0 && item !== undefined ? whyNoEffect(prepared, item, totals) || whatCounts(prepared, item) : "");
    const why =
      planned === 0 ? "was never planned" : `was planned ${planned === 1 ? "once" : `${planned} times`}, but never had an effect`;
    const more = planned === 0 && totals.runs < fewRuns ? "; try more runs, as each run generates different times" : "";
    return { code: "no-effect", reason: `the fault ${id} ${why}: the campaign shows nothing about it${hint}${more}` };
  }
  return undefined;
}

/** A Linux server that serves a smaller share of its operations is hardly tested. `require.answered` replaces this limit. */
const minSuccessPpm = 50_000;
/** The same for all planned operations, since a server that hangs gets few of them. */
const minPlannedSuccessPpm = 20_000;

/** In so few runs a repeated fault may not have had its turn. */
const fewRuns = 10;

/** A few refusals may be chance, as a new leader often refuses for a moment. */
const manyRefusals = 20;

/** What the runs lacked for a fault to have an effect, if that is known. */
function whyNoEffect({ faults }: Prepared, { fault, item }: FaultItem, totals: CampaignTotals): string {
  const { changesMembers, isolatesNode, delaysGoroutines } = faults.get(fault)?.traits ?? {};
  if (delaysGoroutines === true && "threads" in Object(item))
    return "; none of its `threads` made a system call meanwhile. SEEDQUAKE_STRACE shows the names of threads";
  if (fault === "delay-thread" && "lines" in Object(item))
    return "; none of its `lines` ran meanwhile. A source line needs a lock or an atomic, and debug information";
  if (delaysGoroutines === true)
    return "lines" in Object(item)
      ? "; none of its `lines` ran a lock, a channel operation, an atomic or a server's system call meanwhile. Check their numbers, and write each path from the root of its Go module"
      : "; none of the lines that it chose ran meanwhile";
  const { membership, traffic } = totals.metrics.metrics();
  if (changesMembers === true && membership !== undefined && membership.refused + membership.open > 0)
    return `; none of its changes was accepted (of all changes, ${membership.refused} were refused, and ${membership.open} had no known outcome)`;
  if (traffic?.serverMessages === 0)
    return "; the nodes sent each other no messages, so no fault of the network between them can have one";
  return isolatesNode === true && traffic !== undefined
    ? "; the nodes that it separated sent each other no messages meanwhile"
    : "";
}

/** The item of the scenario that a fault is, and what would have been its effect. */
function whatCounts({ faults }: Prepared, { fault, item, line }: FaultItem): string {
  const target: unknown = Object(item)[fault];
  const written = typeof target === "string" ? `${fault}: ${target}` : fault;
  const effect = faults.get(fault)?.effect;
  return effect === undefined ? "" : `; it is \`${written}\` in line ${line}, and counts only if ${effect}`;
}

/** The moment that a fault waits for, as it may never have come. */
function missedMoment(when: When | undefined): string {
  if (when === undefined || !("moment" in when)) return "";
  const { what, name } = when.moment;
  return `; it waits for { ${what}: ${name ?? "any"} }, and \`seedquake points\` lists the available moments`;
}

const noChecks = (workload: string): string =>
  `there is no invariant to check, and the workload ${workload} has no model to judge histories by`;

/** A warning that nothing judges the responses. The scenario of a protocol will end as `nothing-checked`, while that of an app can pass. */
export function uncheckedWarning({ scenario, protocol, world, invariants, checkers, workload }: Prepared): string | undefined {
  const isSearch = scenario.expect.kind === "valid" && scenario.explicit === undefined && scenario.regression !== true;
  // All Linux servers get the check of the exit status, in case they are programs that end.
  const chosen = checkers.filter((checker) => checker !== exitStatusChecker || workload.runsToEnd === true);
  // The invariants that come with a hosted system, such as `starts`, judge no response.
  const judging = invariants.filter((invariant) => !world.policy.hasProcesses || !protocol.invariants.includes(invariant));
  if (!isSearch || judging.length + chosen.length + scenario.limits.length > 0) return undefined;
  const consequence = "so only an error or a missing response can fail a run";
  const omitted = checkersOf(workload).find(({ onRequest }) => onRequest !== true);
  if (omitted !== undefined) return `no check judges the responses, ${consequence}. Add ${omitted.name} to \`check\``;
  const advice = world.policy.hasProcesses
    ? "Use a workload with a model, or add `invariants`"
    : "Add `invariants`; --suggest proposes some";
  return `${noChecks(workload.name)}, ${consequence}. ${advice}`;
}

/** That nothing was checked, or that a check which the scenario names observed nothing. */
function uncheckedOf(prepared: Prepared, totals: CampaignTotals): string | undefined {
  const { scenario, invariants, checkers, workload } = prepared;
  const unmet = checkers.find(({ name, needs }) => needs !== undefined && totals.silent.some(({ check }) => check === name));
  if (unmet !== undefined)
    return `the check "${unmet.name}" needs ${unmet.needs!.what}, and there was none in ${countOf(totals.runs, "run")}; ${unmet.needs!.otherwise ?? "a system that stores nothing would pass"}`;
  const facts = [...totals.facts].sort();
  const silent = totals.silent.filter((check) => !holdsBySilence(prepared, check, facts));
  const named = silent.filter(({ check }) => isPromised(scenario, check) || scenario.check.includes(check));
  const [first] = named.length > 0 ? named : silent;
  const nothing = checkers.length === 0 && scenario.limits.length === 0 && silent.length === invariants.length;
  if (named.length === 0 && !nothing) return undefined;
  const runs = countOf(totals.runs, "run");
  if (first === undefined) return `nothing was checked in ${runs}: ${noChecks(workload.name)}`;
  const { check, waitsFor } = first;
  const waits = waitsFor.length === 0 ? "responses to clients" : waitsFor.map((name) => `"${name}"`).join(", ");
  const near = waitsFor.flatMap((name) => closest(name, facts) ?? []);
  const stated =
    facts.length === 0
      ? "the nodes recorded no facts"
      : near.length > 0
        ? `did you mean "${near[0]}"? The nodes recorded ${facts.join(", ")}`
        : `the nodes recorded ${facts.join(", ")}`;
  const never = near.length > 0 ? "" : "; if a correct system may never do that, give the invariant `never: true`";
  const others = silent.length > 1 && named.length === 0 ? `, and neither did the other ${silent.length - 1}` : "";
  return `the check "${check}" observed nothing in ${runs}${others}: it waits for ${waits}; ${stated}${never}`;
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

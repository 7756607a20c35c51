/** The rules on whether the goals, alerts, checks and limits of a scenario have seen anything. */

import { unprovenSentence } from "../../alerts/monitoring/scores.ts";
import { type Disruption, isDisruptionName, samplesOf } from "../../check/servers/disruptions.ts";
import { exitStatus as exitStatusChecker } from "../../check/servers/exit-status.ts";
import type { Observation } from "../../observations/observation.ts";
import { describeNeeds } from "../../planner/servers/profiles/index.ts";
import { standardDisruptions } from "../../planner/servers/reactive/disruptions/list.ts";
import { appliesTo, disruptionFigures } from "../../run/metrics/figures.ts";
import { isScenarioInvariant, type Prepared } from "../../run/prepared.ts";
import { isOfDisruptions, limitName } from "../../scenario/index.ts";
import { countOf } from "../../text/count.ts";
import { Secrets } from "../../text/secrets.ts";
import { closest } from "../../text/suggest.ts";
import { checkersOf } from "../../workloads/checkers.ts";
import type { Limit } from "../../worlds/scenario.ts";
import { holdsBySilence } from "../never.ts";
import type { CampaignTotals } from "../totals.ts";
import type { Rule } from "./rule.ts";

export const missedGoals: Rule = ({ scenario, world }, totals) => {
  // The message of an assertion is counted with its secrets masked.
  const secrets = new Secrets(world.secrets ?? [], { names: world.publicNames });
  const missed = scenario.reach.filter((goal) => !totals.goals.get(goal) && !totals.goals.get(secrets.mask(goal)));
  if (missed.length === 0) return undefined;
  const goals = `${missed.length === 1 ? "goal" : "goals"} ${missed.map((goal) => `"${goal}"`).join(" and ")}`;
  const near = closest(missed[0]!, Object.keys(totals.metrics.metrics().assertions ?? {}));
  const hint = near === undefined || near === missed[0] ? "" : `; did you mean "${near}"?`;
  const reason = `${countOf(totals.runs, "run")} never reached the ${goals}, which the scenario lists under "reach"${hint}`;
  const subjects = missed.map((goal) => secrets.mask(goal));
  if (scenario.regression === true) return { code: "stale", reason: `stale: ${reason}`, subjects };
  return { code: "goal-not-reached", reason, subjects };
};

export const unprovenAlerts: Rule = ({ scenario }, { alerts }) => {
  const reason = unprovenSentence(alerts, scenario.observe);
  return reason === undefined ? undefined : { code: "alert-unproven", reason };
};

export const silentChecks: Rule = (prepared, totals) => {
  const reason = uncheckedOf(prepared, totals);
  return reason === undefined ? undefined : { code: "nothing-checked", reason };
};

/** A limit on the standard disruptions lacks the value of a row. */
export const unmeasuredLimits: Rule = ({ scenario }, totals) => {
  for (const limit of scenario.limits.filter(isOfDisruptions)) {
    const table = totals.metrics.search?.disruptions ?? [];
    const rows = table.filter(({ name }) => appliesTo(limit, name));
    const prefix = `the limit ${limitName(limit)} has no value`;
    const isTested = (entry: string): boolean =>
      rows.some((row) => appliesTo({ rows: [entry] }, row.name) && (hasValue(row, limit) || isRequired(row, totals)));
    const absent = table.length > 0 ? limit.rows?.find((entry) => !isTested(entry)) : undefined;
    if (absent !== undefined)
      return { code: "nothing-checked", reason: `${prefix} for ${absent}, because ${whyAbsent(absent, rows)}` };
    if (!rows.some((row) => hasValue(row, limit)))
      return { code: "nothing-checked", reason: `${prefix} for any row, because ${whyUnmeasured(rows, table)}` };
    const [first, ...others] = rows.filter((row) => !hasValue(row, limit) && isRequired(row, totals));
    if (first === undefined) continue;
    const why = first.resumption.kind === "untested" ? first.resumption.reason : "its lost writes could not be counted";
    const more = others.length === 0 ? "" : `, nor for ${countOf(others.length, "other row")}`;
    const advice = first.seed === undefined ? "make more runs, without --bail" : "remove that cause, or the limit";
    return { code: "nothing-checked", reason: `${prefix} for the row "${first.label}" (${why})${more}; ${advice}` };
  }
  return undefined;
};

/** The table is the test of a service, so it must have a figure. */
export const untestedTable: Rule = ({ scenario }, { metrics }) => {
  const rows = (metrics.search?.disruptions ?? []).filter(({ seed }) => seed !== undefined);
  const reasons = rows.flatMap(({ resumption }) => (resumption.kind === "untested" ? resumption.reason : []));
  if (scenario.services === undefined || rows.length === 0 || reasons.length < rows.length) return undefined;
  return { code: "nothing-checked", reason: `no disruption of a service could be tested: ${reasons[0]}` };
};

/** `entry`: a service or a row that a limit lists. */
function whyAbsent(entry: string, rows: readonly Disruption[]): string {
  const row = rows.find(({ name }) => appliesTo({ rows: [entry] }, name));
  if (row?.resumption.kind !== "untested") return "the table has no such row; check `supports` and `unharmed`";
  return `the row "${row.label}" does not apply (${row.resumption.reason}); remove that entry`;
}

function hasValue(row: Disruption, limit: Limit): boolean {
  return disruptionFigures([row]).some(({ figure }) => figure === limit.figure);
}

/** Whether a limit needs a value of this row, which has none. */
function isRequired(row: Disruption, { metrics }: CampaignTotals): boolean {
  if (row.resumption.kind !== "untested") {
    // Its losses are among those that the limit has judged for the run as a whole.
    const seeds = samplesOf(row).map(({ seed }) => seed);
    const ofRun = metrics.search!.disruptions!.flatMap(samplesOf).filter(({ seed }) => seeds.includes(seed));
    const isCounted = row.writes !== undefined || ofRun.some(({ uncountedLosses }) => uncountedLosses !== undefined);
    return !isCounted;
  }
  const operation = isDisruptionName(row.name) ? standardDisruptions[row.name].operation : undefined;
  const isUnavailable = operation !== undefined && metrics.metrics().unavailableMaintenance?.[operation] !== undefined;
  return row.omission !== "inapplicable" && !isUnavailable;
}

/** `ofLimit`: the rows of `table` that the limit judges. */
function whyUnmeasured(ofLimit: readonly Disruption[], table: readonly Disruption[]): string {
  const wasRun = ({ seed }: Disruption): boolean => seed !== undefined;
  const rows = ofLimit.filter(wasRun);
  if (rows.length === 0 && table.some(wasRun)) return "no run has had one of its rows; make more runs, without --bail";
  if (rows.length === 0)
    return `no run had a standard disruption; use the default strategy. They also need ${describeNeeds("disruptions")}`;
  if (rows.every(({ resumption }) => resumption.kind === "untested"))
    return "no standard disruption could be tested; remove the cause that their table gives, or the limit";
  if (rows[0]!.service !== undefined) return "no lost writes could be counted; correct `read`, or remove the limit";
  return "no lost writes could be counted; use a workload that reads all its writes at the end, such as `records`, or remove the limit";
}

const noChecks = (workload: string): string =>
  `there is no invariant to check, and the workload ${workload} has no model to judge histories by`;

/** Where nothing at all was checked, `silentChecks` says so. */
export function uncheckedResponses(prepared: Prepared, totals: CampaignTotals): Observation[] {
  const why = uncheckedOf(prepared, totals) === undefined ? whyUnchecked(prepared) : undefined;
  return why === undefined ? [] : [{ code: "responses-not-checked", text: `the responses, because ${why}` }];
}

/** Says that nothing judges the responses, if that is so. It is known before the first run. */
export function whyUnchecked({ scenario, protocol, world, invariants, checkers, workload }: Prepared): string | undefined {
  // The pass of a service says instead that lost writes were not tested. With `observe`, the alerts are what is judged.
  if (scenario.services !== undefined || scenario.observe !== undefined) return undefined;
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
  const named = silent.filter(({ check }) => isScenarioInvariant(scenario, check) || scenario.check.includes(check));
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
  const lacksFacts = facts.length === 0 && prepared.world.runs === "program";
  const how = `; a program records one by printing a line such as \`seedquake-fact leader {"term": 3}\` to standard error`;
  const never = lacksFacts
    ? how
    : near.length > 0
      ? ""
      : "; if a correct system may never do that, give the invariant `never: true`";
  const others = silent.length > 1 && named.length === 0 ? `, and neither did the other ${silent.length - 1}` : "";
  return `the check "${check}" observed nothing in ${runs}${others}: it waits for ${waits}; ${stated}${never}`;
}

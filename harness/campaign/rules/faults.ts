/** The rules on whether the faults of a scenario have had an effect. */

import { isCrash } from "../../faults/fault.ts";
import { replacesFaults } from "../../planner/index.ts";
import { describeNeeds, isProfile } from "../../planner/servers/profiles/index.ts";
import { listedWords } from "../../run/failure/points.ts";
import type { Prepared } from "../../run/prepared.ts";
import { strategyOf } from "../../run/seeds.ts";
import type { FaultItem, When } from "../../worlds/scenario.ts";
import { isExcludedEverywhere } from "../../worlds/servers/exclusions.ts";
import type { CampaignTotals } from "../totals.ts";
import type { Rule } from "./rule.ts";

/** In so few runs a repeated fault may not have had its turn. */
const fewRuns = 10;

/** A few refusals may be chance, as a new leader often refuses for a moment. */
const manyRefusals = 20;

export const missingProfile: Rule = ({ scenario }, { metrics }) => {
  const strategy = strategyOf(scenario);
  if (!isProfile(strategy) || metrics.search?.profiles[strategy] !== undefined) return undefined;
  const reason = `no run had the profile ${strategy}, which needs ${strategy === "reactive" ? "a simulation" : "simulated Linux servers"}, ${describeNeeds(strategy)}`;
  return { code: "no-effect", reason };
};

/** Exclusions remove crashes from the plans, so they are not counted as planned. */
export const excludedCrashes: Rule = (prepared, { effects }) => {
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
};

/** No fault of `tolerated` had an effect, or none of its crashes. */
export const ineffectiveTolerated: Rule = ({ scenario, faults, workload }, { effects, runs }) => {
  const optional = scenario.faults.filter(({ isOptional }) => isOptional === true);
  if (optional.length > 0 && optional.every(({ id }) => effects.get(id)?.effective === 0)) {
    const advice = runs === 1 && workload.beginsWithoutFaults === true ? "; seed 1 has no faults, so make more runs" : "";
    const reason = `none of the tolerated faults had an effect: the campaign shows nothing about them${advice}`;
    return { code: "no-effect", reason };
  }
  const crashes = optional.filter(({ fault }) => faults.get(fault)?.traits?.stopsNode).flatMap(({ id }) => effects.get(id) ?? []);
  const planned = crashes.reduce((sum, crash) => sum + crash.planned, 0);
  if (runs <= 1 || planned <= 1 || crashes.some(({ effective }) => effective > 0)) return undefined;
  const reason = `none of ${planned} planned crashes had an effect: the campaign shows nothing about restarts`;
  return { code: "no-effect", reason };
};

export const refusedChanges: Rule = ({ scenario }, { metrics }) => {
  if (!scenario.faults.some(({ isOptional }) => isOptional === true)) return undefined;
  const { accepted, refused = 0, open = 0 } = metrics.metrics().membership ?? {};
  if (accepted !== 0 || refused + open < manyRefusals) return undefined;
  const reason = `all ${refused + open} membership changes were refused${open === 0 ? "" : " or never confirmed"}: the campaign shows nothing about them; if the members are fixed, write \`supports\` without membership`;
  return { code: "no-effect", reason };
};

/** A fault that the scenario lists had no effect. */
export const ineffectiveFault: Rule = (prepared, totals) => {
  const { scenario } = prepared;
  // Such a strategy puts other faults in the place of those that recur.
  const replaced = replacesFaults(strategyOf(scenario));
  const reasons = new Map<string, string>();
  for (const [id, { planned, effective }] of totals.effects) {
    const item = scenario.faults.find((one) => one.id === id);
    if (effective > 0 || item?.isOptional === true || (replaced && item !== undefined && "every" in item.when)) continue;
    const hint =
      missedMoment(item?.when) ||
      (planned > 0 && item !== undefined ? whyNoEffect(prepared, item, totals) || whatCounts(prepared, item) : "");
    const why =
      planned === 0 ? "was never planned" : `was planned ${planned === 1 ? "once" : `${planned} times`}, but never had an effect`;
    const more = planned === 0 && totals.runs < fewRuns ? "; try more runs, as each run generates different times" : "";
    reasons.set(id, `the fault ${id} ${why}: the campaign shows nothing about it${hint}${more}`);
  }
  const [reason] = reasons.values();
  return reason === undefined ? undefined : { code: "no-effect", reason, subjects: [...reasons.keys()] };
};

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
  const advice = listedWords.includes(what) ? ", and `seedquake points` lists the available moments" : "";
  return `; it waits for { ${what}: ${name ?? "any"} }${advice}`;
}

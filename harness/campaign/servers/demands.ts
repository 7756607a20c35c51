/** Finds what a scenario demands of apps and servers, and no run has tested. Each text continues "not tested: ". */

import { isHostFailure, type RowName, rebootRow } from "../../check/servers/disruptions.ts";
import type { Observation } from "../../observations/observation.ts";
import type { Prepared } from "../../run/prepared.ts";
import { listedLines } from "../../run/servers/metrics/delay-sites.ts";
import type { SearchFigures } from "../../run/servers/metrics/search.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import type { Campaign } from "../campaign.ts";
import { claimNotTested } from "../claims.ts";
import type { Ending } from "../rules/rule.ts";
import type { CampaignTotals } from "../totals.ts";
import { untestedFailover } from "./failover-claim.ts";
import { expectsTable, missingTable } from "./service-notes.ts";

export function serverDemands(prepared: Prepared, totals: CampaignTotals, { baseSeed = 1 }: Ending): Observation[] {
  const { scenario } = prepared;
  if (scenario.explicit !== undefined) return [];
  const metrics = totals.metrics.metrics();
  // No number of later seeds can test the table, so a campaign that continues a search is not asked to.
  const ofTable = untestedRows(scenario, metrics.search).map(
    (one): Observation => (baseSeed === 1 ? one : { code: "needs-first-seeds", text: one.text }),
  );
  return [
    ...ofTable,
    ...failoverClaim(scenario, totals),
    ...maintenanceClaim(prepared, metrics),
    ...missedDelays(prepared, metrics),
    ...stepsWithoutFaults(metrics),
  ];
}

function stepsWithoutFaults({ stepFaults = [] }: Campaign["metrics"]): Observation[] {
  return stepFaults
    .filter(({ runs }) => Object.values(runs).every((count) => count === 0))
    .map(({ step, runs }) => {
      const advice = Object.keys(runs).length > 0 ? "more runs may be needed" : "`doesNotTolerate` excludes all that apply to it";
      return { code: "step-without-fault", place: step, text: `the step "${step}", because no fault has struck it; ${advice}` };
    });
}

function untestedRows(scenario: Scenario, search: SearchFigures | undefined): Observation[] {
  const { disruptions = [] } = search ?? {};
  const claim = (name: string, isOwnRow: (row: RowName) => boolean): Observation[] => {
    const rows = disruptions.filter((row) => isOwnRow(row.name));
    if (!scenario.supports?.includes(name) || rows.some(({ resumption }) => resumption.kind !== "untested")) return [];
    const { seed, resumption } = rows.find((row) => row.seed !== undefined) ?? rows[0] ?? {};
    let why = "it needs the table of `faults: [tolerated]`";
    if (resumption?.kind === "untested")
      why = seed === undefined ? "no run had one of its rows; more runs are needed" : resumption.reason;
    return [claimNotTested(name, `\`supports: [${name}]\`, because ${why}`)];
  };
  const isMissing = expectsTable(scenario) && disruptions.length === 0;
  return [
    ...(isMissing ? [{ code: "disruptions-not-tested", text: missingTable } as const] : []),
    ...claim("host-failure", isHostFailure),
    ...claim("reboot", (row) => row === rebootRow.name),
  ];
}

function failoverClaim(scenario: Scenario, { metrics: { search }, effects }: CampaignTotals): Observation[] {
  if (scenario.toleratesFailover !== true) return [];
  // Only a search counts the losses. Without one, the fault `gone` is the only way to lose a server.
  const hasLoss = scenario.faults.some(({ fault, id }) => fault === "gone" && (effects.get(id)?.effective ?? 0) > 0);
  const figures = search ?? { profiles: {}, longestOutageUs: 0, steps: { ran: [], crashed: [] }, losses: Number(hasLoss) };
  const text = untestedFailover(scenario, figures);
  return text === undefined ? [] : [claimNotTested("failover", text)];
}

function maintenanceClaim({ scenario, protocol }: Prepared, metrics: Campaign["metrics"]): Observation[] {
  const { maintenance = [] } = protocol;
  const { facts = {}, unavailableMaintenance = {} } = metrics;
  if (scenario.toleratesMaintenance !== true || maintenance.some((name) => (facts[name] ?? 0) > 0)) return [];
  const why = maintenance.every((name) => name in unavailableMaintenance)
    ? "no maintenance operation is available; make one available, or remove the entry"
    : "no maintenance operation has succeeded; more runs may be needed";
  return [claimNotTested("maintenance", `\`supports: [maintenance]\`, because ${why}`)];
}

const threadAdvice =
  "each of `lines` needs a lock or an atomic that runs while its fault lasts, and each of `threads` a system call. SEEDQUAKE_STRACE shows the names of threads";

const goroutineAdvice =
  "each of `lines` needs a lock, a channel operation, an atomic or a server's system call that runs while its fault lasts";

function missedDelays({ scenario, world }: Prepared, { delaySites }: Campaign["metrics"]): Observation[] {
  if (delaySites === undefined) return [];
  const hasThreads = (world.executableRoles ?? []).length > 0;
  return listedLines(scenario)
    .filter((entry) => !delaySites.listed?.includes(entry))
    .map((place) => ({
      code: "delay-not-reached",
      place,
      text: hasThreads
        ? `a listed line or thread, because no delay has matched ${place}; ${threadAdvice}`
        : `a listed line, because no goroutine was delayed at ${place}; ${goroutineAdvice}`,
    }));
}

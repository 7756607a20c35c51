/** What the runs of a scenario with `old` show about the upgrade as a whole. */

import { mixedGoal } from "../../sim/model/rollout.ts";
import { countOf } from "../../text/count.ts";
import { notTested } from "../../text/notes.ts";
import { formatUs } from "../../text/units.ts";
import type { Scenario } from "../../worlds/scenario.ts";
import { possibleMixtures, versionedServers } from "../../worlds/upgrades/mixtures.ts";
import type { CampaignTotals } from "../totals.ts";

/** Why the runs say nothing about the upgrade, if that is so. */
export function whyUpgradeUntested({ old, faults, servers }: Scenario, { goals, runs }: CampaignTotals): string | undefined {
  if (old === undefined || (goals.get(mixedGoal) ?? 0) > 0) return undefined;
  // A scenario that only migrates has nothing to do on a branch without a migration, which a note says.
  const targets = faults.flatMap(({ fault, item }): string[] => (fault === "upgrade" ? [Object(item).upgrade].flat() : []));
  if (targets.every((node) => old.services.includes(node) && !old.migrated.includes(node))) return undefined;
  // The same holds where no pod is to be replaced.
  const named = servers.filter(({ id, role }) => targets.includes(id) || targets.includes(role));
  const isLeft = ({ id }: { readonly id: string }): boolean => [old.unchanged, old.kept].some((nodes) => nodes?.includes(id));
  if ((named.length > 0 && !targets.includes("all") ? named : servers).every(isLeft)) return undefined;
  return `no operation succeeded while the versions were mixed, in ${countOf(runs, "run")}; start the upgrade earlier, lengthen its "pace", or add operations`;
}

export function upgradeNotes(scenario: Scenario, { goals, runs, counts, figures, mixtures }: CampaignTotals): string[] {
  const { old } = scenario;
  if (old === undefined) return [];
  const untested = counts.valid === runs ? runs - (goals.get(mixedGoal) ?? 0) : 0;
  const { blocked = 0 } = figures.figures();
  return [
    ...old.notes,
    ...(untested > 0 && untested < runs
      ? [notTested(`the upgrade in ${untested} of ${runs} runs, because no operation succeeded while the versions were mixed`)]
      : []),
    ...(counts.valid === runs && scenario.explicit === undefined ? missedMixtures(scenario, mixtures) : []),
    ...(blocked > 0 ? [`a migration blocked a statement for up to ${formatUs(blocked)}`] : []),
  ];
}

const maxListed = 6;

/** No note for a scenario that only migrates a database. */
function missedMixtures(scenario: Scenario, ran: ReadonlySet<string>): string[] {
  if (ran.size === 0) return [];
  const upgrades = scenario.faults.filter(({ fault }) => fault === "upgrade" || fault === "downgrade");
  const sparesComplete = upgrades.every(({ item }) => Object(item).rollback === "unfinished");
  const missed = possibleMixtures(scenario, !sparesComplete).filter((mixture) => !ran.has(mixture));
  const more = missed.length > maxListed ? [`and ${missed.length - maxListed} more`] : [];
  // `any` always leaves one server upgraded, so a single server needs `true`.
  const rollback = versionedServers(scenario).length > 1 ? "any" : "true";
  return [
    ...(sparesComplete
      ? [
          notTested(
            `a rollback after a complete upgrade; add \`{ upgrade: all, rollback: ${rollback} }\` to \`faults\` if your system allows it`,
          ),
        ]
      : []),
    ...(missed.length === 0 ? [] : [notTested(`the new version on ${[...missed.slice(0, maxListed), ...more].join("; ")}`)]),
  ];
}

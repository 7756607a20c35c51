/** Runs of a scenario with `old` in which every node keeps one version. They show whether a failure is due to the upgrade. */

import type { Finding } from "../check/checkers/checker.ts";
import type { Recording } from "../check/checkers/recording.ts";
import type { Reruns, Script, UpgradeReruns } from "../check/checkers/reruns.ts";
import { defaultExercisedPpm } from "../check/coverage.ts";
import type { Options as UpgradeOptions } from "../faults/upgrade.ts";
import type { Version } from "../sim/model/rollout.ts";
import { scriptDriver } from "../worlds/drivers/script.ts";
import { askedRole, type Plan, type Scenario } from "../worlds/scenario.ts";
import type { DriverFactory } from "../worlds/world.ts";
import type { Prepared } from "./prepared.ts";

/** The same scenario, in which an upgrade restarts the nodes without changing them. */
export function withOnly(prepared: Prepared, only: Version): Prepared {
  return { ...prepared, scenario: { ...prepared.scenario, old: { ...prepared.scenario.old!, only } } };
}

/** If the run went wrong and one of the versions does not even start by itself, that replaces the run's finding. */
export function unlessUnstartable(finding: Finding, { upgrade }: Reruns): Finding {
  if (finding.verdict === "valid" || upgrade === undefined) return finding;
  const starts = (["old", "new"] as const).map((version) => ({ version, ...startOf(upgrade.alone(version)) }));
  // Some apps never listen, so that counts only if the other version does.
  const failed = starts.find(({ error, listens }) => error !== undefined || (!listens && starts.some((other) => other.listens)));
  if (failed === undefined) return finding;
  const sentence = `the ${failed.version} version does not start by itself: ${failed.error ?? "it does not listen on any port"}`;
  return { verdict: "unknown", code: "old-version", sentence };
}

function startOf(alone: Reruns): { readonly error: string | undefined; readonly listens: boolean } {
  return alone.keep("start", () => {
    let listens = false;
    const idle: Script = (run) => {
      listens = run.awaitServers("all").length > 0;
      run.wait(100_000);
      return [];
    };
    return { error: alone.calm(idle, { seed: 1 }).stop?.sentence, listens };
  });
}

/** Whether a server got the new version before every database was migrated. */
export function precedesMigration({ scenario: { old } }: Prepared, { versionChanges = [] }: Recording): boolean {
  return old !== undefined && versionChanges.slice(0, old.migrated.length).some(({ node }) => !old.migrated.includes(node));
}

/** A plan has requests for at most this many steps of its rollouts, and for the state after the last. */
const maxSteps = 10;

/** How often a fault takes the servers through a change of version. One that recurs counts as an upgrade and a rollback. */
function countRollouts({ item, when }: Scenario["faults"][number]): number {
  const { rollback, again } = (item ?? {}) as UpgradeOptions;
  let rollouts = 1;
  if (rollback || "every" in when) rollouts++;
  if (again) rollouts++;
  return rollouts;
}

/** `plan`: that of the run which is judged. `record` and `rerunsOf` make the runs. */
export function upgradeReruns(
  prepared: Prepared,
  plan: Plan,
  record: (prepared: Prepared, seed: number, options: { readonly plan: Plan; readonly driver: DriverFactory }) => Recording,
  rerunsOf: (prepared: Prepared) => Reruns,
): UpgradeReruns {
  const { scenario, faults } = prepared;
  const { servers, policy, old, require } = scenario;
  const changesVersion = ({ fault }: { readonly fault: string }): boolean => faults.get(fault)?.traits?.changesVersion === true;
  const passes = scenario.faults.filter(changesVersion).reduce((sum, fault) => sum + countRollouts(fault), 0);
  return {
    isAlone: old!.only !== undefined,
    steps: Math.min(maxSteps, old!.migrated.length + passes * (servers.length - old!.services.length)),
    servers: servers.filter(({ role }) => role === askedRole({ servers, policy })).length,
    exercisedPpm: require.exercisedPpm ?? defaultExercisedPpm,
    alone: (version) => rerunsOf(withOnly(prepared, version)),
    runAlone(version, script, seed) {
      const restarts = { ...plan, faults: plan.faults.filter(changesVersion) };
      const { from: _, fewest: __, ...own } = withOnly(prepared, version).scenario;
      const alone = { ...prepared, invariants: [], scenario: { ...own, explicit: { seed, plan: restarts } } };
      return record(alone, seed, { plan: restarts, driver: scriptDriver(script) });
    },
  };
}

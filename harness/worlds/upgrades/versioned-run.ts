/** What a run with two versions adds to an ordinary one: the heal waits for the rollouts, and the recording shows the versions. */

import type { RecordedOperation, Recording } from "../../check/checkers/recording.ts";
import type { Script, ScriptedRun } from "../../check/checkers/reruns.ts";
import type { Cluster } from "../../sim/index.ts";
import { mixedGoal } from "../../sim/model/rollout.ts";
import type { Plan, Scenario } from "../scenario.ts";
import type { Setup } from "../world.ts";
import { mixturesOf, versionedServers } from "./mixtures.ts";
import { type Deployment, Rollouts, type VersionChange } from "./rollouts.ts";

const stepUs = 1_000;

/** Gives the cluster its versions. Undefined for a scenario without `old`. */
export function attachRollouts(
  { scenario, faults, protocol }: Setup,
  plan: Plan,
  cluster: Cluster,
  deployment?: Deployment,
): Rollouts | undefined {
  if (scenario.old === undefined) return undefined;
  const others = plan.faults.filter(({ fault }) => !faults.get(fault)?.ordinary && !faults.get(fault)?.traits?.changesVersion);
  const hasOtherFaults = (): boolean => others.some(({ id }) => cluster.firstEffectsUs.has(id));
  const containers = [...(protocol.world?.containers ?? [])];
  const rollouts = new Rollouts(cluster, scenario.old, deployment, hasOtherFaults, {
    longestWaitUs: Math.max(0, ...containers.map(([, one]) => one.longestStopUs + (one.minReadyUs ?? 0))),
    slowStarters: containers.flatMap(([node, { isReplacedAtStop }]) => (isReplacedAtStop ? node : [])),
  });
  cluster.versions = rollouts;
  return rollouts;
}

/** Runs until no rollout is in progress. Each of their steps has a timeout. */
export function finishRollouts(rollouts: Rollouts, cluster: Cluster): void {
  while (rollouts.isBusy && cluster.stop === undefined) cluster.runUntil(cluster.nowUs + 10 * stepUs);
}

/** The script with a run that lets it pace the rollouts. `heal` is called when it awaits the heal. */
export function pacing(script: Script, rollouts: Rollouts, healAtUs: number, heal: () => void): Script {
  return (run) => {
    const awaitStage = (stage: number): boolean => {
      rollouts.maxStage = stage;
      while (rollouts.stage < stage && (rollouts.isBusy || run.nowUs < healAtUs)) run.wait(stepUs);
      return rollouts.stage >= stage;
    };
    const awaitHeal = (): void => {
      awaitStage(Number.POSITIVE_INFINITY);
      heal();
    };
    return script(Object.assign(Object.create(run) as ScriptedRun, { awaitStage, awaitHeal }));
  };
}

/** Adds the version to each start in the trace, and the goal that says whether the upgrade was tested. */
export function withVersions(recording: Recording, scenario: Scenario, rollouts: Rollouts | undefined): Recording {
  if (rollouts === undefined) return recording;
  const { changes } = rollouts;
  const { migrated, only } = scenario.old!;
  const programs = versionedServers(scenario).map(({ id }) => id);
  const trace = recording.trace.map((record) => {
    if ((record.kind !== "start" && record.kind !== "restart") || !programs.includes(record.node)) return record;
    return { ...record, version: only ?? changes.findLast(({ node, n }) => node === record.node && n < record.n)?.to ?? "old" };
  });
  const isTested = succeededWhileMixed(recording.history, changes, programs.length + migrated.length);
  return {
    ...recording,
    trace,
    versionChanges: changes,
    mixtures: mixturesOf(scenario, changes),
    goals: new Set([...(recording.goals ?? []), ...(isTested ? [mixedGoal] : [])]),
  };
}

/** Where all `count` nodes change at once, as a single one does, the versions meet only in the data. Any later operation counts then. */
function succeededWhileMixed(history: readonly RecordedOperation[], changes: readonly VersionChange[], count: number): boolean {
  const isAtOnce = changes.filter(({ stage }) => stage === 1).length === count;
  const upgradedAt = (atUs: number): number =>
    changes.reduce((sum, change) => (change.atUs > atUs ? sum : sum + (change.to === "new" ? 1 : -1)), 0);
  const isMixed = (atUs: number): boolean => upgradedAt(atUs) > 0 && (isAtOnce || upgradedAt(atUs) < count);
  return history.some(
    ({ outcome, output, invokedAtUs, returnedAtUs }) =>
      outcome === "ok" && !(Object(output).status >= 400) && isMixed(invokedAtUs) && isMixed(returnedAtUs),
  );
}

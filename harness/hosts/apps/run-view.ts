/** Shows one run to the platform of its containers. */

import type { NodeId } from "../../protocol.ts";
import type { Cluster } from "../../sim/index.ts";
import type { RunChoices } from "../../worlds/scenario.ts";
import { startOf } from "../../worlds/servers/first-start.ts";
import type { Setup } from "../../worlds/world.ts";
import type { RunView } from "../containers/common/platform.ts";
import { activity } from "../machine/activity.ts";
import type { Machine } from "../machine/machine.ts";
import type { BundledApp } from "./bundled-app.ts";
import { staysAway } from "./lifetime/servers.ts";

function testsDisks({ scenario, faults }: Setup): boolean {
  return [...scenario.faults, ...(scenario.explicit?.plan.faults ?? [])].some((one) => {
    const { fault } = one;
    const keepsDisk = "params" in one ? one.params["keepsUnsynced"] === true : Object(one.item).unsynced === "kept";
    const { failsCalls, destroysState, stallsSyncs } = faults.get(fault)?.traits ?? {};
    return (fault === "power-cut" && !keepsDisk) || (failsCalls ?? destroysState ?? stallsSyncs) !== undefined;
  });
}

interface ViewedRun {
  readonly setup: Setup;
  readonly cluster: Cluster;
  readonly seed: number;
  readonly choices: RunChoices;
}

export function runViewOf(
  app: BundledApp,
  { setup, cluster, seed, choices }: ViewedRun,
  machineOf: (node: NodeId) => Machine | undefined,
): RunView {
  return {
    testsDisks: testsDisks(setup),
    testsService: setup.scenario.services !== undefined,
    isFirstStart: startOf(setup, seed) === "first",
    checksHealthThroughout: choices.healthChecks === "throughout",
    exchangesAddresses: setup.scenario.toleratesRecreation === true && setup.keepsAddresses !== true,
    keepsAddresses: setup.keepsAddresses === true,
    stacks: app.discovery.stacks,
    nowUs: () => cluster.nowUs,
    isCalm: () => cluster.firstEffectsUs.size === 0,
    hasHealed: () => cluster.healed,
    enqueue(node, work) {
      machineOf(node)?.deferred.push(work);
      cluster.wake(node);
    },
    startSuccessor: (node) => machineOf(node)!.startSuccessor(),
    nodes: cluster,
    hasPower: (node) => cluster.isUp(node),
    isPaused: (node) => cluster.isPaused(node),
    graceEndsUs: (node) => cluster.graceEndsUsOf(node),
    staysAway: (node) => staysAway(cluster, node),
    signalsReadiness: (node) =>
      activity?.assertions.isSetupComplete === true ||
      (app.definition.ready !== undefined && app.platform?.auxiliary.includes(node) === true),
    storePortOf: (node) => setup.healthy?.statuses?.[node]?.port,
    draw: (purpose) => cluster.draw("platform", purpose),
  };
}

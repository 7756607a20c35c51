/** The hooks with which a workload drives its own runs. */

import { defaultEpochMs, wallClockAtStartUs } from "../../sim/index.ts";
import type { DriverContext, RunDriver } from "../../workloads/run-driver.ts";
import { withSettleOf } from "../outages.ts";
import { recordedOperation } from "../recording.ts";
import { askedServers, type Setup, type WorldOptions } from "../world.ts";
import type { DrivenRun } from "./driven-run.ts";
import { runScript } from "./script.ts";

/** Undefined if the workload leaves its runs to the plan. */
export function workloadDriver(setup: Setup, run: DrivenRun, options: WorldOptions): Partial<RunDriver> | undefined {
  const { workload, scenario } = setup;
  const { settings } = scenario.workload;
  if (workload.script !== undefined)
    return { runFaultPhase: () => runScript(setup, run, workload.script!(settings, run.plan.operations)) };
  return workload.driver?.(settings, run.cluster, contextOf(setup, run, options));
}

function contextOf({ workload, scenario, protocol }: Setup, run: DrivenRun, options: WorldOptions): DriverContext {
  const { plan, cluster } = run;
  const { clients, settleUs, policy, membership } = scenario;
  const usualSettleUs = withSettleOf({ ...scenario, settleUs: workload.settleUs ?? 0 }, plan).settleUs;
  const { finalEditsAfterUs: afterUs, ending } = plan;
  return {
    clients,
    // A reopening repairs a replica that has gone deaf, and an edit can repair its storage. So some runs have each order.
    finalEdits: afterUs === undefined ? undefined : { afterUs, precedeReopening: afterUs > 0 || ending === "requests-first" },
    settleUs,
    timeoutUs: Math.ceil(policy.timeoutMs * 1_000),
    mayEndEarly: options.skipsWatch === true,
    endsAtAgreement: options.endsAtAgreement === true,
    stuckUs: options.stuckUs ?? 0,
    skipsReopening: options.skipsReopening === true,
    // The events of a protocol cost little, and a scenario that asks for a longer settle time gets all of it.
    limitsBusyReplicas: (protocol.world?.nodeKind ?? "handlers") !== "handlers" && settleUs <= usualSettleUs,
    isRealTime: protocol.world?.policy.usesRealTime === true,
    measuresWork: options.measuresWork === true,
    choices: () => ({ ending: run.choices.ending, watch: plan.watch }),
    pendingTimers: () => run.view().pendingTimers?.() ?? [],
    holdPolls: (forUs) => run.view().holdPolls?.(forUs) ?? false,
    wallClockAtStartUs: (scenario.date?.epochMs ?? defaultEpochMs) * 1_000 + wallClockAtStartUs,
    servers() {
      const initial = askedServers(scenario);
      return (cluster.role(initial[0]!) === membership ? cluster.operator?.members : undefined) ?? initial;
    },
    history: () => cluster.operations.map(recordedOperation),
  };
}

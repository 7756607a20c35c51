/** The driver of the race finder and the workload `api`. A script chooses each request from the earlier responses, and ends the run itself. */

import type { Script } from "../../check/checkers/reruns.ts";
import type { FaultPhaseEnd } from "../../workloads/run-driver.ts";
import { recordedOperation } from "../recording.ts";
import { playScript } from "../servers/scripted-run.ts";
import { pacing } from "../upgrades/versioned-run.ts";
import type { DriverFactory, Setup } from "../world.ts";
import type { DrivenRun } from "./driven-run.ts";

/** A script that paces rollouts ends the faults itself, well before this. */
const longestPacedUs = 36_000_000_000;

export function scriptDriver(script: Script): DriverFactory {
  return { isScripted: true, create: (setup, run) => ({ runFaultPhase: () => runScript(setup, run, script) }) };
}

export function runScript(setup: Setup, run: DrivenRun, script: Script): FaultPhaseEnd {
  const { cluster, plan, rollouts } = run;
  const { listens = () => true, instruments } = run.view();
  const heal = (): void => run.endFaults();
  const isPaced = rollouts !== undefined && plan.operations.length + plan.faults.length > 0;
  run.schedulePlannedFaults();
  const settled = playScript(setup, cluster, rollouts === undefined ? script : pacing(script, rollouts, plan.healAtUs, heal), {
    healAtUs: plan.healAtUs + (isPaced ? longestPacedUs : 0),
    heal,
    listens: isPaced ? (node) => listens(node) && cluster.isReady(node) : listens,
    recorded: recordedOperation,
    instruments,
  });
  return settled === undefined ? { kind: "stopped" } : { kind: "settled", settled };
}

/** Puts the drivers of a run together. See `RunDriver`. */

import type { RunDriver } from "../../workloads/run-driver.ts";
import type { Setup, WorldOptions } from "../world.ts";
import type { DrivenRun } from "./driven-run.ts";
import { planDriver } from "./plan.ts";
import { workloadDriver } from "./workload.ts";

/** From the inside out: the plan, the workload's own hooks, and the driver that the caller of the run has chosen. */
export function driverOf(setup: Setup, run: DrivenRun, options: WorldOptions): RunDriver {
  const inner = layer(planDriver(run), workloadDriver(setup, run, options));
  return layer(inner, options.driver?.create(setup, run, inner));
}

/** Each hook of `outer` replaces that of `inner`, except `record`, whose results are merged. */
function layer(inner: RunDriver, outer: Partial<RunDriver> | undefined): RunDriver {
  if (outer === undefined) return inner;
  return {
    offer: outer.offer?.bind(outer) ?? inner.offer,
    runFaultPhase: outer.runFaultPhase?.bind(outer) ?? inner.runFaultPhase,
    settle: outer.settle?.bind(outer) ?? inner.settle,
    record: () => ({ ...inner.record(), ...outer.record?.() }),
  };
}

/** The public API of the package: run scenarios, check histories, and write protocols, workloads and faults. */

import type { Campaign, Suite as SuiteOf } from "./campaign/campaign.ts";
import { type RunFilesOptions, runFiles } from "./campaign/files.ts";
import type { Scenario } from "./worlds/scenario.ts";

export type { Campaign, Failure } from "./campaign/campaign.ts";
export { type InProcessOptions, runInProcess } from "./campaign/in-process.ts";
export { exitStatus } from "./campaign/verdict.ts";
export * from "./check/index.ts";
export {
  type BreachCode,
  type InvariantShape,
  type InvariantWording,
  invariant,
  type Sighting,
} from "./check/invariants/index.ts";
// This export replaces the function of the same name above. It also accepts recorded events.
export { checkLinearizable } from "./check/judge-events.ts";
export type { Cluster, Fault, PlannedFault, Traits } from "./faults/fault.ts";
export { faults } from "./faults/index.ts";
export * from "./protocol.ts";
export { protocols, workloads } from "./registry.ts";
export { type Shrunk, shrink } from "./run/failure/shrink/shrink.ts";
export { prepare } from "./run/prepare.ts";
export type { Prepared } from "./run/prepared.ts";
export type { RecordedOperation, Run, TracedRun, Violation } from "./run/run.ts";
export { runOnce, runTraced } from "./run/simulate.ts";
export {
  type Catalogue,
  jsonSchema,
  loadScenario,
  loadScenarios,
  planArbitrary,
  ScenarioError,
  writeExplicit,
} from "./scenario/index.ts";
export { type DrawnFault, faultArbitrary, operationsArbitrary } from "./scenario/plan/arbitraries.ts";
export type { TraceRecord } from "./sim/model/trace.ts";
export { inMacrotask } from "./sim/tasks/drain.ts";
export { type SimpleWorkload, simpleWorkload } from "./workloads/simple.ts";
export type { Op, PlannedOperation, Workload } from "./workloads/workload.ts";
export type { Expectation, Plan, Scenario } from "./worlds/scenario.ts";

/** The results of several scenarios, including the scenarios that did not run. */
export type Suite = SuiteOf<Scenario>;

const registry = new URL(`./registry.${import.meta.url.endsWith(".ts") ? "ts" : "js"}`, import.meta.url).href;

/**
 * Runs all scenarios of a file, a folder or a glob in this thread, and loads the files that they refer to by path. Returns one
 * campaign for each case, in order. In a test, write `expect(campaign.verdict).toBe("as expected")`.
 * @throws an Error that describes a problem with the file, or if the scenario's real processes need a sandbox and no sandbox
 * works
 */
export const runScenarios = (path: string | URL, options?: RunFilesOptions): Promise<readonly Campaign[]> =>
  runFiles(registry, path, options);

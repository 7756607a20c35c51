/** The simulator's exports for the rest of the harness. Types that many files need are imported from model/. */

export type { ClientOperation } from "./clients/operations.ts";
export { Cluster } from "./cluster.ts";
export { type Effects, effectKind } from "./contract/effects.ts";
export { importing, setGuards } from "./contract/guards.ts";
export { takeDateReadings } from "./contract/importing.ts";
export type { Observer } from "./contract/observer.ts";
export { packagesWithRandomBytes } from "./contract/random-packages.ts";
export { filesOfPaths, outsideCaller } from "./contract/sites.ts";
export { ContractError, type ContractViolation, isLate, lateViolations } from "./contract/violation.ts";
export { finish, hashText, mix, type Roots, roots, stream } from "./core/chance.ts";
export { type Budgets, defaultBudgets } from "./model/budgets.ts";
export type { Latency, NetworkConditions } from "./model/fault-target.ts";
export { type Mutation, mutationId, operators, parseMutation } from "./mutation/mutation.ts";
export type { MutationSeen } from "./mutation/mutator.ts";
export { type EffectSite, MutationSiteCollector } from "./mutation/survey.ts";
export { defaultEpochMs, epochUs as wallClockAtStartUs } from "./node/clock.ts";
export { isPersisting } from "./node/crash-points.ts";
export { type StaleWrite, StaleWrites } from "./tasks/stale-writes.ts";
export { type MomentWord, momentOf } from "./trace/moments.ts";
export { Monitors, type SilentCheck } from "./trace/monitors.ts";

/** Provides each run of an app with the description of its system without faults. */

import type { Recording } from "../../check/checkers/recording.ts";
import type { Healthy } from "../../sim/servers/health.ts";
import { forReason } from "../../worlds/reasons.ts";
import { askedRole, type Plan, type Scenario } from "../../worlds/scenario.ts";
import { startOf } from "../../worlds/servers/first-start.ts";
import type { World, WorldOptions } from "../../worlds/world.ts";
import { type Prepared, withoutLemmas, withoutPlantedBug } from "../prepared.ts";
import { rootSeed } from "../seeds.ts";
import { keptOnDisk } from "./on-disk.ts";

type RecordRun = (prepared: Prepared, seed: number, options: WorldOptions & { readonly plan: Plan }) => Recording;

/** The seed of the runs that measure or describe a system. Only its boot is used for other runs. */
export const measuredSeed = -2_000;

const known = new WeakMap<World, Map<string, Healthy | undefined>>();

/** Whether runs are compared with a description. A script ends its run itself. */
export function needsDescription({ scenario, world, workload }: Prepared): boolean {
  const { describes } = world.policy;
  if (describes === "never" || workload.script !== undefined) return false;
  const asked = askedRole(scenario);
  return describes === "always" || scenario.servers.filter(({ role }) => role === asked).length > 1;
}

/** Undefined if the system does not get ready. The first call for a cluster may make a run, so it must not be made inside one. */
export function healthyOf(prepared: Prepared, record: RecordRun): Healthy | undefined {
  const system = systemOf(prepared);
  const [descriptions, key] = [descriptionsOf(prepared.world), keyOf(system)];
  if (!descriptions.has(key)) {
    const plan = { operations: [], faults: [], healAtUs: 0 };
    const describe = (): Pick<Recording, "healthy"> => ({
      healthy: forReason("dry-run", () => record(system, measuredSeed, { plan, purpose: { kind: "describe" }, reuses: "boot" }))
        .healthy,
    });
    const { hasExecutables } = prepared.world.policy;
    descriptions.set(
      key,
      keptOnDisk(system, "healthy", describe, hasExecutables, ({ healthy }) => healthy !== undefined).healthy,
    );
  }
  return descriptions.get(key);
}

/** Keeps the description that a dry run has made, which saves a start. It is used only where `healthyOf` would make the same run. */
export function rememberHealthy(prepared: Prepared, healthy: Healthy | undefined): void {
  descriptionsOf(prepared.world).set(keyOf(prepared), healthy);
}

function descriptionsOf(world: World): Map<string, Healthy | undefined> {
  if (!known.has(world)) known.set(world, new Map());
  return known.get(world)!;
}

/** What is described. A counterexample states the start of its seed, and must get the description of its campaign. */
function systemOf(prepared: Prepared): Prepared {
  const {
    explicit: _explicit,
    from: _from,
    fewest: _fewest,
    start: _start,
    knownFindings: _known,
    ...scenario
  } = prepared.scenario;
  return withoutPlantedBug(withoutLemmas({ ...prepared, scenario }));
}

/** The fields that only name, plan or judge runs. Every other one is part of the key, so that a new field cannot be forgotten. */
const unusedFields: ReadonlySet<string> = new Set<keyof Scenario>([
  ...([
    "file",
    "line",
    "name",
    "case",
    "aliases",
    "description",
    "notes",
    "notesOnPass",
    "claim",
    "failsIfStale",
    "variations",
    "regression",
    "recorded",
    "inputs",
    "knownFindings",
  ] as const),
  ...(["faults", "supports", "zones", "longestOutageUs", "fewest", "extraClients", "hasExtraClients", "openOptions"] as const),
  ...(["openWithSteadyTimers", "runs", "check", "invariants", "expect", "require", "reach", "outOfReach", "limits"] as const),
  // The key has what follows from these.
  ...(["explicit", "from", "strategy", "start", "edition", "violated", "mutant", "mutation"] as const),
]);

/** Everything that the describing run depends on. Otherwise the order of a worker's runs would decide their verdicts. */
function keyOf(prepared: Prepared): string {
  const { scenario, invariants, mutant, mutation } = prepared;
  const seed = rootSeed(scenario, measuredSeed);
  const fields = Object.entries(scenario).filter(([name, value]) => value !== undefined && !unusedFields.has(name));
  fields.sort(([a], [b]) => (a < b ? -1 : 1));
  const checked = invariants.map(({ name }) => name);
  return JSON.stringify([fields, seed, startOf(prepared, seed), checked, mutant?.name, mutation]);
}

/** Provides each run of an app with the description of its system without faults. */

import type { Recording } from "../check/checkers/recording.ts";
import { legacyOf } from "../compat/formats.ts";
import type { Healthy } from "../sim/model/health.ts";
import type { Plan } from "../worlds/scenario.ts";
import type { World, WorldOptions } from "../worlds/world.ts";
import { keptOnDisk } from "./on-disk.ts";
import { type Prepared, withoutLemmas, withoutPlantedBug } from "./prepared.ts";

type RecordRun = (prepared: Prepared, seed: number, options: WorldOptions & { readonly plan: Plan }) => Recording;

/** The seed of the runs that measure or describe a system. It is used for nothing else. */
export const measuredSeed = -2_000;

const known = new WeakMap<World, Map<string, Healthy | undefined>>();

/** Whether runs are compared with a description. A script ends its run itself. */
export function needsDescription({ scenario, world, workload, format = 1 }: Prepared): boolean {
  const { describes } = world.policy;
  if (describes === "never" || workload.script !== undefined || legacyOf(format).undescribedHealth) return false;
  const asked = scenario.policy.role ?? scenario.servers[0]!.role;
  return describes === "always" || scenario.servers.filter(({ role }) => role === asked).length > 1;
}

/** Undefined if the system does not get ready. The first call for a cluster may make a run, so it must not be made inside one. */
export function healthyOf(prepared: Prepared, record: RecordRun): Healthy | undefined {
  const key = keyOf(prepared);
  if (known.get(prepared.world)?.has(key) !== true) {
    const plan = { operations: [], faults: [], healAtUs: 0 };
    const { explicit: _explicit, from: _from, fewest: _fewest, start: _start, ...scenario } = prepared.scenario;
    const system = withoutPlantedBug(withoutLemmas({ ...prepared, scenario }));
    const describe = (): Pick<Recording, "healthy"> => ({
      healthy: record(system, measuredSeed, { plan, untilReady: true, describes: true }).healthy,
    });
    const { keepsStartUp } = prepared.world.policy;
    rememberHealthy(
      prepared,
      keptOnDisk(system, "healthy", describe, keepsStartUp, ({ healthy }) => healthy !== undefined).healthy,
    );
  }
  return known.get(prepared.world)!.get(key);
}

/** Keeps the description that a dry run has made, which saves a start. */
export function rememberHealthy(prepared: Prepared, healthy: Healthy | undefined): void {
  const ofWorld = known.get(prepared.world) ?? new Map<string, Healthy | undefined>();
  known.set(prepared.world, ofWorld.set(keyOf(prepared), healthy));
}

/** Shrinking removes clients and changes the network, which does not change what the servers are. */
function keyOf({ scenario: { servers, options, args, workload, old, policy, date } }: Prepared): string {
  return JSON.stringify([servers, options, args, workload.name, old, policy, date]);
}

/** Chooses the functions with which the runs of a scenario are planned, made, judged and explained. */

import type { Catalogue } from "../scenario/index.ts";
import { longestOutageOf } from "../worlds/outages.ts";
import type { Scenario } from "../worlds/scenario.ts";
import type { World } from "../worlds/world.ts";
import { withSingleVersions } from "./failure/single-versions.ts";
import { withStaleWrites } from "./failure/stale-writes.ts";
import type { Kind, Recorded, SeedPlans } from "./kind.ts";
import { type DryRuns, Plans } from "./plans.ts";
import type { Prepared } from "./prepared.ts";
import type { Run } from "./run.ts";
import { scenarioOfSeed, strategyOf } from "./seeds.ts";
import { servers } from "./servers/kind.ts";
import { ServerPlans } from "./servers/plans.ts";

interface Choice {
  readonly kind: Kind<Prepared>;
  readonly Plans: new (prepared: Prepared, catalogue: Catalogue, dryRuns: DryRuns) => SeedPlans;
}

const protocols: Kind<Prepared> = {
  // A caller of the library may pass a plan of the reactive search, which needs its director.
  setUp: (prepared, plan, seed, options) =>
    plan.reactive ? servers.setUp(prepared, plan, seed, options) : { setup: prepared, options },
  confirm: (_prepared, _seed, recording) => recording,
  checkers: (prepared) => prepared.checkers,
  review: (finding) => finding,
  checkEnd: (soFar) => soFar,
  observe: () => [],
  extendRun: withExtent,
  extendTracedRun: (run) => run,
  findNondeterminism: () => undefined,
  relatedToFound: withStaleWrites,
  relatedToShrunk: (prepared, run) => withStaleWrites(prepared, withSingleVersions(prepared, run)),
  carryOver: (_found, shrunk) => shrunk,
};

/** The reactive search belongs to the servers, so a protocol that asks for it gets their functions. */
const reactiveProtocols: Kind<Prepared> = {
  ...servers,
  extendRun: (run, recorded, finding) => withExtent(servers.extendRun(run, recorded, finding), recorded),
};

/** Programs, apps and Linux servers share the functions in servers/. */
export function runKindOf(world: World, scenario: Scenario): Choice {
  if (world.policy.kind !== "protocol") return { kind: servers, Plans: ServerPlans };
  return strategyOf(scenario) === "reactive" ? { kind: reactiveProtocols, Plans: ServerPlans } : { kind: protocols, Plans };
}

/** Under `tolerated`, the report of a pass says how long the outages were and how large the clusters. */
function withExtent(run: Run, { prepared, seed, plan, recording }: Recorded<Prepared>): Run {
  const { scenario, system } = prepared;
  if (!scenario.faults.some(({ isOptional }) => isOptional)) return run;
  const members = scenarioOfSeed(scenario, seed).servers.filter(({ spare }) => spare !== true);
  const sizes = system.roles.map(({ name }) => [name, [members.filter(({ role }) => role === name).length]]);
  const longestOutageUs = longestOutageOf(prepared, plan, recording.firstEffectsUs ?? new Map(), { countsPauses: true });
  return { ...run, extent: { longestOutageUs, sizes: Object.fromEntries(sizes) } };
}

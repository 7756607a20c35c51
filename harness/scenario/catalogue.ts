/** Everything that a scenario can refer to by name. The caller passes it in, so that the harness itself knows no protocol. */

import type { Cluster, Fault } from "../faults/fault.ts";
import type { Invariant, Protocol } from "../protocol.ts";
import type { Variables } from "../text/credentials.ts";
import type { Workload } from "../workloads/workload.ts";
import type { Scenario } from "../worlds/scenario.ts";
import { simulated } from "../worlds/simulated.ts";
import { hasDamagedFiles, type System, survivalOf, toleranceOf, transportOf, type World } from "../worlds/world.ts";
import type { OwnFiles } from "./user-files.ts";

export interface Catalogue {
  readonly protocols: readonly System[];
  readonly workloads: readonly Workload[];
  readonly faults: readonly Fault[];
  /** The user's own invariants. They judge only the scenarios that name them. */
  readonly invariants?: readonly Invariant[];
  /** The contents of the files of data that workloads name, such as OpenAPI documents, by their paths. */
  readonly documents?: Readonly<Record<string, unknown>>;
  /** Where the user's own modules come from, when there are any. */
  readonly own?: OwnFiles;
  /** The credentials in the environment of this process, which the user's modules may read. No result may show them. */
  readonly secrets?: readonly Variables[];
  /**
   * Reads a file, such as a rule file, by the path that is written in a scenario file. Returns an error sentence if the file
   * cannot be read.
   */
  readonly readBeside?: (scenarioFile: string, written: string) => { readonly name: string; readonly text: string } | string;
}

/** The protocol of a loaded scenario. Loading has checked that it exists. */
export function protocolOf(scenario: Pick<Scenario, "protocol">, catalogue: Catalogue): System {
  return findOrThrow(catalogue.protocols, (protocol) => protocol.name === scenario.protocol, `protocol ${scenario.protocol}`);
}

export function worldOf({ world = simulated }: System): World {
  return world;
}

export function workloadOf(scenario: Pick<Scenario, "workload" | "old"> & Partial<Scenario>, catalogue: Catalogue): Workload {
  const { name } = scenario.workload;
  const workload = findOrThrow(catalogue.workloads, (one) => one.name === name, `workload ${name}`);
  const variant = workload.forSettings?.(scenario.workload.settings);
  if (variant !== undefined) return variant;
  if (scenario.roundTrip !== undefined) return workload.forRoundTrip!(scenario.roundTrip);
  if (scenario.old !== undefined && hasUpgradeVariant(workload)) return workload.forUpgrades!;
  return workload;
}

/** A user's copy of a workload has another name, and keeps its own behaviour in an upgrade. */
export const hasUpgradeVariant = ({ name, forUpgrades }: Workload): boolean => forUpgrades?.name === name;

export function faultOf(word: string, catalogue: Catalogue): Fault {
  return findOrThrow(catalogue.faults, (fault) => fault.word === word, `fault ${word}`);
}

/** The cluster of a scenario as faults see it before the run. */
export function clusterOf(
  scenario: Pick<
    Scenario,
    | "protocol"
    | "servers"
    | "clients"
    | "zones"
    | "policy"
    | "options"
    | "observe"
    | "old"
    | "membership"
    | "toleratesDamage"
    | "toleratesFailover"
    | "services"
    | "roundTrip"
    | "explicit"
    | "hasReliableLinks"
  >,
  catalogue: Catalogue,
): Cluster {
  const protocol = protocolOf(scenario, catalogue);
  const { selectors, orders, client, createClient, bears } = protocol;
  const hasMachines = worldOf(protocol).nodeKind === "machines";
  const { unharmed, relays = [], testerRoles = [], containers = new Map(), stubs = {} } = worldOf(protocol);
  const spared = scenario.servers.flatMap(({ id, role }) => (testerRoles.includes(role) || Object.hasOwn(stubs, id) ? id : []));
  const role = scenario.membership;
  const spares = scenario.servers.filter((server) => server.role === role && server.spare === true).map(({ id }) => id);
  const profiles = profilesOf(worldOf(protocol), scenario.servers);
  const zones = scenario.zones ?? (Object.keys(profiles).length > 0 ? profiles : undefined);
  return {
    servers: scenario.servers,
    clients: scenario.clients,
    devices: scenario.servers.flatMap(({ id, role }) =>
      protocol.hasLocalRequests && role === protocol.roles[0]!.name ? id : [],
    ),
    unharmed: spared.length === 0 ? unharmed : [...(unharmed ?? []), ...spared],
    stubs,
    ...(scenario.observe && { monitor: scenario.observe.node }),
    ...(zones && { zones }),
    profiles,
    selectors: [
      ...Object.keys({ ...selectors, ...(role !== undefined && { leader: true }) }),
      ...(scenario.old ? ["old", "new"] : []),
    ],
    ...(scenario.old && { versions: scenario.old }),
    transport: transportOf(protocol, scenario),
    usesTcp: hasMachines,
    hasSignals: hasMachines,
    containers,
    ...(scenario.services && { hasServices: true }),
    ...(scenario.roundTrip === "own" && { hasOwnJobs: true }),
    ...(relays.length > 0 && { relays }),
    isExplicit: scenario.explicit !== undefined,
    hasThreads: (worldOf(protocol).executableRoles ?? []).length > 0,
    hasGoroutines: (worldOf(protocol).goRoles ?? []).length > 0,
    hasUnknownTolerance: hasMachines,
    orders: Object.keys(orders ?? {}),
    membership: role !== undefined && { role, spares },
    hasDamagedFiles: hasDamagedFiles(protocol, scenario),
    bears: toleranceOf(protocol, scenario, scenario.servers.filter(({ spare }) => spare === undefined).length),
    survivesWithout: survivesWithout(protocol, scenario),
    byzantine: bears ?? [],
    asking: { ownClients: createClient !== undefined, once: client.retry || scenario.policy.retry },
  };
}

/** The tabs of each profile. */
export function profilesOf(world: World, servers: Scenario["servers"]): Readonly<Record<string, readonly string[]>> {
  const profiles: Record<string, string[]> = {};
  for (const server of servers) {
    const profile = world.profileOf?.(server);
    if (profile !== undefined) profiles[profile] = [...(profiles[profile] ?? []), server.id];
  }
  return profiles;
}

/** By role: how many of these servers may stay unavailable permanently. */
export function survivesWithout(
  protocol: Protocol,
  scenario: Pick<Scenario, "servers" | "options" | "toleratesFailover">,
): Readonly<Record<string, number>> {
  const counts: Record<string, number> = {};
  for (const { role, spare } of scenario.servers) if (spare === undefined) counts[role] = (counts[role] ?? 0) + 1;
  return survivalOf(protocol, scenario, counts);
}

function findOrThrow<T>(list: readonly T[], is: (item: T) => boolean, what: string): T {
  const found = list.find(is);
  if (found === undefined) throw new Error(`the catalogue holds no ${what}; load the scenario with the same catalogue`);
  return found;
}

/**
 * The invariants that `check` cannot turn off. A protocol has only the invariants that it defines, while an app gets built-in
 * invariants from its host.
 */
export function builtInInvariantsOf(system: System): System["invariants"] {
  return worldOf(system).runs === "app" ? system.invariants : [];
}

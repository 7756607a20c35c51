/** Performs one run on real processes, from the start of their supervisor until all of them have ended. */

import { availableParallelism, loadavg } from "node:os";
import type { Recording } from "../../check/checkers/recording.ts";
import type { Protocol } from "../../protocol.ts";
import { defaultBudgets } from "../../sim/index.ts";
import type { ClusterOptions } from "../../sim/options.ts";
import type { StartProblem } from "../../worlds/consent.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";
import { Simulation } from "../../worlds/simulation.ts";
import type { Setup, WorldOptions } from "../../worlds/world.ts";
import { describeServers } from "../apps/lifetime/description.ts";
import { Recovery } from "../apps/lifetime/recovery.ts";
import type { WatchedServer } from "../apps/lifetime/servers.ts";
import { runInfoOf } from "../common/run-info.ts";
import { withObservations } from "../machine/observed.ts";
import type { PendingMigration } from "../simulated-databases/upgrades/pending.ts";
import type { LiveCluster } from "./cluster.ts";
import { findUnsetVariable, resolveVariables } from "./environment.ts";
import { LiveInstruments } from "./gate/instruments.ts";
import type { Timings } from "./gate/messages.ts";
import { type Confinement, whyRefused } from "./isolation/launch.ts";
import type { RunSpec } from "./orders.ts";
import { Remote } from "./remote.ts";

/** What a kind of system puts into its runs. */
export interface Staging {
  readonly system: RunSpec["system"];
  readonly confinement: Confinement;
  /** In a scenario with `old`: that version, and what migrates a database from it. */
  readonly old?: RunSpec["system"] | undefined;
  migrationOf?(database: string): PendingMigration;
  /** Default: a server takes requests once it listens as it did before. */
  takesRequests?(node: string): boolean;
  /** For the workload `api`: the name of the service of each role that is a database, and what earlier runs have measured. */
  readonly inspection?: { readonly services: Readonly<Record<string, string>>; readonly timings: Timings } | undefined;
  nodes(remote: Remote, instruments: () => LiveInstruments | undefined): Pick<Protocol, "create" | "createClient">;
  cluster(options: ClusterOptions, remote: Remote): LiveCluster;
}

/** A server may print many lines at once, and each is an effect of its node. */
const budgets = { ...defaultBudgets, effects: 1_000_000 };
/** A machine counts as overloaded with so many waiting processes for each core, or when it stood still for so long. */
const overload = { load: 2, lateMs: 1_000 };
/** Watching the servers takes real time. */
const watch = { forUs: 1_000_000, maxEvents: Number.POSITIVE_INFINITY } as const;
const withoutDelays = { latency: { kind: "constant", us: 0 }, lossPpm: 0, duplicatePpm: 0 } as const;

/** See `World.findStartProblem`. */
export function findStartProblem(scenario: Scenario, confinement: Confinement): StartProblem | undefined {
  const refusal = whyRefused(confinement);
  if (refusal !== undefined) return { sentence: refusal, code: "no-sandbox" };
  const unset = findUnsetVariable(scenario);
  return unset === undefined ? undefined : { sentence: unset, code: "unknown-name" };
}

function specOf({ scenario, protocol }: Setup, { system, old, inspection }: Staging): RunSpec {
  const { servers, clients, policy, options, old: version } = scenario;
  return {
    system,
    old: version === undefined || version.only === "new" ? undefined : { system: old!, env: resolveVariables(version.options) },
    servers,
    clients,
    asked: policy.role ?? protocol.roles[0]!.name,
    timeoutMs: policy.timeoutMs,
    env: resolveVariables(options),
    timings: inspection?.timings,
  };
}

export function runLive(setup: Setup, plan: Plan, seed: number, given: WorldOptions, staging: Staging): Recording {
  const { servers } = setup.scenario;
  if (process.platform === "win32") {
    const sentence = "real processes need signals and named pipes, which Windows lacks; run this under WSL";
    const stop = { family: "budget", check: "cannot-host", sentence, atUs: 0 } as const;
    return { history: [], trace: [], effects: new Map(), digest: "0".repeat(16), events: 0, healAtUs: 0, endUs: 0, stop };
  }
  const { inspection } = staging;
  const remote = new Remote(specOf(setup, staging), staging.confinement);
  let instruments: LiveInstruments | undefined;
  let cluster: LiveCluster | undefined;
  const restarts: { readonly node: string; readonly atUs: number }[] = [];
  remote.onRestart = (node) => restarts.push({ node, atUs: cluster!.nowUs });
  try {
    // No code of the user's runs in this thread, so it needs no traps.
    const protocol = { ...setup.protocol, ...staging.nodes(remote, () => instruments), surround: () => () => {} };
    const create = (own: ClusterOptions): LiveCluster => {
      // A schedule decides the order of statements, so delays would only cost time.
      const isScheduled = inspection !== undefined && plan.faults.length === 0;
      cluster = staging.cluster(isScheduled ? { ...own, conditions: withoutDelays } : own, remote);
      if (inspection === undefined) return cluster;
      const { services, timings } = inspection;
      const databases = servers.flatMap(({ id, role }) =>
        Object.hasOwn(services, role) ? [[id, services[role]!] as const] : [],
      );
      instruments = new LiveInstruments(cluster, remote, new Map(databases), timings);
      cluster.onNews = (news) => instruments!.hear(news);
      return cluster;
    };
    const how = { trace: true, sites: false, budgets, ...liveOptionsOf(given) };
    const run = new Simulation({ ...setup, protocol }, plan, seed, how, {
      createCluster: create,
      view: () => ({ instruments, listens: (node) => instruments?.listens(node) ?? true }),
      deployment: {
        migrate(_id, node) {
          remote.order({ kind: "migrate", node, migration: staging.migrationOf!(node) });
          return () => remote.migrations.get(node);
        },
      },
    });
    remote.runInfo = runInfoOf(setup, run.cluster);
    remote.versions = run.cluster.versions;
    remote.cluster = run.cluster;
    run.cluster.takesRequests = staging.takesRequests ?? ((node) => remote.listening.get(node) !== false);
    const phases = (): Recording =>
      given.purpose?.kind === "describe" ? describe(setup, run, remote) : runPhases(setup, run, remote);
    const recording = withObservations(() => run.perform(phases));
    return {
      ...recording,
      overloaded: overloadOf(cluster!),
      restarts,
      ...(instruments && { readings: instruments.readings }),
    };
  } finally {
    remote.close();
  }
}

/** The options that real processes can follow. The reactive search needs control of time, so the only driver among them is a script. */
function liveOptionsOf({ beat, driver, step }: WorldOptions): WorldOptions {
  return { ...(beat && { beat }), ...(driver?.isScripted && { driver }), ...(step && { step }) };
}

function describe({ scenario }: Setup, run: Simulation, remote: Remote): Recording {
  run.boot();
  if (run.cluster.stop !== undefined) return run.record();
  const servers = describeServers(scenario, run.cluster, [...remote.servers.values()], watch);
  const responses = run.describeResponses();
  return { ...run.record(), healthy: { ...servers, responses } };
}

function runPhases(setup: Setup, run: Simulation, remote: Remote): Recording {
  const servers = (): WatchedServer[] => [...remote.servers.values()];
  run.boot();
  // A separate run takes real time, so it is made only to send final requests to replicas. The start of this one shows the processes and ports.
  const healthy = setup.healthy ?? describeServers(setup.scenario, run.cluster, servers(), { ...watch, forUs: 0 });
  run.start();
  run.runPlan();
  if (run.awaitsHeal) {
    run.heal();
    run.settleMembership();
    const recovery = run.isExcused ? undefined : new Recovery({ ...setup, healthy }, run.cluster, servers);
    recovery?.awaitListeners();
    const hasResponded = run.sendFinalRequests({ isHosted: true });
    if (hasResponded) recovery?.awaitServers(servers().some(({ stability }) => stability.starts > 1) ? watch : undefined);
  }
  run.end();
  return run.record();
}

function overloadOf({ lateMs }: Pick<LiveCluster, "lateMs">): string | undefined {
  const [load, cores] = [loadavg()[0]!, availableParallelism()];
  if (lateMs > overload.lateMs) return `the machine stalled for ${Math.round(lateMs)} ms`;
  return load > overload.load * cores ? `the machine was overloaded (a load of ${load.toFixed(1)} on ${cores} cores)` : undefined;
}

/** Sets up the app of one run and everything that watches it, before its machines are made. */

import type { NodeId } from "../../../protocol.ts";
import type { Cluster } from "../../../sim/index.ts";
import type { Simulation } from "../../../worlds/simulation.ts";
import { countActivity } from "../../machine/activity.ts";
import { recordStacks } from "../../machine/call-stacks.ts";
import { watchActs } from "../../nodejs/acts.ts";
import { recordCoverage } from "../../nodejs/coverage/recorder.ts";
import { watchRequests } from "../../nodejs/diagnostics/no-response.ts";
import { directedStartsOf } from "../../nodejs/directed-starts.ts";
import { afterRun } from "../../nodejs/leftovers.ts";
import { followJobs, followRequests } from "../../nodejs/request-context.ts";
import type { Marks } from "../costs.ts";
import type { StartedApp } from "../hosting.ts";
import { AppInstruments } from "../instruments/instruments.ts";
import type { Boot } from "../lifetime/run-recovery.ts";
import { RunRecovery } from "../lifetime/run-recovery.ts";
import { StartBackoff } from "../startup/backoff.ts";
import { StateWatch } from "../state-watch.ts";
import type { StatusRun } from "../status/status-run.ts";
import type { RunInput } from "./input.ts";

export interface RunParts {
  readonly run: Simulation;
  readonly cluster: Cluster;
  readonly app: StartedApp | undefined;
  readonly recovery: RunRecovery;
  /** Only for a workload that looks inside the app. */
  readonly instruments: AppInstruments | undefined;
  /** Undefined unless the servers are asked for their roles in this run. */
  readonly status: StatusRun | undefined;
  /** These three are only for Linux servers, and `stacks` only in a run with a trace. */
  readonly states: StateWatch | undefined;
  readonly activity: ReturnType<typeof countActivity>;
  readonly stacks: ReturnType<typeof recordStacks>;
  /** Returns what a planted bug has changed. */
  readonly seenActs: ReturnType<typeof watchActs>;
  /** Every start of a process so far. */
  readonly boots: readonly Boot[];
  readonly marks: Marks;
}

export function createParts(input: RunInput, run: Simulation): RunParts {
  const { setup, seed, options, hosting, hasServers } = input;
  const { cluster } = run;
  const stacks = recordStacks(hasServers && options.trace === true && options.sites !== false);
  afterRun(() => recordStacks(false));
  const activity = countActivity(hasServers);
  for (const fact of setup.protocol.goals ?? []) activity?.declare(fact);
  afterRun(() => countActivity(false));
  const seenActs = watchActs(options.survey, options.mutation ?? setup.mutation);
  afterRun(watchRequests(cluster, [setup.scenario.options, setup.scenario.allow]));
  const instruments = setup.workload.usesInstruments === true ? createInstruments(input, cluster) : undefined;
  const boots: Boot[] = [];
  const onBoot = (node: NodeId): void => void boots.push({ node, atUs: cluster.nowUs });
  const app = hosting?.begin(setup, onBoot, instruments, cluster, seed, run.choices);
  const states = hasServers && app !== undefined ? new StateWatch(cluster, app.readiness.machines) : undefined;
  if (hasServers && app !== undefined) app.readiness.backoff = new StartBackoff(cluster);
  const recovery = new RunRecovery(setup, run, app, boots);
  const status = input.asksRoles ? app?.status : undefined;
  return { run, cluster, app, recovery, instruments, status, states, activity, stacks, seenActs, boots, marks: {} };
}

function createInstruments({ setup: { scenario, workload }, plan, options }: RunInput, cluster: Cluster): AppInstruments {
  const instruments = new AppInstruments(cluster, workload.controlsJobs?.(scenario.workload.settings) === true);
  instruments.directedStarts = directedStartsOf(plan.operations, scenario.servers);
  afterRun(followRequests());
  if (options.measuresCode === true) afterRun(recordCoverage());
  const { background } = instruments;
  if (background !== undefined) afterRun(followJobs(() => background.enter()));
  return instruments;
}

/** Records the time and the work so far, from which a dry run computes its costs. */
export function mark({ cluster, activity, marks }: RunParts, name: keyof Marks): void {
  if (activity === undefined) return;
  marks[name] = { atUs: cluster.nowUs, workUs: activity.workAt(cluster.events), operations: cluster.operations.length };
}

/** Whether a server takes requests. A node that a script starts itself always counts, so that the script does not wait for it. */
export function listens({ app, instruments }: RunParts, node: NodeId): boolean {
  return instruments?.directedStarts.has(node) === true || app?.readiness.ports.get(node)?.() !== undefined;
}

/** Configures the simulator for a hosted app. */

import type { PendingTimer } from "../../../check/servers/jobs.ts";
import { defaultBudgets } from "../../../sim/model/budgets.ts";
import type { ServerView } from "../../../worlds/drivers/driven-run.ts";
import { Simulation, type SimulationParts } from "../../../worlds/simulation.ts";
import type { StartedApp } from "../hosting.ts";
import { statusClientId } from "../status/machine.ts";
import { withMigrators } from "../upgrades/app-deployment.ts";
import type { RunInput } from "./input.ts";
import { listens, type RunParts } from "./parts.ts";
import type { RunPhases } from "./phases.ts";

/** In one turn of a process. An app that fills an SQLite database row by row has about ten for each. */
const maxEffects = 500_000;

/** The app needs the cluster, so it is set up later. `phases` is called only once the cluster runs. */
export function createSimulation(input: RunInput, phases: () => RunPhases): Simulation {
  const { plan, seed, hosting } = input;
  // Bugs are planted in the acts of programs, so the simulator's own effects are left alone.
  const { survey: _survey, mutation: _mutation, observer, ...options } = input.options;
  // Strategies count the moments that faults can wait for, and no fault waits before the app is ready.
  const duringPlan: typeof observer =
    observer && ((...handled) => (phases().isOutsidePlan || handled[0].id === statusClientId ? undefined : observer(...handled)));
  const budgets = { ...(options.budgets ?? defaultBudgets), effects: maxEffects };
  const setup = { ...input.setup, scenario: withMigrators(input.setup.scenario), mutation: undefined };
  const app = (): StartedApp => phases().parts.app!;
  const parts: SimulationParts = {
    postponesPlan: hosting?.hasNativePrograms === true,
    deployment: { migrate: (id, database) => app().deployment!.migrate(id, database) },
    view: () => viewOf(phases().parts),
    createMonitor: hosting?.createMonitor,
    ...((input.asksRoles || input.urlScan !== undefined) && {
      hiddenClient: { id: statusClientId, create: (ctx) => app().createStatusClient!(ctx) },
    }),
  };
  return new Simulation(setup, plan, seed, { ...options, observer: duringPlan, budgets }, parts);
}

function viewOf(parts: RunParts): ServerView {
  const { instruments, recovery, status } = parts;
  return {
    instruments,
    listens: (node) => listens(parts, node),
    timeoutsEndUs: () => recovery.timeoutsEndUs(),
    roles: status?.roles,
    pendingTimers: () => pendingTimersOf(parts),
    holdPolls: (forUs) => holdPolls(parts, forUs),
  };
}

/** Keep-alive is held for this much longer than polls. After the faults, it has nothing to find but what its next probe does. */
const quietMs = 60_000;

function holdPolls({ app, cluster }: RunParts, forUs: number | undefined): boolean {
  let hasPolls = false;
  for (const [node, { process, tcp }] of [...(app?.readiness.machines ?? []), ...(app?.services ?? [])]) {
    const polls = process?.polls;
    if (polls === undefined) continue;
    polls.heldUntilMs = forUs === undefined ? undefined : (cluster.elapsedUsOf(node) + forUs) / 1_000;
    tcp.quietUntilMs = polls.heldUntilMs === undefined ? 0 : polls.heldUntilMs + quietMs;
    hasPolls ||= polls.hasAny;
  }
  return hasPolls;
}

function pendingTimersOf({ app, cluster }: RunParts): PendingTimer[] {
  return [...(app?.readiness.machines ?? [])].flatMap(([node, { process }]) => {
    const startedUs = cluster.nowUs - cluster.elapsedUsOf(node);
    const inRun = (ms: number): number => startedUs + Math.round(ms * 1_000);
    return (process?.timers ?? []).map(({ scheduledAtMs, dueMs }) => ({
      node,
      setAtUs: inRun(scheduledAtMs),
      dueUs: inRun(dueMs),
    }));
  });
}

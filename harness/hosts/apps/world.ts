/** Hosted apps as a world: the simulator, with a machine on each node that runs the app's own code. */

import { latestFormat, legacyOf } from "../../compat/formats.ts";
import type { NodeId } from "../../protocol.ts";
import { isEnabled } from "../../races/test-kinds.ts";
import { type Cluster, defaultEpochMs } from "../../sim/index.ts";
import { defaultBudgets } from "../../sim/model/budgets.ts";
import type { CreateMonitor } from "../../worlds/monitored.ts";
import { simulate } from "../../worlds/simulated.ts";
import { appCapabilities, type Setup, type System, type World } from "../../worlds/world.ts";
import { type Mask, masked } from "../common/env-files.ts";
import { withSenders } from "../databases/senders.ts";
import { reusingProcesses } from "../executables/tape/reuse.ts";
import { listGoroutines } from "../go/goroutines.ts";
import { countActivity, withRemarks } from "../machine/activity.ts";
import { recordStacks } from "../machine/call-stacks.ts";
import { datagramType } from "../machine/network/segment.ts";
import { printing } from "../machine/printing.ts";
import { watchActs } from "../nodejs/acts.ts";
import { recordCoverage } from "../nodejs/coverage/recorder.ts";
import { withHostLimit } from "../nodejs/diagnostics/limits.ts";
import { watchRequests, withHungRequests } from "../nodejs/diagnostics/no-response.ts";
import { withRequestLines } from "../nodejs/diagnostics/request-lines.ts";
import { withTranscript } from "../nodejs/diagnostics/transcript.ts";
import { directedStartsOf } from "../nodejs/directed-starts.ts";
import { afterRun } from "../nodejs/leftovers.ts";
import { followJobs, followRequests } from "../nodejs/request-context.ts";
import type { CommandRun } from "./commands/command-run.ts";
import { warnOfFailures } from "./containers/client-problems.ts";
import { confirmingDeadlocks } from "./deadlocks.ts";
import { withInputs } from "./executables/inputs.ts";
import { endSharedBoot, listThreads } from "./executables/launch.ts";
import { runningGoProcesses } from "./go/machines.ts";
import { Recovery } from "./lifetime/recovery.ts";
import { Probe } from "./probe/probe.ts";
import type { ProgramEnds } from "./program-ends.ts";
import { withServerWords } from "./server-faults.ts";
import { awaitLastStarts, type Boot } from "./startup/last-starts.ts";
import type { Readiness } from "./startup/readiness.ts";
import { type AppDeployment, withMigrators } from "./upgrades/app-deployment.ts";
import { releaseOf } from "./upgrades/release.ts";

const connections = "an app uses connections, which deliver every byte once and in order";
const killOrCut = "an app crashes in one of two ways: its process is killed, or its machine loses power; write kill or power-cut";

const refused: Readonly<Record<string, string>> = {
  crash: killOrCut,
  "crash-loop": killOrCut,
  corrupt: `${connections}: nothing is corrupted in transit`,
  equivocate: "the messages of an app cannot be forged; remove the item",
  replay: `${connections}: nothing is sent again`,
  resubmit: "the app's own file decides when its clients retry; remove the item",
  "half-open": "for a half-open connection in an app, use disconnect with heard: one, or a partition with direction: out",
  operate: "the fault operate is not supported for apps; remove it",
};

/** TCP delivers every byte once and in order, so these faults affect only UDP. In an app without UDP they have no effect. */
function withDatagramFaults(faults: Setup["faults"]): Setup["faults"] {
  const limited = new Map(faults);
  for (const word of ["duplicate", "reorder"]) {
    const fault = faults.get(word);
    if (fault === undefined) continue;
    limited.set(word, { ...fault, begin: (world, id, params) => fault.begin(world, id, { ...params, types: [datagramType] }) });
  }
  return limited;
}

/** In one turn of a process. An app that fills an SQLite database row by row has about ten for each. */
const maxEffects = 500_000;

/** What one app adds to the world. */
export interface Hosting {
  /** Called before the machines of a run are made. Returns what they will report to, and whether the run must wait for them. */
  readonly begin: (
    setup: Setup,
    onBoot: (node: NodeId) => void,
    probe: Probe | undefined,
    cluster: Cluster,
    seed: number,
  ) => {
    readonly readiness: Readiness;
    readonly waits: boolean;
    readonly deployment?: AppDeployment | undefined;
    readonly ends?: ProgramEnds;
    readonly commands?: CommandRun | undefined;
    awaitTest?(): void;
  };
  /** The real folder of the project. */
  readonly root?: string;
  readonly mask?: Mask | undefined;
  /** Whether it has Go programs or executables, whose start-up varies by seconds. */
  readonly hasNativePrograms?: boolean;
  readonly hasContainers?: boolean;
  readonly createMonitor?: CreateMonitor;
}

export function worldOfApp(hosting?: Hosting): World {
  const world = unconfirmedWorld(hosting);
  const run: World["run"] = (setup, plan, seed, options) => {
    const reuses = options.reuses === "boot" && plan.bootSeed === undefined ? undefined : options.reuses;
    const recording = reusingProcesses(world, reuses, () => withRemarks(() => world.run(setup, plan, seed, options)));
    return hosting?.mask === undefined ? recording : masked(recording, hosting.mask);
  };
  return { ...world, run: confirmingDeadlocks(run) };
}

function unconfirmedWorld(hosting: Hosting | undefined): World {
  return {
    ...appCapabilities,
    supportsMonitor: true,
    epochMs: defaultEpochMs,
    repeats: true,
    takesTimeToStart: hosting !== undefined,
    refuses: (fault) => (Object.hasOwn(refused, fault) ? refused[fault] : undefined),
    run(setup, plan, seed, { survey, mutation = setup.mutation, observer, ...options }) {
      // Bugs are planted in the acts of programs, so the simulator's own effects are left alone.
      let seen: ReturnType<typeof watchActs> | undefined;
      let app: ReturnType<Hosting["begin"]> | undefined;
      let readyAtUs: number | undefined;
      let reusableBootUs: number | undefined;
      let probe: Probe | undefined;
      let recovery: Recovery | undefined;
      const boots: Boot[] = [];
      const hasServers = (setup.protocol as System).world?.hasCompleteServers === true;
      const legacy = legacyOf(setup.format ?? latestFormat);
      const checksEnd = hasServers && !legacy.uncheckedEnd;
      let activity: ReturnType<typeof countActivity>;
      let stacks: ReturnType<typeof recordStacks>;
      const begin = (cluster: Cluster): void => {
        stacks = recordStacks(hasServers && options.trace === true && options.sites !== false);
        afterRun(() => recordStacks(false));
        activity = countActivity(hasServers);
        for (const fact of setup.protocol.goals ?? []) activity?.declare(fact);
        afterRun(() => countActivity(false));
        seen = watchActs(survey, mutation);
        afterRun(watchRequests(cluster));
        if (setup.workload.usesInstruments === true) {
          probe = new Probe(cluster, isEnabled(Object(setup.scenario.workload.settings), "background"));
          probe.directedStarts = directedStartsOf(plan.operations, setup.scenario.servers);
          afterRun(followRequests());
          if (options.measuresCode === true) afterRun(recordCoverage());
          const { background } = probe;
          if (background !== undefined) afterRun(followJobs(() => background.enter()));
        }
        app = hosting?.begin(setup, (node) => boots.push({ node, atUs: cluster.nowUs }), probe, cluster, seed);
        if (app === undefined || legacy.unjudgedExits) return;
        const { waits, readiness } = app;
        recovery = new Recovery(setup, cluster, () => waits && !readiness.areClientsReady);
        readiness.onMachine = (machine) => recovery!.watch(machine);
      };
      const start = (cluster: Cluster): void => {
        app?.awaitTest?.();
        if (app?.commands !== undefined) readyAtUs = app.commands.start(plan, seed);
        else if (app !== undefined && (app.waits || options.untilReady === true)) readyAtUs = runUntilReady(cluster, app);
        if (readyAtUs !== undefined && activity?.fitsTape === true) reusableBootUs = activity.result(cluster.events).workUs;
        if (plan.bootSeed !== undefined) endSharedBoot();
      };
      const awaitStarts = (cluster: Cluster): void => {
        // The checker `exit-status` judges an app whose nodes have all turned out to be programs that end.
        if (recovery !== undefined && setup.workload.runsToEnd !== true && app?.ends?.isProgram() === true) return;
        if (recovery !== undefined) recovery.awaitServers();
        else if (app !== undefined) awaitLastStarts(cluster, app.readiness.restarts, boots);
      };
      // Strategies count the moments that faults can wait for, and no fault waits before the app is ready.
      const later: typeof observer =
        observer && ((...handled) => (app?.waits === true && readyAtUs === undefined ? undefined : observer(...handled)));
      const budgets = { ...(options.budgets ?? defaultBudgets), effects: maxEffects };
      if (setup.old !== undefined) releaseOf(setup.old).define();
      const servers = new Set(setup.scenario.servers.map(({ id }) => id));
      const run = () =>
        simulate(
          { ...setup, faults: withDatagramFaults(setup.faults), scenario: withMigrators(setup.scenario), mutation: undefined },
          plan,
          seed,
          { ...options, observer: later, budgets },
          {
            begin,
            start,
            // A scripted run only serves to judge or plan another.
            ...(options.script === undefined && { finish: withHungRequests }),
            finalReads: true,
            findsDeadlocks: checksEnd && options.script === undefined,
            awaitEnd: () => app?.ends?.awaitEnd(),
            finishWork: (awaitListeners) => app?.commands?.finish(awaitListeners),
            ...(!legacy.uncheckedLastStarts && { awaitStarts }),
            ...(hasServers && { awaitListeners: () => recovery?.awaitListeners() }),
            outagesExtendSettle: hasServers && !legacy.periodicSeeds,
            mayRecoverSlowly: () => hasServers && recovery?.mayBeSlow === true,
            postponesPlan: hosting?.hasNativePrograms === true,
            deployment: { migrate: (id, database) => app!.deployment!.migrate(id, database) },
            instruments: () => probe,
            listGoroutines: (isUp) => [
              ...listGoroutines(runningGoProcesses().filter(([node]) => isUp(node) && servers.has(node))),
              ...listThreads((node) => isUp(node) && servers.has(node), stacks !== undefined),
            ],
            createMonitor: hosting?.createMonitor,
            // A script must not wait for a node that it has to start itself.
            listens: (node) => probe?.directedStarts.has(node) === true || app?.readiness.ports.get(node)?.() !== undefined,
          },
        );
      // The race finder compares an app with itself, so a call that is refused in every ordering cannot cause a finding.
      const recording = withInputs(hosting?.root, () => (setup.workload.usesInstruments === true ? run() : withHostLimit(run)));
      if (hosting?.hasContainers === true) warnOfFailures(recording);
      for (const { input, outcome } of recording.maintenance ?? []) activity?.onMaintenance(input.f, outcome === "ok");
      const program = checksEnd || setup.workload.runsToEnd ? app?.ends?.resultOf(plan, recording.firstEffectsUs) : undefined;
      const diagnosis = hasServers && app?.waits === true && program === undefined ? app.readiness.diagnosis : undefined;
      const brokenSetUp = diagnosis?.explain(recording, readyAtUs !== undefined, hosting?.mask);
      if (brokenSetUp !== undefined) printing.onStage(brokenSetUp[0]!);
      return {
        ...recording,
        ...(brokenSetUp && { brokenSetUp }),
        ...(program && { program }),
        ...(app?.commands && { commands: app.commands.results() }),
        restarts: boots.filter(({ node }, i) => boots.findIndex((boot) => boot.node === node) < i),
        ...(readyAtUs !== undefined && { readyAtUs }),
        ...(reusableBootUs !== undefined && { reusableBootUs }),
        trace:
          options.trace === true
            ? withSenders(
                withRequestLines(
                  withTranscript(stacks === undefined ? recording.trace : withServerWords(stacks.resolve(recording.trace))),
                ),
              )
            : [],
        mutationSeen: seen?.(),
        ...(activity && { activity: activity.result(recording.events) }),
        ...(app?.deployment && { migrationWaits: app.deployment.endWaits() }),
        ...(probe && {
          jobs: probe.jobs,
          observations: {
            snapshots: probe.snapshots,
            activities: probe.activities.all,
            firstInterruptionUs: probe.firstInterruptionUs,
            ...(probe.background && {
              jobs: {
                names: probe.background.runs.map(({ name }) => name),
                hasEscaped: probe.background.hasEscaped,
                advancedMs: probe.background.advancedMs,
              },
            }),
          },
        }),
      };
    },
  };
}

export const hostedWorld: World = worldOfApp();

/** Returns when that was, or undefined if never. Where the run waits, a client ends it if the app takes too long. */
function runUntilReady(cluster: Cluster, { readiness, waits }: ReturnType<Hosting["begin"]>): number | undefined {
  let shownUp = -1;
  const lastUs = (waits ? 4 : 1) * readiness.longestStartMs * 1_000;
  for (let atUs = 0; atUs <= lastUs; atUs += 1_000) {
    const up = readiness.awaitedCount - readiness.deaf.length;
    if (up > shownUp) printing.onStage(`${up} of ${readiness.awaitedCount} servers are up`);
    shownUp = Math.max(shownUp, up);
    cluster.runUntil(atUs);
    if (cluster.stop !== undefined) break;
    if (waits ? readiness.areClientsReady : readiness.deaf.length === 0) {
      printing.onStage("the app is ready, and the clients have begun");
      return atUs;
    }
  }
  return undefined;
}

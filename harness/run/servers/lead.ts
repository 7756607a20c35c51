/** Delays generated plans by the system's start-up time, so that operations and faults begin when it is ready. */

import type { Recording } from "../../check/checkers/recording.ts";
import { isFinalRequest } from "../../check/final-requests.ts";
import { Census, type EventCounts } from "../../planner/common/census.ts";
import type { Measurements, Replication } from "../../planner/common/context.ts";
import { withEachCommandOnce } from "../../planner/servers/commands.ts";
import type { Observer } from "../../sim/index.ts";
import type { CommandCatalog } from "../../sim/servers/commands.ts";
import type { Healthy } from "../../sim/servers/health.ts";
import { forReason } from "../../worlds/reasons.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { withStartFaults } from "../../worlds/schedule-faults.ts";
import type { Stage } from "../../worlds/servers/stage.ts";
import { judgeRun } from "../judge.ts";
import type { Prepared } from "../prepared.ts";
import { rerunsOf } from "../reruns.ts";
import type { Run } from "../run.ts";
import { type RunOptions, record } from "../simulate.ts";
import { measuredSeed, needsDescription, rememberHealthy } from "./healthy.ts";
import { keptOnDisk } from "./on-disk.ts";
import { groupsOf, measureFailover } from "./replication.ts";
import { type BootSharing, bootSharingOf } from "./shared-boots.ts";

/** A system that is ready this early counts as ready at once. */
const stepUs = 10_000;
/** The start takes longer under some seeds than under the one that is measured. */
const margin = 1.25;
/** A start that takes even longer postpones the plan by itself. In µs. */
const maxMarginUs = 10_000_000;

export interface StartUp {
  /** In microseconds. 0 also for a system that never gets ready: its runs say why. */
  readonly leadUs: number;
  /** How long a start may take, in µs. Default: `leadUs`. */
  readonly allowedUs?: number;
  /** When all its servers listen, which may be before it is ready. In µs. */
  readonly listeningUs?: number | undefined;
  /** Whether the system is a program that ends. Its faults count from its start. */
  readonly ends: boolean;
  /** See shared-boots.ts. */
  readonly bootSharing?: BootSharing | undefined;
  readonly healthy?: Healthy | undefined;
  /** See `Recording`. */
  readonly brokenSetUp?: readonly string[] | undefined;
  /** The judged dry run, if it never got ready. */
  readonly failedStart?: Run | undefined;
}

/** A failed dry run is not saved, since the next command must see whether the set-up has been corrected. */
const works = ({ brokenSetUp }: StartUp): boolean => brokenSetUp === undefined;

function recordDryRun(prepared: Prepared, options: RunOptions): Recording {
  return forReason("dry-run", () => record(prepared, measuredSeed, options));
}

export function measureStartUp(prepared: Prepared): StartUp {
  if (prepared.workload.runsToEnd === true) return { leadUs: 0, ends: true };
  if (prepared.world.takesTimeToStart !== true) return { leadUs: 0, ends: false };
  const plan = { operations: [], faults: [], healAtUs: 0 };
  const purpose = { kind: needsDescription(prepared) ? "describe" : "start" } as const;
  const measure = (): StartUp => startUpOf(prepared, plan, recordDryRun(prepared, { plan, purpose, reuses: "boot" }));
  const startUp = keptOnDisk(prepared, "start", measure, prepared.world.policy.hasExecutables, works);
  rememberHealthy(prepared, startUp.healthy);
  return startUp;
}

/** Starts the app once, to see which test commands it has and how it gets ready. */
export function makeCommandCatalog(prepared: Prepared): CommandCatalog {
  const options: RunOptions = { plan: { operations: [], faults: [], healAtUs: 0 }, purpose: { kind: "start" } };
  // Where seeds have clusters of several sizes, the catalog needs all nodes.
  const { fewest: _, ...scenario } = prepared.scenario;
  const make = (): CommandCatalog =>
    recordDryRun({ ...prepared, scenario, commandCatalog: undefined }, options).commands!.catalog;
  return keptOnDisk(prepared, "commands", make, true);
}

export interface SingleDryRun {
  /** How long the test commands that it ran took, in µs. */
  readonly commandsUs?: Readonly<Record<string, number>>;
  readonly startUp: StartUp;
  readonly counts: EventCounts;
  /** False if its executables each had only one thread. */
  readonly hasThreads: boolean;
  readonly measurements: Measurements;
}

/** One run for both the start-up time and the counts of events, in a world that postpones a plan by itself until the system is ready. */
export function makeSingleDryRun(prepared: Prepared, planOfSeed: (seed: number) => Plan, skipsPrimary: boolean): SingleDryRun {
  const measure = (): SingleDryRun => {
    let census = new Census();
    // A fault during the start would count as start-up time.
    const whole = withStartFaults(planOfSeed(measuredSeed), false);
    const plan = prepared.workload.runsCommands === true ? withEachCommandOnce(whole) : whole;
    // The start of test commands and of a program that ends depends on the plan, and a counterexample must get the same description.
    const describes = needsDescription(prepared) && (prepared.workload.runsCommands ?? prepared.workload.runsToEnd) !== true;
    let replication: Replication | undefined;
    const experiment = (stage: Stage, healthy: Healthy | undefined): void => {
      replication = measureFailover(prepared, plan, stage, groupsOf(prepared, healthy), census.counts(), skipsPrimary);
    };
    const count = (isDescribing: boolean): Recording => {
      let observe: Observer;
      const begin = (): void => {
        census = new Census();
        observe = census.begin();
      };
      begin();
      const observer: Observer = (...handled) => observe(...handled);
      const purpose = { kind: "measure", describes: isDescribing, experiment } as const;
      return recordDryRun(prepared, { plan, observer, purpose, reuses: "boot", onRestart: begin });
    };
    let recording = count(describes);
    const { healthy } = recording;
    if (healthy !== undefined && recording.stop !== undefined) {
      // The system may have failed only because it was left idle for so long.
      rememberHealthy(prepared, healthy);
      recording = count(false);
    }
    const startUp = prepared.workload.runsToEnd === true ? measureStartUp(prepared) : startUpOf(prepared, plan, recording);
    return {
      startUp: { ...startUp, healthy, brokenSetUp: recording.brokenSetUp },
      counts: census.counts(),
      measurements: {
        costs: recording.costs,
        replication,
        groups: groupsOf(prepared, healthy),
        hasRequests: !startUp.ends && prepared.workload.runsCommands !== true && prepared.workload.script === undefined,
        formingUs: (recording.readyAtUs ?? 0) - (recording.listeningAtUs ?? recording.readyAtUs ?? 0),
      },
      hasThreads: recording.activity?.hasThreads !== false,
      ...(recording.commands && { commandsUs: durationsOfCommands(recording) }),
    };
  };
  const dryRun = keptOnDisk(prepared, skipsPrimary ? "untimed dry run" : "dry run", measure, true, ({ startUp }) =>
    works(startUp),
  );
  const { healthy } = dryRun.startUp;
  if (healthy !== undefined || !works(dryRun.startUp)) rememberHealthy(prepared, healthy);
  return dryRun;
}

function durationsOfCommands({ history, endUs }: Recording): Record<string, number> {
  const planned = history.filter((operation) => !isFinalRequest(operation));
  const entries = planned.map((one) => [
    one.input["command"],
    Math.min(one.returnedAtUs, one.infoAtUs ?? endUs) - one.invokedAtUs,
  ]);
  return Object.fromEntries(entries);
}

/** When plans begin, and what time limits allow for, after a start of this many µs. */
export function startTimesOf(readyAtUs: number): Pick<StartUp, "leadUs" | "allowedUs"> {
  if (readyAtUs <= stepUs) return { leadUs: 0 };
  const roundUp = (us: number): number => Math.ceil(us / stepUs) * stepUs;
  const latestUs = readyAtUs + maxMarginUs;
  return {
    leadUs: roundUp(Math.min(readyAtUs * margin, latestUs)),
    allowedUs: roundUp(readyAtUs * margin),
  };
}

function startUpOf(prepared: Prepared, plan: Plan, recording: Recording): StartUp {
  const { readyAtUs = 0, listeningAtUs, program, brokenSetUp, healthy } = recording;
  const hasFailed = brokenSetUp !== undefined && recording.readyAtUs === undefined;
  const judge = (): Run =>
    judgeRun({ prepared, seed: measuredSeed, plan, recording }, rerunsOf(prepared, record, { seed: measuredSeed, plan }));
  return {
    ...(hasFailed && { failedStart: judge() }),
    ...startTimesOf(readyAtUs),
    listeningUs: listeningAtUs,
    ends: program !== undefined,
    bootSharing: bootSharingOf(recording),
    brokenSetUp,
    healthy,
  };
}

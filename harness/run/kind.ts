/** The functions that a kind of system supplies to the path from a seed to its failure. `kinds.ts` chooses them, once for a scenario. */

import type { Checker, Finding } from "../check/checkers/checker.ts";
import type { Recording } from "../check/checkers/recording.ts";
import type { Observation } from "../observations/observation.ts";
import type { Findings, Plan } from "../worlds/scenario.ts";
import type { PlayedRecording, Setup, WorldOptions } from "../worlds/world.ts";
import type { Run, TracedRun } from "./run.ts";

/** The plans of a scenario's seeds, and what its dry runs have shown. */
export interface SeedPlans extends Pick<Setup, "commandCatalog"> {
  /** Returns the plan of a seed: a generated one, or the explicit one. */
  plan(seed: number): Plan;
  /** Describes which share of all schedules these runs cover, if the strategy knows that. */
  covered(baseSeed: number, runs: number): string | undefined;
  /** Returns `Recording.brokenSetUp` of this seed's dry run, which it may have to make. Call it after `plan`. */
  brokenSetUp?(seed: number): readonly string[] | undefined;
  /** Returns this seed's dry run, if the system never got ready. Call it after `plan`. */
  failedStart?(seed: number): Run | undefined;
  /** Receives the findings of a seed's run with its own plan. Later plans are the same without this call, but take longer to make. */
  learn?(seed: number, findings: Findings): void;
}

/** A run that has been made and is about to be judged. */
export interface Recorded<Prepared> {
  readonly prepared: Prepared;
  readonly seed: number;
  readonly plan: Plan;
  readonly recording: PlayedRecording;
}

/** `Prepared` is a parameter only because prepared.ts imports this file. */
export interface Kind<Prepared> {
  // Running

  /** Completes what the world gets for one run. It may make other runs first. */
  setUp(prepared: Prepared, plan: Plan, seed: number, options: WorldOptions): { setup: Setup; options: WorldOptions };
  /** Corrects a recording by comparing it with further runs. */
  confirm(prepared: Prepared, seed: number, recording: PlayedRecording, plan: Plan): PlayedRecording;

  // Results

  /** Returns the checkers of a history, in the order in which their violations count. */
  checkers(prepared: Prepared): readonly Checker[];
  /** Adds to a checker's finding, or withdraws a violation that may be due to the host. */
  review(finding: Finding, recording: Recording): Finding;
  /** Checks the state in which the run has ended. `soFar` is the result of all other checks. */
  checkEnd(soFar: Finding, recording: Recording): Finding;
  /** Returns the observations that follow from the whole recording. `checked` is the result of all checks. */
  observe(recorded: Recorded<Prepared>, checked: Finding): readonly Observation[];
  /** Adds the fields that only this kind has. `finding` has decided the verdict. */
  extendRun(run: Run, recorded: Recorded<Prepared>, finding: Finding): Run;
  extendTracedRun(run: TracedRun, recorded: Recorded<Prepared>): TracedRun;

  // Failures

  /** Returns `found` with a violation of determinism, if its traced repetition shows that the seed does not repeat. */
  findNondeterminism(prepared: Prepared, found: Run, traced: TracedRun, isLocal: boolean): Run | undefined;
  /** Adds what similar runs show, for the report of a failure that was not shrunk. */
  relatedToFound(prepared: Prepared, run: TracedRun): TracedRun;
  /** Adds what similar runs show, for the report of a shrunk failure or of a replay. `seeksNearest`: also the nearest one that passes. */
  relatedToShrunk(prepared: Prepared, run: TracedRun, seeksNearest: boolean): TracedRun;
  /** Adds to a shrunk run the figures that only the run as it was found has. */
  carryOver(found: Run, shrunk: TracedRun): TracedRun;
}

/** The dry run of the workload `jobs`: it shows the steps of the jobs and their times, or that they are too costly to wait for. */

import type { Recording } from "../../check/checkers/recording.ts";
import { isFinalRequest } from "../../check/final-requests.ts";
import type { GivenUp } from "../../check/servers/jobs.ts";
import { StepFinder, type Work } from "../../planner/servers/steps/steps.ts";
import { maxEventsOfJob, roughly } from "../../workloads/servers/back-ends/jobs/late-jobs.ts";
import { forReason } from "../../worlds/reasons.ts";
import type { Plan } from "../../worlds/scenario.ts";
import { postponed } from "../../worlds/servers/postponed.ts";
import type { SimulatedDatabase } from "../../worlds/servers/world.ts";
import { judgeRun } from "../judge.ts";
import type { Prepared } from "../prepared.ts";
import { rerunsOf } from "../reruns.ts";
import type { Run } from "../run.ts";
import { record } from "../simulate.ts";
import { measuredSeed } from "./healthy.ts";
import { keptOnDisk } from "./on-disk.ts";

export interface MeasuredWork {
  readonly work: Work;
  /** The judged dry run, if no job was done within the budget. It ends the campaign. */
  readonly refusal?: Run;
}

/** The servers that run the user's code. */
export function workersOf({ scenario, world: { serviceRoles = [] } }: Prepared): string[] {
  return scenario.servers.flatMap(({ id, role }) => (serviceRoles.includes(role) ? [] : id));
}

/** Why `tolerated` must not restart a simulated database, as a clause for a note. */
export function whyNotRestarted({ system, world }: Prepared, { role, loss }: SimulatedDatabase): string | undefined {
  if (world.volatileRoles?.includes(role)) return "it has `persistent: false`";
  return system.doesNotTolerate?.includes("terminate") ? "`doesNotTolerate` has terminate" : loss;
}

/** The simulated databases that `tolerated` may restart, because they lose nothing. To the app, that is a long `disconnect`. */
export function restartableOf(prepared: Prepared): string[] {
  const { databases = [], unharmed = [] } = prepared.world;
  const roles = databases.flatMap((one) => (whyNotRestarted(prepared, one) === undefined ? one.role : []));
  return prepared.scenario.servers.flatMap(({ id, role }) => (roles.includes(role) && !unharmed.includes(id) ? id : []));
}

/** `generated`: any plan of the scenario. `leadUs`: when plans begin. */
export function measureWork(prepared: Prepared, generated: Plan, leadUs: number): MeasuredWork {
  const measure = (): MeasuredWork => {
    const plan = postponed({ ...generated, faults: [], ending: "quiet-first", watch: "long" }, leadUs);
    const { world, protocol } = prepared;
    const finder = new StepFinder({ workers: workersOf(prepared), stubs: world.stubs ?? {}, facts: protocol.goals ?? [] });
    const options = { plan, observer: finder.observer, measuresWork: true };
    const recording = forReason("dry-run", () => record(prepared, measuredSeed, options));
    const work = workOf(recording, finder, leadUs + (recording.postponedUs ?? 0));
    const { givenUp } = recording.jobWork ?? {};
    if (givenUp?.reason !== "too-costly") return { work };
    const run = judgeRun(
      { prepared, seed: measuredSeed, plan, recording },
      rerunsOf(prepared, record, { seed: measuredSeed, plan }),
    );
    return { work, refusal: { ...run, unknownCode: "run-too-long", brokenSetUp: describeCost(givenUp) } };
  };
  return keptOnDisk(prepared, "work", measure, true, ({ refusal }) => refusal === undefined);
}

function workOf({ history, jobWork, healAtUs, endUs }: Recording, finder: StepFinder, leadUs: number): Work {
  const submits = history.filter((one) => one.input.f === "submit" && one.outcome === "ok" && !isFinalRequest(one));
  if (submits.length === 0) return { steps: [], firstSubmitUs: 0, submitUs: 0, endUs: 0 };
  const firstUs = submits[0]!.invokedAtUs;
  const timesUs = submits.map(({ invokedAtUs, returnedAtUs }) => returnedAtUs - invokedAtUs).sort((a, b) => a - b);
  const doneAtUs = jobWork?.doneAtUs;
  const steps = finder.steps(firstUs, doneAtUs ?? (jobWork?.givenUp === undefined ? endUs : healAtUs), leadUs);
  // Steps show the end more exactly than a client that polls.
  const lastUs = steps.length > 0 ? Math.max(...steps.map((step) => step.lastUs)) : (doneAtUs ?? leadUs) - leadUs;
  const firstCommit = finder.commits.firstOf(submits[0]!.input["job"], submits[0]!.returnedAtUs);
  return { steps, firstSubmitUs: firstUs - leadUs, submitUs: timesUs[timesUs.length >> 1]!, firstCommit, endUs: lastUs };
}

/** The reason, and lines of evidence and advice. */
function describeCost({ waitedUs, events, timer }: GivenUp): string[] {
  const perMinute = Math.ceil((events * 60_000_000) / waitedUs);
  const sleepUs = timer && timer.dueUs - timer.setAtUs;
  const affordableUs = (waitedUs * maxEventsOfJob) / events;
  return [
    `no job was done within ${roughly(waitedUs)} in a run without faults, and something polls, so a longer wait would be too slow`,
    `the idle system has ${perMinute} events in a simulated minute, and a job may take ${maxEventsOfJob}, or about ${roughly(affordableUs)}`,
    ...(sleepUs === undefined
      ? ["if no job sleeps that long, check that a worker runs, and that it has each effect"]
      : [
          `${timer!.node} has a timer of ${roughly(sleepUs)}, which would take ${Math.round((events * sleepUs) / waitedUs)} events`,
        ]),
    "shorten the sleep for the test, as with a variable under `env`, or poll less often",
  ];
}

/**
 * One run of a hosted app. Its steps are in run/: simulation.ts configures the simulator, parts.ts sets up the app and what watches it,
 * phases.ts runs it, and recording.ts collects the results.
 */

import type { Recording } from "../../check/checkers/recording.ts";
import type { Plan } from "../../worlds/scenario.ts";
import type { Setup, WorldOptions } from "../../worlds/world.ts";
import { withHostLimit } from "../nodejs/diagnostics/limits.ts";
import { withInputs } from "./executables/inputs.ts";
import type { Hosting } from "./hosting.ts";
import { runInspector } from "./open-run.ts";
import { inputOf, type RunInput } from "./run/input.ts";
import { createParts } from "./run/parts.ts";
import { RunPhases } from "./run/phases.ts";
import { completeRecording, followsShortTimeout } from "./run/recording.ts";
import { createSimulation } from "./run/simulation.ts";
import { releaseOf } from "./upgrades/release.ts";

export class HostedRun {
  /** Whether it has stalled after a connection timed out sooner than on Linux. See `confirmStall`. */
  followsShortTimeout = false;
  private readonly input: RunInput;
  private phases: RunPhases | undefined;

  constructor(setup: Setup, plan: Plan, seed: number, options: WorldOptions, hosting: Hosting | undefined) {
    this.input = inputOf(setup, plan, seed, options, hosting);
  }

  /** See `Lives`. */
  get hasSkippedWrongly(): boolean {
    return this.phases?.parts.recovery.hasSkippedWrongly === true;
  }

  run(): Recording {
    const { input } = this;
    const { setup, hosting } = input;
    if (setup.old !== undefined) releaseOf(setup.old).define();
    const simulate = (): Recording => this.simulate();
    // The race finder compares an app with itself, so a call that is refused in every ordering cannot cause a finding.
    const explainsFailures = setup.workload.usesInstruments !== true;
    const limited = (): Recording => withHostLimit(simulate, { allow: setup.scenario.allow, explainsFailures });
    const recording = withInputs(hosting?.root, limited);
    const phases = this.phases!;
    this.followsShortTimeout = followsShortTimeout(phases.parts, recording);
    return completeRecording(input, phases, recording);
  }

  private simulate(): Recording {
    const { input } = this;
    const run = createSimulation(input, () => this.phases!);
    return run.perform(() => {
      const parts = createParts(input, run);
      this.phases = new RunPhases(input, parts);
      const inspector = input.options.trace === true ? runInspector : undefined;
      const open = {
        cluster: run.cluster,
        machines: parts.app?.readiness.machines ?? new Map(),
        containers: parts.app?.containers,
      };
      inspector?.begin(open);
      const recording = this.phases.perform();
      inspector?.end(open, recording.digest);
      return recording;
    });
  }
}

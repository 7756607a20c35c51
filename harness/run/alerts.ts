/** Assesses the alerts of a scenario's runs, each run once. Detectors first learn from runs without faults. */

import { type Assessment, assess, readyMsOf } from "../alerts/monitoring/assess.ts";
import { type Detecting, detectingOf, learn, type Ranges } from "../alerts/monitoring/detectors.ts";
import type { Detector, Monitoring } from "../alerts/monitoring/settings.ts";
import { watch } from "../alerts/monitoring/watch.ts";
import type { Recording } from "../check/checkers/recording.ts";
import type { Protocol } from "../protocol.ts";
import { type Catalogue, planGenerator } from "../scenario/index.ts";
import { roots } from "../sim/index.ts";
import { forReason } from "../worlds/reasons.ts";
import { postponed } from "../worlds/servers/postponed.ts";
import { type Prepared, withoutPlantedBug } from "./prepared.ts";
import { measureStartUp } from "./servers/lead.ts";

/** The seeds that detectors learn from count down from here. No campaign runs them. */
const firstHealthySeed = -2_000_000;

/** A counterexample learns what its scenario learned, and a scenario is prepared many times. */
const learned = new WeakMap<Protocol, Map<string, Ranges>>();

/** `preparedOf` is asked when the first run is assessed. The result is undefined for a run that ended before it began to observe. */
export function assessor(
  observation: Monitoring,
  preparedOf: () => Prepared,
  catalogue: Catalogue,
): (recording: Recording) => Assessment | undefined {
  let detecting: Detecting | undefined;
  const assessments = new WeakMap<Recording, Assessment>();
  return (recording) => {
    if (recording.monitored === undefined) return undefined;
    detecting ??= detectingOf(observation, (detector) => rangesOf(detector, preparedOf(), catalogue));
    const assessment = assessments.get(recording) ?? assess(observation, detecting, recording);
    assessments.set(recording, assessment);
    return assessment;
  };
}

function rangesOf(detector: Detector, prepared: Prepared, catalogue: Catalogue): Ranges {
  const { explicit: _, ...generated } = prepared.scenario;
  const scenario = { ...generated, faults: [] };
  const { observe: observation, servers, clients, options, workload, weather: conditions, policy } = scenario;
  const known = learned.get(prepared.protocol) ?? new Map<string, Ranges>();
  learned.set(prepared.protocol, known);
  const key = JSON.stringify([detector, observation, servers, clients, options, workload, conditions, policy]);
  if (!known.has(key)) {
    const healthy = { ...withoutPlantedBug(prepared), scenario };
    const [generate, leadUs] = [planGenerator(scenario, catalogue), measureStartUp(healthy).leadUs];
    const runs = Array.from({ length: detector.kind === "learned" ? detector.seeds : 0 }, (_, i) => {
      const seed = firstHealthySeed - i;
      const recording = forReason("dry-run", () =>
        prepared.world.run(healthy, postponed(generate(roots(seed).plan), leadUs), seed, {}),
      );
      const { log = [], untilMs = 0 } = recording.monitored ?? {};
      return { watched: watch(observation!, log, readyMsOf(recording)), untilMs };
    });
    known.set(key, learn(observation!, detector, runs));
  }
  return known.get(key)!;
}

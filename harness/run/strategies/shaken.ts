/**
 * Repeats a crash during unsynced writes with slightly different message times. Which of the writes survive is drawn for the millisecond of
 * the crash, so at the same time it would always be the same ones.
 */

import { formatLink } from "../../faults/links.ts";
import type { Plan } from "../../scenario/scenario.ts";
import type { Chance } from "./chance.ts";
import { briefCrashAt, type CrashPoint, Recorder } from "./deviations.ts";
import { withFaults } from "./groups.ts";
import type { Site } from "./strategy.ts";

/** The id of the fault that shifts message times. */
const shakenName = "shaken.1";
/** The upper bound on the fault's duration, and on how long before the crash point it begins. */
const nearUs = 300_000;

/** Whether several writes are about to be synced together. Any subset of them may survive a crash. */
export function isLoose({ unsynced, kind }: CrashPoint): boolean {
  return unsynced > 1 && kind.endsWith("\nsync ");
}

/** Crashes at the matching point of a run with slightly different delays. Undefined if latency is constant. */
export function crashWithJitter(
  site: Site,
  base: Plan,
  seed: number,
  point: CrashPoint,
  id: string,
  chance: Chance,
): Plan | undefined {
  const { scenario } = site;
  if (scenario.weather.latency.kind === "constant") return undefined;
  const links = scenario.servers
    .filter((one) => one.id !== point.node)
    .map(({ id: from }) => formatLink({ from, to: point.node }));
  if (links.length === 0) return undefined;
  const bias = {
    id: shakenName,
    fault: "bias",
    atUs: Math.max(0, point.atUs - chance.between(1, nearUs)),
    forUs: chance.between(1, nearUs),
    params: { links, toward: chance.pick(["early", "late", "either"]) },
  };
  const plan = withFaults(base, [bias, ...base.faults]);
  const recorder = new Recorder();
  site.dry(seed, plan, recorder.observer);
  const apartUs = ({ atUs }: CrashPoint): number => Math.abs(atUs - point.atUs);
  const [nearest] = recorder.points
    .filter(({ node, kind }) => node === point.node && kind === point.kind)
    .toSorted((one, other) => apartUs(one) - apartUs(other));
  const crash = nearest === undefined ? undefined : briefCrashAt(site, nearest, id, chance);
  return crash === undefined ? undefined : { ...plan, faults: [crash, ...plan.faults] };
}

/**
 * Kills service workers under `tolerated`. Chromium may lose a worker's process between any two of its tasks, while its pages go on.
 * A worker has the most to lose while it sends what it has queued. So some runs also go offline, and strike as soon as the network is back.
 *
 * A scenario is read before its page is bundled, so `tolerated` cannot know whether there is such a worker, and has no item for it. The kills
 * are further occurrences of the item that kills a tab at a commit, and only a page whose worker has run in the planning runs gets them.
 */

import type { PlannedFault } from "../../faults/fault.ts";
import type { PageFact } from "../../sim/model/pages.ts";
import type { FaultItem, Plan } from "../../worlds/scenario.ts";
import { Chance } from "../common/chance.ts";
import type { PlanContext } from "../common/context.ts";
import { withFaults } from "../common/groups.ts";

/** The steps of a worker after which it is killed. What follows a commit is the likeliest to be missed. */
const steps: readonly PageFact[] = ["storage-commit", "storage-commit", "service-worker-event", "service-worker-response"];
const killsPerRun = { min: 1, max: 16 } as const;
const placesInBurst = [1, 1, 1, 2, 2, 3, 4];
/** These faults are numbered from here, apart from the other occurrences of their items. */
const firstNumber = 2_000;
/** How long a kill waits for a worker if none runs, in µs. */
const waitUs = 1_000;
/** How long the network is gone a second time, in µs. */
const relapseUs = 50_000;

/** Adds faults to half of the runs that have any. */
export function strikeServiceWorkers({ scenario, counts, source }: PlanContext, plan: Plan, seed: number): Plan {
  const chance = new Chance("service workers", seed);
  if (plan.faults.length === 0 || !chance.odds(50)) return plan;
  if (!counts().kinds.some(({ what, name }) => what === "fact" && name === "service-worker-event")) return plan;
  const tolerated = scenario.faults.filter(({ isOptional }) => isOptional === true);
  const killItem = tolerated.find(({ item }) => Object(item).kill === "storage-commit");
  const offlineItem = tolerated.find(({ fault }) => fault === "offline");
  const added: PlannedFault[] = [];
  const add = ({ id, fault }: FaultItem, rest: Omit<PlannedFault, "id" | "fault">): void =>
    void added.push({ id: `${id}.${firstNumber + added.length}`, fault, ...rest });
  const after = (name: PageFact, fromUs: number, nth: number) =>
    ({ atUs: 0, moment: { place: "when", what: "fact", name, fromUs, nth } }) as const;
  const kill = (name: PageFact, fromUs: number): void => {
    if (killItem === undefined) return;
    const params = { ...source.params(chance.next, killItem.id), select: "service-worker" };
    add(killItem, { ...after(name, fromUs, chance.pick(placesInBurst)), forUs: waitUs, params });
  };
  const step = chance.pick(steps);
  if (offlineItem !== undefined && chance.odds(50)) {
    const params = source.params(chance.next, offlineItem.id);
    const backUs = chance.between(Math.floor(plan.healAtUs / 4), Math.floor(plan.healAtUs * 0.95));
    const atUs = chance.between(0, Math.floor(backUs * 0.8));
    add(offlineItem, { atUs, forUs: backUs - atUs, params });
    if (chance.odds(70)) kill(step, backUs);
    else add(offlineItem, { ...after("service-worker-event", backUs, 1), forUs: relapseUs, params });
  } else
    for (let left = chance.between(killsPerRun.min, killsPerRun.max); left > 0; left--)
      kill(step, chance.between(0, plan.healAtUs));
  return withFaults(plan, [...plan.faults, ...added]);
}

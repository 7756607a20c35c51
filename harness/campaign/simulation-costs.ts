/** Collects what the simulations of a campaign have cost, by their reasons. */

import { type SimulationCosts, sumOfCosts } from "../worlds/reasons.ts";
import type { Campaign } from "./campaign.ts";
import type { Executor } from "./executors/executor.ts";

/** Adds the costs of all tasks that `work` submits to the campaign that it returns. */
export async function withSimulationCosts(executor: Executor, work: (metered: Executor) => Promise<Campaign>): Promise<Campaign> {
  let total: SimulationCosts = {};
  const submit: Executor["submit"] = (task, onCosts) =>
    executor.submit(task, (costs) => {
      total = sumOfCosts(total, costs);
      onCosts?.(costs);
    });
  const metered = new Proxy(executor, {
    get(target, key) {
      const value: unknown = key === "submit" ? submit : Reflect.get(target, key);
      return typeof value === "function" ? value.bind(target) : value;
    },
  });
  const campaign = await work(metered);
  // Callers of the library compare whole campaigns, so those of the calling thread carry no time.
  if (executor.workers === 0) return campaign;
  const simulations = sumOfCosts(campaign.timing.simulations ?? {}, total);
  for (const cost of Object.values(simulations)) {
    if (cost.cpuMs !== undefined) cost.cpuMs = Math.round(cost.cpuMs);
  }
  return { ...campaign, timing: { ...campaign.timing, simulations } };
}

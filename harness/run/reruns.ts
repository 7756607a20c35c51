/** Makes the further runs that a checker or a workload requests. */

import type { Recording } from "../check/checkers/recording.ts";
import type { Reruns } from "../check/checkers/reruns.ts";
import type { Latency } from "../sim/index.ts";
import type { CommandCatalog } from "../sim/servers/commands.ts";
import { scriptDriver } from "../worlds/drivers/script.ts";
import type { Plan, Scenario } from "../worlds/scenario.ts";
import type { WorldOptions } from "../worlds/world.ts";
import type { Prepared } from "./prepared.ts";
import { resultCaches } from "./reruns/caches.ts";
import { searchProgress } from "./reruns/progress.ts";
import { scenarioView } from "./reruns/scenario-view.ts";
import { scenarioOfSeed } from "./seeds.ts";
import { upgradeReruns } from "./versions.ts";

type Record = (prepared: Prepared, seed: number, options: WorldOptions & { readonly plan: Plan }) => Recording;

/** The run that is judged. */
export interface Judged extends Pick<WorldOptions, "step" | "mutation"> {
  readonly seed: number;
  readonly plan: Plan;
}

const noPlan: Plan = { operations: [], faults: [], healAtUs: 0 };

export function rerunsOf(
  prepared: Prepared,
  record: Record,
  { seed, plan, step, mutation }: Judged = { seed: 1, plan: noPlan },
): Reruns {
  const scenario = scenarioOfSeed(prepared.scenario, seed);
  const planted = mutation ?? prepared.mutation;
  const conditions = {
    latency: { kind: "constant", us: usualUs(scenario.weather.latency) },
    lossPpm: 0,
    duplicatePpm: 0,
  } as const;
  const ofSeed = { ...prepared, scenario, mutation: planted };
  const caches = resultCaches(ofSeed, conditions);
  return {
    ...scenarioView(ofSeed, plan),
    ...caches,
    ...searchProgress,
    upgrade: scenario.old && upgradeReruns({ ...prepared, scenario }, plan, record, (alone) => rerunsOf(alone, record)),
    calm(script, { seed, trace = false, measuresCode = false, operations = [] }) {
      const { from: _, fewest: __, ...own } = scenario;
      const calm: Scenario = { ...own, weather: conditions, explicit: { seed, plan: noPlan } };
      const options = {
        plan: { ...noPlan, operations },
        driver: scriptDriver(script),
        mutation: planted,
        trace,
        measuresCode,
        sites: false,
        states: false,
      };
      return record({ ...prepared, scenario: calm, invariants: [] }, seed, options);
    },
    commandsAgain(options) {
      if ("only" in options) {
        const { from: _, fewest: __, ...own } = prepared.scenario;
        const alone = {
          ...noPlan,
          operations: [{ id: "o1", client: own.clients[0]!, atUs: 0, op: options.only }],
          healAtUs: 1_000,
        };
        const calm: Scenario = { ...own, weather: conditions, explicit: { seed: 1, plan: alone } };
        return record({ ...prepared, scenario: calm, invariants: [] }, 1, { plan: alone });
      }
      const commandCatalog = (): CommandCatalog => ({ ...prepared.commandCatalog!(), isPatient: true });
      return record({ ...prepared, commandCatalog }, seed, { plan: options.hasFaults ? plan : { ...plan, faults: [] } });
    },
    scanProject: (loadedFiles) => caches.keep(`scan ${loadedFiles}`, () => prepared.world.scanProject?.(loadedFiles) ?? []),
    again: (script) => record(prepared, seed, { plan, driver: scriptDriver(script), mutation, ...(step && { step }) }),
  };
}

function usualUs(latency: Latency): number {
  switch (latency.kind) {
    case "constant":
      return latency.us;
    case "uniform":
      return Math.floor((latency.minUs + latency.maxUs) / 2);
    case "exponential":
      return latency.meanUs;
    case "heavy-tail":
      return latency.medianUs;
  }
}

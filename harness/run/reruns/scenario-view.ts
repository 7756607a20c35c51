/** What a checker or a workload may know about the scenario and the plan. */

import type { ScenarioView } from "../../check/checkers/reruns.ts";
import type { Plan, Scenario } from "../../worlds/scenario.ts";
import type { Prepared } from "../prepared.ts";

/** `prepared` has the scenario of one seed, and its planted bug. */
export function scenarioView({ scenario, faults, mutation, documents }: Prepared, plan: Plan): ScenarioView {
  const { lossPpm, duplicatePpm } = scenario.weather;
  const isUnreliable = lossPpm > 0 || duplicatePpm > 0;
  return {
    settings: scenario.workload.settings,
    allow: scenario.allow,
    clients: scenario.clients,
    servers: scenario.servers.filter(({ spare }) => spare !== true),
    operations: plan.operations,
    plansFaults: isUnreliable || plan.faults.some(({ fault }) => faults.get(fault)?.ordinary !== true),
    firstFaultUs: ({ firstEffectsUs }) =>
      Math.min(
        ...plan.faults.flatMap(({ id, fault }) =>
          faults.get(fault)?.ordinary === true || faults.get(fault)?.traits?.changesVersion
            ? []
            : (firstEffectsUs?.get(id) ?? []),
        ),
      ),
    isDrawn: scenario.explicit === undefined && mutation === undefined,
    hasFault: (word, nodes) =>
      scenario.faults.some(
        ({ fault, item }) => fault === word && canHit(scenario, (item as Readonly<Record<string, unknown>>)[word], nodes),
      ),
    document: (name) => documents?.[name],
  };
}

/** Whether the target of a fault, such as "api <-> db" or "any", names these nodes or their roles, as far as it names any. */
function canHit({ servers }: Scenario, target: unknown, nodes: readonly string[]): boolean {
  const words = new Set(JSON.stringify(target ?? "").split(/[^\w-]+/));
  const named = servers.filter(({ id, role }) => words.has(id) || words.has(role));
  const hit = nodes.filter((node) => named.some(({ id }) => id === node));
  return hit.length >= Math.min(nodes.length, new Set(named.map(({ role }) => role)).size);
}

/** What a reactive search knows of a scenario's clients. */

import type { ClientFacts } from "../planner/reactive/requests.ts";
import type { Setup, System } from "../worlds/world.ts";

export function clientFactsOf({ scenario, workload, protocol }: Pick<Setup, "scenario" | "workload" | "protocol">): ClientFacts {
  const { settings } = scenario.workload;
  // A workload without a model shows by its final reads which operations only read.
  const lastReads = (workload.checkers ?? []).flatMap((checker) => checker.lastReads?.(settings) ?? []);
  const readKinds = new Set([...lastReads, ...(workload.finalReads?.(settings, 0) ?? [])].map(({ f }) => f));
  return {
    clients: scenario.clients,
    usesTcp: (protocol as System).world?.policy.hasConnections === true,
    isRead: (op) => workload.model?.readOnly?.(op) ?? readKinds.has(op.f),
  };
}

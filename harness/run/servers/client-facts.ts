/** What a reactive search knows of a scenario's clients. */

import type { ClientFacts } from "../../planner/servers/reactive/requests.ts";
import { countsLosses } from "../../workloads/markers.ts";
import type { Op } from "../../workloads/workload.ts";
import type { Setup } from "../../worlds/world.ts";

export function clientFactsOf(setup: Pick<Setup, "scenario" | "workload" | "protocol" | "healthy">): ClientFacts {
  const { scenario, workload, protocol, healthy } = setup;
  const { settings } = scenario.workload;
  // A workload without a model shows by its final reads which operations only read.
  const lastReads = (workload.checkers ?? []).flatMap((checker) => checker.lastReads?.(settings) ?? []);
  const readKinds = new Set([...lastReads, ...(workload.finalReads?.(settings, 0) ?? [])].map(({ f }) => f));
  const isRead = (op: Op): boolean => workload.onlyReads?.(op) ?? workload.model?.readOnly?.(op) ?? readKinds.has(op.f);
  const isCounted = countsLosses(workload, protocol.builtInClient !== undefined);
  const readsOfAll = (operations: readonly Op[]): Op[] => {
    if (!isCounted) return [];
    const { clients } = scenario;
    const reads = clients.flatMap(
      (_, nth) => workload.finalReads?.(settings, nth, { clients: clients.length, operations }) ?? [],
    );
    return reads.length > 0 ? reads : workload.probes(settings, clients[0]!, 0).filter(isRead);
  };
  return {
    clients: scenario.clients,
    usesTcp: protocol.world?.policy.hasConnections === true,
    recyclesLog: protocol.builtInMaintenance?.["recycle-log"] !== undefined,
    markerWrite: isCounted ? workload.markerWrite : undefined,
    roundTrip: workload.roundTrip,
    timesShown: healthy?.timesShown,
    isRead,
    readsOfAll,
  };
}

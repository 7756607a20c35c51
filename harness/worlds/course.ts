/** Connects a run with the `Course` of its workload. */

import type { Cluster } from "../sim/index.ts";
import type { Course, Op } from "../workloads/workload.ts";
import { withSettleOf } from "./outages.ts";
import { recordedOperation } from "./recording.ts";
import type { Plan } from "./scenario.ts";
import { askedServers, type Setup, type WorldOptions } from "./world.ts";

/** Undefined if the workload has none. */
export function attachCourse(
  { workload, scenario, protocol }: Setup,
  plan: Plan,
  cluster: Cluster,
  options: WorldOptions,
): Course | undefined {
  const { clients, settleUs, policy, membership } = scenario;
  const usualSettleUs = withSettleOf({ ...scenario, settleUs: workload.settleUs ?? 0 }, plan).settleUs;
  const course = workload.course?.(scenario.workload.settings, cluster, {
    clients,
    settleUs,
    timeoutUs: Math.ceil(policy.timeoutMs * 1_000),
    mayEndEarly: options.skipsWatch === true,
    skipsReopening: options.skipsReopening === true,
    // The events of a protocol cost little, and a scenario that asks for a longer settle time gets all of it.
    limitsBusyReplicas: (protocol.world?.nodeKind ?? "handlers") !== "handlers" && settleUs <= usualSettleUs,
    servers() {
      const initial = askedServers(scenario);
      return (cluster.role(initial[0]!) === membership ? cluster.operator?.members : undefined) ?? initial;
    },
    history: () => cluster.operations.map(recordedOperation),
  });
  if (course !== undefined) cluster.offerPlanned = (atUs, client, id, op) => course.offer({ id, client, atUs, op: op as Op });
  return course;
}

/** The notes on a client: the guarantee of its writes, and the check that allows a loss. */

import { failoversIn } from "../../check/servers/failovers.ts";
import { isCrash } from "../../faults/fault.ts";
import type { Prepared } from "../../run/prepared.ts";
import type { TracedRun } from "../../run/run.ts";
import { checkersOf } from "../../workloads/checkers.ts";
import type { System } from "../../worlds/world.ts";
import type { Campaign } from "../campaign.ts";

const replicasAgree = "replicas-agree";

export function clientNotes(prepared: Prepared, results: Pick<Campaign, "invalid" | "failures" | "metrics">): string[] {
  const { builtInClient } = prepared.system;
  const guarantee = guaranteeOf(builtInClient, results.metrics);
  const notes = guarantee === undefined ? [] : [guarantee.note];
  if (builtInClient === undefined) return notes;
  if (results.failures.some(({ run }) => isTolerableLoss(prepared, builtInClient.checks, run)))
    notes.push(`if you accept lost writes after a failover or a crash, write \`check: [${replicasAgree}]\`, which allows them`);
  if (results.invalid === 0 && prepared.scenario.check.includes(replicasAgree))
    notes.push(
      `${replicasAgree} compares only the servers that the connection string names; behind a proxy, with Sentinel, in Redis Cluster and in Kafka, it reads only the primary`,
    );
  return notes;
}

/** What the servers that take writes have said. Without that, only the client's request is known. */
export function guaranteeOf(
  client: System["builtInClient"],
  { search }: Campaign["metrics"],
): { readonly brief: string; readonly note: string } | undefined {
  const writers = Object.values(search?.statuses?.byServer ?? {}).filter(({ role }) => role === "primary" || role === "peer");
  const obtained = new Set(writers.flatMap(({ guarantee }) => guarantee ?? []));
  const had = [...obtained].join("; or ");
  if (had !== "") return { brief: had, note: `before the faults, an acknowledged write had ${had}` };
  if (client === undefined) return undefined;
  const { summary, settings } = client.guarantee;
  const brief = `the ${client.name} client asks for ${summary}`;
  return { brief, note: settings.length > 0 ? `${brief} (${settings.join("; ")})` : brief };
}

/** Whether the default check has found lost writes that a failover or a crash can explain. `defaults`: the client's checks by workload. */
function isTolerableLoss({ workload, faults }: Prepared, defaults: Readonly<Record<string, string>>, run: TracedRun): boolean {
  if ((run.writes?.lost ?? 0) === 0) return false;
  const offered = checkersOf(workload);
  const own = defaults[workload.name];
  const usual = own === undefined ? offered.flatMap(({ name, onRequest }) => (onRequest === true ? [] : name)) : [own];
  const check = run.violation?.check ?? "";
  if (check === replicasAgree || !usual.includes(check) || !offered.some(({ name }) => name === replicasAgree)) return false;
  if (run.roles !== undefined && failoversIn(run.roles).length > 0) return true;
  const struck = run.plan.faults.filter(({ id }) => (run.effects[id] ?? 0) > 0);
  // A delay may end with a kill or a power cut.
  return struck.some(({ fault, params }) => isCrash(faults.get(String(params["inside"] ?? fault))?.traits ?? {}));
}

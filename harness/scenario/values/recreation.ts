/** Which containers `tolerated` recreates, and whether `supports: [recreation]` has any. */

import type { Cluster, ContainerTraits } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import type { System } from "../../worlds/world.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";

/** The servers that faults may strike, and whose containers pass this test. */
export function containersWhere(
  { servers, containers, unharmed }: Cluster,
  test: (traits: ContainerTraits) => boolean,
): NodeId[] {
  return servers.flatMap(({ id }) => {
    const traits = containers?.get(id);
    return traits !== undefined && !unharmed?.includes(id) && test(traits) ? id : [];
  });
}

/** Reports a claim of recreation that no fault could test. */
export function checkRecreation({ supports = [] }: ScenarioFile, system: System, cluster: Cluster, report: Report): void {
  const at = supports.indexOf("recreation");
  if (at < 0 || system.unavailable !== undefined || containersWhere(cluster, ({ hasVolume }) => hasVolume).length > 0) return;
  report(
    ["supports", at],
    "does-not-go-together",
    cluster.containers?.size
      ? "recreation means that the data in volumes survives a new container, but no server that faults may strike can write to a volume; give the store one, or remove the entry"
      : "recreation is for simulated containers, and this scenario has none; remove the entry",
  );
}

/** Which containers `tolerated` recreates, and whether `supports: [recreation]` has any. */

import type { Cluster, ContainerTraits } from "../../faults/fault.ts";
import type { NodeId } from "../../protocol.ts";
import { notTested } from "../../text/notes.ts";
import type { System } from "../../worlds/world.ts";
import type { ReadItem } from "../items.ts";
import type { Report } from "../problems/problems.ts";
import type { ScenarioFile } from "../schema.ts";
import { isMarkedExplicit } from "../stored/format.ts";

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

/** Returns the containers that `supports: [recreation]` is about. */
export function recreatable(cluster: Cluster): NodeId[] {
  return containersWhere(cluster, ({ hasVolume }) => hasVolume || cluster.hasServices === true);
}

/** Reports a claim of recreation that no fault could test. */
export function checkRecreation(file: ScenarioFile, system: System, cluster: Cluster, report: Report): void {
  const { supports = [] } = file;
  // A counterexample may have lost the servers with volumes.
  if (isMarkedExplicit(file)) return;
  const at = supports.indexOf("recreation");
  if (at < 0 || system.unavailable !== undefined || recreatable(cluster).length > 0) return;
  report(
    ["supports", at],
    "does-not-go-together",
    cluster.containers?.size
      ? "recreation means that the data in volumes survives a new container, but no server that faults may strike can write to a volume; give the store one, or remove the entry"
      : "recreation is for simulated containers, and this scenario has none; remove the entry",
  );
}

/** The note for a pass whose containers have restarted, and have kept addresses that Docker may exchange. */
export function untestedAddresses(file: ScenarioFile, items: readonly ReadItem[], cluster: Cluster): string[] {
  const { supports = [] } = file;
  if (supports.includes("recreation") || isMarkedExplicit(file)) return [];
  if (!items.some(({ fault }) => fault.traits?.stopsNode !== undefined)) return [];
  const movable = containersWhere(cluster, ({ addressPool }) => addressPool !== undefined);
  const pools = new Set(movable.map((node) => cluster.containers!.get(node)!.addressPool));
  if (pools.size === movable.length) return [];
  const declaration = recreatable(cluster).length > 0 ? " (`supports: [recreation]`)" : "";
  return [notTested(`containers that exchange addresses when they restart together${declaration}`)];
}

/** Liveness of each single replica: clients do not notice one that stays behind, until the others need it. */

import type { Monitor, NodeId } from "../../harness/protocol.ts";

/**
 * A monitor that waits until each server that is up and connected has reached the highest position that any had reached before the heal.
 * `follow` returns the facts that report positions. `onBehind` is called at the end for a server that has not arrived.
 */
export function catchingUp(
  servers: readonly NodeId[],
  follow: (reach: (node: NodeId, position: number) => void) => NonNullable<Monitor["facts"]>,
  onBehind: (node: NodeId, position: number, goal: number) => void,
): Monitor {
  /** Of the servers that are up. */
  const positions = new Map(servers.map((node) => [node, 0]));
  let away: ReadonlySet<NodeId> | undefined;
  let goal = 0;
  const behind = () => servers.find((node) => (positions.get(node) ?? goal) < goal && away?.has(node) !== true);
  return {
    facts: follow((node, position) => {
      positions.set(node, position);
      if (away === undefined) goal = Math.max(goal, position);
    }),
    onCrash: (node) => void positions.delete(node),
    onRestart: (node) => void positions.set(node, positions.get(node) ?? 0),
    onHeal(_atMs, gone) {
      away = gone;
    },
    awaits: () => behind() !== undefined,
    end() {
      const node = behind();
      if (node !== undefined) onBehind(node, positions.get(node)!, goal);
    },
  };
}

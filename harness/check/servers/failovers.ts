/** Finds the failovers among the roles that servers have reported. */

import type { NodeId } from "../../protocol.ts";
import type { RoleChange, RoleLog } from "../../sim/servers/roles.ts";

/** Whether a replica has only started as a primary, until a script attached it to the server that it had followed before. */
function isFalseStart(changes: readonly RoleChange[], i: number, source: NodeId | undefined): boolean {
  const { node } = changes[i]!;
  const end = changes.findIndex((one, j) => j > i && one.node === node && one.role === "replica");
  if (source === undefined || changes[end]?.follows !== source) return false;
  const ofSource = changes.slice(0, end).filter((one) => one.node === source);
  const meanwhile = changes.slice(i, end).filter((one) => one.node === source);
  if (meanwhile.some(({ role }) => role === "replica")) return false;
  const before = changes.findLast((one, j) => j < i && one.node === node && one.role !== "detached");
  // A poll may miss a short restart.
  return before?.role === undefined || (meanwhile.length === 0 && ofSource.at(-1)?.role === "primary");
}

/** The changes by which a server became a primary that was none before. One that returns after a restart has not taken over from anyone. */
export function failoversIn({ changes }: RoleLog): RoleChange[] {
  const primaries = new Set<NodeId>();
  const responded = new Set<NodeId>();
  let hasHadPrimary = false;
  const latest = new Map<NodeId, RoleChange>();
  /** By server: the last primary that it has followed. */
  const followed = new Map<NodeId, NodeId>();
  /** By former primary that has not followed since: the server that took over from it. */
  const successors = new Map<NodeId, NodeId>();
  return changes.filter((change, i) => {
    const { node, role, follows } = change;
    const isFirst = !responded.has(node);
    if (role !== undefined) responded.add(node);
    latest.set(node, change);
    if (follows !== undefined) followed.set(node, follows);
    if (role === "replica") {
      primaries.delete(node);
      successors.delete(node);
    }
    if (role !== "primary" || primaries.has(node)) return false;
    if (isFalseStart(changes, i, followed.get(node))) return false;
    // It has returned, and does not know yet that it was deposed.
    if (successors.has(node) && latest.get(successors.get(node)!)!.role === "primary") return false;
    for (const other of primaries) {
      if (latest.get(other)!.role === "primary" && other !== followed.get(node)) continue;
      primaries.delete(other);
      successors.set(other, node);
    }
    primaries.add(node);
    const isFailover = hasHadPrimary && !isFirst;
    hasHadPrimary = true;
    return isFailover;
  });
}

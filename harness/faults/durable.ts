/** Limits faults that destroy durable state to what the protocol tolerates, unless the item has `beyond: true`. */

import { z } from "zod";
import { completeTolerance, type Destruction } from "../sim/model/tolerance.ts";
import type { Cluster, Problem } from "./fault.ts";
import { parseTarget, type Target } from "./target.ts";

/** The option of all such faults. */
export const beyond = z
  .boolean({ error: "expected true or false" })
  .describe(
    "true: may affect more servers than the protocol claims to tolerate, and the report says so; false (default): affects at most that many",
  )
  .optional();

/** In a plan: absent where it is false. */
export type Beyond = { readonly beyond?: true };

export function beyondOf(item: { readonly beyond?: boolean | undefined }): Beyond {
  return item.beyond === true ? { beyond: true } : {};
}

const whom: Readonly<Record<Destruction, string>> = {
  wiped: "whose disk is wiped",
  forgets: "that loses durable writes",
  damaged: "whose disk is damaged",
};

function strikesOnlyOtherRoles(target: Target, cluster: Cluster): boolean {
  const role = cluster.bears?.role;
  const choice = parseTarget(target, cluster);
  if (role === undefined || typeof choice === "string" || !("pool" in choice)) return false;
  return choice.pool.every((node) => cluster.servers.some((one) => one.id === node && one.role !== role));
}

/** Rejects an item that could never take effect, because the protocol tolerates no such damage. */
export function checkTolerated(
  how: Destruction,
  item: { readonly beyond?: boolean | undefined },
  cluster: Cluster,
  path: Problem["path"],
  target: Target,
): readonly Problem[] {
  if (item.beyond === true || cluster.bears === undefined) return [];
  const isTolerated = completeTolerance(cluster.bears)[how] > 0;
  if (isTolerated && !strikesOnlyOtherRoles(target, cluster)) return [];
  const which = isTolerated ? `outside the role ${cluster.bears.role} ${whom[how]}` : whom[how];
  if (how === "damaged" && cluster.hasDamagedFiles === true) {
    const message =
      'no damaged server is tolerated, so this would never happen; add `supports: [damaged-files]` for a minority of 3 servers or more, or "beyond: true"';
    return [{ path, code: "beyond-claims", message }];
  }
  return [
    {
      path,
      code: "beyond-claims",
      message: `this protocol states that it tolerates no server ${which}, so this would never happen; add "beyond: true" to the fault, or remove it`,
    },
  ];
}

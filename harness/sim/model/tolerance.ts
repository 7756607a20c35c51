/** How much durable state a protocol can afford to lose. */

import type { Tolerance } from "../../protocol.ts";

/** How durable state may be destroyed. */
export type Destruction = Exclude<keyof Tolerance, "role">;

/** Fills in the numbers that a protocol leaves out: each defaults to `wiped`. */
export function completeTolerance({ wiped, forgets = wiped, damaged = wiped }: Tolerance): Record<Destruction, number> {
  return { wiped, forgets, damaged };
}

/** Whether servers of this role may lose any state. */
export function coversRole(tolerance: Tolerance, role: string): boolean {
  return (tolerance.role ?? role) === role;
}

/** How far the runs of a protocol under `tolerated` went. A bug that needs more stays hidden. */

import { formatUs } from "../../text/units.ts";

export interface Extent {
  /** The longest time for which one fault kept a server down, paused or cut off, in µs. */
  readonly longestOutageUs: number;
  /** By role: the numbers of members with which runs began, ascending. */
  readonly sizes: Readonly<Record<string, readonly number[]>>;
}

export function addExtents(sum: Extent | undefined, more: Extent): Extent {
  if (sum === undefined) return more;
  const sizes = Object.entries(more.sizes).map(([role, counts]) => {
    const all = new Set([...sum.sizes[role]!, ...counts]);
    return [role, [...all].sort((a, b) => a - b)];
  });
  const longestOutageUs = Math.max(sum.longestOutageUs, more.longestOutageUs);
  return { longestOutageUs, sizes: Object.fromEntries(sizes) };
}

/** "longest outage: 29.4s; cluster sizes (`nodes`): 3, 4, 5" */
export function describeExtent({ longestOutageUs, sizes }: Extent): string {
  const roles = Object.entries(sizes);
  const counts = roles.map(([role, all]) => `${roles.length > 1 ? `${role} ` : ""}${all.join(", ")}`);
  const only = roles.every(([, all]) => all.length === 1) ? "only " : "";
  const outage = formatUs(longestOutageUs - (longestOutageUs % 1_000));
  return `longest outage: ${outage}; cluster sizes (\`nodes\`): ${only}${counts.join(" and ")}`;
}

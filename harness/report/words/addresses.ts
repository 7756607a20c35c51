/** Adds the names of nodes to the IP addresses in what servers print. */

import type { TracedRun } from "../../run/run.ts";

const addressWithPort = /(?<![\w.])(\d{1,3}(?:\.\d{1,3}){3})(?::\d+)?(?!\w|\.\d)/g;

/** "cannot reach 10.0.0.2:6379" becomes "cannot reach 10.0.0.2:6379 (db2)". Other addresses stay as they are. */
export function withNodeNames({ activity }: Pick<TracedRun, "activity">, line: string): string {
  const nodes = activity?.nodesByAddress;
  if (nodes === undefined) return line;
  return line.replace(addressWithPort, (whole, address: string) => (address in nodes ? `${whole} (${nodes[address]})` : whole));
}

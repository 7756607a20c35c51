/** All that a comparison with a baseline tells the user. */

import type { BaselineComparison } from "../index.ts";

export function saidBy({ objections, remarks = [] }: BaselineComparison): string {
  return [...[...(objections?.values() ?? [])].flat().map(({ sentence }) => sentence), ...remarks].join("\n");
}

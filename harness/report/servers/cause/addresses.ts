/** Says that a failure depends on the addresses of containers. */

import type { TracedRun } from "../../../run/run.ts";

export function addressSentence({ needsNewAddress }: TracedRun): string | undefined {
  if (needsNewAddress !== true) return undefined;
  return "The failure needs a new address: the same run passes if every container keeps its own. Docker often reuses an address, but guarantees only an `ipv4_address`. Set that, or have the servers use each other's names and look them up again.";
}

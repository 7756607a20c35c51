/** full-disk: nothing can be written for a while. */

import { diskFault } from "./disk-fault.ts";

export const fullDisk = diskFault({
  word: "full-disk",
  doc: "Every write and append to a node's disk fails. A node that does not catch the error dies and is restarted. Reads, truncates and syncs work. In an app, only what needs space fails, and a write may be short.",
  effect: "a write or an append failed",
  traits: { failsCalls: "writes" },
  whose: "whose disks are full",
  defect: () => ({ kind: "full" }),
});

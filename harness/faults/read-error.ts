/** read-error: a disk cannot be read for a while. */

import { diskFault } from "./disk-fault.ts";

export const readError = diskFault({
  word: "read-error",
  doc: "Every read from a node's disk fails, but an app can still read a cached file. A node that does not catch the error dies and is restarted until it can read. Writes work.",
  effect: "a read failed",
  traits: { failsCalls: "reads" },
  whose: "whose reads fail",
  defect: () => ({ kind: "unreadable" }),
});

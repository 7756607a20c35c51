/** lost-sync: a sync reports success without making the data durable. */

import { diskFault } from "./disk-fault.ts";

export const lostSync = diskFault({
  word: "lost-sync",
  doc: "Syncs do nothing. What they should have made durable is lost at the node's next crash, unless a later sync after this fault covers it.",
  effect: "a crash lost what had been synced",
  whose: "whose syncs do nothing",
  destroys: { how: "forgets", always: true },
  defect: (beyond) => ({ kind: "lies", beyond }),
});

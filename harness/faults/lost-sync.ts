/** lost-sync: a sync reports success without making the data durable. */

import { ailmentFault } from "./ailment.ts";

export const lostSync = ailmentFault({
  word: "lost-sync",
  doc: "Syncs do nothing. What they should have made durable is lost at the node's next crash, unless a later sync after this fault covers it.",
  effect: "a crash lost what had been synced",
  whose: "whose syncs do nothing",
  destroys: { how: "forgets", always: true },
  ailment: (beyond) => ({ kind: "lies", beyond }),
});

/** slow-sync: a disk takes its time to make things durable. */

import { slownessFault } from "./slowness.ts";

export const slowSync = slownessFault({
  word: "slow-sync",
  doc: "A sync takes time, during which the node handles nothing else; in an app, an asynchronous fsync delays only its caller. A crash in this time loses what the sync should have made durable.",
  effect: "a sync took longer",
  traits: { stallsSyncs: true },
  whose: "whose syncs are slow",
  howLong: "how long a sync takes",
  usual: "5ms..200ms",
  begin: (world, id, node, extraUs) => world.addDiskFault(id, node, { kind: "slow", extraUs }),
  end: (world, id, node) => world.removeDiskFault(id, node),
});

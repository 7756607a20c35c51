/** torn-write: a crash interrupts the last write. */

import { diskFault } from "./disk-fault.ts";

export const tornWrite = diskFault({
  word: "torn-write",
  doc: "A crash during this time tears the last unsynced write: an append reads as torn, and a record fails its checksum, with its old value lost.",
  effect: "a write was torn",
  whose: "whose last write a crash tears",
  // Any crash may tear an append, so every protocol must tolerate that.
  destroys: { how: "damaged", always: false },
  defect: (beyond) => ({ kind: "tears", beyond }),
});

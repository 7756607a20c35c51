/** sync-error: an fsync of an app fails, and what it should have written is lost. */

import { diskFault } from "../disk-fault.ts";

export const syncError = diskFault({
  word: "sync-error",
  doc: "An app's fsync of unsynced data fails with EIO. As on Linux, the next fsync succeeds without that data, which can be read until the process ends.",
  effect: "a sync failed",
  traits: { failsCalls: "syncs" },
  whose: "whose syncs fail",
  defect: () => ({ kind: "unsyncable" }),
});

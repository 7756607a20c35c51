/** What `tolerated` adds for the devices of an app. Their operations arrive locally, so they are edited under all of these. */

import type { Item } from "./tolerated-targets.ts";

/** `percent` gives a range of times, as shares of the time in which clients work. */
export function deviceItems(role: string, percent: (min: number, max: number) => string): Item[] {
  return [
    { name: "briefly-offline", partition: role, every: percent(10, 30), for: percent(1, 10) },
    { name: "offline", partition: role, every: percent(30, 70), for: percent(20, 70) },
    { name: "late-start", "late-start": role, at: "0s", for: percent(10, 90) },
    { name: "device-disconnect", disconnect: role, every: percent(5, 25) },
    // Only the device notices, so the server has its old connection beside the new one.
    { name: "overlapping-connections", disconnect: role, heard: "one", every: percent(15, 40) },
  ];
}

/** What `init` adds where Linux servers cannot be simulated. */

import { unsupportedPlatform } from "../../hosts/executables/limits.ts";
import type { Started } from "./generated.ts";

/** For the set-up of Linux servers: its steps are then for another computer. */
export function forLinuxServers(started: Started): Started {
  const reason = unsupportedPlatform();
  if (reason === undefined) return started;
  const next = started.next.map((line) => (line === "next" ? "next, there" : line));
  return { ...started, next: [`note: ${reason}`, ...next], search: undefined };
}

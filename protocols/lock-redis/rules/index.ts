/** The duties of each server and client, as invariants for all three deployments. */

import type { Invariant } from "../../../harness/protocol.ts";
import { type Authority, keysAreGivenBack, leasesAreConfirmed } from "./clients.ts";
import { commandsAreObeyed } from "./servers.ts";
import { watchdogRuns } from "./watchdog.ts";

export function rulesFor(authority: Authority): readonly Invariant[] {
  return [watchdogRuns, commandsAreObeyed, leasesAreConfirmed(authority), keysAreGivenBack(authority)];
}

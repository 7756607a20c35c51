/** Shows how the first run of Linux servers is getting on, and with --verbose what they print. */

import type { PoolOptions } from "../../../campaign/executors/pool.ts";
import { visible } from "../../../text/data.ts";
import { fullName } from "../../../worlds/scenario.ts";
import type { Status } from "../status.ts";

export function showFirstRuns(status: Status, say: (line: string) => void, isVerbose: boolean): PoolOptions["onFirstRun"] {
  /** By scenario: the job of the worker that began first. */
  const followed = new Map<string, number>();
  return (scenario, event, job) => {
    const name = fullName(scenario);
    if (!followed.has(name)) followed.set(name, job);
    if (followed.get(name) !== job) return;
    if (event.kind === "output") {
      if (isVerbose) say(`${event.node} | ${visible(event.text)}`);
    } else if (isVerbose) say(`${name}: first run: ${event.text}`);
    else status.stage(`${name}: first run: ${event.text}`);
  };
}

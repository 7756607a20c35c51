/** Adds to the rows of a service what the traffic between the services shows. */

import type { Disruption } from "../../../../check/servers/disruptions.ts";
import type { RecoveredRow } from "../services/silence-watch.ts";
import type { DisruptionRun } from "./disruption-run.ts";

/** Extends the rest while a service has yet to resume its regular traffic. Returns whether the requests still succeed. */
export function awaitTraffic(run: DisruptionRun, row: RecoveredRow): boolean {
  const { stage, load } = run;
  run.silenceWatch?.watch(row, {
    proceed() {
      // This sends one request, and pauses.
      load.writeSlowly(stage.nowUs + 1);
      return load.worksSince(0) || run.rest(1);
    },
    finish: () => run.awaitOpenRequests(),
  });
  return run.silenceWatch === undefined || load.worksSince(0);
}

/** Marks the row if the requests were not seen to reach its service. A failed request shows that they depend on it. */
export function withReach({ list }: DisruptionRun, row: Disruption): Disruption {
  const unreached = list.traffic?.unreached.find(({ service }) => service === row.service)?.evidence;
  return unreached !== undefined && row.requests?.failed === 0 ? { ...row, unreached } : row;
}

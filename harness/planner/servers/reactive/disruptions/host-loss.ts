/** The row in which the host of a dependency vanishes, and closes none of its connections. */

import type { Service } from "../../../../worlds/servers/services.ts";
import { type Action, isExcluded, type Untested } from "./actions.ts";
import type { DisruptionRun } from "./disruption-run.ts";

/** The service hangs for this long, in µs, which lets the requests take all connections of a usual pool. */
const hangUs = 20_000_000;
/** Its host is then off for this long, in µs. */
const offUs = 10_000_000;
/** The timeout of one connection may make a pool turn to the next, which is dead too. */
const maxTimeouts = 2;

/**
 * The kernel of a paused server acknowledges requests, so their senders have nothing to retransmit when the power fails.
 * The disk keeps everything, because the row is about the connections.
 */
export function loseHost(run: DisruptionRun, { name, nodes }: Service): Action | Untested {
  const { load, stage } = run;
  const powerCut = { nodes, disk: "keep", keepsUnsynced: true };
  if (!run.permits("pause", { nodes }) || !run.permits("power-cut", powerCut)) return isExcluded(name);
  const [fromUs, untilUs] = [stage.nowUs, run.endOfOutage(hangUs + offUs)];
  const endPause = run.begin("pause", { nodes });
  load.writeUntil(() => false, fromUs + Math.floor(((untilUs - fromUs) * hangUs) / (hangUs + offUs)));
  const restorePower = run.begin("power-cut", powerCut);
  endPause();
  load.writeDuringOutage(untilUs);
  restorePower();
  const outageEndUs = stage.nowUs;
  awaitTimeouts(run);
  return { servers: nodes, outageEndUs };
}

/** The wait for a recovery begins only when Linux has done what it will do. */
function awaitTimeouts({ load, stage }: DisruptionRun): void {
  const fromUs = stage.nowUs;
  for (let left = maxTimeouts; left > 0; left--) load.writeUntil(() => load.worksSince(fromUs), stage.timeoutsEndUs?.() ?? 0);
}

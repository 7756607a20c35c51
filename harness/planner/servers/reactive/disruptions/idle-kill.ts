/** Kills a dependency while no request is sent. Requests during an outage would use up the closed connections of a pool. */

import type { Service } from "../../../../worlds/servers/services.ts";
import { type Action, isExcluded, type Untested } from "./actions.ts";
import type { DisruptionRun } from "./disruption-run.ts";

const downUs = 100_000;
const pollUs = 500_000;
/** A server may listen before it serves, and a driver may wait before it reconnects. Clients wait for this share of a recovery's time. */
const idleShare = 1 / 4;

export function killWhileIdle(run: DisruptionRun, { name, nodes }: Service): Action | Untested {
  const { stage, load, list } = run;
  if (!nodes.every((node) => run.allows("kill", node))) return isExcluded(name);
  load.finish([]);
  const end = run.begin("kill", { nodes, disk: "keep" });
  stage.wait(run.endOfOutage(downUs) - stage.nowUs);
  end();
  const isReady = (): boolean => run.running.every((node) => run.isReady(node) && stage.orchestrator?.isReady(node) !== false);
  const untilUs = stage.nowUs + list.recoveryUs;
  do stage.wait(pollUs);
  while (!isReady() && stage.nowUs < untilUs);
  const wasReady = isReady();
  stage.wait(Math.round(list.recoveryUs * idleShare));
  return { servers: nodes, ...(!(wasReady && isReady()) && { shortfall: "the services did not get ready without requests" }) };
}

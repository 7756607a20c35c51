/** reboot: the host of a compose file restarts, and Docker starts only those containers again whose restart policy says so. */

import type { NodeId } from "../../protocol.ts";
import type { FaultTarget } from "../../sim/model/fault-target.ts";
import { nodeFault } from "../node-fault.ts";
import { checkTarget, generateTarget } from "../target.ts";
import { amongFitting, checkFitting, type WhyUnfit } from "./containers.ts";

const word = "reboot";

const whyUnfit: WhyUnfit = (node, traits) =>
  traits === undefined || traits.isReplacedAtStop
    ? `only the containers of a compose file can reboot, and ${node} is none; to restart a node, write crash`
    : undefined;

/** All stop at once. They start again together, when the fault is over and the last has ended. */
function begin(world: FaultTarget, id: string, nodes: readonly NodeId[]): () => void {
  const ended: NodeId[] = [];
  let stopping = 0;
  let isOver = false;
  const start = (): void => {
    if (isOver && stopping === 0) for (const node of ended.splice(0)) world.restart(id, node, "process");
  };
  for (const node of nodes) {
    const onEnded = (isOwn: boolean): void => {
      stopping--;
      if (isOwn) ended.push(node);
      if (isOver) world.later(0, start);
    };
    if (!world.terminate(id, node, undefined, onEnded)) continue;
    stopping++;
    world.orchestrator?.onReboot?.(node);
  }
  return () => {
    isOver = true;
    start();
  };
}

export const reboot = nodeFault({
  word,
  doc: "For an HTTP service: the containers of a compose file are stopped as by terminate, all at once. Those whose restart policy says so then start together, without regard to depends_on. The others stay down, even after the heal.",
  effect: "a container was stopped",
  whose: "who runs on the host",
  examples: ["all"],
  traits: { stopsNode: "repeatedly" },
  checkTarget(value, cluster) {
    const problems = checkTarget(value, cluster, [word]);
    return problems.length > 0 ? problems : checkFitting(value, cluster, whyUnfit, [word]);
  },
  check(_item, { containers, hasServices }) {
    // A scenario that is only listed or skipped knows nothing of its containers.
    if (hasServices === true || containers === undefined || containers.size === 0) return [];
    const message = "restart policies apply only in the test of an HTTP service; write terminate instead";
    return [{ path: [word], code: "does-not-go-together", message }];
  },
  generateTarget: (value, cluster) => generateTarget(value, amongFitting(cluster, whyUnfit)),
  begin,
});

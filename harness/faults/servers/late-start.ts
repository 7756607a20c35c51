/** late-start: a device is first opened when the others have already been at work. */

import { nodeFault } from "../node-fault.ts";
import { checkTarget, parseTarget } from "../target.ts";

export const lateStart = nodeFault({
  word: "late-start",
  doc: "A device does not start before this fault ends, so it has to catch up with what the others have done. Only for the role that gets an app's operations through `runNode`.",
  effect: "a device had not started yet",
  traits: { keepsSchedule: true },
  whose: "who starts late",
  examples: ["device", "device2"],
  checkTarget(value, cluster) {
    const choice = parseTarget(value, cluster);
    if (typeof choice === "string") return checkTarget(value, cluster, ["late-start"]);
    const { devices } = cluster;
    if ("pool" in choice && choice.pool.every((node) => devices?.includes(node) ?? true)) return [];
    const advice = devices?.length ? `name their role, or one of ${devices.join(", ")}` : "remove the item";
    return [{ path: ["late-start"], code: "does-not-go-together", message: `only a device can start late; ${advice}` }];
  },
  begin(world, id, nodes) {
    const ends = nodes.map((node) => world.delayStart?.(id, node));
    return () => {
      for (const end of ends) end?.();
    };
  },
});
